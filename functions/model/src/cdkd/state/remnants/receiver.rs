//! `signalReceiverStackId`: the CloudFormation stack that answers `cfn-signal` and `cfn-init` for the stack.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use serde_json::value::to_raw_value;
use serde_json::{Value, json};

use super::{Origin, Remnant};
use crate::cdkd::state::{RETAINED_BY_REQUEST, StateDoc};

const FIELD: &str = "signalReceiverStackId";
/// Says that `retainResources` has named the receiver.
const RETAINED: &str = "ebbRetainedSignalReceiver";
const ID: &str = "SignalReceiver@cdkd";

impl StateDoc {
    /// Adds the signal receiver as a remnant, if the state names one.
    pub(super) fn add_receiver(&mut self) {
        let Some(stack_id) = self.member(FIELD).filter(|id| !id.is_null()) else { return };
        let mut resource = json!({"resourceType": ebb_catalog::SIGNAL_RECEIVER, "physicalId": stack_id, "properties": {}});
        if self.member(RETAINED) == Some(Value::Bool(true)) {
            (resource["deletionPolicy"], resource[RETAINED_BY_REQUEST]) = (json!("Retain"), json!(true));
        }
        self.add_remnant(Remnant::new(Origin::SignalReceiver, ID).into_row(ID, &resource));
    }

    /// Writes into the state that the signal receiver is retained.
    pub(super) fn retain_receiver(&mut self) {
        self.top.extend(to_raw_value(&true).map(|yes| (RETAINED.to_owned(), yes)));
    }
}

/// Removes the signal receiver from the members of the state's root if it is among the `deleted`.
pub(super) fn trim(top: &mut IndexMap<&str, String>, deleted: &BTreeSet<&str>) {
    if deleted.contains(ID) {
        top.shift_remove(FIELD);
    }
}
