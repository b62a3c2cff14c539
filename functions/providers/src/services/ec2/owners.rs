//! Which resource a network interface belongs to. Its description or its attachment names it, and its service says whether it
//! still exists. A refusal needs both, and a stack in which nothing can have created that resource. All else is a warning.

use aws_sdk_ec2::types::{
    Instance, InstanceStateName, NatGatewayState, NetworkInterface, NetworkInterfaceStatus, Tag, VpcEndpoint,
};
use ebb_catalog::network::{LAMBDA_RELEASE_LONGEST, may_launch, may_own};
use ebb_catalog::{is_cdk_helper, is_custom_resource};
use ebb_model::provider::blockers::{Course, Identity};

use super::dependents::endpoints_in;
use super::interfaces::{self, InterfaceFilter};
use super::{endpoint, guard_duty, unnamed};
use crate::blockers::{Asker, can_pass};
use crate::prelude::*;

const LAMBDA: Class = Class::Released(Duration::from_secs(LAMBDA_RELEASE_LONGEST as u64));
/// https://github.com/aws-samples/sample-autonomous-cloud-coding-agents/issues/111. Issue 47399 of Terraform's AWS provider has the
/// type of these interfaces.
const AGENT_CORE: Class = Class::Released(Duration::from_hours(8));
/// For a resource that is deleted or being deleted. Terraform's `aws_subnet` waits so long for the interfaces of load balancers.
pub(super) const ENDING: Class = Class::Released(Duration::from_mins(20));
/// How long what a deleted resource has created may still look as if it stayed.
const GRACE: Duration = Duration::from_mins(10);

const BALANCER: &str = "AWS::ElasticLoadBalancingV2::LoadBalancer";
const ENDPOINT: &str = "AWS::EC2::VPCEndpoint";
const FILE_SYSTEM: &str = "AWS::EFS::FileSystem";
const FUNCTION: &str = "AWS::Lambda::Function";
const INSTANCE: &str = "AWS::EC2::Instance";
const INTERFACE: &str = "AWS::EC2::NetworkInterface";
const NAT_GATEWAY: &str = "AWS::EC2::NatGateway";

