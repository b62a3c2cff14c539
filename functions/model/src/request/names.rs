//! Checks the names in an input. Each error names the field.

use super::Request;
use crate::id::execution::is_run_id;
use crate::id::names::{account_of_role, check_prefix, is_bucket_name, is_region, is_role_arn, is_stack_name};
use crate::request::input::require;
use crate::{Result, Target};

/// Refuses a request whose stack, region, bucket, prefix or role has an invalid form. It does not ask AWS.
pub fn check_stack(
    stack: &str,
    region: Option<&str>,
    bucket: Option<&str>,
    prefix: Option<&str>,
    target: Option<&Target>,
) -> Result<()> {
    if let Some(fault) = fault_of_stack_name(stack) {
        require(false, "stack", fault)?;
    }
    require(region.is_none_or(is_region), "region", "is not a region's name such as us-west-2")?;
    check_location("", bucket, prefix)?;
    target.map_or(Ok(()), |target| check_target("target.", target))
}

/// Says what is wrong with a stack's name, or returns `None` if it is valid.
/// The text is the rest of a sentence that begins with the name, or with its field.
pub fn fault_of_stack_name(stack: &str) -> Option<String> {
    let in_aws = stack.replace('/', "-");
    if stack.contains('/') && !stack.split('/').any(str::is_empty) && is_stack_name(&in_aws) {
        return Some(format!("is a path in a CDK app; the stack's name is {in_aws}"));
    }
    let rule = "a letter, then letters, digits and hyphens, 512 characters at most; nested stacks are joined by ~";
    (!is_stack_name(stack)).then(|| format!("is not a stack's name: {rule}"))
}

/// Checks the form of the bucket and the prefix where states are.
/// `parent` is the path of the object that has the fields, such as `accounts[0].`.
pub fn check_location(parent: &str, bucket: Option<&str>, prefix: Option<&str>) -> Result<()> {
    let bucket_field = format_args!("{parent}bucket");
    require(bucket.is_none_or(is_bucket_name), bucket_field, "is not a bucket's name; leave it out for the default")?;
    prefix.map_or(Ok(()), |prefix| check_prefix(prefix).or_else(|what| require(false, format_args!("{parent}prefix"), what)))
}

/// Checks the form of a role's ARN and of its external ID. `parent` is the path of the object that has the fields.
pub fn check_target(parent: &str, target: &Target) -> Result<()> {
    let role = "is not a role's ARN such as arn:aws:iam::123456789012:role/ebb-target";
    require(is_role_arn(&target.role_arn), format_args!("{parent}roleArn"), role)?;
    let allowed = |c: char| c.is_ascii_alphanumeric() || "_+=,.@:/-".contains(c);
    let is_external_id = |id: &str| (2..=1224).contains(&id.len()) && id.chars().all(allowed);
    let rule = "must be 2 to 1224 of the characters A-Z a-z 0-9 _ + = , . @ : / -";
    require(target.external_id.as_deref().is_none_or(is_external_id), format_args!("{parent}externalId"), rule)
}

/// Refuses a request that asks for an answer and cannot get one: it would delete while its sender waits in vain.
pub(super) fn check_answer(request: &Request) -> Result<()> {
    let Some(id) = &request.answer_id else { return Ok(()) };
    let form = "must be the time in UTC and 8 random hexadecimal digits, such as 20260815T093012123Z-1a2b3c4d";
    require(is_run_id(id), "answerId", form)?;
    let sender = request.requested_by.as_deref();
    require(sender.is_some(), "answerId", "is for requests by event. Remove it, and read the output of the execution")?;
    let account = request.target.as_ref().map(|target| account_of_role(&target.role_arn));
    require(
        account == sender,
        "answerId",
        "needs `target` with a role of the account that sends the event: Ebb answers through it",
    )
}
