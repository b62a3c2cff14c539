//! A subscription and the rule of a security group can be a resource of their own, or an entry in the properties of their topic or
//! group. AWS has only one for both, so two stacks can record the same one in these two ways.
//!
//! For example, the topic of `Prod` lists a mail address under `Subscription`, and a preview subscribes the same address. SNS
//! answers with the existing subscription, and the preview's teardown must not delete that.

use serde_json::{Map, Value};

use super::identity::Identity;
use crate::{Row, json};

struct InlinePart {
    resource_type: &'static str,
    /// The property in which it names its whole.
    names_whole_in: &'static str,
    whole_type: &'static str,
    /// The property of the whole that lists such parts.
    listed_in: &'static str,
}

const PARTS: [InlinePart; 3] = [
    InlinePart {
        resource_type: "AWS::SNS::Subscription",
        names_whole_in: "TopicArn",
        whole_type: "AWS::SNS::Topic",
        listed_in: "Subscription",
    },
    InlinePart {
        resource_type: "AWS::EC2::SecurityGroupIngress",
        names_whole_in: "GroupId",
        whole_type: "AWS::EC2::SecurityGroup",
        listed_in: "SecurityGroupIngress",
    },
    InlinePart {
        resource_type: "AWS::EC2::SecurityGroupEgress",
        names_whole_in: "GroupId",
        whole_type: "AWS::EC2::SecurityGroup",
        listed_in: "SecurityGroupEgress",
    },
];

/// The properties that tell one part of a whole from another.
const DISTINCT: [&str; 11] = [
    "CidrIp",
    "CidrIpv6",
    "DestinationPrefixListId",
    "DestinationSecurityGroupId",
    "Endpoint",
    "FromPort",
    "IpProtocol",
    "Protocol",
    "SourcePrefixListId",
    "SourceSecurityGroupId",
    "ToPort",
];

/// The parts that the properties of a topic or a security group list.
pub fn within(whole: &Row) -> Vec<Identity> {
    let mut found = Vec::new();
    for part in PARTS.iter().filter(|part| part.whole_type == whole.resource_type) {
        let (Ok(id), Some(listed)) = (whole.address(), whole.properties.get(part.listed_in)) else { continue };
        found.extend(json::items(listed).iter().filter_map(Value::as_object).map(|entry| part.identity(id, entry)));
    }
    found
}

/// Returns the identity that [`within`] gives this subscription or rule if its topic or group lists it.
/// `None` for another type, or a record that names no topic or group.
pub fn as_listed(row: &Row) -> Option<Identity> {
    let part = PARTS.iter().find(|part| part.resource_type == row.resource_type)?;
    Some(part.identity(row.properties.get(part.names_whole_in)?.as_str()?, &row.properties))
}

impl InlinePart {
    /// Returns the identity of a subscription or a rule: its `whole`, and the normalised properties that tell it from others.
    fn identity(&self, whole: &str, properties: &Map<String, Value>) -> Identity {
        let text = |name: &str| Some(properties.get(name)?.to_string().trim_matches('"').to_ascii_lowercase());
        // EC2 ignores the ports of a rule for all protocols, and takes a protocol by its name or its number.
        // https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_IpPermission.html
        let has_ports = text("IpProtocol").is_none_or(|protocol| protocol != "-1");
        let mut words = vec![whole.to_owned()];
        for name in DISTINCT.into_iter().filter(|name| has_ports || !name.ends_with("Port")) {
            let Some(value) = text(name) else { continue };
            let value = match (name, value.as_str()) {
                ("IpProtocol", "1") => "icmp",
                ("IpProtocol", "6") => "tcp",
                ("IpProtocol", "17") => "udp",
                ("IpProtocol", "58") => "icmpv6",
                (_, value) => value,
            };
            words.push(format!("{name}={value}"));
        }
        Identity::from_words(self.resource_type, &Vec::from_iter(words.iter().map(String::as_str)))
    }
}
