use std::collections::BTreeMap;

use ebb_model::{Instant, Run};
use serde_json::json;

use super::along::Ending;
use super::*;
use crate::RunRecord;
use crate::graph::testing::graph;
use crate::stored::record::{Shared, SharedStage};
use crate::waves::begin;

/// Returns the record of a key, as it is after `prepare` and `work`.
fn key_after(prepare: impl FnOnce(&mut ResourceRecord), work: impl FnOnce(&mut IndexedRun<'_>)) -> ResourceRecord {
    let graph = graph(json!([["Key", "AWS::KMS::Key"]]));
    let mut record: RunRecord =
        begin(Run { stack: "S".into(), ..Run::default() }, &graph, BTreeMap::new(), Vec::new(), Instant::from_millis(1));
    prepare(record.resources.get_mut("S/Key").unwrap());
    IndexedRun::with(&mut record, &graph, work);
    record.resources.remove("S/Key").unwrap()
}

#[test]
fn a_delete_that_has_begun_is_not_called_retained() {
    for (status, expected) in
        [(Status::Waiting, Status::Retained), (Status::InFlight, Status::InFlight), (Status::InProgress, Status::InProgress)]
    {
        let key = key_after(
            |key| (key.status, key.delete.wave) = (status, 3),
            |state| Ending::FOR_DATA.give(state, 0, "a table needs it"),
        );
        assert_eq!(key.status, expected);
        assert_eq!(key.delete.wave == 3, status != Status::Waiting, "the answer of its wave still counts");
    }
}

#[test]
fn a_shared_resource_is_retained_for_data_but_not_for_a_neighbour() {
    for (ending, expected) in [(Ending::NEEDED, Status::Waiting), (Ending::FOR_DATA, Status::Retained)] {
        let shared = Shared { with: "Key of Other".into(), stage: SharedStage::Recorded, part_of: None };
        assert_eq!(key_after(|key| key.stay.shared = Some(shared), |state| ending.give(state, 0, "why")).status, expected);
    }
}

#[test]
fn the_first_reason_stays_unless_a_later_one_outranks_it() {
    let later = |code| Finding::new("S/Key", code, "later");
    for (first, second, expected) in [
        (Code::Retained, later(Code::StillNeeded), (Code::Retained, "first")),
        (Code::Retained, later(Code::StillNeeded).ranked(Rank::OverOptions), (Code::StillNeeded, "later")),
        (Code::UnprovenOrigin, later(Code::StillNeeded).ranked(Rank::OverOptions), (Code::UnprovenOrigin, "first")),
        (Code::UnprovenOrigin, later(Code::RetainedByRequest), (Code::RetainedByRequest, "later")),
        (Code::Guardrail, later(Code::RetainedByRequest), (Code::Guardrail, "first")),
        (Code::Guardrail, later(Code::RecordGone).ranked(Rank::Always), (Code::RecordGone, "later")),
        (Code::Guardrail, later(Code::Retained).ranked(Rank::OnlyWords), (Code::Guardrail, "later")),
    ] {
        let findings = [Finding::new("S/Key", first, "first"), second];
        let key = key_after(|_| {}, |state| write(state, Stays::Barred(Cow::Borrowed(&findings)), &mut Written::default()));
        assert_eq!((key.reason, key.message.as_deref()), (Some(expected.0.into()), Some(expected.1)));
    }
    let only_words = later(Code::Retained).ranked(Rank::OnlyWords);
    assert_eq!(key_after(|_| {}, |state| bar(state, &only_words)).status, Status::Waiting);
}
