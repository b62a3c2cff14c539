//! Removes secrets from AWS's texts, because a service may repeat a resource's values in its errors.

use ebb_model::{Resource, text};

const MASK: &str = "***";

/// `message` without the resource's secrets, and safe to display.
pub(crate) fn redact(message: &str, resource: &Resource) -> String {
    let mut secrets = resource.secrets();
    // Longer ones first, because a secret may contain another one.
    secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
    let id = resource.physical_id.as_str();
    let mut masked = message.to_owned();
    for secret in secrets {
        masked = if id.contains(secret) {
            // Every report shows the ID, so a mask in it would only tell which part of it is the secret.
            masked.split(id).map(|part| part.replace(secret, MASK)).collect::<Vec<_>>().join(id)
        } else {
            masked.replace(secret, MASK)
        };
    }
    text::display(&masked)
}
