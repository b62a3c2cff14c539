//! States facts about AWS's resource types: how each is deleted, how long that takes, what its errors mean, and what is deleted
//! before it. It has only data. How a provider deletes a type is in `ebb-providers`, under the same name.
//!
//! | folder or file | what it has |
//! | --- | --- |
//! | `services` | the entries of the types, in one file for each AWS service |
//! | `registry` | what AWS publishes about a type: its identifier, rights and protection |
//! | `parts`, `holds`, `network` | which resources are parts, keys or data stores, and which hold others or use a network |
//! | `containers`, `helpers` | what Ebb empties before a delete, and CDK's custom resources that serve one other resource |
//! | `copies` | the types of final snapshots and automated backups |
//! | `delete_options` | the properties that steer a delete |
//! | `refusals` | the records with which Ebb does not send a resource to Cloud Control |
//! | `lasting` | the types that `deleteRetained` never deletes |
//! | `never_read` | the types about whose existence Ebb cannot ask AWS |
//! | `unique_ids` | the attributes that tell a resource from a later one with the same name |
//! | `way_out` | what helps after a delete has failed |
//! | `rights`, `extended_rights` | the IAM actions of the worker and the delete roles, and which need `ExtendedRights` |
//! | `page`, `bin` | the page of supported types, and the program of `make types` |
//! | `released` | the test that a released type keeps its method and its delete role |
//!
//! Cloud Control deletes a type within seconds. If something else is true for a type, the file of its service has an entry.
//!
//! ```
//! let queue = ebb_catalog::find("AWS::SQS::Queue");
//! assert_eq!(queue.method, ebb_catalog::Method::Provider);
//! assert_eq!(ebb_catalog::find("AWS::Some::Thing").method, ebb_catalog::Method::CloudControl);
//! ```

pub mod containers;
pub mod copies;
pub mod delete_options;
pub mod extended_rights;
pub mod helpers;
pub mod holds;
mod lasting;
pub mod network;
mod never_read;
pub mod page;
pub mod parts;
pub mod refusals;
pub mod registry;
pub mod rights;
mod services;
pub mod unique_ids;
pub mod way_out;

use std::collections::HashMap;
use std::sync::LazyLock;

pub use lasting::{is_account_setting, is_retained_by_default};
pub use never_read::is_never_read;
use serde_json::{Map, Value};
pub use way_out::WayOut;

/// The CloudFormation stack that answers `cfn-signal` for a stack of cdkd. No template has this type.
pub const SIGNAL_RECEIVER: &str = "Cdkd::SignalReceiver";
/// A request to Cloud Control whose end a failed deployment has not seen. No template has this type.
pub const PENDING_CREATE: &str = "Cdkd::PendingCreate";
/// CDK's module `aws-eks` makes a cluster with this custom resource.
pub const CDK_EKS_CLUSTER: &str = "Custom::AWSCDK-EKS-Cluster";

/// Seconds.
pub const MINUTE: u32 = 60;
/// Seconds.
pub const HOUR: u32 = 60 * MINUTE;

/// Errors of calls that AWS did not accept because too many are made. `LimitExceeded` (IAM) is a quota and not among them.
pub const THROTTLES: &[&str] = &[
    "BandwidthLimitExceeded",
    "EC2ThrottledException",
    "LimitExceededException",
    "PriorRequestNotComplete",
    "ProvisionedThroughputExceededException",
    "RequestLimitExceeded",
    "RequestThrottled",
    "RequestThrottledException",
    "SlowDown",
    "ThrottledException",
    "Throttling",
    "ThrottlingException",
    "TooManyRequestsException",
    "TransactionInProgressException",
];

/// An error of AWS: `CODE`, `CODE~text`, or `~text` for any code. The text is a part of the message, in upper or lower case.
pub type Match = &'static str;

