//! Types that one call deletes, and the meaning of each of its errors.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use super::{delete_once, done, in_progress, list, next};
use crate::testing::{Bench, Script};

struct Case {
    resource_type: &'static str,
    id: &'static str,
    properties: Value,
    action: &'static str,
    wants: &'static [&'static str],
}

fn case(resource_type: &'static str, id: &'static str, action: &'static str, wants: &'static [&'static str]) -> Case {
    Case { resource_type, id, properties: json!({}), action, wants }
}

/// Types that one call deletes. The recorded id is all that the call needs.
fn cases() -> Vec<Case> {
    let from = |cidr: &str| json!({ "GroupId": "sg-1", "IpProtocol": "tcp", "FromPort": 443, "ToPort": 443, "CidrIp": cidr });
    vec![
        case("AWS::EC2::EIP", "52.1.2.3|eipalloc-1", "ReleaseAddress", &["AllocationId=eipalloc-1"]),
        case("AWS::EC2::FlowLog", "fl-1", "DeleteFlowLogs", &["FlowLogId.1=fl-1"]),
        case("AWS::EC2::InternetGateway", "igw-1", "DeleteInternetGateway", &["InternetGatewayId=igw-1"]),
        case("AWS::EC2::NetworkAcl", "acl-1", "DeleteNetworkAcl", &["NetworkAclId=acl-1"]),
        case(
            "AWS::EC2::NetworkAclEntry",
            "acl-1|100|true",
            "DeleteNetworkAclEntry",
            &["NetworkAclId=acl-1", "RuleNumber=100", "Egress=true"],
        ),
        case("AWS::EC2::Route", "rtb-1|0.0.0.0/0", "DeleteRoute", &["RouteTableId=rtb-1", "DestinationCidrBlock=0.0.0.0%2F0"]),
        case("AWS::EC2::RouteTable", "rtb-1", "DeleteRouteTable", &["RouteTableId=rtb-1"]),
        case("AWS::EC2::SecurityGroup", "sg-1", "DeleteSecurityGroup", &["GroupId=sg-1"]),
        Case {
            properties: from("10.0.0.0/8"),
            ..case("AWS::EC2::SecurityGroupEgress", "sg-1|tcp|443|443", "RevokeSecurityGroupEgress", &["GroupId=sg-1"])
        },
        Case {
            properties: from("10.0.0.0/8"),
            ..case("AWS::EC2::SecurityGroupIngress", "sg-1|tcp|443|443", "RevokeSecurityGroupIngress", &["GroupId=sg-1"])
        },
        case("AWS::EC2::Subnet", "subnet-1", "DeleteSubnet", &["SubnetId=subnet-1"]),
        case("AWS::EC2::SubnetRouteTableAssociation", "rtbassoc-1", "DisassociateRouteTable", &["AssociationId=rtbassoc-1"]),
        case("AWS::EC2::VPC", "vpc-1", "DeleteVpc", &["VpcId=vpc-1"]),
        case(
            "AWS::EC2::VPCGatewayAttachment",
            "igw-1|vpc-1",
            "DetachInternetGateway",
            &["InternetGatewayId=igw-1", "VpcId=vpc-1"],
        ),
    ]
}

impl Case {
    fn wants(&self) -> Vec<String> {
        let action = format!("Action={}&", self.action);
        std::iter::once(action).chain(self.wants.iter().map(|w| (*w).to_owned())).collect()
    }

    fn on_error(&self, code: &str) -> Result<Progress, ebb_model::DeleteError> {
        let wants = self.wants();
        let wants: Vec<&str> = wants.iter().map(String::as_str).collect();
        delete_once(
            self.resource_type,
            self.id,
            self.properties.clone(),
            Script::new().ec2_error(&wants, code, "as EC2 words it"),
        )
    }
}

#[test]
fn one_call_deletes_it() {
    for case in cases() {
        let wants = case.wants();
        let wants: Vec<&str> = wants.iter().map(String::as_str).collect();
        let script = Script::new().on(&wants, 200, done(case.action));
        assert_eq!(
            delete_once(case.resource_type, case.id, case.properties, script),
            Ok(Progress::DELETED),
            "{}",
            case.resource_type
        );
    }
}

#[test]
fn every_not_found_code_counts_as_deleted() {
    for case in cases() {
        let gone = ebb_catalog::find(case.resource_type).gone;
        assert!(!gone.is_empty(), "{}", case.resource_type);
        for code in gone {
            assert_eq!(case.on_error(code), Ok(Progress::AlreadyGone), "{} {code}", case.resource_type);
        }
    }
}

/// A rate limit is retried, a missing permission is not, and an invalid parameter never counts as deleted.
#[test]
fn the_general_rules_apply_to_every_type() {
    for case in cases() {
        let name = case.resource_type;
        in_progress(case.on_error("RequestLimitExceeded"));
        assert_eq!(case.on_error("UnauthorizedOperation").map_err(|e| e.kind), Err(ErrorKind::Denied), "{name}");
        assert_eq!(case.on_error("InvalidParameterValue").map_err(|e| e.kind), Err(ErrorKind::Fatal), "{name}");
        assert_eq!(case.on_error("InvalidID").map_err(|e| e.kind), Err(ErrorKind::Fatal), "{name}");
    }
}

#[test]
fn final_codes_end_the_delete() {
    for (name, id, code) in
        [("AWS::EC2::SecurityGroup", "sg-1", "CannotDelete"), ("AWS::EC2::NetworkAcl", "acl-1", "InvalidParameterValue")]
    {
        let script = Script::new().ec2_error(&["Action=Delete"], code, "the default one");
        assert_eq!(
            delete_once(name, id, json!({}), script).map_err(|e| (e.kind, e.reason.to_string())),
            Err((ErrorKind::Fatal, code.to_owned()))
        );
    }
}

#[test]
fn a_closed_fence_stops_every_call() {
    let slow = [
        ("AWS::EC2::NatGateway", "nat-1"),
        ("AWS::EC2::VPCEndpoint", "vpce-1"),
        ("AWS::EC2::Instance", "i-1"),
        ("AWS::EC2::Volume", "vol-1"),
    ];
    let slow = slow.into_iter().map(|(name, id)| case(name, id, "", &[]));
    let all: Vec<Case> = cases().into_iter().chain(slow).collect();
    for case in &all {
        let mut bench = Bench::new(case.resource_type, case.id, case.properties.clone());
        bench.fence(false);
        let script = Script::new();
        assert_eq!(
            next(&mut bench, script.clone()).map_err(|e| e.reason.to_string()),
            Err(Code::FenceClosed.to_string()),
            "{}",
            case.resource_type
        );
        assert_eq!(script.seen(), Vec::<String>::new());
    }
    // `acl_associations.rs` tests its fence, because it reads before it changes anything.
    let tested =
        |name: &str| name == "AWS::EC2::SubnetNetworkAclAssociation" || all.iter().any(|case| case.resource_type == name);
    let providers = ebb_catalog::all().filter(|entry| entry.method == ebb_catalog::Method::Provider);
    assert!(
        providers.filter(|entry| entry.name.starts_with("AWS::EC2::")).all(|entry| tested(entry.name)),
        "a type has no test here"
    );
}

#[test]
fn a_route_is_deleted_by_its_only_destination() {
    for (destination, wants) in [
        ("10.0.0.0/8", "DestinationCidrBlock=10.0.0.0%2F8"),
        ("::/0", "DestinationIpv6CidrBlock=%3A%3A%2F0"),
        ("pl-1", "DestinationPrefixListId=pl-1"),
    ] {
        let script = Script::new().on(&["Action=DeleteRoute&", wants], 200, done("DeleteRoute"));
        let id = format!("rtb-1|{destination}");
        assert_eq!(delete_once("AWS::EC2::Route", &id, json!({}), script.clone()), Ok(Progress::DELETED));
        assert_eq!(script.seen()[0].matches("Destination").count(), 1, "{:?}", script.seen());
    }
}

/// Contract 2.9: Ebb takes the parts of a malformed id from the properties. If they are missing, Ebb fails or skips the
/// resource and makes no call.
#[test]
fn a_malformed_id_makes_no_call() {
    let fails = |name: &str, id: &str| {
        let answer = delete_once(name, id, json!({}), Script::new());
        assert_eq!(
            answer.map_err(|e| (e.kind, e.reason.to_string())),
            Err((ErrorKind::Fatal, Code::MalformedPhysicalId.to_string())),
            "{name} {id}"
        );
    };
    for id in ["rtb-1", "rtb-1|", "|10.0.0.0/8", "rtb-1|10.0.0.0/8|x", ""] {
        fails("AWS::EC2::Route", id);
    }
    for id in ["igw-1", "igw-1|", "|vpc-1", "igw-1|vpc-1|x", "vpc-1|igw-1"] {
        fails("AWS::EC2::VPCGatewayAttachment", id);
    }
    for id in ["sg-1", "sg-1|tcp|443", "sg-1|tcp|443|443|x", "|tcp|443|443", "sg-1|tcp|https|443"] {
        fails("AWS::EC2::SecurityGroupIngress", id);
        fails("AWS::EC2::SecurityGroupEgress", id);
    }
    for (name, id) in [
        ("AWS::EC2::NetworkAclEntry", "acl-1|100"),
        ("AWS::EC2::NetworkAclEntry", "acl-1||true"),
        ("AWS::EC2::NetworkAclEntry", "acl-1|100|yes"),
        ("AWS::EC2::EIP", "nonsense"),
        ("AWS::EC2::EIP", ""),
        ("AWS::EC2::SecurityGroup", "web-servers"),
    ] {
        let answer = delete_once(name, id, json!({}), Script::new());
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{name} {id}: {answer:?}");
    }
}

#[test]
fn the_properties_replace_a_malformed_id() {
    let properties = json!({ "RouteTableId": "rtb-2", "DestinationIpv6CidrBlock": "::/0" });
    let script = Script::new().on(&["RouteTableId=rtb-2", "DestinationIpv6CidrBlock="], 200, done("DeleteRoute"));
    assert_eq!(delete_once("AWS::EC2::Route", "Route", properties, script), Ok(Progress::DELETED));

    let properties = json!({ "NetworkAclId": "acl-2", "RuleNumber": "200", "Egress": "true" });
    let script = Script::new().on(&["NetworkAclId=acl-2", "RuleNumber=200", "Egress=true"], 200, done("DeleteNetworkAclEntry"));
    assert_eq!(delete_once("AWS::EC2::NetworkAclEntry", "Entry", properties, script), Ok(Progress::DELETED));
}

/// The inbound rule with the same number is another resource.
#[test]
fn the_direction_of_an_acl_entry_is_read_in_any_case_and_never_guessed() {
    let entry = |egress: &str| json!({ "NetworkAclId": "acl-2", "RuleNumber": 200, "Egress": egress });
    for id in ["acl-2|200|True", "Entry"] {
        let script = Script::new().on(&["RuleNumber=200", "Egress=true"], 200, done("DeleteNetworkAclEntry"));
        assert_eq!(delete_once("AWS::EC2::NetworkAclEntry", id, entry("True"), script), Ok(Progress::DELETED), "{id}");
    }
    let answer = delete_once("AWS::EC2::NetworkAclEntry", "acl-2|200|yes", entry("yes"), Script::new());
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{answer:?}");
}

/// Contract 2.8: Ebb never sends a masked value.
#[test]
fn a_resource_with_a_masked_address_is_skipped() {
    for (name, id, properties) in [
        ("AWS::EC2::Route", "Route", json!({ "RouteTableId": "***", "DestinationCidrBlock": "10.0.0.0/8" })),
        ("AWS::EC2::Route", "Route", json!({ "RouteTableId": "rtb-1", "DestinationCidrBlock": "{{resolve:ssm:cidr}}" })),
        ("AWS::EC2::NetworkAclEntry", "Entry", json!({ "NetworkAclId": "***", "RuleNumber": 100 })),
        ("AWS::EC2::VPCGatewayAttachment", "IGW|vpc-1", json!({ "InternetGatewayId": "***" })),
        ("AWS::EC2::SecurityGroup", "web-servers", json!({ "VpcId": "***" })),
    ] {
        let answer = delete_once(name, id, properties, Script::new());
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. })), "{name}: {answer:?}");
    }
}

