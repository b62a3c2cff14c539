//! Sends requests at the same time, but not too many for the bucket and for the function's memory.

use std::future::Future;

use futures::{StreamExt, stream};

const AT_ONCE: usize = 16;

/// Runs all futures and returns their results in order.
pub async fn at_once<F: Future>(work: impl IntoIterator<Item = F>) -> Vec<F::Output> {
    // Collected first: a stream over a borrowing iterator is not `Send` in general.
    let work: Vec<F> = work.into_iter().collect();
    stream::iter(work).buffered(AT_ONCE).collect().await
}

/// Runs all futures to their end, and returns their results in order, or else the first error.
pub async fn try_at_once<T, E>(work: impl IntoIterator<Item = impl Future<Output = Result<T, E>>>) -> Result<Vec<T>, E> {
    at_once(work).await.into_iter().collect()
}
