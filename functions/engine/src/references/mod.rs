//! Finds which resources a recorded resource names, for every type and for one stack or two.
//!
//! Take a function with the variable `TABLE_NAME=orders`. [`texts`] reads that text from the properties, and says that the
//! function needs what it names. [`mentions`] finds the word `orders` in it. [`words`] knows a table of that name, and accepts
//! the word because the variable's name says that it is a table. `TEAM=orders` would name nothing. An ARN or a generated ID
//! counts in any property.

mod folders;
mod mentions;
mod nouns;
mod patterns;
mod replicas;
mod texts;
mod words;

use std::cell::LazyCell;
use std::collections::{BTreeSet, HashMap};

use ebb_model::Row;
use ebb_model::cdkd::id_case::{folded, searched};
use ebb_model::cdkd::identity::{Hash, hash};
pub(super) use mentions::is_host_of_resource;
use mentions::{Form, Mention};
pub(crate) use patterns::GrantedPattern;
use serde_json::Value;
use texts::Text;
pub(crate) use texts::{Sense, TRUST_POLICY};
use words::{Nameable, Place, WordKind};

/// That a property names a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Reference<'a> {
    /// The position of the resource among those that the [`IdentifierIndex`] were made of.
    pub(crate) target: usize,
    pub(crate) sense: Sense,
    /// The outermost property.
    pub(crate) property: &'a str,
    pub(crate) evidence: Evidence<'a>,
}

/// What shows that a text means a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Evidence<'a> {
    /// Something that only this resource has, such as its ARN or its generated ID.
    Id,
    /// A name that a person chose, in a property or a variable whose name fits the type.
    Name { word: &'a str, key: &'a str },
    /// A name that a person chose, in any text. The caller knows from elsewhere that it can mean this resource.
    Word,
}

/// An index of resources by their identifiers: their names, their IDs, the ends of their ARNs and their host names.
#[derive(Debug, Default)]
pub(crate) struct IdentifierIndex {
    targets: Vec<Nameable>,
    /// The targets that have a word, which is in lower case.
    by_word: HashMap<String, Vec<usize>>,
    account: Option<String>,
}

/// A mention, with the text of a resource in which it stands.
struct PlacedMention<'a> {
    mention: Mention<'a>,
    at: Text<'a>,
}

