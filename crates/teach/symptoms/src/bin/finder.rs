//! The symptom finder's web worker. It reads its texts once, and then answers questions.

#[cfg(target_arch = "wasm32")]
fn main() {
    use symptoms::{Answer, Library, Question};

    const PAGE: port::Server<Question, Answer> = port::Server::NEW;
    let library = match Library::read() {
        Ok(library) => library,
        Err(error) => return port::fail(&error.to_string()),
    };
    PAGE.serve(move |question| PAGE.send(&library.answer(&question)));
    // An empty answer signals that the worker is ready.
    PAGE.send(&Answer::default());
}

#[cfg(not(target_arch = "wasm32"))]
fn main() {}
