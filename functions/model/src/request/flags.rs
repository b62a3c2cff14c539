//! Puts the flags of `ebb` in place of the fields that a message names.

use crate::{RequestOption, text};

/// The fields that a message marks with backticks, and their flags. An option needs no marks.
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

/// How the ends of messages begin that offer JSON for the console. The words before them, or a command after them, say the same.
/// One that is not known here is shown as it is.
const ENDS_IN_JSON: [&str; 2] = [r#" Then start again with "stack":"#, ". If the holder is dead, "];

/// A message of the app for a person who uses the command: with flags in place of the fields of a request. It is safe to display,
/// and not shortened. A person's words between “ and ” stay as they are.
pub fn with_flags(message: &str) -> String {
    let message = Vec::from_iter(message.split_whitespace().map(text::display)).join(" ");
    let Some(start) = message.find('“') else { return replace_fields(&message) };
    let (before, rest) = message.split_at(start);
    // A message that was shortened can lack the closing mark.
    let (quoted, after) = rest.split_at(rest.rfind('”').unwrap_or(rest.len()));
    format!("{}{quoted}{}", replace_fields(before), replace_fields(after))
}

/// A person's words for a message, such as the reason of a keep or the name of a resource. They get quotation marks if [`with_flags`] would otherwise take
/// one of them for a field.
pub fn verbatim(words: &str) -> String {
    if replace_fields(words) == words { words.to_owned() } else { format!("“{words}”") }
}

/// Puts flags in place of the fields and options that a message names, and removes its advice in JSON.
fn replace_fields(message: &str) -> String {
    let mut message = without_json(message);
    for (field, flag) in FIELDS.into_iter().chain(RequestOption::ALL.iter().map(|option| (option.field(), option.flag()))) {
        message = message.replace(&format!("`{field}`"), flag).replace(&format!(r#""{field}": true"#), flag);
    }
    let word = |word: &str| {
        let bare = word.trim_matches(['.', ',', ';', ':', '(', ')']);
        RequestOption::from_field(bare).map_or_else(|| word.to_owned(), |option| word.replace(bare, option.flag()))
    };
    message.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// Cuts off the end of a message that offers JSON for the console, and rewords its advice about `dryRun` for the command.
fn without_json(message: &str) -> String {
    without_dry_run(ENDS_IN_JSON.into_iter().fold(message, |message, start| message.split(start).next().unwrap_or_default()))
}

/// Rewords the advice to confirm a sweep as "without --dry-run".
/// A sweep's dry run advises `with "confirm": "name" instead of "dryRun": true`. The command confirms by itself.
fn without_dry_run(message: &str) -> String {
    let parts = message.split_once(r#"with "confirm": ""#);
    match parts.and_then(|(before, rest)| Some((before, rest.split_once(r#"" instead of "dryRun": true"#)?.1))) {
        Some((before, after)) => format!("{before}without --dry-run{after}"),
        None => message.to_owned(),
    }
}