/// An error that Ebb retries: which one, seconds until the next try, and seconds from its first appearance until it is final.
pub type Retry = (Match, u32, u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    /// A function of `ebb-providers` calls the type's own service.
    Provider,
    /// Cloud Control runs the delete handler of the CloudFormation registry.
    CloudControl,
    /// The function or topic that created the resource deletes it.
    CustomResource,
    /// Nothing in AWS is deleted: only the state has it.
    RecordOnly,
    /// The stack's own resources are deleted.
    NestedStack,
}

/// What is checked before the run deletes anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guard {
    /// Deletion protection, unless the request removes it.
    DeletionProtection,
    /// Data in it that only a request with `deleteData` deletes.
    Data,
    /// Things in it with which AWS refuses its delete, and which `deleteData` alone does not remove.
    Contents,
}

/// A property that Ebb sets through Cloud Control after a delete has failed, so that the next one succeeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    pub error: Match,
    pub property: &'static str,
    pub value: &'static str,
    /// The IAM action that the update handler needs for it.
    pub action: &'static str,
    /// What the report says after the delete.
    pub note: &'static str,
}

/// What a resource is a part of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Whole {
    pub resource_type: &'static str,
    /// The property of the part that names it.
    pub property: &'static str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Snapshot {
    /// The delete call takes it; Cloud Control has no parameter for it.
    WithDelete,
    /// The provider takes it, then deletes.
    BeforeDelete,
}

/// How a resource names the ones that must be deleted after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum By {
    /// By their ids in this property. Without the property it may belong to any of them.
    Property(&'static str),
    /// By their ids in this property. Without the property it belongs to none of them.
    OptionalProperty(&'static str),
    SameVpc,
    /// By their ids anywhere in its properties.
    AnyProperty,
}

/// What the recorded physical id means. With it, Ebb tells whether two stacks record the same resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PhysicalId {
    /// The resource, together with the other fields of the registry's identifier.
    Unique,
    /// The resource, together with these properties.
    UniqueWith(&'static [&'static str]),
    /// The resource that it belongs to.
    OfParent,
    /// The name of an inline policy in each resource that [`registry::Setting::of`] names.
    PolicyName,
    /// One of these resources. Each of them has only one policy.
    PolicyHolder,
    /// Nothing, because it is made up. The resource adds each item of the property `list` to what the property `of` names.
    Members { of: &'static str, list: &'static str },
    /// The stack owns no resource.
    Nothing,
}

/// An account's quota: so many deletes can begin within so many seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimit {
    /// Types with the same key share the quota.
    pub key: &'static str,
    pub deletes: usize,
    /// Seconds.
    pub seconds: u32,
}

/// How long a delete takes, in seconds. Estimates for small resources.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Times {
    /// Half of the deletes no longer block other deletes after that time.
    pub p50: u32,
    /// Nine in ten no longer do.
    pub p90: u32,
    /// A delete that is not complete has failed.
    pub timeout: u32,
}

/// Resources of a type that take longer or shorter than the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Variant {
    property: &'static str,
    /// Without a value, the property only has to exist.
    value: Option<&'static str>,
    times: Times,
}

/// A type that is deleted later, and how the properties name its resources.
pub type Before = (&'static str, &'static [By]);

