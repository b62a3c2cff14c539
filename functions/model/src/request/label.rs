//! What people read in place of the ID of a resource. They know it by its place in their CDK app.
//! A request takes every name that this module prints.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::resource_ids::is_name;
use super::short_id;
use crate::id::nesting;
use crate::{root_of, text};

/// Follows the logical ID of a leftover in a run, as in `Orders@left-1a2b3c4d5e6f`.
const LEFTOVER: &str = "@left-";
/// The length of the hash with which CDK ends a logical ID.
const HASH: usize = 8;
/// The most bytes of short names in an output.
const ROOM_OF_NAMES: usize = 4 * 1024;
/// The names do not make an output larger than this, because a Cause has at most 32 KiB.
const ROOM_OF_OUTPUT: usize = 28 * 1024;

/// Says whether this is the ID that a run gives a leftover, such as `Orders@left-1a2b3c4d5e6f`.
pub fn is_leftover(id: &str) -> bool {
    id.contains(LEFTOVER)
}

/// The ID without the digits that tell the leftovers of one logical ID apart.
pub fn without_digits(id: &str) -> &str {
    id.split_once(LEFTOVER).map_or(id, |(id, _)| id)
}

/// The ID as `retainResources` takes it: `Queue`, or `Shop~Child/Role` in a nested stack.
pub fn logical_id<'a>(stack: &'a str, id: &'a str) -> &'a str {
    without_digits(short_id(stack, id))
}

/// Whether a printed command can have this name. `ebb` reads `-old` as a flag, and trims its arguments.
pub fn is_argument(name: &str) -> bool {
    is_name(name) && !name.starts_with('-') && name.trim() == name
}

/// Returns a logical ID without CDK's hash at its end: `Jobs` for `JobsDF1CC2D4`.
fn without_hash(id: &str) -> &str {
    let Some((name, hash)) = id.split_at_checked(id.len().saturating_sub(HASH)) else { return id };
    let is_hash = hash.bytes().all(|c| matches!(c, b'0'..=b'9' | b'A'..=b'F'));
    if is_hash && !name.is_empty() && !name.ends_with('/') { name } else { id }
}

/// A construct path without what all paths of the stack have in common: `Api/Jobs` for `Shop/Api/Jobs/Resource`.
/// CDK names the stack `Data` of the stage `Shop` `Shop-Data`, and its paths begin with `Shop/Data`.
pub fn short_path<'a>(stack: &str, path: &'a str) -> &'a str {
    let path = match path.split_at_checked(stack.len()) {
        // The stack `Shop` can have the name `Shop-Api`, too, and a construct `Api`.
        Some((start, "/Resource" | "/Default")) if start != stack => path,
        Some((start, rest)) if start.replace('/', "-") == stack => rest.strip_prefix('/').unwrap_or(path),
        _ => path,
    };
    path.strip_suffix("/Resource").unwrap_or(path)
}

/// `SQS::Queue` for `AWS::SQS::Queue`. Snapshots and backups have types of Ebb's own, which people need not tell from AWS's.
pub fn short_type(resource_type: &str) -> &str {
    ["AWS::", "Ebb::"].iter().find_map(|vendor| resource_type.strip_prefix(vendor)).unwrap_or(resource_type)
}

/// The long name, for `--verbose`: `Api/Jobs (ApiJobs4F2A)`, or only the logical ID if the path says nothing else. It is safe to
/// display.
pub fn resource(stack: &str, id: &str, construct_path: Option<&str>) -> String {
    let id = logical_id(stack, id);
    text::display(&match construct_path.map(|path| short_path(stack, path)) {
        Some(path) if path != id => format!("{path} ({id})"),
        _ => id.to_owned(),
    })
}

/// All that names a resource or a leftover.
#[derive(Clone, Copy, Debug)]
pub struct Named<'a> {
    /// `stack/LogicalId`, with or without the digits of a leftover.
    pub id: &'a str,
    pub construct_path: Option<&'a str>,
    /// Only for a leftover. In a stack, a bucket and its policy have the same one.
    pub name_in_aws: Option<&'a str>,
}

impl<'a> Named<'a> {
    /// A resource of a stack.
    pub fn new(id: &'a str, construct_path: Option<&'a str>) -> Self {
        Self { id, construct_path, name_in_aws: None }
    }

    /// Its path, or its whole logical ID: only [`ShortNames`] knows whether the hash can go. It is safe to display.
    pub fn name(&self, stack: &str) -> String {
        let path = self.construct_path.map(|path| short_path(stack, path));
        text::display(path.unwrap_or_else(|| logical_id(stack, self.id)))
    }

    /// Whether `typed` is one of the names under which Ebb shows it. Several resources can answer to the same one.
    pub fn answers_to(&self, stack: &str, typed: &str) -> bool {
        self.has_name(stack, typed) || is_among(typed, &self.aliases(stack))
    }

    /// Says whether `typed` is one of its IDs, its paths or its name in AWS, without the aliases.
    /// An alias counts only if no resource has that name.
    pub fn has_name(&self, stack: &str, typed: &str) -> bool {
        is_among(typed, &self.names(stack))
    }

