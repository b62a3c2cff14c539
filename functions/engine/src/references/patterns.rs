//! A variable with the exact name of a data store names it, whatever the variable is called, if its stack has a grant whose pattern
//! fits that store.
//!
//! For example, a function has `DB_NAME=orders`, and its role may use `table/*`. Together they name the table `orders`. Alone,
//! neither does: the word can be the name of a schema, and the pattern would hold the table of every preview.

use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::identity::Hash;
use ebb_model::text::glob;
use ebb_model::{Arn, Row};

use super::words::{Nameable, WordKind};
use super::{Evidence, IdentifierIndex, Reference, Sense, hash_of, texts};

/// An ARN in a grant, with a wildcard in the resource's name.
pub(crate) struct GrantedPattern<'a> {
    arn: Arn<'a>,
    /// `Preview-*` for `table/Preview-*`.
    name: &'a str,
}

impl<'a> GrantedPattern<'a> {
    /// Returns the ARNs in the grants of an IAM resource that have a wildcard in the name, and all those of Secrets Manager.
    pub(crate) fn all_in(row: &'a Row) -> Vec<GrantedPattern<'a>> {
        let mut patterns = Vec::new();
        if !row.resource_type.starts_with("AWS::IAM::") {
            return patterns;
        }
        for text in texts::in_row(row).into_iter().filter(|text| text.sense == Sense::Grants) {
            // A policy can be recorded as one text of JSON.
            for arn in text.text.split('"').filter_map(Arn::parse) {
                let name = match arn.resource.split_once(['/', ':']) {
                    Some((bucket, _)) if arn.service == "s3" => bucket,
                    Some((_, name)) => name,
                    None => arn.resource,
                };
                if name.split('/').next().is_some_and(|first| first.contains(['*', '?'])) || arn.service == "secretsmanager" {
                    patterns.push(GrantedPattern { arn, name });
                }
            }
        }
        patterns
    }

    /// Says whether the pattern matches the resource `target` with this name, and its service, region and account.
    fn fits(&self, target: &Nameable, name: &str, account: Option<&str>) -> bool {
        let Arn { service, region, account: granted, .. } = self.arn;
        // IAM's wildcard also matches a slash.
        let pattern = glob::exact(&[self.name.replace('/', ":")]);
        target.is_of(service)
            && (region.is_empty() || target.is_in(region))
            && (["", "*"].contains(&granted) || account.is_none_or(|account| account == granted))
            && pattern.is_ok_and(|pattern| pattern.is_match(name.replace('/', ":")))
    }
}

impl IdentifierIndex {
    /// Returns the data stores whose exact name is the value of a variable of `row`, and that one of the `patterns` fits. The
    /// `patterns` and `own` are those of its state.
    pub(crate) fn by_pattern<'a>(
        &self,
        row: &'a Row,
        patterns: &[GrantedPattern<'_>],
        own: &IdentifierIndex,
    ) -> Vec<Reference<'a>> {
        let mut references = Vec::new();
        if patterns.is_empty() {
            return references;
        }
        for variable in texts::in_row(row).into_iter().filter(|text| text.is_variable()) {
            let word = variable.text.to_ascii_lowercase();
            if own.by_word.contains_key(&word) {
                continue;
            }
            for &n in self.by_word.get(&word).into_iter().flatten() {
                let target = &self.targets[n];
                let mut names = target.words.iter().filter(|name| name.kind == WordKind::Chosen);
                if ebb_catalog::parts::is_store(&target.resource_type)
                    && names.any(|name| is_same_id(&target.resource_type, &name.word, variable.text))
                    && patterns.iter().any(|pattern| pattern.fits(target, variable.text, self.account.as_deref()))
                {
                    references.push(variable.reference(n, Evidence::Word));
                }
            }
        }
        references
    }

    /// The hashes of the values of the variables of `row`, for the index of a state that has such a pattern.
    pub(crate) fn foreign_variables(&self, row: &Row) -> Vec<Hash> {
        let mut variables = texts::in_row(row);
        variables.retain(|text| text.is_variable() && !self.by_word.contains_key(&text.text.to_ascii_lowercase()));
        variables.iter().map(|variable| hash_of(variable.text)).collect()
    }
}
