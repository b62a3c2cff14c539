//! The stacks that are kept. A keep outlives a stack that cdkd destroys, so the list of stacks does not show every keep.

use ebb_engine::keeps::Kept;
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::{Instant, Result, StackRef, is_region, is_stack_name};
use ebb_service::overview::site::Site;
use ebb_store::{keys_under, try_at_once};

/// Returns the stacks under the site's prefix that are kept `now`. A keep that cannot be read counts, because it never expires.
pub(super) async fn kept_stacks(site: &Site, now: Instant) -> Result<Vec<StackRef>> {
    let folder = kept_folder(&site.prefix);
    let mut stacks = Vec::new();
    let mut keys = Vec::new();
    for key in keys_under(&*site.bucket, &folder).await? {
        if let Some(stack) = stack_in_key(&key, &folder) {
            stacks.push(stack);
            keys.push(key);
        }
    }
    let reads: Vec<_> = keys.iter().map(|key| site.bucket.get(key)).collect();
    let mut kept = Vec::new();
    for (stack, object) in stacks.into_iter().zip(try_at_once(reads).await?) {
        if object.is_some_and(|object| Kept::parse(&object.body).is_none_or(|keep| keep.holds(now))) {
            kept.push(stack);
        }
    }
    Ok(kept)
}

/// Returns the stack that the object `key` keeps. `None` for an object that `ebb release` cannot remove, and for the keep of a
/// longer prefix.
fn stack_in_key(key: &str, folder: &str) -> Option<StackRef> {
    let (stack, region) = key.strip_prefix(folder)?.strip_suffix(".json")?.split_once('/')?;
    if !is_stack_name(stack) || !is_region(region) {
        return None;
    }
    Some(StackRef { stack: stack.to_owned(), region: region.to_owned() })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ebb_api::query::Installation;
    use serde_json::json;

    use crate::query::handle;
    use crate::testing::{Fixture, T};

    #[tokio::test(start_paused = true)]
    async fn a_keep_counts_without_a_stack_until_it_expires() {
        let fixture = Fixture::new();
        fixture.put("ebb/kept/cdkd/Expired/us-east-1.json", &json!({"until": T - Duration::from_hours(1)}));
        fixture.put("ebb/kept/cdkd/Gone/eu-west-1.json", &json!({"until": T + Duration::from_hours(1)}));
        fixture.put("ebb/kept/cdkd/Unreadable/us-east-1.json", &json!({"until": "soon"}));
        fixture.put("ebb/kept/cdkd/team/Other/us-east-1.json", &json!({"until": T + Duration::from_hours(1)}));
        let reply =
            handle(ebb_api::protocol::signed(json!({"question": "keeps", "place": {}})), &Installation::default(), &fixture.deps)
                .await;
        let expected = json!([{"stack": "Gone", "region": "eu-west-1"}, {"stack": "Unreadable", "region": "us-east-1"}]);
        assert_eq!(reply["answer"], expected);
    }
}