/// Each line has a field of [`Type`] and its default. A method that only sets this field can follow.
macro_rules! fields {
    ($($(#[$doc:meta])* $field:ident: $type:ty = $default:expr $(, $set:ident($($argument:tt)*) => $value:expr)?;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct Type {
            /// `AWS::Service::Type`; empty for a type without an entry.
            pub name: &'static str,
            $($(#[$doc])* pub $field: $type,)*
        }

        impl Type {
            /// Returns the entry of a type that Cloud Control deletes within seconds, with every field at its default.
            pub const fn new(name: &'static str) -> Self {
                Type { name, $($field: $default),* }
            }

            $($(pub const fn $set(self, $($argument)*) -> Self {
                Type { $field: $value, ..self }
            })?)*
        }
    };
}

fields! {
    /// Who deletes it.
    method: Method = Method::CloudControl;
    /// Cloud Control never stands in for the provider, because it cannot delete the type or deletes something else. For other
    /// types it deletes a resource that it created, if the provider cannot read the record.
    always_by_provider: bool = false, always() => true;
    /// IAM actions that the provider calls. For a type that Cloud Control deletes: those that check it or empty it.
    actions: &'static [&'static str] = &[], calls(list: &'static [&'static str]) => list;
    /// How long its delete takes; see [`Type::times_of`].
    times: Times = Times { p50: 3, p90: 8, timeout: 30 * MINUTE };
    variant: Option<Variant> = None;
    physical_id: PhysicalId = PhysicalId::Unique, physical_id(meaning: PhysicalId) => meaning;
    /// Another type that can record the same resource.
    same_as: Option<&'static str> = None, same_as(name: &'static str) => Some(name);
    /// What is checked before the run deletes anything.
    guard: Option<Guard> = None, guard(guard: Guard) => Some(guard);
    /// Its blockers are checked with every request: `ebb-providers` asks what blocks it.
    has_blockers: bool = false, has_blockers() => true;
    /// The same for other resources that use it. Ebb never removes such a blocker, and does not list it as a leftover.
    has_holders: bool = false, has_holders() => true;
    /// Its check reads a list that the checks of other resources need, too.
    shares_reads: bool = false, shares_reads() => true;
    /// It stores data, but has neither a guard nor a snapshot; see [`can_hold_data`].
    holds_data: bool = false, holds_data() => true;
    /// Whether its provider can compare a resource with its record; see [`is_compared`].
    compared: bool = false, compared() => true;
    /// Seconds by which its creation time can follow the call that created it, because AWS sets it when the resource is ready.
    dated_late: u32 = 0, dated_late(seconds: u32) => seconds;
    /// How its final snapshot is taken; without it a `Snapshot` policy is refused.
    snapshot: Option<Snapshot> = None, snapshot(snapshot: Snapshot) => Some(snapshot);
    /// The quota of RDS against which its final snapshot counts, by its name in `DescribeAccountAttributes`.
    snapshot_quota: Option<&'static str> = None, snapshot_quota(name: &'static str) => Some(name);
    /// A resource without a `DeletionPolicy` has `Snapshot`, as in CloudFormation.
    snapshot_by_default: bool = false, snapshot_by_default() => true;
    /// Errors that say that it does not exist.
    gone: &'static [Match] = &[], gone(list: &'static [Match]) => list;
    /// Cloud Control can still read it when there is nothing to delete, so a read does not refute the delete's "not found".
    read_when_gone: bool = false, read_when_gone() => true;
    /// Errors that Ebb retries.
    retry: &'static [Retry] = &[], retry(list: &'static [Retry]) => list;
    /// Errors that Ebb retries until other resources no longer use it.
    in_use: &'static [Retry] = &[], in_use(list: &'static [Retry]) => list;
    /// Errors that are final, although Ebb retries them for most services.
    fatal: &'static [Match] = &[], fatal(list: &'static [Match]) => list;
    /// Errors whose way out is not that of their list.
    ways_out: &'static [way_out::Rule] = &[], ways_out(list: &'static [way_out::Rule]) => list;
    /// Errors that say that it is protected against deletion.
    protected: &'static [Match] = &[], protected(list: &'static [Match]) => list;
    change: Option<Change> = None, change_and_retry(change: Change) => Some(change);
    /// How many deletes may begin at once.
    rate_limit: Option<RateLimit> = None;
    /// Types that its delete deletes with it, or that it must not contain any more.
    contains: &'static [&'static str] = &[], contains(list: &'static [&'static str]) => list;
    /// Types that belong to it and without which it does not work. They stay if a guard stops its delete.
    members: &'static [&'static str] = &[], members(list: &'static [&'static str]) => list;
    /// What it is a part of. Its delete may change that only if the run deletes it, too.
    whole: Option<Whole> = None,
        within(resource_type: &'static str, property: &'static str) => Some(Whole { resource_type, property });
    /// Resources that stay need it, although AWS deletes it while they use it.
    needed_while_used: bool = false, needed_while_used() => true;
    /// Types that are deleted after it, and how it names them.
    before: &'static [Before] = &[], before(list: &'static [Before]) => list;
    /// What is special about its delete, for the docs.
    note: &'static str = "", note(text: &'static str) => text;
}

