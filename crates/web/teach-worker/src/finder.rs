//! The web worker that answers queries from the symptom finder (*My test fails*).

use symptoms::{Answer, Library, Question};

const PAGE: port::Server<Question, Answer> = port::Server::NEW;

pub(crate) fn run() {
    let library = match Library::read() {
        Ok(library) => library,
        Err(error) => return port::report_failure(&error.to_string()),
    };
    PAGE.serve(move |question| PAGE.send(&library.answer(&question)));
    // An empty answer signals that the worker is ready.
    PAGE.send(&Answer::default());
}
