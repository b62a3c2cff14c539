//! The words by which others can name a resource, and when a mention of such a word means it.

use ebb_catalog::holds::{Named, held};
use ebb_catalog::{PhysicalId, unique_ids};
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::identity::unique_with;
use ebb_model::cdkd::state::sets_name;
use ebb_model::text::glob;
use ebb_model::{Arn, Row, is_masked};
use serde_json::Value;

use super::mentions::{self, Form, Mention, looks_generated, own_host};
use super::nouns::{PARAMETER, is_everyday_word, is_path_of_settings, means};
use super::texts::{Text, is_own_name};
use super::{folders, replicas};

const ZONE: &str = "AWS::Route53::HostedZone";
/// Attributes that name the resource, or something that AWS made for it and deletes with it.
const OWN_ATTRIBUTES: [&str; 6] =
    ["AllocationId", "Arn", "DefaultSecurityGroup", "Id", "MasterUserSecret.SecretArn", "RootVolumeId"];
/// Services that have another name in ARNs than in types.
const IN_ARNS: [(&str, &str); 7] = [
    ("apigatewayv2", "apigateway"),
    ("cognito", "cognito-idp"),
    ("docdb", "rds"),
    ("kinesisfirehose", "firehose"),
    ("neptune", "rds"),
    ("opensearchservice", "es"),
    ("stepfunctions", "states"),
];

/// A word that names a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct IndexedWord {
    pub(super) word: String,
    pub(super) kind: WordKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum WordKind {
    /// Nothing else has this word, so it counts anywhere.
    Generated,
    /// A person may have chosen it, so it counts only with evidence.
    Chosen,
    /// It is unique only within its parents, so it counts only together with their IDs.
    Within(Vec<String>),
    Host,
    Domain,
    /// A folder in which the parameter is.
    Folder,
}

/// What is known of a resource that others may name.
#[derive(Debug)]
pub(super) struct Nameable {
    pub(super) resource_type: String,
    /// In lower case, as its type has it.
    service: String,
    /// Service and resource of its own ARNs.
    arns: Vec<(String, String)>,
    /// Empty if it belongs to no region.
    pub(super) regions: Vec<String>,
    account: Option<String>,
    pub(super) words: Vec<IndexedWord>,
}

impl Nameable {
    /// Collects the words, ARNs and regions by which others can name a resource. One without an ID of its own gets no words.
    pub(super) fn from_row(row: &Row, region: &str) -> Nameable {
        let resource_type = type_in_aws(row).to_owned();
        let service = resource_type.split("::").nth(1).unwrap_or_default().to_ascii_lowercase();
        let regions = Vec::from_iter((!ebb_catalog::is_global(&resource_type)).then(|| region.to_owned()));
        let mut target = Nameable { resource_type, service, arns: Vec::new(), regions, account: None, words: Vec::new() };
        if let Some(id) = own_id(row) {
            target.add_id(row, id);
            target.add_attributes(row);
            if row.resource_type == PARAMETER {
                let folders = folders::folders_for_parameter(id).into_iter();
                target.words.extend(folders.map(|folder| IndexedWord { word: folder.to_owned(), kind: WordKind::Folder }));
            }
            if !target.regions.is_empty() {
                target.regions.extend(replicas::regions_of(row).into_iter().map(str::to_owned));
            }
            if row.resource_type == ZONE
                && let Some(domain) = row.properties.get("Name").and_then(Value::as_str)
            {
                target.add_word(domain.trim_end_matches('.'), WordKind::Domain);
            }
        }
        target
    }

    /// Adds the words in the physical ID. A part that is unique only within its parents counts only together with them.
    fn add_id(&mut self, row: &Row, id: &str) {
        let is_of_parent = |part: &&str| {
            let mut others =
                row.properties.iter().filter(|(name, _)| !is_own_name(row, name) && !means(name, &row.resource_type));
            // No template has the resource's own ARN, even in a property with its noun, such as the `TableBucketARN` of a table.
            let is_borrowed = part.starts_with("arn:") && row.properties.values().any(|value| value == part);
            id.contains('|') && (is_borrowed || others.any(|(_, value)| value == part))
        };
        let (mut parents, parts): (Vec<&str>, Vec<&str>) = id.split('|').partition(is_of_parent);
        let named = unique_with(&row.resource_type).into_iter().filter_map(|name| row.properties.get(name)?.as_str());
        // A state may name the default group or event bus, or leave it out.
        parents.extend(named.filter(|parent| *parent != "default" && !parts.contains(parent)));
        for part in parts {
            if let Some(arn) = Arn::parse(part) {
                self.add_arn(row, &arn);
            } else if part.contains("://") {
                let mut found = Vec::new();
                mentions::in_text(part, &mut found);
                found.iter().filter(|found| matches!(found.form, Form::Address { .. })).for_each(|url| self.name(row, url.word));
            } else if parents.is_empty() || is_unique(row, part) {
                self.name(row, part.trim_start_matches("/hostedzone/"));
            } else {
                self.add_word(part, WordKind::Within(parents.iter().map(|parent| (*parent).to_owned()).collect()));
            }
        }
        if id.contains('|') {
            self.add_word(id, WordKind::Chosen);
        }
    }