impl Type {
    /// Declares that a provider deletes the type with calls of these IAM actions, in a second or two.
    pub const fn provider(self, actions: &'static [&'static str]) -> Self {
        Type { method: Method::Provider, actions, ..self }.duration(1, 2)
    }

    /// Sets the method of a type that neither a provider nor Cloud Control deletes, and its duration to zero.
    pub(crate) const fn method(self, method: Method) -> Self {
        Type { method, ..self }.duration(0, 0)
    }

    /// Sets the seconds until half of the deletes, and until nine in ten, no longer block others.
    pub(crate) const fn duration(self, p50: u32, p90: u32) -> Self {
        Type { times: Times { p50, p90, ..self.times }, ..self }
    }

    /// Sets the seconds after which the delete has failed.
    pub(crate) const fn timeout(self, timeout: u32) -> Self {
        Type { times: Times { timeout, ..self.times }, ..self }
    }

    /// Sets another duration and timeout for resources with that property, or with that value of it.
    pub(crate) const fn variant(
        self,
        property: &'static str,
        value: Option<&'static str>,
        p50: u32,
        p90: u32,
        timeout: u32,
    ) -> Self {
        Type { variant: Some(Variant { property, value, times: Times { p50, p90, timeout } }), ..self }
    }

    /// Sets an account's quota: `deletes` of all types with this key begin within `seconds`.
    pub(crate) const fn rate_limit(self, key: &'static str, deletes: usize, seconds: u32) -> Self {
        Type { rate_limit: Some(RateLimit { key, deletes, seconds }), ..self }
    }

    /// Whether all its blockers are other resources that use it.
    pub fn has_only_holders(&self) -> bool {
        self.has_holders && !self.has_blockers
    }

    /// How long the delete of a resource with these recorded properties takes.
    pub fn times_of(&self, properties: &Map<String, Value>) -> Times {
        let fits = |variant: &Variant| match (properties.get(variant.property), variant.value) {
            (Some(_), None) => true,
            (Some(recorded), Some(value)) => recorded == value,
            (None, _) => false,
        };
        self.variant.filter(fits).map_or(self.times, |variant| variant.times)
    }

    /// The retry rules in the order in which they are tried, and whether the error means that it is in use: a rule with a text
    /// comes before one for every message.
    pub fn retries(&self) -> impl Iterator<Item = (Retry, bool)> {
        let rules = || self.retry.iter().map(|&rule| (rule, false)).chain(self.in_use.iter().map(|&rule| (rule, true)));
        let has_text = |((error, ..), _): &(Retry, bool)| error.contains('~');
        rules().filter(has_text).chain(rules().filter(move |rule| !has_text(rule)))
    }
}

/// Returns what Ebb knows about a type.
/// Every custom resource is a `Custom::*`. A type without an entry gets the defaults, and an empty name.
pub fn find(name: &str) -> &'static Type {
    static BY_NAME: LazyLock<HashMap<&str, &Type>> = LazyLock::new(|| all().map(|entry| (entry.name, entry)).collect());
    static DEFAULT: Type = Type::new("");
    BY_NAME.get(if is_custom_resource(name) { "Custom::*" } else { name }).copied().unwrap_or(&DEFAULT)
}

/// Whether `ebb-providers` asks what blocks a resource of the type, with every request.
pub fn has_blockers(name: &str) -> bool {
    find(name).has_blockers || find(name).has_holders || name == CDK_EKS_CLUSTER
}

pub fn is_custom_resource(name: &str) -> bool {
    name.starts_with("Custom::") || name == "AWS::CloudFormation::CustomResource"
}

/// Whether its resources belong to no region. The names of buckets are unique in all regions.
pub fn is_global(name: &str) -> bool {
    let service = name.strip_prefix("AWS::").and_then(|rest| rest.split_once("::"));
    matches!(service, Some(("Budgets" | "CloudFront" | "GlobalAccelerator" | "IAM" | "Organizations" | "Route53" | "S3", _)))
}

