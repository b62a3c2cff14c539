//! Reads recorded ids for AWS calls: refuses masked and empty ids, and splits composite ids at their `|`.

use ebb_catalog::registry;
use ebb_model::cdkd::identity;
use ebb_model::cdkd::resource::Masked;
use ebb_model::{Code, ProvisionedBy, Resource, is_masked};
use serde_json::Value;

use crate::call::{ProviderError, Result};

/// Returns the recorded id, or skips the resource if that is masked, empty or a dot segment. `expected` is for the message.
pub(crate) fn physical_id<'r>(r: &'r Resource, expected: &str) -> Result<&'r str> {
    Some(unmasked_id(r)?).filter(|id| fits_path(id)).ok_or_else(|| ProviderError::malformed_id(expected))
}

/// Returns the recorded id, or an error if it is masked.
pub(crate) fn unmasked_id(r: &Resource) -> Result<&str, Masked> {
    if is_masked(&r.physical_id) { Err(Masked { property: "physicalId".into() }) } else { Ok(&r.physical_id) }
}

/// Returns a property without which no call can address the resource, or skips the resource if it is missing, masked or
/// unresolved.
pub(crate) fn required<'r>(r: &'r Resource, name: &str) -> Result<&'r str> {
    optional(r, name)?.ok_or_else(|| ProviderError::missing(name))
}

/// Returns a property of an address that has a default, such as the bus of a rule, or `None` if it is not recorded. A masked
/// value or an unresolved reference skips the resource. It must not mean that default: the call would address another resource.
pub(crate) fn optional<'r>(r: &'r Resource, name: &str) -> Result<Option<&'r str>> {
    if r.properties.get(name).is_some_and(Value::is_object) {
        return Err(ProviderError::skip(
            Code::MissingAddress,
            format!("the recorded {name} is a reference that Ebb cannot resolve"),
        ));
    }
    Ok(r.address(name)?)
}

/// Returns the IDs in the recorded list `name`, or skips the resource if the list is missing, or an item is masked or unresolved.
pub(crate) fn members<'r>(r: &'r Resource, name: &str) -> Result<Vec<&'r str>> {
    let items = r.properties.get(name).and_then(Value::as_array);
    let ids = items.and_then(|items| items.iter().map(identity::member).collect());
    ids.ok_or_else(|| ProviderError::missing(&format!("usable {name}")))
}

/// A whole number, which cdkd records as a number or as a text.
pub(crate) fn integer(r: &Resource, property: &str) -> Option<i32> {
    let value = r.properties.get(property)?;
    value.as_i64().or_else(|| value.as_str()?.parse().ok())?.try_into().ok()
}

/// Compares identifiers that are not case-sensitive.
pub(crate) fn is_same(found: Option<&str>, recorded: &str) -> bool {
    found.is_some_and(|found| found.eq_ignore_ascii_case(recorded))
}

/// Whether a call can use this part of an id in its path. A dot segment would address the parent.
pub(crate) fn fits_path(part: &str) -> bool {
    !matches!(part, "" | "." | "..")
}

/// Splits an id at `|`. Returns `None` unless it has exactly `N` parts, none of them empty or a dot segment.
pub(crate) fn parts<const N: usize>(id: &str) -> Option<[&str; N]> {
    let parts: Vec<&str> = id.split('|').collect();
    let parts: [&str; N] = parts.try_into().ok()?;
    parts.iter().all(|part| fits_path(part)).then_some(parts)
}

/// These `fields` of the id of a resource that Cloud Control created; `None` for other resources. Its id has the fields in the
/// registry's order, which can differ from cdkd's own. A field that contradicts a recorded property makes the id malformed.
pub(crate) fn registry_fields<'r, const N: usize>(r: &'r Resource, fields: [&str; N]) -> Result<Option<[&'r str; N]>> {
    if r.provisioned_by != ProvisionedBy::CloudControl {
        return Ok(None);
    }
    let names = registry::find(&r.resource_type).unwrap_or_default().identifier;
    let malformed = || ProviderError::malformed_id(&names.join("|"));
    let values: Vec<&str> = unmasked_id(r)?.split('|').collect();
    let fits = |(name, value): (&&str, &&str)| fits_path(value) && r.address(name).ok().flatten().is_none_or(|v| v == *value);
    if values.len() != names.len() || !names.iter().zip(&values).all(fits) {
        return Err(malformed());
    }
    let mut found = [""; N];
    for (value, field) in found.iter_mut().zip(fields) {
        *value = values[names.iter().position(|name| *name == field).ok_or_else(malformed)?];
    }
    Ok(Some(found))
}