    /// Returns all its names apart from the aliases: the forms of its ID and of its construct path, and its name in AWS.
    fn names(&self, stack: &str) -> Vec<String> {
        let id = without_digits(self.id);
        let mut names = vec![self.id, id, short_id(stack, self.id), short_id(stack, id)];
        // A message has `Child/Role` for `Shop~Child/Role`.
        names.extend(nesting::below(id, stack));
        if let Some(path) = self.construct_path {
            names.extend([path, short_path(stack, path), short_path(root_of(stack), path)]);
        }
        names.extend(self.name_in_aws);
        names.into_iter().map(str::to_owned).collect()
    }

    /// The ID without its hash, also after its stack, the long name, and the path of the construct in the app.
    fn aliases(&self, stack: &str) -> Vec<String> {
        let mut aliases =
            vec![without_hash(logical_id(stack, self.id)).to_owned(), resource(stack, self.id, self.construct_path)];
        aliases.push(without_hash(without_digits(self.id)).to_owned());
        aliases.extend(self.construct_path.and_then(|path| path.strip_suffix("/Resource")).map(str::to_owned));
        aliases
    }
}

/// Says whether `typed` is one of the names, as it is or in its display-safe form. An empty text is none.
fn is_among(typed: &str, names: &[String]) -> bool {
    !typed.is_empty() && names.iter().any(|name| name == typed || text::display(name) == typed)
}

/// The one short name of resources, by their logical IDs: the construct path, or else the ID without CDK's hash. A resource has
/// none if another one answers to it, too.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct ShortNames(BTreeMap<String, String>);

