//! Finds what may name a resource in a text: an ARN, a URL, a host name, a generated ID or a name. It does not know the resources,
//! so the index can store the result for every state.

use ebb_model::Arn;
use ebb_model::cdkd::identity::is_generated;
use ebb_model::id::names::{is_account, is_region};

/// The longest name of a resource that AWS allows.
const LONGEST_NAME: usize = 512;
/// The names of these services can have slashes. In others, a slash begins a part of the resource, such as a table's stream.
const WITH_SLASHES: [&str; 6] = ["ecr", "iam", "kms", "logs", "secretsmanager", "ssm"];
const DOMAINS: [&str; 4] = [".amazonaws.com", ".amazonaws.com.cn", ".cloudfront.net", ".on.aws"];

#[derive(Clone, Copy, Debug)]
pub(super) struct Mention<'a> {
    /// The name or ID, by which the index and [`super::IdentifierIndex`] look it up.
    pub(super) word: &'a str,
    pub(super) form: Form<'a>,
    /// `None` if the text does not say: the region of its state is meant then.
    pub(super) region: Option<&'a str>,
    pub(super) account: Option<&'a str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form<'a> {
    Arn {
        service: &'a str,
        resource: &'a str,
    },
    /// In a URL or a host name of this service.
    Address {
        service: &'static str,
    },
    /// A whole host name that belongs to one resource.
    Host,
    /// A word that looks generated.
    Word,
    /// Any name, with what the text itself says of it: `table/orders` has `table`.
    Name {
        said: &'a str,
    },
    /// The domain of a hosted zone.
    Domain,
    /// A folder of SSM parameters.
    Folder,
}

impl<'a> Mention<'a> {
    /// Returns a mention of `word`, without its leading slashes, and with no region or account.
    pub(super) fn new(word: &'a str, form: Form<'a>) -> Self {
        // The ARN of a parameter leaves out the slash that its name begins with.
        Mention { word: word.trim_start_matches('/'), form, region: None, account: None }
    }

    /// The resource of an ARN, without a wildcard or a separator at its end. `None` for a resource of AWS itself.
    pub(super) fn from_arn(arn: &Arn<'a>) -> Option<Self> {
        // Secrets Manager ends an ARN with a hyphen and six characters. Policies have a wildcard in their place.
        let resource = arn.resource.split(['*', '?']).next()?.trim_end_matches(['/', ':', '-']).trim_start_matches('/');
        let first = resource.split(['/', ':']).next()?;
        let (word, resource) = match arn.service {
            "s3" if arn.region.is_empty() => (first, first),
            "execute-api" => (first, first),
            "kms" if first == "alias" => (resource, resource),
            // The path is not a part of the name.
            "iam" => (resource.rsplit('/').next()?, resource),
            "sns" | "sqs" => (resource, resource),
            _ => (resource.split_once(['/', ':']).map_or(resource, |(_, name)| name), resource),
        };
        let form = match arn.service {
            "execute-api" => Form::Address { service: "apigateway" },
            // A user or a database has the name of its cluster: `dbuser:shop/app`.
            // https://docs.aws.amazon.com/redshift/latest/mgmt/generating-iam-credentials-role-permissions.html
            "redshift" if ["dbgroup", "dbname", "dbuser"].contains(&first) => Form::Address { service: "redshift" },
            service => Form::Arn { service, resource },
        };
        let region = Some(arn.region).filter(|region| !region.is_empty());
        let account = Some(arn.account).filter(|account| !["", "*"].contains(account));
        (account.is_none_or(is_account) && !word.is_empty()).then_some(Mention { region, account, ..Mention::new(word, form) })
    }
}

