//! The registry identifier of a resource. For a resource that Cloud Control created, it is the recorded physical id.
//! Otherwise it is built from the physical id, the properties and the attributes, as the registry says.

use ebb_catalog::registry;
use ebb_catalog::registry::Registered;
use ebb_model::ProvisionedBy;

use crate::prelude::*;

/// The fields and their values, in the registry's order. A single field has no name.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Identifier(Vec<(&'static str, String)>);

impl Identifier {
    /// Returns an identifier that is one text, without names of fields.
    fn plain(id: impl Into<String>) -> Self {
        Identifier(vec![("", id.into())])
    }

    /// The form for requests to Cloud Control: a JSON object if there are several fields, so that their order does not matter.
    pub(crate) fn sent(&self) -> String {
        match &self.0[..] {
            [("", id)] => id.clone(),
            fields => Value::from_iter(fields.iter().cloned()).to_string(),
        }
    }

    /// The form in Cloud Control's progress events.
    pub(crate) fn joined(&self) -> String {
        self.0.iter().map(|(_, value)| value.as_str()).collect::<Vec<_>>().join("|")
    }

    /// The message without names that people chose: they may contain any word of a text rule.
    pub(crate) fn without_names(&self, message: &str) -> String {
        let joined = self.joined();
        let names = joined.split('|').flat_map(chosen_names).filter(|name| name.len() > 2);
        let whole = std::iter::once(joined.as_str()).filter(|whole| !whole.is_empty());
        whole.chain(names).fold(message.to_owned(), |message, name| without_word(&message, name))
    }
}

/// The names in a field of an identifier. In an ARN, AWS chose everything up to the kind of resource, such as `function`.
fn chosen_names(field: &str) -> impl Iterator<Item = &str> {
    let names = Arn::parse(field).map(|arn| arn.resource.split_once(['/', ':']).map_or(arn.resource, |(_, names)| names));
    names.unwrap_or(field).split(['/', ':'])
}

/// The message without `word`, where that is not part of a longer word.
fn without_word(message: &str, word: &str) -> String {
    let (mut kept, mut from) = (String::new(), 0);
    for (at, _) in message.match_indices(word) {
        let end = at + word.len();
        if !message[..at].ends_with(char::is_alphanumeric) && !message[end..].starts_with(char::is_alphanumeric) {
            kept.push_str(&message[from..at]);
            from = end;
        }
    }
    kept + &message[from..]
}

/// Returns the identifier by which Cloud Control knows the resource, or skips the resource if its record does not give one.
pub(super) fn from_resource(r: &Resource) -> Result<Identifier> {
    check_id(!unmasked_id(r)?.trim_matches(['|', ' ']).is_empty(), "the registry's identifier")?;
    if r.provisioned_by == ProvisionedBy::CloudControl {
        return Ok(Identifier::plain(&r.physical_id));
    }
    match r.resource_type.as_str() {
        "AWS::CloudTrail::Trail" => trail(r),
        // The recorded physical id is the name, which another repository can get later.
        "AWS::CodeCommit::Repository" => recorded(&r.attributes, "RepositoryId").map(Identifier::plain),
        "AWS::WAFv2::IPSet" | "AWS::WAFv2::RegexPatternSet" | "AWS::WAFv2::RuleGroup" | "AWS::WAFv2::WebACL" => firewall(r),
        name => match registry::find(name) {
            Some(registered) if registered.identifier.len() > 1 => composite(r, &registered),
            // The registry identifies the resource by its ARN, but only some types record the ARN as the physical id.
            Some(Registered { identifier, .. })
                if identifier.iter().any(|field| is_arn(field)) && !r.physical_id.starts_with("arn:") =>
            {
                recorded(&r.attributes, identifier[0]).map(Identifier::plain)
            }
            _ => Ok(Identifier::plain(&r.physical_id)),
        },
    }
}

/// Says whether the name of a field ends in `arn`, in any case.
fn is_arn(field: &str) -> bool {
    field.to_lowercase().ends_with("arn")
}

/// Builds an identifier that has several fields. If the physical id is the whole identifier and matches the recorded properties,
/// it is split. Otherwise each field comes from its recorded property or attribute.
fn composite(r: &Resource, registered: &Registered) -> Result<Identifier> {
    let fields = &registered.identifier;
    let split: Vec<&str> = r.physical_id.split('|').collect();
    let whole = split.len() == fields.len() && split.iter().all(|part| !part.is_empty());
    let agrees = |(field, value): (&&str, &&str)| {
        r.properties.get(*field).and_then(text).is_none_or(|recorded| is_masked(&recorded) || recorded == *value)
    };
    if whole && fields.iter().zip(&split).all(agrees) {
        return Ok(Identifier(fields.iter().copied().zip(split.into_iter().map(str::to_owned)).collect()));
    }
    let value = |field: &'static str| match registered.physical_id == Some(field) {
        true if split.len() == 1 && is_arn(field) == r.physical_id.starts_with("arn:") => Ok(r.physical_id.clone()),
        true => Err(ProviderError::malformed_id("a bare id or the registry's identifier")),
        false if registered.attributes.contains(&field) => recorded(&r.attributes, field),
        false => recorded(&r.properties, field),
    };
    Ok(Identifier(fields.iter().map(|&field| Ok((field, value(field)?))).collect::<Result<_>>()?))
}

/// Returns a text that is not empty, or a number as a text. Nothing else can be part of an identifier.
fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) if !text.is_empty() => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Returns the property or attribute `name` as a text, or skips the resource if it is missing or masked.
fn recorded(from: &Map<String, Value>, name: &str) -> Result<String> {
    match from.get(name).and_then(text) {
        Some(value) if is_masked(&value) => Err(Masked { property: name.to_owned() }.into()),
        Some(value) => Ok(value),
        None => Err(ProviderError::missing(name)),
    }
}

/// Returns the identifier of a trail: its name, also if the state has its ARN.
fn trail(r: &Resource) -> Result<Identifier> {
    let name = Arn::parse(&r.physical_id).map_or(Some(&*r.physical_id), |arn| arn.resource.strip_prefix("trail/"));
    name.filter(|name| !name.is_empty())
        .map(Identifier::plain)
        .ok_or_else(|| ProviderError::malformed_id("a trail's name or ARN"))
}

/// Builds the identifier of a WAF resource from `…:regional/webacl/NAME/ID`, or from an id that is already `NAME|ID|SCOPE`.
fn firewall(r: &Resource) -> Result<Identifier> {
    let parts = match Arn::parse(&r.physical_id) {
        None => r.physical_id.split('|').collect::<Vec<_>>(),
        Some(arn) => match arn.resource.split('/').collect::<Vec<_>>()[..] {
            ["regional", _, name, id] => vec![name, id, "REGIONAL"],
            ["global", _, name, id] => vec![name, id, "CLOUDFRONT"],
            _ => Vec::new(),
        },
    };
    match parts[..] {
        [name, id, scope] if !name.is_empty() && !id.is_empty() && !scope.is_empty() => {
            Ok(Identifier(vec![("Name", name.into()), ("Id", id.into()), ("Scope", scope.into())]))
        }
        _ => Err(ProviderError::malformed_id("an ARN or NAME|ID|SCOPE")),
    }
}

#[cfg(test)]
mod tests;
