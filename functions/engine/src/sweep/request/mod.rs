//! The input of the sweep machine, read as strictly as a teardown's.

mod account_ids;
#[cfg(test)]
mod misplaced_tests;

use ebb_model::id::execution::is_run_id;
use ebb_model::request::input::{Input, InputKind, invalid, require};
use ebb_model::request::{MAX_STACKS, check_confirm, check_location, check_target};
use ebb_model::{Options, RequestOption, Result, Target, account_of_role, is_account, is_region, is_stack_name};
use serde::Deserialize;

use super::conditions::ANY_VALUE;
use super::{Location, Select, locations};

pub(crate) const EXAMPLE: &str =
    r#"{"name": "old-previews", "select": {"names": ["Preview-*"], "olderThan": "72h"}, "confirm": "old-previews"}"#;
/// The most accounts of a sweep.
const MAX_ACCOUNTS: usize = 200;
/// AWS allows a resource so many tags.
const MAX_TAGS: usize = 50;
/// The most names, patterns or regions in one list.
pub(super) const MAX_LIST: usize = 100;
const MAX_NOTICE_HOURS: u64 = 168;
/// The largest size of all locations, in bytes of JSON. The state machine passes them on twice, and a payload has 256 KiB.
const MAX_BYTES: usize = 64 * 1024;

/// A sweep, which tears down many stacks: the input of the state machine `ebb-sweep`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SweepRequest {
    /// A name for the sweep.
    pub name: String,
    /// The sweep's name again. Required unless `dryRun` is true.
    pub confirm: Option<String>,
    /// Answer which stacks would be deleted, in which order, and why the others stay. Change nothing.
    #[serde(default)]
    pub dry_run: bool,
    /// The `sweepId` of a dry run with the same input. The sweep then deletes only what that dry run said it would delete.
    pub plan: Option<String>,
    /// Which stacks. A stack must meet every condition that is given.
    pub select: Option<Select>,
    /// At most so many stacks of all accounts together. The accounts take turns, and the other stacks wait for the next sweep.
    #[cfg_attr(feature = "testing", schemars(range(min = 1, max = MAX_STACKS)))]
    pub total_limit: Option<usize>,
    /// Up to 200 accounts to sweep, by their IDs in quotes. Ebb reaches each through the role `roleName`, and looks in cdkd's
    /// default bucket there. Its own account needs no role, and has the installation's bucket.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_ACCOUNTS)))]
    account_ids: Vec<String>,
    /// The name of the role that Ebb assumes in each of `accountIds`. Default: `ebb-target`.
    role_name: Option<String>,
    /// The external ID that these roles ask for.
    external_id: Option<String>,
    /// Accounts to sweep that have their own role, bucket or `select`. Without these and `accountIds`, Ebb sweeps its own
    /// account, or the one of `target`.
    #[serde(default)]
    accounts: Vec<Account>,
    /// What is allowed beyond plain teardowns.
    #[serde(skip)]
    #[cfg_attr(feature = "testing", schemars(!skip, flatten))]
    pub options: Options,
    /// The state bucket, as for a teardown. With `accounts`, each account has its own.
    bucket: Option<String>,
    /// The prefix of the states in the bucket, as for a teardown.
    prefix: Option<String>,
    /// The role that Ebb assumes, if the stacks are in another account.
    target: Option<Target>,
    /// How many hours before the first delete the sweep announces what it will delete.
    #[serde(skip)]
    pub notice_hours: u64,
    /// Ebb's partition, for the roles of `accountIds`. Default: `aws`.
    #[serde(skip)]
    pub partition: Option<String>,
    /// The installation's own account, which needs no role in `accountIds`.
    #[serde(skip)]
    pub(super) home: Option<String>,
    #[serde(skip)]
    pub(super) caller: Option<String>,
}

/// What the schedule adds to a sweep.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Notice {
    notice_hours: u64,
}

