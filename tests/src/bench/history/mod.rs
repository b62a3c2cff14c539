//! Measures requests to S3 and processor time among the leftovers of dead previews, with a bucket in memory and cold functions.

mod calls;
mod previews;

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Instant;

use ebb_api::query::Dates;
use ebb_model::time::days;
use ebb_runtime::Failure;
use previews::{DAYS, Reference, STACKS, put};
use serde::Serialize;
use serde_json::json;

use super::lock::RequestCounter;
use super::scale::App;

/// The numbers of the dead previews are below this one.
const FIRST_LIVING: usize = 50_000;
const DEAD_STACK: &str = "Preview-0-Data";

#[derive(Clone, Debug, Serialize)]
pub struct History {
    pub costs: Vec<Cost>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Cost {
    pub what: &'static str,
    pub lists: usize,
    pub requests: usize,
    /// The clock is virtual, so the one thread never waits, and all real time is that of the processor.
    pub processor_seconds: f64,
    /// For S3, and two seconds for each wave.
    pub seconds_waiting: f64,
}

/// Each of the `sizes` is a number of lists. A preview has three stacks, and leaves three lists.
pub fn measure(sizes: &[usize], living_stacks: usize) -> Result<History, Box<dyn Error>> {
    in_virtual_time(async {
        let mut costs = Vec::new();
        for &lists in sizes {
            let app = Box::pin(among_previews(lists, living_stacks)).await?;
            Box::pin(Meter { app: &app, lists, costs: &mut costs }.all()).await?;
        }
        Ok(History { costs })
    })
}

/// The texts in such a bucket, by their keys.
pub fn files(lists: usize, living_stacks: usize) -> Result<BTreeMap<String, String>, Box<dyn Error>> {
    let files = in_virtual_time(among_previews(lists, living_stacks))?.bucket.memory.snapshot();
    Ok(files.into_iter().map(|(key, body)| (key, String::from_utf8_lossy(&body).into_owned())).collect())
}

fn in_virtual_time<T>(work: impl Future<Output = Result<T, Failure>>) -> Result<T, Box<dyn Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    Ok(runtime.block_on(Box::pin(work)).map_err(|failure| format!("{failure:?}"))?)
}

async fn among_previews(lists: usize, living_stacks: usize) -> Result<App, Failure> {
    let reference = Reference::read()?;
    let mut files = reference.platform.clone();
    for number in 0..lists / STACKS.len() {
        files.extend(Box::pin(reference.dead(number)).await?);
    }
    for number in 0..living_stacks / STACKS.len() {
        files.extend(reference.living(FIRST_LIVING + number));
    }
    let now = reference.pushed_at + days(DAYS + 1);
    let app = App::starting_at(now, &[("EBB_ALLOW_DELETE_RETAINED", "Preview-*")], RequestCounter::as_on_aws())?;
    put(&app, &files);
    Ok(app)
}

struct Meter<'a> {
    app: &'a App,
    lists: usize,
    costs: &'a mut Vec<Cost>,
}

impl Meter<'_> {
    async fn all(mut self) -> Result<(), Failure> {
        let app = self.app;
        let request = |stack: &str, dry_run: bool| {
            let stack = format!("Preview-{FIRST_LIVING}-{stack}");
            json!({"stack": stack, "region": "us-east-1", "confirm": stack, "dryRun": dry_run})
        };
        self.one("the first plan, which writes the indexes", app.tear_down(&request("Web", true))).await?;
        self.one("tidy, none due", calls::tidy(app, 0)).await?;
        self.one("leftovers, none due", calls::leftovers(app, None, Dates::Exact)).await?;
        self.one("leftovers STACK", calls::leftovers(app, Some(DEAD_STACK), Dates::Earliest)).await?;

        app.services.clock.sleep(days(15)).await;
        self.one("tidy, all due", calls::tidy(app, self.lists.min(app.guardrails.max_stacks))).await?;
        self.one("leftovers, all due", calls::leftovers(app, None, Dates::Exact)).await?;
        // The waits for S3 would end the forecast of the longest backlog early, and hide what its last nights cost.
        app.bucket.rules.set_takes_time(false);
        self.one("leftovers, all due, with a limit", calls::backlog(app)).await?;
        app.bucket.rules.set_takes_time(true);
        self.one("widget, all due", calls::widget(app)).await?;
        self.one("leftovers dismiss STACK", calls::dismiss(app, DEAD_STACK)).await?;

        for stack in ["Web", "Api"] {
            Box::pin(app.tear_down(&request(stack, false))).await?;
        }
        self.one("plan", app.tear_down(&request("Data", true))).await?;
        self.one("teardown", app.tear_down(&request("Data", false))).await
    }

    async fn one<T>(&mut self, what: &'static str, work: impl Future<Output = Result<T, Failure>>) -> Result<(), Failure> {
        self.app.bucket.rules.taken();
        let virtual_start = self.app.services.clock.now();
        #[allow(clippy::disallowed_methods, reason = "the benchmark measures real time")]
        let real_start = Instant::now();
        Box::pin(work).await?;
        self.costs.push(Cost {
            what,
            lists: self.lists,
            processor_seconds: real_start.elapsed().as_secs_f64(),
            requests: self.app.bucket.rules.taken().len(),
            seconds_waiting: (self.app.services.clock.now() - virtual_start).as_secs_f64(),
        });
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    /// Only what looks at every list may grow with them. Larger buckets also have more pages in their listings.
    #[test]
    #[ignore = "make test-slow runs it"]
    fn each_count_of_requests_among_30_and_60_lists() {
        let costs = super::measure(&[30, 60], 12).unwrap().costs;
        let (few, many) = costs.split_at(costs.len() / 2);
        let counts = Vec::from_iter(few.iter().zip(many).map(|(few, many)| (few.what, few.requests, many.requests)));
        let expected = [
            ("the first plan, which writes the indexes", 70, 100),
            ("tidy, none due", 70, 130),
            ("leftovers, none due", 257, 484),
            ("leftovers STACK", 30, 30),
            ("tidy, all due", 182, 302),
            ("leftovers, all due", 139, 230),
            ("leftovers, all due, with a limit", 139, 300),
            ("widget, all due", 123, 214),
            ("leftovers dismiss STACK", 33, 33),
            ("plan", 36, 36),
            ("teardown", 112, 112),
        ];
        assert_eq!(counts, expected);
    }
}