/// The resource that an interface belongs to, as far as the interface says.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Owner<'i> {
    AgentCore,
    /// `app/web/5bd164072db03311`
    Balancer(&'i str),
    Endpoint(&'i str),
    /// The function for which Lambda created it. Others with the same subnet and groups use it, too.
    Function(&'i str),
    Instance(&'i str),
    /// The file system of a mount target.
    MountTargetOf(&'i str),
    NatGateway(&'i str),
    Unnamed,
}

impl<'i> Owner<'i> {
    /// Reads the owner from the interface's type, description or attachment, without a call.
    fn from_interface(interface: &'i NetworkInterface) -> Self {
        let after = |start: &str| interface.description()?.strip_prefix(start);
        let is_agent = interface.interface_type().is_some_and(|kind| kind.as_str() == "agentic_ai");
        let instance = interface.attachment().and_then(|attachment| attachment.instance_id()).filter(|id| id.starts_with("i-"));
        (is_agent.then_some(Owner::AgentCore))
            .or(after(interfaces::LAMBDA_DESCRIPTION).map(without_uuid).map(Owner::Function))
            .or(after("ELB ").filter(|name| name.contains('/')).map(Owner::Balancer))
            .or(after("VPC Endpoint Interface ").map(Owner::Endpoint))
            .or(after("Interface for NAT Gateway ").map(Owner::NatGateway))
            .or(after("EFS mount target for ").and_then(|ids| ids.split(' ').next()).map(Owner::MountTargetOf))
            .or(instance.map(Owner::Instance))
            .unwrap_or(Owner::Unnamed)
    }
}

/// Returns the function's name without the hyphen and the UUID that Lambda may append in an interface's description.
fn without_uuid(name: &str) -> &str {
    let is_uuid = |end: &str| end.starts_with('-') && end.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-');
    let parts = name.len().checked_sub(37).and_then(|at| name.split_at_checked(at));
    parts.filter(|(_, end)| is_uuid(end)).map_or(name, |(function, _)| function)
}

/// Returns EC2's tags as pairs of key and value.
pub(super) fn pairs(tags: &[Tag]) -> Vec<(String, String)> {
    tags.iter().filter_map(|tag| Some((tag.key.clone()?, tag.value.clone().unwrap_or_default()))).collect()
}

/// Whether a tag names a recorded resource as the one that made the tagged one, as that of an Auto Scaling group does.
pub(super) fn has_recorded_maker(tags: &[(String, String)], recorded: &[Recorded]) -> bool {
    // Only AWS sets such tags. AWS does not terminate an instance with its launch template.
    let names_owner = |key: &str| key.starts_with("aws:") && !key.starts_with("aws:cloudformation:") && !key.contains("template");
    tags.iter().any(|(key, value)| names_owner(key) && recorded.iter().any(|recorded| recorded.physical_id == *value))
}

/// Reads an instance, or returns `None` for one that AWS does not list, such as one that a service runs in its own account.
pub(super) async fn find_instance(id: &str, cx: &Cx<'_>) -> Result<Option<Instance>> {
    let answer = cx.aws.ec2().describe_instances().instance_ids(id).send().await?;
    let mut instances = answer.reservations().iter().flat_map(|reservation| reservation.instances());
    Ok(instances.find(|instance| instance.instance_id() == Some(id)).cloned())
}

/// Says whether the instance is shutting down or terminated.
pub(super) fn is_ending(instance: &Instance) -> bool {
    let state = instance.state().and_then(|state| state.name());
    matches!(state, Some(InstanceStateName::ShuttingDown | InstanceStateName::Terminated))
}

pub(super) struct Owners<'a, 'p> {
    cx: &'a Cx<'a>,
    place: InterfaceFilter<'p>,
    recorded: &'a [Recorded],
    left_behind: &'a [Identity],
}

impl<'a, 'p> Owners<'a, 'p> {
    pub(super) async fn new(place: InterfaceFilter<'p>, cx: &'a Cx<'a>) -> Result<Self> {
        Ok(Owners { cx, place, recorded: cx.inventory.recorded().await?, left_behind: cx.inventory.left_behind().await? })
    }

    /// Returns what the run does with this resource, or `None` if it does not record it.
    pub(super) fn course(&self, resource_type: &str, id: &str) -> Option<Course> {
        let identity = Identity { resource_type: resource_type.into(), physical_id: id.into() };
        self.recorded.iter().find(|recorded| recorded.is(&identity)).map(|recorded| recorded.course)
    }

    /// One blocker for each resource that has interfaces. One about which AWS gives no answer is not certain.
    pub(super) async fn blockers(&self, interfaces: &[NetworkInterface]) -> Blockers<'a> {
        let (mut found, mut seen) = (Vec::new(), Vec::new());
        for interface in interfaces {
            let owner = self.owner_of(interface).await?;
            let is_shared = !matches!(owner, Owner::AgentCore | Owner::Function(_) | Owner::MountTargetOf(_) | Owner::Unnamed);
            if is_shared && seen.contains(&owner) {
                continue;
            }
            seen.push(owner);
            found.push(match self.blocker(owner, interface).await {
                Ok(blocker) => blocker,
                Err(error) if self.asks_again(&error) => return Err(error),
                Err(_) => FoundBlocker::new(Class::Uncertain, interfaces::name(interface)),
            });
        }
        Ok(found)
    }

    /// Returns the resource that an interface belongs to, but `Unnamed` if it may be that of the stack's own task.
    /// A task's interface is attached to the instance on which it runs, and ends with the task. So the stack's own task does not
    /// make that instance a blocker.
    async fn owner_of<'i>(&self, interface: &'i NetworkInterface) -> Result<Owner<'i>> {
        let owner = Owner::from_interface(interface);
        let is_of_task = may_own("AWS::ECS::Service", interface.description().unwrap_or_default());
        if is_of_task && matches!(owner, Owner::Instance(_)) && unnamed::may_be_own(interface, self.cx).await? {
            return Ok(Owner::Unnamed);
        }
        Ok(owner)
    }

    /// Whether the check has to be repeated after this error. A delete asks with its next call anyway.
    fn asks_again(&self, error: &ProviderError) -> bool {
        self.cx.asker == Asker::Check && can_pass(error, self.cx)
    }

    /// Returns the blocker for an interface.
    /// If the run records neither it nor its owner, Ebb asks AWS about the owner where it can.
    async fn blocker(&self, owner: Owner<'_>, interface: &NetworkInterface) -> Result<FoundBlocker<'a>> {
        let id = interface.network_interface_id().unwrap_or_default();
        let named = |class| Ok(FoundBlocker::new(class, interfaces::name(interface)));
        // Ebb cannot ask about the resources of an account with which the subnet is shared: they would look deleted.
        let is_elsewhere = interface.owner_id().is_some_and(|account| account != self.cx.run.account);
        let recorded = match owner {
            Owner::Balancer(name) => self.course(BALANCER, name),
            Owner::Endpoint(id) => self.course(ENDPOINT, id),
            Owner::Instance(id) => self.course(INSTANCE, id),
            Owner::MountTargetOf(id) => self.mount_target_course(interface).or(self.course(FILE_SYSTEM, id)),
            Owner::NatGateway(id) => self.course(NAT_GATEWAY, id),
            Owner::AgentCore | Owner::Function(_) | Owner::Unnamed => None,
        };
        match (owner, recorded.or(self.course(INTERFACE, id))) {
            (_, Some(Course::Deleted)) => named(ENDING),
            (_, Some(_)) => named(Class::Own),
            (Owner::AgentCore, _) => Ok(FoundBlocker::new(AGENT_CORE, format!("AgentCore's network interface {id}"))),
            (Owner::Function(name), _) => self.function(name, interface).await,
            (Owner::Unnamed, _) => self.unnamed(interface).await,
            _ if is_elsewhere || !self.cx.has_time() => named(Class::Uncertain),
            (Owner::Balancer(name), _) => self.balancer(name).await,
            (Owner::Endpoint(id), _) => self.endpoint_with(id, interface).await,
            (Owner::Instance(id), _) => self.instance(id).await,
            (Owner::MountTargetOf(id), _) => Ok(self.mount_target(id)),
            (Owner::NatGateway(id), _) => self.nat_gateway(id).await,
        }
    }

    /// Returns what the run does with the interface's mount target, or `None` if it does not record it.
    /// The description ends with the mount target's ID in parentheses.
    fn mount_target_course(&self, interface: &NetworkInterface) -> Option<Course> {
        let (_, id) = interface.description()?.strip_suffix(')')?.rsplit_once('(')?;
        self.course("AWS::EFS::MountTarget", id)
    }

    /// Returns the blocker for a mount target of a file system that the run does not record.
    /// EFS deletes the interface together with its mount target, so the interface proves that the mount target exists.
    fn mount_target(&self, file_system: &str) -> FoundBlocker<'a> {
        let name = format!("a mount target of the file system {file_system}");
        let left = self.left_behind(FILE_SYSTEM, file_system, &name);
        left.unwrap_or_else(|| {
            self.unrecorded(Class::Foreign, name, Vec::new()).may_be_stale().resource(FILE_SYSTEM, file_system)
        })
    }

    /// Returns a blocker that no wait removes, if a delete of the run has left this resource behind.
    /// Returns `None` if not, or if the stack has a custom resource that may remove it.
    pub(super) fn left_behind(&self, resource_type: &str, id: &str, name: &str) -> Option<FoundBlocker<'a>> {
        let is_left = self.left_behind.iter().any(|left| left.resource_type == resource_type && left.physical_id == id);
        let may_clean_up =
            |Recorded { resource_type, .. }: &Recorded| is_custom_resource(resource_type) && !is_cdk_helper(resource_type);
        (is_left && !self.recorded.iter().any(may_clean_up)).then(|| {
            let message =
                format!("it is blocked by {name}, which AWS made for a deleted resource: delete that, and tear down again");
            FoundBlocker::new(Class::Fixed, name).resource(resource_type, id).explained(message)
        })
    }

    /// Whether the run has, or has just deleted, a resource that may have created others.
    fn may_have_launched(&self) -> bool {
        let is_recent = self.cx.since(self.cx.started_at) < GRACE;
        self.recorded
            .iter()
            .any(|recorded| may_launch(&recorded.resource_type) && (is_recent || recorded.course != Course::Deleted))
    }

    /// Something that exists and that the run does not record. It has the `class` unless a delete of the run may remove it.
    pub(super) fn unrecorded(&self, class: Class, name: String, tags: Vec<(String, String)>) -> FoundBlocker<'a> {
        if class == Class::Own || has_recorded_maker(&tags, self.recorded) {
            FoundBlocker::new(Class::Own, name)
        } else if self.may_have_launched() {
            // Without its tags: Beanstalk and others create their resources with CloudFormation.
            FoundBlocker::new(Class::Uncertain, name)
        } else {
            FoundBlocker::new(class, name).tagged(tags)
        }
    }

    /// Returns the blocker for an interface that names no owner. It is `Own` if it may be of a recorded resource, `Lasting` in
    /// the check if it is abandoned and nothing of the run may have made it, and else `Uncertain`.
    async fn unnamed(&self, interface: &NetworkInterface) -> Result<FoundBlocker<'a>> {
        let (name, id) = (interfaces::name(interface), interface.network_interface_id().unwrap_or_default());
        let class = if unnamed::may_be_own(interface, self.cx).await? { Class::Own } else { Class::Uncertain };
        if interface.requester_managed() == Some(true) || interfaces::is_managed(interface.operator()) {
            return Ok(FoundBlocker::new(class, name));
        }
        // A delete tries until its time limit, so that a person can still remove the interface.
        let lasts = class != Class::Own && self.cx.asker == Asker::Check && unnamed::is_abandoned(interface, self.cx);
        let class = if lasts { Class::Lasting } else { class };
        Ok(self.unrecorded(class, name, pairs(interface.tag_set())).resource(INTERFACE, id))
    }

    /// Returns the blocker for an interface of Lambda: the function if that still uses it, or else the interface itself.
    /// Lambda deletes its interfaces only some time after their last function. Ebb deletes those that Lambda has detached.
    async fn function(&self, function: &str, interface: &NetworkInterface) -> Result<FoundBlocker<'a>> {
        let (cx, id) = (self.cx, interface.network_interface_id().unwrap_or_default().to_owned());
        let name = format!("Lambda's network interface {id}");
        if interface.status() == Some(&NetworkInterfaceStatus::Available) && !matches!(self.place, InterfaceFilter::Vpc(_)) {
            let removal = async move {
                let answer = cx.aws.ec2().delete_network_interface().network_interface_id(id).send().await;
                answer.ignore(&["InvalidNetworkInterfaceID.NotFound"]).map(drop)
            };
            // It may have been attached a moment ago, or only Lambda may delete it.
            return Ok(FoundBlocker::new(Class::MadeForIt(Needs::Nothing), name).removed_by(removal).if_not_removed(LAMBDA));
        }
        Ok(match self.course(FUNCTION, function) {
            Some(Course::Stays) => FoundBlocker::new(Class::Own, name),
            None if self.is_used_by(function, interface).await? => {
                self.unrecorded(Class::Foreign, format!("function {function}"), Vec::new()).resource(FUNCTION, function)
            }
            _ => FoundBlocker::new(LAMBDA, name),
        })
    }

    /// Whether AWS says that the function exists and still needs the interface.
    async fn is_used_by(&self, function: &str, interface: &NetworkInterface) -> Result<bool> {
        if !self.cx.has_time() || interface.owner_id().is_some_and(|account| account != self.cx.run.account) {
            return Ok(false);
        }
        let answer = self.cx.aws.lambda().get_function().function_name(function).send().await;
        let found = match answer.ignore(ebb_catalog::find(FUNCTION).gone) {
            Ok(Some(found)) => found,
            Err(error) if self.asks_again(&error) => return Err(error),
            Ok(None) | Err(_) => return Ok(false),
        };
        Ok(found.configuration().and_then(|function| function.vpc_config()).is_some_and(|vpc| match self.place {
            InterfaceFilter::Subnet(id) => vpc.subnet_ids().iter().any(|subnet| subnet == id),
            InterfaceFilter::Group(id) => vpc.security_group_ids().iter().any(|group| group == id),
            InterfaceFilter::Vpc(id) => vpc.vpc_id() == Some(id),
        }))
    }

    /// Returns the blocker for a load balancer that the run does not record. If it is deleted, Ebb only waits for its interfaces.
    #[cfg(feature = "all-services")]
    async fn balancer(&self, name: &str) -> Result<FoundBlocker<'a>> {
        let (run, region) = (self.cx.run, self.cx.aws.region());
        let partition = ebb_model::Arn::parse(&run.execution).map_or("aws", |arn| arn.partition);
        let arn = format!("arn:{partition}:elasticloadbalancing:{region}:{}:loadbalancer/{name}", run.account);
        let answer = self.cx.aws.elb().describe_load_balancer_attributes().load_balancer_arn(&arn).send().await;
        Ok(match answer.ignore(ebb_catalog::find(BALANCER).gone)? {
            Some(_) => self.unrecorded(Class::Foreign, format!("load balancer {name}"), Vec::new()).resource(BALANCER, arn),
            None => FoundBlocker::new(ENDING, format!("the network interfaces of the deleted load balancer {name}")),
        })
    }

    /// Returns an uncertain blocker for a load balancer, because the demo's worker cannot ask.
    #[cfg(not(feature = "all-services"))]
    async fn balancer(&self, name: &str) -> Result<FoundBlocker<'a>> {
        Ok(FoundBlocker::new(Class::Uncertain, format!("load balancer {name}")))
    }

    /// Returns the blocker for the endpoint `id` that has this interface.
    /// Ebb removes GuardDuty's only if the VPC is deleted, too.
    async fn endpoint_with(&self, id: &str, interface: &NetworkInterface) -> Result<FoundBlocker<'a>> {
        let vpc = interface.vpc_id().unwrap_or_default();
        let endpoints = endpoints_in(self.cx, vpc).await?;
        let Some(endpoint) = endpoints.iter().find(|endpoint| endpoint.vpc_endpoint_id() == Some(id)) else {
            return Ok(FoundBlocker::new(ENDING, format!("the network interface of the deleted endpoint {id}")));
        };
        Ok(match guard_duty::endpoint(endpoint, self.cx) {
            Some(blocker) if self.cx.whole_goes || endpoint::state(endpoint) == "deleting" => blocker,
            Some(_) => guard_duty::staying(id, vpc),
            None => self.endpoint(endpoint),
        })
    }

    /// Returns the blocker for an endpoint that is not GuardDuty's. Ebb waits for one that is being deleted.
    pub(super) fn endpoint(&self, found: &VpcEndpoint) -> FoundBlocker<'a> {
        let [id, service] = [found.vpc_endpoint_id(), found.service_name()].map(Option::unwrap_or_default);
        let name = format!("endpoint {id} of {service}");
        match endpoint::state(found).as_str() {
            "deleting" => FoundBlocker::new(ENDING, name),
            // A service has created it, and deletes it some time after its own resource.
            _ if found.requester_managed() == Some(true) => FoundBlocker::new(Class::Uncertain, name),
            _ => self.unrecorded(Class::Foreign, name, pairs(found.tags())).resource(ENDPOINT, id),
        }
    }

    /// Returns the blocker for an instance that the run does not record. Ebb waits for one that is ending.
    async fn instance(&self, id: &str) -> Result<FoundBlocker<'a>> {
        let name = format!("instance {id}");
        Ok(match find_instance(id, self.cx).await? {
            None => FoundBlocker::new(Class::Uncertain, name),
            Some(instance) if is_ending(&instance) => FoundBlocker::new(ENDING, name),
            Some(instance) if self.may_be_ended_by_its_service(&instance) => FoundBlocker::new(Class::Uncertain, name),
            Some(instance) => self.unrecorded(Class::Foreign, name, pairs(instance.tags())).resource(INSTANCE, id),
        })
    }

    /// Says whether a service manages the instance, the stack may have launched it, and no tag names a recorded maker.
    /// Only its service can terminate such an instance, so Ebb waits longer than [`GRACE`].
    fn may_be_ended_by_its_service(&self, instance: &Instance) -> bool {
        interfaces::is_managed(instance.operator())
            && !has_recorded_maker(&pairs(instance.tags()), self.recorded)
            && self.recorded.iter().any(|recorded| may_launch(&recorded.resource_type))
    }

    /// Returns the blocker for a NAT gateway that the run does not record.
    /// Ebb waits for one that is neither available nor pending.
    async fn nat_gateway(&self, id: &str) -> Result<FoundBlocker<'a>> {
        let answer = self.cx.aws.ec2().describe_nat_gateways().nat_gateway_ids(id).send().await;
        let answer = answer.ignore(ebb_catalog::find(NAT_GATEWAY).gone)?;
        let name = format!("NAT gateway {id}");
        let lasting = answer.iter().flat_map(|answer| answer.nat_gateways()).find(|gateway| {
            gateway.nat_gateway_id() == Some(id)
                && matches!(gateway.state(), Some(NatGatewayState::Available | NatGatewayState::Pending))
        });
        Ok(match lasting {
            Some(gateway) => self.unrecorded(Class::Foreign, name, pairs(gateway.tags())).resource(NAT_GATEWAY, id),
            None => FoundBlocker::new(ENDING, name),
        })
    }
}
