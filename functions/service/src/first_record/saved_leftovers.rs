//! Notes in a plan of leftovers which saved ones a printed confirmation may name. A confirmation also overrides what needs a
//! resource, so it names nothing that is known to be needed outside the list, and only what the same plan with it would delete. It
//! never names a key, because this plan has not asked AWS what else that encrypts.

use std::collections::BTreeSet;

use ebb_engine::RunRecord;
use ebb_engine::marks::holder::Gone;
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::record::foreseen::Offer;
use ebb_engine::waves::leftovers_that_may_go;
use ebb_model::{Code, RequestOption, Result, Run, RunResult};

use crate::neighbours::Neighbourhood;
use crate::survey::only_leftovers;

/// Notes in a plan of leftovers which saved data a printed confirmation may name: only what the same plan with it would delete.
pub(super) async fn offer(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    needed_outside: &BTreeSet<String>,
    gone: &Gone,
) -> Result<()> {
    let entries = &record.traces.listed.entries;
    let mut saved = Vec::new();
    for (id, entry) in entries.iter().filter(|(_, entry)| entry.is_data_for_choices()) {
        let Some(row) = record.resources.get(id) else { continue };
        let is_saved = row.has_reason(Code::RetainedByRequest) && !entry.dismissed && !entry.is_named_by(at.run);
        let is_used = row.stay.needs_outside || !entry.notes.used_by.is_empty() || !entry.notes.data_in.is_empty();
        if is_saved && !is_used && !ebb_catalog::is_kms_key(&entry.resource_type) && !needed_outside.contains(id) {
            saved.push((id, entry));
        }
    }
    if saved.is_empty() || at.run.is_in_sweep() || !at.run.allows(RequestOption::ConfirmResources) {
        return Ok(());
    }
    let is_saved_or_its_key =
        |other: &&Entry| saved.iter().any(|(_, entry)| entry == other || entry.facts.needs.contains(&other.physical_id));
    let option = RequestOption::DeleteRetained;
    let needs_option =
        at.run.allows(option) && entries.values().filter(is_saved_or_its_key).any(|entry| entry.option() == Some(option.field()));
    let mut run = at.run.clone();
    run.confirm_resources.extend(saved.iter().map(|(_, entry)| entry.name_in_run()));
    run.options.delete_data |= at.run.allows(RequestOption::DeleteData);
    run.options.delete_retained |= needs_option;
    let deleted = deleted_by(at, &run, gone).await?;
    for (id, entry) in saved {
        if deleted.contains(&entry.key())
            && let Some(row) = record.resources.get_mut(id)
        {
            row.foreseen.offer = Some(if needs_option { Offer::ConfirmRetained } else { Offer::Confirm });
        }
    }
    Ok(())
}

/// The keys of the entries that `run` would delete, as far as the bucket tells.
async fn deleted_by(at: Neighbourhood<'_>, run: &Run, gone: &Gone) -> Result<Vec<String>> {
    let survey = match Box::pin(only_leftovers::survey(Neighbourhood { run, ..at }, at.guardrails, gone)).await {
        Ok(Some(survey)) => survey,
        Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
        Ok(None) | Err(_) => return Ok(Vec::new()),
    };
    let (record, graph) = only_leftovers::first_record(run, survey, at.clock.now());
    Ok(leftovers_that_may_go(record, &graph).iter().map(Entry::key).collect())
}
