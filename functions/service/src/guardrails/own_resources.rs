//! Finds the stacks whose teardown is refused because they record something that Ebb needs to run.

use ebb_engine::Fate;
use ebb_engine::guardrails::Protection;
use ebb_engine::guardrails::self_protection::SelfProtection;
use ebb_model::id::nesting;
use ebb_model::{Bucket, Layout, StackRef, StateDoc, text};
use ebb_store::{IndexedState, StateIndex, at_once};

/// Returns the stacks that record something that Ebb needs to run, each with that resource as its protection.
pub(crate) async fn among(
    states: &[IndexedState],
    own: SelfProtection<'_>,
    bucket: &dyn Bucket,
    index: &StateIndex,
) -> Vec<(StackRef, Protection)> {
    let search = Search { own, states, bucket, index };
    let mut looks = Vec::new();
    for state in states {
        if state.summary().is_some_and(|summary| own.may_be_among(&summary.name_starts)) {
            looks.push(search.protected_by(state));
        }
    }
    at_once(looks).await.into_iter().flatten().collect()
}

struct Search<'a> {
    own: SelfProtection<'a>,
    states: &'a [IndexedState],
    bucket: &'a dyn Bucket,
    index: &'a StateIndex,
}

impl<'a> Search<'a> {
    /// The outermost stack whose teardown meets an own resource in this state.
    async fn protected_by(&self, state: &'a IndexedState) -> Option<(StackRef, Protection)> {
        let (doc, state_key) = self.read(state).await?;
        let own = SelfProtection { state_key: state_key.as_deref(), ..self.own };
        let row = doc.rows().find(|row| own.reason(row).is_some())?;
        let mut outermost = state;
        while let Some(parent) = self.parent_that_checks(outermost).await {
            outermost = parent;
        }
        let stack =
            StackRef { stack: outermost.listed.stack.clone(), region: outermost.listed.region.clone().unwrap_or_default() };
        Some((stack, Protection::OwnResource(text::brief(&row.logical_id, 255))))
    }

    /// Returns the parent whose teardown looks into the `nested` stack, or `None` if there is none or it cannot be read. A plain
    /// teardown does not look into a nested stack that its policy retains.
    async fn parent_that_checks(&self, nested: &IndexedState) -> Option<&'a IndexedState> {
        let (name, logical_id) = nesting::split_nested(&nested.listed.stack)?;
        let parent =
            self.states.iter().find(|state| state.listed.stack == name && state.listed.region == nested.listed.region)?;
        let (doc, _) = self.read(parent).await?;
        let fate = Fate::recorded(&doc.row(logical_id)?);
        (fate.is_deleted() || fate.is_retained_by_request()).then_some(parent)
    }

    /// The state, and the key that encrypts it. As for every guardrail, a state that cannot be read says nothing.
    async fn read(&self, state: &IndexedState) -> Option<(StateDoc, Option<String>)> {
        let object = self.index.object(self.bucket, state).await.ok()??;
        let layout = if state.listed.legacy { Layout::Legacy } else { Layout::Regional };
        Some((StateDoc::parse_to_read(&object.body, layout).ok()?, object.kms_key))
    }
}
