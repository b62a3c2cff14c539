//! The proof that a request has ordered a loss of data. A warning of such a loss needs one, and only this module makes it.

use ebb_model::WarningKind;

use crate::stored::record::foreseen::Effect;
use crate::{Node, ResourceRecord, RunRecord};

#[derive(Clone, Copy, Debug)]
pub struct Confirmed(());

impl RunRecord {
    /// Returns the proof that `confirmResources` overrides the needs and the doubts about this resource, or `None` if it does
    /// not.
    pub(crate) fn confirmation(&self, node: &Node) -> Option<Confirmed> {
        self.overrides_needs_of(node).then_some(Confirmed(()))
    }

    /// Warns of a loss of data that the request has ordered.
    pub(crate) fn warn_of_loss(&mut self, _: Confirmed, message: &str) {
        self.add_warning(WarningKind::LostData, message);
    }
}

impl ResourceRecord {
    /// Returns the proof that the request overrides a saving or a dismissal of this resource, or `None` if it does not.
    pub(crate) fn confirmation_of_choice(&self) -> Option<Confirmed> {
        self.foreseen.effects.contains(&Effect::OverridesChoice).then_some(Confirmed(()))
    }
}
