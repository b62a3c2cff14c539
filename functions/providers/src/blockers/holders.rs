//! Other resources that use a resource, such as a distribution with the stack's certificate. Ebb never removes them, and need not
//! know whose they are. The check only asks whether each will still be there when the run comes to the delete:
//!
//! - [`Class::Own`]: the run or a stack of `goesWith` deletes it, or ends its use.
//! - [`Class::Uncertain`]: it is being deleted, or Ebb cannot tell.
//! - [`Class::Lasting`]: AWS says that it exists and uses the resource, and nothing can remove it.

use ebb_catalog::network::{may_create_anything, may_launch};
use ebb_model::cdkd::resource::is_placeholder;
use ebb_model::provider::blockers::{Course, Identity};
use ebb_model::text;

use super::{Asker, can_pass};
use crate::prelude::*;

/// The blocker for something that uses the resource. `class` reads whether it lasts, and only the check runs that. A delete
/// names the blocker, and tries until the type's time limit, so that a person can still remove it.
pub(crate) async fn holder<'a>(
    name: String,
    class: impl Future<Output = Result<Class>> + Send,
    cx: &Cx<'_>,
) -> Result<FoundBlocker<'a>> {
    if cx.asker == Asker::Delete {
        return Ok(awaited(name));
    }
    let class = match class.await {
        Ok(Class::Lasting) if has_departing(may_create_anything, cx).await? => Class::Uncertain,
        Ok(class) => class,
        Err(error) if can_pass(&error, cx) && !is_about_a_missing_resource(&error) => return Err(error),
        Err(_) => Class::Uncertain,
    };
    Ok(FoundBlocker::new(class, name))
}

/// Says whether the error's code means that a resource does not exist.
/// AWS may list a resource for a while after its delete, so it would be missing in every further check, too.
fn is_about_a_missing_resource(error: &ProviderError) -> bool {
    error.aws_code().is_some_and(|code| code.contains("NotFound") || code.starts_with("NoSuch"))
}

/// Something that a refused delete only names. It changes nothing in what the delete does next.
pub(crate) fn awaited<'a>(name: impl Into<String>) -> FoundBlocker<'a> {
    FoundBlocker { is_awaited: true, ..FoundBlocker::new(Class::Own, name) }
}

/// Whether a refused delete has blockers, and only such ones.
pub(crate) fn are_all_awaited(found: &[FoundBlocker<'_>]) -> bool {
    !found.is_empty() && found.iter().all(|found| found.is_awaited)
}

/// Turns a failed call into an uncertain blocker, so that the other reads of a question still count.
/// In the check, an error that can pass stays an error.
pub(crate) fn or_unlisted<'a>(answer: Blockers<'a>, cx: &Cx<'_>) -> Blockers<'a> {
    match answer {
        Err(ProviderError::Call(call)) if cx.asker == Asker::Delete || !can_pass(&call.clone().into(), cx) => {
            Ok(vec![FoundBlocker::unlisted(classify(&call, cx.known).reason.name())])
        }
        answer => answer,
    }
}

/// The resources that the run or a stack of `goesWith` deletes. A blocked resource counts, too, because the planner will block
/// what it uses, and not try that delete. For example, a retained NAT gateway blocks the attachment of the internet gateway from
/// the start, but the gateway itself only after its routes are deleted.
async fn departing<'a>(cx: &Cx<'a>) -> Result<Vec<&'a Recorded>> {
    let (all, blocked) = (cx.ctx.inventory.recorded().await?, cx.ctx.inventory.blocked().await?);
    let is_blocked = |recorded: &Recorded| {
        blocked.iter().any(|one| one.resource_type == recorded.resource_type && one.physical_id == recorded.physical_id)
    };
    Ok(all.iter().filter(|recorded| recorded.course != Course::Stays || is_blocked(recorded)).collect())
}

/// Says whether the run or a stack of `goesWith` deletes a resource whose type passes `is_type`.
async fn has_departing(is_type: fn(&str) -> bool, cx: &Cx<'_>) -> Result<bool> {
    Ok(departing(cx).await?.iter().any(|recorded| is_type(&recorded.resource_type)))
}

