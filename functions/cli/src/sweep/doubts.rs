//! Warns of input that is valid, but may choose more stacks than a person means. Programs rely on it, so nothing is refused.

use ebb_core::base::duration::{self, Reading, SECOND, Unreadable};
use ebb_core::base::{age, text};
use ebb_core::tell::client::Question;
use ebb_core::tell::schedule::{Definition, Preview};
use serde_json::Value;

use crate::advice::with_flags;
use crate::app::App;
use crate::screen::Screen;

/// The `select` of the sweep, and that of each account.
fn selects(input: &Value) -> impl Iterator<Item = &Value> {
    let request = input.get("request").unwrap_or(input);
    std::iter::once(request).chain(request["accounts"].as_array().into_iter().flatten()).map(|of| &of["select"])
}

/// The warnings for ages such as `3m`, which every other flag refuses.
pub(crate) fn of_ages(input: &Value) -> Vec<String> {
    let ages = selects(input).filter_map(|select| select["olderThan"].as_str());
    let doubtful = ages.filter(|age| duration::millis(age, Reading::LONG) == Err(Unreadable::AmbiguousUnit));
    let warning = |typed: &str| {
        let read = age::in_words(duration::millis(typed, Reading::SHORT).ok()? / SECOND);
        let fix = format!("For months, write days, such as 90d. For minutes, write {typed}in");
        Some(text::display(&format!("the age {typed} means {read}, because m stands for minutes. {fix}")))
    };
    doubtful.filter_map(warning).collect()
}

/// For a sweep without a plan, whose result would name a misspelt exclusion only after the deletes. The preview of a schedule makes
/// the sweep's own choice, and asks AWS about no resource.
pub(super) async fn warn_of_exclusions(request: &Value, app: &App, screen: &Screen) {
    if request.get("plan").is_some() || selects(request).all(|select| select["exclude"].is_null()) {
        return;
    }
    let at_once = Definition { expression: "rate(1 minute)".to_owned(), input: request.to_string(), ..Definition::default() };
    let busy = screen.busy("Checking the exclusions");
    let preview = app.ask::<Preview>(&Question::PreviewSchedule(at_once)).await;
    drop(busy);
    let warnings = match preview {
        Ok(preview) => preview.warnings,
        Err(error) => vec![format!("Ebb could not check that each exclusion matches a stack: {error}")],
    };
    for warning in warnings {
        screen.warn(with_flags(&warning));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_unit_m_is_doubtful_wherever_it_stands() {
        let select = |age: &str| json!({"select": {"olderThan": age}});
        let expected = [
            "the age 3m means 3 minutes, because m stands for minutes. For months, write days, such as 90d. For minutes, write 3min",
        ];
        assert_eq!(of_ages(&select("3m")), expected);
        assert_eq!(of_ages(&json!({"noticeHours": 1, "request": {"accounts": [select("3d"), select("3m")]}})), expected);
        for clear in [select("3min"), select("90d"), json!({"stack": "Shop"})] {
            assert_eq!(of_ages(&clear), [""; 0]);
        }
    }
}
