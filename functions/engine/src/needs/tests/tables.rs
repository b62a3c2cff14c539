//! Every cell of both tables.

use ebb_model::{Layout, Options, Run, StateDoc};
use serde_json::{Value, json};

use crate::graph::testing::rows;
use crate::needs::between::{Consequence, How, NamedResource, Other, Relation, answer};
use crate::needs::{Cause, HowItStays, Link, Links, Survivor, walk};
use crate::{Graph, Node};

const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:login-a1b2c3";
const TABLE: &str = "arn:aws:dynamodb:us-east-1:123456789012:table/orders";
const CAUSES: [Cause; 11] = [
    Cause::Policy,
    Cause::Request,
    Cause::Copy,
    Cause::Rotation,
    Cause::Spared,
    Cause::Guard,
    Cause::Neighbour,
    Cause::Occupied,
    Cause::Shared,
    Cause::Skipped,
    Cause::SkippedData,
];

/// A survivor and one other resource, which is `link` to it.
fn pair(link: Link) -> Vec<Node> {
    let both = |survivor: (&str, &str, Value), other: (&str, &str, Value)| {
        rows(json!([["Survivor", survivor.0, survivor.1, survivor.2], ["Other", other.0, other.1, other.2]]))
    };
    let (none, bucket) = (|| json!({}), || ("AWS::S3::Bucket", "photos", json!({})));
    let (secret, table) = (|| ("AWS::SecretsManager::Secret", SECRET, none()), || ("AWS::DynamoDB::Table", "orders", none()));
    let (db, function) =
        (|properties| ("AWS::RDS::DBInstance", "db", properties), |properties| ("AWS::Lambda::Function", "f", properties));
    match link {
        Link::Key => both(db(json!({"KmsKeyId": KEY})), ("AWS::KMS::Key", KEY, none())),
        Link::Alias => both(db(json!({"KmsKeyId": "alias/db"})), ("AWS::KMS::Alias", "alias/db", none())),
        Link::Password => both(db(json!({"MasterUserPassword": format!("{{{{resolve:secretsmanager:{SECRET}}}}}")})), secret()),
        Link::SecretPart => both(secret(), ("AWS::SecretsManager::RotationSchedule", "r", json!({"SecretId": SECRET}))),
        Link::Network => both(db(json!({"VPCSecurityGroups": ["sg-1"]})), ("AWS::EC2::SecurityGroup", "sg-1", none())),
        Link::OptionGroup => both(db(json!({"OptionGroupName": "audit"})), ("AWS::RDS::OptionGroup", "audit", none())),
        Link::Store => both(db(json!({"DBClusterIdentifier": "shop"})), ("AWS::RDS::DBCluster", "shop", none())),
        Link::Container => rows(json!([
            ["Survivor", "AWS::Glue::Table", "sales|items", {"CatalogId": "1"}, ["Other"]],
            ["Other", "AWS::Glue::Database", "sales"],
        ])),
        Link::Contents => both(
            ("AWS::Timestream::Database", "sales", none()),
            ("AWS::Timestream::Table", "sales|items", json!({"DatabaseName": "sales"})),
        ),
        Link::Item => {
            both(("AWS::Glue::Database", "sales", none()), ("AWS::Glue::Table", "sales|items", json!({"DatabaseName": "sales"})))
        }
        Link::Parent => {
            both(("AWS::ApiGateway::Stage", "prod", json!({"RestApiId": "abc"})), ("AWS::ApiGateway::RestApi", "abc", none()))
        }
        Link::RunsWith => {
            both(function(json!({"Role": "arn:aws:iam::123456789012:role/app"})), ("AWS::IAM::Role", "app", none()))
        }
        Link::OwnRole => both(
            ("AWS::Cognito::UserPoolGroup", "pool|admins", json!({"RoleArn": "arn:aws:iam::123456789012:role/app"})),
            ("AWS::IAM::Role", "app", none()),
        ),
        Link::Uses => both(function(json!({"Environment": {"Variables": {"TABLE": "orders"}}})), table()),
        Link::Grants => both(("AWS::IAM::Role", "app", json!({"Policies": [{"Statement": [{"Resource": TABLE}]}]})), table()),
        Link::GrantedData => pair(Link::Grants),
        Link::Restriction => {
            let policy = json!({"Bucket": "photos", "PolicyDocument": {"Statement": [{"Effect": "Deny", "Action": "s3:*"}]}});
            both(bucket(), ("AWS::S3::BucketPolicy", "photos", policy))
        }
        Link::Empties => pair(Link::MayEmpty),
        Link::Setting => both(bucket(), ("AWS::S3::BucketPolicy", "photos", json!({"Bucket": "photos"}))),
        Link::Configures => {
            both(table(), ("AWS::ApplicationAutoScaling::ScalableTarget", "t", json!({"ResourceId": "table/orders"})))
        }
        Link::Member => both(("AWS::RDS::DBCluster", "shop", none()), db(json!({"DBClusterIdentifier": "shop"}))),
        Link::MayEmpty => both(bucket(), ("Custom::Cleaner", "c", json!({"Targets": ["photos"]}))),
        Link::Handler => both(secret(), ("Custom::Seed", "s", json!({"Into": SECRET}))),
        Link::Notifications => both(bucket(), ("Custom::S3BucketNotifications", "n", json!({"BucketName": "photos"}))),
        Link::OldCopy => {
            let old = json!({"resourceType": table().0, "physicalId": "old", "properties": {}});
            let old = json!([{"logicalId": "Survivor", "supersededAt": 5, "state": old}]);
            let row = json!({"resourceType": table().0, "physicalId": "new", "properties": {}});
            let state = json!({"version": 18, "resources": {"Survivor": row}, "supersededResources": old}).to_string();
            Node::all([("S", &StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap())])
        }
    }
}

