//! Indents JSON text as cdkd writes it (two spaces, empty brackets closed). Changes only white space: numbers, escapes and key
//! order stay the same. Expects valid JSON and never panics on other text.

/// The size of a text after indentation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shape {
    /// The deepest nesting of arrays and objects.
    pub depth: usize,
    /// Its length in bytes.
    pub len: usize,
}

/// Indents a JSON text as cdkd does, and changes only its white space.
pub(crate) fn indent(json: &str) -> Vec<u8> {
    indent_parts(&[json])
}

/// Indents a text that is split between tokens. A large document then needs no copy in one piece.
pub(crate) fn indent_parts(parts: &[impl AsRef<str>]) -> Vec<u8> {
    let mut out = Vec::with_capacity(parts.iter().map(|part| part.as_ref().len()).sum());
    lay_out(parts.iter().flat_map(|part| tokens(part.as_ref().as_bytes())), |token, spaces| {
        out.extend_from_slice(token);
        out.resize(out.len() + spaces, b' ');
    });
    out
}

/// A file of cdkd, indented. A text that is nested too deeply stays as it is, because it could fill the memory.
pub(crate) fn file(document: &impl serde::Serialize) -> Result<Vec<u8>, String> {
    let json = serde_json::to_string(document).map_err(|error| error.to_string())?;
    Ok(if measure(&json).depth > 16 { json.into_bytes() } else { indent(&json) })
}

/// Measures `json` without indenting it: a short, deep text could fill the memory.
pub(crate) fn measure(json: &str) -> Shape {
    let mut len = 0_usize;
    let depth = lay_out(tokens(json.as_bytes()), |token, spaces| len = len.saturating_add(token.len() + spaces));
    Shape { depth, len }
}

/// How many values the text has, at any depth. The name of a member is none.
pub(crate) fn count_values(json: &[u8]) -> usize {
    tokens(json).fold(0, |count: usize, token| match token[0] {
        b'}' | b']' | b',' => count,
        b':' => count.saturating_sub(1),
        _ => count + 1,
    })
}

/// Calls `write` with each token and the number of spaces after it. Returns the deepest nesting.
fn lay_out<'a>(tokens: impl Iterator<Item = &'a [u8]>, mut write: impl FnMut(&[u8], usize)) -> usize {
    let (mut last, mut depth, mut deepest) = (0, 0_usize, 0);
    for token in tokens {
        let first = token[0];
        let (has_opened, closes) = (matches!(last, b'{' | b'['), matches!(first, b'}' | b']'));
        depth = depth.saturating_sub(closes.into());
        // Empty brackets stay on one line.
        if has_opened != closes || last == b',' {
            write(b"\n", 2 * depth);
        }
        write(token, usize::from(first == b':'));
        depth += usize::from(matches!(first, b'{' | b'['));
        (last, deepest) = (first, deepest.max(depth));
    }
    deepest
}

/// Splits a JSON text into its tokens, without white space. No token is empty.
fn tokens(json: &[u8]) -> impl Iterator<Item = &[u8]> {
    let ends_token = |byte: &u8| byte.is_ascii_whitespace() || b"{}[],:\"".contains(byte);
    let mut rest = json;
    std::iter::from_fn(move || {
        rest = rest.trim_ascii_start();
        let len = match rest.first()? {
            b'"' => string_end(rest),
            _ => rest.iter().position(ends_token).unwrap_or(rest.len()).max(1),
        };
        rest.split_off(..len)
    })
}

/// Returns the length of the string with which `json` begins, with both quotes, or the whole length if it is not closed.
fn string_end(json: &[u8]) -> usize {
    let mut at = 1;
    while let Some(&byte) = json.get(at) {
        match byte {
            b'"' => return at + 1,
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
    json.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_nested_very_deeply_does_not_grow() {
        let deep = serde_json::value::RawValue::from_string("[".repeat(1000) + &"]".repeat(1000)).unwrap();
        assert_eq!(file(&deep).unwrap().len(), 2000);
        assert_eq!(file(&[1]).unwrap(), b"[\n  1\n]");
    }

    fn text(json: &str) -> String {
        String::from_utf8(indent(json)).unwrap()
    }

    #[test]
    fn indents_as_cdkd_does_and_keeps_every_token() {
        let minified = r#"{"a":[1,2.50,98765432109876543210,1E+2],"é\u00e9\"{":{"b":[],"c":{}},"d":[{"e":null}]}"#;
        let laid_out = "{\n  \"a\": [\n    1,\n    2.50,\n    98765432109876543210,\n    1E+2\n  ],\n  \"é\\u00e9\\\"{\": {\n    \"b\": [],\n    \
                        \"c\": {}\n  },\n  \"d\": [\n    {\n      \"e\": null\n    }\n  ]\n}";
        assert_eq!(text(minified), laid_out);
        assert_eq!(text(laid_out), laid_out);
        assert_eq!(text(&laid_out.replace('\n', "\r\n\t ").replace("[]", "[ \n]")), laid_out);
        assert_eq!(measure(minified), Shape { depth: 3, len: laid_out.len() });
    }

    #[test]
    fn a_deep_text_is_measured_without_being_indented() {
        let bomb = format!("{}{}", "[".repeat(200_000), "]".repeat(200_000));
        let shape = measure(&bomb);
        assert_eq!(shape.depth, 200_000);
        assert!(shape.len > 10_000_000_000);
    }

    #[test]
    fn invalid_text_causes_no_panic() {
        for broken in ["", "]]]]", "\"", "\"\\", "{", "[}", "\u{feff}é", ":,:"] {
            indent(broken);
            measure(broken);
        }
    }
}
