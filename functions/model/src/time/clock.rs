//! The time comes from a trait, so that the simulation can control it.

use std::time::Duration;

use async_trait::async_trait;

use crate::Instant;

/// The only source of time. Lambdas use the system's, the simulation a virtual one.
#[async_trait]
pub trait Clock: Send + Sync {
    /// The local clock.
    fn now(&self) -> Instant;

    async fn sleep(&self, duration: Duration);
}
