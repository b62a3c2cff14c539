//! How large states may be. The planner holds a stack and its nested stacks in memory at once. A byte costs it
//! about six, and a JSON value up to 500. `tests/e2e/test_state_size.py` measures that.

use std::sync::OnceLock;

use super::defects::unreadable;
use crate::Result;
use crate::cdkd::destroy::ONE_STACK;
use crate::json::indent::count_values;

/// The most bytes of a state, and of a stack with its nested stacks.
pub const MAX_BYTES: usize = 56 << 20;
/// The most JSON values in them: objects, arrays, texts and so on.
pub const MAX_VALUES: usize = 1_000_000;

/// The memory in MB for which these two limits hold. With less, they shrink in proportion.
const FULL_MEMORY: usize = 1024;

static MEMORY: OnceLock<usize> = OnceLock::new();

/// Stores the function's memory size, which lowers the limits for states if it is below 1,024 MB.
/// It is for the start of a function that holds whole states. `var` reads its environment.
pub fn fit_into_memory(var: impl Fn(&str) -> Option<String>) {
    if let Some(megabytes) = var("AWS_LAMBDA_FUNCTION_MEMORY_SIZE").and_then(|text| text.parse().ok()) {
        MEMORY.get_or_init(|| FULL_MEMORY.min(megabytes));
    }
}

/// Returns the limit for the memory of this function, which is lower in proportion below 1,024 MB.
fn scaled(limit: usize) -> usize {
    MEMORY.get().map_or(limit, |megabytes| limit * megabytes / FULL_MEMORY)
}

/// [`MAX_BYTES`] for the memory of this function.
pub fn max_bytes() -> usize {
    scaled(MAX_BYTES)
}

/// Says in words that an object has too many bytes. It is for one that is refused by its length, before its body is read.
pub fn too_large(bytes: u64) -> String {
    over(bytes, "bytes", MAX_BYTES)
}

/// Says in words that `size` is more than Ebb reads, and names `FunctionMemory` if more memory would help.
pub(super) fn over(size: u64, unit: &str, limit: usize) -> String {
    let why = format!("it has {size} {unit}, and Ebb reads at most {}", scaled(limit));
    if size > limit as u64 { why } else { format!("{why}. With the parameter FunctionMemory={FULL_MEMORY}, it reads {limit}") }
}

/// Refuses a state that has too many bytes or JSON values.
pub(super) fn check_one(body: &[u8]) -> Result<()> {
    excess(&[body])
        .map_or(Ok(()), |why| Err(unreadable(format!("the state is too large: {why}. {ONE_STACK} can delete the stack"))))
}

/// Refuses the states of a stack and its nested stacks if they are too large together.
pub fn check_together(bodies: &[&[u8]]) -> Result<()> {
    let Some(why) = excess(bodies) else { return Ok(()) };
    Err(crate::Refusal::TooLarge.because(format!("the stack is too large with its nested stacks: {why}")))
}

/// Returns why the bodies together have too many bytes or JSON values, or `None` if they fit.
fn excess(bodies: &[&[u8]]) -> Option<String> {
    let bytes: usize = bodies.iter().map(|body| body.len()).sum();
    if bytes > max_bytes() {
        return Some(too_large(bytes as u64));
    }
    // A value has at least one byte and a comma, so most states need no count.
    let values: usize = if bytes < 2 * scaled(MAX_VALUES) { 0 } else { bodies.iter().map(|body| count_values(body)).sum() };
    (values > scaled(MAX_VALUES)).then(|| over(values as u64, "JSON values", MAX_VALUES))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Layout, RunResult, StateDoc};

    /// The state, its resources and the array are three values.
    fn state(values: usize) -> String {
        format!(r#"{{"resources": {{}}, "a": [{}0]}}"#, "0,".repeat(values - 4))
    }

    #[test]
    fn a_small_state_can_have_too_many_values() {
        assert!(StateDoc::parse(state(MAX_VALUES).as_bytes(), Layout::Regional).is_ok());
        let error = StateDoc::parse(state(MAX_VALUES + 1).as_bytes(), Layout::Regional).unwrap_err();
        assert!(error.run_result == RunResult::MalformedState && error.message.contains("1000001 JSON values"), "{error}");
    }

    #[test]
    fn nested_stacks_count_together() {
        let (half, more) = (state(MAX_VALUES / 2), state(MAX_VALUES / 2 + 1));
        assert!(check_together(&[half.as_bytes(), half.as_bytes()]).is_ok());
        assert!(check_together(&[half.as_bytes(), more.as_bytes()]).unwrap_err().is(crate::Refusal::TooLarge));
        let long = vec![b' '; MAX_BYTES / 2 + 1];
        assert!(check_together(&[&long, &long]).unwrap_err().message.contains("bytes"));
    }
}
