//! The answers to what a program asks of its host.
//!
//! The names of the functions are those of WASI preview 1. The numbers of its structures are from
//! its specification.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::clock::Clock;
use crate::files::Files;
use crate::memory::Memory;

mod file_calls;

/// WASI's numbers for results.
const SUCCESS: u32 = 0;
const INVALID: u32 = 28;
/// The result of every function that is not listed here.
#[cfg(target_arch = "wasm32")]
pub(crate) const NOT_SUPPORTED: u32 = 52;

/// The time of day at which each run begins: the start of 2024, in nanoseconds since 1970.
const BEGIN_NS: u64 = 1_704_067_200_000_000_000;
/// Longer lists in one call are refused.
const LIST_MAX: u32 = 1_024;
/// So much output may wait to be taken, in bytes.
const OUTPUT_MAX: usize = 64 << 20;

/// What a run depends on, besides the program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// Decides all random numbers, and how late sleepers wake up.
    pub seed: u64,
    /// The arguments, beginning with the name of the program.
    pub arguments: Vec<String>,
    /// The names and values of environment variables.
    pub environment: Vec<(String, String)>,
    /// The run ends after so much virtual time, in nanoseconds.
    pub time_max_ns: u64,
    /// The run ends if the program takes more memory, in bytes.
    pub memory_max: u64,
}

/// How a run ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The program ended with this code.
    Exit(u32),
    /// Its virtual time was over.
    TimeOver,
    /// It took too much memory.
    MemoryFull,
    /// It printed too much at once.
    OutputFull,
    /// It broke a rule of WebAssembly, for example with a recursion without an end. This is the
    /// engine's message, and in the next lines the functions that were called.
    Trap(String),
}

/// The world of one program.
#[derive(Debug)]
pub struct System {
    clock: Clock,
    random: Xoshiro256PlusPlus,
    /// Added to virtual time for the time of day.
    begin_ns: u64,
    arguments: Vec<Vec<u8>>,
    environment: Vec<Vec<u8>>,
    time_max_ns: u64,
    memory_max: u64,
    /// The beginnings of lines that the program has not ended.
    partial: [Vec<u8>; 2],
    files: Files,
    /// What the program has not read of its standard input.
    input: Vec<u8>,
    /// Whole lines: of the trace, and of standard output and errors.
    output: Vec<u8>,
    end: Option<End>,
}

impl System {
    /// The world at the start of a run.
    #[must_use]
    pub fn new(settings: &Settings) -> Self {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(settings.seed);
        // Many programs seed their random numbers with the time of day.
        let begin_ns = BEGIN_NS + random.next_u64() % 1_000_000_000;
        let variable = |(name, value): &(String, String)| ended(&format!("{name}={value}"));
        Self {
            clock: Clock::new(random.next_u64()),
            random,
            begin_ns,
            arguments: settings.arguments.iter().map(|text| ended(text)).collect(),
            environment: settings.environment.iter().map(variable).collect(),
            time_max_ns: settings.time_max_ns,
            memory_max: settings.memory_max,
            partial: [Vec::new(), Vec::new()],
            files: Files::new(),
            input: Vec::new(),
            output: Vec::new(),
            end: None,
        }
    }

    /// Virtual time since the start, in nanoseconds.
    #[must_use]
    pub const fn now_ns(&self) -> u64 {
        self.clock.now_ns()
    }

    /// How the run ended; absent while it may go on.
    #[must_use]
    pub const fn end(&self) -> Option<&End> {
        self.end.as_ref()
    }

    /// Ends the run, unless it has ended already.
    pub fn finish(&mut self, end: End) {
        self.end.get_or_insert(end);
        for mut partial in std::mem::take(&mut self.partial) {
            if !partial.is_empty() {
                partial.push(b'\n');
                self.print(&partial);
            }
        }
    }

    /// Appends whole lines of standard output or standard error. A line that could be mistaken for
    /// a trace event, such as a student's own JSON log with a `us` key, is indented by a space.
    fn print(&mut self, lines: &[u8]) {
        for line in lines.split_inclusive(|byte| *byte == b'\n') {
            if line.starts_with(b"{") && line.windows(4).any(|key| key == b"\"us\"") {
                self.output.push(b' ');
            }
            self.output.extend_from_slice(line);
        }
    }

    /// Gives bytes to the program. It reads them from its standard input, which is empty otherwise.
    pub fn give(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    /// Takes all lines that were written since the last call.
    pub fn take_output(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.output)
    }

