//! Opens the files and runs that the URL names, or that the user has chosen. The lesson worker
//! parses custom scenario files.

use std::rc::Rc;

use protocol::{
    FetchError, OtherRun, ReplayError,
    lesson::ToLesson,
    scenario::{ScenarioFile, ScenarioScript},
};

use crate::{
    Effect, Model, Msg,
    features::{
        bugs::{has_demo, open_demo},
        challenges::shows_challenge,
        lessons::{LessonMsg, course::CourseMsg},
        playback::PlayerMsg,
        search::SearchMsg,
    },
    run::{
        Phase, Session,
        notices::PageNotice,
        queries::Purpose,
        url::{LOCAL_FILE_URL, url_param},
    },
};

impl Model {
    /// Fetches the recording or scenario file that is needed before the cluster can open. Returns
    /// whether there is one to wait for.
    pub(super) fn fetch_required_file(&mut self) -> bool {
        let Session { setup, startup, .. } = &self.page.session;
        let fetch = if setup.continues_recording() {
            setup
                .options
                .recording
                .clone()
                .filter(|_| setup.run.is_none())
                .map(Effect::FetchRecording)
        } else if startup.script.is_some() || !setup.is_scenario_live() {
            None
        } else if let Some(url) = &setup.options.file {
            self.awaits_file = true;
            Some(Effect::FetchFile(url.clone()))
        } else {
            // The replay worker contains the built-in figures.
            setup.options.scenario.filter(|_| !setup.plays_figures()).map(Effect::FetchScenario)
        };
        let is_required = fetch.is_some();
        self.page.session.effects.extend(fetch);
        is_required
    }

    /// Opens the run that the URL names on top of the cluster, unless that has already happened.
    pub(super) fn open_content_from_url(&mut self) {
        let setup = &mut self.page.session.setup;
        if setup.continues_recording() || setup.is_scenario_live() {
            return;
        }
        if let Some(run) = setup.run.take() {
            self.request(PlayerMsg::Open(run));
        } else if let Some(name) = setup.test.take() {
            self.request(CourseMsg::PlayNamed(name));
        } else if let Some(bug) = setup.bug.take() {
            // A bug without a demo may still be the cause of a known symptom.
            self.request(if has_demo(&bug) {
                open_demo(&bug)
            } else {
                SearchMsg::Lookup(bug).into()
            });
        } else if let Some(url) = setup.options.file.take() {
            self.awaits_file = true;
            self.request(Effect::FetchFile(url));
        } else if let Some(url) = setup.options.recording.take() {
            self.page.session.queries.add(Purpose::OpenRun);
            self.request(Effect::FetchRecording(url));
        }
    }

    /// Opens a file that the user has dropped or chosen.
    pub(super) fn open_file(&mut self, text: String) {
        if self.session.setup.embed {
            // An embed has exactly one run.
            return self.page.session.notify(PageNotice::NotAllowed);
        }
        self.awaits_file = true;
        self.request(Effect::Lesson(Box::new(ToLesson::Read { address: None, text: Some(text) })));
    }

    /// Whether the cluster is waiting for its scenario file before opening.
    fn is_waiting_to_open(&self) -> bool {
        self.session.phase == Phase::Opening && self.session.setup.is_scenario_live()
    }

    pub(super) fn on_file_loaded(&mut self, file: ScenarioFile) {
        if !std::mem::take(&mut self.awaits_file) {
            return;
        }
        if self.is_waiting_to_open() {
            return self.open_cluster_with_file(file);
        }
        let setup = &mut self.page.session.setup;
        // A goal in the URL belongs to the file in the URL.
        let goal = file.address.as_ref().and_then(|_| setup.options.goal.take());
        if file.script.is_some() && file.goal.is_none() && goal.is_none() {
            return self.request(PlayerMsg::Open(OtherRun::Scenario(file.text)));
        }
        let address = file.address.as_deref().unwrap_or(LOCAL_FILE_URL);
        let url = match file.script {
            Some(_) => {
                setup.without_challenge().challenge_url(address)
                    + &url_param("goal", goal.as_deref())
            }
            None => setup.lesson_url(Some(address)),
        };
        if file.address.is_none() {
            self.request(Effect::StoreFile(file.text));
        }
        self.request(Msg::Navigate(url));
    }

    /// Opens the cluster of an embed or a challenge. URL parameters take precedence over the
    /// options in `file`.
    fn open_cluster_with_file(&mut self, file: ScenarioFile) {
        let Session { setup, startup, .. } = &mut self.page.session;
        let options = &mut setup.options;
        options.goal = options.goal.take().or_else(|| file.goal.clone());
        options.allowed = options.allowed.take().or_else(|| file.allowed.clone());
        match &file.script {
            Some(script) => {
                setup.settings = script.settings;
                startup.script = Some(script.clone());
                startup.file = Some(Rc::new(file));
            }
            None => setup.lesson = options.file.take(),
        }
        if shows_challenge(self) && !self.session.setup.embed {
            // The index names the next challenge.
            self.request(LessonMsg::FetchIndex);
        }
        self.open_cluster(false);
    }

    /// Reports an invalid file. If the cluster was waiting for it, opens the cluster without a
    /// scenario or a goal.
    pub(super) fn reject_file(&mut self, reason: String) {
        self.awaits_file = false;
        self.page.session.notify(PageNotice::File(reason));
        if self.is_waiting_to_open() {
            self.page.session.setup.options.file = None;
            self.page.session.setup.options.goal = None;
            self.open_cluster(false);
        }
    }

    /// Opens an embed's cluster with the built-in scenario in `text`.
    pub(super) fn on_scenario_loaded(&mut self, text: &str) {
        let session = &mut self.page.session;
        if let Some(script) = ScenarioScript::parse(text) {
            session.setup.settings = script.settings;
            session.startup.script = Some(script);
        } else {
            session.setup.options.scenario = None;
            session.notify(PageNotice::Host("cannot read the scenario file".to_owned()));
        }
        self.open_cluster(false);
    }

    /// The full page shows the recording in the URL, whereas an embed continues it.
    pub(super) fn on_recording_loaded(&mut self, result: Result<Vec<u8>, FetchError>) {
        let session = &mut self.page.session;
        if !session.is_opening_run() {
            // The user has canceled the download.
            return;
        }
        let is_continued = session.setup.continues_recording();
        match result {
            Ok(recording) if is_continued => {
                session.setup.run = Some(OtherRun::Recording(recording));
            }
            Ok(recording) => {
                session.queries.discard(&Purpose::OpenRun);
                self.request(PlayerMsg::Open(OtherRun::Recording(recording)));
            }
            Err(error) => self.abandon_recording(error.to_string()),
        }
        if is_continued {
            self.open_cluster(false);
        }
    }

    /// Reports a recording that cannot be loaded or replayed, and drops the goal that is about it.
    pub(super) fn abandon_recording(&mut self, reason: String) {
        let session = &mut self.page.session;
        session.setup.run = None;
        session.setup.options.recording = None;
        session.setup.options.goal = None;
        session.queries.discard(&Purpose::OpenRun);
        session.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
    }
}
