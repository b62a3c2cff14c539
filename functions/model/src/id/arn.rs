//! Amazon Resource Names.

/// `arn:{partition}:{service}:{region}:{account}:{resource}`. Global services have no region, and buckets have no account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arn<'a> {
    pub partition: &'a str,
    pub service: &'a str,
    pub region: &'a str,
    pub account: &'a str,
    pub resource: &'a str,
}

impl<'a> Arn<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let ["arn", partition, service, region, account, resource] = Vec::from_iter(text.splitn(6, ':'))[..] else { return None };
        (!resource.is_empty()).then_some(Arn { partition, service, region, account, resource })
    }
}
