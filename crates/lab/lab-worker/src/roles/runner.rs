//! Runs a student's program, one schedule at a time. The runner is a web worker in the browser, and
//! a Node process in `cargo xtask check-raft`.

use js_sys::{Date, WebAssembly::Module};
use lab::{Executor, FromRunner, Program, RunResult, ToRunner, open};
use wasm_bindgen::JsCast;

const PARENT_PORT: port::Server<ToRunner, FromRunner> = port::Server::NEW;
/// Heartbeat interval during a run, in wall-clock milliseconds.
const HEARTBEAT_INTERVAL_MS: f64 = 500.0;

/// A loaded program.
struct Opened {
    module: wasi_host::Program,
    program: Program,
}

/// Starts the runner, which receives the student's WebAssembly module and then runs its tests on
/// request.
pub(crate) fn run() {
    let mut opened = None;
    port::listen(move |data| {
        if let Some(module) = data.dyn_ref::<Module>() {
            let result = open(module)
                .map(|(module, program)| opened.insert(Opened { module, program }).program.clone());
            PARENT_PORT.send(&FromRunner::Opened(result));
        } else {
            let request = PARENT_PORT.decode(data)?;
            match &mut opened {
                Some(opened) => PARENT_PORT.send(&FromRunner::Done(Box::new(opened.run(request)))),
                None => port::report_failure("no program is open"),
            }
        }
        Ok(())
    });
}

impl Opened {
    fn run(&mut self, request: ToRunner) -> RunResult {
        let mut last_heartbeat = Date::now();
        let mut executor = Executor {
            machine: &mut self.module,
            program: &self.program,
            on_progress: |virtual_ms| {
                if Date::now() - last_heartbeat > HEARTBEAT_INTERVAL_MS {
                    last_heartbeat = Date::now();
                    PARENT_PORT.send(&FromRunner::Alive(virtual_ms));
                }
            },
        };
        executor.execute(request)
    }
}