    /// Adds the ARNs, host names and generated IDs among the attributes that name the resource itself.
    fn add_attributes(&mut self, row: &Row) {
        let id = row.physical_id.as_deref().unwrap_or_default();
        for (name, value) in row.attributes.iter().filter_map(|(name, value)| Some((name.as_str(), value.as_str()?))) {
            // Other attributes name what it belongs to, such as the VPC of a subnet.
            let is_own = OWN_ATTRIBUTES.contains(&name) || means(name, &row.resource_type);
            let host = value.rsplit("://").next().and_then(|rest| own_host(rest.split(['/', ':']).next()?));
            match (Arn::parse(value), host) {
                _ if is_masked(value) || row.properties.values().any(|property| property == value) => {}
                (Some(arn), _) if is_own || value.ends_with(id) => self.add_arn(row, &arn),
                (None, Some(host)) => self.add_word(host, WordKind::Host),
                // A grant to sign in to a database has only this ID, which need not have a digit.
                // https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/UsingWithRDS.IAMDBAuth.IAMPolicy.html
                (None, None) if name.ends_with("ResourceId") && unique_ids::attribute(&row.resource_type) == Some(name) => {
                    self.add_word(value, WordKind::Generated);
                }
                (None, None) if is_own && (name.ends_with("Id") || name.ends_with("Group")) && is_unique(row, value) => {
                    self.add_word(value, WordKind::Generated);
                }
                _ => {}
            }
        }
    }

    /// Adds one of the resource's own ARNs with its words, and takes the account and the region from the first one.
    fn add_arn(&mut self, row: &Row, arn: &Arn<'_>) {
        let Some(Mention { word, form, region, account }) = Mention::from_arn(arn) else { return };
        let Form::Arn { service, resource } = form else { return };
        self.account = self.account.take().or(account.map(str::to_owned));
        if let Some(region) = region
            && self.arns.is_empty()
            && !self.regions.is_empty()
        {
            self.regions = vec![region.to_owned()];
        }
        let mut spellings = vec![(resource, word)];
        // Others leave out the six characters with which Secrets Manager ends an ARN.
        if service == "secretsmanager"
            && let Some((partial_resource, _)) = resource.rsplit_once('-')
            && let Some((partial_word, _)) = word.rsplit_once('-')
        {
            spellings.push((partial_resource, partial_word));
        }
        for (resource, word) in spellings {
            self.arns.push((service.to_owned(), resource.to_owned()));
            self.name(row, word);
        }
        // The version of a function, or a service in its cluster.
        if ["ecs", "lambda"].contains(&service)
            && let Some((parent, own)) = word.rsplit_once([':', '/'])
        {
            self.add_word(own, if is_unique(row, own) { WordKind::Generated } else { WordKind::Within(vec![parent.to_owned()]) });
        }
    }

    /// Adds a name of the resource: as generated if nothing else can have it, and otherwise as chosen.
    fn name(&mut self, row: &Row, word: &str) {
        self.add_word(word, if is_unique(row, word) { WordKind::Generated } else { WordKind::Chosen });
    }

    fn add_word(&mut self, word: &str, kind: WordKind) {
        let indexed = IndexedWord { word: word.trim_start_matches('/').to_owned(), kind };
        if !indexed.word.is_empty() && !self.words.contains(&indexed) {
            self.words.push(indexed);
        }
    }

