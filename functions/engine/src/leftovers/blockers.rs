//! Finds the blockers that stay after a run, and what its deletes have left behind.

use std::collections::BTreeSet;

use ebb_model::text;

use crate::stored::record::Behind;
use crate::{RunRecord, Status};

/// Returns the blockers that are still in AWS after the run. Each is listed once, also if it blocks several resources, as a load
/// balancer does.
pub(super) fn left_by(record: &RunRecord) -> Vec<Behind> {
    let (mut seen, mut left) = (BTreeSet::new(), Vec::new());
    for (id, row) in &record.resources {
        let (is_deleted, why) = match row.status {
            Status::Deleted => (true, "the delete of its resource left it behind"),
            Status::Failed | Status::Skipped => (false, "it blocks a resource that could not be deleted"),
            Status::Retained if record.is_state_removed(id) => (false, "it blocks a resource that the request retained"),
            _ => continue,
        };
        for (identity, _) in row.check.blockers.staying(is_deleted) {
            if seen.insert((&identity.resource_type, &identity.physical_id)) {
                let (resource_type, physical_id) = (identity.resource_type.clone(), identity.physical_id.clone());
                left.push(Behind { id: text::display(id), resource_type, physical_id, why: why.to_owned() });
            }
        }
    }
    left
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::{Blocker, Class, Identity, Permits, check};

    use super::*;
    use crate::ResourceRecord;
    use crate::stored::record::CheckRecord;

    fn row(status: Status, class: Class, physical_id: &str) -> ResourceRecord {
        let identity = Some(Identity { resource_type: "AWS::Some::Thing".into(), physical_id: physical_id.into() });
        let blocker = Blocker { name: "it".into(), class, identity, explanation: None };
        ResourceRecord {
            status,
            check: CheckRecord { blockers: check(&[blocker], Permits::default()).blockers, ..CheckRecord::default() },
            ..ResourceRecord::default()
        }
    }

    #[test]
    fn only_what_is_still_in_aws_after_a_delete_is_listed() {
        let rows = [
            ("S/A", row(Status::Failed, Class::Foreign, "balancer")),
            ("S/B", row(Status::Skipped, Class::Foreign, "balancer")),
            ("S/C", row(Status::Deleted, Class::LeftBehind, "function")),
            ("S/D", row(Status::Deleted, Class::Uncertain, "released")),
            ("S/E", row(Status::Failed, Class::LeftBehind, "still in use")),
            ("S/F", row(Status::Waiting, Class::Foreign, "of a refused stack")),
        ];
        let record = RunRecord { resources: rows.map(|(id, row)| (id.to_owned(), row)).into(), ..RunRecord::default() };
        assert_eq!(Vec::from_iter(left_by(&record).into_iter().map(|it| it.physical_id)), ["balancer", "function"]);
    }
}