/// An account to sweep.
#[derive(Clone, Default, Deserialize, derive_more::Debug)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[debug("{account}")] // Without the external ID.
struct Account {
    /// The account's id, in quotes.
    account: String,
    /// The ARN of the role that Ebb assumes. The account deploys it with `infra/target-role.yaml`.
    role_arn: String,
    /// The external ID that the role asks for.
    external_id: Option<String>,
    /// Only stacks in these regions. They replace `select.regions`.
    #[serde(default)]
    #[cfg_attr(feature = "testing", schemars(length(min = 1, max = MAX_LIST)))]
    regions: Vec<String>,
    /// Which stacks of this account, instead of the sweep's `select`. What the sweep excludes stays excluded.
    select: Option<Select>,
    /// The state bucket. Default: cdkd's default bucket of the account.
    bucket: Option<String>,
    /// The prefix of the states in the bucket. Default: the sweep's.
    prefix: Option<String>,
}

impl SweepRequest {
    /// Reads an execution's input: a request, or `{noticeHours, request}`.
    pub fn parse(json: &str) -> Result<Self> {
        let mut input = Input::parse(json, EXAMPLE)?;
        let Some(request) = input.take("request") else { return Self::read(input) };
        let Notice { notice_hours } = input.rest()?;
        require(notice_hours <= MAX_NOTICE_HOURS, "noticeHours", format_args!("must be at most {MAX_NOTICE_HOURS}"))?;
        Ok(SweepRequest { notice_hours, ..Self::read(Input::parse(request, EXAMPLE)?)? })
    }

    /// Reads a request without its notice, and checks all fields but `select` and the accounts.
    fn read(mut input: Input<'_>) -> Result<Self> {
        input.refuse_misplaced(InputKind::Sweep)?;
        for field in [RequestOption::RetainResources.field(), RequestOption::ConfirmResources.field()] {
            let rule = "is not possible in a sweep, because it names resources of one stack: start a teardown of that stack";
            require(input.take(field).is_none(), field, rule)?;
        }
        let rule = format!(
            r#"stands beside the request, not in it. Write {{"noticeHours": 24, "request": {EXAMPLE}}}. For the parameter ScheduleInput, set ScheduleNoticeHours instead"#
        );
        require(input.take("noticeHours").is_none(), "noticeHours", rule)?;
        let options: Options = input.part()?;
        let request = SweepRequest { options, caller: input.context.shown_caller(), ..input.rest()? };
        let rule = "must be 1 to 64 letters, digits, dots, hyphens and underscores, and begin with a letter or digit";
        require(is_sweep_name(&request.name), "name", rule)?;
        check_confirm(request.confirm.as_deref(), request.dry_run, &request.name, "sweep")?;
        let rule = "must be the `sweepId` of a dry run, such as 20260815T093012123Z-1a2b3c4d";
        require(request.plan.as_deref().is_none_or(is_run_id), "plan", rule)?;
        request.options.check()?;
        let rule = "is not possible in a sweep, which tears down whole stacks only";
        require(!request.options.allow_nested_child, RequestOption::AllowNestedChild.field(), rule)?;
        check_limit(RequestOption::TotalLimit.field(), request.total_limit)?;
        check_location("", request.bucket.as_deref(), request.prefix.as_deref())?;
        request.target.as_ref().map_or(Ok(()), |target| check_target("target.", target))?;
        Ok(request)
    }

