//! `docs/reference/supported-types.md` and the file of names beside it, made from the entries and the registry.

use std::collections::BTreeMap;
use std::fmt::Write;

use crate::delete_options::PropertyEffect;
use crate::{Guard, Type, all, cannot_delete, delete_options, extended_rights, find, refusals, registry, rights};

pub const FILE: &str = "docs/reference/supported-types.md";
pub const NAMES_FILE: &str = "docs/reference/supported-types.txt";

/// How many types of AWS can be deleted with the rights that the delete roles have, and how many cannot be deleted at all.
pub fn count() -> (usize, usize) {
    let roles = rights::policies().delete_roles;
    let (refused, others): (Vec<_>, Vec<_>) = registry::names().partition(|name| is_never_deleted(name));
    (others.iter().filter(|name| rights::missing(&roles, name).is_empty()).count(), refused.len())
}

/// Says whether Ebb refuses every resource of the type, because it has no delete handler or none that works.
fn is_never_deleted(name: &str) -> bool {
    cannot_delete(name).is_some() || refusals::refuses_all(name)
}

/// Returns the Markdown of the page of supported types.
pub fn text() -> String {
    let (deletable, refused) = count();
    let mut special: Vec<&Type> = all().filter(|entry| is_special(entry)).collect();
    special.sort_by_key(|entry| entry.name);
    let rows: String = special.into_iter().map(row).collect();
    let options: String = delete_options::ALL.iter().map(option_row).collect();
    let by_record: String = refusals::ALL.iter().map(refusal_row).collect();
    let without = registry::names().filter(|name| is_never_deleted(name));
    format!(
        "\
# Supported resource types

<!-- `make types` writes this page. Do not edit it. -->

Ebb has a way to delete **{deletable} resource types** of AWS, and every custom resource. A type counts if Ebb has its own delete for
it, or if its CloudFormation schema has a delete handler whose permissions Ebb's roles have. The tests delete
[some of them](../../README.md#limits). Cloud Control cannot delete {refused} other types.

## Types with special rules

Before its first delete, Ebb checks these types for deletion protection, data or [blockers](blockers.md). **All other types are
deleted with their contents.** Ebb refuses the policy `Snapshot` for a type without a final snapshot. A resource without a
`DeletionPolicy` has CloudFormation's default.

| type | checked first | final snapshot | how it is deleted |
| --- | --- | --- | --- |
{rows}
## Properties that steer a delete

AWS does not store these properties, and Cloud Control does not pass them on. An add-on preserves nothing if the same teardown
deletes its cluster.

| type | property | what Ebb does |
| --- | --- | --- |
{options}
## Resources that Ebb refuses

Ebb reads these causes from the state, and refuses the stack before its first delete.

| type | cause | what to do |
| --- | --- | --- |
{by_record}
## All other types

[supported-types.txt](supported-types.txt) has one line for each type that Ebb has a way to delete, so you can search it for a name
such as `AWS::SQS::Queue`. After a name, `(special rules)` refers to the first table above. `(deletion protection)` means that the
type can have deletion protection, which Ebb checks first. `(data)` marks the keys and data stores, which
[Ebb retains if they are saved, or if another stack has a grant](../guide/what-gets-deleted.md).

Cloud Control also deletes types of third parties, with the permissions in `ExtraDeletePolicyArn`. The same holds for a type of AWS
that is too new for this page, if cdkd has created the resource through Cloud Control. Ebb checks neither kind for data or deletion
protection. Without that parameter, it refuses the stack.

## Types that need extended rights

Their deletes cannot work without permissions that govern an account. With the parameter
[`ExtendedRights=false`](security.md#extended-rights), Ebb refuses to delete them. Some other types need such permissions only for an optional
feature, such as a login through Identity Center: Ebb tries their deletes. Types in *italics* can have deletion protection.

{}
## Types that Cloud Control cannot delete

Ebb refuses a stack with such a resource. Delete it yourself, then name it in `retainResources`.

{}",
        by_service(registry::names().filter(|name| extended_rights::needed_by(name).is_some())),
        by_service(without),
    )
}

/// One line for each type that Ebb has a way to delete.
pub fn names() -> String {
    let mut text = String::new();
    for name in registry::names().filter(|name| !is_never_deleted(name)) {
        let note = match (is_special(find(name)), registry::can_be_protected(name)) {
            (true, _) => " (special rules)",
            (false, true) => " (deletion protection)",
            (false, false) => "",
        };
        let data = if crate::parts::is_store(name) { " (data)" } else { "" };
        let _ = writeln!(text, "{name}{note}{data}");
    }
    text
}

/// Whether the page has more to say about a type than that Ebb can delete it.
fn is_special(entry: &Type) -> bool {
    entry.guard.is_some() || crate::has_blockers(entry.name) || entry.snapshot.is_some() || !entry.note.is_empty()
}

/// Returns the type's line in the table of special rules: what is checked, its final snapshot and its note.
fn row(entry: &Type) -> String {
    let guard = match entry.guard {
        Some(Guard::DeletionProtection) => "deletion protection",
        Some(Guard::Data) => "data",
        Some(Guard::Contents) => "contents",
        None if crate::has_blockers(entry.name) => "blockers",
        None => "",
    };
    let snapshot = match (entry.snapshot, entry.snapshot_by_default) {
        (None, _) => "",
        (Some(_), false) => "yes",
        (Some(_), true) => "yes, also without a policy",
    };
    let cells = [guard, snapshot, entry.note].map(|cell| if cell.is_empty() { " |".to_owned() } else { format!(" {cell} |") });
    format!("| `{}` |{}\n", entry.name, cells.concat())
}

/// Returns a property's line in the table of those that steer a delete.
fn option_row(&(name, property, effect): &(&str, &str, PropertyEffect)) -> String {
    let what = match effect {
        PropertyEffect::PassedOn => "passes it on".to_owned(),
        PropertyEffect::NamesSnapshot if find(name).snapshot.is_some() => {
            "takes the final snapshot; if the name is taken, under another one".to_owned()
        }
        PropertyEffect::NamesSnapshot => "refuses: take the snapshot yourself, then set `skipFinalSnapshot`".to_owned(),
        PropertyEffect::OfSnapshot => "does not use it".to_owned(),
        PropertyEffect::Keeps(unless) => format!(
            "refuses unless it is `{}`: delete the resource yourself, then name it in `retainResources`",
            unless.join("` or `")
        ),
        PropertyEffect::DeletesMore => "deletes without it, and warns".to_owned(),
    };
    format!("| `{name}` | `{property}` | {what} |\n")
}

/// Returns a rule's line in the table of refused resources.
fn refusal_row(rule: &refusals::Rule) -> String {
    let way_out = if rule.is_protection {
        "deploy it without that setting, or set `removeProtection` to let AWS decide"
    } else {
        "delete it yourself, then name it in `retainResources`"
    };
    format!("| `{}` | {} | {way_out} |\n", rule.resource_type, rule.why)
}

/// Returns a Markdown table with a line of types for each service. Those that can have deletion protection are in italics.
fn by_service<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let mut services: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for name in names {
        let Some((service, kind)) = name.rsplit_once("::") else { continue };
        let protected = registry::can_be_protected(name);
        services.entry(service).or_default().push(if protected { format!("*{kind}*") } else { kind.to_owned() });
    }
    services.into_iter().fold("| service | types |\n| --- | --- |\n".to_owned(), |mut text, (service, kinds)| {
        let _ = writeln!(text, "| {service} | {} |", kinds.join(", "));
        text
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_committed_page_is_up_to_date() {
        for (file, generated) in [(FILE, text()), (NAMES_FILE, names())] {
            let committed = std::fs::read_to_string(format!("{}/../../{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
            assert!(committed == generated, "{file} is out of date: run `make types`");
        }
    }
}
