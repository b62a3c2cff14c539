//! Finds what stays for the [orphans](crate::orphans) of a stack, once AWS has answered or cannot be asked.

use ebb_model::Code;

use super::Answers;
use crate::retention::finding::Finding;
use crate::retention::indexed_run::IndexedRun;
use crate::stored::record::{Existence, OtherCopies};

pub(super) fn find(state: &IndexedRun<'_>, answers: &Answers<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    if !answers.are_about_orphans {
        return findings;
    }
    for candidate in state.record.traces.candidates.iter().filter(|candidate| candidate.existence != Some(Existence::NotAsked)) {
        let Some(why) = candidate.why_it_needs() else { continue };
        for node in state.graph.nodes().iter().filter(|node| candidate.needs(node)) {
            let finding = Finding::new(&node.id, Code::HoldsRetained, &why).unless_confirmed(format!("it {why}"));
            findings.push(Finding { is_unanswered: candidate.copies == Some(OtherCopies::Unknown), ..finding });
        }
    }
    findings
}
