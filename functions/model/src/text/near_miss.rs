//! Tells whether a protective pattern that matches nothing was probably meant for a stack.
//!
//! For example, `--exclude Prod` misses `Prod-Api`, and `--exclude Shop-dmeo` misses `Shop-demo`. But `--exclude Shop-pr-4` is not
//! meant for `Shop-pr-42`: that preview was simply deleted earlier. So a pattern that matches nothing is no fault by itself.

use super::nearest::numbers;

/// Whether the `name` has each fixed text of the `pattern`, or nearly has it. Case does not matter.
pub fn just_misses(pattern: &str, name: &str) -> bool {
    let words = words(name);
    let (pattern, name) = (pattern.to_lowercase(), name.to_lowercase());
    if numbers(&pattern).any(|number| !numbers(&name).any(|own| own == number)) {
        return false;
    }
    let texts: Vec<&str> = pattern.split(['*', '?']).map(|text| text.trim_matches('-')).filter(|text| !text.is_empty()).collect();
    if texts.is_empty() {
        return false;
    }
    let is_whole_name = texts == [pattern.as_str()] && pattern.len() > 4 && numbers(&pattern).eq(numbers(&name));
    is_whole_name && strsim::damerau_levenshtein(&pattern, &name) <= 2
        || texts.iter().all(|text| name.contains(text) || has_slip(&words, text))
}

/// Says whether `text` differs in at most one slip from a run of the `words`. A text of up to three letters never does.
/// One slip counts, in whole words of the name. With two, `Prod*` would resemble `Prev-1`, and `Shop-qa-*` every `Shop-pr-…`.
fn has_slip(words: &[String], text: &str) -> bool {
    let text = text.replace('-', "");
    for first in 0..words.len() {
        for last in first..words.len() {
            if text.len() > 3 && strsim::damerau_levenshtein(&text, &words[first..=last].concat()) <= 1 {
                return true;
            }
        }
    }
    false
}

/// Splits a name at hyphens and capitals into words in lower case: `ProdDb-eu` has `prod`, `db` and `eu`.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() {
            spaced.push('-');
        }
        spaced.extend(letter.to_lowercase());
    }
    spaced.split('-').filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_and_a_missing_wildcard_just_miss() {
        for (pattern, name) in [
            ("Prod", "Prod-Api"),
            ("Prod*", "Shop-production"),
            ("Prdo*", "Prod-Api"),
            ("Prdo*", "ProdDb"),
            ("Shop-dmeo", "Shop-demo"),
            ("Stgng", "Staging"),
            ("Shop-pr-42", "Shop-pr-42-Api"),
            ("Shop-pr42-*", "Shop-pr-42-Api"),
            ("demo", "Demo-1"),
        ] {
            assert!(just_misses(pattern, name), "{pattern} and {name}");
        }
    }

    #[test]
    fn other_numbers_and_other_words_do_not() {
        for (pattern, name) in [
            ("Shop-pr-4", "Shop-pr-42"),
            ("Shop-pr-41-*", "Shop-pr-42-Api"),
            ("Shop-pr-x", "Shop-live"),
            ("*prod*", "Preview-1"),
            ("Shop-qa-*", "Shop-pr-1"),
            ("Shop-*-keep", "Shop-pr-1-Api"),
            ("???", "Shop"),
        ] {
            assert!(!just_misses(pattern, name), "{pattern} and {name}");
        }
    }
}
