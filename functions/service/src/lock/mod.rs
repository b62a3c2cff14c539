//! Takes, renews and closes the locks of a run, and removes a lock when a person forces that.

pub(crate) mod acquire;
pub(crate) mod close;
pub(crate) mod force_unlock;
pub(crate) mod renew;
#[cfg(test)]
pub(crate) mod testing;
