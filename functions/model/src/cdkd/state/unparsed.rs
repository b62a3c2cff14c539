//! Reads the imports of a state that Ebb cannot parse, as cdkd reads them.

use serde_json::Value;

use super::{Import, Members};
use crate::{Result, RunResult};

/// The imports of a state that is not valid for Ebb: cdkd ignores errors in other parts of the state. `Ok(Err(…))` says why
/// cdkd ignores the whole state.
pub fn imports_of_unparsed(body: &[u8]) -> Result<Result<Vec<Import>, &'static str>> {
    let state = String::from_utf8_lossy(body);
    let Ok(state) = Members::parse(state.trim_start_matches('\u{feff}')) else { return Ok(Err("it is no JSON object")) };
    // Absent before schema 4 and after a partial teardown.
    let Some(imports) = state.get("imports") else { return Ok(Ok(Vec::new())) };
    serde_json::from_str::<Value>(imports.get())
        .map_err(|_| RunResult::MalformedState.because("its `imports` cannot be read"))?;
    Ok(Ok(super::parse::reads(Some(imports), "exportName")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const IMPORTS: &str = r#""imports": [{"sourceStack": "Network", "sourceRegion": "us-east-1", "exportName": "VpcId"}]"#;

    // cdkd is JavaScript and reads values that Rust refuses: half a surrogate pair, a byte order mark, any depth, invalid UTF-8.
    #[test]
    fn finds_imports_in_every_state_that_cdkd_can_read() {
        let state = |note: &[u8]| {
            let mut body = format!(r#"{{"version": 9, {IMPORTS}, "resources": {{"Row": {{"properties": {{"Note": "#).into_bytes();
            body.extend_from_slice(note);
            body.extend_from_slice(b"}}}}");
            body
        };
        let deep = [b"[".repeat(300), b"]".repeat(300)].concat();
        let marked = [b"\xef\xbb\xbf".as_slice(), &state(b"1")].concat();
        for body in [state(br#""\ud800""#), state(b"\"\xff\""), state(&deep), marked] {
            let imports = imports_of_unparsed(&body).unwrap().unwrap();
            assert!(imports.len() == 1 && imports[0].reads("Network", "US-EAST-1 "), "{imports:?}");
        }
    }

    #[test]
    fn ignores_what_is_no_state_and_reports_imports_that_it_cannot_read() {
        assert_eq!(imports_of_unparsed(b"hunter2 {"), Ok(Err("it is no JSON object")));
        assert_eq!(imports_of_unparsed(b"[]"), Ok(Err("it is no JSON object")));
        assert_eq!(imports_of_unparsed(br#"{"imports": {"sourceStack": "Network"}}"#), Ok(Ok(Vec::new())));
        assert_eq!(imports_of_unparsed(br#"{"imports": [7, {"sourceStack": 7}]}"#), Ok(Ok(Vec::new())));
        let strange = imports_of_unparsed(br#"{"imports": [{"sourceStack": "\ud800"}]}"#);
        assert_eq!(strange.unwrap_err().run_result, RunResult::MalformedState);
    }
}
