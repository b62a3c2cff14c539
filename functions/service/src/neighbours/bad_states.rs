//! Neighbours whose states are too large, are in another encoding, or are not given out by the bucket.

use ebb_engine::StateSummary;
use ebb_engine::needs::between::How;
use ebb_engine::neighbours::{Claims, Search, Use};
use ebb_model::{Result, RunError, RunResult, StackKey, root_of, text};
use ebb_store::cdkd::pieces::Outline;
use ebb_store::cdkd::{pieces, state_file};

use super::{Comparison, Neighbourhood};

impl Neighbourhood<'_> {
    /// Compares a neighbour's state that Ebb cannot parse, by searching its text piece by piece, and warns of that.
    pub(super) async fn streamed(self, claims: &Claims, path: &str, outline: &Outline) -> Result<Comparison> {
        let mut search = Search::for_claims(claims);
        if !pieces::read(self.bucket, path, |piece| search.add(piece.text)).await? {
            return Ok(Comparison::default());
        }
        let mut overlap = search.overlap();
        let state_keys = outline.kms_key.iter().flat_map(|kms_key| claims.needable.keys(kms_key, &self.run.bucket_region));
        overlap.needs.extend(state_keys.map(|id| (id, Use::without_user(How::StateKey))));
        let why = &outline.why.message;
        let warning = format!("Ebb could not parse {path}, so it only searched the text for shared resources: {why}");
        Ok(Comparison {
            overlap,
            imports: outline.imports.clone(),
            warning: Some(text::display(&warning)),
            ..Comparison::default()
        })
    }

    /// Refuses the run for a neighbour that Ebb cannot read. It only warns if access is denied under the run's prefix outside a
    /// sweep, `goesWith` names the stack, and a request could tear it down.
    pub(super) async fn withheld(self, key: &StackKey, path: &str, why: &RunError) -> Result<Comparison> {
        // A bucket that is only busy gives the state out later. A disabled key counts as denied.
        // A sweep names stacks that it could read, and says nothing about one that is denied since.
        if key.prefix != self.run.prefix || why.run_result != RunResult::AccessDenied || self.run.is_in_sweep() {
            return Err(why.clone());
        }
        let root = root_of(&key.stack);
        let refuse = |more: &str| Err(why.run_result.because(format!("{}. {more}", text::cut(&why.message, 500))));
        let name = text::display(&if key.region == self.run.region { root.to_owned() } else { format!("{}/{root}", key.region) });
        let is_allowed = [root, &key.stack].iter().all(|stack| self.guardrails.check_stack(stack).is_ok());
        if !is_allowed || self.guardrails.check_region(&key.region).is_err() {
            return refuse(&format!("A guardrail covers {name}, so goesWith cannot name it"));
        }
        if !self.run.goes_with(key) {
            return refuse(&format!("If {name} needs nothing of this stack, or is torn down too, name it in goesWith"));
        }
        if self.is_kept(key).await? || self.is_in_protected_stack(key).await? {
            return refuse(&format!("{name} is kept or protected, so goesWith cannot name it"));
        }
        let warning =
            format!("Ebb could not read {path} and does not know what it needs. It continues, because goesWith names {name}");
        Ok(Comparison { warning: Some(text::display(&warning)), ..Comparison::default() })
    }

    /// Says whether `key` is a nested stack whose outermost stack a guardrail protects.
    async fn is_in_protected_stack(self, key: &StackKey) -> Result<bool> {
        let root = key.sibling(root_of(&key.stack));
        if root == *key {
            return Ok(false);
        }
        match state_file::read_only(self.bucket, &root).await {
            Ok(doc) => Ok(doc.is_some_and(|doc| {
                self.guardrails.protection(&root.stack, &StateSummary::from_state(&doc, &root.region)).is_some()
            })),
            // That state gets its own answer.
            Err(why) if why.run_result != RunResult::Error => Ok(false),
            Err(why) => Err(why),
        }
    }
}