/// Whether the run or a stack of `goesWith` deletes this resource.
pub(crate) async fn departs(resource_type: &str, id: &str, cx: &Cx<'_>) -> Result<bool> {
    let identity = Identity { resource_type: resource_type.into(), physical_id: id.into() };
    Ok(departing(cx).await?.iter().any(|recorded| recorded.is(&identity)))
}

/// Returns the class of a resource of which AWS has just said that it exists: `Own` if the run or a stack of `goesWith` deletes
/// it, else `Uncertain` if it `is_ending`, else `Lasting`.
pub(crate) async fn class_of_existing(resource_type: &str, id: &str, is_ending: bool, cx: &Cx<'_>) -> Result<Class> {
    Ok(match departs(resource_type, id, cx).await? {
        true => Class::Own,
        false if is_ending => Class::Uncertain,
        false => Class::Lasting,
    })
}

/// Returns the class of an instance or the like that exists and that no state records.
/// It is `Uncertain` if something that may have launched it, such as an Auto Scaling group, is deleted too, and else `Lasting`.
pub(crate) async fn class_of_launched(cx: &Cx<'_>) -> Result<Class> {
    Ok(if has_departing(may_launch, cx).await? { Class::Uncertain } else { Class::Lasting })
}

/// Whether recorded properties say something.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    No,
    /// The value is masked or unresolved, or Ebb has no row.
    Unknown,
    Yes,
}

impl Fit {
    /// Whether the value, or a text or a number anywhere in it, is the wanted one.
    pub(crate) fn from_value(value: Option<&Value>, is_it: &impl Fn(&str) -> bool) -> Self {
        let is_unresolved = |key: &String| key == "Ref" || key.starts_with("Fn::");
        let inner = |value| Fit::from_value(Some(value), is_it);
        match value {
            Some(Value::String(text)) if is_it(text) => Fit::Yes,
            Some(Value::String(text)) if is_placeholder(text) => Fit::Unknown,
            Some(Value::Number(number)) if is_it(&number.to_string()) => Fit::Yes,
            Some(Value::Array(items)) => items.iter().map(inner).max().unwrap_or(Fit::No),
            Some(Value::Object(members)) if members.keys().any(is_unresolved) => Fit::Unknown,
            Some(Value::Object(members)) => members.values().map(inner).max().unwrap_or(Fit::No),
            _ => Fit::No,
        }
    }

    /// Whether any of the properties has this ID.
    pub(crate) fn naming(properties: &Map<String, Value>, id: &str) -> Self {
        properties.values().map(|value| Fit::from_value(Some(value), &|text| text == id)).max().unwrap_or(Fit::No)
    }

    /// The class of a use, if this says whether a delete of the run ends it.
    pub(crate) fn class(self) -> Class {
        match self {
            Fit::Yes => Class::Own,
            Fit::Unknown => Class::Uncertain,
            Fit::No => Class::Lasting,
        }
    }
}

/// Whether the run or a stack of `goesWith` deletes a resource whose properties fit, such as the rule or the listener that makes a
/// use. `is_meant` chooses the resources whose properties count.
pub(crate) async fn deletes_one(
    is_meant: impl Fn(&Recorded) -> bool + Send,
    fit: impl Fn(&Map<String, Value>) -> Fit + Send,
    cx: &Cx<'_>,
) -> Result<Fit> {
    let mut meant = departing(cx).await?;
    meant.retain(|recorded| is_meant(recorded));
    if meant.is_empty() {
        return Ok(Fit::No);
    }
    let rows = cx.inventory.rows().await?;
    let fit_of = |recorded: &Recorded| {
        // Two rules of a group can have the same recorded ID.
        let its_rows = rows.iter().filter(|row| {
            let has_id = |id: &str| id == recorded.physical_id || text::display(id) == recorded.physical_id;
            row.resource_type == recorded.resource_type && row.physical_id.as_deref().is_some_and(has_id)
        });
        its_rows.map(|row| fit(&row.properties)).max().unwrap_or(Fit::Unknown)
    };
    Ok(meant.into_iter().map(fit_of).max().unwrap_or(Fit::No))
}

/// Whether the run or a stack of `goesWith` deletes a resource of one of these types that names `id`.
pub(crate) async fn deletes_one_naming(types: &[&str], id: &str, cx: &Cx<'_>) -> Result<Fit> {
    deletes_one(|recorded| types.contains(&recorded.resource_type.as_str()), |properties| Fit::naming(properties, id), cx).await
}
