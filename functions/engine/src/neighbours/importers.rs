//! What Ebb can say about the imports of a state that it cannot parse or read.

use ebb_model::cdkd::state::Import;
pub use ebb_model::cdkd::state::imports_of_unparsed;
use ebb_model::{RunError, RunResult};

/// The imports in the text of a state that is no JSON, for example after an edit that left a comma. cdkd ignores such a state, but
/// its stack still exists.
pub fn imports_in_text(body: &[u8]) -> Vec<Import> {
    let member = |object: &str, name: &str| {
        let (_, rest) = object.split_once(&format!("\"{name}\""))?;
        rest.split('"').nth(1).map(str::to_owned)
    };
    let import = |object: &str| {
        let (source_stack, source_region) = (member(object, "sourceStack")?, member(object, "sourceRegion")?);
        // A weak read has an `outputName` instead.
        Some(Import { source_stack, source_region, name: member(object, "exportName")? })
    };
    String::from_utf8_lossy(body).split(['{', '}']).filter_map(import).collect()
}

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

#[cfg(test)]
mod tests {
    use super::*;

    const IMPORTS: &str = r#""imports": [{"sourceStack": "Network", "sourceRegion": "us-east-1", "exportName": "VpcId"}]"#;

    #[test]
    fn finds_imports_in_a_state_that_is_no_json() {
        let weak = r#""outputReads": [{"sourceStack": "Other", "sourceRegion": "us-east-1", "outputName": "Url"}]"#;
        for body in [format!("{{{weak}, {IMPORTS},}}"), format!("{{{IMPORTS}, {weak}, \"resou")] {
            let imports = imports_in_text(body.as_bytes());
            assert!(imports.len() == 1 && imports[0].reads("Network", "us-east-1") && imports[0].name == "VpcId", "{imports:?}");
        }
    }
}
