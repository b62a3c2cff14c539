//! Limits that Ebb's administrator sets and no request can change: which stacks, regions and roles, how many resources, and
//! whether Ebb is paused. They come from the functions' environment variables. Every refusal names its guardrail and the template
//! parameter that changes it.

mod allowing;
mod denied_options;
mod denied_types;
mod ignored_prefixes;
mod protect_tags;
mod protection;
mod reach;
pub mod self_protection;

use std::collections::BTreeMap;
use std::fmt;

use allowing::allowed_by;
pub use denied_options::DENIABLE;
use denied_types::DeniedTypes;
use ebb_model::cdkd::state::Schemas;
use ebb_model::id::names::{check_prefix, is_bucket_name};
use ebb_model::id::nesting;
use ebb_model::pull_request::OwnedPatterns;
use ebb_model::request::MAX_STACKS;
use ebb_model::text::glob;
use ebb_model::{
    Options, Refusal, Request, Result, Row, Run, RunError, RunResult, Target, account_of_role, is_account, is_region,
    is_stack_name, root_of, text,
};
use globset::GlobSet;
pub(crate) use protect_tags::ProtectTags;
pub use protection::Protection;
use self_protection::SelfProtection;

pub use self::ignored_prefixes::IgnoredPrefixes;

/// The tag that always protects, whatever the parameter `ProtectTag` adds.
const DEFAULT_PROTECT_TAG: &str = "ebb:protect";

#[derive(Clone, Debug)]
pub struct Guardrails {
    /// The installation's name: its functions, roles and machines are `{app}-…`.
    pub app: String,
    /// The installation's state bucket; `None` for cdkd's default of the account.
    pub default_bucket: Option<String>,
    pub default_prefix: String,
    /// Whether the installation is paused: nothing starts, and running teardowns wait.
    pub paused: bool,
    /// The most resources of a stack, with its nested stacks.
    pub max_resources: usize,
    /// The parameter `ProtectTag` as it was typed. [`Self::protect_tags`] says what protects.
    pub protect_tag: String,
    pub protect_tags: ProtectTags,
    /// The fields that no request may set, from [`DENIABLE`].
    pub denied_options: Vec<String>,
    pub max_stacks: usize,
    pub ignored_prefixes: IgnoredPrefixes,
    /// Whether the roles of the installation's own account may delete the types that govern an account.
    pub extended_rights: bool,
    /// The schemas of cdkd whose stacks Ebb may delete.
    pub schemas: Schemas,
    /// The bucket with the installation's code.
    code_bucket: Option<String>,
    /// The parameter `ResultTopicArn`, which can be empty. `None` in the tests that do not set it.
    pub result_topic: Option<String>,
    /// The topics for results and alarms.
    topics: Vec<String>,
    allow: GlobSet,
    /// The patterns of `allow`.
    pub allowed_stacks: Vec<String>,
    /// The parameters `Previews` and `OtherRepositories`. Their stacks count as named by `AllowStacks` and by
    /// `AllowDeleteRetained`.
    pub previews: Vec<OwnedPatterns>,
    deny: GlobSet,
    /// The patterns of `deny`, for warnings.
    deny_patterns: Vec<String>,
    deny_types: DeniedTypes,
    /// The stacks for which a request may set `deleteRetained`.
    delete_retained: GlobSet,
    /// The patterns of `delete_retained`.
    delete_retained_patterns: Vec<String>,
    /// Empty allows every region.
    regions: Vec<String>,
    target_roles: GlobSet,
    /// The patterns of `target_roles`.
    pub target_role_patterns: Vec<String>,
    /// Accounts whose events may target other accounts than their own.
    trusted: Vec<String>,
}

impl Guardrails {
    /// Reads a function's environment. A function that lacks `EBB_ALLOW_STACKS` may delete nothing.
    pub fn from_env() -> Result<Self> {
        let is_empty_if_unset = |name: &str| ["EBB_ALLOW_STACKS", "EBB_RESULT_TOPIC_ARN"].contains(&name);
        Guardrails::from_vars(|name| std::env::var(name).ok().or_else(|| is_empty_if_unset(name).then(String::new)))
    }

