//! Flags that take several values. The AWS CLI takes `--flag A B`, so people type that. Here `B` would name a stack.

use clap::{Arg, ArgAction, ArgMatches, Command};

use crate::error::{Error, Result};

/// A word that counts as a stack or a pattern, right after the value of a list flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BareWord {
    flag: String,
    /// As it was typed, with its commas.
    value: String,
    pub(crate) word: String,
    /// Whether no other word is between the value and this one.
    is_next: bool,
    /// Whether a stack or a pattern comes before the flag.
    follows_a_pattern: bool,
}

/// Says whether the argument is a flag that can be repeated.
fn is_list(arg: &Arg) -> bool {
    !arg.is_positional() && matches!(arg.get_action(), ArgAction::Append)
}

/// Their values can have commas of their own.
const WITHOUT_COMMAS: [&str; 3] = ["tag", "context", "check"];

/// Lets the list flags take commas.
pub(crate) fn with_commas(command: Command) -> Command {
    let names: Vec<String> = command.get_subcommands().map(|sub| sub.get_name().to_owned()).collect();
    let takes_commas = |arg: &Arg| is_list(arg) && !WITHOUT_COMMAS.contains(&arg.get_id().as_str());
    let command = command.mut_args(|arg| if takes_commas(&arg) { arg.value_delimiter(',') } else { arg });
    names.iter().fold(command, |command, name| command.mut_subcommand(name, with_commas))
}

/// The bare words of a command line. Refuses one that may be meant as another exclusion.
pub(crate) fn bare_words(command: &Command, matches: &ArgMatches) -> Result<Vec<BareWord>> {
    if let Some((sub, matches)) = matches.subcommand().and_then(|(name, of)| Some((command.find_subcommand(name)?, of))) {
        return bare_words(sub, matches);
    }
    let values = |arg: &Arg| -> Vec<(usize, String)> {
        let id = arg.get_id().as_str();
        let texts = matches.get_raw(id).into_iter().flatten().map(|text| text.to_string_lossy().into_owned());
        matches.indices_of(id).into_iter().flatten().zip(texts).collect()
    };
    let takes_several = |arg: &&Arg| matches!(arg.get_action(), ArgAction::Append);
    let words: Vec<(usize, String)> = command.get_positionals().filter(takes_several).flat_map(values).collect();
    let mut bare = Vec::new();
    for arg in command.get_arguments().filter(|arg| is_list(arg)) {
        for list in values(arg).chunk_by(|(one, _), (next, _)| one + 1 == *next) {
            let Some(&(at, _)) = list.last() else { continue };
            let value = Vec::from_iter(list.iter().map(|(_, one)| one.as_str()).filter(|one| !one.is_empty())).join(",");
            let following = (at + 1..).map_while(|next| words.iter().find(|(at, _)| *at == next));
            let flag = arg.get_long().unwrap_or_default();
            let follows_a_pattern = words.iter().any(|(word_at, _)| *word_at < at);
            bare.extend(following.map(|(word_at, word)| BareWord {
                flag: flag.to_owned(),
                value: value.clone(),
                word: word.clone(),
                is_next: *word_at == at + 1,
                follows_a_pattern,
            }));
        }
    }
    let tags = command.get_arguments().filter(|arg| arg.get_id() == "tag").flat_map(values);
    tags.map(|(_, tag)| tag).try_for_each(|tag| check_tag(&tag))?;
    let patterns: Vec<&str> = words.iter().map(|(_, word)| word.as_str()).collect();
    bare.iter().filter(|one| one.flag == "exclude").try_for_each(|one| one.check_exclusion(&patterns))?;
    Ok(bare)
}

/// Refuses a tag that reads like a list of tags. As one tag it would find nothing, and as a list it could find more than was meant.
fn check_tag(tag: &str) -> Result<()> {
    let Some((first, rest)) = tag.split_once(',') else { return Ok(()) };
    if first.contains('=') && !rest.contains('=') {
        return Ok(());
    }
    let each = Vec::from_iter(tag.split(',').map(str::trim).filter(|one| !one.is_empty()));
    Err(Error::invalid(format!(
        "--tag takes one tag: write --tag {}. If the comma is a part of the tag, write the tag into the file of --input",
        each.join(" --tag ")
    )))
}

