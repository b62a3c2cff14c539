//! The subject of a mail.

use super::text;

/// SNS takes a subject of less than 100 characters (`Publish` in its API reference).
pub(crate) const MAX_SUBJECT: usize = 99;

/// `about: end`. Long names are cut, so that the end fits.
pub(crate) fn subject_line(about: &str, end: &str) -> String {
    const CUT: &str = "...";
    let (about, end) = (text::ascii(about), format!(": {end}"));
    let room = MAX_SUBJECT - end.len();
    match about.len() <= room {
        true => about + &end,
        false => about.chars().take(room - CUT.len()).collect::<String>() + CUT + &end,
    }
}
