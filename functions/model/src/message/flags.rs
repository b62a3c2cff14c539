//! Names the flag of `ebb` for each field of a request that a message can mention.

use crate::RequestOption;

/// The fields that are no option, with their flags.
const FIELDS: [(&str, &str); 28] = [
    ("stack", "STACK"),
    ("region", "--stack-region"),
    ("bucket", "--state-bucket"),
    ("prefix", "--state-prefix"),
    ("target", "--role-arn"),
    ("roleArn", "--role-arn"),
    ("target.roleArn", "--role-arn"),
    ("externalId", "--external-id"),
    ("target.externalId", "--external-id"),
    ("name", "--name"),
    ("noticeHours", "--notice-hours"),
    ("accountIds", "--account"),
    ("roleName", "--role-name"),
    ("limit", "--limit"),
    ("select.limit", "--limit"),
    ("select.olderThan", "--older-than"),
    ("olderThan", "--older-than"),
    ("dueTag", "--due-tag"),
    ("lifetimeTag", "--lifetime-tag"),
    ("exclude", "--exclude"),
    ("select.regions", "--stack-region"),
    ("select.dueTag", "--due-tag"),
    ("select.lifetimeTag", "--lifetime-tag"),
    ("select.tags", "--tag"),
    ("select.exclude", "--exclude"),
    ("select.names", "PATTERN"),
    ("who", "--who"),
    ("why", "--why"),
];

pub(super) fn for_field(field: &str) -> Option<&'static str> {
    let listed = FIELDS.iter().find(|(name, _)| *name == field).map(|(_, flag)| *flag);
    listed.or_else(|| RequestOption::from_field(field).map(RequestOption::flag))
}
