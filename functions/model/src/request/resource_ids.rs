//! The lists in which a request names single resources: `retainResources` and `confirmResources`.

use crate::id::nesting;
use crate::request::input::require;
use crate::{Request, RequestOption, ResourceId, Result, is_region, is_stack_name, text};

/// The most IDs in one list.
pub const MAX_IDS: usize = 100;
/// The most bytes of the IDs of both lists. The run has them, and it is in every payload, together with a wave and its results.
pub const MAX_ID_BYTES: usize = 4096;

/// Returns the region and the stack that a name in `goesWith` means in a request for `region`.
pub fn region_and_stack<'a>(region: &'a str, name: &'a str) -> (&'a str, &'a str) {
    name.split_once('/').unwrap_or((region, name))
}

/// How a request for `stack` names the resource `id` (`stack/LogicalId`): by its logical ID alone, unless it is in a nested stack.
pub fn short_id<'a>(stack: &'a str, id: &'a str) -> &'a str {
    let meant = ResourceId::in_stack(stack, id);
    if meant.stack == stack && !meant.logical_id.contains('/') { meant.logical_id } else { id }
}

/// Whether a request can have this ID. A state can have any logical ID, but people paste requests.
pub fn is_resource_id(id: &str) -> bool {
    !id.is_empty()
        && !id.starts_with('/')
        && !id.ends_with('/')
        && id.bytes().all(|c| c.is_ascii_graphic() && !b"\"\\".contains(&c))
}

/// Says whether a request can name a resource like this: by an ID, or by a display-safe text without `"` and `\`.
/// The name of a construct can have spaces, and that of a log group begins with a slash.
pub(super) fn is_name(name: &str) -> bool {
    is_resource_id(name) || !name.is_empty() && text::display(name) == name && !name.contains(['"', '\\'])
}

/// Refuses `retainResources` and `confirmResources` if they are too long, have an invalid name, or both name the same resource.
pub(super) fn check(stack: &str, retain: &[String], confirm: &[String]) -> Result<()> {
    for (field, ids) in [(RequestOption::RetainResources.field(), retain), (RequestOption::ConfirmResources.field(), confirm)] {
        require(ids.len() <= MAX_IDS, field, format_args!("must be a list of at most {MAX_IDS}"))?;
        for (n, id) in ids.iter().enumerate() {
            let rule = "must be a logical ID, or the name that a plan shows for the resource";
            require(is_name(id), format_args!("{field}[{n}]"), rule)?;
        }
    }
    let bytes: usize = retain.iter().chain(confirm).map(String::len).sum();
    let rule =
        format_args!("and `confirmResources` have {bytes} characters, but {MAX_ID_BYTES} is the most: name fewer resources");
    require(bytes <= MAX_ID_BYTES, RequestOption::RetainResources.field(), rule)?;
    let in_both = retain
        .iter()
        .find(|id| confirm.iter().any(|other| ResourceId::in_stack(stack, id) == ResourceId::in_stack(stack, other)));
    let Some(id) = in_both else { return Ok(()) };
    require(
        false,
        RequestOption::RetainResources.field(),
        format_args!("and `confirmResources` both name {}: remove it from one", text::brief(id, 255)),
    )
}

/// Splits the names into lists that a request takes.
pub fn in_requests(names: &[String]) -> Vec<&[String]> {
    let mut lists = Vec::new();
    let mut rest = names;
    while !rest.is_empty() {
        let fitting = (2..=rest.len()).take_while(|&n| check("", &rest[..n], &[]).is_ok()).last().unwrap_or(1);
        lists.push(&rest[..fitting]);
        rest = &rest[fitting..];
    }
    lists
}

/// Refuses a `goesWith` that is too long, or has anything but valid names of stacks that are not nested.
/// `goesWith` names stacks, but it shares the room in a payload with the two lists.
pub(super) fn check_goes_with(request: &Request) -> Result<()> {
    let Request { goes_with, retain_resources, confirm_resources, .. } = request;
    require(goes_with.len() <= MAX_IDS, RequestOption::GoesWith.field(), format_args!("must be a list of at most {MAX_IDS}"))?;
    for (n, name) in goes_with.iter().enumerate() {
        let (region, stack) = name.split_once('/').map_or((None, name.as_str()), |(region, stack)| (Some(region), stack));
        let is_valid = region.is_none_or(is_region) && is_stack_name(stack) && !nesting::is_nested(stack);
        require(
            is_valid,
            format_args!("goesWith[{n}]"),
            "must be a stack that is not nested, such as Orders or us-west-2/Orders",
        )?;
    }
    check_room(goes_with, retain_resources, confirm_resources)
}

/// Refuses a request whose three lists have more bytes together than a payload has room for.
pub(super) fn check_room(goes_with: &[String], retain: &[String], confirm: &[String]) -> Result<()> {
    let bytes: usize = goes_with.iter().chain(retain).chain(confirm).map(String::len).sum();
    let rule = format_args!("and the lists of resources have {bytes} characters, but {MAX_ID_BYTES} is the most: name fewer");
    require(bytes <= MAX_ID_BYTES, RequestOption::GoesWith.field(), rule)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn parse(mut fields: Value) -> Result<Request> {
        (fields["stack"], fields["confirm"]) = ("Shop".into(), "Shop".into());
        Request::parse(&fields.to_string())
    }

    #[test]
    fn an_id_is_a_logical_id_or_has_its_stack() {
        let request =
            parse(json!({"retainResources": ["Table", "Shop/Queue"], "confirmResources": ["Shop~Child/Table"]})).unwrap();
        let ids = request.retain_resources.iter().chain(&request.confirm_resources);
        let ids: Vec<_> = ids.map(|id| ResourceId::in_stack("Shop", id)).collect();
        assert_eq!(
            ids,
            [("Shop", "Table"), ("Shop", "Queue"), ("Shop~Child", "Table")].map(|(stack, id)| ResourceId::new(stack, id))
        );
        assert_eq!([short_id("Shop", "Shop/Queue"), short_id("Shop", "Shop~Child/Table")], ["Queue", "Shop~Child/Table"]);
    }

    #[test]
    fn an_error_names_the_field_and_the_fix() {
        let cases = [
            (json!({"retainResources": []}), "`retainResources` must be a list with at least one element"),
            (json!({"retainResources": "Table"}), "`retainResources` must be a list"),
            (json!({"retainResources": ["A", ""]}), "`retainResources[1]` must be a logical ID, or the name that a plan shows"),
            (json!({"confirmResources": ["Table\n"]}), "`confirmResources[0]` must be a logical ID"),
            (json!({"confirmResources": [" "]}), "`confirmResources[0]` must be a logical ID"),
            (json!({"retainResources": ["\"A\", \"B\""]}), "`retainResources[0]` must be a logical ID"),
            (json!({"retainResources": vec!["A"; MAX_IDS + 1]}), "`retainResources` must be a list of at most 100"),
            (json!({"retainResources": vec!["A".repeat(255); 20]}), "name fewer resources"),
            (json!({"retainResources": ["Table"], "confirmResources": ["Shop/Table"]}), "both name Table: remove it from one"),
            (json!({"deleteRetained": true}), "`deleteRetained` needs `deleteData`"),
        ];
        for (fields, expected) in cases {
            let message = parse(fields).unwrap_err().message;
            assert!(message.contains(expected), "{message}");
        }
    }
}
