//! Finds the parts of a message that is stored as one sentence. Stored messages contain the texts below, so these stay as they are.

use super::{Part, flags};
use crate::RequestOption;
use crate::request::label::ShortNames;

pub(super) const START_AGAIN_FOR: &str = r#" Then start again with "stack":"#;
pub(super) const IF_HOLDER_IS_DEAD: &str = ". If the holder is dead, ";
pub(super) const BEFORE_SWEEP: &str = r#"with "confirm": ""#;
pub(super) const AFTER_SWEEP: &str = r#"" instead of "dryRun": true"#;
pub(super) const ADD_DELETE_RETAINED: &str = " (add deleteRetained again, or what a DeletionPolicy retains stays)";
pub(super) const SEE_RESTORE_HELP: &str = "`ebb restore` says what can come back";
pub(super) const QUOTE: char = '“';
pub(super) const END_OF_QUOTE: char = '”';

/// These can stand before and after a word without being a part of it.
const PUNCTUATION: [char; 6] = ['.', ',', ';', ':', '(', ')'];

/// The resources that a message can name.
#[derive(Clone, Copy)]
pub(super) struct Resources<'a> {
    pub(super) stack: &'a str,
    pub(super) names: &'a ShortNames,
}

/// A part, and how many bytes of the sentence it takes.
struct Found<'a> {
    part: Part<'a>,
    bytes: usize,
}

/// Returns the parts, which display as `sentence` again. Without `resources`, an ID is text.
pub(super) fn parts<'a>(sentence: &'a str, resources: Option<Resources<'a>>) -> Vec<Part<'a>> {
    // A person's words can have quotation marks, too, so they reach to the last one. A shortened message can lack that.
    let start = sentence.find(QUOTE).unwrap_or(sentence.len());
    let end = sentence[start..].rfind(END_OF_QUOTE).map_or(sentence.len(), |length| start + length);
    let mut parts = Vec::new();
    for (passage, author) in
        [(&sentence[..start], Author::Ebb), (&sentence[start..end], Author::Person), (&sentence[end..], Author::Ebb)]
    {
        parts.extend(parts_of_passage(passage, author, resources));
    }
    parts
}

/// Says whether the words would read as text, also without quotation marks.
pub(super) fn is_plain(words: &str) -> bool {
    parts_of_passage(words, Author::Ebb, None).iter().all(|part| matches!(part, Part::Text(_)))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Author {
    Ebb,
    Person,
}

fn parts_of_passage<'a>(passage: &'a str, author: Author, resources: Option<Resources<'a>>) -> Vec<Part<'a>> {
    let plain = if author == Author::Ebb { Part::Text } else { Part::Words };
    let mut parts = Vec::new();
    let mut done = 0;
    let mut is_start_of_word = true;
    for (position, letter) in passage.char_indices() {
        let rest = &passage[position..];
        let word = if is_start_of_word { first_word(rest) } else { "" };
        is_start_of_word = letter == ' ' || is_start_of_word && PUNCTUATION.contains(&letter);
        if position < done {
            continue;
        }
        let mut found = resources.and_then(|resources| resources.find(rest, word));
        if found.is_none() && author == Author::Ebb {
            found = advice(rest).or_else(|| field(rest, word));
        }
        if let Some(Found { part, bytes }) = found {
            parts.extend((done < position).then(|| plain(&passage[done..position])));
            parts.push(part);
            done = position + bytes;
        }
    }
    parts.extend((done < passage.len()).then(|| plain(&passage[done..])));
    parts
}

/// Returns the word at the start of `rest`, without the punctuation after it.
fn first_word(rest: &str) -> &str {
    rest.split(' ').next().unwrap_or_default().trim_end_matches(PUNCTUATION)
}

fn advice(rest: &str) -> Option<Found<'_>> {
    for (stored, part) in [(ADD_DELETE_RETAINED, Part::AddDeleteRetained), (SEE_RESTORE_HELP, Part::SeeRestoreHelp)] {
        if rest.starts_with(stored) {
            return Some(Found { part, bytes: stored.len() });
        }
    }
    if let Some(json) = rest.strip_prefix(START_AGAIN_FOR) {
        return Some(Found { part: Part::StartAgainFor(json), bytes: rest.len() });
    }
    if let Some(way) = rest.strip_prefix(IF_HOLDER_IS_DEAD) {
        return Some(Found { part: Part::IfHolderIsDead(way), bytes: rest.len() });
    }
    let (name, after) = rest.strip_prefix(BEFORE_SWEEP)?.split_once(AFTER_SWEEP)?;
    Some(Found { part: Part::ConfirmSweep(name), bytes: rest.len() - after.len() })
}

/// A message has a field between backticks, or as `"field": true`. The name of an option is no ordinary word, so it needs no marks.
fn field<'a>(rest: &'a str, word: &'a str) -> Option<Found<'a>> {
    let (flag, after) = if let Some(marked) = rest.strip_prefix('`') {
        let (name, after) = marked.split_once('`')?;
        (flags::for_field(name)?, after)
    } else if let Some(json) = rest.strip_prefix('"') {
        let (name, after) = json.split_once('"')?;
        (flags::for_field(name)?, after.strip_prefix(": true")?)
    } else if word.is_empty() {
        return None;
    } else {
        (RequestOption::from_field(word)?.flag(), &rest[word.len()..])
    };
    let bytes = rest.len() - after.len();
    Some(Found { part: Part::Field { stored: &rest[..bytes], flag }, bytes })
}

impl<'a> Resources<'a> {
    /// A message has a resource as `path (LogicalId)`, or as its ID alone.
    fn find(self, rest: &'a str, word: &'a str) -> Option<Found<'a>> {
        let (short_name, bytes) = match self.names.long_name_at_start(rest) {
            Some((short_name, after)) => (short_name, rest.len() - after.len()),
            None => (self.names.of_word(self.stack, word)?, word.len()),
        };
        Some(Found { part: Part::Resource { stored: &rest[..bytes], short_name }, bytes })
    }
}
