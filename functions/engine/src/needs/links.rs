//! Says what the references between the resources of one run mean. For example, a function names its role, its log group and a
//! table. The role and the log group are [`Link::RunsWith`], and the table is [`Link::Uses`]. The function's permission names the
//! function, so it is a [`Link::Setting`] of it.
//!
//! Each kind of link is found only when it is asked for, because most runs have few survivors.

use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};

use ebb_catalog::holds::{Named, held, is_holder};
use ebb_catalog::{Guard, is_custom_resource, is_kms_key, parts};
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::resource::holds_mask;
use ebb_model::cdkd::state::Origin;
use ebb_model::{Arn, Row, is_masked};

use super::{emptiers, network, statements};
use crate::graph::may_name;
use crate::references::{IdentifierIndex, Reference, Sense, TRUST_POLICY, says_where};
use crate::{Graph, Node};

pub(super) const ALIAS: &str = "AWS::KMS::Alias";
pub(crate) const SECRET: &str = "AWS::SecretsManager::Secret";
/// A resource of this type ties a secret to its database.
pub(crate) const ATTACHMENT: &str = "AWS::SecretsManager::SecretTargetAttachment";
const NOTIFICATIONS: &str = "Custom::S3BucketNotifications";

/// Says what another resource is to a survivor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Link {
    /// The survivor names this KMS key, also by an alias.
    Key,
    /// The survivor names this alias of a key.
    Alias,
    /// The survivor names this secret, or this attachment ties a secret to the survivor.
    Password,
    /// The survivor is a secret, and this is its policy or its rotation schedule.
    SecretPart,
    /// AWS does not delete this resource while the survivor uses it: a subnet, a security group or a parameter group.
    Network,
    /// The survivor is a database or a snapshot, and uses this option group of RDS.
    OptionGroup,
    /// AWS does not delete this data store while the survivor uses it, such as the cluster of a database instance.
    Store,
    /// The survivor is in this resource, which AWS deletes only with its contents.
    Container,
    /// This resource has the survivor's data, such as a table of a table bucket, or a knowledge base that takes its vectors with
    /// it.
    Contents,
    /// The survivor is a data store, and its stack has put this resource into it, such as a Glue table or a DNS record. What has
    /// the store's data is `Contents` instead.
    Item,
    /// AWS would delete the survivor with this resource, such as the API of a stage.
    Parent,
    /// The survivor runs with this function, role or log group.
    RunsWith,
    /// The survivor must not outlive this role. Without its role, the group of a user pool cannot be imported: cdkd would replace
    /// it, which removes its members. A protected user pool needs its SMS role to lose its protection.
    OwnRole,
    /// The survivor needs this resource in any other way.
    Uses,
    /// The survivor's policy gives access to this resource.
    Grants,
    /// The survivor's policy gives access to this data store.
    GrantedData,
    /// This resource is a policy, a permission or another value in the survivor.
    Setting,
    /// The survivor is a data store, and this policy of it denies someone access.
    Restriction,
    /// This resource configures the survivor, such as the client of a user pool or the auto scaling of a table.
    Configures,
    /// The survivor is a cluster, and this is one of its instances.
    Member,
    /// The handler of this custom resource could empty the survivor.
    MayEmpty,
    /// The handler of this custom resource could empty the survivor and has the rights to do so, and the template does not spell
    /// its delete out.
    Empties,
    /// The handler of this custom resource could change the survivor, which has nothing to empty.
    Handler,
    /// The survivor is a bucket, and this custom resource sets its notifications.
    Notifications,
    /// The survivor has replaced this resource in a deployment that did not end.
    OldCopy,
}

impl Link {
    pub(crate) const ALL: [Link; 25] = [
        Link::Key,
        Link::Alias,
        Link::Password,
        Link::SecretPart,
        Link::Network,
        Link::OptionGroup,
        Link::Store,
        Link::Container,
        Link::Contents,
        Link::Item,
        Link::Parent,
        Link::RunsWith,
        Link::OwnRole,
        Link::Uses,
        Link::Grants,
        Link::GrantedData,
        Link::Setting,
        Link::Restriction,
        Link::Configures,
        Link::Member,
        Link::MayEmpty,
        Link::Empties,
        Link::Handler,
        Link::Notifications,
        Link::OldCopy,
    ];

