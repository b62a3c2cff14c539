//! The command that makes a schedule again.

use clap::{Args, FromArgMatches};
use ebb_api::schedule::{ListedSchedule, Preview, Starts};
use ebb_engine::migrate::with_minutes;
use ebb_model::text;
use ebb_render::command::{Command, Flag, Verb, hiding_external_id, quoted_whole};
use serde_json::Value;

use super::Maker;
use super::settings::{Schedule, Setting, plain, settings_in_input};
use crate::app::App;
use crate::screen::Screen;
use crate::sweep::Choice;
use crate::{advice, lists};

/// Returns the command that makes the schedule again, or `None` if its input is not JSON.
pub(super) fn command(listed: &ListedSchedule, schedule: &Schedule, app: &App) -> Option<String> {
    // Ebb refuses the age `3m`, which a schedule of 0.9.0 can have. So the printed command has `3min`.
    let input = &with_minutes(Some(&schedule.settings.input).filter(|input| !input.is_null())?);
    if Maker::from_schedule(listed, app) == Maker::Parameters {
        return Some(advice::ebb(&app.global).configure(&parameters(listed, schedule, input)));
    }
    let name = listed.name.as_str();
    let add = |command: Command| {
        let times = Vec::from_iter(schedule.times().iter().flat_map(words));
        advice::command(&app.global, command.settings(times).flags([Flag::Replace]))
    };
    let command = match flags(name, input) {
        Some(flags) if schedule.starts == Starts::Sweep => add(Verb::AddSchedule.with_name(name).settings(flags)),
        _ => {
            let file = format!("ebb-schedule-{name}.json");
            let write = format!(r"printf '%s\n' {} > {}", quoted_whole(&ascii_json(input)), quoted_whole(&file));
            format!("{write} && {}", add(Verb::AddSchedule.with_name(name).flags([Flag::Input(&file)])))
        }
    };
    let disable = advice::command(&app.global, Verb::DisableSchedule.with_name(name));
    Some(if listed.enabled { command } else { format!("{command} && {disable}") })
}

/// Prints the command for a dry run of a sweep whose preview has chosen stacks, because a preview has not asked AWS. Prints
/// nothing if flags cannot say the input.
pub(super) fn show_dry_run(preview: &Preview, input: &str, app: &App, screen: &Screen) {
    if preview.deletes.is_empty() || preview.starts != Starts::Sweep {
        return;
    }
    let input: Value = serde_json::from_str(input).unwrap_or_default();
    let request = input.get("request").unwrap_or(&input);
    let Some(flags) = request["name"].as_str().and_then(|name| flags(name, request)) else { return };
    let dry_run = Verb::Sweep.alone().settings(hiding_external_id(flags)).flags([Flag::DryRun]);
    screen.command("To check those that it would choose now", &advice::command(&app.global, dry_run));
}

/// Returns the `Name=value` settings of Ebb's parameters that make this schedule.
fn parameters(
    listed: &ListedSchedule,
    Schedule { expression, timezone, starts, settings }: &Schedule,
    input: &Value,
) -> Vec<String> {
    vec![
        format!("ScheduleExpression={}", text::display(expression)),
        format!("ScheduleTimezone={}", text::display(timezone)),
        format!("ScheduleWindowMinutes={}", settings.window_minutes),
        format!("ScheduleState={}", if listed.enabled { "ENABLED" } else { "DISABLED" }),
        format!("ScheduleStarts={starts}"),
        format!("ScheduleNoticeHours={}", input["noticeHours"].as_u64().unwrap_or(0)),
        format!("ScheduleInput={}", ascii_json(input.get("request").unwrap_or(input))),
    ]
}