/// One letter for each of [`CAUSES`]: the other resource gets the survivor's Fate, is Retained, Held in the state, handed Over, or
/// goes (`-`).
fn expected(link: Link) -> &'static str {
    match link {
        //           Policy Request Copy Rotation Spared Guard Neighbour Occupied Shared Skipped SkippedData
        Link::Key => "R R R R F H R H H - H",
        Link::Alias | Link::Password => "R R - R F H R H H - H",
        Link::SecretPart => "R R - R - H R H R - -",
        Link::Network | Link::Store => "H H - H F H H H H - -",
        Link::OptionGroup => "H H R H F H H H H - -",
        Link::Container => "H H - H - H H H H H H",
        Link::Contents => "R F - - F H R H - - -",
        Link::Parent => "- F - - F H R H H - -",
        Link::RunsWith => "- - - R F H R H H - -",
        Link::OwnRole => "R R - R - - - - - - -",
        Link::Uses => "- - - - F H R H H - -",
        Link::Grants => "- - - - F - - - H - -",
        Link::Setting => "- - - R F H R H O - -",
        Link::Configures | Link::Handler => "- - - - - H R H R - -",
        Link::Member => "- - - - F H R H R - -",
        Link::MayEmpty => "- F - - - H R H R - -",
        Link::Notifications => "- - - - - H - - O - -",
        Link::Item | Link::Restriction => "R R - - - - - - - - -",
        Link::Empties => "R - - - - - - - - - -",
        Link::GrantedData => "- - - - - - R - - - -",
        Link::OldCopy => "- F - - - - - - - - -",
    }
}

#[test]
fn each_cause_follows_the_links_that_its_column_says() {
    for link in Link::ALL {
        let graph = Graph::build(pair(link)).unwrap();
        let links = Links::from_graph(&graph, "us-east-1");
        assert_eq!(links.from(0, link), [1], "{link:?}");
        let cell = |cause: Cause| {
            let effects =
                [(HowItStays::Fate, "F"), (HowItStays::Retained, "R"), (HowItStays::Held, "H"), (HowItStays::HandedOver, "O")];
            let follows =
                |effect| walk(&links, &[Survivor { node: 0, cause }], effect, |_| true).iter().any(|stay| stay.link == link);
            effects.into_iter().find(|(effect, _)| follows(*effect)).map_or("-", |(_, letter)| letter)
        };
        assert_eq!(CAUSES.map(cell).join(" "), expected(link), "{link:?}");
    }
}

