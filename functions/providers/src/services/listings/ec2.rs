//! The volumes and snapshots of EBS. The snapshots of an image are among them.

use aws_sdk_ec2::types::VolumeState;
use ebb_catalog::copies;
use ebb_model::provider::blockers::Identity;

use super::{List, ListedItem, ReadList};
use crate::prelude::*;

pub(super) const LISTS: &[List] = &[
    List {
        service: "EC2",
        noun: "EBS volume",
        types: &["AWS::EC2::Volume"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(volumes(listing, aws)),
    },
    List {
        service: "EC2",
        noun: "EBS snapshot",
        types: &[copies::VOLUME, "AWS::EC2::Snapshot"],
        copies_of: &["AWS::EC2::Volume"],
        fill: |listing, aws| Box::pin(snapshots(listing, aws)),
    },
];

/// Adds each volume that is not deleted or being deleted to `listing`, with its key and the instance with which AWS deletes it.
async fn volumes(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.ec2().describe_volumes().include_managed_resources(true).max_results(500).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.volumes().iter().filter(|one| !matches!(one.state(), Some(VolumeState::Deleted | VolumeState::Deleting)))
        {
            let instance = match one.attachments() {
                [only] if only.delete_on_termination() == Some(true) => only.instance_id(),
                _ => None,
            };
            let part_of = instance.map(|id| Identity { resource_type: "AWS::EC2::Instance".into(), physical_id: id.into() });
            listing.items.push(ListedItem { part_of, ..ListedItem::new(one.volume_id(), one.kms_key_id()) });
        }
    }
    Ok(())
}

/// Adds each of the account's own snapshots to `listing`, with its key and its volume.
async fn snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.ec2().describe_snapshots().owner_ids("self").max_results(1000).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.snapshots() {
            listing.items.push(ListedItem::new(one.snapshot_id(), one.kms_key_id()).copy_of(one.volume_id(), false));
        }
    }
    Ok(())
}
