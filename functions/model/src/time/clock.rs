//! The time comes from a trait, so that the simulation can control it.

use std::time::Duration;

use async_trait::async_trait;

/// Milliseconds since the Unix epoch, the unit of every instant in cdkd's files.
pub type Millis = u64;

/// The only source of time. Lambdas use the system's, the simulation a virtual one.
#[async_trait]
pub trait Clock: Send + Sync {
    /// The local clock, in milliseconds since the epoch.
    fn now(&self) -> Millis;

    async fn sleep(&self, duration: Duration);
}