    /// Reads the variables through `var`. Without `EBB_ALLOW_STACKS`, as in most tests, every stack is allowed.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Result<Self> {
        let text = |name: &str| var(name).map(|v| v.trim().to_owned()).filter(|v| !v.is_empty());
        let app = text("EBB_APP").ok_or_else(|| bad("EBB_APP", "is not set: it is the name of Ebb's CloudFormation stack"))?;
        let default_bucket = text("EBB_STATE_BUCKET");
        if default_bucket.as_deref().is_some_and(|b| !is_bucket_name(b)) {
            return Err(bad("EBB_STATE_BUCKET", "is not a bucket's name (parameter StateBucket)"));
        }
        // As it is set: an empty prefix is valid.
        let default_prefix = var("EBB_PREFIX").unwrap_or_else(|| "cdkd".to_owned());
        check_prefix(&default_prefix).map_err(|what| bad("EBB_PREFIX", format!("{what} (parameter Prefix)")))?;
        let paused = text("EBB_PAUSED").map_or(Ok(false), |paused| paused.parse());
        let paused = paused.map_err(|_| bad("EBB_PAUSED", "must be true or false (parameter Paused)"))?;
        let limit = |name: &str, parameter: &str, default: usize| match text(name).map(|n| n.parse::<usize>()) {
            None => Ok(default),
            Some(Ok(n @ 1..)) => Ok(n),
            Some(_) => Err(bad(name, format!("must be a whole number from 1 (parameter {parameter})"))),
        };
        let list = |name: &str, default: &str| -> Vec<String> {
            var(name).as_deref().unwrap_or(default).split(',').map(str::trim).filter(|v| !v.is_empty()).map(Into::into).collect()
        };
        let patterns = |name: &str, parameter: &str, default: &str, read: ReadGlobs| {
            read(&list(name, default))
                .map_err(|_| bad(name, format!("has a pattern that cannot be read (parameter {parameter})")))
        };
        let values = |name: &str, parameter: &str, is_valid: fn(&str) -> bool| {
            let values = Some(list(name, "")).filter(|values| values.iter().all(|value| is_valid(value)));
            values.ok_or_else(|| bad(name, format!("has a value that is not valid (parameter {parameter})")))
        };
        let protect_tag = text("EBB_PROTECT_TAG").unwrap_or_else(|| DEFAULT_PROTECT_TAG.to_owned());
        let mut previews = Vec::new();
        if let Some(patterns) = text("EBB_PREVIEWS") {
            let first = OwnedPatterns::first(&patterns, text("EBB_REPOSITORY").as_deref());
            previews.push(
                first.map_err(|error| bad("EBB_PREVIEWS", format!("is not valid (parameter Previews): {}", error.message)))?,
            );
        }
        for entry in list("EBB_OTHER_REPOSITORIES", "") {
            let invalid = |why| bad("EBB_OTHER_REPOSITORIES", format!("is not valid (parameter OtherRepositories): {why}"));
            previews.push(OwnedPatterns::other(&entry).map_err(|error| invalid(error.message))?);
        }
        Ok(Guardrails {
            app,
            default_bucket,
            default_prefix: default_prefix.clone(),
            paused,
            extended_rights: text("EBB_EXTENDED_RIGHTS").is_none_or(|granted| granted != "false"),
            schemas: Schemas::up_to(limit("EBB_ACCEPT_SCHEMA_UP_TO", "AcceptSchemaUpTo", 0)? as u64),
            max_resources: limit("EBB_MAX_RESOURCES", "MaxResources", 1000)?,
            max_stacks: limit("EBB_MAX_STACKS", "MaxStacks", 50)?.min(MAX_STACKS),
            protect_tags: ProtectTags::from_parameter(&protect_tag),
            protect_tag,
            denied_options: values("EBB_DENY_OPTIONS", "DenyOptions", |name| DENIABLE.contains(&name))?,
            ignored_prefixes: IgnoredPrefixes::new(
                patterns("EBB_IGNORE_PREFIXES", "IgnorePrefixes", "", IgnoredPrefixes::patterns)?,
                &default_prefix,
            ),
            code_bucket: text("EBB_ARTIFACT_BUCKET"),
            result_topic: var("EBB_RESULT_TOPIC_ARN"),
            topics: ["EBB_RESULT_TOPIC_ARN", "EBB_ALARM_TOPIC_ARN"].into_iter().filter_map(text).collect(),
            allow: patterns("EBB_ALLOW_STACKS", "AllowStacks", "*", glob::exact)?,
            allowed_stacks: list("EBB_ALLOW_STACKS", "*"),
            previews,
            deny: patterns("EBB_DENY_STACKS", "DenyStacks", "", glob::any_case)?,
            deny_patterns: list("EBB_DENY_STACKS", ""),
            deny_types: DeniedTypes::parse(&list("EBB_DENY_TYPES", ""))
                .map_err(|_| bad("EBB_DENY_TYPES", "has a pattern that cannot be read (parameter DenyTypes)"))?,
            delete_retained: patterns("EBB_ALLOW_DELETE_RETAINED", "AllowDeleteRetained", "", glob::exact)?,
            delete_retained_patterns: list("EBB_ALLOW_DELETE_RETAINED", ""),
            regions: values("EBB_ALLOWED_REGIONS", "AllowedRegions", is_region)?,
            trusted: values("EBB_TRUSTED_REQUESTERS", "TrustedRequesters", is_account)?,
            target_roles: patterns("EBB_ALLOWED_TARGET_ROLES", "AllowedTargetRoles", "", glob::exact)?,
            target_role_patterns: list("EBB_ALLOWED_TARGET_ROLES", ""),
        })
    }

    /// Reads the parameters of the installation's template, by name. The variable `EBB_DENY_STACKS` has the value of
    /// `DenyStacks`.
    pub fn from_parameters(app: &str, parameters: &BTreeMap<String, String>) -> Result<Self> {
        Guardrails::from_vars(|variable| {
            let name = variable.strip_prefix("EBB_")?.replace('_', "");
            let value = parameters.iter().find(|(parameter, _)| parameter.eq_ignore_ascii_case(&name));
            value.map(|(_, value)| value.clone()).or_else(|| (name == "APP").then(|| app.to_owned()))
        })
    }

    /// Checks a request, also one for a dry run: the installation is not paused, and allows the stack, the region, the role and
    /// the requester. `home` is the installation's own account.
    pub fn check_request(&self, request: &Request, home: &str) -> Result<()> {
        self.check_start()?;
        self.check_allowed(request)?;
        let account = request.target.as_ref().map_or(home, |target| account_of_role(&target.role_arn));
        let requester = request.requested_by.as_deref();
        self.check_requester(requester, account).map_err(|refusal| match (requester, &request.target) {
            // Trusting the sender would let the same request delete the wrong stack.
            (Some(sender), None) => without_target(&request.stack, sender, home),
            _ => refusal,
        })
    }

    /// Checks the stack, the region and the options of a run. `stack` is the run's stack, or one that is nested in it.
    pub fn check_run(&self, run: &Run, stack: &str) -> Result<()> {
        self.check_stack(stack)?;
        self.check_region(&run.region)?;
        self.check_denied_options(&run.options)?;
        self.check_confirming(&run.confirm_resources)
    }

    /// Refuses any start while the installation is paused.
    pub fn check_start(&self) -> Result<()> {
        require(!self.paused, Refusal::Paused, "teardowns are paused")
    }

    /// Refuses a region that `AllowedRegions` does not list. An empty list allows every region.
    pub fn check_region(&self, region: &str) -> Result<()> {
        let is_allowed = self.regions.is_empty() || self.regions.iter().any(|allowed| allowed == region);
        let what = format!("{} is not among the regions whose stacks may be torn down", shown(region));
        require(is_allowed, Refusal::AllowedRegions, &what)
            .map_err(|refusal| allowed_by(refusal, Refusal::AllowedRegions, with_allowed(&self.regions, region)))
    }

    /// Whether the installation may serve only other accounts, so that its own needs no state bucket.
    pub fn may_lack_bucket(&self) -> bool {
        !self.target_roles.is_empty() && self.bucket(None, None).is_none()
    }

    /// Refuses a target whose role `AllowedTargetRoles` does not match. A request without a target passes.
    pub fn check_target(&self, target: Option<&Target>) -> Result<()> {
        let Some(Target { role_arn, .. }) = target else { return Ok(()) };
        let what = format!("this installation may not assume `roleArn` {}", shown(role_arn));
        require(self.target_roles.is_match(role_arn), Refusal::AllowedTargetRoles, &what).map_err(|refusal| {
            allowed_by(refusal, Refusal::AllowedTargetRoles, with_allowed(&self.target_role_patterns, role_arn))
        })
    }

    /// Checks the account that sent the event: only a trusted one may tear down stacks in other accounts.
    pub fn check_requester(&self, requester: Option<&str>, account: &str) -> Result<()> {
        let Some(requester) = requester else { return Ok(()) };
        let is_trusted = requester == account || self.trusted.iter().any(|trusted| trusted == requester);
        let what = format!("an event from account {} may tear down stacks of that account only", shown(requester));
        require(is_trusted, Refusal::TrustedRequesters, &what)
    }

    /// Refuses a sweep of more stacks than `MaxStacks` allows.
    pub fn check_sweep(&self, stacks: usize) -> Result<()> {
        let max = self.max_stacks;
        let what =
            format!("{stacks} stacks were chosen, at most {max} are allowed in one sweep; set `totalLimit` or choose fewer");
        require(stacks <= max, Refusal::MaxStacks, &what)
    }

    /// Checks whether a stack of that name may be torn down. To allow or deny a stack is to allow or deny its nested stacks, too.
    pub fn check_stack(&self, stack: &str) -> Result<()> {
        if let Some(denied) = matching(&self.deny, stack) {
            return Err(denied_stack(stack, denied));
        }
        if self.allows(stack) { Ok(()) } else { Err(self.not_allowed(stack)) }
    }

    fn allows(&self, stack: &str) -> bool {
        names(&self.allow, stack) || self.is_preview(stack)
    }

    fn allows_deleting_retained(&self, stack: &str) -> bool {
        names(&self.delete_retained, stack) || self.is_preview(stack)
    }

    pub(crate) fn is_preview(&self, stack: &str) -> bool {
        self.previews.iter().any(|owned| !owned.patterns.numbers(stack).is_empty())
    }

    /// Returns the refusal by `AllowStacks`, with a value of that parameter that would allow the stack.
    fn not_allowed(&self, stack: &str) -> RunError {
        let refusal = refused(Refusal::AllowStacks, &format!("{} is not among the stacks that may be torn down", shown(stack)));
        if !is_stack_name(stack) {
            return refusal;
        }
        allowed_by(refusal, Refusal::AllowStacks, with_allowed(&self.allowed_stacks, root_of(stack)))
    }

    /// Checks the options that Ebb's administrator denies, or allows only for some stacks with their nested stacks.
    pub fn check_options(&self, stack: &str, options: &Options) -> Result<()> {
        self.check_denied_options(options)?;
        if options.delete_retained { self.check_deleting_retained(stack) } else { Ok(()) }
    }

    /// Refuses `deleteRetained` for a stack that no parameter names for it.
    fn check_deleting_retained(&self, stack: &str) -> Result<()> {
        if self.allows_deleting_retained(stack) {
            return Ok(());
        }
        let what = format!("{} is not among the stacks for which a request may set `deleteRetained`", shown(stack));
        let refusal =
            refused(Refusal::AllowDeleteRetained, &what).or_choose(denied_options::without([denied_options::DELETE_RETAINED]));
        Err(allowed_by(refusal, Refusal::AllowDeleteRetained, with_allowed(&self.delete_retained_patterns, root_of(stack))))
    }

    /// Returns the parameter for which no request may delete what this stack has retained, or `None` if a request may.
    pub(crate) fn forbids_deleting_retained(&self, stack: &str) -> Option<Refusal> {
        if names(&self.deny, stack) {
            return Some(Refusal::DenyStacks);
        }
        (!self.allows_deleting_retained(stack)).then_some(Refusal::AllowDeleteRetained)
    }

    /// The same guardrails, if the parameter `AllowDeleteRetained` named every stack. For a dry run that asks what would change.
    pub fn allowing_delete_retained(&self) -> Guardrails {
        Guardrails { delete_retained: glob::exact(&["*".to_owned()]).unwrap_or_default(), ..self.clone() }
    }

    /// Refuses a resource whose type `DenyTypes` matches, or that has a protecting tag.
    pub fn check_row(&self, row: &Row) -> Result<()> {
        if !self.denies_type(&row.resource_type) {
            return self.check_tags(row);
        }
        Err(denied_type(&shown(&row.logical_id), &row.resource_type))
    }

    /// Refuses a resource that has a protecting tag.
    pub(crate) fn check_tags(&self, row: &Row) -> Result<()> {
        self.protect_tags.on(row).map_or(Ok(()), |tag| Err(tagged(&shown(&row.logical_id), &tag)))
    }

    pub fn denies_type(&self, resource_type: &str) -> bool {
        self.deny_types.is_match(resource_type)
    }

    /// The bucket that the request names, or the installation's own. A request for another account does not use the
    /// installation's own bucket.
    pub fn bucket<'a>(&'a self, named: Option<&'a str>, target: Option<&Target>) -> Option<&'a str> {
        if target.is_some() {
            return named;
        }
        named.or(self.default_bucket.as_deref())
    }

    /// The installation's own resources, which a run must not delete. The run works on `bucket` and assumes `target_role`.
    pub fn self_protection<'a>(&'a self, bucket: &'a str, target_role: Option<&'a str>) -> SelfProtection<'a> {
        SelfProtection {
            app: &self.app,
            bucket,
            code_bucket: self.code_bucket.as_deref(),
            topics: &self.topics,
            state_key: None,
            target_role,
        }
    }
}

