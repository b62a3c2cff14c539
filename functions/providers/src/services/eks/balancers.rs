//! The load balancers of a cluster's services and ingresses.

use super::{Cluster, Owner, Tags, owner};
use crate::prelude::*;

const CURRENT: &str = "AWS::ElasticLoadBalancingV2::LoadBalancer";
const CLASSIC: &str = "AWS::ElasticLoadBalancing::LoadBalancer";
/// The most resources in one call of DescribeTags.
const TAGGED: usize = 20;

#[derive(Default)]
pub(super) struct Balancers<'a> {
    pub(super) blockers: Vec<FoundBlocker<'a>>,
    /// One of them stays.
    pub(super) left: bool,
}

impl<'a> Balancers<'a> {
    /// Adds a controller's load balancer as a blocker that Ebb removes, and a guarded one as a leftover.
    /// It ignores anyone else's.
    fn add(&mut self, owner: Owner, kind: &str, id: &str, name: &str, removal: impl Future<Output = Result<()>> + Send + 'a) {
        let found = match owner {
            Owner::Controller => {
                FoundBlocker::new(Class::MadeForIt(Needs::Nothing), format!("the load balancer {name}")).removed_by(removal)
            }
            Owner::Guarded => FoundBlocker::new(Class::LeftBehind, format!("the protected load balancer {name}")),
            Owner::Other => return,
        };
        self.left |= owner == Owner::Guarded;
        self.blockers.push(found.resource(kind, id));
    }
}

/// Finds the load balancers in the cluster's VPC that its controllers have made, classic ones too. A protected one stays.
pub(super) async fn find<'a>(cluster: Cluster<'_>, cx: &'a Cx<'a>) -> Result<Balancers<'a>> {
    let mut found = Balancers::default();
    let all = cx.aws.elb().describe_load_balancers().into_paginator().items().send().try_collect().await?;
    let in_vpc = all.into_iter().filter(|one| one.vpc_id() == Some(cluster.vpc)).filter_map(|one| one.load_balancer_arn);
    for (arn, tags) in made_by(cluster, in_vpc.collect(), cx).await? {
        let owner = match owner(CURRENT, &arn, &tags, cx).await? {
            Owner::Controller if is_protected(&arn, cx).await? => Owner::Guarded,
            owner => owner,
        };
        let delete = cx.aws.elb().delete_load_balancer().load_balancer_arn(&arn);
        found.add(owner, CURRENT, &arn, arn.rsplit('/').nth(1).unwrap_or(&arn), async move {
            delete.send().await.ignore(&["LoadBalancerNotFound"]).map(drop)
        });
    }
    // Kubernetes itself makes a Classic Load Balancer for a service.
    let classic = cx.aws.elb_classic();
    let all = classic.describe_load_balancers().into_paginator().items().send().try_collect().await?;
    let in_vpc = all.into_iter().filter(|one| one.vpc_id() == Some(cluster.vpc)).filter_map(|one| one.load_balancer_name);
    for names in Vec::from_iter(in_vpc).chunks(TAGGED) {
        let described = classic.describe_tags().set_load_balancer_names(Some(names.to_vec())).send().await?;
        for one in described.tag_descriptions() {
            let tags: Tags = one.tags().iter().map(|tag| (tag.key().into(), tag.value().unwrap_or_default().into())).collect();
            if !cluster.has_made(&tags) {
                continue;
            }
            let Some(name) = one.load_balancer_name() else { continue };
            let delete = classic.delete_load_balancer().load_balancer_name(name);
            found.add(
                owner(CLASSIC, name, &tags, cx).await?,
                CLASSIC,
                name,
                name,
                async move { Ok(delete.send().await.map(drop)?) },
            );
        }
    }
    Ok(found)
}

/// Those of the load balancers or target groups that have the tags of the cluster's controllers.
pub(super) async fn made_by(cluster: Cluster<'_>, arns: Vec<String>, cx: &Cx<'_>) -> Result<Vec<(String, Tags)>> {
    let mut found = Vec::new();
    for some in arns.chunks(TAGGED) {
        for one in cx.aws.elb().describe_tags().set_resource_arns(Some(some.to_vec())).send().await?.tag_descriptions() {
            let tags: Tags = one.tags().iter().filter_map(|tag| Some((tag.key()?.into(), tag.value()?.into()))).collect();
            let arn = one.resource_arn.clone().filter(|arn| some.contains(arn) && cluster.has_made(&tags));
            found.extend(arn.map(|arn| (arn, tags)));
        }
    }
    Ok(found)
}

/// Says whether the load balancer has deletion protection.
/// `removeProtection` is for the resources of the stack, so Ebb leaves this protection on.
async fn is_protected(arn: &str, cx: &Cx<'_>) -> Result<bool> {
    Ok(crate::services::elb::protection_of(arn, cx).await?.is_some())
}