#[test]
fn a_custom_resource_that_stays_needs_nothing() {
    let graph =
        Graph::build(rows(json!([["Seed", "Custom::Seed", "s", {"KmsKeyId": KEY}], ["Key", "AWS::KMS::Key", KEY]]))).unwrap();
    let stays = walk(
        &Links::from_graph(&graph, "us-east-1"),
        &[Survivor { node: 0, cause: Cause::Policy }],
        HowItStays::Retained,
        |_| true,
    );
    assert!(stays.is_empty(), "{stays:?}");
}

#[test]
fn between_stacks_the_property_decides() {
    let (plain, anyone) = (NamedResource::default(), Other::default());
    let (store, exported) = (NamedResource { is_store: true, ..plain }, NamedResource { is_exported: true, ..plain });
    let (confirmed, named) = (
        |base| NamedResource { is_confirmed: true, ..base },
        |base| NamedResource { is_retained: true, is_in_retain_resources: true, ..base },
    );
    let with = |relation| Other { relation, ..anyone };
    for (how, named, other, expected) in [
        (How::Property, exported, anyone, Consequence::RefuseExported),
        (How::Property, NamedResource { is_exported: true, ..store }, anyone, Consequence::RefuseExported),
        (How::Property, confirmed(exported), anyone, Consequence::RefuseExported),
        (How::Property, named(exported), anyone, Consequence::Retain),
        (How::Property, exported, with(Relation::GoesToo), Consequence::Delete),
        (How::Property, exported, with(Relation::GoesLater), Consequence::Warn),
        (How::Property, store, anyone, Consequence::Retain),
        (How::Property, confirmed(store), anyone, Consequence::Retain),
        (How::Property, store, with(Relation::GoesLater), Consequence::Retain),
        (How::Property, store, with(Relation::GoesToo), Consequence::Delete),
        (How::DataKey, store, anyone, Consequence::Retain),
        (How::DataKey, store, with(Relation::GoesToo), Consequence::Hold),
        (How::Contents, store, anyone, Consequence::Hold),
        (How::Contents, store, with(Relation::GoesToo), Consequence::Hold),
        (How::StateKey, store, with(Relation::GoesToo), Consequence::Retain),
        (How::Notifications, plain, anyone, Consequence::OwnEntriesOnly),
        (How::Property, plain, anyone, Consequence::Refuse),
        (How::Contents, plain, anyone, Consequence::Refuse),
        (How::Property, confirmed(plain), anyone, Consequence::Warn),
        (How::Property, named(plain), anyone, Consequence::Retain),
        (How::Property, NamedResource { is_retained: true, ..plain }, anyone, Consequence::Retain),
        (How::Property, plain, with(Relation::Inside), Consequence::Retain),
        (How::Policy, store, with(Relation::GoesToo), Consequence::Delete),
        (How::Policy, store, with(Relation::GoesLater), Consequence::Retain),
        (How::Policy, exported, anyone, Consequence::Warn),
        (How::Policy, store, anyone, Consequence::Retain),
        (How::Policy, confirmed(store), anyone, Consequence::Warn),
        (How::Watches, store, anyone, Consequence::Warn),
        (How::Watches, exported, anyone, Consequence::Warn),
    ] {
        assert_eq!(answer(how, named, other, &Run::default()), expected, "{how:?} {named:?} {other:?}");
    }
    let retaining = Other { retains_user: true, ..with(Relation::GoesToo) };
    assert_eq!(answer(How::DataKey, store, retaining, &Run::default()), Consequence::Retain);
    assert_eq!(answer(How::Contents, store, retaining, &Run::default()), Consequence::Hold);
    let with_data = Run { options: Options { delete_data: true, ..Options::default() }, ..Run::default() };
    assert_eq!(answer(How::Contents, store, with(Relation::GoesToo), &with_data), Consequence::Hold);
    let dry_run = Run { dry_run: true, ..Run::default() };
    assert_eq!(answer(How::Contents, store, with(Relation::GoesToo), &dry_run), Consequence::Warn);
}