    /// Returns the links with which a resource of the type `own_type` can need one of the type `other`, apart from keys.
    pub(crate) fn possible(own_type: &str, other: &str) -> impl Iterator<Item = Link> {
        let links = [
            (Link::Password, other == SECRET),
            (Link::Network, is_holder(own_type) && held(other).is_some()),
            (Link::Container, is_content(own_type, other)),
            (Link::Parent, parts::deleted_with(own_type).is_some() && service(own_type) == service(other)),
            (Link::RunsWith, runs_with(other, "LoggingConfig")),
            (Link::Uses, true),
        ];
        links.into_iter().filter_map(|(link, is_possible)| is_possible.then_some(link))
    }

    /// Says whether `confirmResources` deletes the other resource, although it would stay with the survivor.
    pub(crate) fn yields_to_confirmation(self) -> bool {
        matches!(self, Link::Contents | Link::Item | Link::Restriction | Link::Empties)
    }

    /// Says whether the other resource belongs to the survivor. Otherwise the survivor needs it.
    pub(crate) fn is_part(self) -> bool {
        use Link::{Configures, Handler, MayEmpty, Member, Notifications, SecretPart, Setting};
        matches!(self, SecretPart | Setting | Configures | Member | MayEmpty | Handler | Notifications)
    }
}

/// Finds the links between the resources of a run on demand, and remembers the references that it has read.
pub(crate) struct Links<'a> {
    nodes: &'a [Node],
    /// Holds the graph once it is built. Without it, there are no containers, and only the states say what a masked value may be.
    graph: Option<&'a Graph>,
    region: String,
    identifiers: OnceCell<IdentifierIndex>,
    /// Caches, for each node, the references that it has.
    named: Vec<OnceCell<Vec<Reference<'a>>>>,
    /// Caches, for each node, the references to it. Their `target` is the node that has them.
    naming: OnceCell<Vec<Vec<Reference<'a>>>>,
    /// Caches the nodes of keys, aliases, secrets and their attachments.
    credentials: OnceCell<Vec<usize>>,
    containers: OnceCell<Vec<usize>>,
    /// Caches the nodes by stack and logical ID.
    by_name: OnceCell<HashMap<(&'a str, &'a str), usize>>,
}

impl<'a> Links<'a> {
    pub(crate) fn from_graph(graph: &'a Graph, region: &str) -> Self {
        Links { graph: Some(graph), ..Links::among(graph.nodes(), region) }
    }

    /// Creates the links from the nodes alone, for use before the graph is built.
    pub(crate) fn among(nodes: &'a [Node], region: &str) -> Self {
        Links {
            nodes,
            graph: None,
            region: region.to_owned(),
            identifiers: OnceCell::new(),
            named: nodes.iter().map(|_| OnceCell::new()).collect(),
            naming: OnceCell::new(),
            credentials: OnceCell::new(),
            containers: OnceCell::new(),
            by_name: OnceCell::new(),
        }
    }

