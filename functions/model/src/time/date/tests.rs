use proptest::prelude::*;

use super::{NoDate, end_of};
use crate::text::iso;

#[test]
fn every_date_with_one_meaning_is_read() {
    let end_of_year = [
        "2020-12-31",
        " 2020/12/31 ",
        "2020.12.31",
        "20201231",
        "31.12.2020",
        "31/12/2020",
        "12/31/2020",
        "12-31-2020",
        "Dec 31 2020",
        "December 31st, 2020",
        "31 DEC 2020",
        "31-Dec-2020",
        "2020-Dec-31",
        "Thu Dec 31 2020",
        "2020-12-31Z",
        "2020-12-31 UTC",
    ];
    let six_in_the_evening = [
        "2020-12-31T18:00:00Z",
        "2020-12-31T18:00Z",
        "2020-12-31 18:00 UTC",
        "2020-12-31T19:00:00+0100",
        "2020-12-31T19:00:00.000+01",
        "2020-12-31T23:30+05:30",
        "2020-12-31T14:30-03:30",
        "2020-12-31 8:00 -1000",
        "Thu, 31 Dec 2020 18:00:00 GMT",
        "Thu Dec 31 2020 19:00:00 GMT+0100",
    ];
    for (expected, values) in [
        ("2021-01-01T00:00:00.000Z", &end_of_year[..]),
        ("2020-12-31T18:00:00.000Z", &six_in_the_evening),
        ("2020-01-06T00:00:00.000Z", &["2020-1-5", "5 Jan 2020", "Jan 5 2020", "5th 1 2020"]),
        ("2020-05-06T00:00:00.000Z", &["05/05/2020"]),
        ("2020-12-31T23:00:00.000Z", &["2020-12-31+01:00", "31.12.2020 +0100"]),
        ("2021-01-01T10:00:00.000Z", &["2020-12-31-10:00", "2020/12/31 -10:00"]),
    ] {
        for value in values {
            assert_eq!(end_of(value).map(iso).as_deref(), Ok(expected), "{value}");
        }
    }
}

#[test]
fn every_other_value_has_a_cause() {
    for (cause, values) in [
        (NoDate::AmbiguousDate, &["01/02/2020", "1.2.2020", "12-11-2020", "01/02/2020 18:00Z"][..]),
        (NoDate::NoZone, &["2020-12-31T18:00:00", "2020-12-31 18:00", "2020-12-31 18:00 IST", "2020-12-31 6:00 pm"]),
        (NoDate::NoYear, &["31.12.20", "20-12-31", "Dec 31", "12/31"]),
        (NoDate::NoSuchDate, &["2020-13-01", "2021-02-29", "31/31/2020", "1969-01-01", "Fri Dec 31 2020", "2020-12-31T25:00Z"]),
        (NoDate::Duration, &["7d", "3 days", "3m", "1 month", "0h"]),
        (
            NoDate::NotADate,
            &["", "never", "next week", "1609459200", "2020", "2020-12", "Dec 2020", "31122020", "2020-12-31 or later"],
        ),
        (NoDate::NotADate, &["2020-12-31 6:00 pm UTC", "2020-12-31+1", "2020年12月31日"]),
    ] {
        for value in values {
            assert_eq!(end_of(value), Err(cause), "{value}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2048, failure_persistence: None, ..ProptestConfig::default() })]

    /// Whichever order the writer meant, the date is read as that day or not at all.
    #[test]
    fn day_and_month_are_never_swapped(year in 1970..2100, month in 1..=12, day in 1..=28, mark in "[./-]") {
        let meant = end_of(&format!("{year}-{month:02}-{day:02}"));
        let expected = if day > 12 || day == month { meant } else { Err(NoDate::AmbiguousDate) };
        prop_assert_eq!(end_of(&format!("{day}{mark}{month}{mark}{year}")), expected);
        prop_assert_eq!(end_of(&format!("{month:02}{mark}{day:02}{mark}{year}")), expected);
    }

    #[test]
    fn a_text_without_four_digits_in_a_row_is_no_date(value in "([0-9]{0,3}[-+:./ tzTZé]{1,2}){0,8}") {
        prop_assert!(end_of(&value).is_err());
    }
}
