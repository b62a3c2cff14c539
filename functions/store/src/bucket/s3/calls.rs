//! What S3 calls need in addition to the SDK: the date of a response, and the decoded keys of a listing.

use std::borrow::Cow;
use std::sync::{Arc, Mutex, PoisonError};

use aws_smithy_runtime_api::box_error::BoxError;
use aws_smithy_runtime_api::client::interceptors::Intercept;
use aws_smithy_runtime_api::client::interceptors::context::BeforeDeserializationInterceptorContextRef;
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use aws_smithy_types::DateTime;
use aws_smithy_types::config_bag::ConfigBag;
use aws_smithy_types::date_time::Format;
use ebb_model::Instant;
use percent_encoding::percent_decode_str;

/// Remembers the `Date` of the last response: S3's clock, which the fence uses in addition to the local one.
#[derive(Clone, Debug)]
pub(super) struct DateOfAnswer(pub(super) Arc<Mutex<Option<Instant>>>);

impl Intercept for DateOfAnswer {
    fn name(&self) -> &'static str {
        "DateOfAnswer"
    }

    fn read_before_deserialization(
        &self,
        context: &BeforeDeserializationInterceptorContextRef<'_>,
        _: &RuntimeComponents,
        _: &mut ConfigBag,
    ) -> Result<(), BoxError> {
        let date = context.response().headers().get("date").and_then(http_date);
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = date;
        Ok(())
    }
}

fn http_date(text: &str) -> Option<Instant> {
    DateTime::from_str(text, Format::HttpDate).ok()?.to_millis().ok()?.try_into().ok().map(Instant::from_millis)
}

/// Decodes a key of a listing. In an encoded key, `%XX` is a byte and `+` is a space.
pub(super) fn decode_key(key: &str, encoded: bool) -> Option<String> {
    match encoded {
        true => percent_decode_str(&key.replace('+', " ")).decode_utf8().ok().map(Cow::into_owned),
        false => Some(key.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_of_a_listing_are_decoded_only_when_they_were_encoded() {
        assert_eq!(decode_key("cdkd/a+b%2Bc/%C3%A9%7E", true).as_deref(), Some("cdkd/a b+c/é~"));
        assert_eq!(decode_key("a+b%2B", false).as_deref(), Some("a+b%2B"));
        assert_eq!(decode_key("%FF", true), None, "no UTF-8");
    }

    #[test]
    fn http_dates_are_parsed() {
        assert_eq!(http_date("Sat, 15 Aug 2026 09:30:12 GMT"), Some(Instant::from_millis(1_786_786_212_000)));
        assert_eq!(http_date("yesterday"), None);
    }
}