type ReadGlobs = fn(&[String]) -> Result<GlobSet, globset::Error>;

/// Whether a pattern matches the stack, or one in which it is nested.
fn names(patterns: &GlobSet, stack: &str) -> bool {
    matching(patterns, stack).is_some()
}

/// The outermost of the stack and its parents that a pattern matches.
fn matching<'a>(patterns: &GlobSet, stack: &'a str) -> Option<&'a str> {
    nesting::stacks_around(stack).chain([stack]).find(|name| patterns.is_match(name))
}

/// Returns the refusal by `parameter`, with the text `what`, unless the condition `holds`.
fn require(holds: bool, parameter: Refusal, what: &str) -> Result<()> {
    if holds { Ok(()) } else { Err(refused(parameter, what)) }
}

/// Builds the refusal by a guardrail: it has the name of its parameter, and says that Ebb's administrator changes that.
fn refused(parameter: Refusal, what: &str) -> RunError {
    let message = format!("{parameter}: {what}. Ebb's administrator changes this with the parameter {parameter}");
    parameter.because(message)
}

/// Builds the refusal by `DenyStacks`. `denied` is the name that matches: the stack's own, or that of a stack around it.
fn denied_stack(stack: &str, denied: &str) -> RunError {
    let parent = if stack == denied { String::new() } else { format!(" is nested in {}, which", shown(denied)) };
    refused(Refusal::DenyStacks, &format!("{}{parent} is never torn down", shown(stack)))
}