impl IdentifierIndex {
    pub(crate) fn from_rows<'a>(rows: impl Iterator<Item = &'a Row>, region: &str) -> IdentifierIndex {
        let mut index = IdentifierIndex::default();
        rows.for_each(|row| _ = index.add(row, region));
        index
    }

    /// Adds a resource of a state in `region` to the index, and returns its position.
    pub(crate) fn add(&mut self, row: &Row, region: &str) -> usize {
        let (n, target) = (self.targets.len(), Nameable::from_row(row, region));
        target.words.iter().for_each(|indexed| self.by_word.entry(indexed.word.to_ascii_lowercase()).or_default().push(n));
        self.targets.push(target);
        n
    }

    /// Sets the account of the states. Without the account, an ARN of any account fits a resource whose record has no ARN.
    pub(crate) fn set_account(&mut self, account: &str) {
        self.account = Some(account.to_owned());
    }

    /// Lets states in another region name a resource by its ID alone.
    pub(crate) fn share_with(&mut self, target: usize, region: &str) {
        let regions = &mut self.targets[target].regions;
        regions.extend((!regions.is_empty()).then(|| region.to_owned()));
    }

    /// If `row` is the replica of one of the data stores, that store is in the replica's region, too.
    pub(crate) fn add_replica(&mut self, row: &Row, region: &str) {
        let Some(replica_region) = replicas::region_of_replica(row) else { return };
        for at in self.named_by(row, region, None) {
            if ebb_catalog::has_contents(&self.targets[at.target].resource_type) {
                self.share_with(at.target, replica_region);
            }
        }
    }

    /// What `row` of a state in `region` names. What fits a resource of `own`, which is that state's, means that one.
    pub(crate) fn named_by<'a>(&self, row: &'a Row, region: &str, own: Option<&IdentifierIndex>) -> Vec<Reference<'a>> {
        let texts = texts::in_row(row);
        let mut found = in_texts(&texts);
        found.extend(zones(row));
        let mut references = Vec::new();
        for one in &found {
            let mut targets = self.meant(one, &texts, region).peekable();
            if targets.peek().is_some() && own.is_none_or(|own| own.meant(one, &texts, region).next().is_none()) {
                references.extend(targets.map(|target| one.at.reference(target, self.evidence(one, target))));
            }
        }
        references.dedup();
        references
    }

    /// Says what shows that the mention means `target`: only a name that a person chose, or an ID. A dynamic reference counts as
    /// an ID.
    fn evidence<'a>(&self, &PlacedMention { mention, at }: &PlacedMention<'a>, target: usize) -> Evidence<'a> {
        let mut words = self.targets[target].words.iter().filter(|indexed| indexed.word.eq_ignore_ascii_case(mention.word));
        match mention.form {
            Form::Name { said } if words.all(|indexed| indexed.kind == WordKind::Chosen) && !at.text.contains("{{resolve:") => {
                Evidence::Name { word: mention.word, key: if at.text.contains('"') && !said.is_empty() { said } else { at.key } }
            }
            Form::Folder if folders::in_variable(&at).is_some() => Evidence::Name { word: mention.word, key: at.key },
            _ => Evidence::Id,
        }
    }

    /// The resources that the value of an output of their own stack names. There, a name needs no evidence.
    pub(crate) fn in_output(&self, value: &Value, region: &str) -> BTreeSet<usize> {
        let texts = texts::in_value("", value);
        let by_name = (0..self.targets.len()).filter(|&target| !self.with_name(&texts, target, None).is_empty());
        self.in_value("", value, region).into_iter().chain(by_name).collect()
    }

    /// The resources that a value of a state in `region` names, as if it were the property `key`.
    pub(crate) fn in_value(&self, key: &str, value: &Value, region: &str) -> BTreeSet<usize> {
        let texts = texts::in_value(key, value);
        in_texts(&texts).iter().flat_map(|found| self.meant(found, &texts, region)).collect()
    }

    /// Where `row` has the name of one of the `targets` as a whole word. That counts if something else shows that `row` knows it.
    pub(crate) fn by_name<'a>(
        &self,
        row: &'a Row,
        region: &str,
        targets: impl Iterator<Item = usize>,
        own: Option<&IdentifierIndex>,
    ) -> Vec<Reference<'a>> {
        let texts = LazyCell::new(|| texts::in_row(row));
        let targets = targets.filter(|&target| self.targets[target].is_in(region));
        targets.flat_map(|target| self.with_name(&texts, target, own)).collect()
    }

    /// Returns a reference for each text that has a name of `target` as a whole word, or its folder, unless `own` has that word,
    /// too.
    fn with_name<'a>(&self, texts: &[Text<'a>], target: usize, own: Option<&IdentifierIndex>) -> Vec<Reference<'a>> {
        let is_own = |name: &str| own.is_some_and(|own| own.by_word.contains_key(&name.to_ascii_lowercase()));
        let Nameable { resource_type, words, .. } = &self.targets[target];
        let mut references = Vec::new();
        for name in words.iter().filter(|indexed| matches!(indexed.kind, WordKind::Chosen | WordKind::Generated)) {
            let word = folded(resource_type, &name.word);
            let evidence = if name.kind == WordKind::Generated { Evidence::Id } else { Evidence::Word };
            let named = texts.iter().filter(|at| has_name(&searched(resource_type, at.text), &word) && !is_own(&word));
            references.extend(named.map(|at| at.reference(target, evidence)));
        }
        for folder in words.iter().filter(|indexed| indexed.kind == WordKind::Folder && !is_own(&indexed.word)) {
            let named = texts.iter().filter(|at| folders::in_variable(at) == Some(folder.word.as_str()));
            references.extend(named.map(|at| at.reference(target, Evidence::Word)));
        }
        references
    }

    /// The hashes of the words that name a resource.
    pub(crate) fn hashes(&self, target: usize) -> impl Iterator<Item = Hash> {
        self.targets.get(target).into_iter().flat_map(|target| &target.words).map(|indexed| hash_of(&indexed.word))
    }

    /// Whether a text that cannot be parsed has an ID of the resource that counts without evidence.
    pub(crate) fn is_in_text(&self, target: usize, text: &str) -> bool {
        let resource = &self.targets[target];
        let text = searched(&resource.resource_type, text);
        let word = |indexed: &words::IndexedWord| folded(&resource.resource_type, &indexed.word);
        let is_named = |indexed: &words::IndexedWord| match indexed.kind {
            WordKind::Generated | WordKind::Host => text.contains(&word(indexed)),
            WordKind::Chosen => [':', '/'].iter().any(|before| text.contains(&format!("{before}{}\"", word(indexed)))),
            WordKind::Within(_) | WordKind::Domain | WordKind::Folder => false,
        };
        resource.words.iter().any(is_named)
    }

    /// The hashes of the words by which `row` may name resources of other states, for the index. `self` has those of its own.
    pub(crate) fn foreign_words(&self, row: &Row, region: &str) -> Vec<Hash> {
        self.foreign(row, region, |_| true)
    }

    /// Returns the hashes of those words for resources of other states with which `row` may need something, and not only watch or
    /// grant it.
    pub(crate) fn foreign_needs(&self, row: &Row, region: &str) -> Vec<Hash> {
        self.foreign(row, region, |found| found.at.sense == Sense::Needs)
    }

    /// Says whether a word with which `row` may need something in another state can mean a resource of a type that `is_wanted`
    /// takes. A plain word means only what its property says: `HASH` in the `KeyType` of a table may be a key, but no secret.
    pub(crate) fn may_need_foreign(&self, row: &Row, region: &str, is_wanted: impl Fn(&str) -> bool) -> bool {
        let counts = |PlacedMention { mention, at }: &PlacedMention<'_>| {
            let may_be_generated = mention.word.contains(['-', '/']) && !ebb_model::is_region(mention.word);
            let is_plain = mention.form == Form::Name { said: "" } && !may_be_generated;
            at.sense == Sense::Needs && (!is_plain || nouns::types_meant_by(at.key).any(&is_wanted))
        };
        !self.foreign(row, region, counts).is_empty()
    }

    /// Hashes the mentions in `row` that pass `counts`, may name a resource, and mean none of this index.
    fn foreign(&self, row: &Row, region: &str, counts: impl Fn(&PlacedMention<'_>) -> bool) -> Vec<Hash> {
        let texts = texts::in_row(row);
        let mut found = in_texts(&texts);
        found.extend(zones(row));
        found.retain(counts);
        let may_count = |found: &&PlacedMention<'_>| match found.mention.form {
            // cdkd names a resource `{Stack}-{LogicalId}`.
            Form::Name { said: "" } if found.at.is_variable() && found.mention.word.contains('-') => true,
            Form::Name { said: "" } => nouns::means_a_type(found.at.key) || found.mention.word.starts_with("alias/"),
            _ => true,
        };
        let foreign = found.iter().filter(may_count).filter(|found| self.meant(found, &texts, region).next().is_none());
        foreign.map(|found| hash_of(found.mention.word)).collect()
    }

    /// Returns the positions of the resources that a mention means. `texts` are all those of its resource, in which a parent may
    /// be named.
    fn meant<'a>(&'a self, found: &'a PlacedMention<'a>, texts: &'a [Text<'a>], region: &'a str) -> impl Iterator<Item = usize> {
        let PlacedMention { mention, at } = found;
        let place = Place { region, account: self.account.as_deref() };
        let targets = self.by_word.get(&mention.word.to_ascii_lowercase()).into_iter().flatten().copied();
        targets.filter(move |&n| {
            let target = &self.targets[n];
            let mut words = target.words.iter().filter(|indexed| indexed.word.eq_ignore_ascii_case(mention.word));
            words.any(|indexed| match (&indexed.kind, mention.form) {
                (WordKind::Within(parents), Form::Name { said }) => {
                    let is_also_named = |parent: &String| texts.iter().any(|other| has_word(other.text, parent));
                    let is_said = [at.key, said].iter().any(|key| nouns::means(key, &target.resource_type));
                    is_said && target.is_in(region) && parents.iter().all(is_also_named)
                }
                _ => target.fits(indexed, mention, at, place),
            })
        })
    }
}

