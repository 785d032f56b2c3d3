//! Tests of how *Run your own Raft* recovers from workers that crash or hang.

use std::{cell::RefCell, rc::Rc};

use app_logic::{Effect, Event, Model, Msg, Preferences, features::lab::LabMsg, run::setup::Setup};
use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Object, Uint8Array, WebAssembly::Module};
use lab::{FromRunner, Program, Refusal, ToRunner};
use lab_protocol::{
    Command, FromLab, ToLab,
    view::{FileStatus, Page, View},
};
use lab_worker::{Controller, Event as WorkerEvent, File};
use port::Client;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Blob;

/// Real-time limit for each wait, in microseconds.
const TIMEOUT_US: u64 = 60_000_000;
const POLL_INTERVAL_MS: u32 = 10;
/// A WebAssembly module with no functions.
const EMPTY_MODULE: &[u8] = b"\0asm\x01\0\0\0";

fn sample_program() -> Program {
    Program { tests: vec!["TestInitialElection3A".to_owned()], ..Program::default() }
}

/// Starts a runner that accepts any module, and crashes on its first run.
pub(crate) fn start_crashing_runner() {
    port::listen(|data| {
        if !data.is_instance_of::<Module>() {
            wasm_bindgen::throw_str("simulated crash");
        }
        let parent = port::Server::<ToRunner, FromRunner>::NEW;
        parent.send(&FromRunner::Opened(Ok(sample_program())));
        Ok(())
    });
}

/// Waits until the latest view satisfies `is_expected`, and returns it.
async fn wait_for_view(latest: &RefCell<View>, is_expected: impl Fn(&View) -> bool) -> View {
    let deadline = port::real_us() + TIMEOUT_US;
    loop {
        let view = latest.borrow().clone();
        if is_expected(&view) {
            return view;
        }
        assert!(port::real_us() < deadline, "timed out: {view:?}");
        TimeoutFuture::new(POLL_INTERVAL_MS).await;
    }
}

#[wasm_bindgen_test]
async fn search_stops_when_last_runner_crashes() {
    let latest = Rc::new(RefCell::new(View::default()));
    let receiver = Rc::clone(&latest);
    let worker = crate::live_cluster::spawn_worker("trace");
    let client = Client::<ToLab, Vec<FromLab>>::new(worker, move |replies| {
        if let Some(FromLab::View(view)) = replies.expect("the lab worker keeps running").pop() {
            receiver.replace(*view);
        }
    });
    let parts = Array::of1(&Uint8Array::from(EMPTY_MODULE));
    let file = Blob::new_with_u8_array_sequence(&parts).expect("the parts are valid");
    client.send_value(&file);
    let can_resume = |view: &View| match &view.page {
        Page::Tests(tests) => tests.is_memory_full && tests.control.command == Command::Resume,
        _ => false,
    };
    let view = wait_for_view(&latest, can_resume).await;
    // The interrupted runs count neither as results nor as bugs.
    assert!(
        matches!(&view.page, Page::Tests(tests) if tests.progress.0 == 0 && tests.bugs.is_empty()),
        "{view:?}"
    );
    assert_eq!(view.file, None);
    // A run that the user is waiting for gets new runners. If those crash too, that is an error.
    client.send(&ToLab::Command(Command::Show((0, 1))));
    let has_failed = |view: &View| matches!(view.file, Some(FileStatus::Failed(..)));
    wait_for_view(&latest, has_failed).await;
}

/// The page's state, and a lab worker that replies only when the test gives it an event.
struct Lab {
    state: Model,
    worker: Controller,
    replies: Rc<RefCell<Vec<FromLab>>>,
    /// The file of the loaded program.
    program: Object,
}

impl Lab {
    fn with_program() -> Self {
        let replies = Rc::new(RefCell::new(Vec::new()));
        let receiver = Rc::clone(&replies);
        let mut lab = Self {
            state: Model::new(Setup::default(), Preferences::default()),
            worker: Controller::new(move |batch| receiver.borrow_mut().extend(batch)),
            replies,
            program: Object::new(),
        };
        lab.dispatch(LabMsg::Open(Some(lab.program.clone())));
        lab.run_worker(WorkerEvent::Chosen(File::default()));
        lab.run_worker(WorkerEvent::Opened(Rc::new(sample_program())));
        lab
    }

    fn with_open_run() -> Self {
        let mut lab = Self::with_program();
        lab.run_worker(WorkerEvent::Command(Command::Show((0, 1))));
        lab
    }

    fn dispatch(&mut self, msg: LabMsg) -> Vec<Effect> {
        self.state.update(Event::Msg(Msg::Lab(msg)), 0.0)
    }

    fn run_worker(&mut self, event: WorkerEvent) {
        self.worker.handle(event);
        self.state.update(Event::Lab(Ok(self.replies.take())), 0.0);
    }

    fn crash_worker(&mut self) -> Vec<Effect> {
        self.state.update(Event::Lab(Err(protocol::WorkerError::Crashed("crash".to_owned()))), 0.0)
    }

    /// Expires the hang timer that `effects` started.
    fn expire_timer(&mut self, effects: &[Effect]) -> Vec<Effect> {
        let timeout = effects.iter().find_map(|effect| match effect {
            Effect::StartLabTimer(reply_count) => Some(Event::LabTimeout(*reply_count)),
            _ => None,
        });
        self.state.update(timeout.expect("a timer was started"), 0.0)
    }
}

#[wasm_bindgen_test]
fn crash_during_run_reopens_program() {
    let mut lab = Lab::with_open_run();
    // A rejected file does not replace the program.
    lab.dispatch(LabMsg::Open(Some(Object::new())));
    lab.run_worker(WorkerEvent::Chosen(File::default()));
    lab.run_worker(WorkerEvent::Refused(Refusal::NoKit));
    let effects = lab.crash_worker();
    assert_eq!(effects.last(), Some(&Effect::LabFile(lab.program)));
    assert!(lab.state.lab.has_restarted);
}

#[wasm_bindgen_test]
fn crash_during_search_does_not_reopen_program() {
    let mut lab = Lab::with_program();
    assert_eq!(lab.crash_worker(), []);
    assert_eq!(lab.state.lab.view.page, Page::Start);
}

#[wasm_bindgen_test]
fn hung_worker_is_replaced_after_back() {
    let mut lab = Lab::with_open_run();
    let back = lab.dispatch(LabMsg::Command(Command::Back));
    let effects = lab.expire_timer(&back);
    assert_eq!(effects.first(), Some(&Effect::StopLabWorker));
    assert_eq!(effects.last(), Some(&Effect::LabFile(lab.program)));
    assert_eq!(lab.state.lab.run(), None);
}

#[wasm_bindgen_test]
fn file_sent_to_hung_worker_goes_to_its_replacement() {
    let mut lab = Lab::with_open_run();
    let rebuilt = Object::new();
    let open = lab.dispatch(LabMsg::Open(Some(rebuilt.clone())));
    let effects = lab.expire_timer(&open);
    assert_eq!(effects.first(), Some(&Effect::StopLabWorker));
    assert_eq!(effects.last(), Some(&Effect::LabFile(rebuilt)));
}

#[wasm_bindgen_test]
fn responsive_worker_is_not_replaced() {
    let mut lab = Lab::with_open_run();
    let back = lab.dispatch(LabMsg::Command(Command::Back));
    lab.run_worker(WorkerEvent::Command(Command::Back));
    lab.run_worker(WorkerEvent::Command(Command::Show((0, 2))));
    assert_eq!(lab.expire_timer(&back), []);
}
