//! The stacks that the simulation tears down: the sample states, graphs of real CDK stacks, and generated stacks. Each has state
//! files, and rows with what the simulated AWS knows of the resources.

mod generated;
mod groups;
mod rings;
mod samples;
mod ties;

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::{Times, is_custom_resource};
use ebb_model::is_masked;
use generated::generated;
pub use generated::{fleet, huge};
pub use groups::groups;
pub use rings::ring_of;
pub use samples::{constructs, samples};
use serde_json::{Map, Value, json};

use super::kinds;
use super::promises::{Cause, How, Link, Promises, Survivor};
use super::rng::Rng;
use super::world::SECRET;

/// A stack to tear down, with its nested stacks and other objects in the bucket.
#[derive(Clone, Debug)]
pub struct Shape {
    pub name: String,
    pub stack: String,
    pub region: String,
    /// The root stacks of a sweep, when there are more than `stack`.
    pub fleet: Vec<String>,
    /// The request needs `allowNestedChild`, because the stack is a nested one.
    pub nested_by_itself: bool,
    /// The error with which every run ends.
    pub refused: Option<&'static str>,
    pub files: Vec<File>,
    /// Keys and bodies of objects that Ebb must not change.
    pub other_objects: Vec<(String, String)>,
    /// The resources (`stack/LogicalId`) that another stack's state lists, too, or that it uses without an import.
    pub shared: BTreeSet<String>,
    pub promises: Promises,
    rows: Vec<Row>,
}

/// One state file.
#[derive(Clone, Debug)]
pub struct File {
    pub stack: String,
    pub legacy: bool,
    pub state: Value,
}

/// A resource, as the simulated AWS knows it.
#[derive(Clone, Debug)]
pub struct Row {
    /// `stack/LogicalId`.
    pub id: String,
    pub stack: String,
    pub resource_type: String,
    pub physical_id: String,
    pub times: Times,
    pub is_custom: bool,
    /// Its deletion policy is a kind of `Retain`, or one that Ebb does not know.
    pub by_policy: bool,
    /// It may stay: a policy or a request retains it, another stack needs it, or it stays with such a resource.
    pub retained: bool,
    /// Its deletion policy is `Snapshot`.
    pub snapshot: bool,
    /// Its physical id or a property is masked, so Ebb skips it.
    pub masked: bool,
    /// It always fails, because it has no physical id.
    pub broken: bool,
    /// For a helper of CDK: its bucket. Nothing is left of the helper without it.
    pub target: Option<String>,
    /// The resource with which AWS deletes it.
    pub parent: Option<String>,
    /// In the first deployment it is protected or holds data.
    pub is_guarded: bool,
    /// `stack/LogicalId` of each resource that must be deleted later.
    pub needs: Vec<String>,
}

impl Row {
    /// Whether the resources on which it depends may be deleted before it: it is retained, has a masked id, or is a helper.
    pub fn stays(&self) -> bool {
        self.retained || (self.masked && !self.is_custom) || self.target.is_some()
    }

    /// Whether it is retained and lives in the network `other`, on which it depends.
    pub fn holds(&self, other: &Row) -> bool {
        let is_network = ["AWS::EC2::SecurityGroup", "AWS::EC2::Subnet", "AWS::EC2::VPC"].contains(&other.resource_type.as_str());
        is_network && self.retained && !self.masked && self.stack == other.stack && kinds::is_in_a_network(&self.resource_type)
    }
}

impl Shape {
    /// All resources except for nested stacks, which do not exist in AWS.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// The resources that depend on `id`.
    pub fn dependents(&self, id: &str) -> Vec<String> {
        self.rows.iter().filter(|row| row.needs.iter().any(|need| need == id)).map(|row| row.id.clone()).collect()
    }

    /// Whether `stack`, or the root stack around it, is to be torn down.
    pub fn is_ours(&self, stack: &str) -> bool {
        let root = stack.split('~').next().unwrap_or_default();
        let inside = stack.strip_prefix(&self.stack).is_some_and(|rest| rest.is_empty() || rest.starts_with('~'));
        inside || self.fleet.iter().any(|one| one == root)
    }

    fn new(name: &str, region: &str, stack: &str, mut files: Vec<File>) -> Shape {
        files.iter_mut().for_each(|file| add_needs(&mut file.state));
        Shape::noted(name, region, stack, files, Promises::default())
    }

