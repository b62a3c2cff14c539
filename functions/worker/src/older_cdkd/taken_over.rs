//! Asks whether a bucket is older than its stack. [`ebb_engine::older_cdkd::taken_over`] has the rule.

use std::time::Duration;

use ebb_engine::delete;
use ebb_model::time::words;
use ebb_model::{Code, Instant, Preflight};

use crate::delete::Subject;

/// S3 dates an object in whole seconds, and cdkd writes its events every two.
const MARGIN: Duration = Duration::from_secs(5);

/// Refuses a bucket that is older than its stack, or has an older object, unless the request confirms it or `own_since` is not set. The
/// stack has written no object before `own_since`. The fence must be closed.
pub(crate) async fn check(Subject { provider, resource, ctx }: Subject<'_>, own_since: Instant) -> Preflight {
    if !own_since.is_set() || ctx.run.confirms(resource) {
        return Preflight::Clear;
    }
    match provider.has_object_before(resource, &ctx, own_since - MARGIN).await {
        Ok(false) => Preflight::Clear,
        Ok(true) => {
            let message = format!("it or one of its objects is older than the stack, which is from {}", words::in_utc(own_since));
            Preflight::Refuses { reason: Code::TakenOver, message }
        }
        Err(error) => delete::after_error(error),
    }
}
