//! The implementation of the host calls.
//!
//! Function names and struct layouts follow the WASI preview 1 specification.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::clock::Clock;
use crate::files::{FileError, Files};
use crate::memory::Memory;

mod file_calls;

type Result<T = ()> = std::result::Result<T, FileError>;

/// The base wall-clock time of a run: 2024-01-01, in nanoseconds since the Unix epoch.
const BASE_TIME_NS: u64 = 1_704_067_200_000_000_000;
/// Maximum number of buffers or subscriptions in one call.
const MAX_ARRAY_LEN: u32 = 1_024;
/// Maximum size of buffered output, in bytes.
const MAX_OUTPUT_BYTES: usize = 64 << 20;

/// The inputs that, together with the program, determine a run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Settings {
    /// Seeds the random numbers and the timer jitter.
    pub seed: u64,
    /// The command-line arguments, starting with the program name.
    pub arguments: Vec<String>,
    /// The names and values of environment variables.
    pub environment: Vec<(String, String)>,
    /// The virtual time limit, in nanoseconds.
    pub time_limit_ns: u64,
    /// The memory limit, in bytes.
    pub memory_limit: u64,
}

/// How a run ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The program exited with this code.
    Exit(u32),
    /// The program exceeded the virtual time limit.
    TimeLimit,
    /// The program exceeded the memory limit.
    MemoryLimit,
    /// The program exceeded the limit on buffered output.
    OutputLimit,
    /// The program trapped, for example because of infinite recursion. Holds the WebAssembly
    /// runtime's error message, followed by the stack trace on subsequent lines.
    Trap(String),
}

/// The simulated operating system of one run.
#[derive(Debug)]
pub struct System {
    pub clock: Clock,
    random: Xoshiro256PlusPlus,
    /// The wall-clock time at virtual time zero.
    start_ns: u64,
    pub arguments: StringList,
    pub environment: StringList,
    time_limit_ns: u64,
    memory_limit: u64,
    /// Unterminated lines of standard output and standard error.
    partial: [Vec<u8>; 2],
    files: Files,
    /// Unread standard input.
    input: Vec<u8>,
    /// Complete lines from the trace, standard output and standard error.
    output: Vec<u8>,
    end: Option<End>,
}

impl System {
    /// Creates the system for a new run.
    #[must_use]
    pub fn new(settings: &Settings) -> Self {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(settings.seed);
        // Many programs seed their RNG with the current time, so make the start time depend on the
        // seed.
        let start_ns = BASE_TIME_NS + random.next_u64() % 1_000_000_000;
        let variable = |(name, value): &(String, String)| format!("{name}={value}");
        Self {
            clock: Clock::new(random.next_u64()),
            random,
            start_ns,
            arguments: StringList::new(settings.arguments.iter().cloned()),
            environment: StringList::new(settings.environment.iter().map(variable)),
            time_limit_ns: settings.time_limit_ns,
            memory_limit: settings.memory_limit,
            partial: [Vec::new(), Vec::new()],
            files: Files::new(),
            input: Vec::new(),
            output: Vec::new(),
            end: None,
        }
    }

    /// How the run ended, or `None` if it is still running.
    #[must_use]
    pub const fn end_reason(&self) -> Option<&End> {
        self.end.as_ref()
    }

    /// Ends the run and flushes unterminated output. If the run has already ended, the first reason
    /// is kept.
    pub fn finish(&mut self, end: End) {
        self.end.get_or_insert(end);
        for mut partial in std::mem::take(&mut self.partial) {
            if !partial.is_empty() {
                partial.push(b'\n');
                self.append_output(&partial);
            }
        }
    }

    /// Appends whole lines of standard output or standard error. A line that could be mistaken for
    /// a trace event, such as a student's own JSON log with a `us` key, is indented by a space.
    fn append_output(&mut self, lines: &[u8]) {
        for line in lines.split_inclusive(|byte| *byte == b'\n') {
            if line.starts_with(b"{") && line.windows(4).any(|key| key == b"\"us\"") {
                self.output.push(b' ');
            }
            self.output.extend_from_slice(line);
        }
    }

    /// Appends bytes to the program's standard input.
    pub fn push_stdin(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    /// Takes all lines that were written since the last call.
    pub fn take_output(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.output)
    }

    /// Ends the run if it has exceeded the memory, output or time limit.
    pub fn check_limits(&mut self, memory: &impl Memory) {
        if memory.size() > self.memory_limit {
            self.finish(End::MemoryLimit);
        } else if self.output.len() > MAX_OUTPUT_BYTES {
            self.finish(End::OutputLimit);
        } else if self.clock.now_ns() > self.time_limit_ns {
            self.finish(End::TimeLimit);
        }
    }