    /// From states whose properties already name what each resource needs.
    fn noted(name: &str, region: &str, stack: &str, mut files: Vec<File>, promises: Promises) -> Shape {
        files.iter_mut().for_each(|file| add_secrets(&mut file.state));
        files.iter_mut().for_each(|file| add_policies(&mut file.state));
        let mut rows = rows(&files);
        let for_others = promises.kept_for_others();
        let own = rows.iter().flat_map(|row| {
            let causes = [(Cause::Policy, row.by_policy), (Cause::Snapshot, row.snapshot)].into_iter();
            causes.filter(|(_, applies)| *applies).map(|(cause, _)| Survivor { id: &row.id, cause })
        });
        let with = retained_with(&promises, own);
        rows.iter_mut().for_each(|row| row.retained |= with.contains(&row.id) || for_others.contains(&*row.id));
        keep_keys_and_passwords(&mut rows, &promises);
        keep_handlers(&mut rows);
        let shared = handed_over(&rows, &promises);
        let other_objects = vec![
            (format!("cdkd/Bystander/{region}/state.json"), bystander(region)),
            (
                format!("cdkd/Bystander/{region}/lock.json"),
                r#"{"owner":"jo@host:1","timestamp":5,"expiresAt":99999999999999,"operation":"deploy"}"#.into(),
            ),
            (format!("cdkd/{stack}/other-region-1/lock.json"), "{}".into()),
            (format!("cdkd/{stack}X/{region}/lock.json"), "{}".into()),
            ("custom-resource-responses/cdkd-of-another-stack.json".into(), "{}".into()),
        ];
        Shape {
            name: name.to_owned(),
            stack: stack.to_owned(),
            region: region.to_owned(),
            fleet: Vec::new(),
            nested_by_itself: false,
            refused: None,
            files,
            other_objects,
            shared,
            promises,
            rows,
        }
    }

    /// Adds a second stack under one of [`PREFIXES`]. It contains some of the same resources, as `cdkd import` can do, or names
    /// data stores without an import. They have no dependencies and no other resource refers to them, so a teardown can still
    /// delete all the others. Also adds a backup, and a stack that has only the same name; neither keeps anything.
    pub fn with_neighbour(mut self, rng: &Rng) -> Shape {
        let resources = |stack: &str| self.files.iter().find(|file| file.stack == stack).map(|file| &file.state["resources"]);
        let recorded = |row: &Row| {
            let logical_id = row.id.split_once('/').map_or("", |(_, id)| id);
            resources(&row.stack).map(|rows| rows[logical_id].clone()).unwrap_or_default()
        };
        let is_plain = |row: &&Row| ADOPTED.contains(&row.resource_type.as_str()) && row.needs.is_empty();
        let can_be_shared = |row: &&Row| is_plain(row) && !row.retained && !row.masked && !row.broken && !row.snapshot;
        let free: Vec<&Row> = self.rows.iter().filter(can_be_shared).collect();
        let mut adopted = Map::new();
        let mut shared = BTreeSet::new();
        for _ in 0..if free.is_empty() { 0 } else { rng.between(1, 3) } {
            let row = free[rng.below(free.len())];
            let record = recorded(row);
            let id = record["physicalId"].as_str().unwrap_or_default().to_owned();
            let names = |other: &&Row| other.id != row.id && recorded(other)["properties"].to_string().contains(&id);
            if self.rows.iter().any(|other| names(&other)) {
                continue;
            }
            shared.insert(row.id.clone());
            let record = match VARIABLES
                .iter()
                .find(|(resource_type, _)| *resource_type == row.resource_type && !id.contains(':') && rng.chance(600))
            {
                Some(&(_, variable)) => {
                    let properties = json!({"Environment": {"Variables": {variable: id}}});
                    row_of("AWS::Lambda::Function", &format!("Neighbour-User{}", adopted.len()), properties, json!([]))
                }
                None => json!({"physicalId": id, "resourceType": row.resource_type, "properties": {}, "dependencies": []}),
            };
            adopted.insert(format!("Adopted{}", adopted.len()), record);
        }
        if !adopted.is_empty() {
            let state = json!({"version": 11, "stackName": "Neighbour", "region": self.region, "resources": adopted}).to_string();
            self.other_objects.push((format!("{}/Neighbour/{}/state.json", rng.pick(PREFIXES), self.region), state));
        }
        let own = format!("{}/{}/state.json", self.stack, self.region);
        self.other_objects.push((format!("other-team/{own}"), bystander(&self.region)));
        self.other_objects.extend(self.files.first().map(|file| (format!("{IGNORED_PREFIX}/{own}"), file.state.to_string())));
        self.shared = shared;
        self
    }
}

