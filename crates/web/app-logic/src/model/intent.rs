//! What a feature can ask of the rest of the page.

use frames::action::Action;
use protocol::{Goal, OtherRun, Run};
use types::{
    id::{RegionId, StoreId},
    settings::Settings,
    time::VirtualTime,
};

use crate::{
    Effect, Model, Msg,
    features::{bugs::ShownBug, lessons::files::update::open_chapter},
    model::{
        actions::{act, send_action},
        lifecycle::{open_cluster, reset_cluster, restart_worker},
        navigation::{go_live, go_to, replay_slowly, seek_and_show_region, toggle_playback},
        runs::{open_bug_run, open_run},
        update::dispatch,
    },
    session::requests::Purpose,
};

/// A step that a feature's update cannot take itself, because it involves other features. The
/// intents of one update are carried out in order.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Intent {
    Effect(Effect),
    /// Handles a message as if the user had sent it.
    Msg(Msg),
    /// Closes the open dialog, and sends an action whose result the caption reports.
    Act(Action),
    /// Sends an action, and leaves the dialog open.
    Send(Action, Purpose),
    /// Starts, pauses or steps virtual time, or changes its speed.
    Run(Run),
    Seek(Goal),
    /// Seeks, and shows this region there.
    SeekInRegion(Goal, RegionId),
    /// Marks a store on the stage, without opening the inspector.
    Select(StoreId),
    /// Returns to the present.
    GoLive,
    /// Starts or pauses the playback of a recording.
    TogglePlayback,
    /// Plays a period of the past slowly.
    ReplaySlowly {
        region: RegionId,
        start: VirtualTime,
        end: VirtualTime,
    },
    OpenRun(OtherRun),
    /// Opens the run that demonstrates this bug.
    OpenBug(ShownBug),
    /// Opens the playlist's chapter with this index.
    OpenChapter(usize),
    /// Fetches the lists of lessons and course tests.
    FetchCatalog,
    /// Wipes every disk and restarts the cluster with these settings.
    ResetCluster(Settings),
    /// Opens the cluster although another tab has it.
    TakeOver,
    RestartWorker,
}

pub(crate) fn carry_out(model: &mut Model, intents: Vec<Intent>, real_ms: f64) -> Vec<Effect> {
    let mut effects = Vec::new();
    for intent in intents {
        effects.extend(match intent {
            Intent::Effect(effect) => vec![effect],
            Intent::Msg(msg) => dispatch(model, msg, real_ms),
            Intent::Act(action) => act(model, action),
            Intent::Send(action, purpose) => send_action(model, action, purpose),
            Intent::Run(run) => model.session.run(run),
            Intent::Seek(goal) => go_to(model, goal),
            Intent::SeekInRegion(goal, region) => seek_and_show_region(model, goal, Some(region)),
            Intent::Select(store) => {
                if model.stage.selected.replace(store) != Some(store) {
                    model.inspector.clear();
                }
                Vec::new()
            }
            Intent::GoLive => go_live(model),
            Intent::TogglePlayback => toggle_playback(model, real_ms),
            Intent::ReplaySlowly { region, start, end } => {
                replay_slowly(model, region, start, end, real_ms)
            }
            Intent::OpenRun(run) => open_run(model, run),
            Intent::OpenBug(bug) => open_bug_run(model, bug),
            Intent::OpenChapter(index) => open_chapter(model, index),
            Intent::FetchCatalog => {
                model.lessons.fetch_index().into_iter().chain(model.course.fetch_tests()).collect()
            }
            Intent::ResetCluster(settings) => reset_cluster(model, settings),
            Intent::TakeOver => open_cluster(model, true),
            Intent::RestartWorker => restart_worker(model),
        });
    }
    effects
}