/// DeleteFlowLogs succeeds, and its answer lists what could not be deleted.
#[test]
fn an_error_in_a_successful_answer_counts() {
    let inside = |id: &str, code: &str| {
        list(
            "DeleteFlowLogs",
            "unsuccessful",
            &[format!("<resourceId>{id}</resourceId><error><code>{code}</code><message>m</message></error>")],
        )
    };
    let run =
        |body: String| delete_once("AWS::EC2::FlowLog", "fl-1", json!({}), Script::new().on(&["DeleteFlowLogs"], 200, body));
    assert_eq!(run(inside("fl-1", "InvalidFlowLogId.NotFound")), Ok(Progress::AlreadyGone));
    assert_eq!(run(inside("fl-1", "UnauthorizedOperation")).map_err(|e| e.kind), Err(ErrorKind::Denied));
    assert_eq!(run(inside("fl-other", "InvalidFlowLogId.NotFound")), Ok(Progress::DELETED));
}

/// A group's name is only unique in its VPC.
#[test]
fn a_group_that_is_recorded_by_name_is_found_in_its_vpc() {
    let group =
        |id: &str, name: &str, vpc: &str| format!("<groupId>{id}</groupId><groupName>{name}</groupName><vpcId>{vpc}</vpcId>");
    let other_resources = [group("sg-8", "web", "vpc-2"), group("sg-9", "webs", "vpc-1")];
    let wants = ["DescribeSecurityGroups", "Value.1=web", "Value.1=vpc-1"];
    let groups = |all: &[String]| list("DescribeSecurityGroups", "securityGroupInfo", all);
    let properties = json!({ "VpcId": "vpc-1" });

    let [a, b] = other_resources.clone();
    let script = Script::new().on(&wants, 200, groups(&[a, b, group("sg-1", "web", "vpc-1")])).on(
        &["DeleteSecurityGroup", "GroupId=sg-1"],
        200,
        done("DeleteSecurityGroup"),
    );
    assert_eq!(delete_once("AWS::EC2::SecurityGroup", "web", properties.clone(), script), Ok(Progress::DELETED));

    let script = Script::new().on(&wants, 200, groups(&other_resources));
    assert_eq!(delete_once("AWS::EC2::SecurityGroup", "web", properties, script), Ok(Progress::AlreadyGone));
}