    /// Checks `select` and the accounts, and returns a location for each account, with `totalLimit` as its highest `limit`.
    /// `default_prefix` is the installation's.
    pub fn locations(&self, default_prefix: &str) -> Result<Vec<Location>> {
        let default_prefix = self.prefix.as_deref().unwrap_or(default_prefix);
        if let Some(select) = &self.select {
            select.check("select.")?;
        }
        let many = self.accounts.len() + self.account_ids.len();
        let rule = format_args!("and `accounts` name {many} accounts, but {MAX_ACCOUNTS} is the most: split the sweep");
        require(many <= MAX_ACCOUNTS, "accountIds", rule)?;
        let by_id = self.accounts_by_id()?;
        let missing = || invalid(format!("`select` is missing. The smallest sweep is {EXAMPLE}"));
        let mut locations = if self.lists_accounts() {
            let rule = "cannot be combined with `accounts` or `accountIds`: give an entry of `accounts` its own";
            require(self.target.is_none(), "target", rule).and(require(self.bucket.is_none(), "bucket", rule))?;
            if self.select.is_none() && !by_id.is_empty() {
                return Err(missing());
            }
            let location = |(n, account): (usize, &Account)| {
                account.location(&format!("accounts[{n}]."), self.select.as_ref(), default_prefix)
            };
            self.accounts.iter().chain(&by_id).enumerate().map(location).collect::<Result<Vec<Location>>>()?
        } else {
            let select = self.select.clone().ok_or_else(missing)?;
            select.check_conditions("select")?;
            let (target, bucket, prefix) = (self.target.clone(), self.bucket.clone(), default_prefix.to_owned());
            vec![Location { target, bucket, prefix, select, bucket_location: None }]
        };
        let mut locations_by_id = locations.iter_mut().skip(self.accounts.len()).zip(&self.account_ids);
        if let Some((own, _)) = locations_by_id.find(|(_, id)| self.home.as_ref() == Some(*id)) {
            own.target = None;
        }
        for Location { select, .. } in &mut locations {
            select.limit = select.limit.into_iter().chain(self.total_limit).min();
        }
        refuse_overlap(&locations)?;
        super::leftovers::check(&self.options, &locations)?;
        let bytes = locations::bytes(&locations);
        let size = format!("have {bytes} bytes, with each account's own `select`, but {MAX_BYTES} is the most");
        if bytes > MAX_BYTES { Err(invalid(format!("`select` and `accounts` {size}: split the sweep"))) } else { Ok(locations) }
    }

    pub(super) fn lists_accounts(&self) -> bool {
        !self.accounts.is_empty() || !self.account_ids.is_empty()
    }
}

/// Refuses accounts of which two could choose the same stack.
pub fn refuse_overlap(locations: &[Location]) -> Result<()> {
    let pairs = locations.iter().enumerate().flat_map(|(n, location)| (0..n).map(move |earlier| (earlier, n, location)));
    let Some((earlier, n, _)) = pairs.into_iter().find(|(earlier, _, location)| locations[*earlier].overlaps(location)) else {
        return Ok(());
    };
    let why = "have the same bucket and prefix of one account, and a region in common";
    Err(invalid(format!(
        "`accounts[{earlier}]` and `accounts[{n}]` {why}: make one entry of them, or give them different `regions`"
    )))
}

impl Account {
    /// Checks the account and returns its location. Its own `select` replaces `common`, but keeps the exclusions of that.
    fn location(&self, field_prefix: &str, common: Option<&Select>, default_prefix: &str) -> Result<Location> {
        let target = Target { role_arn: self.role_arn.clone(), external_id: self.external_id.clone() };
        require(
            is_account(&self.account),
            format_args!("{field_prefix}account"),
            "is not an account's id of 12 digits, in quotes",
        )?;
        check_target(field_prefix, &target)?;
        let same = account_of_role(&target.role_arn) == self.account;
        require(same, format_args!("{field_prefix}roleArn"), "is a role of another account than `account` says")?;
        check_location(field_prefix, self.bucket.as_deref(), self.prefix.as_deref())?;
        check_regions(field_prefix, &self.regions)?;

        let mut select = match (&self.select, common) {
            (Some(own), common) => {
                own.check(&format!("{field_prefix}select."))?;
                own.check_conditions(&format!("{field_prefix}select"))?;
                let excluded = common.into_iter().flat_map(|common| common.exclude.iter().cloned());
                Select { exclude: own.exclude.iter().cloned().chain(excluded).collect(), ..own.clone() }
            }
            (None, Some(common)) => common.check_conditions("select").map(|()| common.clone())?,
            (None, None) => {
                return Err(invalid(format!(
                    "`{field_prefix}select` is missing, and the sweep has no `select` for all accounts"
                )));
            }
        };
        if !self.regions.is_empty() {
            select.regions.clone_from(&self.regions);
        }
        let prefix = self.prefix.as_deref().unwrap_or(default_prefix).to_owned();
        Ok(Location { target: Some(target), bucket: self.bucket.clone(), prefix, select, bucket_location: None })
    }
}

