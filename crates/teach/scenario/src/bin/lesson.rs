//! The web worker of lessons. The page starts it when the user opens a lesson.

#[cfg(target_arch = "wasm32")]
mod worker {
    use std::cell::RefCell;

    use js_sys::{Array, ArrayBuffer, Uint8Array};
    use protocol::lesson::{FromLesson, ToLesson};
    use scenario::{Player, Reaction, Requests};
    use types::codec::{decode, encode};
    use wasm_bindgen::{JsCast, closure::Closure};
    use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    /// Listens for as long as the worker lives.
    pub(crate) fn start() {
        let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
        let to_page = scope.clone();
        let state = RefCell::new((None, Requests::default()));
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |message: MessageEvent| {
            let buffer = message.data().dyn_into::<ArrayBuffer>().ok();
            let bytes = buffer.map(|buffer| Uint8Array::new(&buffer).to_vec());
            if let Some(message) = bytes.and_then(|bytes| decode::<ToLesson>(&bytes).ok()) {
                let (player, requests) = &mut *state.borrow_mut();
                for answer in on_message(player, requests, message) {
                    send(&to_page, &answer);
                }
            }
        });
        scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
    }

    fn on_message(
        player: &mut Option<Player>,
        requests: &mut Requests,
        message: ToLesson,
    ) -> Vec<FromLesson> {
        let mut answers = Vec::new();
        let reactions = match (&mut *player, message) {
            (_, ToLesson::Open { file, text, step }) => match Player::open(&file, &text, step) {
                Ok((open, reactions)) => {
                    *player = Some(open);
                    reactions
                }
                Err(error) => return vec![FromLesson::Refused(error.to_string())],
            },
            (_, ToLesson::Read { address, text }) => {
                let read = scenario::read_for_page(address.as_deref(), text.as_deref());
                return vec![read.unwrap_or_else(|error| FromLesson::Refused(error.to_string()))];
            }
            (_, ToLesson::List(text)) => {
                return vec![match toml::from_str(&text) {
                    Ok(index) => FromLesson::Index(index),
                    Err(error) => FromLesson::Refused(error.to_string()),
                }];
            }
            (_, ToLesson::Tests { file, text }) => {
                return vec![match scenario::course::read(&file, &text) {
                    Ok(tests) => FromLesson::Tests(tests),
                    Err(error) => FromLesson::Refused(error.to_string()),
                }];
            }
            (Some(player), ToLesson::Press(press)) => player.press(press),
            (player, ToLesson::Heard(bytes)) => {
                // What cannot be read is of another build, and the page says so.
                let Ok(message) = decode(&bytes) else {
                    return answers;
                };
                answers = requests.on_message(&message);
                let player = player.as_mut();
                player.map_or_else(Vec::new, |player| player.on_message(&message))
            }
            (_, ToLesson::Line { ask, line }) => return requests.line(ask, line),
            (_, ToLesson::Goal(text)) => return requests.goal(&text),
            (None, ToLesson::Press(_)) => Vec::new(),
        };
        let answer = |reaction| match reaction {
            Reaction::Show(view) => FromLesson::Show(view),
            Reaction::Refuse(reason) => FromLesson::Refused(reason),
            Reaction::Tell(message) => FromLesson::Tell(encode(&message)),
        };
        answers.extend(reactions.into_iter().map(answer));
        answers
    }

    fn send(scope: &DedicatedWorkerGlobalScope, answer: &FromLesson) {
        let buffer = Uint8Array::from(encode(answer).as_slice()).buffer();
        // It fails only for what cannot be sent, which bytes never are.
        let _ = scope.post_message_with_transfer(&buffer, &Array::of1(&buffer));
    }
}

fn main() {
    #[cfg(target_arch = "wasm32")]
    worker::start();
}
