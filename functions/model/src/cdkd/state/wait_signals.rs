//! The signals of an `AWS::CloudFormation::WaitConditionHandle`. Its physical id is a presigned URL for one key of the state bucket,
//! and each signal is a version of that object.
//!
//! As cdkd does, Ebb deletes all these versions, and only warns if that fails. It shows the URL without its query, which has the
//! signature.

pub const HANDLE: &str = "AWS::CloudFormation::WaitConditionHandle";
const FOLDER: &str = "wait-condition-signals/";
const UUID: [usize; 5] = [8, 4, 4, 4, 12];

/// The key of the signals, if cdkd has made the URL for `bucket`. An imported handle has a URL of CloudFormation.
pub fn key<'a>(url: &'a str, bucket: &str) -> Option<&'a str> {
    let (_, address) = url.split('?').next()?.split_once("://")?;
    let (host, path) = address.split_once('/')?;
    let is_in_host = host.strip_prefix(bucket).is_some_and(|rest| rest.starts_with(".s3.") || rest.starts_with(".s3-"));
    let key = if is_in_host { path } else { path.strip_prefix(bucket)?.strip_prefix('/')? };
    let (logical_id, uuid) = key.strip_prefix(FOLDER)?.strip_suffix(".json")?.split_once('-')?;
    let is_name = !logical_id.is_empty() && logical_id.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_uuid = uuid.split('-').map(str::len).eq(UUID) && uuid.bytes().all(|byte| byte == b'-' || byte.is_ascii_hexdigit());
    (is_name && is_uuid).then_some(key)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "wait-condition-signals/Ready-0a1b2c3d-0a1b-4a1b-8a1b-0a1b2c3d4e5f.json";

    #[test]
    fn only_a_key_that_cdkd_has_made_in_this_bucket_is_found() {
        for url in [
            format!("https://state.s3.us-east-1.amazonaws.com/{KEY}?X-Amz-Signature=1"),
            format!("http://127.0.0.1:1/state/{KEY}"),
        ] {
            assert_eq!(key(&url, "state"), Some(KEY), "{url}");
        }
        for url in [
            format!("https://state-2.s3.amazonaws.com/{KEY}"),
            format!("https://state.old.s3.amazonaws.com/{KEY}"),
            format!("https://s3.amazonaws.com/other/{KEY}"),
            format!("https://other.s3.amazonaws.com/state-{KEY}"),
            "https://state.s3.amazonaws.com/cdkd/S/us-east-1/state.json".to_owned(),
            "https://state.s3.amazonaws.com/wait-condition-signals/Ready-1.json".to_owned(),
            "cdkd-wait-condition-handle-Ready".to_owned(),
        ] {
            assert_eq!(key(&url, "state"), None, "{url}");
        }
    }
}
