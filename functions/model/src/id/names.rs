//! The forms of names in AWS and cdkd. Ebb checks each name before it uses it in a key, an endpoint or a call.

use crate::Arn;
use crate::id::nesting;

pub const MAX_STACK_NAME: usize = 512;

pub fn is_account(id: &str) -> bool {
    id.len() == 12 && id.chars().all(|c| c.is_ascii_digit())
}

/// Returns the account in an ARN, or an empty text if it is no ARN.
pub fn account_of_role(arn: &str) -> &str {
    Arn::parse(arn).map_or("", |arn| arn.account)
}

/// Says whether cdkd and CDK accept this as a stack's name. Nested ones are joined by `~`.
pub fn is_stack_name(name: &str) -> bool {
    let mut levels = nesting::levels(name);
    let root = levels.next().unwrap_or_default();
    name.len() <= MAX_STACK_NAME
        && root.starts_with(|c: char| c.is_ascii_alphabetic())
        && root.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        && levels.all(|level| !level.is_empty() && level.chars().all(|c| c.is_ascii_alphanumeric()))
}

/// Says whether the name has the form of a region: `us-west-2`, `us-gov-east-1`, `eusc-de-east-1`.
/// Ebb tests that before a name becomes part of an endpoint or a key.
pub fn is_region(name: &str) -> bool {
    let [words @ .., number] = &name.split('-').collect::<Vec<_>>()[..] else { return false };
    let are_words = words.iter().all(|word| !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase()));
    let has_area = matches!(words, [area, _, ..] if area.len() == 2 || *area == "eusc");
    name.len() <= 32 && has_area && are_words && matches!(number.as_bytes(), [b'0'..=b'9'])
}

/// Says whether the name follows S3's general rule for names.
pub fn is_bucket_name(name: &str) -> bool {
    let inner = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '.' || c == '-';
    let edge = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    (3..=63).contains(&name.len()) && name.chars().all(inner) && name.starts_with(edge) && name.ends_with(edge)
}

/// Checks a state prefix, and returns what is wrong with it as the rest of a sentence.
/// A prefix may be empty and may contain slashes, but it must not be the folder that Ebb uses in the bucket.
pub fn check_prefix(prefix: &str) -> Result<(), &'static str> {
    match prefix {
        p if p.chars().any(char::is_control) => Err("holds control characters"),
        p if p.len() > 256 => Err("is longer than 256 bytes"),
        p if p == "ebb" || p.starts_with("ebb/") => {
            Err("is Ebb's own folder in the bucket: cdkd would list the run records as stacks")
        }
        _ => Ok(()),
    }
}

pub fn is_role_arn(arn: &str) -> bool {
    let name = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "_+=,.@-/".contains(c));
    let Some(Arn { partition, service: "iam", region: "", account, resource }) = Arn::parse(arn) else { return false };
    (partition == "aws" || partition.starts_with("aws-"))
        && partition.chars().all(|c| c.is_ascii_lowercase() || c == '-')
        && is_account(account)
        && resource.strip_prefix("role/").is_some_and(|r| name(r) && !r.ends_with('/') && !r.starts_with('/'))
        && arn.len() <= 640
}
