//! The symptom finder. Its input is an error line, the output of a test, or a few words. It finds
//! the likely causes, how to choose between them, the fix, and an injected bug that shows the
//! effect.
//!
//! [`Library`] holds the texts of `data/` and searches them. The program `finder` runs it in a web
//! worker: the page sends a [`Question`] and gets an [`Answer`].
//!
//! Deliberately absent: the page, and the injected bugs themselves. Only their names are known
//! here.

#![deny(clippy::float_arithmetic)]

mod answer;
mod data;
mod evidence;
mod index;
mod input;
mod library;
mod ranking;
mod search;
mod sense;
mod show;
mod template;

pub use answer::{
    Answer, Ask, Cause, CodeLine, Demo, FIRST_SEED, Found, Lang, Piece, Question, Step, Target,
};
pub use data::DataError;
pub use library::{Library, demo};
