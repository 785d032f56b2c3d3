use types::id::StoreId;
use wasi_host::{End, Settings};

use super::*;

/// A fake machine with three servers that records the calls it receives.
#[derive(Debug, Default)]
struct FakeMachine {
    now_us: u64,
    output: Vec<u8>,
    /// Lines to emit, with their times.
    script: Vec<(u64, &'static str)>,
    steps: Vec<u32>,
}

impl FakeMachine {
    fn write(&mut self, text: &str) {
        let line = format!("{{\"us\":{},{text}}}\n", self.now_us);
        self.output.extend(line.bytes());
    }
}

impl Machine for FakeMachine {
    fn start(&mut self, settings: &Settings) {
        (self.now_us, self.output) = (0, Vec::new());
        self.output.extend(format!("{}\n", settings.arguments[1]).bytes());
        for server in 0..3 {
            self.write(&format!("\"start\":{server},\"incarnation\":{},\"of\":3", server + 1));
        }
    }

    fn step(&mut self, us: u32) -> Option<End> {
        self.steps.push(us);
        let before = self.now_us;
        // Overshoot the requested time slightly, as the real program does.
        self.now_us += u64::from(us) + 7;
        for (at, text) in self.script.clone() {
            if (before..self.now_us).contains(&at) {
                self.write(text);
            }
        }
        None
    }

    fn send_orders(&mut self, lines: &str) -> Option<End> {
        self.write(&format!("\"order\":\"{}\"", lines.replace('\n', " ")));
        match lines.strip_prefix("crash ") {
            Some("2") => return Some(End::MemoryLimit),
            Some(server) => self.write(&format!("\"kill\":{server},\"incarnation\":1")),
            None => {}
        }
        None
    }

    fn now_us(&self) -> u64 {
        self.now_us
    }

    fn take_output(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.output)
    }
}

const SERVERS: Begin = Begin::Servers { seed: 1, servers: 3, delay_us: 0 };

fn start_servers(machine: FakeMachine) -> Live<FakeMachine> {
    Live::new(Box::new(machine), Program::default(), SERVERS)
}

pub(super) fn crash(server: u64) -> Action {
    let store = StoreId::new(server);
    Action::Crash { store }
}

pub(super) fn start(server: u64) -> Action {
    let store = StoreId::new(server);
    Action::Start { store }
}

pub(super) fn set_latency(value: u64) -> Action {
    let name = "latency_ms_max".to_owned();
    Action::Set { name, value }
}

/// Runs until `us` and returns the new output.
fn run_until(live: &mut Live<FakeMachine>, us: u64) -> String {
    while live.now_us() < us && live.step() {}
    String::from_utf8(live.take_lines()).expect("output should be UTF-8")
}

#[test]
fn rewind_replays_earlier_commands_and_discards_later_ones() {
    let mut live = start_servers(FakeMachine::default());
    let mut before = run_until(&mut live, 5_000);
    assert_eq!(live.submit(&crash(0), None), Ok(()));
    before += &run_until(&mut live, 8_000);
    let store = StoreId::new(0);
    assert_eq!(live.submit(&crash(0), None), Err(Misuse::NotRunning { store }));
    assert_eq!(live.submit(&start(0), None), Ok(()));
    before += &run_until(&mut live, 12_000);
    live.rewind(12_000);
    assert_eq!(run_until(&mut live, 12_000), before);
    live.rewind(6_500);
    let earlier = run_until(&mut live, 6_500);
    assert!(before.starts_with(&earlier) && earlier.contains("crash 0"));
    assert_eq!(live.submit(&set_latency(9), None), Ok(()));
    let other = run_until(&mut live, 12_000);
    assert!(other.contains("delay 9000") && !other.contains("restart"), "{other}");
}

#[test]
fn live_run_matches_search_run_until_takeover() {
    let program = Program { tests: vec!["TestPersist3C".to_owned()], ..Program::default() };
    let schedule = Schedule { test: 0, number: 1 };
    let begin = Begin::Test { plan: None, schedule, us: 250_000 };
    let mut live = Live::new(Box::<FakeMachine>::default(), program, begin);
    let begin = run_until(&mut live, 200_000);
    assert!(begin.contains("TestPersist3C"));
    assert_eq!(live.submit(&crash(0), None), Err(Misuse::RunEnded));
    let lines = run_until(&mut live, 253_000);
    let moment = lines.find("\"us\":250007,\"order\":\"take-over\"");
    assert!(live.is_taken_over() && moment.is_some(), "{lines}");
    assert_eq!(live.machine.steps[..4], [SLICE_US, SLICE_US, 49_986, 993]);
    live.rewind(100_000);
    assert!(run_until(&mut live, 102_000).contains("\"us\":100007,\"order\":\"take-over\""));
}

#[test]
fn first_violation_stops_run() {
    let new = "\"id\":0,\"incarnation\":1,\"term\":3,\"vote\":0,\"leads\":false,\"log\":[]";
    let old = "\"id\":0,\"incarnation\":1,\"term\":2,\"vote\":0,\"leads\":false,\"log\":[]";
    let machine = FakeMachine {
        script: vec![(3_000, new), (5_000, old), (7_000, new)],
        ..FakeMachine::default()
    };
    let mut live = start_servers(machine);
    let lines = run_until(&mut live, 20_000);
    let Some(Stopped::Broken(rule)) = live.stop_reason().cloned() else {
        panic!("{lines}");
    };
    assert!(live.now_us() < 9_000 && rule.moments.len() >= 2);
    live.ignore_violation();
    run_until(&mut live, 20_000);
    assert_eq!(live.stop_reason(), None);
}

#[test]
fn exited_program_rejects_commands() {
    let mut live = start_servers(FakeMachine::default());
    run_until(&mut live, 2_000);
    assert_eq!(live.submit(&crash(2), None), Ok(()));
    assert_eq!(live.stop_reason(), Some(&Stopped::Ended));
    assert_eq!(live.submit(&crash(1), None), Err(Misuse::RunEnded));
}

#[test]
fn stale_read_stops_run() {
    let script = vec![
        (1_500, r#""store":4,"up":true"#),
        (2_500, r#""ask":1,"client":1,"call":"Put","key":"k","value":"new""#),
        (3_500, r#""answer":1"#),
        (4_500, r#""ask":2,"client":1,"call":"Get","key":"k""#),
        (5_500, r#""answer":2,"value":"""#),
        (5_600, r#""operation":2,"outcome":"done""#),
    ];
    let machine = FakeMachine { script, ..FakeMachine::default() };
    let mut live = start_servers(machine);
    run_until(&mut live, 5_000);
    assert_eq!(live.stop_reason(), None);
    let store = StoreId::new(4);
    assert_eq!(live.submit(&start(4), None), Err(Misuse::AlreadyRunning { store }));
    run_until(&mut live, 9_000);
    let Some(Stopped::Broken(rule)) = live.stop_reason() else {
        panic!("expected the run to stop at a violation");
    };
    assert_eq!(rule.rule, types::verdict::Invariant::Linearizable);
}
