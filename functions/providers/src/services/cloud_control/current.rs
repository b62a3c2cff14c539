//! What Cloud Control says about a resource, for the comparison with its record.

use aws_smithy_types::DateTime;
use aws_smithy_types::date_time::Format;
use ebb_catalog::registry;

use super::identifier;
use crate::prelude::*;

/// Reads the creation time or the setting, if the registry says that the type has one.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let Some(known) = registry::find(&r.resource_type) else { return Ok(Current::default()) };
    if known.created.is_none() && known.setting.is_none() {
        return Ok(Current::default());
    }
    let model = model(r, cx).await?;
    let created_at = known.created.and_then(|property| time(&model[property]));
    Ok(Current { created_at, ..Current::setting(known.setting.map(|_| model)) })
}

/// Reads the resource's current properties through Cloud Control. They are `null` if the answer has none that Ebb can parse.
pub(crate) async fn model(r: &Resource, cx: &Cx<'_>) -> Result<Value> {
    let get = cx.aws.cloudcontrol().get_resource().type_name(&r.resource_type).identifier(identifier::from_resource(r)?.sent());
    let answer = cx.with_delete_role(&r.resource_type, |role| get.clone().set_role_arn(role).send()).await?;
    Ok(answer.resource_description().and_then(|found| serde_json::from_str(found.properties()?).ok()).unwrap_or_default())
}

/// A time as text, or in seconds or milliseconds. Other forms prove nothing.
fn time(value: &Value) -> Option<Millis> {
    match value {
        Value::String(text) => match text.parse::<f64>() {
            Ok(seconds) => time(&seconds.into()),
            Err(_) => DateTime::from_str(text, Format::DateTimeWithOffset).ok().as_ref().and_then(millis),
        },
        // In seconds, the year 5138.
        Value::Number(number) if number.as_f64()? < 1e11 => millis(&DateTime::from_secs_f64(number.as_f64()?)),
        Value::Number(number) => number.as_u64(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_time_is_read_in_each_form_of_cloud_control() {
        let forms =
            [json!("2026-12-18T16:40:00Z"), json!("2026-12-18T17:40:00.000+01:00"), json!(1_797_612_000), json!("1797612000.0")];
        for form in forms.into_iter().chain([json!(1_797_612_000_000_u64)]) {
            assert_eq!(time(&form), Some(1_797_612_000_000), "{form}");
        }
        assert_eq!([json!("last Friday"), json!(null), json!({})].map(|odd| time(&odd)), [None; 3]);
    }
}
