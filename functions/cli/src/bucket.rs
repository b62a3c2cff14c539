//! A state bucket of the caller's own account, used with the caller's rights: for the answers to a sender, and for the state that
//! `ebb doctor --teardown` makes.

use aws_config::{Region, SdkConfig};
use aws_sdk_s3::Client;
use aws_sdk_s3::primitives::ByteStream;
use ebb_model::RunResult;

use crate::aws;
use crate::error::{Error, Result};

pub(crate) struct OwnBucket {
    pub(crate) name: String,
    account: String,
    client: Client,
    /// How the caller gets a right that is missing.
    grant: &'static str,
}

impl OwnBucket {
    pub(crate) fn new(config: &SdkConfig, name: &str, region: &str, account: &str, grant: &'static str) -> OwnBucket {
        let client = Client::new(&config.to_builder().region(Region::new(region.to_owned())).build());
        OwnBucket { name: name.to_owned(), account: account.to_owned(), client, grant }
    }

    /// Returns the bucket that is `named`, or those of cdkd's two default buckets that exist. Fails if there is none. `region` is
    /// a part of the name of the older default.
    pub(crate) async fn find_state_buckets(
        config: &SdkConfig,
        account: &str,
        named: Option<String>,
        region: &str,
        grant: &'static str,
    ) -> Result<Vec<OwnBucket>> {
        let find =
            async |name: &str| OwnBucket::new(config, name, aws::region(config), account, grant).in_its_region(config).await;
        let name = named.clone().unwrap_or_else(|| format!("cdkd-state-{account}"));
        let mut found = Vec::from_iter(find(&name).await?);
        if named.is_none() {
            found.extend(find(&format!("{name}-{region}")).await.ok().flatten());
        }
        if found.is_empty() {
            let why = format!("bucket {name} does not exist: name the state bucket with --state-bucket, or run `cdkd bootstrap`");
            return Err(Error::from_result(RunResult::BucketNotFound, why));
        }
        Ok(found)
    }

    /// Returns the bucket with a client for its own region, or `None` if it does not exist.
    async fn in_its_region(self, config: &SdkConfig) -> Result<Option<OwnBucket>> {
        let moved = |region: &str| OwnBucket::new(config, &self.name, region, &self.account, self.grant);
        let error = match self.client.head_bucket().bucket(&self.name).expected_bucket_owner(&self.account).send().await {
            Ok(answer) => return Ok(Some(moved(answer.bucket_region().unwrap_or(aws::region(config))))),
            Err(error) => error,
        };
        match error.raw_response().map(|answer| (answer.status().as_u16(), answer.headers().get("x-amz-bucket-region"))) {
            Some((404, _)) => Ok(None),
            Some((301 | 400, Some(region))) if ebb_model::is_region(region) => Ok(Some(moved(region))),
            _ => Err(aws::failed(&format!("s3:ListBucket on {}", self.name), self.grant, &error)),
        }
    }

    /// Returns the body of the object, or `None` if it does not exist.
    pub(crate) async fn get(&self, key: &str) -> Result<Option<Vec<u8>>> {
        let answer = self.client.get_object().bucket(&self.name).key(key).expected_bucket_owner(&self.account).send().await;
        let object = match answer.map_err(|error| aws::failed(&self.action("GetObject", key), self.grant, &error)) {
            Err(error) if error.is("NoSuchKey") => return Ok(None),
            answer => answer?,
        };
        let body =
            object.body.collect().await.map_err(|error| Error::new(format!("{key} could not be read ({error}): try again")))?;
        Ok(Some(body.to_vec()))
    }

    /// Writes a JSON object. Fails if it exists.
    pub(crate) async fn create(&self, key: &str, json: String) -> Result<()> {
        let call = self.client.put_object().bucket(&self.name).key(key).expected_bucket_owner(&self.account).if_none_match("*");
        let answer = call.content_type("application/json").body(ByteStream::from(json.into_bytes())).send().await;
        answer.map(drop).map_err(|error| aws::failed(&self.action("PutObject", key), self.grant, &error))
    }

    pub(crate) async fn delete(&self, key: &str) -> Result<()> {
        let answer = self.client.delete_object().bucket(&self.name).key(key).expected_bucket_owner(&self.account).send().await;
        answer.map(drop).map_err(|error| aws::failed(&self.action("DeleteObject", key), self.grant, &error))
    }

    /// Names a call and its object for an error, as in `s3:GetObject on bucket/key`.
    fn action(&self, action: &str, key: &str) -> String {
        format!("s3:{action} on {}/{key}", self.name)
    }
}
