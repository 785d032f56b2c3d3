//! Opens custom scenario files. The lesson worker parses them, because only it has a TOML parser.

use std::rc::Rc;

use protocol::{BUILT_IN_SCENARIOS, OtherRun, lesson::ToLesson, scenario::ScenarioFile};

use crate::{
    Effect, Model,
    features::lessons::files::{Chapter, Files},
    model::{lifecycle::open_cluster, runs::open_run},
    session::{Phase, Session, notices::PageNotice, url::LOCAL_FILE_URL},
};

impl Files {
    pub(crate) fn fetch_file(&mut self, url: String) -> Effect {
        self.awaited += 1;
        Effect::FetchFile(url)
    }

    /// Fetches the scenario or playlist named in the URL, unless it has already been requested.
    pub(crate) fn fetch_file_from_url(&mut self, session: &Session) -> Option<Effect> {
        if session.setup.is_scenario_live() || std::mem::replace(&mut self.is_requested, true) {
            return None;
        }
        let options = &session.setup.options;
        let url = options.playlist.as_ref().or(options.file.as_ref())?;
        Some(self.fetch_file(url.clone()))
    }

    /// Opens a file that the user dropped or chose.
    pub(crate) fn open_scenario(&mut self, session: &mut Session, text: String) -> Vec<Effect> {
        if session.setup.embed {
            // An embed cannot switch to another run.
            session.notify(PageNotice::NotAllowed);
            return Vec::new();
        }
        self.awaited = 1;
        self.chapters = Vec::new();
        session.overlay = None;
        let url = None;
        let text = Some(text);
        vec![Effect::Lesson(Box::new(ToLesson::Read { address: url, text }))]
    }
}

/// Whether the cluster is waiting for its scenario file before opening.
fn is_waiting_for_file(session: &Session) -> bool {
    session.phase == Phase::Opening && session.setup.is_scenario_live()
}

pub(crate) fn on_file_loaded(model: &mut Model, file: ScenarioFile) -> Vec<Effect> {
    let Some(awaited) = model.files.awaited.checked_sub(1) else {
        // Ignore this file: loading was aborted because another file in the playlist was
        // rejected.
        return Vec::new();
    };
    model.files.awaited = awaited;
    let file = Rc::new(file);
    if is_waiting_for_file(&model.session) {
        return open_cluster_with_file(model, file);
    }
    if !model.files.chapters.is_empty() {
        return on_chapter_loaded(model, &file);
    }
    let is_goal_named = file.address.is_some() && model.session.setup.options.goal.is_some();
    if file.script.is_some() && file.goal.is_none() && !is_goal_named {
        return show_scenario_file(model, file);
    }
    // Lessons and exercises run in separate clusters, so navigate to their URL.
    let named = file.address.as_deref().unwrap_or(LOCAL_FILE_URL);
    let url = match file.script {
        Some(_) => model.session.setup.without_exercise().exercise_url(named),
        None => model.session.setup.lesson_url(Some(named)),
    };
    match file.address {
        Some(_) => vec![Effect::Redirect(url)],
        None => vec![Effect::StoreFile(file.text.clone()), Effect::Navigate(url)],
    }
}

/// Opens the cluster of an embed or an exercise. URL parameters take precedence over the
/// options in `file`.
fn open_cluster_with_file(model: &mut Model, file: Rc<ScenarioFile>) -> Vec<Effect> {
    let options = &mut model.session.setup.options;
    options.goal = options.goal.take().or_else(|| file.goal.clone());
    options.allowed = options.allowed.take().or_else(|| file.allowed.clone());
    // The index names the next challenge.
    let mut effects =
        if file.challenge.is_some() { model.lessons.fetch_index() } else { Vec::new() };
    match &file.script {
        Some(script) => {
            model.session.setup.settings = script.settings;
            model.session.startup.script = Some(script.clone());
            model.session.startup.file = Some(file);
        }
        None => model.session.setup.lesson = options.file.take(),
    }
    effects.extend(open_cluster(model, false));
    effects
}

fn show_scenario_file(model: &mut Model, file: Rc<ScenarioFile>) -> Vec<Effect> {
    let effects = open_run(model, OtherRun::Scenario(file.text.clone()));
    model.session.scenario.file = Some(file);
    effects
}

/// Notifies the user that a file is invalid. If the cluster was waiting for the file, opens the
/// cluster without a scenario or a goal.
pub(crate) fn reject_file(model: &mut Model, reason: String) -> Vec<Effect> {
    model.files.awaited = 0;
    model.files.chapters = Vec::new();
    model.session.notify(PageNotice::File(reason));
    if !is_waiting_for_file(&model.session) {
        return Vec::new();
    }
    model.session.setup.options.file = None;
    model.session.setup.options.goal = None;
    open_cluster(model, false)
}

/// Fetches all chapters up front, so that errors surface before the lecture.
pub(crate) fn on_playlist_loaded(model: &mut Model, names: Vec<String>) -> Vec<Effect> {
    if is_waiting_for_file(&model.session) || !model.files.chapters.is_empty() {
        return reject_file(model, "unexpected playlist".to_owned());
    }
    model.files.awaited = 0;
    let mut effects = Vec::new();
    for name in names {
        if !BUILT_IN_SCENARIOS.contains(&name.as_str()) {
            effects.push(model.files.fetch_file(name.clone()));
        }
        model.files.chapters.push(Chapter { name, file: None });
    }
    effects.extend(start_playlist(model));
    effects
}

fn on_chapter_loaded(model: &mut Model, file: &Rc<ScenarioFile>) -> Vec<Effect> {
    if file.script.is_none() {
        return reject_file(model, format!("{} is a lesson, not a scenario", file.name));
    }
    for chapter in &mut model.files.chapters {
        if Some(&chapter.name) == file.address.as_ref() {
            chapter.file = Some(file.clone());
        }
    }
    start_playlist(model)
}

/// Opens the URL's chapter in the presenter view once all files have loaded.
fn start_playlist(model: &mut Model) -> Vec<Effect> {
    if model.files.awaited > 0 {
        return Vec::new();
    }
    model.presenter.on = true;
    let step = std::mem::take(&mut model.session.setup.step);
    open_chapter(model, step.min(model.files.chapters.len() - 1))
}

/// Opens the playlist chapter at the zero-based index `nth`. Does nothing if it is out of
/// range.
pub(crate) fn open_chapter(model: &mut Model, nth: usize) -> Vec<Effect> {
    let Some(Chapter { name, file }) = model.files.chapters.get(nth).cloned() else {
        return Vec::new();
    };
    model.files.chapter = nth;
    model.session.setup.step = nth;
    let mut effects = match file {
        Some(file) => show_scenario_file(model, file),
        None => open_run(model, OtherRun::BuiltIn(name)),
    };
    effects.extend(model.session.update_url());
    effects
}

#[cfg(test)]
mod tests;