/// The flags that make this input. They are read again, so `None` if they would make anything else.
pub(crate) fn flags(name: &str, input: &Value) -> Option<Vec<String>> {
    let wanted = settings_in_input(input);
    // A pattern after a list would count as its value.
    let (patterns, others): (Vec<&Setting>, Vec<&Setting>) = wanted.iter().partition(|setting| setting.is_pattern());
    let flags: Vec<String> = patterns.into_iter().chain(others).flat_map(words).collect();
    let definition = definition();
    let matches = definition.clone().try_get_matches_from(&flags).ok()?;
    lists::bare_words(&definition, &matches).ok()?;
    let made = settings_in_input(&Choice::from_arg_matches(&matches).ok()?.input_from_flags(name).ok()?.json());
    let is_same = made.len() == wanted.len() && made.iter().all(|setting| wanted.contains(setting));
    (is_same && flags.iter().all(|word| text::display(word) == *word)).then_some(flags)
}

/// Returns a parser of only those flags that say which stacks a sweep chooses, and how.
fn definition() -> clap::Command {
    lists::with_commas(Choice::augment_args(clap::Command::new("add").no_binary_name(true)))
}

/// Whether a sweep has this flag.
pub(super) fn is_flag(flag: &str) -> bool {
    definition().get_arguments().any(|arg| arg.get_long() == flag.strip_prefix("--"))
}

/// Returns the words of a command line that make this setting, or none if it is no flag and no pattern.
fn words(setting: &Setting) -> Vec<String> {
    let Some(flag) = setting.flag() else {
        return if setting.is_pattern() { setting.values.iter().map(plain).collect() } else { Vec::new() };
    };
    let words_for = |value: &Value| match plain(value) {
        _ if *value == true => vec![flag.clone()],
        value if value.starts_with('-') => vec![format!("{flag}={value}")],
        value => vec![flag.clone(), value],
    };
    setting.values.iter().flat_map(words_for).collect()
}

/// JSON that is safe in a terminal, and still has every character.
fn ascii_json(value: &Value) -> String {
    let escaped = |c: char| match c {
        ' '..='~' => c.to_string(),
        _ => c.encode_utf16(&mut [0; 2]).iter().map(|unit| format!(r"\u{unit:04x}")).collect::<Vec<_>>().concat(),
    };
    value.to_string().chars().map(escaped).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_input_becomes_flags_only_if_they_make_it_again() {
        let select = json!({"exclude": ["Pr-a"], "names": ["Pr-*"], "olderThan": "90min", "tags": {"env": "a b"}, "regions": ["eu-west-1"]});
        let request = json!({"name": "n", "confirm": "n", "select": select, "deleteData": true, "resourceTimeout": "45m"});
        let expected = "Pr-*|--exclude|Pr-a|--older-than|90 minutes|--tag|env=a b|--stack-region|eu-west-1|--delete-data|\
                        --resource-timeout|45m|--notice-hours|24";
        assert_eq!(flags("n", &json!({"noticeHours": 24, "request": request})).unwrap().join("|"), expected);
        assert_eq!(flags("other", &request), None, "the flags name the sweep after the schedule");
        for more in [
            json!({"dryRun": true}),
            json!({"accounts": [{"account": "210987654321"}]}),
            json!({"select": {"names": ["NoWildcard"]}}),
            json!({"select": {"names": ["*"], "exclude": ["a,b"]}}),
            json!({"select": {"names": ["*"], "deployedBefore": 7}}),
            json!({"select": {"tags": {"a=b": "c"}}}),
        ] {
            let mut request = request.clone();
            more.as_object().unwrap().iter().for_each(|(field, value)| request[field] = value.clone());
            assert_eq!(flags("n", &request), None, "{more}");
        }
    }

    #[test]
    fn printed_json_reads_as_the_same_value() {
        let value = json!({"tag": "it's Grüße 🌊 \u{202e}\n"});
        let words = shlex::split(&quoted_whole(&ascii_json(&value))).unwrap();
        assert!(words[0].is_ascii() && serde_json::from_str::<Value>(&words[0]).unwrap() == value, "{words:?}");
    }
}
