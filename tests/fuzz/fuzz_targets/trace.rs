//! Fuzzes the code that checks and visualizes a student's trace.

#![no_main]

use lab::SavedRun;
use lab_worker::Player;
use libfuzzer_sys::fuzz_target;
use trace_check::TraceChecker;
use protocol::{Goal, ReplayJob, ToConductor};
use types::id::RegionId;

fuzz_target!(|bytes: &[u8]| {
    let _ = SavedRun::read(bytes);

    let mut checker = TraceChecker::new();
    for line in bytes.split(|byte| *byte == b'\n') {
        checker.check_line(line);
    }
    let _ = checker.finish();

    let mut player = Player::default();
    let _ = player.open_trace(&Default::default(), bytes.to_vec());
    let end = Goal::Time(cluster::MAX_INSTANT);
    for to in [Goal::Forward, Goal::Forward, end, Goal::Back] {
        let region = RegionId::new(1);
        let job = ReplayJob::Go { to, region };
        player.handle_message(ToConductor::Replay { id: 1, job });
    }
});
