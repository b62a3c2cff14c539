//! Asks whether a CloudFormation stack owns the data that a delete would remove. The planner decides which tasks ask.

use ebb_core::base::text;
use ebb_core::record::wave::OwnerDoubt;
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
pub(crate) async fn ask(Subject { provider, resource, ctx }: Subject<'_>, row: &Row) -> Answer {
    let emptied = emptied_by_helper(row).map(|store| Resource {
        resource_type: store.resource_type,
        physical_id: store.physical_id.unwrap_or_default(),
        locations: Vec::new(),
        ..resource.clone()
    });
    let data = emptied.as_ref().unwrap_or(resource);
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
    let message = if emptied.is_some() { format!("its handler would remove data, and {claim}") } else { claim };
    Answer { stop: Some(Preflight::Refuses { reason: Code::InCloudFormation, message }), doubt: None }
}