/// The app's `IgnorePrefixes`.
pub const IGNORED_PREFIX: &str = "backup";
/// Where a second stack can have its state.
const PREFIXES: &[&str] = &["cdkd", "cdkd", "cdkd/dev", "team-b", "teams/c"];
/// Types of data stores, each with a variable in which a function of a second stack can have the name of one.
const VARIABLES: &[(&str, &str)] = &[
    ("AWS::DynamoDB::Table", "TABLE_NAME"),
    ("AWS::ECR::Repository", "REPOSITORY"),
    ("AWS::Logs::LogGroup", "LOG_GROUP"),
    ("AWS::S3::Bucket", "BUCKET"),
];
/// Types of which a second stack may adopt a resource.
const ADOPTED: &[&str] = &[
    "AWS::DynamoDB::Table",
    "AWS::ECR::Repository",
    "AWS::IAM::Role",
    "AWS::Logs::LogGroup",
    "AWS::S3::Bucket",
    "AWS::SNS::Topic",
    "AWS::SQS::Queue",
];

/// Adds a secret to the properties of every resource and to the outputs of every state.
fn add_secrets(state: &mut Value) {
    state["outputs"]["SimOutput"] = format!("{SECRET}-output").into();
    for row in state["resources"].as_object_mut().into_iter().flat_map(Map::values_mut) {
        row["properties"]["SimSecret"] = format!("{SECRET}-property").into();
    }
}

/// Adds the ids of its dependencies to each resource, because the simulated AWS refuses to delete these first.
fn add_needs(state: &mut Value) {
    let Some(rows) = state["resources"].as_object_mut() else { return };
    let named =
        |(id, row): (&String, &Value)| Some((id.clone(), row["physicalId"].as_str().filter(|id| !is_masked(id))?.to_owned()));
    let names: BTreeMap<String, String> = rows.iter().filter_map(named).collect();
    for row in rows.values_mut() {
        row["properties"]["SimNeeds"] = dependencies(row).filter_map(|need| names.get(need).cloned()).collect();
    }
}

fn bystander(region: &str) -> String {
    json!({
        "version": 9, "stackName": "Bystander", "region": region, "outputs": {}, "exportNames": [], "lastModified": 5,
        "resources": {"Queue": {
            "physicalId": "bystander", "resourceType": "AWS::SQS::Queue", "properties": {}, "dependencies": []
        }},
    })
    .to_string()
}

fn rows(files: &[File]) -> Vec<Row> {
    let mut rows = Vec::new();
    // The dependencies of each nested stack, which all its resources have, too; and the resources of each stack.
    let mut inherited: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut inside: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for file in files {
        let empty = Map::new();
        let resources = file.state["resources"].as_object().unwrap_or(&empty);
        inside.insert(file.stack.clone(), resources.keys().map(|id| format!("{}/{id}", file.stack)).collect());
        for (id, row) in resources {
            if row["resourceType"] == "AWS::CloudFormation::Stack" {
                let needs = dependencies(row).map(|need| format!("{}/{need}", file.stack)).collect();
                inherited.insert(format!("{}~{id}", file.stack), needs);
            }
        }
    }
    for file in files {
        let Some(resources) = file.state["resources"].as_object() else { continue };
        let names = Names::from_resources(resources);
        for (id, row) in resources {
            let resource_type = row["resourceType"].as_str().unwrap_or_default();
            if resource_type == "AWS::CloudFormation::Stack" {
                continue;
            }
            let is_custom = is_custom_resource(resource_type);
            let mut local: BTreeSet<String> =
                dependencies(row).filter(|need| resources.contains_key(*need)).map(str::to_owned).collect();
            if is_custom {
                local.extend(names.behind(row));
            }
            local.remove(id);
            let mut needs: BTreeSet<String> = inherited.get(&file.stack).into_iter().flatten().cloned().collect();
            for need in local {
                // A dependency on a nested stack means all resources of that stack.
                match inside.get(&format!("{}~{need}", file.stack)) {
                    Some(children) if resources[&need]["resourceType"] == "AWS::CloudFormation::Stack" => {
                        needs.extend(children.clone())
                    }
                    _ => drop(needs.insert(format!("{}/{need}", file.stack))),
                }
            }
            let policy = row["deletionPolicy"].as_str();
            let by_policy = !matches!(policy, None | Some("Delete" | "Snapshot"));
            let strings = || row["properties"].as_object().into_iter().flat_map(|p| p.values()).filter_map(Value::as_str);
            rows.push(Row {
                id: format!("{}/{id}", file.stack),
                stack: file.stack.clone(),
                resource_type: resource_type.to_owned(),
                physical_id: row["physicalId"].as_str().unwrap_or_default().to_owned(),
                times: ebb_catalog::find(resource_type).times_of(row["properties"].as_object().unwrap_or(&Map::new())),
                is_custom,
                by_policy,
                retained: by_policy,
                target: names.bucket_of(row).map(|bucket| format!("{}/{bucket}", file.stack)),
                parent: names.parent_of(row).map(|parent| format!("{}/{parent}", file.stack)),
                is_guarded: false,
                snapshot: policy == Some("Snapshot")
                    && (resource_type != "AWS::RDS::DBInstance" || row["properties"]["DBClusterIdentifier"].is_null()),
                masked: row["physicalId"] == "***" || strings().any(is_masked),
                broken: !row["physicalId"].is_string(),
                needs: needs.into_iter().collect(),
            });
        }
    }
    rows
}

