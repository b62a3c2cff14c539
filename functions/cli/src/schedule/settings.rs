//! What a schedule sets, one setting after the other. It is shown, compared with another, and written as flags in this one form.

use ebb_api::schedule::{Definition, HIDDEN_ID, ListedSchedule, Settings, Starts};
use ebb_engine::sweep::Select;
use ebb_model::text;
use ebb_model::time::age;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub(super) struct Schedule {
    pub(super) expression: String,
    pub(super) timezone: String,
    pub(super) starts: Starts,
    pub(super) settings: Settings,
}

/// A field of the input that has an effect, such as `select.exclude`, or a member of the schedule.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Setting {
    pub(super) field: String,
    /// A list has several.
    pub(super) values: Vec<Value>,
}

#[derive(Debug, PartialEq, Serialize)]
pub(super) struct Change {
    setting: String,
    before: Option<String>,
    after: Option<String>,
}

impl Schedule {
    pub(super) fn from_definition(definition: &Definition) -> Schedule {
        Schedule {
            expression: definition.expression.clone(),
            timezone: definition.timezone.clone(),
            starts: definition.starts.unwrap_or_else(|| Starts::from_input(&definition.input)),
            settings: Settings::from_definition(definition),
        }
    }

    /// Takes the settings of a schedule that the installation has listed.
    pub(super) fn listed(listed: &ListedSchedule) -> Schedule {
        let ListedSchedule { expression, timezone, starts, settings, .. } = listed.clone();
        Schedule { expression, timezone, starts, settings }
    }

    /// Returns the schedule's own settings: its expression, time zone and window. It leaves out defaults.
    pub(super) fn times(&self) -> Vec<Setting> {
        let timezone = Some(&self.timezone).filter(|zone| *zone != "UTC" && !zone.is_empty());
        flat("", &json!({"when": self.expression, "timezone": timezone, "windowMinutes": self.settings.window_minutes}))
    }

    /// Returns the schedule's own settings and those of its input.
    pub(super) fn all(&self) -> Vec<Setting> {
        [self.times(), settings_in_input(&self.settings.input)].concat()
    }

    /// Returns the settings that `new` changes, adds or removes.
    pub(super) fn changes(&self, new: &Schedule) -> Vec<Change> {
        let (before, after) = (self.all(), new.all());
        let find = |all: &[Setting], field: &str| all.iter().find(|one| one.field == field).cloned();
        let added = after.iter().filter(|one| find(&before, &one.field).is_none());
        let change = |setting: &Setting| {
            let (before, after) = (find(&before, &setting.field), find(&after, &setting.field));
            let shown = |one: Option<Setting>| one.map(|one| one.shown());
            (before != after).then(|| Change { setting: setting.name(self.starts), before: shown(before), after: shown(after) })
        };
        before.iter().chain(added).filter_map(change).collect()
    }
}

/// The external IDs that both inputs have, with different values. [`Schedule::changes`] sees only that there is one.
pub(super) fn changed_ids(old: &Definition, new: &Definition) -> Vec<Change> {
    let values = |definition: &Definition, field: &str| {
        let all = settings_in_input(&serde_json::from_str(&definition.input).unwrap_or_default());
        all.into_iter().find(|one| one.field == field).map(|one| one.values)
    };
    let schedule = Schedule::from_definition(new);
    let is_changed = |one: &Setting| values(old, &one.field).is_some_and(|before| Some(before) != values(new, &one.field));
    let change = |one: Setting| Change {
        setting: one.name(schedule.starts),
        before: Some(HIDDEN_ID.to_owned()),
        after: Some("<another external ID>".to_owned()),
    };
    schedule.all().into_iter().filter(Setting::is_hidden).filter(is_changed).map(change).collect()
}

/// Returns the fields of an input that have an effect, in a normal form. Two inputs that mean the same have the same settings,
/// though maybe in another order.
pub(super) fn settings_in_input(input: &Value) -> Vec<Setting> {
    let mut request = input.get("request").unwrap_or(input).clone();
    let Some(fields) = request.as_object_mut() else { return Vec::new() };
    fields.retain(|field, _| !["confirm", "Comment", "context", "$schema"].contains(&field.as_str()));
    if input.get("request").is_some() {
        fields.insert("noticeHours".to_owned(), input["noticeHours"].clone());
    }
    if let Some(select) = fields.get_mut("select").filter(|select| select.is_object()) {
        if let Some(seconds) = Select::deserialize(&*select).ok().and_then(|select| select.older_than) {
            select["olderThan"] = age::in_words(seconds).into();
        }
        let pairs = |tags: &serde_json::Map<String, Value>| {
            let mut pairs = Vec::from_iter(tags.iter().map(|(key, value)| format!("{key}={}", plain(value))));
            pairs.sort();
            pairs
        };
        // A key with a `=` of its own would read as another tag.
        if let Some(pairs) = select["tags"].as_object().filter(|tags| !tags.keys().any(|key| key.contains('='))).map(pairs) {
            select["tags"] = pairs.into();
        }
    }
    flat("", &request)
}

