//! The states and the lists of leftovers of the whole bucket. Each is read when it is first needed, and only once. A sweep of
//! leftovers shares them among all its lists.

use ebb_engine::neighbours::all_lists::AllLists;
use ebb_model::Result;
use ebb_store::cdkd::prefixes::AllStates;
use tokio::sync::OnceCell;

use super::Neighbourhood;

#[derive(Default)]
pub(crate) struct Others {
    states: OnceCell<AllStates>,
    lists: OnceCell<AllLists>,
}

impl Others {
    /// Returns the states of the neighbours, which only the first successful call reads.
    pub(crate) async fn states(&self, at: Neighbourhood<'_>) -> Result<&AllStates> {
        self.states.get_or_try_init(|| at.states()).await
    }

    /// Returns the lists of leftovers of the whole bucket, which only the first successful call reads. Ask for the states first:
    /// a resource that leaves one meanwhile is in a list by then.
    pub(crate) async fn lists(&self, at: Neighbourhood<'_>) -> Result<&AllLists> {
        self.lists.get_or_try_init(|| at.lists()).await
    }
}