impl<'a> Text<'a> {
    fn reference(&self, target: usize, evidence: Evidence<'a>) -> Reference<'a> {
        Reference { target, sense: self.sense, property: self.property, evidence }
    }
}

/// The hashes of all words in a value that may name a resource.
pub(crate) fn words_in(value: &Value) -> Vec<Hash> {
    in_texts(&texts::in_value("", value)).iter().map(|found| hash_of(found.mention.word)).collect()
}

/// The words with which `row` may name something that it works on. The place of a function's code is not among them.
pub(crate) fn names_in(row: &Row) -> BTreeSet<&str> {
    let mut texts = texts::in_row(row);
    let is_code = |at: &Text<'_>| row.resource_type.starts_with("AWS::Lambda::") && ["Code", "Content"].contains(&at.property);
    texts.retain(|at| at.sense != Sense::Watches && !is_code(at));
    in_texts(&texts).iter().map(|found| found.mention.word).collect()
}

/// Hashes a word for the index, in lower case.
pub(crate) fn hash_of(word: &str) -> Hash {
    hash([word.to_ascii_lowercase().as_str()])
}

/// Whether a property of this name says what its resource is in: `EventBusName`, `HostedZoneId`.
pub(crate) fn names_type(property: &str, resource_type: &str) -> bool {
    nouns::means(property, resource_type)
}

/// Says whether a property that is known to name the container says that its resource is in it. A group of DNS records can name
/// its zone in each of them.
pub(crate) fn says_where(property: &str, container_type: &str) -> bool {
    names_type(property, container_type) || container_type == "AWS::Route53::HostedZone"
}

/// Returns all mentions in the texts, each with the text in which it stands.
fn in_texts<'a>(texts: &[Text<'a>]) -> Vec<PlacedMention<'a>> {
    let (mut all, mut mentions) = (Vec::new(), Vec::new());
    for &at in texts {
        mentions::in_text(at.text, &mut mentions);
        if at.property == "ResourceId" {
            mentions::in_resource_id(at.text, &mut mentions);
        }
        folders::add(&at, &mut mentions);
        all.extend(mentions.drain(..).map(|mention| PlacedMention { mention, at }));
    }
    all
}

