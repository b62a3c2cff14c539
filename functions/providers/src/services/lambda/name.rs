//! The forms in which a state identifies a function.

use ebb_model::Arn;

use crate::arn::check_region;
use crate::prelude::*;

/// A function's name for the API, and the version or alias that the recorded name contained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FunctionName<'a> {
    /// The name, partial ARN or ARN, without a qualifier.
    pub(super) function: &'a str,
    pub(super) qualifier: Option<&'a str>,
}

impl<'a> FunctionName<'a> {
    /// Reads `text` for calls in `region`. A function of another region is an error: this region would answer "not found",
    /// which would count as deleted.
    pub(super) fn parse(text: &'a str, region: &str) -> Result<Self> {
        let malformed = || ProviderError::malformed_id("a function's name or ARN");
        let arn = Arn::parse(text).filter(|arn| arn.service == "lambda");
        let parts: Vec<&str> = arn.map_or(text, |arn| arn.resource).split(':').collect();
        let qualifier = match (arn, &parts[..]) {
            _ if text.split(':').any(str::is_empty) => return Err(malformed()),
            (Some(arn), ["function", _, rest @ ..]) if rest.len() < 2 => {
                check_region(arn.region, region)?;
                rest.first().copied()
            }
            (None, [_, "function", _, rest @ ..]) if rest.len() < 2 => rest.first().copied(),
            (None, [name, rest @ ..]) if *name != "arn" && rest.len() < 2 => rest.first().copied(),
            _ => return Err(malformed()),
        };
        let function = qualifier.map_or(text, |qualifier| &text[..text.len() - qualifier.len() - 1]);
        Ok(FunctionName { function, qualifier })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<(&str, Option<&str>), ProviderError> {
        FunctionName::parse(text, "us-east-1").map(|f| (f.function, f.qualifier))
    }

    #[test]
    fn every_form_of_a_function_name_is_read() {
        let arn = "arn:aws:lambda:us-east-1:123456789012:function:orders";
        assert_eq!(parse("orders"), Ok(("orders", None)));
        assert_eq!(parse("orders:live"), Ok(("orders", Some("live"))));
        assert_eq!(parse("123456789012:function:orders"), Ok(("123456789012:function:orders", None)));
        assert_eq!(parse("123456789012:function:orders:3"), Ok(("123456789012:function:orders", Some("3"))));
        assert_eq!(parse(arn), Ok((arn, None)));
        assert_eq!(parse(&format!("{arn}:$LATEST")), Ok((arn, Some("$LATEST"))));
    }

    #[test]
    fn an_unusable_name_or_another_region_is_refused() {
        for text in [
            "",
            "orders:",
            ":3",
            "arn:aws:sns:us-east-1:123456789012:orders",
            "arn:aws:lambda:us-east-1:1:function:a:b:c",
            "a:b:c",
        ] {
            assert!(matches!(parse(text), Err(ProviderError::Skip { reason: Code::MalformedPhysicalId, .. })), "{text}");
        }
        let Err(ProviderError::Ours(error)) = parse("arn:aws:lambda:eu-west-1:123456789012:function:orders") else { panic!() };
        assert_eq!(error.reason.to_string(), Code::WrongRegion.to_string());
    }
}