/// Returns the `allowed` patterns and `pattern`, joined with commas.
/// A new value of `AllowStacks` replaces the old one, so it has to repeat the `allowed` patterns.
pub fn with_allowed(allowed: &[String], pattern: &str) -> String {
    [allowed, &[pattern.to_owned()]].concat().join(",")
}

/// Builds the refusal by `MaxResources`.
fn too_many(resources: usize, max: usize) -> RunError {
    refused(Refusal::MaxResources, &format!("the stack has {resources} resources, at most {max} are allowed"))
}

/// Builds the refusal by `DenyTypes` for a resource of this type.
fn denied_type(resource: &str, resource_type: &str) -> RunError {
    let what = format!("{resource} is of the type {}, and stacks with that type are never torn down", shown(resource_type));
    refused(Refusal::DenyTypes, &what)
}

/// Builds the refusal of a stack whose resource has a protecting tag.
fn tagged(resource: &str, tag: &str) -> RunError {
    let message = "which protects the stack. To tear it down, deploy the stack without the tag";
    Refusal::ProtectTag.because(format!("ProtectTag: {resource} has the tag {}, {message}", shown(tag)))
}

/// Builds the refusal of a request without `target` that the account `sender` has sent to Ebb's account `home`.
fn without_target(stack: &str, sender: &str, home: &str) -> RunError {
    let (stack, sender, home) = (shown(stack), shown(sender), shown(home));
    Refusal::TargetMissing.because(format!(
        "`target` is missing. Without it, the request means the stack {stack} in Ebb's own account {home}, and not in account \
         {sender}, which sent the event. Add \"target\": {{\"roleArn\": \"<ARN of the target role in account {sender}>\"}}"
    ))
}

