//! What released versions offered and Ebb itself no longer uses. It stays so that programs which use it keep compiling. Each module
//! here has what has left the module of that name, which re-exports it.

pub(crate) mod of_index {
    use ebb_core::cdkd::state::Schemas;
    use ebb_core::sweep::tree::ListedState;

    use crate::IndexedState;
    use crate::index::{listed_state_accepting, listed_states_accepting};

    /// The states as a sweep sees them. `due_tag` is the key of the tag with the due date.
    pub fn listed_states(states: Vec<IndexedState>, due_tag: Option<&str>) -> Vec<ListedState> {
        listed_states_accepting(states, due_tag, Schemas::KNOWN)
    }

    /// One state, without the weak reads that the hashes of the others suggest.
    pub fn listed_state(state: IndexedState, due_tag: Option<&str>) -> ListedState {
        listed_state_accepting(state, due_tag, Schemas::KNOWN)
    }
}

pub(crate) mod of_leftovers {
    use ebb_core::{Bucket, Clock, Result, RunRecord};

    use crate::leftovers::try_write_ahead;

    /// Writes what a later run must know before this one deletes anything.
    pub async fn write_ahead(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
        try_write_ahead(bucket, clock, record).await.map(drop)
    }
}

pub(crate) mod of_retained {
    use ebb_core::record::mark::Gone;
    use ebb_core::stays::causes::disposition::{Reasons, released};
    use ebb_core::{Bucket, Node, Result, Run};

    pub use crate::retained::ListedMarks as Listed;
    use crate::retained::{Unwritten, read_among};

    /// The marks of the nodes that only `deleteRetained` would delete. Without that option, it reads nothing.
    pub async fn read(bucket: &dyn Bucket, run: &Run, nodes: &[Node]) -> Result<Reasons> {
        let released = released(nodes, run);
        Ok(read_among(bucket, run, nodes, released.iter().copied(), &Gone::default(), &Unwritten::new()).await?.released)
    }
}

pub(crate) mod of_state_file {
    use ebb_core::{Bucket, Clock, Result};

    use crate::state_file::{StateFile, delete_state_of};

    /// Deletes the state that was read, and a legacy state of the same region. The old versions stay, so that the user can restore
    /// them. Returns warnings.
    pub async fn delete_state(bucket: &dyn Bucket, clock: &dyn Clock, file: &StateFile) -> Result<Vec<String>> {
        delete_state_of(None, bucket, clock, file).await
    }
}
