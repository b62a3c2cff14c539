//! Every request that a release documented is still accepted.

use serde_json::{Value, json};

use super::{parsed, released};
use crate::Request;
use crate::request::ForceUnlockRequest;
use crate::sweep::SweepRequest;

#[test]
fn every_example_request_of_every_release_is_accepted() {
    for (file, body) in released("requests") {
        let example = parsed(&body);
        let error = match file.rsplit('/').next().unwrap() {
            // The input of StopExecution goes to AWS.
            "stop.json" => continue,
            "force-unlock.json" => ForceUnlockRequest::parse(&example).err(),
            "requested.json" => {
                let request: Value = serde_json::from_str(example[0]["Detail"].as_str().unwrap()).unwrap();
                Request::parse(&json!({"requestedBy": "210987654321", "request": request}).to_string()).err()
            }
            name if name.starts_with("sweep") => SweepRequest::parse(&example.to_string()).err(),
            _ => Request::parse(&example.to_string()).err(),
        };
        assert_eq!(error, None, "{file}");
    }
}

#[test]
fn for_force_unlock_null_means_missing() {
    let plain = ForceUnlockRequest::parse(&json!({"stack": "S"})).unwrap();
    let nulls = json!({"action": "force-unlock", "stack": "S", "region": null, "bucket": null, "prefix": null, "target": null});
    assert_eq!(ForceUnlockRequest::parse(&nulls), Ok(plain));
    let target = json!({"roleArn": "arn:aws:iam::210987654321:role/ebb-target", "externalId": null});
    assert_eq!(ForceUnlockRequest::parse(&json!({"stack": "S", "target": target})).unwrap().target.unwrap().external_id, None);
    for wrong in [json!({"stack": null}), json!({"stack": "S", "regoin": null})] {
        assert!(ForceUnlockRequest::parse(&wrong).is_err(), "{wrong}");
    }
}
