//! Injected bugs in the scheduler.

use scheduler::rules::{CORRECT, HeartbeatVerdict, MoveVerdict, Rules};

use crate::SchedulerBug;

macro_rules! bugs {
    ($($name:ident: $of:ident = $wrong:expr;)*) => {
        /// All injected scheduler bugs.
        pub static SCHEDULER_BUGS: &[SchedulerBug] = &[$(SchedulerBug {
            name: stringify!($name),
            rules: {
                static RULES: Rules = Rules {
                    $of: $wrong,
                    ..CORRECT
                };
                &RULES
            },
        }),*];
    };
}

bugs! {
    stale_region_heartbeat_accepted: check_heartbeat = |_| HeartbeatVerdict::Fresh;
    balance_without_tolerance: check_replica_move = |check| {
        if check.source > check.target {
            MoveVerdict::Worth
        } else {
            MoveVerdict::TooClose { difference: 0 }
        }
    };
}
