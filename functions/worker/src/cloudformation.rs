//! Asks whether a CloudFormation stack owns the data that a delete would remove. The planner decides which tasks ask.

use ebb_engine::delete;
use ebb_engine::needs::emptied_by_helper;
use ebb_engine::task::{EmptiedStore, Owned, OwnerDoubt, StackQuestion};
use ebb_model::provider::denial;
use ebb_model::{Code, DeleteError, ErrorKind, Preflight, Resource, Row, text};

use crate::delete::Subject;

/// The name of a stack has up to 128 characters.
const LONGEST_CLAIM: usize = 160;
/// A result has no room for more fingerprints. One is enough to refuse the run.
const MOST_OWNED: usize = 30;

#[derive(Default)]
pub(crate) struct Answer {
    /// Why the delete must not begin.
    pub(crate) stop: Option<Preflight>,
    pub(crate) doubt: Option<OwnerDoubt>,
    pub(crate) owned: Option<Box<Owned>>,
}

/// Says whether a service control policy has denied the call. Where the organization forbids CloudFormation, no stack of it
/// exists. That holds only until CloudFormation has given an answer.
fn is_forbidden(error: &DeleteError) -> bool {
    error.kind == ErrorKind::Denied && denial::is_by_service_control_policy(&error.message)
}

/// Returns the answer for a question to CloudFormation that has failed. The delete does not begin, unless the error is final and
/// the request confirms the resource, or the error is one that stops no check.
fn unanswered(Subject { resource, ctx, .. }: Subject<'_>, mut error: DeleteError) -> Answer {
    if error.is_final() && ctx.run.confirms(resource) {
        return Answer::default();
    }
    error.message = format!("CloudFormation did not say what it owns: {}", error.message);
    match delete::after_error(error) {
        Preflight::Clear => Answer::default(),
        stop => Answer { stop: Some(stop), doubt: Some(OwnerDoubt::NoAnswer), owned: None },
    }
}

/// Asks what the CloudFormation stack of one resource of the run owns.
pub(crate) async fn ask_about_stack(subject: Subject<'_>, question: &StackQuestion) -> Answer {
    let Subject { provider, resource, ctx } = subject;
    let StackQuestion { resource_type, logical_id, physical_id, going, parts, spared, has_more } = question.clone();
    let data = Resource { resource_type, logical_id, physical_id, attributes: Default::default(), ..resource.clone() };
    let mut standing = match provider.in_cloudformation(&data, &ctx).await {
        Ok(standing) => standing,
        Err(error) if is_forbidden(&error) => return Answer::default(),
        Err(error) => return unanswered(subject, error),
    };
    let Some(mut claim) = standing.claim else { return Answer::default() };
    // CloudFormation lists each nested stack on its own, and may nest what cdkd's older state does not.
    let mut tree_error = None;
    match provider.cloudformation_tree(&standing.stack_id.unwrap_or_default(), &data, &ctx).await {
        Ok(tree) => {
            claim = tree.claim.unwrap_or(claim);
            standing.stack_fingerprints.extend(tree.stack_fingerprints);
            standing.is_stack_cut_off |= tree.is_stack_cut_off;
        }
        // The first answer can still refuse the run.
        Err(error) => tree_error = Some(error),
    }
    let is_owned = |one: &String| standing.stack_fingerprints.contains(one);
    let mut resources = Vec::from_iter(going.into_iter().filter(is_owned));
    if !resources.is_empty() || spared.iter().any(is_owned) {
        resources.extend(parts.into_iter().filter(is_owned));
    }
    resources.truncate(MOST_OWNED);
    if !resources.is_empty() {
        return Answer {
            owned: Some(Box::new(Owned { claim: text::brief(&claim, LONGEST_CLAIM), resources })),
            ..Answer::default()
        };
    }
    if let Some(error) = tree_error {
        return unanswered(subject, error);
    }
    if standing.is_stack_cut_off || has_more || standing.is_changing {
        let claim = text::brief(&claim, LONGEST_CLAIM);
        let why =
            format!("the ID of {} suggests that {claim}, but that stack is changing, or too large to compare", data.logical_id);
        return unanswered(subject, DeleteError::fatal(Code::NotChecked, why));
    }
    Answer::default()
}

/// Asks whether CloudFormation owns the resource, or the stores that its handler may empty, and returns the first stop. The fence
/// must be closed.
pub(crate) async fn ask(subject: Subject<'_>, row: &Row, may_empty: &[EmptiedStore]) -> Answer {
    let mut stores = may_empty.to_vec();
    if let Some(store) = emptied_by_helper(row) {
        stores.push(EmptiedStore { resource_type: store.resource_type, physical_id: store.physical_id.unwrap_or_default() });
    }
    if stores.is_empty() {
        return about(subject, None).await;
    }
    let mut doubt = None;
    for EmptiedStore { resource_type, physical_id } in stores {
        let store = Resource {
            resource_type,
            physical_id,
            locations: Vec::new(),
            attributes: Default::default(),
            ..subject.resource.clone()
        };
        let answer = about(subject, Some(&store)).await;
        if answer.stop.is_some() {
            return answer;
        }
        doubt = doubt.or(answer.doubt);
    }
    Answer { doubt, ..Answer::default() }
}

/// Asks about what the subject's handler empties, or else about the subject itself.
async fn about(subject: Subject<'_>, emptied: Option<&Resource>) -> Answer {
    let Subject { provider, resource, ctx } = subject;
    let data = emptied.unwrap_or(resource);
    let standing = match provider.in_cloudformation(data, &ctx).await {
        Ok(standing) => standing,
        Err(error) if is_forbidden(&error) => return Answer::default(),
        Err(error) => return unanswered(subject, error),
    };
    let Some(claim) = standing.claim else { return Answer::default() };
    // CloudFormation still lists what someone has deleted behind its back.
    if provider.exists(data, &ctx).await == Ok(false) {
        return Answer::default();
    }
    if !standing.is_in_cloudformation {
        let claim = text::brief(&claim, LONGEST_CLAIM);
        if ctx.run.confirms(resource) {
            return Answer { doubt: Some(OwnerDoubt::Claim(claim)), ..Answer::default() };
        }
        let whose = if emptied.is_some() { "the ID of what its handler can empty" } else { "its ID" };
        let message = format!("{whose} suggests that {claim}");
        return Answer { stop: Some(Preflight::Refuses { reason: Code::Retained, message }), ..Answer::default() };
    }
    let message = if emptied.is_some() { format!("its handler can remove data, and {claim}") } else { claim };
    Answer { stop: Some(Preflight::Refuses { reason: Code::InCloudFormation, message }), ..Answer::default() }
}
