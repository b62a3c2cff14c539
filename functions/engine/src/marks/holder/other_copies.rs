//! Makes and reads the entries of marks for snapshots and backups that no teardown has made. No list has these, so only AWS can
//! tell when the last one is gone.

use ebb_model::{Row, Run};

use super::needs::replica_regions;
use crate::Node;
use crate::stored::mark::{FoundAs, Holder, HolderKind, MarkedType};
use crate::stored::record::OtherCopies;

impl OtherCopies {
    /// Tells a person why a key stays for the snapshots or backups of the resource `id`.
    pub(crate) fn why(self, id: &str) -> String {
        match self {
            OtherCopies::Exist => format!("encrypts snapshots or backups that AWS has of {id}"),
            OtherCopies::Unknown => format!(
                "may encrypt snapshots or backups of {id}. Ebb could not ask AWS for them: if that lasts, deploy the current template of its role"
            ),
        }
    }
}

impl Holder {
    /// Makes the entry for the snapshots and backups of `node` that the run has not made.
    pub fn other_copies(run: &Run, node: &Node, found: OtherCopies) -> Holder {
        Holder {
            found_as: if found == OtherCopies::Exist { FoundAs::OtherCopies } else { FoundAs::UnknownCopies },
            replicas: replica_regions(&node.row, &run.region),
            ..Holder::new(HolderKind::Lasting, run, node, &found.why(&node.id))
        }
    }

    pub fn is_for_other_copies(&self) -> bool {
        matches!(self.found_as, FoundAs::OtherCopies | FoundAs::UnknownCopies)
    }

    /// Says whether this entry exists only because Ebb could not ask AWS for snapshots and backups.
    pub(crate) fn is_for_unknown_copies(&self) -> bool {
        self.found_as == FoundAs::UnknownCopies
    }

    /// Returns the row of the resource whose snapshots or backups this entry stands for.
    pub fn source(&self) -> Row {
        let mut row = self.row();
        let unique_id = ebb_catalog::unique_ids::attribute(&self.resource_type).zip(self.unique_id.as_deref());
        row.attributes.extend(unique_id.map(|(attribute, id)| (attribute.to_owned(), id.into())));
        row
    }

    /// Returns the regions in which the holder has data.
    pub fn regions(&self) -> Vec<&str> {
        [&self.region].into_iter().chain(&self.replicas).map(String::as_str).collect()
    }

    /// Says whether the holder is data, and the marked resource may be its key. The entry then also stands for that data's
    /// snapshots and backups.
    pub(crate) fn may_need_a_key(&self) -> bool {
        self.is_resource() && self.kind != HolderKind::Dependent && self.marked_type == MarkedType::Any
    }
}
