//! Decides which DNS records stay with a retained zone. One that leads to another resource does not, because anyone can take over
//! the name to which it still points:
//! <https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/protection-from-dangling-dns.html>
//!
//! For example, a `RecordSetGroup` has the MX record of a saved zone, and an alias of a load balancer. Ebb deletes only the
//! alias.

use ebb_model::cdkd::state::record_set_group::GROUP;
use ebb_model::{Code, ResourceId, Row};

use super::Links;
use crate::graph::{may_name, walk_properties};
use crate::references::{Sense, is_host_of_resource};
use crate::{Node, ResourceRecord, RunRecord};

const ZONE: &str = "AWS::Route53::HostedZone";

impl Links<'_> {
    /// Says whether the DNS record at `node` leads out of its `zone`. For a group, one such record is enough.
    pub(super) fn has_record_to_elsewhere(&self, node: usize, zone: usize) -> bool {
        let row = self.row(node);
        if row.resource_type != GROUP {
            return self.leads_out(row, node, zone);
        }
        row.records_of_group().iter().any(|record| self.leads_out(record, node, zone))
    }

    /// Says whether a DNS record points to a resource other than its `zone`. `record` is the one at `node`, or a member of that
    /// group.
    fn leads_out(&self, record: &Row, node: usize, zone: usize) -> bool {
        let mut named = self.identifiers().named_by(record, self.region(), None);
        named.retain(|at| at.sense == Sense::Needs && at.property != "Name");
        let mut targets = Vec::from_iter(named.iter().map(|at| at.target));
        let is_delegation = record.properties.get("Type").is_some_and(|kind| kind == "NS");
        for other in self.dependencies(node) {
            // An address is no identifier, so only the dependency shows whose it is.
            if may_name(&record.properties, self.row(other)) || is_delegation && self.type_of(other) == ZONE {
                targets.push(other);
            }
        }
        let mut leads_to_aws = false;
        walk_properties(&record.properties, &mut |name, value| {
            leads_to_aws |= name == "DNSName" || name == "ResourceRecords" && value.as_str().is_some_and(is_host_of_resource);
        });
        leads_to_aws || targets.iter().any(|&other| other != zone && other != node)
    }
}

/// Returns the positions of the records that stay with their zone, in a `RecordSetGroup` that the run deletes. `rows` has the
/// run's record of each node.
pub(crate) fn staying_records(
    record: &RunRecord,
    links: &Links<'_>,
    rows: &[Option<&ResourceRecord>],
    node: usize,
) -> Vec<usize> {
    let Node { stack, row: group, .. } = &links.nodes()[node];
    let mut staying = Vec::new();
    if group.resource_type != GROUP || record.run.confirms_id(ResourceId::new(stack, &group.logical_id)) {
        return staying;
    }
    for zone in links.needed(node, |used, _| used == ZONE) {
        let Some(zone_row) = rows[zone].filter(|row| row.is_retained()) else { continue };
        // As for any item, its own `Delete` wins over the zone's `Retain`, but not over a saving.
        let stays = zone_row.has_reason(Code::RetainedByRequest)
            || zone_row.has_reason(Code::Retained) && group.deletion_policy.is_none();
        for (position, member) in group.records_of_group().iter().enumerate() {
            if stays && !links.leads_out(member, node, zone) {
                staying.push(position);
            }
        }
    }
    staying
}
