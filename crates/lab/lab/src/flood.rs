//! Notices servers that send without a pause. `time.Sleep(150)` waits for 150 nanoseconds, and a
//! run with such a heartbeat would take longer than anybody waits. So would one of a TinyKV in
//! which each answer causes several new appends.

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
    /// Takes in a line of the trace.
    pub(crate) fn read(&mut self, us: u64, line: &[u8]) {
        if self.call.is_some() || !after_group(line).starts_with(b"\"rpc\":") {
            return;
        }
        let Some(call) = value(line, b"\"call\":\"") else {
            return;
        };
        if us / 1_000_000 != self.second {
            (self.second, self.requests) = (us / 1_000_000, 0);
        }
        self.requests += 1;
        if self.requests > PER_SECOND_MAX {
            self.call = Some(String::from_utf8_lossy(call).into_owned());
        }
    }

    /// The call of the flood; absent if there is none.
    pub(crate) fn call(&self) -> Option<&str> {
        self.call.as_deref()
    }
}

/// The lines of a TinyKV begin with their region.
fn after_group(line: &[u8]) -> &[u8] {
    let rest = line.strip_prefix(b"\"group\":");
    let rest = rest.and_then(|rest| rest.splitn(2, |byte| *byte == b',').nth(1));
    rest.unwrap_or(line)
}

/// The text after `name`, up to the next quote.
fn value<'a>(line: &'a [u8], name: &[u8]) -> Option<&'a [u8]> {
    let at = line.windows(name.len()).position(|part| part == name)?;
    line[at + name.len()..].split(|byte| *byte == b'"').next()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(line: &[u8], each_us: u64) -> Option<String> {
        let mut gauge = FloodGauge::default();
        for at in (0..3_000_000).step_by(each_us.try_into().expect("small")) {
            gauge.read(at, line);
            gauge.read(at, b"\"rpc\":7,\"is\":\"there\"}");
        }
        gauge.call().map(str::to_owned)
    }

    #[test]
    fn only_a_heartbeat_without_a_pause_is_a_flood() {
        let line = br#""rpc":7,"from":0,"to":2,"call":"AppendEntries","args":{}}"#;
        assert_eq!(send(line, 25).as_deref(), Some("AppendEntries"));
        assert_eq!(send(line, 200), None);
    }

    #[test]
    fn the_messages_of_a_region_can_be_a_flood() {
        let line = br#""group":12,"rpc":7,"from":3,"to":2,"call":"MsgAppend","args":{}}"#;
        assert_eq!(send(line, 25).as_deref(), Some("MsgAppend"));
    }
}