impl BareWord {
    /// Refuses this word after `--exclude` if it can be meant both as a stack to sweep and as another exclusion.
    fn check_exclusion(&self, patterns: &[&str]) -> Result<()> {
        let BareWord { value, word, is_next, follows_a_pattern, .. } = self;
        let last = value.rsplit(',').next().unwrap_or_default();
        let excludes_nothing = !patterns.iter().any(|pattern| can_match_both(pattern, last));
        let covers = |pattern: &&str| *pattern != word && can_match_both(pattern, word);
        let is_like_an_exclusion = !word.contains(['*', '?']) && (*is_next || patterns.iter().any(covers));
        if !follows_a_pattern && !excludes_nothing && !is_like_an_exclusion {
            return Ok(());
        }
        let both = format!("{value},{word}");
        let both = if both.contains(['*', '?']) { format!("'{both}'") } else { both };
        // The reading that deletes less comes first. A sweep without any pattern chooses among all stacks.
        let readings = match patterns {
            [_] => format!(
                "To sweep only {word}, put it before --exclude. To spare it and sweep every other stack that meets the conditions, \
                 write --exclude {both}"
            ),
            _ => format!("To spare it, write --exclude {both}. To sweep it, put it before --exclude"),
        };
        Err(Error::invalid(format!("nothing was changed: {word} after --exclude {value} can be meant in two ways. {readings}")))
    }

    /// Returns the error that this word would name a stack to delete, with `why` it is probably none.
    pub(crate) fn refuse(&self, why: &str) -> Error {
        let BareWord { flag, value, word, .. } = self;
        let both = if flag == "tag" { format!("{value} --tag {word}") } else { format!("{value},{word}") };
        Error::invalid(format!(
            "nothing was changed: {word} after --{flag} {value} would name a stack to delete, but {why}. Write --{flag} {both}, \
             or put the stacks before the flags"
        ))
    }
}

