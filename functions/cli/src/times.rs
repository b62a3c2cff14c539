//! The value of every flag that takes a length of time. All have the grammar of [`ebb_core::base::duration`]. A value in a
//! request gets a form that every version of Ebb reads.

use ebb_core::Millis;
use ebb_core::base::age;
use ebb_core::base::duration::{self, HOUR, MINUTE, Reading, SECOND, Unreadable};

fn read(text: &str, reading: Reading) -> Result<Millis, String> {
    duration::millis(text, reading).map_err(|why| why.to_string())
}

/// An age or the length of a keep. `3m` is refused, because it could mean months.
pub(crate) fn long(text: &str) -> Result<Millis, String> {
    read(text, Reading::LONG)
}

/// A number of `unit`, which is also the unit of a bare number.
fn count_of(unit: Millis, name: &str, text: &str) -> Result<u64, String> {
    if let Ok(bare) = text.parse() {
        return Ok(bare);
    }
    let millis = read(text, Reading::of(unit))?;
    millis.is_multiple_of(unit).then_some(millis / unit).ok_or_else(|| format!("write a time that is a whole number of {name}"))
}

pub(crate) fn seconds(text: &str) -> Result<u64, String> {
    count_of(SECOND, "seconds", text)
}

/// For `--window-minutes`.
pub(crate) fn window_minutes(text: &str) -> Result<u16, String> {
    let minutes = u16::try_from(count_of(MINUTE, "minutes", text)?).ok().filter(|minutes| (1..=1440).contains(minutes));
    minutes.ok_or_else(|| "write at least 1 minute and at most 24 hours".to_owned())
}

pub(crate) fn hours(text: &str) -> Result<u64, String> {
    count_of(HOUR, "hours", text)
}

/// The `olderThan` of a sweep. What the installation reads stays as it is, so `90m` means minutes here.
pub(crate) fn older_than(text: &str) -> Result<String, String> {
    match duration::parse(text, Reading::LONG) {
        Ok(written) if written.has_fraction || written.unit == SECOND => match written.millis.is_multiple_of(MINUTE) {
            true => Ok(age::in_words(written.millis / SECOND)),
            false => Err("write a time that is a whole number of minutes".to_owned()),
        },
        // The words of the request's check would not allow the fractions that the flag takes.
        Err(Unreadable::NotADuration) => Err("write one number and its unit, such as 90min, 1.5h, 3d or 2 weeks".to_owned()),
        // The check of the request says what is wrong with it.
        _ => Ok(text.to_owned()),
    }
}

/// A value of `resourceTimeout`, with cdkd's units. The check of the request says what is wrong with any other.
pub(crate) fn resource_timeout(value: &str) -> String {
    let (resource_type, time) = value.split_at(value.find('=').map_or(0, |at| at + 1));
    let is_cdkds = time.trim().strip_suffix(['s', 'm', 'h']).is_some_and(|number| number.parse::<f64>().is_ok());
    match duration::millis(time, Reading::SHORT) {
        Ok(millis) if !is_cdkds => {
            let unit = [(HOUR, 'h'), (MINUTE, 'm')].into_iter().find(|(unit, _)| millis.is_multiple_of(*unit));
            let (unit, letter) = unit.unwrap_or((SECOND, 's'));
            format!("{resource_type}{}{letter}", millis.div_ceil(unit))
        }
        _ => value.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_flag_reads_the_same_texts() {
        for text in ["2h", "2H", "120 minutes", "2.0 Hours", "7200s"] {
            assert_eq!(
                (long(text), seconds(text), window_minutes(text), hours(text)),
                (Ok(7_200_000), Ok(7_200), Ok(120), Ok(2))
            );
            assert!([text, "2 hours"].contains(&older_than(text).unwrap().as_str()), "{text}");
            assert!([text, "2h"].contains(&resource_timeout(text).as_str()), "{text}");
        }
    }

    #[test]
    fn a_bare_number_and_m_keep_the_meaning_of_their_flag() {
        assert_eq!((seconds("90"), window_minutes("90"), hours("24")), (Ok(90), Ok(90), Ok(24)));
        assert_eq!((seconds("10m"), older_than("90m")), (Ok(600), Ok("90m".to_owned())));
        assert!(long("3m").is_err() && long("7").is_err() && seconds("3M").is_err());
    }

    #[test]
    fn a_time_is_never_rounded_to_the_unit_of_its_flag() {
        assert!(hours("90m").is_err() && seconds("0.5s").is_err() && older_than("90s").is_err());
        assert!(window_minutes("0").is_err() && window_minutes("25h").is_err());
    }

    #[test]
    fn a_request_gets_a_form_that_the_first_release_reads() {
        assert_eq!(older_than("1.5d"), Ok("36 hours".to_owned()));
        assert!(older_than("3").is_err_and(|why| why.contains("1.5h")));
        let values = ["1.5h", "1d", "AWS::SQS::Queue=45 Minutes", "90 sec", "soon"];
        assert_eq!(values.map(resource_timeout), ["1.5h", "24h", "AWS::SQS::Queue=45m", "90s", "soon"]);
    }
}
