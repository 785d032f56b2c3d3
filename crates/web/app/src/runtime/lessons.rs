//! Feeds the lesson worker with files, and connects it to the conductor.
//!
//! A file that cannot be fetched is passed on as empty, and the worker reports the error.

use app_logic::{
    Event,
    features::lessons::course::COURSE_FILES,
    run::url::{LOCAL_FILE_URL, is_custom_file, is_script_link},
};
use js_sys::{ArrayBuffer, Uint8Array};
use protocol::{
    ToConductor, WorkerError,
    lesson::{FromLesson, Progress, ToLesson},
};

use super::{Input, Runtime, preferences};
use crate::platform::files;

/// Routes a message of the lesson worker.
pub(super) fn to_input(message: Result<FromLesson, WorkerError>) -> Input {
    match message.unwrap_or_else(|error| FromLesson::failure(&error.to_string())) {
        FromLesson::Conductor(bytes) => Input::ToLessonConductor(bytes),
        message => Input::Event(Event::Lesson(message)),
    }
}

impl Runtime {
    pub(super) fn send_to_lesson(&mut self, message: &ToLesson) {
        if matches!(message, ToLesson::Line { .. } | ToLesson::Goal(_)) {
            self.connect_lesson_to_conductor();
        }
        self.lesson.send(message);
    }

    pub(super) fn fetch_lesson_list(&self) {
        self.spawn_task(async {
            Input::ToLesson(ToLesson::List(fetch_built_in("index.toml").await))
        });
    }

    pub(super) fn fetch_passages(&self, id: String) {
        self.spawn_task(async move {
            let text = fetch_built_in(&format!("lessons/{id}.toml")).await;
            Input::ToLesson(ToLesson::Passages { id, text })
        });
    }

    pub(super) fn fetch_figure(&self, id: String) {
        self.spawn_task(async move {
            let text = fetch_built_in(&format!("figures/{id}.toml")).await;
            Input::ToLesson(ToLesson::ReadBuiltIn(text))
        });
    }

    pub(super) fn fetch_course_tests(&self) {
        for name in COURSE_FILES {
            self.spawn_task(async move {
                let file = format!("course/{name}");
                let text = fetch_built_in(&file).await;
                Input::ToLesson(ToLesson::Tests { file, text })
            });
        }
    }

    /// Opens the lesson with this ID or URL from `progress`.
    pub(super) fn fetch_lesson(&mut self, id: String, progress: Progress) {
        self.connect_lesson_to_conductor();
        self.spawn_task(async move {
            if !is_custom_file(&id) {
                let file = format!("lessons/{id}.toml");
                let text = fetch_built_in(&file).await;
                return Input::ToLesson(ToLesson::Open { file, text, progress });
            }
            let text = fetch_custom(&id).await.unwrap_or_default();
            let file = if id == LOCAL_FILE_URL { "the file".to_owned() } else { id };
            Input::ToLesson(ToLesson::Open { file, text, progress })
        });
    }

    /// Passes an instructor's file to the worker.
    pub(super) fn fetch_custom_file(&self, url: String) {
        self.spawn_task(async move {
            if url == LOCAL_FILE_URL {
                let text = preferences::LOCAL_FILE.load();
                return Input::ToLesson(ToLesson::Read { address: None, text });
            }
            if is_script_link(&url) {
                return Input::ToLesson(ToLesson::Read { address: Some(url), text: None });
            }
            match files::try_fetch_text(&url).await {
                Ok(text) => Input::ToLesson(ToLesson::Read { address: Some(url), text }),
                Err(error) => Input::ToLesson(ToLesson::Unusable(error)),
            }
        });
    }

    /// Starts to forward the conductor's messages to the lesson worker.
    fn connect_lesson_to_conductor(&mut self) {
        if self.conductor.has_raw_subscriber() {
            return;
        }
        self.conductor.set_raw_subscriber(self.inputs.reform(|bytes: ArrayBuffer| {
            Input::ToLesson(ToLesson::Conductor(Uint8Array::new(&bytes).to_vec()))
        }));
        // The worker needs a frame, and a paused conductor would not send one by itself.
        if let Some(region) = self.shared.read(|model| Some(model.session.frame()?.region.id)) {
            self.conductor.send(&ToConductor::Show(region));
            self.request_frame();
        }
    }
}

async fn fetch_built_in(file: &str) -> String {
    files::fetch_text(&format!("scenarios/{file}")).await.unwrap_or_default()
}

/// Fetches a file from its URL, or loads the one that the user last opened from their computer.
async fn fetch_custom(url: &str) -> Option<String> {
    if url == LOCAL_FILE_URL {
        preferences::LOCAL_FILE.load()
    } else {
        files::fetch_text(url).await
    }
}
