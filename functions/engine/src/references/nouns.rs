//! Whether the name of a property or a variable says what its value is: `orders` is a table in `TABLE_NAME`, but not in `TEAM`.

use std::collections::HashMap;
use std::sync::LazyLock;

use super::texts::Text;

/// A shorter noun counts only as a word of its own: `api` is no noun of `RAPID`.
const SHORTEST_IN_A_WORD: usize = 5;
/// Words in the names of variables that are about a database.
const DATABASES: [&str; 13] =
    ["database", "db", "mariadb", "mongo", "mongodb", "mysql", "oracle", "pg", "postgres", "postgresql", "rds", "redis", "sql"];
pub(super) const PARAMETER: &str = "AWS::SSM::Parameter";
/// What else people call a parameter of SSM.
const OF_PARAMETERS: [&str; 2] = ["param", "ssm"];
/// Words in the names of variables that say where a program finds its settings.
const OF_SETTINGS: [&str; 5] = ["cfg", "conf", "config", "configuration", "setting"];

/// Returns the last part of a type: `LogGroup` for `AWS::Logs::LogGroup`.
pub(super) fn kind_of(resource_type: &str) -> &str {
    resource_type.rsplit("::").next().unwrap_or_default()
}

pub(super) fn last_word(name: &str) -> &str {
    words(name).last().unwrap_or_default()
}

/// Whether `key` says that its value is a resource of this type.
pub(super) fn means(key: &str, resource_type: &str) -> bool {
    let kind = kind_of(resource_type);
    nouns(key).any(|noun| noun.eq_ignore_ascii_case(kind) || noun.eq_ignore_ascii_case(last_word(kind)))
        || resource_type == PARAMETER && OF_PARAMETERS.iter().any(|noun| has_noun(key, noun))
}

/// Whether `name` is that of a parameter in a place where a program finds its settings: `CONFIG_PATH=/shop/config`, or the
/// `ValueFrom` of a container's secret. Such a key says less than a noun, so the name must be a path with two or more segments.
pub(super) fn is_path_of_settings(key: &str, at: &Text<'_>, name: &str, resource_type: &str) -> bool {
    let is_path = || name.contains('/') && at.text.contains(&format!("/{name}"));
    resource_type == PARAMETER && at.is_variable() && is_about_settings(key) && is_path()
}

/// Says whether `key` is `ValueFrom`, or has a noun such as `config` that says where a program finds its settings.
pub(super) fn is_about_settings(key: &str) -> bool {
    key == "ValueFrom" || OF_SETTINGS.iter().any(|noun| has_noun(key, noun))
}

/// Whether the noun of the type has its everyday meaning in `key`, which a person has chosen: `DB_USER` is the user of a database
/// and not of IAM, and `DATABASE_NAME` is seldom one of Glue.
pub(super) fn is_everyday_word(key: &str, at: &Text<'_>, resource_type: &str) -> bool {
    let has = |words: &[&str]| words.iter().any(|word| has_noun(key, word));
    let is_free = at.is_variable() || at.is_in_secret();
    is_free
        && match resource_type {
            "AWS::IAM::User" => !has(&["iam"]) && (at.is_in_secret() || has(&DATABASES)),
            "AWS::Glue::Database" => !has(&["athena", "catalog", "glue"]),
            "AWS::CodeBuild::Project" => !has(&["build"]),
            _ => false,
        }
}

/// Says whether `key` can say that its value is a resource of any type.
pub(super) fn means_a_type(key: &str) -> bool {
    types_meant_by(key).next().is_some()
}

/// Returns the types of which `key` can say that its value is such a resource, as `TABLE_NAME` does of tables.
pub(super) fn types_meant_by(key: &str) -> impl Iterator<Item = &'static str> {
    static BY_NOUN: LazyLock<HashMap<String, Vec<&str>>> = LazyLock::new(|| {
        let types = ebb_catalog::registry::names().chain(ebb_catalog::all().map(|known| known.name));
        let named = types.flat_map(|name| [(kind_of(name), name), (last_word(kind_of(name)), name)]);
        let mut by_noun: HashMap<String, Vec<&str>> = HashMap::new();
        for (noun, name) in named.chain(OF_PARAMETERS.map(|noun| (noun, PARAMETER))) {
            by_noun.entry(noun.to_ascii_lowercase()).or_default().push(name);
        }
        by_noun
    });
    let named = nouns(key).filter_map(|noun| BY_NOUN.get(&noun.to_ascii_lowercase())).flatten().copied();
    named.chain(is_about_settings(key).then_some(PARAMETER))
}

/// Says whether `noun` is one of the `nouns` of the key, in any case.
pub(super) fn has_noun(key: &str, noun: &str) -> bool {
    nouns(key).any(|found| found.eq_ignore_ascii_case(noun))
}

/// The words of a key, also in the singular and without `Name` or `Id`, and their ends: `MYTABLENAME` has `TABLE`.
fn nouns(key: &str) -> impl Iterator<Item = &str> {
    let stems = words(key).flat_map(|word| ["", "s", "name", "id"].into_iter().filter_map(move |end| without(word, end)));
    stems.flat_map(|stem| (0..=stem.len().saturating_sub(SHORTEST_IN_A_WORD)).map(move |at| &stem[at..]))
}

/// Returns `word` without the suffix `end`, in any case, or `None` if it has another end or nothing would be left.
fn without<'a>(word: &'a str, end: &str) -> Option<&'a str> {
    let (stem, rest) = word.split_at_checked(word.len().checked_sub(end.len())?)?;
    (!stem.is_empty() && rest.eq_ignore_ascii_case(end)).then_some(stem)
}

/// Splits a name into words where its case changes, and at all but letters: `DBClusterName` is `DB`, `Cluster` and `Name`.
fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| !c.is_ascii_alphabetic()).flat_map(|mut rest| {
        std::iter::from_fn(move || {
            let bytes = rest.as_bytes();
            let is_lower = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_lowercase);
            let end = (1..bytes.len()).find(|&at| !is_lower(at) && (is_lower(at - 1) || is_lower(at + 1))).unwrap_or(bytes.len());
            let word;
            (word, rest) = rest.split_at(end);
            (!word.is_empty()).then_some(word)
        })
    })
}
