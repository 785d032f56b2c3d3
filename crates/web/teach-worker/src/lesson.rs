//! Plays a lesson, and parses scenario files for the page.

use i18n::{Message, message};
use protocol::{
    lesson::{FileError, FromLesson, TextError, ToLesson},
    scenario::ScenarioScript,
};
use scenario::{LessonFile, ReadError, texts};
use types::codec::{self, DecodeError};

use crate::{
    LessonPlayer, Reaction,
    requests::{FrameSource, Requests},
};

const PAGE: port::Server<ToLesson, FromLesson> = port::Server::NEW;

/// Why a message from the page was rejected.
#[derive(Debug, thiserror::Error)]
enum MessageError {
    #[error(transparent)]
    File(#[from] ReadError),
    #[error("cannot read the scenario file")]
    BuiltIn,
    #[error("scenarios/index.toml: {0}")]
    Index(#[from] toml::de::Error),
    #[error("cannot decode a message from the conductor ({0}); reload the page")]
    Conductor(#[from] DecodeError),
}

/// The state of the lesson worker. It needs no browser, so native tests use it too.
#[derive(Debug, Default)]
pub struct LessonWorker {
    /// `None` until a lesson is opened.
    player: Option<LessonPlayer>,
    requests: Requests,
}

pub(crate) fn run() {
    let mut worker = LessonWorker::default();
    PAGE.serve(move |message| {
        worker.respond(message).iter().for_each(|response| PAGE.send(response));
    });
}

impl LessonWorker {
    /// Handles a message from the page, and returns the responses.
    pub fn respond(&mut self, message: ToLesson) -> Vec<FromLesson> {
        match self.handle(message) {
            Ok(responses) => responses,
            Err(MessageError::File(error)) => vec![FromLesson::Refused(Box::new(describe(&error)))],
            Err(error) => vec![FromLesson::failure(&error.to_string())],
        }
    }

    fn handle(&mut self, message: ToLesson) -> Result<Vec<FromLesson>, MessageError> {
        Ok(match message {
            ToLesson::Open { file, text, progress } => {
                let (player, reactions) = LessonPlayer::open(&file, &text, &progress)?;
                self.player = Some(player);
                to_responses(reactions)
            }
            ToLesson::Read { address, text } => {
                let file = scenario::parse_hosted_file(address.as_deref(), text.as_deref())?;
                vec![FromLesson::File(Box::new(file))]
            }
            ToLesson::Unusable(error) => {
                let text = texts::translate(&describe_response(error));
                vec![FromLesson::Refused(Box::new(text.into()))]
            }
            ToLesson::ReadBuiltIn(text) => {
                let script = ScenarioScript::parse(&text).ok_or(MessageError::BuiltIn)?;
                vec![FromLesson::BuiltIn(Box::new(script))]
            }
            ToLesson::List(text) => vec![FromLesson::Index(toml::from_str(&text)?)],
            ToLesson::Passages { id, text } => {
                let passages = LessonFile::read(&format!("lessons/{id}.toml"), &text)?.passages();
                vec![FromLesson::Passages { id, passages }]
            }
            ToLesson::Tests { file, text } => {
                vec![FromLesson::Tests(scenario::course::parse_tests(&file, &text)?)]
            }
            ToLesson::Press(press) => match &mut self.player {
                Some(player) => to_responses(player.press(press)),
                None => Vec::new(),
            },
            ToLesson::Acted(action) => match &mut self.player {
                Some(player) => to_responses(player.on_action(action)),
                None => Vec::new(),
            },
            ToLesson::Conductor(bytes) => {
                let message = codec::decode(&bytes)?;
                let mut responses = self.requests.on_message(&message);
                if let Some(player) = &mut self.player {
                    responses.extend(to_responses(player.on_message(message)));
                }
                responses
            }
            ToLesson::Line { id, line } => self.requests.submit_line(id, line),
            ToLesson::Figure { frame, is_last } => {
                let source = if is_last { FrameSource::FigureEnd } else { FrameSource::Figure };
                self.requests.on_frame(frame, source)
            }
            ToLesson::Goal(text) => self.requests.set_goal(&text),
        })
    }
}

fn describe(error: &ReadError) -> FileError {
    let text = texts::translate(&error.message());
    let ReadError::Invalid { line, problem, .. } = error else {
        return text.into();
    };
    let line = Some(*line);
    FileError { text, in_editor: texts::translate(&texts::at_line(line, problem.message())), line }
}

fn describe_response(error: TextError) -> Message {
    match error {
        TextError::Status { url, status } => {
            message!("script-error-status", address = url, status = u64::from(status))
        }
        TextError::NotText { url, error } => {
            message!("script-error-not-text", address = url, reason = texts::not_text(error))
        }
    }
}

fn to_responses(reactions: Vec<Reaction>) -> Vec<FromLesson> {
    reactions
        .into_iter()
        .map(|reaction| match reaction {
            Reaction::Show(view) => FromLesson::Show(view),
            Reaction::Fail(reason) => FromLesson::Refused(Box::new(reason.into())),
            Reaction::Send(message) => FromLesson::Conductor(codec::encode(&message)),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_built_in(text: &str) -> Vec<FromLesson> {
        LessonWorker::default().respond(ToLesson::ReadBuiltIn(text.to_owned()))
    }

    /// Readers' moves are saved under the hash of these lines.
    #[test]
    fn built_in_figure_keeps_its_lines_as_written() {
        let responses = read_built_in("before = ['run 1 s']");
        let [FromLesson::BuiltIn(script)] = &responses[..] else { panic!("{responses:?}") };
        assert_eq!(script.lines, ["run 1 s"]);
    }

    #[test]
    fn error_status_is_reported_in_both_languages() {
        let error = TextError::Status { url: "a.toml".to_owned(), status: 404 };
        let responses = LessonWorker::default().respond(ToLesson::Unusable(error));
        let [FromLesson::Refused(error)] = &responses[..] else { panic!("{responses:?}") };
        assert!(error.text.en.starts_with("a.toml could not be loaded: "), "{error:?}");
        assert!(error.text.zh.contains("状态码 404"), "{error:?}");
    }

    #[test]
    fn missing_built_in_figure_is_refused() {
        assert!(matches!(read_built_in("")[..], [FromLesson::Refused(_)]));
    }
}