/// The zone of a DNS record whose properties do not have its ID. The record's own ID can begin with it. Otherwise every zone of
/// the domain may be meant. A custom resource can add records, too, as for a delegation.
fn zones(row: &Row) -> Vec<PlacedMention<'_>> {
    let at = Text { property: "HostedZoneId", key: "HostedZoneId", text: "", sense: Sense::Needs };
    let is_record = row.resource_type.starts_with("AWS::Route53::RecordSet");
    if is_record && let Some((zone, _)) = row.physical_id.as_deref().and_then(|id| id.split_once('|')) {
        return vec![PlacedMention { mention: Mention::new(zone, Form::Name { said: "" }), at }];
    }
    if !is_record && !ebb_catalog::is_custom_resource(&row.resource_type) {
        return Vec::new();
    }
    // A group can name its zone in each of its records.
    let records = row.properties.get("RecordSets").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_object);
    let mut found = Vec::new();
    for members in records.chain([&row.properties]) {
        let text = |name: &str| members.get(name).and_then(Value::as_str);
        let id = members.keys().find(|name| name.ends_with("ZoneId")).and_then(|name| text(name));
        let domain = text("HostedZoneName").or_else(|| text("ParentZoneName")).map(|domain| domain.trim_end_matches('.'));
        let mention = match id {
            Some(id) if is_record => Some(Mention::new(id.trim_start_matches("/hostedzone/"), Form::Name { said: "" })),
            Some(_) => None,
            None => domain.map(|name| Mention::new(name, Form::Domain)),
        };
        found.extend(mention.map(|mention| PlacedMention { mention, at }));
    }
    found
}

/// Says whether `word` is in the text with no letter, digit, `-` or `_` next to it.
fn has_word(text: &str, word: &str) -> bool {
    has(text, word, "-_", "-_")
}

/// Says whether the text has `name` on its own.
/// Unlike a word, a name is no part of a path, an ARN or a file name: `/orders` and `orders.handler` do not name a table.
fn has_name(text: &str, name: &str) -> bool {
    text.strip_prefix('/') == Some(name) && name.contains('/') || has(text, name, "-_./:", "-_.")
}

/// Says whether the text has `word` with no letter or digit next to it, and none of these signs.
/// `before` and `after` are the signs that would make the word a part of something longer.
fn has(text: &str, word: &str, before: &str, after: &str) -> bool {
    let joins = |signs: &str, c: char| c.is_ascii_alphanumeric() || signs.contains(c);
    let is_whole =
        |at: usize| !text[..at].ends_with(|c| joins(before, c)) && !text[at + word.len()..].starts_with(|c| joins(after, c));
    text.match_indices(word).any(|(at, _)| is_whole(at))
}
