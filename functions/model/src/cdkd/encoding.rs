//! The encoding in which an editor has saved a state. cdkd writes UTF-8.

use std::borrow::Cow;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    Utf16Le,
    Utf16Be,
}

impl Encoding {
    /// Tells the encoding by the byte order mark, or else by the zero byte of the first character: JSON begins with one of ASCII.
    pub fn detect(start: &[u8]) -> Encoding {
        match start {
            [0xff, 0xfe, ..] | [1..=0x7f, 0, ..] => Encoding::Utf16Le,
            [0xfe, 0xff, ..] | [0, 1..=0x7f, ..] => Encoding::Utf16Be,
            _ => Encoding::Utf8,
        }
    }

    /// The text of a piece that begins at an even position. What is no character is replaced.
    pub fn decode(self, piece: &[u8]) -> Cow<'_, str> {
        let unit = match self {
            Encoding::Utf8 => return String::from_utf8_lossy(piece),
            Encoding::Utf16Le => u16::from_le_bytes,
            Encoding::Utf16Be => u16::from_be_bytes,
        };
        let units = piece.as_chunks::<2>().0.iter().map(|pair| unit(*pair));
        char::decode_utf16(units).map(|found| found.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
    }
}