/// Which part of `a|b` is the parent if no recorded property tells.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Parent {
    First,
    Last,
    Unknown,
}

/// The parent and the child of a resource. The recorded id is either the child alone, with the parent in `property`, or both
/// joined by `|`. In a joined id, the part that equals the recorded parent is the parent.
pub(crate) fn child<'r>(r: &'r Resource, property: &str, parent: Parent) -> Result<(&'r str, &'r str)> {
    let malformed = || ProviderError::malformed_id(&format!("the id, or {property} and the id joined by a bar"));
    let id = physical_id(r, &format!("an id beside {property}"))?;
    let recorded = r.address(property);
    let Some([first, last]) = parts::<2>(id) else {
        if id.contains('|') {
            return Err(malformed());
        }
        let parent = recorded?.ok_or_else(|| ProviderError::missing(property))?;
        return if fits_path(parent) { Ok((parent, id)) } else { Err(malformed()) };
    };
    let first_is_parent = match (recorded, parent) {
        (Ok(Some(known_parent)), Parent::First | Parent::Unknown) if known_parent == first => true,
        (Ok(Some(known_parent)), _) if known_parent == last => false,
        (Ok(Some(known_parent)), _) if known_parent == first => true,
        (Ok(Some(_)), _) => return Err(malformed()),
        (Err(masked), Parent::Unknown) => return Err(masked.into()),
        (Ok(None), Parent::Unknown) => return Err(ProviderError::missing(property)),
        (_, parent) => parent == Parent::First,
    };
    Ok(if first_is_parent { (first, last) } else { (last, first) })
}

/// Skips a resource unless its recorded id `is_valid`.
pub(crate) fn check_id(is_valid: bool, expected: &str) -> Result<()> {
    if is_valid { Ok(()) } else { Err(ProviderError::malformed_id(expected)) }
}

#[cfg(test)]
mod tests {
    use ebb_model::Code;
    use serde_json::{Value, json};

    use super::*;
    use crate::testing::Bench;

    fn split(id: &str, api: Value, parent: Parent) -> Result<(String, String), Code> {
        let properties = if api.is_null() { json!({}) } else { json!({ "ApiId": api }) };
        match child(&Bench::new("AWS::ApiGatewayV2::Stage", id, properties).resource, "ApiId", parent) {
            Ok((parent, child)) => Ok((parent.to_owned(), child.to_owned())),
            Err(ProviderError::Skip { reason, .. }) => Err(reason),
            Err(other) => panic!("{other:?}"),
        }
    }

    #[test]
    fn parent_and_child_are_read_from_every_form_of_the_id() {
        let found = Ok(("api".to_owned(), "x".to_owned()));
        for (id, api, parent) in [
            ("x", json!("api"), Parent::Unknown),
            ("api|x", json!("api"), Parent::Unknown),
            ("x|api", json!("api"), Parent::Unknown),
            ("x|api", json!("api"), Parent::First),
            ("api|x", json!("api"), Parent::Last),
            ("api|x", Value::Null, Parent::First),
            ("x|api", Value::Null, Parent::Last),
            ("x|api", json!("***"), Parent::Last),
        ] {
            assert_eq!(split(id, api, parent), found, "{id}");
        }
        assert_eq!(split("a|a", json!("a"), Parent::Last), Ok(("a".into(), "a".into())));
    }

    #[test]
    fn an_unclear_parent_is_refused() {
        for (id, api, code) in [
            ("x", Value::Null, Code::MissingAddress),
            ("x", json!({ "Ref": "Api" }), Code::MissingAddress),
            ("x", json!("{{resolve:ssm:api}}"), Code::MaskedAddress),
            ("api|x", Value::Null, Code::MissingAddress),
            ("api|x", json!("***"), Code::MaskedAddress),
            ("api|x", json!("other"), Code::MalformedPhysicalId),
            ("***", json!("api"), Code::MaskedAddress),
            ("", json!("api"), Code::MalformedPhysicalId),
            ("|x", json!("api"), Code::MalformedPhysicalId),
            ("api|", json!("api"), Code::MalformedPhysicalId),
            ("a|b|c", json!("api"), Code::MalformedPhysicalId),
        ] {
            assert_eq!(split(id, api, Parent::Unknown), Err(code), "{id}");
        }
    }

    /// `DELETE /restapis/api/stages/..` would delete the parent.
    #[test]
    fn a_dot_segment_is_refused() {
        for id in ["..", ".", "api|..", "../x|."] {
            assert_eq!(split(id, json!("api"), Parent::First), Err(Code::MalformedPhysicalId), "{id}");
        }
        assert_eq!(split("x", json!(".."), Parent::First), Err(Code::MalformedPhysicalId));
    }
}
