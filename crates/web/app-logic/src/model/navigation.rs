//! Keeps the browser's history in step with the displayed run: each run gets an entry, and *Back*
//! and *Forward* open the run of theirs.

use protocol::{ClusterName, UNSAVED_COPY};
use types::codec;

use crate::{
    Effect, Model, Overlay,
    features::settings::LifecycleMsg,
    run::{
        Content, Displayed, NamedRun, RunId, Session, Source, notices::PageNotice,
        queries::Purpose, setup::Setup,
    },
};

/// An entry of the browser's history.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct HistoryEntry {
    pub setup: Setup,
    /// From [`Effect::SetHistoryState`], if the page has shown the entry before.
    pub state: Option<Vec<u8>>,
}

/// How the user has reached a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Route {
    /// A link or a typed URL, which also says where in the run to start.
    #[default]
    Link,
    /// *Back*, *Forward* or a reload.
    History,
    /// A control of the page.
    Page,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct Navigation {
    /// How the user has reached the current entry.
    route: Route,
    /// The cluster in the entry's URL, while the page is still opening what that URL names.
    arriving: Option<ClusterName>,
    /// The recording of the current entry.
    recording: Option<RunId>,
    /// Whether the page has switched to another cluster than that of the entry.
    pub(super) has_switched: bool,
}

impl Navigation {
    /// Starts to open `entry`, and returns its setup, with the run that it showed last.
    pub(super) fn arrive(&mut self, entry: HistoryEntry) -> Setup {
        let HistoryEntry { mut setup, state } = entry;
        self.route = if state.is_some() { Route::History } else { Route::Link };
        self.arriving = Some(setup.address.named.clone());
        // A file may have been edited, so it is downloaded again.
        let is_download = matches!(setup.run, Some(NamedRun::File(_) | NamedRun::Recording(_)));
        if !is_download && let Some(run) = state.and_then(|state| codec::decode(&state).ok()) {
            setup.run = Some(NamedRun::Run(run));
        }
        setup
    }

    /// How the user has reached the run with this ID, which is being opened.
    pub(super) fn route_to(&self, run: &RunId) -> Route {
        let lacks_entry = self.has_switched || matches!(run, RunId::Recording(_));
        if lacks_entry && self.arriving.is_none() { Route::Page } else { self.route }
    }

    pub(super) fn is_revisit(&self) -> bool {
        self.route == Route::History
    }
}

impl Model {
    /// The browser has changed the URL without loading the page again.
    pub(super) fn on_navigated(&mut self, entry: HistoryEntry) {
        if has_history(&self.session) {
            let setup = self.navigation.arrive(entry);
            // Only the fragment can be new. If it is no link, it says nothing about the position.
            if !setup.has_link {
                self.navigation.route = Route::History;
            }
            self.request(LifecycleMsg::Visit(Box::new(setup)));
        } else if entry.setup != *self.session.setup {
            self.request(Effect::Reload);
        }
    }

    /// Opens what `setup` names, and reloads only if that needs another cluster of the user.
    pub(super) fn visit(&mut self, setup: Setup) {
        let target = Session::new(setup.clone());
        let session = &mut self.page.session;
        let home = session.home_or_self();
        let is_home = !matches!(home.displayed, Displayed::Sandbox(_))
            && home.address.named == setup.address.named
            && !home.phase.is_blocked();
        let can_open = has_history(&target)
            && !target.phase.is_blocked()
            && setup.address.cluster.as_str() != UNSAVED_COPY;
        if can_open && target.is_away() {
            return session.open_sandbox(setup);
        }
        if !can_open || !is_home {
            return self.request(Effect::Reload);
        }
        session.go_home();
        session.queries.discard(&Purpose::File);
        session.goal = target.goal;
        session.deferred.run = target.deferred.run;
        session.deferred.at = target.deferred.at;
        session.deferred.stage = target.deferred.stage;
        session.deferred.view = target.deferred.view;
        // Those are about the previous URL.
        session.notices.retain(|notice| !matches!(notice.what, PageNotice::Value(_)));
        setup.errors.into_iter().for_each(|error| session.notify(PageNotice::Value(error)));
        self.page.overlay = None;
        self.page.course.wanted = None;
        // This must follow what the features do when the cluster changes.
        self.drain_requests();
        if self.session.deferred.run.is_none() {
            self.return_to_cluster(self.navigation.route);
        } else if self.session.live.newest.is_some() {
            self.open_deferred_run();
        }
    }

    /// Whether the page is on its way to a run, and shows another one meanwhile.
    pub(super) fn is_between_runs(&self) -> bool {
        let session = &self.session;
        let is_loading = session.is_opening_run()
            || session.queries.is_pending(&Purpose::File)
            || self.course.wanted.is_some();
        session.deferred.run.is_some()
            || self.autosave.exit.is_some()
            || matches!(self.overlay, Some(Overlay::DiscardCopy(_)))
            || is_loading && !matches!(session.displayed, Displayed::Sandbox(_))
    }

    /// Gives the displayed run a history entry, unless the current one is meant for it.
    pub(super) fn sync_history(&mut self) {
        let session = &self.page.session;
        // A run that is derived from another one, such as *Crash here*, shares its entry.
        let is_derived = session.source().is_some_and(Source::is_derived);
        if !has_history(session) || is_derived || self.is_between_runs() {
            return;
        }
        let key = session.recording().map(|shown| &shown.key);
        let recording = key.map(|key| key.id.clone());
        let Navigation { route, arriving, recording: previous, has_switched } = &self.navigation;
        if arriving.is_none() && !has_switched && *previous == recording {
            return;
        }
        let url = if self.page.bugs.is_guessing(session) {
            // The name of the bug would give the answer away.
            session.address.url(&session.address.named, session.address.settings)
        } else {
            session.url()
        };
        let (route, effect) = match arriving {
            None => (Route::Page, Some(Effect::PushUrl(url))),
            // The URL has only led to the run, as that of a challenge's file does.
            Some(named) if *named != session.address.named => {
                (*route, Some(Effect::ReplaceUrl(url)))
            }
            Some(_) => (*route, None),
        };
        let state = key.map(|key| key.history_state.to_vec()).unwrap_or_default();
        self.navigation = Navigation { route, arriving: None, recording, has_switched: false };
        self.page
            .session
            .effects
            .extend(effect.into_iter().chain([Effect::SetHistoryState(state)]));
    }
}

/// An embed must not add entries to the history of its host page.
fn has_history(session: &Session) -> bool {
    !session.setup.embed && session.setup.content != Content::Submissions
}
