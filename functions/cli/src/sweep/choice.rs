//! The flags that say which stacks a sweep chooses, and the request that they make.

use std::path::{Path, PathBuf};

use ebb_engine::sweep::SweepRequest;
use ebb_model::request::json::set;
use ebb_model::{Request, RequestOption};
use serde_json::{Map, Value, json};

use crate::args::{PlaceFlags, region, several_accounts};
use crate::error::{Error, Result};
use crate::request::OptionFlags;
use crate::{file, times};

const WHICH: &str = "Which stacks (a stack must meet every condition)";

#[derive(Clone, Default, clap::Args)]
#[command(mut_arg("account", several_accounts))]
pub(crate) struct Choice {
    /// Names of stacks; * stands for any characters, ? for one
    #[arg(value_name = "PATTERN")]
    patterns: Vec<String>,
    /// Only stacks last deployed longer ago: 72h, 3d
    #[arg(long, value_name = "AGE", help_heading = WHICH)]
    older_than: Option<String>,
    /// Only stacks whose date in this tag is over
    #[arg(long, value_name = "KEY", help_heading = WHICH)]
    due_tag: Option<String>,
    /// Only stacks older than the time in this tag. The tag has a value such as 3d, which counts from the last deployment
    #[arg(long, value_name = "KEY", help_heading = WHICH)]
    lifetime_tag: Option<String>,
    /// Only stacks with this tag. Without a value, any value counts
    #[arg(long, value_name = "KEY[=VALUE]", help_heading = WHICH)]
    tag: Vec<String>,
    /// Only stacks in this region
    #[arg(long, value_name = "REGION", value_parser = region, help_heading = WHICH)]
    stack_region: Vec<String>,
    /// Never choose a stack that matches this pattern
    #[arg(long, value_name = "PATTERN", help_heading = WHICH)]
    exclude: Vec<String>,
    /// Choose at most this many stacks in each account
    #[arg(long, value_name = "N", help_heading = WHICH)]
    limit: Option<usize>,
    /// Choose at most this many stacks in all accounts together
    #[arg(long, value_name = "N", help_heading = WHICH)]
    total_limit: Option<usize>,
    /// Announce the stacks this long before deleting. Write hours, or a time such as 2d
    #[arg(long, value_name = "HOURS", value_parser = times::hours)]
    notice_hours: Option<u64>,
    /// Take the whole request from a file, as in the Step Functions console
    #[arg(long, value_name = "FILE")]
    input: Option<PathBuf>,
    #[command(flatten)]
    options: OptionFlags,
    #[command(flatten)]
    place: PlaceFlags,
}

/// The input of a sweep.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SweepInput {
    pub(crate) request: Value,
    /// 0 for no notice.
    pub(crate) notice_hours: u64,
}

impl SweepInput {
    /// What the state machine takes.
    pub(crate) fn json(&self) -> Value {
        match self.notice_hours {
            0 => self.request.clone(),
            hours => json!({"noticeHours": hours, "request": self.request}),
        }
    }
}

impl Choice {
    /// The input for a sweep of that name, checked as the installation will check it. A file names its sweep itself.
    pub(crate) fn input(&self, name: &str) -> Result<SweepInput> {
        if self.input.is_some() {
            let mixed = || Error::invalid("--input has the whole request: write the other conditions and options into the file");
            return read(self.only_file().ok_or_else(mixed)?);
        }
        let conditions = [&self.older_than, &self.due_tag, &self.lifetime_tag];
        if self.patterns.is_empty() && self.tag.is_empty() && conditions.iter().all(|condition| condition.is_none()) {
            return Err(Error::invalid("say which stacks: name a PATTERN, --older-than, --due-tag, --lifetime-tag or --tag"));
        }
        let input = self.input_from_flags(name)?;
        check(&input.json().to_string())?;
        Ok(input)
    }

    /// What the flags say, unchecked.
    pub(crate) fn input_from_flags(&self, name: &str) -> Result<SweepInput> {
        let mut request = self.fields();
        (request["name"], request["confirm"], request["select"]) = (name.into(), name.into(), self.select()?);
        Ok(SweepInput { request, notice_hours: self.notice_hours.unwrap_or(0) })
    }

    /// The file of `--input`, if no other flag says anything.
    pub(crate) fn only_file(&self) -> Option<&Path> {
        let is_alone = self.fields() == json!({}) && self.select() == Ok(json!({})) && self.notice_hours.is_none();
        if is_alone { self.input.as_deref() } else { None }
    }

    /// Returns the request's options, place and accounts as JSON, without its name and `select`.
    fn fields(&self) -> Value {
        let mut request = Request { options: self.options.options(), ..self.place.without_account().request() }.to_json();
        let accounts = self.place.accounts();
        set(&mut request, "accountIds", &accounts);
        set(&mut request, "roleName", &self.place.role_name);
        if !accounts.is_empty() {
            set(&mut request, "externalId", self.place.external_id());
        }
        set(&mut request, RequestOption::TotalLimit.field(), self.total_limit);

        request
    }

    /// Returns the request's `select` as the flags set it. Fails if `--tag` names a key twice.
    fn select(&self) -> Result<Value> {
        let mut tags = Map::new();
        for (key, value) in self.tag.iter().map(|tag| tag.split_once('=').unwrap_or((tag, "*"))) {
            if tags.insert(key.to_owned(), value.into()).is_some() {
                return Err(Error::invalid(format!("--tag names {key} twice: a sweep takes one value for a key")));
            }
        }
        let (names, stacks): (Vec<&String>, Vec<&String>) =
            self.patterns.iter().partition(|pattern| pattern.contains(['*', '?']));
        let mut select = json!({});
        set(&mut select, "stacks", stacks);
        set(&mut select, "names", names);
        set(&mut select, "regions", &self.stack_region);
        set(&mut select, "olderThan", &self.older_than);
        set(&mut select, "dueTag", &self.due_tag);
        set(&mut select, "lifetimeTag", &self.lifetime_tag);
        set(&mut select, "tags", tags);
        set(&mut select, "exclude", &self.exclude);
        set(&mut select, "limit", self.limit);
        Ok(select)
    }
}

/// Reads and checks the input of a sweep in the file of `--input`.
fn read(path: &Path) -> Result<SweepInput> {
    let text = file::read(path)?;
    let notice_hours = check(&text).map_err(|error| file::wrong(path, error.message))?.notice_hours;
    let input: Value = serde_json::from_str(&text).map_err(|why| file::wrong(path, why))?;
    Ok(SweepInput { request: input.get("request").unwrap_or(&input).clone(), notice_hours })
}

/// Parses the input of a sweep, and checks its locations.
fn check(input: &str) -> ebb_model::Result<SweepRequest> {
    let request = SweepRequest::parse(input)?;
    request.locations("cdkd").map(|_| request)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::Choice;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        choice: Choice,
    }

    /// An unset variable of a script gives an empty value. Without that condition, the sweep would take every matching stack.
    #[test]
    fn an_empty_condition_is_refused() {
        for (flag, valid) in
            [("--older-than", "7d"), ("--due-tag", "expires"), ("--lifetime-tag", "ttl"), ("--state-bucket", "states")]
        {
            let input = |value: &str| Line::parse_from(["sweep", "Pr-*", flag, value]).choice.input("old");
            assert!(input("").is_err(), "{flag}");
            assert!(input(valid).is_ok(), "{flag}");
        }
    }
}
