//! The two steps of a restore script that change something: they save the data of its imports, and end that saving.

use std::collections::BTreeMap;

use ebb_api::payload::KeeperRequest;
use ebb_api::query::Place;
use ebb_api::saving::{EndRestoreAnswer, RestoreRequest};
use ebb_engine::restore::ways_back::WaysBack;
use ebb_model::request::MAX_IDS;
use ebb_model::request::saving::Saving;
use ebb_model::{RunResult, text};
use ebb_render::saving::{SAVING_HAS_FAILED, SavingWords};

use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;
use crate::{advice, problems};

/// One stack of a restore.
pub(super) struct RestoredStack<'a> {
    pub(super) ways: &'a WaysBack,
    pub(super) place: &'a Place,
    pub(super) app: &'a App,
}

impl RestoredStack<'_> {
    /// Saves the data among the `imports`, which are names in AWS by logical ID. Returns 1 if it may still be deleted.
    pub(super) async fn save(&self, imports: BTreeMap<String, String>, screen: &Screen) -> Result<ExitCode> {
        // More marks may not fit into the minute that the function has.
        for imports in Vec::from_iter(imports).chunks(MAX_IDS) {
            let request = KeeperRequest::SaveForRestore(self.request(imports.iter().cloned().collect()));
            let answer = self.app.change(&request).await;
            let saving: Saving = answer.map_err(|error| Error { message: format!("{SAVING_HAS_FAILED}: {error}"), ..error })?;
            if !saving.risks.is_empty() {
                let ebb = advice::brief(&self.app.global, &self.app.installation.account, None);
                let request = self.place.request_for(&self.ways.stack, &self.ways.region);
                problems::print_from_top(&[SavingWords { ebb: &ebb, request: &request }.at_risk(&saving.risks)], screen);
                return Ok(1);
            }
            if !saving.chosen.is_empty() {
                let names = Vec::from_iter(saving.chosen.into_iter().map(|data| data.what)).join(", ");
                screen.text("", text::display(&format!("Saved until {} is restored: {names}", self.ways.stack)));
            }
        }
        Ok(0)
    }

    /// Ends the saving of the data that is imported and deployed, and prints the names of the data that is still saved.
    pub(super) async fn end_saving(&self, screen: &Screen) -> Result<ExitCode> {
        let answer: EndRestoreAnswer = self.app.change(&KeeperRequest::EndRestore(self.request(BTreeMap::new()))).await?;
        if let Some(why) = answer.problem {
            return Err(Error::from_result(RunResult::Refused, format!("the imported data stays saved, because {why}")));
        }
        if let Some(facts) = self.ways.for_restore.as_ref().filter(|facts| !facts.stays_saved.is_empty()) {
            screen.line(text::display(&facts.stays_saved.join(", ")));
        }
        Ok(0)
    }

    fn request(&self, imports: BTreeMap<String, String>) -> RestoreRequest {
        RestoreRequest { place: self.place.clone(), stack: self.ways.stack.clone(), region: self.ways.region.clone(), imports }
    }
}
