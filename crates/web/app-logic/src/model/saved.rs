//! Saves what the user has done whenever it changes, and restores it when its run opens.

use frames::Frame;
use protocol::lesson::Progress;
use serde::Serialize;

use crate::{
    Effect, Model,
    features::{finder::Finder, search::SearchMsg},
    model::{navigation::Route, view::HOME},
    run::{
        Origin, RunId,
        memory::{tab_key, work_key},
        opening::{self, Resumed},
    },
};

/// The name of the entry with the state of *My test fails*.
const FINDER: &str = "finder";
/// The name of the entry that says that the tab has asked for persistent storage.
const PERSISTENCE: &str = "persistence";

impl Model {
    pub(super) fn remember(&mut self, key: String, value: &impl Serialize) {
        self.page.session.effects.extend(self.page.memory.put(key, value));
    }

    pub(super) fn forget(&mut self, key: String) {
        self.page.session.effects.extend(self.page.memory.set(key, None));
    }

    /// Restores what belongs to the tab rather than to a run.
    pub(super) fn restore_tab(&mut self) {
        let page = &mut self.page;
        page.session.set_home_url(page.memory.get(&tab_key(HOME)));
        let saved = page.memory.get(&tab_key(FINDER)).filter(|_| !page.session.setup.embed);
        let is_restored = saved.is_some() && self.navigation.is_revisit();
        page.finder = saved.map(Finder::restored).unwrap_or_default();
        if let Some(text) = page.session.setup.options.symptom.clone().filter(|_| !is_restored) {
            self.request(SearchMsg::Lookup(text));
        }
    }

    /// Restores what is saved under the cluster's ID, and opens the cluster.
    pub(super) fn on_identified(&mut self, take_over: bool) {
        let Some(run) = self.session.id.clone() else {
            return;
        };
        let route = self.navigation.route_to(&run);
        let run = self.choose_attempt(run, route);
        self.page.session.id = Some(run.clone());
        let options = &self.session.setup.options;
        let is_set_by_link = route == Route::Link && options.sets_position();
        let mut view = self.saved_view(&run, route).filter(|_| !is_set_by_link);
        let mut has_moves = false;
        match run {
            RunId::Lesson(_) => self.restore_lesson(&run, route),
            RunId::Challenge(_) => {
                has_moves = self.restore_moves(&run);
                // An embed starts as its author has set it up, unless it has moves.
                if self.session.setup.embed {
                    view = self.saved_view(&run, route).filter(|_| has_moves);
                }
            }
            RunId::Cluster(_) | RunId::Recording(_) => {}
        }
        if let Some(view) = view {
            self.start_restoring(view);
        }
        if has_moves {
            // Only another program can continue a recording.
            opening::resume(&mut self.page.session, Some(Resumed::Moves));
        } else {
            opening::open(&mut self.page.session, take_over);
        }
    }

    fn restore_lesson(&mut self, run: &RunId, route: Route) {
        let page = &mut self.page;
        let setup = &page.session.setup;
        let saved: Option<Progress> = page.memory.get(&work_key(run));
        // The step in an embed's URL, or in an old history entry, is not where the reader was last.
        let is_return = saved.is_some() && (setup.embed || route == Route::History);
        let requested = setup.options.step.filter(|_| !is_return);
        let mut progress = saved.unwrap_or_default();
        if let Some(step) = requested.filter(|step| *step != progress.step) {
            (progress.step, progress.tasks_done) = (step, 0);
        }
        if let Some(linked) = setup.progress.clone().filter(|_| !is_return) {
            progress.tasks_done = linked.tasks_done;
            progress.answers.extend(linked.answers);
        }
        if let Origin::Lesson { step, .. } = &mut page.session.origin
            && std::mem::replace(step, progress.step) != progress.step
        {
            page.session.update_url();
        }
        page.lessons.progress = progress;
    }

    /// Saves what the latest event has changed.
    pub(super) fn save_changes(&mut self) {
        self.save_view();
        if std::mem::take(&mut self.page.lessons.has_unsaved_progress)
            && let Some(run @ RunId::Lesson(_)) = &self.session.id
        {
            self.remember(work_key(run), &self.lessons.progress.clone());
        }
        if let Some(saved) = self.page.finder.take_changes().filter(|_| !self.session.setup.embed) {
            self.remember(tab_key(FINDER), &saved);
        }
        self.ask_for_persistence();
    }

    /// Some browsers show a prompt, so only a user who has returned to their data is asked, and
    /// only once in a tab.
    fn ask_for_persistence(&mut self) {
        let session = &self.session;
        let has_returned =
            session.storage.resumed && session.is_cluster_persisted() && !session.setup.embed;
        if has_returned
            && session.live.newest.as_deref().is_some_and(has_data)
            && let Some(effect) = self.page.memory.put(tab_key(PERSISTENCE), &true)
        {
            self.page.session.effects.extend([effect, Effect::PersistStorage]);
        }
    }
}

fn has_data(frame: &Frame) -> bool {
    frame.data.as_ref().is_some_and(|table| !table.keys.is_empty())
        || frame.regions.iter().any(|region| region.size > Some(0))
}