/// Returns a setting for each value in the JSON, named by its path. It leaves out `null`, `false`, 0 and empty lists.
fn flat(path: &str, value: &Value) -> Vec<Setting> {
    let inner = |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    match value {
        Value::Object(fields) => fields.iter().flat_map(|(name, value)| flat(&inner(name), value)).collect(),
        Value::Array(items) if items.iter().any(Value::is_object) => {
            items.iter().enumerate().flat_map(|(n, item)| flat(&format!("{path}[{n}]"), item)).collect()
        }
        _ if [json!(null), json!(false), json!(0), json!([])].contains(value) => Vec::new(),
        Value::Array(values) => vec![Setting { field: path.to_owned(), values: values.clone() }],
        value => vec![Setting { field: path.to_owned(), values: vec![value.clone()] }],
    }
}

/// Returns a string without its quotes, and any other value as JSON.
pub(super) fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

impl Setting {
    /// Returns the flag of `ebb schedule add` that would set it, or `None` for the name and the patterns. Most flags are the
    /// field's name in kebab case.
    pub(super) fn flag(&self) -> Option<String> {
        let name = match self.field.as_str() {
            "name" | "select.stacks" | "select.names" => return None,
            "select.regions" => "stackRegion",
            "select.tags" => "tag",
            "accountIds" => "account",
            "bucket" => "stateBucket",
            "prefix" => "statePrefix",
            field => field.strip_prefix("select.").or(field.strip_prefix("target.")).unwrap_or(field),
        };
        let kebab = |c: char| if c.is_ascii_uppercase() { format!("-{}", c.to_ascii_lowercase()) } else { c.to_string() };
        Some(format!("--{}", name.chars().map(kebab).collect::<String>()))
    }

    /// Says whether it is an external ID, which the installation has replaced with a placeholder.
    pub(super) fn is_hidden(&self) -> bool {
        self.values == [HIDDEN_ID]
    }

    /// Says whether it has the names or patterns of stacks, which need no flag.
    pub(super) fn is_pattern(&self) -> bool {
        ["select.stacks", "select.names"].contains(&self.field.as_str())
    }

    /// What a person calls it: its flag, or its field if only a file can set it.
    pub(super) fn name(&self, starts: Starts) -> String {
        let is_of_schedule = ["when", "timezone", "windowMinutes"].contains(&self.field.as_str());
        let flag = self.flag().filter(|flag| is_of_schedule || starts == Starts::Sweep && super::again::is_flag(flag));
        match self.field.as_str() {
            "name" => "name of its sweeps".to_owned(),
            "select.stacks" => "stacks".to_owned(),
            "select.names" => "patterns".to_owned(),
            field => flag.unwrap_or_else(|| text::display(field)),
        }
    }

    /// Returns its values with commas, safe for a terminal.
    pub(super) fn shown(&self) -> String {
        Vec::from_iter(self.values.iter().map(|value| text::display(&plain(value)))).join(", ")
    }
}

impl Change {
    /// Returns the cells of its row in the table of changes.
    pub(super) fn row(&self) -> Vec<String> {
        let shown = |value: &Option<String>| value.clone().unwrap_or_else(|| "not set".to_owned());
        vec![self.setting.clone(), shown(&self.before), shown(&self.after)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn schedule(timezone: &str, input: &Value) -> Schedule {
        let (expression, timezone) = ("rate(1 day)".to_owned(), timezone.to_owned());
        Schedule::from_definition(&Definition { expression, timezone, input: input.to_string(), ..Definition::default() })
    }

    #[test]
    fn the_difference_has_what_is_dropped_changed_and_added_but_no_other_spelling() {
        let select = json!({"names": ["Pr-*"], "olderThan": "72h", "exclude": ["Pr-a", "Pr-b"], "limit": 5});
        let old = json!({"noticeHours": 24, "request": {"name": "n", "select": select, "deleteLogs": false}});
        let new = json!({"name": "n", "deleteData": true, "select": {"limit": 9, "olderThan": "3d", "names": ["Pr-*"]}});
        let changes = schedule("Europe/Berlin", &old).changes(&schedule("UTC", &new));
        let expected = [
            ["--timezone", "Europe/Berlin", "not set"],
            ["--exclude", "Pr-a, Pr-b", "not set"],
            ["--limit", "5", "9"],
            ["--notice-hours", "24", "not set"],
            ["--delete-data", "not set", "true"],
        ];
        assert_eq!(Vec::from_iter(changes.iter().map(Change::row)), expected);
        assert!(schedule("", &new).changes(&schedule("UTC", &new)).is_empty());
    }

    #[test]
    fn another_external_id_is_a_difference_that_shows_neither() {
        let with = |id: &str| Definition { input: json!({"name": "n", "externalId": id}).to_string(), ..Definition::default() };
        let rows: Vec<_> = changed_ids(&with("one"), &with("two")).iter().map(Change::row).collect();
        assert_eq!(rows, [["--external-id", "<external ID>", "<another external ID>"]]);
        assert_eq!(changed_ids(&with("one"), &with("one")), []);
    }
}