/// Whether some name matches both patterns, in upper or lower case.
fn can_match_both(one: &str, other: &str) -> bool {
    let (one, other) = (one.as_bytes(), other.as_bytes());
    // Whether the rests of the patterns from these positions have a name in common.
    let mut meet = vec![vec![false; other.len() + 1]; one.len() + 1];
    for i in (0..=one.len()).rev() {
        for j in (0..=other.len()).rev() {
            meet[i][j] = match (one.get(i), other.get(j)) {
                (None, None) => true,
                (Some(b'*'), _) | (_, Some(b'*')) => i < one.len() && meet[i + 1][j] || j < other.len() && meet[i][j + 1],
                (Some(a), Some(b)) => (*a == b'?' || *b == b'?' || a.eq_ignore_ascii_case(b)) && meet[i + 1][j + 1],
                (None, _) | (_, None) => false,
            };
        }
    }
    meet[0][0]
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::commands::Args;

    fn bare(line: &str) -> Result<Vec<String>> {
        let command = with_commas(Args::command());
        let matches = command.clone().try_get_matches_from(line.split(' ')).unwrap();
        Ok(bare_words(&command, &matches)?.into_iter().map(|one| one.word).collect())
    }

    #[test]
    fn a_word_is_bare_only_right_after_the_value_of_a_list() {
        assert_eq!(bare("ebb destroy Two --retain-resource Orders Carts Users --yes").unwrap(), ["Carts", "Users"]);
        assert_eq!(bare("ebb destroy Two --confirm-resource=A,B Carts").unwrap(), ["Carts"]);
        for line in ["ebb destroy Two Three --retain-resource A,B", "ebb destroy Two --retain-resource A --yes Three"] {
            assert_eq!(bare(line).unwrap(), [""; 0], "{line}");
        }
        assert_eq!(bare("ebb destroy Two --lock-wait 5m Three").unwrap(), [""; 0]);
    }

    #[test]
    fn a_second_exclusion_without_a_comma_is_refused() {
        for line in [
            "ebb sweep --older-than 10d --exclude Preview-demo Staging",
            "ebb sweep Preview-* --exclude Preview-demo Preview-keep",
            "ebb sweep Preview-* --exclude Preview-demo Staging --yes",
            "ebb sweep Preview-* --yes --exclude Preview-demo Staging-*",
            "ebb sweep --exclude Preview-demo Staging Preview-*",
            "ebb schedule add night --when x --older-than 3d --exclude Preview-demo Staging",
        ] {
            let message = bare(line).unwrap_err().message;
            assert!(message.replace('\'', "").contains("write --exclude Preview-demo,"), "{message}");
        }
        assert_eq!(bare("ebb sweep --exclude preview-demo Preview-*").unwrap(), ["Preview-*"]);
        assert_eq!(bare("ebb sweep --exclude *-demo Preview-* Staging").unwrap(), ["Preview-*", "Staging"]);
        assert_eq!(bare("ebb sweep Staging --exclude Preview-demo").unwrap(), [""; 0]);
    }

    #[test]
    fn the_advice_keeps_every_exclusion() {
        for line in ["ebb sweep Pr-* --exclude Pr-1,Pr-2 Staging", "ebb sweep Pr-* --exclude Pr-1,Pr-2, Staging"] {
            assert!(bare(line).unwrap_err().message.contains("write --exclude Pr-1,Pr-2,Staging."), "{line}");
        }
    }

    #[test]
    fn the_reading_that_deletes_less_comes_first() {
        let readings = |line: &str| bare(line).unwrap_err().message.split_once("two ways. ").unwrap().1.to_owned();
        assert_eq!(
            readings("ebb sweep --older-than 3d --exclude Prod* Preview-*"),
            "To sweep only Preview-*, put it before --exclude. To spare it and sweep every other stack that meets the conditions, \
             write --exclude 'Prod*,Preview-*'"
        );
        assert_eq!(
            readings("ebb sweep Pr-* --exclude Pr-1 Staging"),
            "To spare it, write --exclude Pr-1,Staging. To sweep it, put it before --exclude"
        );
    }

    #[test]
    fn every_list_but_the_tags_takes_commas() {
        let line =
            "ebb sweep --exclude A,B --stack-region us-east-1,eu-west-1 --resource-timeout 1h,AWS::S3::Bucket=2h --tag a=1,2";
        let matches = with_commas(Args::command()).try_get_matches_from(line.split(' ')).unwrap();
        let count = |id: &str| matches.subcommand().unwrap().1.get_raw(id).unwrap().count();
        assert_eq!(["exclude", "stack_region", "resource_timeout", "tag"].map(count), [2, 2, 2, 1]);
    }

    #[test]
    fn a_list_in_one_tag_is_refused_but_a_value_may_have_a_comma() {
        for (tag, fix) in [("a=1,b=2", "--tag a=1 --tag b=2."), ("a,b", "--tag a --tag b."), ("a,b=2", "--tag a --tag b=2.")] {
            assert!(bare(&format!("ebb sweep --tag {tag}")).unwrap_err().message.contains(fix), "{tag}");
        }
        assert_eq!(bare("ebb sweep --tag a=1,2 --tag b=x=y").unwrap(), [""; 0]);
    }

    #[test]
    fn two_patterns_meet_if_one_name_matches_both() {
        for (one, other) in [("Pr-*", "*-demo"), ("Pr-?", "pr-1"), ("*", ""), ("a*c", "ab*"), ("*a*", "?")] {
            assert!(can_match_both(one, other) && can_match_both(other, one), "{one} {other}");
        }
        for (one, other) in [("Pr-*", "Staging"), ("Pr-?", "Pr-12"), ("a*c", "*d"), ("a*", "b*"), ("?", "")] {
            assert!(!can_match_both(one, other) && !can_match_both(other, one), "{one} {other}");
        }
    }
}