    /// Whether a mention with the word of `indexed` means this resource. `at` is the text that has it.
    pub(super) fn fits(&self, indexed: &IndexedWord, mention: &Mention<'_>, at: &Text<'_>, place: Place<'_>) -> bool {
        let is_generated = indexed.kind == WordKind::Generated;
        let has_form = match (mention.form, &indexed.kind) {
            (Form::Host, WordKind::Host) | (Form::Domain, WordKind::Domain) => return true,
            (Form::Folder, WordKind::Folder) => true,
            (Form::Host | Form::Domain | Form::Folder, _)
            | (_, WordKind::Host | WordKind::Domain | WordKind::Folder | WordKind::Within(_)) => false,
            (Form::Arn { service, .. }, _) if self.arns.iter().all(|own| own.0 != service) => is_generated || self.is_of(service),
            (Form::Arn { service, resource }, _) => {
                self.arns.iter().any(|own| own.0 == service && is_same_id(&self.resource_type, &own.1, resource))
            }
            (Form::Address { service }, _) => self.is_of(service),
            (Form::Word, _) => is_generated,
            (Form::Name { said }, _) => {
                is_generated || self.is_meant_by(if said.is_empty() { at.key } else { said }, at, mention.word)
            }
        };
        let account = self.account.as_deref().or(place.account);
        // The ID of a user pool has its region in it.
        let region = mention.region.or(indexed
            .word
            .split_once('_')
            .map(|(region, _)| region)
            .filter(|region| ebb_model::is_region(region)));
        has_form
            && is_same_id(&self.resource_type, &indexed.word, mention.word)
            && self.is_in(region.unwrap_or(place.region))
            && account.zip(mention.account).is_none_or(|(own, named)| own == named)
    }

    /// Says whether `key` shows that `name` is a resource of this type: by its noun, or as the path of a program's settings.
    fn is_meant_by(&self, key: &str, at: &Text<'_>, name: &str) -> bool {
        means(key, &self.resource_type) && !is_everyday_word(key, at, &self.resource_type)
            || is_path_of_settings(key, at, name, &self.resource_type)
    }

    /// Says whether the resource is in `region`, which is always true of a global one.
    /// In a policy, the region of an ARN can have wildcards.
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_resource.html>
    pub(super) fn is_in(&self, region: &str) -> bool {
        if self.regions.is_empty() || region == "*" {
            return true;
        }
        if region.contains(['*', '?'])
            && let Ok(pattern) = glob::exact(&[region.to_owned()])
        {
            return self.regions.iter().any(|own| pattern.is_match(own));
        }
        self.regions.iter().any(|own| own == region)
    }

    /// Says whether the resource belongs to the service that has this name in ARNs.
    pub(super) fn is_of(&self, service: &str) -> bool {
        self.service == service || IN_ARNS.contains(&(&self.service, service))
    }
}

/// Where a text is recorded.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub(super) region: &'a str,
    /// The account of all states, if it is known.
    pub(super) account: Option<&'a str>,
}

/// Returns the type of what the row stands for in AWS, which is its own type with one exception.
/// The handler of CDK's `OpenIdConnectProvider` makes a provider in IAM, and answers with its ARN.
/// <https://github.com/aws/aws-cdk/blob/v2.200.0/packages/@aws-cdk/custom-resource-handlers/lib/aws-iam/oidc-handler/index.ts>
fn type_in_aws(row: &Row) -> &str {
    let has_arn = || row.physical_id.as_deref().and_then(Arn::parse).is_some_and(|arn| arn.service == "iam");
    match row.resource_type.as_str() {
        "Custom::AWSCDKOpenIdConnectProvider" if has_arn() => "AWS::IAM::OIDCProvider",
        name => name,
    }
}

/// The physical ID, if it names the resource itself. A handler can choose any ID, and a policy has that of what it belongs to.
fn own_id(row: &Row) -> Option<&str> {
    let name = type_in_aws(row);
    let is_record = ["AWS::CDK::", "AWS::CloudFormation::"].iter().any(|service| name.starts_with(service));
    let is_own = matches!(ebb_catalog::find(name).physical_id, PhysicalId::Unique | PhysicalId::UniqueWith(_));
    let id = row
        .physical_id
        .as_deref()
        .filter(|id| is_own && !is_record && !ebb_catalog::is_custom_resource(name) && !is_masked(id))?;
    let is_borrowed = id.starts_with("arn:") && row.properties.values().any(|value| value == id);
    (!is_borrowed && ebb_catalog::registry::setting(name).is_none()).then_some(id)
}

/// Says whether only this resource can have `word`, because AWS or cdkd has generated it.
/// A name in the template only looks generated: a topic and a bucket can both be `logs-123456789012`. For a store, that is enough.
fn is_unique(row: &Row, word: &str) -> bool {
    let name = row.resource_type.as_str();
    let is_chosen = || !ebb_catalog::parts::is_store(name) && sets_name(row, word);
    let is_named_by_cdkd =
        word.rsplit_once('-').is_some_and(|(_, end)| end.eq_ignore_ascii_case(row.template_id())) && !sets_name(row, word);
    held(name) == Some(Named::Anywhere)
        || name.starts_with("AWS::KMS::")
        || word.split(['.', '/']).any(looks_generated) && !is_chosen()
        || is_named_by_cdkd
}