/// Adds to `found` all that may name a resource in `text`: names, members of JSON, dynamic references, ARNs, URLs and generated
/// IDs.
pub(super) fn in_text<'a>(text: &'a str, found: &mut Vec<Mention<'a>>) {
    if text.len() <= LONGEST_NAME && !text.contains(['\n', '{']) && !text.starts_with("arn:") {
        names(text, found);
    }
    // A definition in JSON has properties of its own.
    let quoted: Vec<&str> = if text.contains('"') { text.split('"').collect() } else { Vec::new() };
    let members = quoted.windows(3).filter(|member| member[1].trim() == ":");
    found.extend(members.map(|member| Mention::new(member[2], Form::Name { said: member[0] })).filter(is_said));
    for reference in text.split("{{resolve:").skip(1).filter_map(|rest| rest.split("}}").next()) {
        let mut parts = reference.split(':');
        let said = if parts.next() == Some("secretsmanager") { "secret" } else { "parameter" };
        found.extend(parts.next().filter(|name| *name != "arn").map(|name| Mention::new(name, Form::Name { said })));
    }
    for chunk in text.split(|c: char| c.is_whitespace() || "\"',|{}()[]<>\\;".contains(c)) {
        let starts = chunk.match_indices("arn:").map(|(at, _)| at);
        let arns: Vec<(usize, Arn<'_>)> = starts.filter_map(|at| Some((at, Arn::parse(&chunk[at..])?))).collect();
        // A word inside an ARN belongs to the account and the region of that ARN.
        plain(&chunk[..arns.first().map_or(chunk.len(), |(at, _)| *at)], found);
        for (_, arn) in &arns {
            found.extend([Some(*arn), whole_of(arn)].iter().flatten().filter_map(Mention::from_arn));
        }
    }
}

/// Adds what a `ResourceId` names, if that is an ECS service with its cluster, a database cluster or a function.
/// The `ResourceId` of Application Auto Scaling is the end of an ARN. That of a service has its cluster: `service/shop/api`.
/// <https://docs.aws.amazon.com/autoscaling/application/APIReference/API_RegisterScalableTarget.html>
pub(super) fn in_resource_id<'a>(resource: &'a str, found: &mut Vec<Mention<'a>>) {
    let service = match Vec::from_iter(resource.split(['/', ':']))[..] {
        ["service", cluster, _] => {
            found.push(Mention::new(cluster, Form::Address { service: "ecs" }));
            "ecs"
        }
        ["cluster", _] => "rds",
        ["function", _, _] => "lambda",
        _ => return,
    };
    let arn = Arn { partition: "", service, region: "", account: "", resource };
    found.extend([Some(arn), whole_of(&arn)].iter().flatten().filter_map(Mention::from_arn));
}

/// Adds mentions of the text as a name, as a list of names, and as an ID such as `table/orders` or `bucket/prefix`.
fn names<'a>(text: &'a str, found: &mut Vec<Mention<'a>>) {
    for name in text.split(',').map(str::trim).filter(|name| !name.is_empty()) {
        found.push(Mention::new(name, Form::Name { said: "" }));
        let segments: Vec<&str> = name.split('/').collect();
        if !name.contains([':', ' ']) && !is_named_by_aws(name) {
            found.extend(segments.windows(2).map(|pair| Mention::new(pair[1], Form::Name { said: pair[0] })).filter(is_said));
        }
    }
}

/// Says whether the mention is a name, and the text itself has a word for its type.
/// The property says what the whole text is, not what a part of it is.
fn is_said(mention: &Mention<'_>) -> bool {
    matches!(mention.form, Form::Name { said } if super::nouns::means_a_type(said)) && !mention.word.is_empty()
}

/// The ARN of the resource of which this one names a part, such as the stream of a table or the alias of a function.
fn whole_of<'a>(arn: &Arn<'a>) -> Option<Arn<'a>> {
    let resource = arn.resource.trim_start_matches('/');
    let name = resource.find(['/', ':'])? + 1;
    let separators: &[char] = if WITH_SLASHES.contains(&arn.service) { &[':'] } else { &['/', ':'] };
    Some(Arn { resource: &resource[..name + resource[name..].find(separators)?], ..*arn })
}