/// Makes a text safe to show in a message, and shortens it.
fn shown(text: &str) -> String {
    text::brief(text, 255)
}

/// Builds the error for an environment variable that is missing or not valid.
fn bad(variable: &str, what: impl fmt::Display) -> RunError {
    RunResult::Error.because(format!("the variable {variable} {what}"))
}

#[cfg(test)]
mod tests {
    use ebb_model::Layout;
    use ebb_model::cdkd::state::samples;
    use serde_json::json;

    use super::*;

    pub(super) fn guardrails(vars: &[(&str, &str)]) -> Result<Guardrails, RunError> {
        let value = |name: &str| vars.iter().find(|(n, _)| *n == name).map(|(_, v)| (*v).to_owned());
        Guardrails::from_vars(|name| if name == "EBB_APP" { value(name).or(Some("ebb".into())) } else { value(name) })
    }

    const HOME: &str = "123456789012";

    fn request(stack: &str, role: Option<&str>) -> Request {
        let mut request = json!({"stack": stack, "confirm": stack});
        if let Some(role) = role {
            request["target"] = json!({"roleArn": role});
        }
        Request::parse(&request.to_string()).unwrap()
    }

    #[track_caller]
    fn names_its_parameter(result: Result<(), RunError>, parameter: &str) {
        let run_error = result.expect_err(parameter);
        assert_eq!(run_error.run_result, RunResult::Refused);
        assert!(run_error.message.starts_with(&format!("{parameter}: ")), "{}", run_error.message);
        assert!(run_error.message.ends_with(&format!("parameter {parameter}")), "{}", run_error.message);
    }

