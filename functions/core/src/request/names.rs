//! The names in an input. Ebb checks each name before it uses it in a key, an endpoint or a call.

use crate::request::input::require;
use crate::{Arn, Result, Target};

pub(crate) fn check_stack(
    stack: &str,
    region: Option<&str>,
    bucket: Option<&str>,
    prefix: Option<&str>,
    target: Option<&Target>,
) -> Result<()> {
    let in_aws = stack.replace('/', "-");
    if stack.contains('/') && !stack.split('/').any(str::is_empty) && is_stack_name(&in_aws) {
        require(false, "stack", format_args!("is a path in a CDK app; the stack's name is {in_aws}"))?;
    }
    let rule = "a letter, then letters, digits and hyphens, 512 characters at most; nested stacks are joined by ~";
    require(is_stack_name(stack), "stack", format_args!("is not a stack's name: {rule}"))?;
    require(region.is_none_or(is_region), "region", "is not a region's name such as us-west-2")?;
    check_location("", bucket, prefix)?;
    target.map_or(Ok(()), |target| check_target("target.", target))
}

/// Checks where states are. `of` is the path of the object that has the fields, such as `accounts[0].`.
pub(crate) fn check_location(of: &str, bucket: Option<&str>, prefix: Option<&str>) -> Result<()> {
    let bucket_field = format_args!("{of}bucket");
    require(bucket.is_none_or(is_bucket_name), bucket_field, "is not a bucket's name; leave it out for the app's default")?;
    prefix.map_or(Ok(()), |prefix| check_prefix(prefix).or_else(|what| require(false, format_args!("{of}prefix"), what)))
}

/// Checks a role. `of` is the path of the object that has the fields.
pub(crate) fn check_target(of: &str, target: &Target) -> Result<()> {
    let role = "is not a role's ARN such as arn:aws:iam::123456789012:role/ebb-target";
    require(is_role_arn(&target.role_arn), format_args!("{of}roleArn"), role)?;
    let allowed = |c: char| c.is_ascii_alphanumeric() || "_+=,.@:/-".contains(c);
    let is_external_id = |id: &str| (2..=1224).contains(&id.len()) && id.chars().all(allowed);
    let rule = "must be 2 to 1224 of the characters A-Z a-z 0-9 _ + = , . @ : / -";
    require(target.external_id.as_deref().is_none_or(is_external_id), format_args!("{of}externalId"), rule)
}

pub fn is_account(id: &str) -> bool {
    id.len() == 12 && id.chars().all(|c| c.is_ascii_digit())
}

pub fn account_of_role(arn: &str) -> &str {
    Arn::parse(arn).map_or("", |arn| arn.account)
}

/// cdkd's and CDK's stack names, nested ones joined by `~`.
pub fn is_stack_name(name: &str) -> bool {
    let mut levels = name.split('~');
    let root = levels.next().unwrap_or_default();
    name.len() <= 512
        && root.starts_with(|c: char| c.is_ascii_alphabetic())
        && root.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        && levels.all(|level| !level.is_empty() && level.chars().all(|c| c.is_ascii_alphanumeric()))
}

/// `us-west-2`, `us-gov-east-1`, `eusc-de-east-1`: tested before it becomes part of an endpoint or a key.
pub fn is_region(name: &str) -> bool {
    let [words @ .., number] = &name.split('-').collect::<Vec<_>>()[..] else { return false };
    let are_words = words.iter().all(|word| !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase()));
    let has_area = matches!(words, [area, _, ..] if area.len() == 2 || *area == "eusc");
    name.len() <= 32 && has_area && are_words && matches!(number.as_bytes(), [b'0'..=b'9'])
}

/// S3's general rule for names.
pub fn is_bucket_name(name: &str) -> bool {
    let inner = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '.' || c == '-';
    let edge = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    (3..=63).contains(&name.len()) && name.chars().all(inner) && name.starts_with(edge) && name.ends_with(edge)
}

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