    /// Ends the run if it went too far.
    pub fn check_limits(&mut self, memory: &impl Memory) {
        if memory.size() > self.memory_max {
            self.finish(End::MemoryFull);
        } else if self.output.len() > OUTPUT_MAX {
            self.finish(End::OutputFull);
        } else if self.clock.now_ns() > self.time_max_ns {
            self.finish(End::TimeOver);
        }
    }

    /// `raftkit.trace`: a line of the trace, a JSON object. It gets the time.
    pub fn trace(&mut self, memory: &impl Memory, at: u32, length: u32) {
        let us = self.clock.now_ns() / 1_000;
        self.output.extend(format!("{{\"us\":{us},").bytes());
        // The object's own bracket is there already.
        memory.read(
            at.wrapping_add(1),
            length.saturating_sub(1),
            &mut self.output,
        );
        if self.output.last() != Some(&b'\n') {
            self.output.push(b'\n');
        }
    }

    /// `raftkit.spin`: see [`Clock::spin`].
    pub fn spin(&mut self) {
        self.clock.spin();
    }

    /// `raftkit.save`: see [`Clock::save`].
    pub fn save(&mut self, bytes: u32) {
        self.clock.save(bytes);
    }

    /// `args_sizes_get` and `environ_sizes_get`.
    pub fn list_sizes(&self, of: List, memory: &mut impl Memory, count: u32, size: u32) -> u32 {
        let list = self.list(of);
        memory.write_u32(count, length(list.len()));
        memory.write_u32(size, length(list.iter().map(Vec::len).sum()));
        SUCCESS
    }

    /// `args_get` and `environ_get`.
    pub fn list_get(&self, of: List, memory: &mut impl Memory, places: u32, texts: u32) -> u32 {
        let mut at = texts;
        for (nth, text) in (0..).zip(self.list(of)) {
            memory.write_u32(places.wrapping_add(4 * nth), at);
            memory.write(at, text);
            at = at.wrapping_add(length(text.len()));
        }
        SUCCESS
    }

    fn list(&self, of: List) -> &[Vec<u8>] {
        match of {
            List::Arguments => &self.arguments,
            List::Environment => &self.environment,
        }
    }

    /// `clock_time_get`. Clock 0 is the time of day, all others count from the start.
    pub fn clock_time_get(&mut self, memory: &mut impl Memory, clock: u32, at: u32) -> u32 {
        let now = self.clock.look();
        let begin = if clock == 0 { self.begin_ns } else { 0 };
        memory.write_u64(at, begin.saturating_add(now));
        SUCCESS
    }

    /// `clock_res_get`.
    pub fn clock_res_get(&self, memory: &mut impl Memory, at: u32) -> u32 {
        memory.write_u64(at, 1);
        SUCCESS
    }

    /// Nanoseconds since 1970.
    const fn time_of_day(&self) -> u64 {
        self.begin_ns.saturating_add(self.clock.now_ns())
    }

    /// `random_get`.
    pub fn random_get(&mut self, memory: &mut impl Memory, at: u32, size: u32) -> u32 {
        if u64::from(size) > memory.size() {
            return INVALID;
        }
        let mut bytes = vec![0; size as usize];
        self.random.fill_bytes(&mut bytes);
        memory.write(at, &bytes);
        SUCCESS
    }

    /// `poll_oneoff`: Go calls it when all goroutines wait, with the time of the next timer. Files
    /// are always ready.
    pub fn poll_oneoff(&mut self, memory: &mut impl Memory, ask: [u32; 3], told: u32) -> u32 {
        let [subscriptions, events, count] = ask;
        if count > LIST_MAX {
            return INVALID;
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
        memory.write_u32(told, count);
        SUCCESS
    }

    /// `sched_yield`: see [`Clock::offer`].
    pub fn sched_yield(&mut self) -> u32 {
        self.clock.offer();
        SUCCESS
    }
}

/// A list of texts that the program gets at its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum List {
    /// Its arguments.
    Arguments,
    /// Its environment variables.
    Environment,
}

/// A text as C writes it.
fn ended(text: &str) -> Vec<u8> {
    let bytes = text.bytes().filter(|byte| *byte != 0);
    bytes.chain([0]).collect()
}

