//! Opens the runs and files that the URL names, or that the user has chosen, on top of the cluster.
//! The lesson worker parses custom scenario files.

use protocol::{
    OtherRun,
    lesson::{FileError, ToLesson},
    scenario::ScenarioFile,
};

use crate::{
    Effect, Model, Msg,
    features::{
        bugs::{has_demo, open_demo},
        challenges::shows_challenge,
        lessons::{LessonMsg, course::CourseMsg},
        playback::PlayerMsg,
        script::{self, ScriptMsg},
        search::SearchMsg,
    },
    run::{
        NamedRun, Opening, Phase, RunId, memory::work_key, notices::PageNotice, opening,
        queries::Purpose, url::LOCAL_FILE_URL,
    },
};

impl Model {
    /// Opens the run that has been waiting for the cluster, if there is one.
    pub(super) fn open_deferred_run(&mut self) {
        let session = &mut self.page.session;
        match session.deferred.run.take() {
            None => {}
            Some(NamedRun::Run(run)) => self.request(PlayerMsg::Open(run)),
            Some(NamedRun::Test(name)) => self.request(CourseMsg::PlayNamed(name)),
            Some(NamedRun::Bug(bug)) if has_demo(&bug) => self.request(open_demo(&bug)),
            // A bug without a demo may still be the cause of a known symptom.
            Some(NamedRun::Bug(bug)) => self.request(SearchMsg::Lookup(bug)),
            Some(NamedRun::File(url)) => {
                session.queries.add(Purpose::File);
                self.request(Effect::FetchFile(url));
            }
            Some(NamedRun::Recording(url)) => {
                session.queries.add(Purpose::OpenRun);
                self.request(Effect::FetchRecording(url));
            }
        }
    }

    /// Opens a file that the user has dropped or chosen.
    pub(super) fn open_file(&mut self, text: String) {
        if self.session.setup.embed {
            // An embed has exactly one run.
            return self.page.session.notify(PageNotice::NotAllowed);
        }
        self.page.session.queries.add(Purpose::File);
        self.request(Effect::Lesson(Box::new(ToLesson::Read { address: None, text: Some(text) })));
    }

    /// Handles the file that the page is waiting for, or the reason why it is invalid.
    pub(super) fn on_file_read(&mut self, result: Result<ScenarioFile, Box<FileError>>) {
        let session = &mut self.page.session;
        session.queries.discard(&Purpose::File);
        let is_origin = session.opening == Opening::Fetching && session.phase == Phase::Opening;
        let file = result.map_err(|reason| self.request(ScriptMsg::Refused(reason))).ok();
        if is_origin {
            opening::on_file(&mut self.page.session, file);
            if shows_challenge(self) && !self.session.setup.embed {
                // The index names the next challenge.
                self.request(LessonMsg::FetchIndex);
            }
        } else if let Some(file) = file {
            self.show_file(file);
        }
    }

    /// Plays a scenario. A lesson or a challenge needs a cluster of its own.
    fn show_file(&mut self, file: ScenarioFile) {
        // The user's own script has no URL but its link.
        let own_link = file.source.as_ref().filter(|_| file.address.is_none()).map(|own| &own.link);
        if let Some(link) = own_link {
            self.page.session.deferred.stage = script::stage_to_keep(self, &file);
            self.request(ScriptMsg::Accepted { link: link.clone(), text: file.text.clone() });
        }
        let session = &mut self.page.session;
        // A goal in the URL belongs to the file in the URL.
        let goal = session.goal.take_if(|_| file.address.is_some());
        if file.script.is_some() && file.goal.is_none() && goal.is_none() {
            return self.request(PlayerMsg::Open(OtherRun::Scenario(file.text)));
        }
        let address = file.address.as_ref().or(own_link).map_or(LOCAL_FILE_URL, String::as_str);
        let url = match file.script {
            Some(_) => session.address.without_challenge().challenge_url(address, goal.as_deref()),
            None => session.address.lesson_url(Some(address)),
        };
        if address == LOCAL_FILE_URL {
            // All local files have the same address.
            self.forget(work_key(&RunId::Lesson(LOCAL_FILE_URL.to_owned())));
            self.request(Effect::StoreFile(file.text));
        }
        self.request(Msg::Navigate(url));
    }
}
