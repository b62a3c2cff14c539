//! The folder that CDK's `BucketDeployment` fills. With `retainOnDelete: false`, its handler runs `aws s3 rm --recursive` on the whole
//! folder, whoever has put the files there. That command adds a slash, so `pr-1` does not contain `pr-10`.
//!
//! The handler spares a folder for which the bucket has a tag `aws-cdk:cr-owned`. CDK cannot tag an imported bucket, and the handler
//! also deletes if it cannot read the tags, so Ebb does not count on that.
//! <https://github.com/aws/aws-cdk/blob/172c3ee/packages/@aws-cdk/custom-resource-handlers/lib/aws-s3-deployment/bucket-deployment-handler/index.py>

use ebb_catalog::helpers;
use serde_json::Value;

use super::identity::{Hash, Identity, hash};
use crate::{Row, is_masked};

pub const DEPLOYMENT: &str = "Custom::CDKBucketDeployment";
/// Stands for the name of a bucket that the state hides.
const HIDDEN_BUCKET: &str = "";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Folder {
    bucket: String,
    /// It ends with a slash, or is empty for the whole bucket. `None` if the state hides it.
    prefix: Option<String>,
}

impl Folder {
    /// Returns the folder that a `BucketDeployment` fills, or `None` for another type or a record without a bucket's name.
    pub fn filled_by(row: &Row) -> Option<Folder> {
        if row.resource_type != DEPLOYMENT {
            return None;
        }
        let bucket =
            row.properties.get("DestinationBucketName")?.as_str().filter(|name| !is_masked(name)).unwrap_or(HIDDEN_BUCKET);
        let prefix = match row.properties.get("DestinationBucketKeyPrefix").map(Value::as_str) {
            None | Some(Some("" | "/")) => Some(String::new()),
            Some(Some(text)) if !is_masked(text) => Some(format!("{}/", text.strip_suffix('/').unwrap_or(text))),
            Some(_) => None,
        };
        Some(Folder { bucket: bucket.to_owned(), prefix })
    }

    /// Returns the folder that the delete of a `BucketDeployment` empties.
    /// `None` if it empties none, or the state hides the bucket.
    pub fn emptied_by(row: &Row) -> Option<Folder> {
        helpers::emptied_target(&row.resource_type, &row.properties)?;
        Folder::filled_by(row).filter(|folder| folder.bucket != HIDDEN_BUCKET)
    }

    /// Returns this folder as a state would record it that hides the name of the bucket.
    pub fn in_hidden_bucket(&self) -> Folder {
        Folder { bucket: HIDDEN_BUCKET.to_owned(), prefix: self.prefix.clone() }
    }

    /// Says whether the row is the S3 bucket that has this folder.
    pub fn is_in(&self, bucket: &Row) -> bool {
        bucket.resource_type == "AWS::S3::Bucket" && bucket.physical_id.as_deref() == Some(self.bucket.as_str())
    }

    /// Says whether the folder has no prefix, or one that the state hides.
    pub fn may_be_whole_bucket(&self) -> bool {
        self.widest().is_empty()
    }

    /// Whether `other` may be this folder, or one inside it.
    pub fn may_contain(&self, other: &Folder) -> bool {
        self.bucket == other.bucket && other.prefix.as_ref().is_none_or(|inner| inner.starts_with(self.widest()))
    }

    /// Returns the hashes of this folder and of each one around it, for the index. A hidden prefix gives one hash of the bucket.
    pub fn filled_hashes(&self) -> Vec<Hash> {
        let Some(prefix) = &self.prefix else { return vec![self.hash_of_hidden()] };
        let folders = prefix.match_indices('/').map(|(at, _)| &prefix[..=at]);
        folders.chain([""]).map(|folder| self.hash_of(folder)).collect()
    }

    /// Returns the hashes to look up in the index before this folder is emptied.
    /// One of these is among the [`Folder::filled_hashes`] of each folder that it may contain. So previews with folders side by side
    /// do not read each other's states.
    pub fn emptied_hashes(&self) -> [Hash; 2] {
        [self.hash_of(self.widest()), self.hash_of_hidden()]
    }

    /// Returns the words that the text of a state contains if that state fills the folder.
    pub fn in_text(&self) -> Identity {
        Identity::from_words(DEPLOYMENT, &[DEPLOYMENT, self.bucket.as_str(), self.widest().trim_matches('/')])
    }

    /// Returns the prefix, or the empty one of the whole bucket if the state hides it.
    fn widest(&self) -> &str {
        self.prefix.as_deref().unwrap_or_default()
    }

    fn hash_of(&self, prefix: &str) -> Hash {
        hash([DEPLOYMENT, self.bucket.as_str(), prefix])
    }

    /// Returns the hash that stands for any folder of this bucket whose prefix is hidden.
    fn hash_of_hidden(&self) -> Hash {
        hash([DEPLOYMENT, self.bucket.as_str()])
    }
}