    pub(super) fn nodes(&self) -> &'a [Node] {
        self.nodes
    }

    pub(super) fn region(&self) -> &str {
        &self.region
    }

    pub(super) fn row(&self, node: usize) -> &'a Row {
        &self.nodes[node].row
    }

    pub(super) fn type_of(&self, node: usize) -> &'a str {
        &self.row(node).resource_type
    }

    /// Returns the resources that are `link` to `node`, sorted by id.
    pub(crate) fn from(&self, node: usize, link: Link) -> Vec<usize> {
        let own_type = self.type_of(node);
        let mut found = match link {
            Link::Key => {
                let aliases = self.credentials(node, |name| name == ALIAS);
                aliases.into_iter().chain([node]).flat_map(|by| self.credentials(by, is_kms_key)).collect()
            }
            Link::Alias => self.credentials(node, |name| name == ALIAS),
            Link::Password => [self.credentials(node, |name| name == SECRET), self.attachments(node)].concat(),
            Link::SecretPart if own_type == SECRET => {
                self.needing(node, |part, at| at == "SecretId" && part.starts_with("AWS::SecretsManager::") && part != ATTACHMENT)
            }
            Link::Network if is_holder(own_type) => network::held_by(self, node).into_keys().collect(),
            Link::OptionGroup if is_holder(own_type) || ebb_catalog::copies::is_copy(own_type) => {
                self.needed(node, |used, _| used == "AWS::RDS::OptionGroup")
            }
            Link::Store if is_holder(own_type) => {
                self.needed(node, |used, at| parts::is_store(used) && network::is_held(used, at))
            }
            Link::Container => self.containers(node),
            Link::Contents => self.contents(node),
            Link::Item if parts::is_store(own_type) => self.items(node),
            Link::Parent => match parts::deleted_with(own_type) {
                Some(property) => {
                    self.needed(node, |parent, at| at == property && service(parent) == service(own_type) && parent != own_type)
                }
                None => Vec::new(),
            },
            Link::RunsWith => self.needed(node, runs_with),
            Link::OwnRole if needs_its_role(self.row(node)) => self.needed(node, |used, _| used == "AWS::IAM::Role"),
            // The subnet of a NAT gateway is also its way to the internet, and a distribution works with all that it blocks.
            Link::Uses => {
                let uses_all =
                    !is_holder(own_type) || matches!(own_type, "AWS::EC2::NatGateway" | "AWS::CloudFront::Distribution");
                self.needed(node, |used, at| uses_all || !network::is_held(used, at))
            }
            Link::Grants => self.named(node).iter().filter(|at| at.sense == Sense::Grants).map(|at| at.target).collect(),
            Link::GrantedData => {
                self.from(node, Link::Grants).into_iter().filter(|&used| parts::is_store(self.type_of(used))).collect()
            }
            Link::Restriction if parts::is_store(own_type) => {
                let is_restriction = |policy: &Row| policy.resource_type.ends_with("Policy") && statements::restricts(policy);
                self.from(node, Link::Setting).into_iter().filter(|&setting| is_restriction(self.row(setting))).collect()
            }
            Link::Setting => self.needing(node, |part, at| {
                !is_content(part, own_type) && parts::set_in(part).is_some_and(|set_in| set_in.contains(&at))
            }),
            // An attachment depends on its database, so it would be gone before a shared database is given up.
            Link::Configures => [self.needing(node, |part, at| configures(part, at, own_type)), self.attachments(node)].concat(),
            Link::Member => self.needing(node, |part, _| ebb_catalog::find(own_type).members.contains(&part)),
            Link::MayEmpty if ebb_catalog::has_contents(own_type) => self.handlers(node),
            Link::Empties => emptiers::stopped_by_retain(self, node),
            Link::Handler if !ebb_catalog::has_contents(own_type) && may_be_changed(own_type) => self.handlers(node),
            Link::Notifications => self.needing(node, |part, at| part == NOTIFICATIONS && at == "BucketName"),
            Link::OldCopy => self.old_copies(node),
            Link::SecretPart
            | Link::Network
            | Link::OptionGroup
            | Link::Store
            | Link::OwnRole
            | Link::Item
            | Link::Restriction
            | Link::MayEmpty
            | Link::Handler => Vec::new(),
        };
        found.sort_unstable_by_key(|&other| &self.nodes[other].id);
        found.dedup();
        found
    }

    /// Returns the IDs of the secrets that an attachment ties to this database, or has tied to this leftover. They can be another
    /// stack's.
    pub(crate) fn attached_secrets(&self, node: usize) -> BTreeSet<&'a str> {
        let mut ids: BTreeSet<&str> = self.nodes[node].attached_secrets.iter().map(String::as_str).collect();
        for attachment in self.attachments(node) {
            let (row, own) = (self.row(attachment), self.credentials(attachment, |name| name == SECRET));
            ids.extend(own.iter().filter_map(|&secret| self.row(secret).address().ok()));
            // The ID of an attachment is the whole ARN of its secret. `SecretId` can lack the end of it.
            let arn = row.address().ok().filter(|id| Arn::parse(id).is_some());
            let named = arn.or_else(|| row.properties.get("SecretId")?.as_str().filter(|id| !is_masked(id)));
            if own.is_empty() {
                ids.extend(named);
            }
        }
        ids
    }

    /// Returns the resource whose properties name `held`, whose delete `blocker` blocks: the blocker itself, or its subnet group,
    /// for example.
    pub(crate) fn named_for(&self, blocker: usize, held: usize) -> usize {
        network::held_by(self, blocker).get(&held).copied().unwrap_or(blocker)
    }

    /// Returns the hashes of the words with which `node` may need something that the run does not record.
    pub(crate) fn needed_outside(&self, node: usize) -> Vec<Hash> {
        self.identifiers().foreign_needs(self.row(node), &self.region)
    }

    /// Says whether `node` may need a resource that the run does not record, of a type that `is_wanted` accepts.
    pub(crate) fn may_need_outside(&self, node: usize, is_wanted: impl Fn(&str) -> bool) -> bool {
        self.identifiers().may_need_foreign(self.row(node), &self.region, is_wanted)
    }

    /// Returns what `node` needs in any way, as opposed to what it only watches, admits or has access to.
    pub(crate) fn all_needed(&self, node: usize) -> Vec<usize> {
        self.needed(node, |_, _| true)
    }

    pub(super) fn identifiers(&self) -> &IdentifierIndex {
        self.identifiers.get_or_init(|| IdentifierIndex::from_rows(self.nodes.iter().map(|node| &node.row), &self.region))
    }

    /// Says whether the resource configures a key or a data store, or is a member of one.
    pub(super) fn is_part_of_store(&self, node: usize) -> bool {
        let is_part = |whole: usize| {
            [Link::Setting, Link::Configures, Link::Member].iter().any(|&link| self.from(whole, link).contains(&node))
        };
        self.needed(node, |whole, _| parts::is_store(whole)).into_iter().any(is_part)
    }

    /// Returns the references from `node` to other resources of the run.
    pub(super) fn named(&self, node: usize) -> &[Reference<'a>] {
        self.named[node].get_or_init(|| {
            let identifiers = self.identifiers();
            let row = self.row(node);
            let mut named = identifiers.named_by(row, &self.region, None);
            // cdkd records a dependency for every reference, so that is evidence for a name.
            let unnamed: Vec<usize> =
                self.dependencies(node).filter(|&other| named.iter().all(|at| at.target != other)).collect();
            named.extend(identifiers.by_name(row, &self.region, unnamed.into_iter(), None));
            named.retain(|at| at.target != node);
            named
        })
    }

    /// Returns the references to `node`. The `target` of each is the resource that has the reference.
    fn naming(&self, node: usize) -> &[Reference<'a>] {
        let all = self.naming.get_or_init(|| {
            let mut naming = vec![Vec::new(); self.nodes.len()];
            for by in 0..self.nodes.len() {
                self.named(by).iter().for_each(|at| naming[at.target].push(Reference { target: by, ..*at }));
            }
            naming
        });
        &all[node]
    }

    /// Returns the resources that `node` needs, if `counts` accepts their type and the property of `node` that names them.
    pub(super) fn needed(&self, node: usize, counts: impl Fn(&str, &str) -> bool) -> Vec<usize> {
        self.ends(self.named(node), counts)
    }

    /// Returns the resources that need `node`, if `counts` accepts their type and their property that names it.
    fn needing(&self, node: usize, counts: impl Fn(&str, &str) -> bool) -> Vec<usize> {
        self.ends(self.naming(node), counts)
    }

    /// Returns the targets of those `references` that are needs, if `counts` accepts the target's type and the property.
    fn ends(&self, references: &[Reference<'_>], counts: impl Fn(&str, &str) -> bool) -> Vec<usize> {
        let needs = references.iter().filter(|at| at.sense == Sense::Needs && counts(self.type_of(at.target), at.property));
        needs.map(|at| at.target).collect()
    }

    /// Returns the resources that the state records as dependencies of `node`.
    pub(super) fn dependencies(&self, node: usize) -> impl Iterator<Item = usize> {
        let by_name = self.by_name.get_or_init(|| {
            self.nodes.iter().enumerate().map(|(n, node)| ((node.stack.as_str(), node.row.logical_id.as_str()), n)).collect()
        });
        let Node { stack, row, .. } = &self.nodes[node];
        row.dependencies.iter().filter_map(move |id| by_name.get(&(stack.as_str(), id.as_str())).copied())
    }

    /// Returns the run's keys, aliases, secrets and attachments of secrets.
    fn all_credentials(&self) -> &[usize] {
        let is_credential = |&node: &usize| ebb_catalog::find(self.type_of(node)).needed_while_used;
        self.credentials.get_or_init(|| (0..self.nodes.len()).filter(is_credential).collect())
    }

    /// Returns the keys or secrets that `node` may use, of the types that `is_meant` accepts. AWS deletes them while they are in
    /// use, so any mention counts, and so does a dependency if a value cannot be read.
    fn credentials(&self, node: usize, is_meant: impl Fn(&str) -> bool) -> Vec<usize> {
        let row = self.row(node);
        let may_use = |other: usize| match self.graph {
            // Between nested stacks there is often an edge to every resource, so there the properties decide.
            Some(graph) => {
                let counts =
                    || self.nodes[node].stack == self.nodes[other].stack || row.is_nested_stack() || holds_mask(&row.properties);
                graph.needs(node).contains(&other) && !graph.is_only_depends_on(node, other) && counts()
            }
            None => self.dependencies(node).any(|dependency| dependency == other) && may_name(&row.properties, self.row(other)),
        };
        let candidates = self.all_credentials().iter().copied().filter(|&other| is_meant(self.type_of(other)));
        candidates.filter(|&other| may_use(other) || self.named(node).iter().any(|at| at.target == other)).collect()
    }

    /// Returns the attachments that tie a secret to the database `node`. A database does not have to name a secret that is
    /// attached to it.
    fn attachments(&self, node: usize) -> Vec<usize> {
        let row = self.row(node);
        let is_attached = |&other: &usize| {
            let properties = &self.row(other).properties;
            self.type_of(other) == ATTACHMENT
                && properties.get("TargetId").zip(row.physical_id.as_deref()).is_some_and(|(target, id)| target == id)
                && properties.get("TargetType").is_none_or(|target_type| *target_type == *row.resource_type)
        };
        self.all_credentials().iter().copied().filter(is_attached).collect()
    }

    /// Returns the resources that `node` may be in. See [`Link::Container`].
    fn containers(&self, node: usize) -> Vec<usize> {
        let Some(graph) = self.graph else { return Vec::new() };
        let contains = |other: usize| ebb_catalog::find(self.type_of(other)).contains;
        let all = self.containers.get_or_init(|| (0..self.nodes.len()).filter(|&other| !contains(other).is_empty()).collect());
        // Ebb does not look into a retained stack here, so it may contain any type.
        let fits = |&container: &usize| self.row(node).is_nested_stack() || contains(container).contains(&self.type_of(node));
        all.iter().copied().filter(fits).filter(|&container| network::may_be_in(graph, node, container)).collect()
    }

    /// Returns the resources that have the data of `node`. See [`Link::Contents`].
    fn contents(&self, node: usize) -> Vec<usize> {
        let own_type = self.type_of(node);
        if !ebb_catalog::has_contents(own_type)
            && !ebb_catalog::find(own_type).contains.iter().any(|part| parts::has_data_of(part, own_type))
        {
            return Vec::new();
        }
        let mut contents = self.needing(node, |part, _| parts::has_data_of(part, own_type));
        // By default, the delete of a knowledge base or of its data source removes their vectors from the store.
        // https://docs.aws.amazon.com/bedrock/latest/userguide/kb-delete.html
        for base in self.needing(node, |by, at| by == "AWS::Bedrock::KnowledgeBase" && at == "StorageConfiguration") {
            for source in self.needing(base, |by, _| by == "AWS::Bedrock::DataSource") {
                if self.row(source).properties.get("DataDeletionPolicy").is_none_or(|policy| policy != "RETAIN") {
                    contents.extend([base, source]);
                }
            }
        }
        contents
    }

    /// Returns what the stack has put into `store`, except what leads to another resource. See [`Link::Item`].
    fn items(&self, store: usize) -> Vec<usize> {
        let store_type = self.type_of(store);
        let mut items = self.needing(store, |part, at| {
            is_content(part, store_type) && !parts::has_data_of(part, store_type) && says_where(at, store_type)
        });
        items.retain(|&item| !self.leads_elsewhere(item, store));
        items.extend(self.needing(store, |part, at| parts::item_in(part) == Some(at)));
        items
    }

    /// Says whether an item sends requests or events to another resource, which it must not outlive.
    fn leads_elsewhere(&self, item: usize, store: usize) -> bool {
        if self.type_of(item).starts_with("AWS::Route53::RecordSet") {
            return self.has_record_to_elsewhere(item, store);
        }
        parts::is_route(self.type_of(item))
    }

    /// Returns the custom resources whose handlers could work on `node`. Ebb knows what CDK's own handlers work on. Any other
    /// handler may know a resource from its properties, or from the environment of its function, so it counts if it depends on
    /// the resource in any way.
    fn handlers(&self, node: usize) -> Vec<usize> {
        let customs: Vec<usize> = (0..self.nodes.len()).filter(|&other| is_custom_resource(self.type_of(other))).collect();
        let works_on = |&custom: &usize| {
            let name = self.type_of(custom);
            match ebb_catalog::helpers::target(name) {
                _ if name == NOTIFICATIONS => false,
                Some(target) => {
                    self.needed(custom, |used, at| used == target.resource_type && at == target.property).contains(&node)
                }
                None if ebb_catalog::is_cdk_helper(name) => self.needed(custom, |_, _| true).contains(&node),
                None => self.reaches(custom, node),
            }
        };
        customs.into_iter().filter(works_on).collect()
    }

    /// Says whether the custom resource `custom` names `node` or depends on it, also through others.
    fn reaches(&self, custom: usize, node: usize) -> bool {
        // A handler takes any property, so there a name needs no other evidence.
        let names = |identifiers: &IdentifierIndex| {
            !identifiers.by_name(self.row(custom), &self.region, [node].into_iter(), None).is_empty()
        };
        self.reached_by(custom)[node] || self.identifiers.get().is_some_and(names)
    }

    /// Says for each node whether `custom` names it or depends on it, also through others.
    pub(super) fn reached_by(&self, custom: usize) -> Vec<bool> {
        let (mut seen, mut next) = (vec![false; self.nodes.len()], vec![custom]);
        while let Some(by) = next.pop() {
            if !std::mem::replace(&mut seen[by], true) {
                let named = self.named(by).iter().filter(|at| at.sense != Sense::Watches).map(|at| at.target);
                next.extend(named.chain(self.dependencies(by)));
            }
        }
        seen
    }

    /// Returns the resources that `node` has replaced in a deployment that did not end.
    fn old_copies(&self, node: usize) -> Vec<usize> {
        let Node { stack, row, .. } = &self.nodes[node];
        let is_old = |other: &Node| {
            other.row.origin() == Some(Origin::Superseded) && other.stack == *stack && other.row.template_id() == row.logical_id
        };
        (0..self.nodes.len()).filter(|&other| is_old(&self.nodes[other])).collect()
    }
}

