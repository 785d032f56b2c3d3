//! The role of a worker that checks hand-ins. Its page is a script (`www/handins.js`), so messages
//! are plain objects. Each request gets one [`Reply`].

use i18n::Lang;
use serde::{Deserialize, Serialize};
use submissions::{Exercise, HandIn, Outcome, Row, SECONDS_MAX, Task, Unchecked};

#[derive(Deserialize)]
enum Request {
    /// Prepares the exercise for the links that follow.
    Open(Task),
    /// Finds the hand-ins in a list.
    Read(String),
    Check(HandIn),
    /// Makes the row of a hand-in that has ended another worker.
    GiveUp(HandIn),
    /// Compares all rows, and writes them as a table.
    Finish(Vec<Row>),
}

#[derive(Serialize)]
#[serde(untagged)]
enum Answer {
    Opened {
        goal: String,
        allow: Option<String>,
    },
    List(Vec<HandIn>),
    Row(Row),
    Finished {
        rows: Vec<Row>,
        summary: String,
        table: String,
    },
}

#[derive(Serialize)]
enum Reply {
    Ok(Box<Answer>),
    Err(String),
    /// The worker cannot be used any more.
    Panicked(String),
}

/// Starts the role.
pub(crate) fn run() {
    port::on_panic(|message| post(&Reply::Panicked(message.to_owned())));
    let mut exercise = None;
    port::listen(move |data| {
        let answer = serde_wasm_bindgen::from_value(data.clone())
            .map_err(|error| error.to_string())
            .and_then(|(request, lang)| answer(&mut exercise, request, lang));
        post(&answer.map(Box::new).map_or_else(Reply::Err, Reply::Ok));
        Ok(())
    });
}

fn answer(exercise: &mut Option<Exercise>, request: Request, lang: Lang) -> Result<Answer, String> {
    Ok(match request {
        Request::Open(task) => {
            let open = Exercise::open(&task).map_err(|error| error.sentence(lang))?;
            let open = exercise.insert(open);
            Answer::Opened {
                goal: open.goal_text.clone(),
                allow: open.allow_text.clone(),
            }
        }
        Request::Read(list) => Answer::List(submissions::read_list(&list)),
        Request::Check(hand_in) => {
            let exercise = exercise.as_ref().ok_or("no exercise is open")?;
            let deadline = port::real_us() + SECONDS_MAX * 1_000_000;
            let outcome = exercise.check(&hand_in, &|| port::real_us() > deadline);
            Answer::Row(Row::new(&hand_in, &outcome, lang))
        }
        Request::GiveUp(hand_in) => {
            let outcome = Outcome::Unchecked(Unchecked::Failed);
            Answer::Row(Row::new(&hand_in, &outcome, lang))
        }
        Request::Finish(mut rows) => {
            submissions::note_duplicates(&mut rows, lang);
            Answer::Finished {
                summary: submissions::summary(&rows, lang),
                table: submissions::table(&rows, lang),
                rows,
            }
        }
    })
}

fn post(reply: &Reply) {
    let value = serde_wasm_bindgen::to_value(reply).expect("a reply has only texts and lists");
    port::post_value(&value);
}
