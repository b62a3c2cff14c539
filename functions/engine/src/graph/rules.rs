//! Type rules, such as: a route is deleted before its route table. The resource that is deleted later is the key of the rule.
//! If resolved ids say which resources belong to a key, only those get an edge. If not, all of the type in the stack do.

use ebb_catalog::By;
use ebb_model::cdkd::id_case::folded;
use foldhash::{HashMap, HashMapExt};

use super::references::{Reference, ResourcesByName, at, read, walk};
use super::{Edge, Index, Node, StackNodes};

/// For each rule: a type, the key's type, and how the properties name the key.
fn rules() -> impl Iterator<Item = (&'static str, &'static (&'static str, &'static [By]))> {
    ebb_catalog::all().flat_map(|entry| entry.before.iter().map(|rule| (entry.name, rule)))
}

/// Returns the edges that the catalog's type rules give within each stack.
pub(super) fn edges(nodes: &[Node], index: &Index) -> Vec<Edge> {
    let mut edges = Vec::new();
    for stack in &index.stacks {
        let vpcs = Vpcs::from_stack(nodes, stack);
        for (earlier_type, &(key_type, by)) in rules() {
            let (keys, earlier) = (stack.rows_with_type(key_type), stack.rows_with_type(earlier_type));
            if keys.is_empty() || earlier.is_empty() {
                continue;
            }
            let mut by_id: ById = HashMap::new();
            for &key in keys {
                if let Some(id) = nodes[key].row.physical_id.as_deref() {
                    by_id.entry(folded(key_type, tail(id))).or_default().push(key);
                }
            }
            let mut by_vpc = ByVpc::new();
            if by.contains(&By::SameVpc) {
                for &key in keys {
                    let own = vpcs.for_row(key).map_or(vec![None], |own| own.into_iter().map(Some).collect());
                    own.into_iter().for_each(|vpc| by_vpc.entry(vpc).or_default().push(key));
                }
            }
            for &row in earlier {
                let found = belongs((key_type, by), row, &by_id, &by_vpc, &vpcs);
                edges.extend(found.as_deref().unwrap_or(keys).iter().map(|&key| (row, key)));
            }
        }
    }
    edges
}

/// Keys by the last part of their physical ids. Two keys can have the same.
type ById = HashMap<String, Vec<usize>>;

/// Keys by VPC. Those whose VPC is unknown may be in any.
type ByVpc = HashMap<Option<String>, Vec<usize>>;

/// The keys that `row` belongs to. `None` when the ids do not tell.
fn belongs((key_type, by): (&str, &[By]), row: usize, by_id: &ById, by_vpc: &ByVpc, vpcs: &Vpcs<'_>) -> Option<Vec<usize>> {
    let node = &vpcs.nodes[row];
    let mut found = Vec::new();
    for by in by {
        match by {
            By::Property(path) | By::OptionalProperty(path) => {
                let references = at(&node.row.properties, path);
                if references.is_empty() && matches!(by, By::Property(_)) {
                    return None;
                }
                for reference in references {
                    match reference {
                        Reference::Id(id) => found.extend(by_id.get(&folded(key_type, tail(id))).into_iter().flatten()),
                        Reference::Logical(id) => {
                            let named = vpcs.stack.logical(&id);
                            found.extend(named.filter(|&n| vpcs.nodes[n].row.resource_type == key_type));
                        }
                        Reference::Unknown => return None,
                    }
                }
            }
            By::SameVpc => {
                let own = vpcs.for_row(row)?.into_iter().map(Some).chain([None]);
                found.extend(own.filter_map(|vpc| by_vpc.get(&vpc)).flatten());
            }
            By::AnyProperty => {
                let mut known = !node.row.properties.is_empty();
                walk(&node.row.properties, &mut |_, value| match read(value) {
                    Reference::Id(text) => found.extend(by_id.get(&folded(key_type, text)).into_iter().flatten()),
                    Reference::Logical(_) | Reference::Unknown => known = false,
                });
                if !known {
                    return None;
                }
            }
        }
    }
    Some(found)
}

/// A name in an ARN or a path, or the id itself.
fn tail(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}

struct Vpcs<'a> {
    nodes: &'a [Node],
    stack: &'a StackNodes<'a>,
    subnets: ResourcesByName<'a>,
    /// Internet gateway → its VPCs, from the attachments. `None` when an attachment cannot be read.
    gateways: Option<HashMap<usize, Vec<String>>>,
}

impl<'a> Vpcs<'a> {
    fn from_stack(nodes: &'a [Node], stack: &'a StackNodes<'a>) -> Self {
        let by_id = |resource_type| ResourcesByName::new(nodes, stack, resource_type, |id| id);
        let mut vpcs = Vpcs { nodes, stack, subnets: by_id("AWS::EC2::Subnet"), gateways: None };
        vpcs.gateways = vpcs.attached(&by_id("AWS::EC2::InternetGateway"));
        vpcs
    }

    /// Returns the VPCs to which the stack attaches each internet gateway, or `None` if an attachment cannot be read.
    fn attached(&self, gateways: &ResourcesByName<'_>) -> Option<HashMap<usize, Vec<String>>> {
        let mut attached: HashMap<usize, Vec<String>> = HashMap::new();
        for &attachment in self.stack.rows_with_type("AWS::EC2::VPCGatewayAttachment") {
            for reference in at(&self.nodes[attachment].row.properties, "InternetGatewayId") {
                if reference == Reference::Unknown {
                    return None;
                }
                if let Some(gateway) = gateways.find(&reference) {
                    attached.entry(gateway).or_default().extend(self.named(attachment)?);
                }
            }
        }
        Some(attached)
    }

    /// The VPCs of a resource. `None` when its ids do not tell.
    fn for_row(&self, row: usize) -> Option<Vec<String>> {
        let node = &self.nodes[row];
        match node.row.resource_type.as_str() {
            "AWS::EC2::VPC" => Some(vec![node.row.physical_id.clone()?]),
            "AWS::EC2::NatGateway" => self.named(self.subnets.at(row, "SubnetId").next()?),
            // A gateway without an attachment in this stack may be in any VPC.
            "AWS::EC2::InternetGateway" => self.gateways.as_ref()?.get(&row).cloned(),
            _ => self.named(row),
        }
    }

    /// Returns the VPC that the row's `VpcId` names, as a list of one, or `None` if that is missing or cannot be resolved.
    fn named(&self, row: usize) -> Option<Vec<String>> {
        match at(&self.nodes[row].row.properties, "VpcId").first()? {
            Reference::Id(id) => Some(vec![(*id).to_owned()]),
            Reference::Logical(id) => Some(vec![self.nodes[self.stack.logical(id)?].row.physical_id.clone()?]),
            Reference::Unknown => None,
        }
    }
}
