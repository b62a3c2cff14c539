//! A subscription or a rule that one stack records alone, and another in the properties of its topic or its security group.

use super::*;

const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:alerts";
const GROUP: &str = "sg-0123456789abcdef0";

#[tokio::test(start_paused = true)]
async fn a_subscription_stays_if_the_topic_of_another_stack_has_it_inline() {
    let own = json!({"TopicArn": TOPIC, "Protocol": "email", "Endpoint": "team@example.com"});
    let own = row("AWS::SNS::Subscription", &format!("{TOPIC}:0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f"), own, &[]);
    for (endpoint, left) in [("team@example.com", &["It"][..]), ("ops@example.com", &[])] {
        let fixture = with_stack(json!({"It": own}));
        let inline = json!({"Subscription": [{"Protocol": "email", "Endpoint": endpoint}]});
        deploy(&fixture, "Prod", json!({"Alerts": row("AWS::SNS::Topic", TOPIC, inline, &[])}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_rule_stays_if_the_group_of_another_stack_has_it_inline() {
    let own = json!({"GroupId": GROUP, "IpProtocol": "tcp", "FromPort": 443, "ToPort": 443, "CidrIp": "10.0.0.0/16"});
    let own = row("AWS::EC2::SecurityGroupIngress", &format!("{GROUP}|tcp|443|443"), own, &[]);
    for (list, protocol, port, left) in [
        ("SecurityGroupIngress", "tcp", json!(443), &["It"][..]),
        ("SecurityGroupIngress", "6", json!("443"), &["It"]),
        ("SecurityGroupIngress", "tcp", json!(80), &[]),
        ("SecurityGroupEgress", "tcp", json!(443), &[]),
    ] {
        let fixture = with_stack(json!({"It": own}));
        let rule =
            json!({"IpProtocol": protocol, "FromPort": port, "ToPort": port, "CidrIp": "10.0.0.0/16", "Description": "web"});
        deploy(&fixture, "Prod", json!({"Web": row("AWS::EC2::SecurityGroup", GROUP, json!({list: [rule]}), &[])}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{rule}");
    }
}
