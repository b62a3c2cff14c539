//! Writes the fields of a request as flags of `ebb`.

use ebb_model::{Request, RequestOption};
use serde_json::Value;

/// Returns the words for a flag with a value, or none without a value.
pub(crate) fn flag(name: &str, value: Option<impl AsRef<str>>) -> Vec<String> {
    match value.as_ref().map(AsRef::as_ref) {
        Some(value) if value.starts_with('-') => vec![format!("{name}={value}")],
        Some(value) => vec![name.to_owned(), value.to_owned()],
        None => Vec::new(),
    }
}

/// Returns the flags for those of the `options` that the request has.
pub(crate) fn option_flags(request: &Request, options: &[RequestOption]) -> Vec<String> {
    let input = request.to_json();
    options.iter().flat_map(|option| flags_for_value(*option, &input[*option])).collect()
}

fn flags_for_value(option: RequestOption, value: &Value) -> Vec<String> {
    let name = option.flag();
    match value {
        Value::Bool(true) => vec![name.to_owned()],
        Value::Number(number) if number.as_u64() != Some(0) => flag(name, Some(number.to_string())),
        // Its value is optional.
        Value::String(value) if option == RequestOption::OnlyLeftovers => vec![format!("{name}={value}")],
        Value::String(value) => flag(name, Some(value)),
        Value::Array(values) => values.iter().flat_map(|value| flag(name, value.as_str())).collect(),
        _ => Vec::new(),
    }
}
