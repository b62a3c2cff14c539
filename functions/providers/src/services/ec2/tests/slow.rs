//! Deletes that AWS carries out later: NAT gateways, endpoints, instances, volumes and VPN attachments.

use ebb_model::{ErrorKind, Progress};
use serde_json::json;

use super::{delete_once, done, in_progress, list, next, seconds};
use crate::testing::{Bench, Script};

/// A type whose delete Ebb polls.
struct Slow {
    resource_type: &'static str,
    id: &'static str,
    delete: &'static str,
    deleted: String,
    describe: &'static str,
    first_poll: u64,
    going: &'static str,
    gone: &'static str,
    there: &'static str,
    not_found: &'static [&'static str],
}

impl Slow {
    /// The answer of the Describe call: another resource in the state `there`, and this one in `state`, if it is listed.
    fn seen(&self, state: Option<&str>) -> String {
        let one = |id: &str, state: &str| match self.describe {
            "DescribeNatGateways" => format!("<natGatewayId>{id}</natGatewayId><state>{state}</state>"),
            "DescribeVpcEndpoints" => format!("<vpcEndpointId>{id}</vpcEndpointId><state>{state}</state>"),
            "DescribeInstances" => format!(
                "<instancesSet><item><instanceId>{id}</instanceId><instanceState><name>{state}</name></instanceState></item></instancesSet>"
            ),
            "DescribeVolumes" => format!("<volumeId>{id}</volumeId><status>{state}</status>"),
            _ => format!(
                "<vpnGatewayId>{id}</vpnGatewayId><attachments><item><vpcId>vpc-2</vpcId><state>attached</state></item>\
                 <item><vpcId>vpc-1</vpcId><state>{state}</state></item></attachments>"
            ),
        };
        let set = match self.describe {
            "DescribeNatGateways" => "natGatewaySet",
            "DescribeVpcEndpoints" => "vpcEndpointSet",
            "DescribeInstances" => "reservationSet",
            "DescribeVolumes" => "volumeSet",
            _ => "vpnGatewaySet",
        };
        let id = self.id.split('|').next().unwrap();
        let items: Vec<String> = std::iter::once(one("neighbour", self.there)).chain(state.map(|s| one(id, s))).collect();
        list(self.describe, set, &items)
    }

    fn bench(&self) -> Bench {
        Bench::new(self.resource_type, self.id, json!({}))
    }

    fn delete(&self, script: Script) -> Script {
        let id = self.id.split('|').next().unwrap();
        script.on(&[&format!("Action={}&", self.delete), id], 200, self.deleted.clone())
    }

    fn describe(&self, script: Script, state: Option<&str>) -> Script {
        script.on(&[&format!("Action={}&", self.describe)], 200, self.seen(state))
    }
}

fn slow() -> Vec<Slow> {
    vec![
        Slow {
            resource_type: "AWS::EC2::NatGateway",
            id: "nat-1",
            delete: "DeleteNatGateway",
            deleted: done("DeleteNatGateway"),
            describe: "DescribeNatGateways",
            first_poll: 90,
            going: "deleting",
            gone: "deleted",
            there: "available",
            not_found: &["NatGatewayNotFound", "InvalidNatGatewayID.NotFound"],
        },
        Slow {
            resource_type: "AWS::EC2::VPCEndpoint",
            id: "vpce-1",
            delete: "DeleteVpcEndpoints",
            deleted: done("DeleteVpcEndpoints"),
            describe: "DescribeVpcEndpoints",
            first_poll: 60,
            going: "deleting",
            gone: "deleted",
            there: "available",
            not_found: &["InvalidVpcEndpoint.NotFound", "InvalidVpcEndpointId.NotFound"],
        },
        Slow {
            resource_type: "AWS::EC2::Instance",
            id: "i-1",
            delete: "TerminateInstances",
            deleted: done("TerminateInstances"),
            describe: "DescribeInstances",
            first_poll: 45,
            going: "shutting-down",
            gone: "terminated",
            there: "running",
            not_found: &["InvalidInstanceID.NotFound"],
        },
        Slow {
            resource_type: "AWS::EC2::Volume",
            id: "vol-1",
            delete: "DeleteVolume",
            deleted: done("DeleteVolume"),
            describe: "DescribeVolumes",
            first_poll: 5,
            going: "deleting",
            gone: "deleted",
            there: "available",
            not_found: &["InvalidVolume.NotFound"],
        },
        Slow {
            resource_type: "AWS::EC2::VPCGatewayAttachment",
            id: "vgw-1|vpc-1",
            delete: "DetachVpnGateway",
            deleted: done("DetachVpnGateway"),
            describe: "DescribeVpnGateways",
            first_poll: 3,
            going: "detaching",
            gone: "detached",
            there: "attached",
            not_found: &["InvalidVpnGatewayAttachment.NotFound", "InvalidVpnGatewayID.NotFound"],
        },
    ]
}