pub fn is_kms_key(name: &str) -> bool {
    matches!(name, "AWS::KMS::Key" | "AWS::KMS::ReplicaKey")
}

/// Whether it is a custom resource of CDK that only sets or empties something in another resource, and leaves nothing behind.
pub fn is_cdk_helper(name: &str) -> bool {
    helpers::find(name).is_some_and(|helper| !helper.has_files)
}

/// For a policy, or a helper of a bucket: the properties that name the resources that it belongs to.
pub fn part_of(name: &str) -> Option<Vec<&'static str>> {
    match find(name).physical_id {
        PhysicalId::PolicyName | PhysicalId::PolicyHolder => Some(registry::setting(name)?.of),
        _ => (is_cdk_helper(name) && name.starts_with("Custom::S3")).then(|| vec!["BucketName"]),
    }
}

/// Returns every entry of the catalog. A type for which the defaults hold has none.
pub fn all() -> impl Iterator<Item = &'static Type> {
    services::ALL.iter().copied().flatten()
}

/// Whether a type is neither of AWS nor a custom resource. Its delete handler needs additional rights.
pub fn is_third_party(name: &str) -> bool {
    !name.starts_with("AWS::") && find(name).method == Method::CloudControl
}

/// Whether a type of AWS is newer than Ebb's registry. If Cloud Control has created a resource of it, additional rights allow its
/// delete, as for a third party's type, despite [`cannot_delete`].
pub fn is_unknown(name: &str) -> bool {
    name.starts_with("AWS::") && find(name).method == Method::CloudControl && registry::has_delete_handler(name).is_none()
}

/// Why Ebb cannot delete a type. `None` when it can, or when the type is a third party's.
pub fn cannot_delete(name: &str) -> Option<&'static str> {
    if find(name).method != Method::CloudControl || is_third_party(name) {
        return None;
    }
    match registry::has_delete_handler(name) {
        None => Some("this version of Ebb does not know the type"),
        Some(false) => Some("AWS has no delete handler for the type in Cloud Control"),
        Some(true) => None,
    }
}

/// Whether a resource of the type is compared with its record before its delete.
pub fn is_compared(name: &str) -> bool {
    find(name).compared || registry::is_compared(name)
}

/// Says whether the type has a deletion protection or a data guard, can have a final snapshot, or is marked as holding data.
pub fn can_hold_data(name: &str) -> bool {
    let known = find(name);
    known.guard.is_some_and(|guard| guard != Guard::Contents) || known.snapshot.is_some() || known.holds_data
}

/// Whether things are stored in it. Keys and secrets are data themselves, and some types only have a deletion protection.
pub fn has_contents(name: &str) -> bool {
    let is_only_protected = ["AWS::AppConfig::", "AWS::AutoScaling::", "AWS::ElasticLoadBalancingV2::"];
    can_hold_data(name) && !find(name).needed_while_used && !is_only_protected.iter().any(|service| name.starts_with(service))
}

/// Whether its delete destroys its contents without asking for `deleteData`, as in CloudFormation: a table, a database, a file system.
pub fn goes_with_contents(name: &str) -> bool {
    has_contents(name) && !matches!(find(name).guard, Some(Guard::Data | Guard::Contents))
}

/// Whether a resource of the type is checked before the run deletes anything.
pub fn has_preflight(name: &str) -> bool {
    find(name).guard.is_some() || registry::can_be_protected(name) || is_always_checked(name)
}

/// Whether its check can refuse a request that has both `removeProtection` and `deleteData`. For an unknown type or that of
/// another vendor, Ebb may have no rights.
pub fn is_always_checked(name: &str) -> bool {
    let can_refuse_by_record = delete_options::can_keep(name) || refusals::has_rule(name);
    find(name).guard == Some(Guard::Contents) || is_third_party(name) || is_unknown(name) || can_refuse_by_record
}

#[cfg(test)]
mod released;
#[cfg(test)]
mod tests;
