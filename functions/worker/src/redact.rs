//! Removes secrets from AWS's texts, because a service may repeat a resource's properties in its errors. A property is secret if
//! its name suggests it.

use ebb_core::Resource;
use ebb_core::base::text;
use serde_json::Value;

const MASK: &str = "***";
/// Shorter values would mask parts of words.
const SHORTEST: usize = 4;
const SECRET_NAMES: &[&str] = &["password", "passphrase", "secret", "token", "credential", "apikey", "privatekey", "authkey"];
/// Names with such a part whose values are not secret, but ARNs or IDs.
const ADDRESSES: &[&str] = &["servicetoken", "secretid", "secretarn"];

/// `message` without the secrets in the resource's properties, and safe to display.
pub(crate) fn redact(message: &str, resource: &Resource) -> String {
    let mut secrets = Vec::new();
    for (name, value) in &resource.properties {
        collect(name, value, false, &mut secrets);
    }
    // Longer ones first, because a secret may contain another one.
    secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
    let masked = secrets.iter().fold(message.to_owned(), |text, secret| text.replace(*secret, MASK));
    text::display(&masked)
}

fn collect<'v>(name: &str, value: &'v Value, inside: bool, secrets: &mut Vec<&'v str>) {
    let name: String = name.chars().filter(char::is_ascii_alphanumeric).collect::<String>().to_ascii_lowercase();
    let is_secret_name = SECRET_NAMES.iter().any(|part| name.contains(part)) && !ADDRESSES.contains(&name.as_str());
    let secret = inside || is_secret_name;
    match value {
        Value::String(text) if secret && text.len() >= SHORTEST && text != MASK => secrets.push(text),
        Value::Array(values) => values.iter().for_each(|value| collect("", value, secret, secrets)),
        Value::Object(values) => values.iter().for_each(|(name, value)| collect(name, value, secret, secrets)),
        _ => {}
    }
}
