//! Asks whether a CloudFormation stack owns the data that a delete would remove. The planner decides which tasks ask.

use ebb_core::base::text;
use ebb_core::record::wave::{EmptiedStore, OwnerDoubt};
use ebb_core::stays::rule::emptied_by_helper;
use ebb_core::teardown::call;
use ebb_core::{Code, ErrorKind, Preflight, Resource, Row};

use crate::delete::Subject;

/// The name of a stack has up to 128 characters.
const LONGEST_CLAIM: usize = 160;

#[derive(Default)]
pub(crate) struct Answer {
    /// Why the delete must not begin.
    pub(crate) stop: Option<Preflight>,
    pub(crate) doubt: Option<OwnerDoubt>,
}

/// The fence must be closed.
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
        let store = Resource { resource_type, physical_id, locations: Vec::new(), ..subject.resource.clone() };
        let answer = about(subject, Some(&store)).await;
        if answer.stop.is_some() {
            return answer;
        }
        doubt = doubt.or(answer.doubt);
    }
    Answer { stop: None, doubt }
}

/// Asks about what the subject's handler empties, or else about the subject itself.
async fn about(Subject { provider, resource, ctx }: Subject<'_>, emptied: Option<&Resource>) -> Answer {
    let data = emptied.unwrap_or(resource);
    let standing = match provider.in_cloudformation(data, &ctx).await {
        Ok(standing) => standing,
        Err(error) if error.kind == ErrorKind::Denied => return Answer { stop: None, doubt: Some(OwnerDoubt::Denied) },
        Err(mut error) => {
            error.message = format!("CloudFormation did not say whether it owns the data: {}", error.message);
            return match call::after_error(error) {
                Preflight::Clear => Answer::default(),
                stop => Answer { stop: Some(stop), doubt: Some(OwnerDoubt::NoAnswer) },
            };
        }
    };
    let Some(claim) = standing.claim else { return Answer::default() };
    // CloudFormation still lists what someone has deleted behind its back.
    if provider.exists(data, &ctx).await == Ok(false) {
        return Answer::default();
    }
    if !standing.is_in_cloudformation {
        return Answer { stop: None, doubt: Some(OwnerDoubt::Claim(text::brief(&claim, LONGEST_CLAIM))) };
    }
    let message = if emptied.is_some() { format!("its handler can remove data, and {claim}") } else { claim };
    Answer { stop: Some(Preflight::Refuses { reason: Code::InCloudFormation, message }), doubt: None }
}
