//! The page of a report. The key comes from a listing of Ebb's own folders, because the bucket has secrets, too.

use ebb_core::base::text;
use ebb_core::cdkd::keys::own_folder;
use ebb_core::tell::client::{Page, Place, ReportOf};
use ebb_core::{Result, RunResult};
use ebb_store::keys_under;

use super::open;
use crate::Deps;

/// The answer of a function can have 6 MB, and JSON makes a page longer.
const MAX_PAGE: usize = 4 << 20;

pub(super) async fn page(place: &Place, of: &ReportOf, deps: &Deps) -> Result<Page> {
    let (place, folder, file, what) = match of {
        ReportOf::Stack { stack, region, run_id } => {
            place.check_stack(stack, region.as_deref())?;
            let place = open(place, region.as_deref(), deps).await?;
            let region = region.as_ref().map_or_else(String::new, |region| format!("{region}/"));
            let folder = format!("{}{stack}/{region}", own_folder("runs", &place.prefix));
            let (file, what) = match run_id {
                Some(id) => (format!("/{id}.report.html"), format!("the run {id} of {stack}")),
                None => (".report.html".to_owned(), stack.clone()),
            };
            (place, folder, file, what)
        }
        ReportOf::Sweep { sweep_id } => {
            let place = open(place, None, deps).await?;
            let folder = format!("{}{sweep_id}.", own_folder("sweeps", &place.prefix));
            (place, folder, "/report.html".to_owned(), format!("the sweep {sweep_id}"))
        }
    };
    let bucket = &*place.bucket;
    let keys = keys_under(bucket, &folder).await?;
    // The ID of a run begins with its start.
    let latest = keys.iter().filter(|key| key.ends_with(&file)).max_by_key(|key| key.rsplit('/').next());
    let missing = || {
        let why = "A teardown that is refused at once leaves none, and old ones are deleted";
        RunResult::StackNotFound.because(format!("bucket {} has no report of {}. {why}", bucket.name(), text::brief(&what, 300)))
    };
    let key = latest.ok_or_else(missing)?;
    let (page, object) = (bucket.get(key).await?.ok_or_else(missing)?, format!("s3://{}/{key}", bucket.name()));
    if page.body.len() > MAX_PAGE {
        return Err(RunResult::Error.because(format!("the report is too large for this command: download {object}")));
    }
    Ok(Page { object, html: String::from_utf8_lossy(&page.body).into_owned() })
}