/// Adds the buckets, queues, host names and generated IDs in `chunk`, which is a text without blanks, quotes and ARNs.
fn plain<'a>(chunk: &'a str, found: &mut Vec<Mention<'a>>) {
    let is_in_word = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let buckets = chunk.split("s3://").skip(1).filter_map(|rest| rest.split(|c| !is_in_word(c) && c != '.').next());
    found.extend(buckets.map(|bucket| Mention::new(bucket, Form::Address { service: "s3" })));
    for path in chunk.split(|c: char| !is_in_word(c) && !"./".contains(c)).filter(|path| !is_named_by_aws(path)) {
        let path = path.trim_start_matches('/');
        let (host, rest) = path.split_once('/').unwrap_or((path, ""));
        let host = host.trim_end_matches('.');
        let is_of_aws = DOMAINS.iter().any(|domain| host.ends_with(domain));
        let region = host.split('.').find(|label| is_of_aws && is_region(label));
        let before = found.len();
        match rest.split_once('/') {
            // The URL of a queue, also at another endpoint.
            Some((account, queue)) if is_account(account) && chunk.contains("://") => {
                found.push(Mention { account: Some(account), ..Mention::new(queue, Form::Address { service: "sqs" }) });
            }
            _ => {
                found.extend(is_of_aws.then(|| in_host(host, rest)).into_iter().flatten());
                let words: Vec<&str> = path.split(['.', '/']).filter(|word| looks_generated(word)).collect();
                let whole = words.first().filter(|word| **word != path && !is_of_aws).map(|_| path);
                found.extend(words.into_iter().chain(whole).map(|word| Mention::new(word, Form::Word)));
            }
        }
        found[before..].iter_mut().for_each(|mention| mention.region = region);
    }
}

/// Returns what a host name of AWS with its path names: a bucket, a repository, an API, or else the host itself if it is one
/// resource's.
fn in_host<'a>(host: &'a str, path: &'a str) -> Vec<Mention<'a>> {
    let address = |word, service| Mention::new(word, Form::Address { service });
    if let Some((bucket, _)) = host.rsplit_once(".s3.").or_else(|| host.rsplit_once(".s3-")) {
        return vec![address(bucket, "s3")];
    }
    match Vec::from_iter(host.split('.'))[..] {
        ["s3", ..] => Vec::from_iter(path.split('/').next().map(|bucket| address(bucket, "s3"))),
        [account, "dkr", "ecr", ..] => vec![Mention { account: Some(account), ..address(path, "ecr") }],
        [api, "execute-api", ..] => vec![address(api, "apigateway")],
        _ => Vec::from_iter(own_host(host).map(|host| Mention::new(host, Form::Host))),
    }
}

/// The host name, if it is that of one resource. The endpoint of a service has at most four labels.
pub(super) fn own_host(host: &str) -> Option<&str> {
    let host = host.trim_start_matches("dualstack.");
    let before = DOMAINS.iter().find_map(|domain| host.strip_suffix(domain))?;
    (before.matches('.').count() >= 2 || !host.contains(".amazonaws.")).then_some(host)
}

/// Whether the value of a DNS record is a host name that AWS has given to a resource.
pub(crate) fn is_host_of_resource(value: &str) -> bool {
    own_host(&value.trim_end_matches('.').to_ascii_lowercase()).is_some()
}

/// Says whether the path begins with `/aws/`.
/// A log group such as `/aws/lambda/Api` does not need the function after which it is named.
fn is_named_by_aws(path: &str) -> bool {
    path.starts_with("/aws/")
}

/// Says whether the word looks like an ID that AWS has generated.
/// The ID of a user pool is its region and nine characters, which need not have a digit.
pub(super) fn looks_generated(word: &str) -> bool {
    is_generated(word) || word.split_once('_').is_some_and(|(region, id)| id.len() >= 8 && is_region(region))
}
