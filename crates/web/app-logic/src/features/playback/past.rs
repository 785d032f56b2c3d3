//! Handles requests to show another moment or run, and to continue from it in a new cluster.

use frames::action::Action;
use protocol::{Goal, OtherRun, ReplayJob, ReplayResult};
use types::{
    settings::{SettingSpec, TABLE},
    store::ReadMode,
    time::VirtualTime,
};

use crate::{
    Effect, Model,
    model::{
        jobs::cancel_jobs,
        lifecycle::restart_worker,
        navigation::{go_live, go_to, scrub_to},
        runs::open_run,
    },
    session::{Session, requests::Purpose},
};

/// A user action that navigates the run's history or opens another run.
#[derive(Debug, Clone, PartialEq)]
pub enum PastMsg {
    /// Seeks to another point in the run.
    GoTo(Goal),
    /// Seeks to a time on the scrubber. The end of a live run is the present.
    Scrub(VirtualTime),
    /// Returns to the present.
    GoLive,
    /// Continues from the shown moment in a new cluster with the same state.
    Branch,
    /// Starts a new cluster from copies of the stores' disks. Each store runs in its own worker.
    OnRealDisks,
    /// Opens another run.
    Open(OtherRun),
    /// Opens a scenario from the contents of its file.
    OpenScenario(String),
    /// Cancels the jobs of the replay worker.
    Cancel,
}

pub(crate) fn update_past(model: &mut Model, msg: PastMsg) -> Vec<Effect> {
    match msg {
        PastMsg::GoTo(goal) => go_to(model, goal),
        PastMsg::Scrub(at) => scrub_to(model, at),
        PastMsg::GoLive => go_live(model),
        PastMsg::Branch => create_branch(&mut model.session),
        PastMsg::OnRealDisks => run_on_real_disks(&mut model.session),
        PastMsg::Open(run) => open_run(model, run),
        PastMsg::OpenScenario(text) => model.files.open_scenario(&mut model.session, text),
        PastMsg::Cancel => cancel_jobs(model),
    }
}

/// Creates and opens a new cluster that continues the run from the displayed time.
fn create_branch(session: &mut Session) -> Vec<Effect> {
    let (Some(frame), Some(settings)) = (&session.frame, session.settings_for_continuation())
    else {
        return Vec::new();
    };
    let changed = TABLE.iter().filter(|spec| spec.get(&settings) != spec.get(&frame.settings));
    let set =
        |spec: &SettingSpec| Action::Set { name: spec.name.to_owned(), value: spec.get(&settings) };
    // If lease reads are enabled, do not change the settings, because outstanding leases rely
    // on the old election timeout.
    let may_change = settings.read_mode != ReadMode::Lease;
    let actions = changed.filter(|_| may_change).map(set).collect();
    let job = if session.setup.embed {
        // An embed saves nothing and continues in place.
        ReplayJob::Share { is_live: false }
    } else {
        ReplayJob::Branch { actions }
    };
    vec![session.request_job(Purpose::Branch, job)]
}

/// Creates and opens a new cluster from copies of the stores' disks at the displayed time.
fn run_on_real_disks(session: &mut Session) -> Vec<Effect> {
    let Some(settings) = session.settings_for_continuation() else {
        return Vec::new();
    };
    let job = ReplayJob::OnRealDisks {
        stem: session.setup.cluster_name_prefix(),
        settings: Box::new(settings),
        is_live: session.past.is_none(),
    };
    vec![session.request_job(Purpose::Branch, job)]
}

pub(crate) fn on_branch_created(model: &mut Model, result: ReplayResult) -> Vec<Effect> {
    if !result.link.is_empty() {
        model.session.setup.run = Some(OtherRun::Recording(result.link));
        model.session.setup.options.scenario = None;
        model.session.startup.script = None;
        return restart_worker(model);
    }
    let Some((cluster, settings)) = result.cluster.zip(model.session.settings_for_continuation())
    else {
        return Vec::new();
    };
    let setup = model.session.setup.with_real_disks();
    vec![Effect::Navigate(setup.url(&cluster, settings))]
}

#[cfg(test)]
mod tests;