#[test]
fn a_fast_delete_needs_one_call() {
    for case in slow() {
        for state in [Some(case.gone), None] {
            let script = case.describe(case.delete(Script::new()), state);
            assert_eq!(next(&mut case.bench(), script), Ok(Progress::DELETED), "{}", case.resource_type);
        }
    }
}

/// The first poll comes after the median time of the type, the later ones every ten seconds.
#[test]
fn a_slow_delete_is_sent_once_and_polled() {
    for case in slow() {
        let mut bench = case.bench();
        let (callback_delay, _) = in_progress(next(&mut bench, case.describe(case.delete(Script::new()), Some(case.going))));
        assert_eq!(callback_delay, seconds(case.first_poll), "{}", case.resource_type);
        for _ in 0..3 {
            bench.pass(10);
            let (callback_delay, _) = in_progress(next(&mut bench, case.describe(Script::new(), Some(case.going))));
            assert_eq!(callback_delay, seconds(10));
        }
        assert_eq!(next(&mut bench, case.describe(Script::new(), Some(case.gone))), Ok(Progress::DELETED));
    }
}

#[test]
fn a_delete_without_effect_is_sent_again() {
    for case in slow() {
        let mut bench = case.bench();
        in_progress(next(&mut bench, case.describe(case.delete(Script::new()), Some(case.there))));
        let script = case.delete(case.describe(Script::new(), Some(case.there)));
        in_progress(next(&mut bench, script));
        assert_eq!(next(&mut bench, case.describe(Script::new(), None)), Ok(Progress::DELETED));
    }
}

/// A repeated call may get "not found" for a resource that is still being deleted, so the Describe call decides.
#[test]
fn a_not_found_error_is_checked_with_a_describe_call() {
    for case in slow() {
        for code in case.not_found {
            let delete = || Script::new().ec2_error(&[case.delete], code, "not there");
            assert_eq!(
                next(&mut case.bench(), case.describe(delete(), None)),
                Ok(Progress::AlreadyGone),
                "{}",
                case.resource_type
            );
            let script = delete().ec2_error(&[case.describe], code, "not there");
            assert_eq!(next(&mut case.bench(), script), Ok(Progress::AlreadyGone), "{}", case.resource_type);
            in_progress(next(&mut case.bench(), case.describe(delete(), Some(case.going))));
        }
    }
}

#[test]
fn a_closed_fence_stops_a_second_delete() {
    for case in slow() {
        let mut bench = case.bench();
        in_progress(next(&mut bench, case.describe(case.delete(Script::new()), Some(case.there))));
        bench.fence(false);
        let answer = next(&mut bench, case.describe(Script::new(), Some(case.there)));
        assert_eq!(answer.map_err(|e| e.kind), Err(ErrorKind::FenceClosed), "{}", case.resource_type);
    }
}

#[test]
fn errors_of_the_delete_are_reported() {
    for case in slow() {
        let error = |code: &str| next(&mut case.bench(), Script::new().ec2_error(&[case.delete], code, "m"));
        assert_eq!(error("UnauthorizedOperation").map_err(|e| e.kind), Err(ErrorKind::Denied), "{}", case.resource_type);
        assert_eq!(error("InvalidParameterValue").map_err(|e| e.kind), Err(ErrorKind::Fatal), "{}", case.resource_type);
        in_progress(error("RequestLimitExceeded"));
    }
}

