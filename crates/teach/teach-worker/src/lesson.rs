//! Plays a lesson, and parses scenario files for the page.

use protocol::lesson::{FromLesson, ToLesson};
use scenario::{LessonPlayer, Reaction, Requests};
use types::codec::{decode, encode};

const PAGE: port::Server<ToLesson, FromLesson> = port::Server::NEW;

pub(crate) fn run() {
    let (mut player, mut requests) = (None, Requests::default());
    PAGE.serve(move |message| {
        for answer in on_message(&mut player, &mut requests, message) {
            PAGE.send(&answer);
        }
    });
}

fn on_message(
    player: &mut Option<LessonPlayer>,
    requests: &mut Requests,
    message: ToLesson,
) -> Vec<FromLesson> {
    let mut answers = Vec::new();
    let reactions = match (&mut *player, message) {
        (_, ToLesson::Open { file, text, step }) => match LessonPlayer::open(&file, &text, step) {
            Ok((open, reactions)) => {
                *player = Some(open);
                reactions
            }
            Err(error) => return vec![FromLesson::Refused(error.to_string())],
        },
        (_, ToLesson::Read { address, text }) => {
            let read = scenario::parse_scenario_or_playlist(address.as_deref(), text.as_deref());
            return vec![read.unwrap_or_else(|error| FromLesson::Refused(error.to_string()))];
        }
        (_, ToLesson::List(text)) => {
            return vec![match toml::from_str(&text) {
                Ok(index) => FromLesson::Index(index),
                Err(error) => FromLesson::Refused(error.to_string()),
            }];
        }
        (_, ToLesson::Tests { file, text }) => {
            return vec![match scenario::course::parse_tests(&file, &text) {
                Ok(tests) => FromLesson::Tests(tests),
                Err(error) => FromLesson::Refused(error.to_string()),
            }];
        }
        (Some(player), ToLesson::Press(press)) => player.press(press),
        (player, ToLesson::Conductor(bytes)) => {
            let message = match decode(&bytes) {
                Ok(message) => message,
                Err(error) => return vec![FromLesson::Refused(error.to_string())],
            };
            answers = requests.on_message(&message);
            let player = player.as_mut();
            player.map_or_else(Vec::new, |player| player.on_message(&message))
        }
        (_, ToLesson::Line { id, line }) => return requests.submit_line(id, line),
        (_, ToLesson::Goal(text)) => return requests.set_goal(&text),
        (None, ToLesson::Press(_)) => Vec::new(),
    };
    let answer = |reaction| match reaction {
        Reaction::Show(view) => FromLesson::Show(view),
        Reaction::Fail(reason) => FromLesson::Refused(reason),
        Reaction::Send(message) => FromLesson::Conductor(encode(&message)),
    };
    answers.extend(reactions.into_iter().map(answer));
    answers
}