    /// Implements `raftkit.trace`, which adds a timestamp to a JSON object and appends it to the
    /// trace.
    pub fn trace(&mut self, memory: &impl Memory, at: u32, length: u32) {
        let us = self.clock.now_ns() / 1_000;
        self.output.extend(format!("{{\"us\":{us},").bytes());
        // Skip the opening brace, which was written above.
        memory.read(at.wrapping_add(1), length.saturating_sub(1), &mut self.output);
        if self.output.last() != Some(&b'\n') {
            self.output.push(b'\n');
        }
    }

    /// Reads a clock. Clock 0 is the wall clock, and all others count from the start of the run.
    pub fn clock_time_get(&mut self, memory: &mut impl Memory, clock: u32, at: u32) {
        let now = self.clock.read();
        let base = if clock == 0 { self.start_ns } else { 0 };
        memory.write_u64(at, base.saturating_add(now));
    }

    /// The wall-clock time in nanoseconds since the Unix epoch.
    const fn wall_clock_ns(&self) -> u64 {
        self.start_ns.saturating_add(self.clock.now_ns())
    }

    /// Fills a buffer from the seeded RNG.
    pub fn random_get(&mut self, memory: &mut impl Memory, at: u32, size: u32) -> Result {
        if u64::from(size) > memory.size() {
            return Err(FileError::Invalid);
        }
        let mut bytes = vec![0; size as usize];
        self.random.fill_bytes(&mut bytes);
        memory.write(at, &bytes);
        Ok(())
    }

    /// Sleeps until the earliest timeout. Go calls this when all goroutines are blocked.
    /// Subscriptions to file descriptors are always reported as ready.
    pub fn poll_oneoff(
        &mut self,
        memory: &mut impl Memory,
        request: [u32; 3],
        result_ptr: u32,
    ) -> Result {
        let [subscriptions, events, count] = request;
        if count > MAX_ARRAY_LEN {
            return Err(FileError::Invalid);
        }
        let mut wait: Option<u64> = None;
        for nth in 0..count {
            let from = subscriptions.wrapping_add(48 * nth);
            let to = events.wrapping_add(32 * nth);
            let field = |offset| memory.read_u32(from.wrapping_add(offset));
            let kind = field(8) & 0xff;
            let timeout = match kind {
                0 => u64::from(field(24)) | u64::from(field(28)) << 32,
                _ => 0,
            };
            wait = Some(wait.map_or(timeout, |wait| wait.min(timeout)));
            let user = [field(0), field(4), kind << 16];
            for (offset, word) in [0, 4, 8].into_iter().zip(user) {
                memory.write_u32(to.wrapping_add(offset), word);
            }
        }
        if let Some(ns) = wait.filter(|ns| *ns > 0) {
            self.clock.sleep(ns);
        }
        memory.write_u32(result_ptr, count);
        Ok(())
    }
}

/// The arguments or the environment variables, as NUL-terminated strings.
#[derive(Debug)]
pub struct StringList(Vec<Vec<u8>>);

impl StringList {
    /// Encodes the strings, dropping any interior NUL bytes.
    fn new(strings: impl Iterator<Item = String>) -> Self {
        let encode = |text: String| (text.replace('\0', "") + "\0").into_bytes();
        Self(strings.map(encode).collect())
    }

    /// Implements `args_sizes_get` and `environ_sizes_get`.
    pub fn write_sizes(&self, memory: &mut impl Memory, count: u32, size: u32) {
        memory.write_u32(count, saturating_u32(self.0.len()));
        memory.write_u32(size, saturating_u32(self.0.iter().map(Vec::len).sum()));
    }

    /// Implements `args_get` and `environ_get`.
    pub fn write_strings(&self, memory: &mut impl Memory, pointers: u32, buffer: u32) {
        let mut at = buffer;
        for (nth, text) in (0..).zip(&self.0) {
            memory.write_u32(pointers.wrapping_add(4 * nth), at);
            memory.write(at, text);
            at = at.wrapping_add(saturating_u32(text.len()));
        }
    }
}

