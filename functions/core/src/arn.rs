//! Amazon Resource Names.

/// `arn:{partition}:{service}:{region}:{account}:{resource}`. Global services have no region, and buckets have no account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arn<'a> {
    pub service: &'a str,
    pub region: &'a str,
    pub account: &'a str,
    pub resource: &'a str,
}

impl<'a> Arn<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let mut parts = text.strip_prefix("arn:")?.splitn(5, ':').skip(1);
        let arn = Arn { service: parts.next()?, region: parts.next()?, account: parts.next()?, resource: parts.next()? };
        (!arn.resource.is_empty()).then_some(arn)
    }
}
