//! The subject of a mail.

use ebb_model::text;

/// SNS takes a subject of less than 100 characters (`Publish` in its API reference).
pub(crate) const MAX_SUBJECT: usize = 99;
/// So much of the beginning is left if the end is very long.
const LEAST_ABOUT: usize = 16;

/// Returns `about: end` in at most `MAX_SUBJECT` characters, with `about` in ASCII. Long names are cut, so that the end fits.
pub(crate) fn subject_line(about: &str, end: &str) -> String {
    const CUT: &str = "...";
    let about = text::ascii(about);
    let end: String = format!(": {end}").chars().take(MAX_SUBJECT - LEAST_ABOUT).collect();
    let room = MAX_SUBJECT - end.len();
    match about.len() <= room {
        true => about + &end,
        false => about.chars().take(room - CUT.len()).collect::<String>() + CUT + &end,
    }
}