/// What is retained with the `survivors`. Their containers are not: these stay in the state.
pub fn retained_with<'a>(promises: &'a Promises, survivors: impl Iterator<Item = Survivor<'a>>) -> BTreeSet<String> {
    let links = survivors.flat_map(|survivor| promises.kept_with(survivor, |_| true));
    links.filter(|noted| noted.link != Link::Container).map(|noted| noted.to.clone()).collect()
}

/// What other stacks record, too, with what AWS deletes together with it. The state need not keep these records.
fn handed_over(rows: &[Row], promises: &Promises) -> BTreeSet<String> {
    let is_recorded = |id: &str| promises.ties.iter().any(|tie| tie.how == How::Records && tie.id == id);
    let is_setting = |row: &Row| row.resource_type == "AWS::S3::BucketPolicy" && row.needs.iter().any(|need| is_recorded(need));
    let goes_along =
        |row: &&Row| !row.by_policy && is_recorded(&row.id) || is_setting(row) || row.target.as_deref().is_some_and(is_recorded);
    rows.iter().filter(goes_along).map(|row| row.id.clone()).collect()
}

/// The deletion policy `Snapshot` also keeps the key that encrypts the snapshot. A retained resource keeps its keys and secrets,
/// unless it is a custom resource. Where the generator has noted the links, they say that, and not the dependencies.
pub fn keep_keys_and_passwords(rows: &mut [Row], promises: &Promises) {
    if !promises.links.is_empty() {
        return;
    }
    let takes_snapshot = |row: &&Row| row.snapshot || kinds::has_snapshot_by_default(&row.resource_type);
    let snapshot_needs: BTreeSet<String> = rows.iter().filter(takes_snapshot).flat_map(|row| row.needs.clone()).collect();
    for row in rows.iter_mut().filter(|row| snapshot_needs.contains(&row.id)) {
        row.retained |= kinds::is_key(&row.resource_type);
    }
    loop {
        let used: BTreeSet<String> =
            rows.iter().filter(|row| row.retained && !row.is_custom).flat_map(|row| row.needs.clone()).collect();
        let is_kept = |row: &&mut Row| used.contains(&row.id) && kinds::is_credential(&row.resource_type);
        let Some(row) = rows.iter_mut().filter(|row| !row.retained).find(is_kept) else { return };
        row.retained = true;
    }
}

/// CDK's helper stays with a retained bucket. No policy shows what a handler may do in a retained database, so a custom resource that
/// depends on one is retained, too.
fn keep_handlers(rows: &mut [Row]) {
    let by_policy: BTreeSet<String> = rows.iter().filter(|row| row.by_policy).map(|row| row.id.clone()).collect();
    for row in rows.iter_mut() {
        row.retained |= row.target.as_ref().is_some_and(|bucket| by_policy.contains(bucket));
    }
    let is_database =
        |row: &&Row| ebb_catalog::holds::is_holder(&row.resource_type) && ebb_catalog::has_contents(&row.resource_type);
    let mut reaching: BTreeSet<String> =
        rows.iter().filter(|row| row.retained).filter(is_database).map(|row| row.id.clone()).collect();
    while let Some(row) =
        rows.iter_mut().find(|row| !reaching.contains(&row.id) && row.needs.iter().any(|need| reaching.contains(need)))
    {
        row.retained |= row.is_custom && row.target.is_none();
        reaching.insert(row.id.clone());
    }
}

