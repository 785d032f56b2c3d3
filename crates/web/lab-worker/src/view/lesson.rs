//! The source listing for the lesson *Find the line*, and the feedback on the user's guess.

use i18n::key;
use lab::Program;
use lab_protocol::{
    Command,
    view::{self, Listing, Panel},
};

use super::{new_button, new_status, t};
use crate::lesson::{self, Guess, Lesson};

/// After this many wrong guesses, the page offers the answer.
const GUESSES_BEFORE_REVEAL: usize = 2;

pub(super) fn source_listing_panel(program: &Program, lesson: &Lesson) -> Panel {
    let guess = lesson.last_guess(program);
    let mut functions = lesson::listed_source_lines(program);
    for lines in &mut functions {
        lines.retain(|line| !line.text.trim().is_empty());
        for line in lines {
            line.is_marked = guess.is_some_and(|(number, _)| number == line.number);
        }
    }
    let guess = guess.map(|(_, guess)| guess_feedback(program, lesson, guess));
    Panel::Listing(Listing { functions, guess })
}

fn guess_feedback(program: &Program, lesson: &Lesson, guess: Guess) -> view::Guess {
    let (style, title, more) = match guess {
        Guess::Found => (("found", "check"), key!("find-found"), key!("find-found-more")),
        Guess::Near => (("near", "info"), key!("find-near"), key!("find-near-more")),
        Guess::Missed => (("missed", "info"), key!("find-missed"), key!("find-missed-more")),
    };
    let is_found = guess == Guess::Found;
    let button = if is_found {
        Some(new_button("lab-lesson-done", "play", t(key!("start-title")), Command::Back))
    } else if lesson.guesses.len() >= GUESSES_BEFORE_REVEAL {
        lesson::buggy_line(program).map(|line| {
            new_button("lab-answer", "help", t(key!("find-answer")), Command::Guess(line))
        })
    } else {
        None
    };
    view::Guess {
        status: new_status(style, t(title), t(more)),
        correction: is_found.then(|| lesson::CORRECTED_LINE.to_owned()),
        button,
    }
}