    #[test]
    fn without_variables_every_stack_is_allowed_and_no_target() {
        let guardrails = guardrails(&[]).unwrap();
        assert_eq!((guardrails.default_bucket.as_deref(), guardrails.default_prefix.as_str()), (None, "cdkd"));
        assert_eq!((guardrails.paused, guardrails.max_resources, guardrails.protect_tag.as_str()), (false, 1000, "ebb:protect"));
        guardrails.check_request(&request("Any", None), HOME).unwrap();
        names_its_parameter(
            guardrails.check_request(&request("Any", Some("arn:aws:iam::123456789012:role/ebb-target")), HOME),
            "AllowedTargetRoles",
        );
    }

    #[test]
    fn previews_allows_exactly_its_stacks_with_their_retained_data_and_deny_stacks_wins() {
        let variables = [("EBB_ALLOW_STACKS", "Dev"), ("EBB_PREVIEWS", "Shop-pr-{number}-*"), ("EBB_DENY_STACKS", "*-Live")];
        let (guardrails, retained) = (guardrails(&variables).unwrap(), Options { delete_retained: true, ..Options::default() });
        for stack in ["Shop-pr-42-Api", "Shop-pr-42-Api~Child"] {
            guardrails.check_stack(stack).unwrap();
            guardrails.check_options(stack, &retained).unwrap();
            assert_eq!(guardrails.forbids_deleting_retained(stack), None);
            assert_eq!(guardrails.forbidden_options(stack), [""; 0]);
        }
        for stack in ["Shop-pr-main-Api", "Shop-pr-042-Api", "Shop-pr-42", "shop-pr-42-Api", "Prod~Shop-pr-42-Api"] {
            names_its_parameter(guardrails.check_stack(stack), "AllowStacks");
            assert_eq!(guardrails.forbids_deleting_retained(stack), Some(Refusal::AllowDeleteRetained));
        }
        guardrails.check_stack("Dev").unwrap();
        names_its_parameter(guardrails.check_options("Dev", &retained), "AllowDeleteRetained");
        names_its_parameter(guardrails.check_stack("Shop-pr-42-Live"), "DenyStacks");
    }

    #[test]
    fn previews_takes_the_values_that_the_template_takes() {
        let cases: serde_json::Value = serde_json::from_str(include_str!("../../../../tests/preview-patterns.json")).unwrap();
        for (kind, is_valid) in [("valid", true), ("wrong", false)] {
            for value in cases[kind].as_array().unwrap().iter().map(|value| value.as_str().unwrap()) {
                assert_eq!(guardrails(&[("EBB_PREVIEWS", value)]).is_ok(), is_valid, "{value}");
            }
        }
    }

    #[test]
    fn the_refusal_of_a_nested_stack_names_the_parent_that_is_denied() {
        let guardrails = guardrails(&[("EBB_DENY_STACKS", "Prod,Shop~Db")]).unwrap();
        for (stack, start) in [
            ("Prod~Db", "DenyStacks: Prod~Db is nested in Prod, which is never torn down."),
            ("Shop~Db", "DenyStacks: Shop~Db is never torn down."),
        ] {
            let message = guardrails.check_stack(stack).unwrap_err().message;
            assert!(message.starts_with(start), "{message}");
        }
    }

    #[test]
    fn a_bad_value_names_its_variable() {
        for (variable, value) in [
            ("EBB_APP", ""),
            ("EBB_STATE_BUCKET", "Not A Bucket"),
            ("EBB_PREFIX", "ebb/x"),
            ("EBB_PAUSED", "yes"),
            ("EBB_MAX_RESOURCES", "0"),
            ("EBB_MAX_RESOURCES", "-1"),
            ("EBB_MAX_RESOURCES", "many"),
            ("EBB_ALLOW_STACKS", "a,{b"),
            ("EBB_DENY_STACKS", "[z-a]"),
            ("EBB_ALLOWED_TARGET_ROLES", "arn:["),
            ("EBB_MAX_STACKS", "0"),
            ("EBB_DENY_TYPES", "AWS::RDS::{"),
            ("EBB_ALLOWED_REGIONS", "us-west-2,Oregon"),
            ("EBB_TRUSTED_REQUESTERS", "12345"),
            ("EBB_DENY_OPTIONS", "deleteData,deleteAll"),
        ] {
            let run_error = guardrails(&[(variable, value)]).expect_err(variable);
            assert_eq!(run_error.run_result, RunResult::Error);
            assert!(run_error.message.contains(variable), "{}", run_error.message);
        }
        assert_eq!(guardrails(&[("EBB_PREFIX", "")]).unwrap().default_prefix, "", "an empty prefix is valid");
    }