#[test]
fn a_delete_is_in_progress_until_aws_has_finished_it() {
    for case in slow() {
        let mut bench = case.bench();
        in_progress(next(&mut bench, case.describe(case.delete(Script::new()), Some(case.going))));
        bench.pass(7200);
        in_progress(next(&mut bench, case.describe(Script::new(), Some(case.going))));
    }
}

#[test]
fn a_failed_nat_gateway_counts_as_deleted() {
    let case = &slow()[0];
    assert_eq!(next(&mut case.bench(), case.describe(case.delete(Script::new()), Some("failed"))), Ok(Progress::DELETED));
    let (callback_delay, _) = in_progress(delete_once("AWS::EC2::NatGateway", "nat-1", json!({}), {
        Script::new().ec2_error(&["DeleteNatGateway"], "DependencyViolation", "routes are changing")
    }));
    assert_eq!(callback_delay, seconds(10));
}

/// DeleteVpcEndpoints succeeds, and its answer lists what could not be deleted.
#[test]
fn an_endpoint_that_could_not_be_deleted_is_an_error() {
    let inside = |code: &str| {
        let item = format!("<resourceId>vpce-1</resourceId><error><code>{code}</code><message>m</message></error>");
        Script::new().on(
            &["DeleteVpcEndpoints", "VpcEndpointId.1=vpce-1"],
            200,
            list("DeleteVpcEndpoints", "unsuccessful", &[item]),
        )
    };
    let case = &slow()[1];
    let answer = next(&mut case.bench(), case.describe(inside("InvalidVpcEndpoint.NotFound"), None));
    assert_eq!(answer, Ok(Progress::AlreadyGone));
    let answer = next(&mut case.bench(), inside("OperationNotPermitted"));
    assert_eq!(answer.map_err(|e| e.kind), Err(ErrorKind::Protected), "managed by a service");
}

/// In Cloud Control's form, the id only has the kind of gateway. The gateway's id is in the properties.
#[test]
fn the_properties_identify_the_gateway_if_the_id_does_not() {
    let script = Script::new().on(
        &["DetachInternetGateway", "InternetGatewayId=igw-7", "VpcId=vpc-1"],
        200,
        done("DetachInternetGateway"),
    );
    let properties = json!({ "InternetGatewayId": "igw-7", "VpcId": "vpc-1" });
    assert_eq!(delete_once("AWS::EC2::VPCGatewayAttachment", "IGW|vpc-1", properties, script), Ok(Progress::DELETED));

    for id in ["VGW|vpc-1", "VPN|vpc-1"] {
        let script = Script::new().on(&["DetachVpnGateway", "VpnGatewayId=vgw-7", "VpcId=vpc-1"], 200, done("DetachVpnGateway"));
        let script = script.on(&["DescribeVpnGateways"], 200, list("DescribeVpnGateways", "vpnGatewaySet", &[]));
        let answer = delete_once("AWS::EC2::VPCGatewayAttachment", id, json!({ "VpnGatewayId": "vgw-7" }), script);
        assert_eq!(answer, Ok(Progress::DELETED), "{id}");
    }
}

#[test]
fn both_gateways_of_an_attachment_are_detached() {
    let properties = json!({ "VpnGatewayId": "vgw-1" });
    let script = Script::new()
        .ec2_error(&["DetachInternetGateway"], "Gateway.NotAttached", "not attached")
        .on(&["DetachVpnGateway", "vgw-1"], 200, done("DetachVpnGateway"))
        .on(&["DescribeVpnGateways"], 200, list("DescribeVpnGateways", "vpnGatewaySet", &[]));
    assert_eq!(delete_once("AWS::EC2::VPCGatewayAttachment", "igw-1|vpc-1", properties, script), Ok(Progress::DELETED));
}
