//! Shows a run of the user's own servers on the stage. It uses the conductor's protocol.

use js_sys::{Uint8Array, WebAssembly::Module};
use protocol::{FromConductor, ToConductor};
use wasm_bindgen::JsCast;

use crate::{Player, UserProgram};

const PAGE: port::Server<ToConductor, FromConductor> = port::Server::NEW;

pub(crate) fn run() {
    let mut player = Player::default();
    port::listen(move |data| {
        if let Some(Ok((machine, program))) = data.dyn_ref::<Module>().map(lab::open) {
            let machine = Box::new(machine);
            player.take_program(UserProgram { machine, program });
        } else if let Some(trace) = data.dyn_ref::<Uint8Array>() {
            player.take_trace(trace.to_vec());
            port::memory::free(&trace.buffer());
        } else if let Some(answer) = player.answer(PAGE.decode(data)?) {
            PAGE.send(&answer);
        }
        Ok(())
    });
}
