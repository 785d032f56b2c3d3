//! Notices servers that send without a pause. `time.Sleep(150)` waits for 150 nanoseconds, and a
//! run with such a heartbeat would take longer than anybody waits. So would one of a TinyKV in
//! which each answer causes several new appends.

use trace::{Line, Request, Timed};

/// More requests than this in a virtual second are a flood. Servers that send each command at once
/// stay below 5,000, and five servers with a heartbeat every 10 ms send 400.
const PER_SECOND_MAX: u32 = 20_000;

/// Counts the requests in each virtual second.
#[derive(Debug, Default)]
pub(crate) struct FloodGauge {
    second: u64,
    requests: u32,
    call: Option<String>,
}

impl FloodGauge {
    /// Applies the next event of a run.
    pub(crate) fn take(&mut self, timed: &Timed<'_>) {
        let (Line::Request(Request { call, .. }) | Line::Undeliverable { call }) = timed.line
        else {
            return;
        };
        if timed.us / 1_000_000 != self.second {
            (self.second, self.requests) = (timed.us / 1_000_000, 0);
        }
        self.requests += 1;
        if self.requests > PER_SECOND_MAX {
            self.call.get_or_insert_with(|| call.to_owned());
        }
    }

    /// The call of the flood; absent if there is none.
    pub(crate) fn call(&self) -> Option<&str> {
        self.call.as_deref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(line: &[u8], each_us: u64) -> Option<String> {
        let mut gauge = FloodGauge::default();
        let lines = [line, br#"{"us":0,"rpc":7,"is":"there"}"#];
        let mut events = lines.map(|line| Timed::read(line).expect("an event"));
        for at in (0..3_000_000).step_by(each_us.try_into().expect("small")) {
            for timed in &mut events {
                timed.us = at;
                gauge.take(timed);
            }
        }
        gauge.call().map(str::to_owned)
    }

    #[test]
    fn only_a_heartbeat_without_a_pause_is_a_flood() {
        let line = br#"{"us":0,"rpc":7,"from":0,"to":2,"call":"AppendEntries","args":{}}"#;
        assert_eq!(send(line, 25).as_deref(), Some("AppendEntries"));
        assert_eq!(send(line, 200), None);
    }

    #[test]
    fn the_messages_of_a_region_can_be_a_flood() {
        let line = br#"{"us":0,"group":12,"rpc":7,"from":3,"to":2,"call":"MsgAppend","args":{}}"#;
        assert_eq!(send(line, 25).as_deref(), Some("MsgAppend"));
        let to_nobody = br#"{"us":0,"group":12,"rpc":7,"from":3,"to":-1,"call":"MsgAppend"}"#;
        assert_eq!(send(to_nobody, 25).as_deref(), Some("MsgAppend"));
    }
}
