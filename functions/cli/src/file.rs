//! Reads a file that a person has saved. Windows PowerShell writes UTF-16, and some editors begin UTF-8 with a byte order mark.

use std::path::Path;

use crate::error::{Error, Result};

/// The text of the file of `--input`.
pub(crate) fn read(file: &Path) -> Result<String> {
    let bytes = std::fs::read(file).map_err(|why| wrong(file, why))?;
    decode(&bytes).map_err(|why| wrong(file, why))
}

/// An error in the file. `why` names the fields of the file, not flags.
pub(crate) fn wrong(file: &Path, why: impl std::fmt::Display) -> Error {
    Error::invalid(format!("--input {}: {why}", file.display()))
}

/// Decodes the bytes of a file as text. A byte order mark chooses the encoding. Without one, it is UTF-8.
fn decode(bytes: &[u8]) -> Result<String, &'static str> {
    let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
    if has_errors { Err("it is neither UTF-8 nor UTF-16: save the file as UTF-8") } else { Ok(text.into_owned()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "{\r\n\"Comment\": \"Grüße 🌊\"}";

    #[test]
    fn each_encoding_gives_the_same_text_without_its_mark() {
        let marked = format!("\u{feff}{TEXT}");
        let little = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_le_bytes));
        let big = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_be_bytes));
        for bytes in [TEXT.into(), marked.into_bytes(), little, big] {
            assert_eq!(decode(&bytes).as_deref(), Ok(TEXT));
        }
    }

    #[test]
    fn another_encoding_is_refused() {
        assert_eq!(decode(b"{\n\"Gr\xfc\xdfe\""), Err("it is neither UTF-8 nor UTF-16: save the file as UTF-8"));
    }
}
