//! What Ebb can say about the imports of a state that it cannot parse or read.

pub use crate::state::imports_of_unparsed;
use crate::{RunError, RunResult};

/// The error for a state that could not be read, so that Ebb does not know whether `who` (such as "others import from
/// Network"). `why` names the state's key.
pub fn not_known(who: &str, why: &RunError) -> RunError {
    let fix = match why.run_result {
        RunResult::AccessDenied => "grant s3:GetObject on it and, for SSE-KMS, kms:Decrypt",
        RunResult::MalformedState => "repair it, or destroy that stack with cdkd",
        _ => "try again, or fix what the error names",
    };
    let message = format!("Ebb does not know whether {who}, because a state could not be read ({fix}): {}", why.message);
    why.run_result.because(message)
}