    #[test]
    fn stacks_are_allowed_and_denied_by_glob_and_deny_wins() {
        let guardrails = guardrails(&[("EBB_ALLOW_STACKS", "Dev*, Preview-?"), ("EBB_DENY_STACKS", "*Prod*,DevShared")]).unwrap();
        for allowed in ["Dev", "DevOrders", "Preview-7", "DevOrders~Search1"] {
            guardrails.check_stack(allowed).expect(allowed);
        }
        for absent in ["Orders", "dev", "Preview-77", "Preview-"] {
            names_its_parameter(guardrails.check_request(&request(absent, None), HOME), "AllowStacks");
        }
        // A rule for a stack holds for its nested stacks, too, and in upper and lower case.
        for denied in ["DevProd", "Devprod", "DevPROD-1", "DevShared", "DevShared~Search1", "DevShared~A~B", "DevX~Prod1"] {
            names_its_parameter(guardrails.check_request(&request(denied, None), HOME), "DenyStacks");
        }
    }

    #[test]
    fn an_empty_list_of_allowed_stacks_allows_none() {
        names_its_parameter(guardrails(&[("EBB_ALLOW_STACKS", "")]).unwrap().check_stack("Dev"), "AllowStacks");
    }

    #[test]
    fn a_paused_app_refuses_even_a_dry_run() {
        let guardrails = guardrails(&[("EBB_PAUSED", "true")]).unwrap();
        names_its_parameter(guardrails.check_request(&Request::parse(r#"{"stack":"A","dryRun":true}"#).unwrap(), HOME), "Paused");
    }

    #[test]
    fn a_role_must_match_the_allowed_ones() {
        let guardrails =
            guardrails(&[("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target, arn:aws:iam::210987654321:role/t-*")])
                .unwrap();
        for role in ["arn:aws:iam::123456789012:role/ebb-target", "arn:aws:iam::210987654321:role/t-x"] {
            guardrails.check_request(&request("A", Some(role)), HOME).expect(role);
        }
        for role in [
            "arn:aws:iam::123456789012:role/ebb-target2",
            "arn:aws:iam::123456789012:role/t-x",
            "arn:aws:iam::210987654321:role/t-x/admin",
            "arn:aws:iam::210987654321:role/x/ebb-target",
        ] {
            names_its_parameter(guardrails.check_request(&request("A", Some(role)), HOME), "AllowedTargetRoles");
        }
    }

    /// The first state is that of the stack, and the second that of a nested one.
    fn check(guardrails: &Guardrails, states: &[&ebb_model::StateDoc]) -> Result<()> {
        let tree = Vec::from_iter(["S", "S~Child"].into_iter().zip(states.iter().copied()));
        guardrails.check_tree(&ebb_model::StackRef { stack: "S".into(), region: "us-east-1".into() }, &tree, true)
    }

    #[test]
    fn the_number_of_resources_includes_nested_stacks() {
        let parent = samples::doc(samples::NESTED_PARENT, Layout::Regional);
        let child = samples::doc(samples::NESTED_CHILD, Layout::Regional);
        check(&guardrails(&[("EBB_MAX_RESOURCES", "8")]).unwrap(), &[&parent, &child]).unwrap();
        let seven = guardrails(&[("EBB_MAX_RESOURCES", "7")]).unwrap();
        check(&seven, &[&parent]).unwrap();
        names_its_parameter(check(&seven, &[&parent, &child]), "MaxResources");
    }

    #[test]
    fn a_stack_in_a_region_that_is_not_allowed_is_refused() {
        let guardrails = guardrails(&[("EBB_ALLOWED_REGIONS", "us-west-2, eu-west-1")]).unwrap();
        guardrails.check_region("eu-west-1").unwrap();
        names_its_parameter(guardrails.check_region("us-east-1"), "AllowedRegions");
        let request = Request::parse(r#"{"stack": "A", "region": "us-east-1", "confirm": "A"}"#).unwrap();
        names_its_parameter(guardrails.check_request(&request, HOME), "AllowedRegions");
        self::guardrails(&[]).unwrap().check_region("anywhere").unwrap();
    }

    #[test]
    fn a_denied_type_in_a_nested_stack_counts_too() {
        let guardrails = guardrails(&[("EBB_DENY_TYPES", "AWS::RDS::*,AWS::SQS::Queue")]).unwrap();
        let child = samples::doc(samples::NESTED_CHILD, Layout::Regional);
        let with = |resource_type: &str| {
            samples::changed(samples::EXPORTER, |state| state["resources"]["Bus0A"]["resourceType"] = json!(resource_type))
        };
        check(&guardrails, &[&with("AWS::RDSX::Thing")]).unwrap();
        names_its_parameter(check(&guardrails, &[&with("AWS::RDS::DBCluster")]), "DenyTypes");
        names_its_parameter(check(&guardrails, &[&child, &with("AWS::SQS::Queue")]), "DenyTypes");
    }

    /// EventBridge reports which account sent an event.
    #[test]
    fn an_account_may_target_others_by_events_only_if_it_is_trusted() {
        const OTHER: &str = "210987654321";
        let role = |account: &str| format!("arn:aws:iam::{account}:role/ebb-target");
        let asks = |requester: &str, target: Option<&str>| {
            let role = target.map(role);
            Request { requested_by: Some(requester.into()), ..request("A", role.as_deref()) }
        };
        let vars = [("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target")];
        let guardrails = guardrails(&vars).unwrap();
        guardrails.check_request(&asks(OTHER, Some(OTHER)), HOME).unwrap();
        guardrails.check_request(&asks(HOME, None), HOME).unwrap();
        for (requester, target) in [(OTHER, Some(HOME)), (HOME, Some(OTHER))] {
            names_its_parameter(guardrails.check_request(&asks(requester, target), HOME), "TrustedRequesters");
        }
        let message = guardrails.check_request(&asks(OTHER, None), HOME).unwrap_err().message;
        assert!(message.starts_with("`target` is missing") && !message.contains("TrustedRequesters"), "{message}");
        let trusting = self::guardrails(&[vars[0], ("EBB_TRUSTED_REQUESTERS", OTHER)]).unwrap();
        trusting.check_request(&asks(OTHER, None), HOME).unwrap();
        names_its_parameter(trusting.check_request(&asks(HOME, Some(OTHER)), HOME), "TrustedRequesters");
    }

    #[test]
    fn no_setting_allows_a_sweep_more_than_the_largest_number_of_stacks() {
        let guardrails = guardrails(&[("EBB_MAX_STACKS", "3")]).unwrap();
        guardrails.check_sweep(3).unwrap();
        names_its_parameter(guardrails.check_sweep(4), "MaxStacks");
        assert_eq!(self::guardrails(&[("EBB_MAX_STACKS", "9999")]).unwrap().max_stacks, MAX_STACKS);
    }

    /// The installation's own bucket holds the states of the installation's account only.
    #[test]
    fn a_request_for_another_account_does_not_use_the_apps_own_bucket() {
        let guardrails = guardrails(&[("EBB_STATE_BUCKET", "states-of-home")]).unwrap();
        let target = request("A", Some("arn:aws:iam::210987654321:role/t")).target;
        assert_eq!(guardrails.bucket(None, None), Some("states-of-home"));
        assert_eq!(guardrails.bucket(None, target.as_ref()), None);
        assert_eq!(guardrails.bucket(Some("named"), target.as_ref()), Some("named"));
    }

    #[test]
    fn a_protecting_tag_on_any_resource_protects_the_stack() {
        let guardrails = guardrails(&[]).unwrap();
        let with = |property: &str, tags: serde_json::Value| {
            samples::changed(samples::EXPORTER, |state| state["resources"]["Bus0A"]["properties"][property] = tags)
        };
        for (property, tags) in [
            ("Tags", json!([{"Key": "a", "Value": "b"}, {"Key": "ebb:protect", "Value": "true"}])),
            ("Tags", json!({"ebb:protect": "true"})),
            ("Tags", json!([{"Key": "ebb:protect", "Value": true, "PropagateAtLaunch": false}])),
            ("tags", json!([{"key": "ebb:protect", "value": "yes"}])),
            ("UserPoolTags", json!({"ebb:protect": "***"})),
            ("HostedZoneTags", json!([{"Key": "ebb:protect"}])),
        ] {
            let state = with(property, tags);
            let run_error = check(&guardrails, &[&state]).expect_err(property);
            assert!(run_error.message.starts_with("ProtectTag: Bus0A has the tag ebb:protect"), "{}", run_error.message);
        }
        for (property, tags) in [
            ("Tags", json!([{"Key": "ebb:protect", "Value": "false"}])),
            ("Tags", json!({"ebb:protect": false})),
            ("Tags", json!([{"Key": "other", "Value": "ebb:protect"}, "ebb:protect", 7])),
            ("Name", json!({"ebb:protect": "true"})),
        ] {
            check(&guardrails, &[&with(property, tags)]).unwrap();
        }
    }
}