/// Says whether a handler may have put something of value into a resource of this type, such as the password of a secret or the
/// workloads of a cluster. Most of a stack depends on its key, but no handler changes a key.
fn may_be_changed(resource_type: &str) -> bool {
    !resource_type.starts_with("AWS::KMS::")
        && (ebb_catalog::can_hold_data(resource_type) || ebb_catalog::has_preflight(resource_type))
}

/// Says whether a resource runs with the resource of the type `used` that its `property` names. See [`Link::RunsWith`].
fn runs_with(used: &str, property: &str) -> bool {
    let is_log_group = used == "AWS::Logs::LogGroup" && property == "LoggingConfig";
    is_log_group || property != "Environment" && ["AWS::IAM::", "AWS::Lambda::"].iter().any(|service| used.starts_with(service))
}

/// Says whether the resource must not outlive its role. See [`Link::OwnRole`].
fn needs_its_role(row: &Row) -> bool {
    let is_protected = row.properties.get("DeletionProtection").is_some_and(|value| value == "ACTIVE");
    row.resource_type == "AWS::Cognito::UserPoolGroup" || row.resource_type == "AWS::Cognito::UserPool" && is_protected
}

/// Says whether a resource of the type `part` is only in a container of the type `whole`, as a DNS record is in its zone. Such a
/// resource does not configure its container. A policy does.
fn is_content(part: &str, whole: &str) -> bool {
    ebb_catalog::find(whole).contains.contains(&part) && !whole.starts_with("AWS::IAM::")
}

/// Says whether a resource of the type `part` configures the resource of the type `whole` that its `property` names.
fn configures(part: &str, property: &str, whole: &str) -> bool {
    if let Some(only) = parts::configures(part) {
        // The ID of a scaled service has its cluster, too.
        return property == only && whole != "AWS::ECS::Cluster";
    }
    // What has data of its own, trusts a provider, lives in a network or is in a container only uses the other resource.
    let is_separate = ebb_catalog::can_hold_data(part)
        || property == TRUST_POLICY
        || held(whole) == Some(Named::Anywhere) && (is_holder(part) || ebb_catalog::find(part).whole.is_some())
        || ebb_catalog::find(whole).guard == Some(Guard::Contents)
        || is_content(part, whole);
    service(part) == service(whole) && part != whole && property != "Environment" && !is_separate && parts::set_in(part).is_none()
}

/// Returns the type without its last part, such as `AWS::S3` for `AWS::S3::Bucket`.
fn service(resource_type: &str) -> Option<&str> {
    resource_type.rsplit_once("::").map(|(service, _)| service)
}