impl Select {
    /// Refuses names, patterns, regions, tags and a limit that are not valid. `field_prefix` is the path of the object, such as
    /// `select.`.
    fn check(&self, field_prefix: &str) -> Result<()> {
        const PATTERN: &str = "a pattern: letters, digits, hyphens and ~, with * and ?";
        check_list(
            field_prefix,
            "stacks",
            &self.stacks,
            MAX_STACKS,
            is_stack_name,
            "a stack's name; patterns belong in `names`",
        )?;
        check_list(field_prefix, "names", &self.names, MAX_LIST, is_glob, PATTERN)?;
        check_list(field_prefix, "exclude", &self.exclude, MAX_LIST, is_glob, PATTERN)?;
        check_regions(field_prefix, &self.regions)?;
        let due_tag = self.due_tag.as_deref().is_none_or(is_tag_key);
        require(due_tag, format_args!("{field_prefix}dueTag"), "is not a tag's key such as teardown-after")?;
        let lifetime_tag = self.lifetime_tag.as_deref().is_none_or(is_tag_key);
        require(lifetime_tag, format_args!("{field_prefix}lifetimeTag"), "is not a tag's key such as ttl")?;
        let rule = "is the same as `dueTag`, but no value is both a date and a lifetime: start a sweep for each";
        require(
            self.lifetime_tag.is_none() || self.lifetime_tag != self.due_tag,
            format_args!("{field_prefix}lifetimeTag"),
            rule,
        )?;
        self.check_tags(&format!("{field_prefix}tags"))?;
        check_limit(&format!("{field_prefix}limit"), self.limit)
    }

    fn check_tags(&self, field: &str) -> Result<()> {
        require(self.tags.len() <= MAX_TAGS, field, format_args!("must have at most {MAX_TAGS} tags"))?;
        for (key, value) in &self.tags {
            require(is_tag_key(key), field, "has a name that is not a tag's key such as env")?;
            let is_plain = value == ANY_VALUE || (value.chars().count() <= 256 && !value.contains('*'));
            let rule = "must be a whole value of at most 256 characters, or * for any value. It takes no pattern";
            require(is_plain, format_args!("{field}.{key}"), rule)?;
        }
        Ok(())
    }

    /// Refuses a `select` that has no condition on names, age or tags. Without this check, a forgotten condition would choose
    /// every stack. `field` is where the conditions are.
    fn check_conditions(&self, field: &str) -> Result<()> {
        let has_any = !self.stacks.is_empty() || !self.names.is_empty() || self.older_than.is_some() || self.reads_tags();
        let fix = r#"chooses every stack. Add `stacks`, `names`, `tags`, `olderThan`, `dueTag` or `lifetimeTag`; all stacks are "names": ["*"]"#;
        require(has_any, field, fix)
    }

    pub(super) fn reads_tags(&self) -> bool {
        !self.tags.is_empty() || self.due_tag.is_some() || self.lifetime_tag.is_some()
    }
}

fn check_limit(field: &str, limit: Option<usize>) -> Result<()> {
    require(limit.is_none_or(|limit| (1..=MAX_STACKS).contains(&limit)), field, format_args!("must be from 1 to {MAX_STACKS}"))
}

fn check_regions(field_prefix: &str, regions: &[String]) -> Result<()> {
    check_list(field_prefix, "regions", regions, MAX_LIST, is_region, "a region's name such as us-west-2")
}

/// Refuses a list with more than `max` elements, or with one that fails `is_one`. `one` says in words what is valid.
fn check_list(field_prefix: &str, field: &str, list: &[String], max: usize, is_one: fn(&str) -> bool, one: &str) -> Result<()> {
    let field = format_args!("{field_prefix}{field}");
    require(list.len() <= max, field, format_args!("must be a list of at most {max}"))?;
    require(list.iter().all(|element| is_one(element)), field, format_args!("has an element that is not {one}"))
}

fn is_glob(glob: &str) -> bool {
    (1..=255).contains(&glob.len()) && glob.chars().all(|c| c.is_ascii_alphanumeric() || "*?~-".contains(c))
}

fn is_tag_key(key: &str) -> bool {
    !key.trim().is_empty() && key.len() <= 128 && key.chars().all(|c| c.is_alphanumeric() || " _.:/=+@-".contains(c))
}

fn is_sweep_name(name: &str) -> bool {
    (1..=64).contains(&name.len())
        && name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
}

#[cfg(test)]
mod tests;
