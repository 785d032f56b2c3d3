//! Detects servers that send requests in a tight loop. For example, `time.Sleep(150)` sleeps for
//! 150 nanoseconds, and a run with that heartbeat interval would practically never finish. A TinyKV
//! implementation that sends several new appends for each response has the same problem.

use trace::{Code, Line, Request, Timed};
use trace_check::Outline;

/// Request rate, per virtual second, above which a run counts as flooded. For comparison, servers
/// that replicate each command immediately stay below 5,000, and five servers with a 10 ms
/// heartbeat interval send 400.
const MAX_REQUESTS_PER_SECOND: u32 = 20_000;

/// Counts the requests in each virtual second.
#[derive(Debug, Default)]
pub(crate) struct FloodDetector {
    second: u64,
    requests: u32,
    call: Option<String>,
    /// The line that sent the request that exceeded the threshold.
    sender: Option<Code>,
}

impl FloodDetector {
    /// Counts the trace event if it is a request.
    pub(crate) fn apply(&mut self, timed: &Timed<'_>) {
        let (Line::Request(Request { call, .. }) | Line::Undeliverable { call }) = timed.line
        else {
            return;
        };
        let second = timed.us / 1_000_000;
        if second != self.second {
            self.second = second;
            self.requests = 0;
        }
        self.requests += 1;
        if self.requests > MAX_REQUESTS_PER_SECOND && self.call.is_none() {
            self.call = Some(call.to_owned());
            if let Line::Request(request) = &timed.line {
                self.sender = request.causes.location();
            }
        }
    }

    /// The line that sends the requests of the flood, if there is one.
    pub(crate) fn locate(&self, outline: &Outline) -> Option<Code> {
        let mut sender = self.sender.clone()?;
        outline.skip_setters(&mut sender);
        Some(sender)
    }

    /// The RPC that exceeded the threshold, if any.
    pub(crate) fn flooding_rpc(&self) -> Option<&str> {
        self.call.as_deref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detect_flood(line: &[u8], interval_us: u64) -> Option<String> {
        let mut detector = FloodDetector::default();
        let lines = [line, br#"{"us":0,"rpc":7,"is":"there"}"#];
        let mut events =
            lines.map(|line| Timed::parse(line).expect("line should be a valid event"));
        for at in
            (0..3_000_000).step_by(interval_us.try_into().expect("interval should fit in usize"))
        {
            for timed in &mut events {
                timed.us = at;
                detector.apply(timed);
            }
        }
        detector.flooding_rpc().map(str::to_owned)
    }

    #[test]
    fn flood_is_detected_only_above_threshold() {
        let line = br#"{"us":0,"rpc":7,"from":0,"to":2,"call":"AppendEntries","args":{}}"#;
        assert_eq!(detect_flood(line, 25).as_deref(), Some("AppendEntries"));
        assert_eq!(detect_flood(line, 200), None);
    }

    #[test]
    fn region_messages_count_toward_flood() {
        let line = br#"{"us":0,"group":12,"rpc":7,"from":3,"to":2,"call":"MsgAppend","args":{}}"#;
        assert_eq!(detect_flood(line, 25).as_deref(), Some("MsgAppend"));
        let undeliverable = br#"{"us":0,"group":12,"rpc":7,"from":3,"to":-1,"call":"MsgAppend"}"#;
        assert_eq!(detect_flood(undeliverable, 25).as_deref(), Some("MsgAppend"));
    }
}
