//! Which recorded values of a resource are secret: those whose names suggest it, apart from IDs and ARNs, and the password of any URL.

use serde_json::value::RawValue;
use serde_json::{Map, Value};

use crate::Resource;

/// Shorter values would mask parts of words.
const SHORTEST: usize = 4;
const SECRET_WORDS: &[&str] = &["password", "passphrase", "secret", "token", "credential", "apikey", "privatekey", "authkey"];
/// Names with such a word whose values are addresses.
const ADDRESSES: &[&str] = &["servicetoken", "secretid", "secretarn"];

impl Resource {
    /// The secrets in its properties, attributes and observed properties.
    pub fn secrets(&self) -> Vec<&str> {
        let mut secrets = among(&self.properties);
        secrets.extend(among(&self.attributes));
        secrets.extend(self.observed_secrets.iter().map(String::as_str));
        secrets
    }
}

/// The secrets in a resource's `observedProperties`. Most have none, and are not parsed.
pub(crate) fn observed(properties: Option<&RawValue>) -> Vec<String> {
    let Some(raw) = properties.filter(|raw| raw.get().contains('@') || has_secret_word(&folded(raw.get()))) else {
        return Vec::new();
    };
    let members: Map<String, Value> = serde_json::from_str(raw.get()).unwrap_or_default();
    among(&members).into_iter().map(str::to_owned).collect()
}

/// Returns the secret values among the members, at any depth.
fn among(members: &Map<String, Value>) -> Vec<&str> {
    let mut secrets = Vec::new();
    for (name, value) in members {
        collect(name, value, false, &mut secrets);
    }
    secrets
}

/// Adds the secrets in the value of the member `name` to `secrets`. With `is_in_secret`, a member around it has a secret's name.
fn collect<'v>(name: &str, value: &'v Value, is_in_secret: bool, secrets: &mut Vec<&'v str>) {
    let is_secret = is_in_secret || is_secret_name(name);
    match value {
        Value::String(text) => {
            if is_secret && text.len() >= SHORTEST && !is_id_or_arn(name, text) {
                secrets.push(text);
            }
            secrets.extend(text.split("://").skip(1).filter_map(password).filter(|password| password.len() >= SHORTEST));
        }
        Value::Array(items) => items.iter().for_each(|item| collect(name, item, is_secret, secrets)),
        Value::Object(members) => {
            // The environment of a container has pairs such as `{"Name": "DB_PASSWORD", "Value": "…"}`.
            let given_name = members.get("Name").or(members.get("Key")).and_then(Value::as_str);
            for (name, value) in members {
                let name = if name == "Value" { given_name.unwrap_or(name) } else { name };
                collect(name, value, is_secret, secrets);
            }
        }
        _ => {}
    }
}

/// Returns the password in a URL, if it has one. `url` begins after its scheme, as in `app:password@db.example.com/shop`.
fn password(url: &str) -> Option<&str> {
    let authority = url.split(['/', ' ']).next()?;
    Some(authority.rsplit_once('@')?.0.split_once(':')?.1)
}

/// Says whether the name has a word such as `password` or `token`, and is not that of an address such as `SecretArn`.
fn is_secret_name(name: &str) -> bool {
    let name = folded(name);
    has_secret_word(&name) && !ADDRESSES.contains(&name.as_str())
}

/// Says whether the name ends in `Id` or `Ids`, or the text is an ARN.
/// Only AWS's spelling counts, because a variable such as `VAULT_SECRET_ID` can be a password.
fn is_id_or_arn(name: &str, text: &str) -> bool {
    name.ends_with("Id") || name.ends_with("Ids") || text.starts_with("arn:aws")
}

fn has_secret_word(text: &str) -> bool {
    SECRET_WORDS.iter().any(|word| text.contains(word))
}

/// Returns only the ASCII letters and digits of a text, in lower case, so that `API_KEY` and `ApiKey` are the same name.
fn folded(text: &str) -> String {
    // As bytes, because this runs for the whole text of each resource.
    let mut letters = text.as_bytes().to_vec();
    letters.retain(u8::is_ascii_alphanumeric);
    letters.make_ascii_lowercase();
    String::from_utf8(letters).unwrap_or_default()
}