impl ShortNames {
    /// Gives each resource its short name, unless another one answers to that, too.
    /// `all` must be all resources of the stack, or all its leftovers: among fewer, a name could be that of another one. Who has
    /// only the output of a run takes `RunOutput::short_names`.
    pub fn among<'a>(stack: &str, all: impl IntoIterator<Item = Named<'a>>) -> Self {
        let mut short = BTreeMap::new();
        let mut bearers: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for named in all {
            let id = logical_id(stack, named.id);
            for name in named.names(stack).into_iter().chain(named.aliases(stack)) {
                bearers.entry(text::display(&name)).or_default().insert(id.to_owned());
            }
            // A flag would read a name with a comma as two, which can be those of other resources.
            if named.construct_path.is_some_and(|path| !path.contains(',')) {
                short.insert(id.to_owned(), named.name(stack));
            } else {
                short.entry(id.to_owned()).or_insert_with(|| text::display(without_hash(id)));
            }
        }
        short.retain(|id, name| id.as_str() != name.as_str() && bearers.get(name.as_str()).is_some_and(|ids| ids.len() == 1));
        Self(short)
    }

    /// What people read for `id`, with or without its stack: the short name, or else the logical ID. It is safe to display.
    pub fn short_name(&self, stack: &str, id: &str) -> String {
        let id = logical_id(stack, id);
        text::display(self.0.get(id).map_or(id, String::as_str))
    }

    /// What a printed command has for an item of `retainResources` or `confirmResources`. The item stays as it is if a flag would
    /// misread the name, and for a leftover, because one resource can leave several.
    pub fn in_flag(&self, stack: &str, item: &str) -> String {
        match self.0.get(short_id(stack, item)) {
            Some(name) if is_argument(name) && !name.contains(',') => name.clone(),
            _ => item.to_owned(),
        }
    }

    /// If `text` begins with the long name of a resource, such as `Api/Jobs (ApiJobs4F2A)`, returns its short name and the rest.
    pub(crate) fn long_name_at_start<'a>(&self, text: &'a str) -> Option<(&str, &'a str)> {
        self.0.iter().find_map(|(id, name)| {
            let rest = text.strip_prefix(name.as_str())?.strip_prefix(" (")?.strip_prefix(id.as_str())?.strip_prefix(')')?;
            Some((name.as_str(), rest))
        })
    }

    /// Returns the short name of the resource whose ID is this word of a message.
    pub(crate) fn of_word(&self, stack: &str, word: &str) -> Option<&str> {
        // Without a stack or a hash, an ID can be an ordinary word.
        let is_id = word.contains('/') || without_hash(word) != word;
        if is_id { self.0.get(short_id(stack, word)).map(String::as_str) } else { None }
    }

    /// Those whose IDs are in the JSON of an output, as far as it has room for them.
    #[must_use]
    pub fn for_output(self, json: &str) -> Self {
        let mut room = ROOM_OF_OUTPUT.saturating_sub(json.len()).min(ROOM_OF_NAMES);
        let mut names = BTreeMap::new();
        for (id, name) in self.0 {
            let bytes = id.len() + name.len() + r#""":"","#.len();
            if bytes <= room && json.contains(id.as_str()) {
                room -= bytes;
                names.insert(id, name);
            }
        }
        Self(names)
    }

    /// Keeps only the names that `is_kept` accepts. It takes the logical ID and the name of each.
    pub fn retain(&mut self, is_kept: impl Fn(&str, &str) -> bool) {
        self.0.retain(|id, name| is_kept(id, name));
    }

    /// Adds the names of another stack's resources. An ID that has two names is shown as it is.
    pub fn include(&mut self, others: &ShortNames) {
        for (id, name) in &others.0 {
            let known = self.0.entry(id.clone()).or_insert_with(|| name.clone());
            if known != name {
                known.clone_from(id);
            }
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_in_a_stage_is_as_short_as_one_outside_and_its_long_form_still_names_it() {
        let path = "Preview-42/Data/Uploads/Resource";
        assert_eq!(short_path("Preview-42-Data", path), "Uploads");
        assert_eq!(short_path("Shop-Api", "Shop/Api/Resource"), "Shop/Api");
        assert_eq!(short_path("Preview-42-Dat", path), "Preview-42/Data/Uploads");
        assert!(
            Named::new("Preview-42-Data/Uploads4F6EB0FD", Some(path)).answers_to("Preview-42-Data", "Preview-42/Data/Uploads")
        );
    }

    #[test]
    fn a_short_type_names_neither_aws_nor_ebb() {
        let types = ["AWS::SQS::Queue", "Ebb::RDS::DBSnapshot", "Custom::Seed"];
        assert_eq!(types.map(short_type), ["SQS::Queue", "RDS::DBSnapshot", "Custom::Seed"]);
    }

    const RESOURCES: [(&str, Option<&str>, &str); 9] = [
        ("Shop/ApiJobs4F2A", Some("Shop/Api/Jobs/Resource"), "Api/Jobs"),
        ("Shop/ZoneA5DE4B68", None, "Zone"),
        ("Shop~Db/ZoneA5DE4B68", None, "Shop~Db/Zone"),
        ("Shop/OrdersUsers0A0EEA89", Some("Shop/Orders,Users/Resource"), "OrdersUsers"),
        ("Shop/Data", None, "Data"),
        ("Shop/Data666C94C7", Some("Shop/Data/Resource"), "Data666C94C7"),
        ("Shop/Task79114B6B", None, "Task79114B6B"),
        ("Shop/TaskDF1CC2D4", None, "TaskDF1CC2D4"),
        ("Shop/DEADBEEF", None, "DEADBEEF"),
    ];

    fn names() -> ShortNames {
        ShortNames::among("Shop", RESOURCES.map(|(id, path, _)| Named::new(id, path)))
    }

    #[test]
    fn a_short_name_is_never_that_of_another_resource() {
        for (id, path, expected) in RESOURCES {
            assert_eq!(names().short_name("Shop", id), expected);
            assert_eq!(names().in_flag("Shop", short_id("Shop", id)), expected);
            assert!(Named::new(id, path).answers_to("Shop", expected), "{id}");
        }
    }

    #[test]
    fn an_output_gets_the_names_of_its_ids_if_it_has_room() {
        let json = r#"{"left":[{"id":"Shop/ZoneA5DE4B68"}]}"#;
        assert_eq!(serde_json::json!(names().for_output(json)), serde_json::json!({"ZoneA5DE4B68": "Zone"}));
        assert!(names().for_output(&json.repeat(1000)).is_empty());
    }

    #[test]
    fn a_resource_has_its_path_and_the_id_that_a_flag_takes() {
        for (id, path, expected) in [
            ("Shop/ApiJobs4F2A", Some("Shop/Api/Jobs/Resource"), "Api/Jobs (ApiJobs4F2A)"),
            ("Shop/Jobs", Some("Shop/Jobs/Resource"), "Jobs"),
            ("Shop/Jobs", Some("Shopping/Jobs"), "Shopping/Jobs (Jobs)"),
            ("Shop~Db/Table", None, "Shop~Db/Table"),
            ("Shop/Orders@left-1a2b3c4d5e6f", None, "Orders"),
        ] {
            assert_eq!(resource("Shop", id, path), expected);
        }
    }

    #[test]
    fn a_resource_answers_to_the_name_that_a_list_has() {
        for (id, construct_path, name_in_aws, expected) in [
            ("Shop/Uploads0F311359", Some("Shop/Uploads/Resource"), None, "Uploads"),
            ("Shop~Db/Table", None, None, "Shop~Db/Table"),
            ("Shop/Handler0BB4C52B@left-0b95675727cf", None, Some("/aws/lambda/api"), "Handler0BB4C52B"),
            ("Shop/Handler0BB4C52B@left-0b95675727cf", None, Some(""), "Handler0BB4C52B"),
        ] {
            let named = Named { id, construct_path, name_in_aws };
            assert_eq!(named.name("Shop"), expected);
            assert!(named.answers_to("Shop", expected) && named.answers_to("Shop", id), "{id}");
            assert!(["", "Shop", "uploads", "Table", "Handl", "api"].iter().all(|part| !named.answers_to("Shop", part)), "{id}");
        }
    }
}
