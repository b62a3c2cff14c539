//! Lists a large prefix in ranges, side by side. Each page of S3 needs the token of the one before, but a listing can also start
//! after any key.
//!
//! For example, 2,500 dead previews have left 30 pages of events. The first page has 83 folders. Three more requests give the names
//! of the other folders, and every 66th name begins a range. That makes five round trips instead of 30.
//!
//! The names are only the borders. Each key belongs to exactly one range whatever they are, also one in a folder that is newer.

use ebb_model::{BucketError, ListedObject, Listing};
use futures::{StreamExt, TryStreamExt, stream};

const AT_ONCE: usize = 48;
/// With fewer objects in a folder, the listing of the folders takes nearly as long as that of the objects.
const LEAST_IN_A_FOLDER: usize = 3;

pub(super) trait Pages: Sync {
    /// The first page `after` a key, or the `next` one.
    fn page(
        &self,
        prefix: &str,
        after: Option<&str>,
        next: Option<&str>,
        page_size: usize,
    ) -> impl Future<Output = Result<Listing, BucketError>> + Send;

    /// All folders directly under the prefix, each with that prefix and its slash.
    fn folders(&self, prefix: Option<&str>, after: Option<&str>)
    -> impl Future<Output = Result<Vec<String>, BucketError>> + Send;
}

/// All objects under the prefix, sorted by their keys.
pub(super) async fn list(pages: &impl Pages, prefix: &str, page_size: usize) -> Result<Vec<ListedObject>, BucketError> {
    let mut first = pages.page(prefix, None, None, page_size).await?;
    let Some(next) = first.next.take() else { return Ok(first.into_objects().collect()) };
    let borders = borders(pages, prefix, &first.keys).await;
    let mut ranges = vec![Range { after: None, next: Some(next), last: borders.first() }.list(pages, prefix, page_size)];
    for (n, border) in borders.iter().enumerate() {
        ranges.push(Range { after: Some(border), next: None, last: borders.get(n + 1) }.list(pages, prefix, page_size));
    }
    let rest: Vec<Vec<ListedObject>> = stream::iter(ranges).buffered(AT_ONCE).try_collect().await?;
    Ok(first.into_objects().chain(rest.into_iter().flatten()).collect())
}

/// Sorted names after the `first` keys, between which there is probably less than a page.
async fn borders(pages: &impl Pages, prefix: &str, first: &[String]) -> Vec<String> {
    let mut seen: Vec<&str> = first.iter().filter_map(|key| key.strip_prefix(prefix)?.split('/').next()).collect();
    seen.dedup();
    if seen.len() * LEAST_IN_A_FOLDER > first.len() {
        return Vec::new();
    }
    let Some(last) = first.last() else { return Vec::new() };
    // Without them, there is one range.
    let mut folders = pages.folders(Some(prefix), Some(last)).await.unwrap_or_default();
    folders.retain(|folder| folder > last);
    folders.sort();
    // Each range fetches a whole page, and the later folders can be much smaller than the first ones.
    let in_a_range = (seen.len() * 4 / 5).max(folders.len().div_ceil(AT_ONCE)).max(1);
    folders.into_iter().step_by(in_a_range).skip(1).collect()
}

/// The keys after `after`, or from the page `next`, up to and including `last`.
struct Range<'a> {
    after: Option<&'a str>,
    next: Option<String>,
    last: Option<&'a String>,
}

impl Range<'_> {
    /// Lists the objects of this range, page after page.
    async fn list(mut self, pages: &impl Pages, prefix: &str, page_size: usize) -> Result<Vec<ListedObject>, BucketError> {
        let mut objects = Vec::new();
        loop {
            let mut page = pages.page(prefix, self.after, self.next.as_deref(), page_size).await?;
            self.next = page.next.take();
            for object in page.into_objects() {
                if self.last.is_some_and(|last| object.key > *last) {
                    return Ok(objects);
                }
                objects.push(object);
            }
            if self.next.is_none() {
                return Ok(objects);
            }
        }
    }
}

#[cfg(test)]
mod tests;