fn saturating_u32(bytes: usize) -> u32 {
    u32::try_from(bytes).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a system and a small program memory.
    pub(super) fn new_system() -> (System, Vec<u8>) {
        let settings = Settings {
            seed: 7,
            arguments: vec!["raft.test".to_owned(), "-test.v".to_owned()],
            environment: vec![("RAFTKIT_DELAY".to_owned(), "20000".to_owned())],
            time_limit_ns: 1_000_000_000,
            memory_limit: 1_024,
        };
        (System::new(&settings), vec![0; 512])
    }

    fn read_c_string(memory: &[u8], at: u32) -> String {
        let bytes = memory[at as usize..].iter().take_while(|byte| **byte != 0);
        String::from_utf8(bytes.copied().collect()).expect("output should be UTF-8")
    }

    #[test]
    fn program_receives_arguments_and_environment() {
        let (system, mut memory) = new_system();
        system.arguments.write_sizes(&mut memory, 0, 4);
        assert_eq!((memory.read_u32(0), memory.read_u32(4)), (2, 18));
        system.arguments.write_strings(&mut memory, 8, 100);
        assert_eq!(read_c_string(&memory, memory.read_u32(12)), "-test.v");
        system.environment.write_strings(&mut memory, 8, 200);
        assert_eq!(read_c_string(&memory, 200), "RAFTKIT_DELAY=20000");
    }

    #[test]
    fn output_and_trace_lines_do_not_interleave() {
        let (mut system, mut memory) = new_system();
        let mut print = |system: &mut System, text: &[u8]| {
            memory.write(100, text);
            memory.write_u32(0, 100);
            memory.write_u32(4, saturating_u32(text.len()));
            assert_eq!(system.fd_write(&mut memory, 1, [0, 1], None, 8), Ok(()));
            assert_eq!(memory.read_u32(8), saturating_u32(text.len()));
        };
        print(&mut system, b"one\ntw");
        let mut line = vec![0; 64];
        line.write(0, b"{\"id\":3}\n");
        system.trace(&line, 0, 9);
        print(&mut system, b"o\nthree");
        system.finish(End::Exit(0));
        let output = String::from_utf8(system.take_output()).expect("output should be UTF-8");
        assert_eq!(output, "one\n{\"us\":0,\"id\":3}\ntwo\nthree\n");
        assert_eq!(system.end_reason(), Some(&End::Exit(0)));
    }

    #[test]
    fn printed_json_is_not_mistaken_for_trace_event() {
        let (mut system, _) = new_system();
        system.append_output(b"{\"id\":3,\"us\":7}\n{1 2}\n");
        assert_eq!(system.take_output(), b" {\"id\":3,\"us\":7}\n{1 2}\n");
    }

    #[test]
    fn poll_sleeps_until_earliest_timeout() {
        let (mut system, mut memory) = new_system();
        for (nth, ns) in [(0, 5_000_000), (1, 2_000_000)] {
            memory.write_u64(48 * nth, u64::from(nth) + 70);
            memory.write_u64(48 * nth + 24, ns);
        }
        assert_eq!(system.poll_oneoff(&mut memory, [0, 200, 2], 400), Ok(()));
        assert!((2_000_000..2_050_000).contains(&system.clock.now_ns()));
        assert_eq!((memory.read_u32(400), memory.read_u32(200)), (2, 70));
        assert_eq!(memory.read_u32(232), 71);
    }

    #[test]
    fn run_ends_when_limit_is_exceeded() {
        let (mut system, mut memory) = new_system();
        system.check_limits(&memory);
        assert_eq!(system.end_reason(), None);
        system.clock.sleep(2_000_000_000);
        system.check_limits(&memory);
        assert_eq!(system.end_reason(), Some(&End::TimeLimit));
        let (mut other, _) = new_system();
        memory.resize(2_000, 0);
        other.check_limits(&memory);
        assert_eq!(other.end_reason(), Some(&End::MemoryLimit));
        let (mut printer, memory) = new_system();
        printer.output.resize(MAX_OUTPUT_BYTES + 1, b'\n');
        printer.check_limits(&memory);
        assert_eq!(printer.end_reason(), Some(&End::OutputLimit));
    }

    #[test]
    fn invalid_addresses_and_sizes_do_not_panic() {
        let (mut system, mut memory) = new_system();
        for at in [500, u32::MAX] {
            system.trace(&memory, at, 40);
            system.clock_time_get(&mut memory, 0, at);
            system.arguments.write_strings(&mut memory, at, at);
            let _ = system.fd_write(&mut memory, 1, [at, 2], None, at);
            let _ = system.poll_oneoff(&mut memory, [at, at, 3], at);
        }
        assert_eq!(system.random_get(&mut memory, 0, u32::MAX), Err(FileError::Invalid));
        assert_eq!(system.poll_oneoff(&mut memory, [0, 0, u32::MAX], 0), Err(FileError::Invalid));
    }

    #[test]
    fn random_bytes_are_deterministic_per_seed() {
        let bytes = |seed| {
            let (mut system, mut memory) = new_system();
            if seed != 7 {
                let settings = Settings {
                    seed,
                    arguments: Vec::new(),
                    environment: Vec::new(),
                    time_limit_ns: 0,
                    memory_limit: 0,
                };
                system = System::new(&settings);
            }
            assert_eq!(system.random_get(&mut memory, 0, 100), Ok(()));
            memory
        };
        assert_eq!(bytes(7), bytes(7));
        assert_ne!(bytes(7), bytes(8));
    }
}
