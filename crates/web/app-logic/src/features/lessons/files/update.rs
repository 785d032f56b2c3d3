//! Opens custom scenario files. The lesson worker parses them, because only it has a TOML parser.

use std::rc::Rc;

use protocol::{BUILT_IN_SCENARIOS, OtherRun, lesson::ToLesson, scenario::ScenarioFile};

use crate::{
    Effect, Model,
    features::lessons::files::{Chapter, LOCAL_FILE_URL},
    session::{Phase, notices::PageNotice},
};

impl Model {
    pub(crate) fn fetch_file(&mut self, url: String) -> Effect {
        self.files.awaited += 1;
        Effect::FetchFile(url)
    }

    /// Fetches the scenario or playlist named in the URL, unless it has already been requested.
    pub(crate) fn fetch_file_from_url(&mut self) -> Option<Effect> {
        if self.session.setup.is_scenario_live()
            || std::mem::replace(&mut self.files.is_requested, true)
        {
            return None;
        }
        let options = &self.session.setup.options;
        let url = options.playlist.as_ref().or(options.file.as_ref())?;
        Some(self.fetch_file(url.clone()))
    }

    /// Opens a file that the user dropped or chose.
    pub(crate) fn open_scenario(&mut self, text: String) -> Vec<Effect> {
        if self.session.setup.embed {
            // An embed cannot switch to another run.
            self.session.notify(PageNotice::NotAllowed);
            return Vec::new();
        }
        (self.files.awaited, self.files.chapters) = (1, Vec::new());
        self.overlay = None;
        let (url, text) = (None, Some(text));
        vec![Effect::Lesson(Box::new(ToLesson::Read { address: url, text }))]
    }

    /// Whether the cluster is waiting for its scenario file before opening.
    fn is_waiting_for_file(&self) -> bool {
        self.session.phase == Phase::Opening && self.session.setup.is_scenario_live()
    }

    pub(crate) fn on_file_loaded(&mut self, file: ScenarioFile) -> Vec<Effect> {
        let Some(awaited) = self.files.awaited.checked_sub(1) else {
            // Ignore this file: loading was aborted because another file in the playlist was
            // rejected.
            return Vec::new();
        };
        self.files.awaited = awaited;
        let file = Rc::new(file);
        if self.is_waiting_for_file() {
            return self.open_cluster_with_file(file);
        }
        if !self.files.chapters.is_empty() {
            return self.on_chapter_loaded(&file);
        }
        let is_goal_named = file.address.is_some() && self.session.setup.options.goal.is_some();
        if file.script.is_some() && file.goal.is_none() && !is_goal_named {
            return self.show_scenario_file(file);
        }
        // Lessons and exercises run in separate clusters, so navigate to their URL.
        let named = file.address.as_deref().unwrap_or(LOCAL_FILE_URL);
        let url = match file.script {
            Some(_) => self.session.setup.without_exercise().exercise_url(named),
            None => self.session.setup.lesson_url(Some(named)),
        };
        match file.address {
            Some(_) => vec![Effect::Redirect(url)],
            None => vec![Effect::StoreFile(file.text.clone()), Effect::Navigate(url)],
        }
    }

    /// Opens the cluster of an embed or an exercise. URL parameters take precedence over the
    /// options in `file`.
    fn open_cluster_with_file(&mut self, file: Rc<ScenarioFile>) -> Vec<Effect> {
        let options = &mut self.session.setup.options;
        options.goal = options.goal.take().or_else(|| file.goal.clone());
        options.allowed = options.allowed.take().or_else(|| file.allowed.clone());
        match &file.script {
            Some(script) => {
                self.session.setup.settings = script.settings;
                self.session.startup.script = Some(script.clone());
                self.session.startup.file = Some(file);
            }
            None => self.session.setup.lesson = options.file.take(),
        }
        self.open_cluster(false)
    }

    fn show_scenario_file(&mut self, file: Rc<ScenarioFile>) -> Vec<Effect> {
        let effects = self.open_run(OtherRun::Scenario(file.text.clone()));
        self.session.scenario.file = Some(file);
        effects
    }

    /// Notifies the user that a file is invalid. If the cluster was waiting for the file, opens the
    /// cluster without a scenario or a goal.
    pub(crate) fn reject_file(&mut self, reason: String) -> Vec<Effect> {
        (self.files.awaited, self.files.chapters) = (0, Vec::new());
        self.session.notify(PageNotice::File(reason));
        if !self.is_waiting_for_file() {
            return Vec::new();
        }
        (self.session.setup.options.file, self.session.setup.options.goal) = (None, None);
        self.open_cluster(false)
    }

    /// Fetches all chapters up front, so that errors surface before the lecture.
    pub(crate) fn on_playlist_loaded(&mut self, names: Vec<String>) -> Vec<Effect> {
        if self.is_waiting_for_file() || !self.files.chapters.is_empty() {
            return self.reject_file("unexpected playlist".to_owned());
        }
        self.files.awaited = 0;
        let mut effects = Vec::new();
        for name in names {
            if !BUILT_IN_SCENARIOS.contains(&name.as_str()) {
                effects.push(self.fetch_file(name.clone()));
            }
            self.files.chapters.push(Chapter { name, file: None });
        }
        effects.extend(self.start_playlist());
        effects
    }

    fn on_chapter_loaded(&mut self, file: &Rc<ScenarioFile>) -> Vec<Effect> {
        if file.script.is_none() {
            return self.reject_file(format!("{} is a lesson, not a scenario", file.name));
        }
        for chapter in &mut self.files.chapters {
            if Some(&chapter.name) == file.address.as_ref() {
                chapter.file = Some(file.clone());
            }
        }
        self.start_playlist()
    }

    /// Opens the URL's chapter in the presenter view once all files have loaded.
    fn start_playlist(&mut self) -> Vec<Effect> {
        if self.files.awaited > 0 {
            return Vec::new();
        }
        self.presenter.on = true;
        let step = std::mem::take(&mut self.session.setup.step);
        self.open_chapter(step.min(self.files.chapters.len() - 1))
    }

    /// Opens the playlist chapter at the zero-based index `nth`. Does nothing if it is out of
    /// range.
    pub(crate) fn open_chapter(&mut self, nth: usize) -> Vec<Effect> {
        let Some(Chapter { name, file }) = self.files.chapters.get(nth).cloned() else {
            return Vec::new();
        };
        self.files.chapter = nth;
        self.session.setup.step = nth;
        let mut effects = match file {
            Some(file) => self.show_scenario_file(file),
            None => self.open_run(OtherRun::BuiltIn(name)),
        };
        effects.extend(self.session.update_url());
        effects
    }
}

#[cfg(test)]
mod tests;