fn dependencies(row: &Value) -> impl Iterator<Item = &str> {
    row["dependencies"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// Finds functions and roles of a stack by name.
struct Names<'a>(&'a Map<String, Value>);

impl<'a> Names<'a> {
    fn from_resources(resources: &'a Map<String, Value>) -> Self {
        Names(resources)
    }

    fn named(&self, resource_type: &str, arn: &str) -> Option<&'a str> {
        let name = arn.rsplit([':', '/']).next().unwrap_or(arn);
        self.0
            .iter()
            .find(|(_, row)| row["resourceType"] == resource_type && row["physicalId"] == name)
            .map(|(id, _)| id.as_str())
    }

    /// The bucket that a custom resource of CDK empties.
    fn bucket_of(&self, row: &Value) -> Option<&'a str> {
        if row["resourceType"] != "Custom::S3AutoDeleteObjects" {
            return None;
        }
        let name = row["properties"]["BucketName"].as_str()?;
        self.named("AWS::S3::Bucket", name)
    }

    /// The resource with which AWS deletes this one.
    fn parent_of(&self, row: &Value) -> Option<&'a str> {
        let named = row["properties"].get(kinds::parent_property(row["resourceType"].as_str()?)?)?;
        self.0.iter().find(|(_, parent)| parent["physicalId"] == *named).map(|(id, _)| id.as_str())
    }

    /// The handler of a custom resource, the handler's role and that role's policies.
    fn behind(&self, custom: &Value) -> Vec<String> {
        let mut found = Vec::new();
        let Some(token) = custom["properties"]["ServiceToken"].as_str() else { return found };
        let Some(function) = self.named("AWS::Lambda::Function", token) else { return found };
        found.push(function.to_owned());
        let Some(role) = self.0[function]["properties"]["Role"].as_str().and_then(|arn| self.named("AWS::IAM::Role", arn)) else {
            return found;
        };
        found.push(role.to_owned());
        let name = &self.0[role]["physicalId"];
        for (id, row) in self.0 {
            let names_role = row["properties"]["Roles"].as_array().is_some_and(|roles| roles.contains(name));
            if row["resourceType"] == "AWS::IAM::Policy" && names_role {
                found.push(id.clone());
            }
        }
        found
    }
}

/// A random stack.
pub fn draw(rng: &Rng) -> Shape {
    match rng.below(10) {
        0..=4 => samples()[rng.below(samples().len())].clone(),
        5 => constructs()[rng.below(constructs().len())].clone(),
        _ => generated(rng),
    }
}

/// Gives data the policy that it has by default. These stacks have no events, so Ebb could otherwise take them for imported ones.
fn add_policies(state: &mut Value) {
    for row in state["resources"].as_object_mut().into_iter().flat_map(|rows| rows.values_mut()) {
        let name = row["resourceType"].as_str().unwrap_or_default();
        if ebb_catalog::can_hold_data(name) && !name.starts_with("AWS::RDS::") && row.get("deletionPolicy").is_none() {
            row["deletionPolicy"] = "Delete".into();
        }
    }
}

fn row_of(resource_type: &str, physical_id: &str, properties: Value, dependencies: Value) -> Value {
    json!({
        "physicalId": physical_id, "resourceType": resource_type, "properties": properties, "attributes": {},
        "dependencies": dependencies, "provisionedBy": "sdk",
    })
}

fn state_of(stack: &str, region: &str, resources: Map<String, Value>) -> Value {
    json!({
        "version": 11, "stackName": stack, "region": region, "resources": resources, "outputs": {}, "exportNames": [],
        "imports": [], "outputReads": [], "lastModified": 1_762_000_000_000_u64,
    })
}

#[cfg(test)]
mod tests {
    use super::generated::custom;
    use super::*;

    #[test]
    fn there_are_stacks_of_all_sizes() {
        assert_eq!(samples().len(), 10);
        let sizes: Vec<usize> = constructs().iter().map(|shape| shape.rows().len()).collect();
        assert!((40..=45).contains(&sizes.len()) && sizes[0] <= 5 && sizes[sizes.len() - 1] >= 55, "{sizes:?}");
    }

    #[test]
    fn a_custom_resource_depends_on_its_handler_and_the_handlers_role() {
        let rng = Rng::new(1, "shape");
        let (mut rows_of, mut ids) = (Map::new(), Vec::new());
        custom(&rng, "S", 0, &mut rows_of, &mut ids);
        let files = [File { stack: "S".into(), legacy: false, state: json!({"resources": rows_of}) }];
        let rows = rows(&files);
        let custom = rows.iter().find(|row| row.is_custom).unwrap();
        assert_eq!(custom.needs, ["S/Handler0", "S/Policy0", "S/Role0"]);
    }

    #[test]
    fn the_resources_of_a_nested_stack_have_its_dependencies() {
        let shape = samples().iter().find(|shape| shape.name == "06").unwrap();
        let child = shape.rows().iter().find(|row| row.id.ends_with("/IndexerSource3D")).unwrap();
        assert!(child.needs.contains(&"Storefront/CatalogTable0A".to_owned()), "{:?}", child.needs);
    }
}