fn length(bytes: usize) -> u32 {
    u32::try_from(bytes).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A world, and the memory of its program.
    pub(super) fn system() -> (System, Vec<u8>) {
        let settings = Settings {
            seed: 7,
            arguments: vec!["raft.test".to_owned(), "-test.v".to_owned()],
            environment: vec![("RAFTKIT_DELAY".to_owned(), "20000".to_owned())],
            time_max_ns: 1_000_000_000,
            memory_max: 1_024,
        };
        (System::new(&settings), vec![0; 512])
    }

    fn text(memory: &[u8], at: u32) -> String {
        let bytes = memory[at as usize..].iter().take_while(|byte| **byte != 0);
        String::from_utf8(bytes.copied().collect()).expect("text")
    }

    #[test]
    fn a_program_gets_its_arguments_and_environment() {
        let (system, mut memory) = system();
        system.list_sizes(List::Arguments, &mut memory, 0, 4);
        assert_eq!((memory.read_u32(0), memory.read_u32(4)), (2, 18));
        system.list_get(List::Arguments, &mut memory, 8, 100);
        assert_eq!(text(&memory, memory.read_u32(12)), "-test.v");
        system.list_get(List::Environment, &mut memory, 8, 200);
        assert_eq!(text(&memory, 200), "RAFTKIT_DELAY=20000");
    }

    #[test]
    fn lines_of_output_and_trace_stay_whole_and_in_order() {
        let (mut system, mut memory) = system();
        let mut print = |system: &mut System, text: &[u8]| {
            memory.write(100, text);
            memory.write_u32(0, 100);
            memory.write_u32(4, length(text.len()));
            assert_eq!(system.fd_write(&mut memory, 1, [0, 1], 8), Ok(()));
            assert_eq!(memory.read_u32(8), length(text.len()));
        };
        print(&mut system, b"one\ntw");
        let mut line = vec![0; 64];
        line.write(0, b"{\"id\":3}\n");
        system.trace(&line, 0, 9);
        print(&mut system, b"o\nthree");
        system.finish(End::Exit(0));
        let output = String::from_utf8(system.take_output()).expect("text");
        assert_eq!(output, "one\n{\"us\":0,\"id\":3}\ntwo\nthree\n");
        assert_eq!(system.end(), Some(&End::Exit(0)));
    }

    #[test]
    fn printed_json_cannot_pass_for_a_trace_event() {
        let (mut system, _) = system();
        system.print(b"{\"id\":3,\"us\":7}\n{1 2}\n");
        assert_eq!(system.take_output(), b" {\"id\":3,\"us\":7}\n{1 2}\n");
    }

    #[test]
    fn who_sleeps_longest_wakes_last() {
        let (mut system, mut memory) = system();
        for (nth, ns) in [(0, 5_000_000), (1, 2_000_000)] {
            memory.write_u64(48 * nth, u64::from(nth) + 70);
            memory.write_u64(48 * nth + 24, ns);
        }
        system.poll_oneoff(&mut memory, [0, 200, 2], 400);
        assert!((2_000_000..2_050_000).contains(&system.now_ns()));
        assert_eq!((memory.read_u32(400), memory.read_u32(200)), (2, 70));
        assert_eq!(memory.read_u32(232), 71);
    }

    #[test]
    fn a_run_ends_at_its_limits() {
        let (mut system, mut memory) = system();
        system.check_limits(&memory);
        assert_eq!(system.end(), None);
        system.clock.sleep(2_000_000_000);
        system.check_limits(&memory);
        assert_eq!(system.end(), Some(&End::TimeOver));
        let (mut other, _) = self::system();
        memory.resize(2_000, 0);
        other.check_limits(&memory);
        assert_eq!(other.end(), Some(&End::MemoryFull));
        let (mut printer, memory) = self::system();
        printer.output.resize(OUTPUT_MAX + 1, b'\n');
        printer.check_limits(&memory);
        assert_eq!(printer.end(), Some(&End::OutputFull));
    }

    #[test]
    fn wrong_addresses_and_sizes_harm_nobody() {
        let (mut system, mut memory) = system();
        for at in [500, u32::MAX] {
            system.trace(&memory, at, 40);
            system.clock_time_get(&mut memory, 0, at);
            system.list_get(List::Arguments, &mut memory, at, at);
            let _ = system.fd_write(&mut memory, 1, [at, 2], at);
            system.poll_oneoff(&mut memory, [at, at, 3], at);
        }
        assert_eq!(system.random_get(&mut memory, 0, u32::MAX), INVALID);
        assert_eq!(
            system.poll_oneoff(&mut memory, [0, 0, u32::MAX], 0),
            INVALID
        );
    }

    #[test]
    fn chance_follows_from_the_seed() {
        let bytes = |seed| {
            let (mut system, mut memory) = system();
            if seed != 7 {
                let settings = Settings {
                    seed,
                    arguments: Vec::new(),
                    environment: Vec::new(),
                    time_max_ns: 0,
                    memory_max: 0,
                };
                system = System::new(&settings);
            }
            system.random_get(&mut memory, 0, 100);
            memory
        };
        assert_eq!(bytes(7), bytes(7));
        assert_ne!(bytes(7), bytes(8));
    }
}
