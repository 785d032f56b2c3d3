//! Plays a lesson, and parses scenario files for the page.

use protocol::lesson::{FromLesson, ToLesson};
use scenario::{LessonPlayer, Reaction, Requests};
use types::codec::{decode, encode};

const PAGE: port::Server<ToLesson, FromLesson> = port::Server::NEW;

pub(crate) fn run() {
    let (mut player, mut requests) = (None, Requests::default());
    PAGE.serve(move |message| {
        let answers = on_message(&mut player, &mut requests, message);
        for answer in answers.unwrap_or_else(|reason| vec![FromLesson::Refused(reason)]) {
            PAGE.send(&answer);
        }
    });
}

/// Returns the answers to a message, or the reason why it is refused.
fn on_message(
    player: &mut Option<LessonPlayer>,
    requests: &mut Requests,
    message: ToLesson,
) -> Result<Vec<FromLesson>, String> {
    let mut answers = Vec::new();
    let reactions = match (&mut *player, message) {
        (_, ToLesson::Open { file, text, step }) => {
            let (open, reactions) =
                LessonPlayer::open(&file, &text, step).map_err(|error| error.to_string())?;
            *player = Some(open);
            reactions
        }
        (_, ToLesson::Read { address, text }) => {
            let read = scenario::parse_scenario_or_playlist(address.as_deref(), text.as_deref());
            return Ok(vec![read.map_err(|error| error.to_string())?]);
        }
        (_, ToLesson::List(text)) => {
            let index = toml::from_str(&text).map_err(|error| error.to_string())?;
            return Ok(vec![FromLesson::Index(index)]);
        }
        (_, ToLesson::Tests { file, text }) => {
            let tests =
                scenario::course::parse_tests(&file, &text).map_err(|error| error.to_string())?;
            return Ok(vec![FromLesson::Tests(tests)]);
        }
        (Some(player), ToLesson::Press(press)) => player.press(press),
        (player, ToLesson::Conductor(bytes)) => {
            let message = decode(&bytes).map_err(|error| error.to_string())?;
            answers = requests.on_message(&message);
            let player = player.as_mut();
            player.map_or_else(Vec::new, |player| player.on_message(&message))
        }
        (_, ToLesson::Line { id, line }) => return Ok(requests.submit_line(id, line)),
        (_, ToLesson::Goal(text)) => return Ok(requests.set_goal(&text)),
        (None, ToLesson::Press(_)) => Vec::new(),
    };
    let answer = |reaction| match reaction {
        Reaction::Show(view) => FromLesson::Show(view),
        Reaction::Fail(reason) => FromLesson::Refused(reason),
        Reaction::Send(message) => FromLesson::Conductor(encode(&message)),
    };
    answers.extend(reactions.into_iter().map(answer));
    Ok(answers)
}
