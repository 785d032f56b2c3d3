//! Runs a student's program, one schedule at a time. The runner is a web worker in the browser, and
//! a Node process in `cargo xtask check-raft`.

use js_sys::{Date, WebAssembly::Module};
use lab::{Executor, FromRunner, Program, ToRunner};
use wasm_bindgen::JsCast;

use super::machine::{WasmMachine, open};

const PARENT_PORT: port::Server<ToRunner, FromRunner> = port::Server::NEW;
/// Heartbeat interval during a run, in wall-clock milliseconds.
const HEARTBEAT_INTERVAL_MS: f64 = 500.0;

/// Starts the runner, which receives the student's WebAssembly module and then runs its tests on
/// request.
pub(crate) fn run() {
    let mut opened = None;
    port::listen(move |data| {
        if let Some(module) = data.dyn_ref::<Module>() {
            let result = open(module).map(|(machine, program)| {
                opened = Some((machine, program.clone()));
                program
            });
            PARENT_PORT.send(&FromRunner::Opened(result));
        } else {
            let request = PARENT_PORT.decode(data)?;
            match &mut opened {
                Some((machine, program)) => execute(machine, program, request),
                None => port::report_failure("no program is open"),
            }
        }
        Ok(())
    });
}

/// Executes `request`, and sends heartbeats and then the result.
fn execute(machine: &mut WasmMachine, program: &Program, request: ToRunner) {
    let mut last_heartbeat = Date::now();
    let mut executor = Executor {
        machine,
        program,
        on_progress: |virtual_ms| {
            if Date::now() - last_heartbeat > HEARTBEAT_INTERVAL_MS {
                last_heartbeat = Date::now();
                PARENT_PORT.send(&FromRunner::Alive(virtual_ms));
            }
        },
    };
    PARENT_PORT.send(&FromRunner::Done(Box::new(executor.execute(request))));
}
