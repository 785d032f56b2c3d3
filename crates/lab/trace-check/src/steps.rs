//! A bounded buffer of the raw trace lines that explanations may need.

use std::collections::VecDeque;

use trace::{Kind, Line, StateLine, Timed};

/// Maximum size of the buffer in bytes. The oldest lines are evicted first.
const MAX_BYTES: usize = 32 << 20;
/// Memory overhead per line, in addition to its text.
const STEP_OVERHEAD_BYTES: usize = 96;

/// A message that a server was handling.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HandledRpc {
    pub(crate) from: usize,
    pub(crate) kind: Kind,
    /// Whether the message had no entries.
    pub(crate) is_empty: bool,
    /// The term in the message, if known.
    pub(crate) term: Option<u64>,
}

/// A buffered trace line.
#[derive(Debug)]
pub(crate) struct Step {
    pub(crate) us: u64,
    pub(crate) server: usize,
    /// The same server's previous state line in this incarnation, or 0 if there is none.
    pub(crate) before: u32,
    /// For a state line, the request that the server was handling, if known. For a response line,
    /// the request that it answers.
    pub(crate) handled: Option<HandledRpc>,
    text: Box<[u8]>,
}

impl Step {
    /// Parses the stored text of the line.
    pub(crate) fn line(&self) -> Option<Line<'_>> {
        Timed::parse(&self.text).map(|timed| timed.line)
    }

    pub(crate) fn state(&self) -> Option<StateLine<'_>> {
        match self.line()? {
            Line::State(state) => Some(state),
            _ => None,
        }
    }
}

/// Buffered lines, numbered from 1.
#[derive(Debug, Default)]
pub(crate) struct Steps {
    all: VecDeque<Step>,
    /// Number of evicted lines.
    evicted: u32,
    bytes: usize,
}

impl Steps {
    /// Stores a line and returns its number.
    pub(crate) fn push(
        &mut self,
        us: u64,
        server: usize,
        before: u32,
        handled: Option<HandledRpc>,
        text: &[u8],
    ) -> u32 {
        self.bytes += text.len() + STEP_OVERHEAD_BYTES;
        while self.bytes > MAX_BYTES {
            let Some(step) = self.all.pop_front() else {
                break;
            };
            self.bytes -= step.text.len() + STEP_OVERHEAD_BYTES;
            self.evicted = self.evicted.saturating_add(1);
        }
        self.all.push_back(Step { us, server, before, handled, text: text.into() });

        let kept = u32::try_from(self.all.len()).unwrap_or(u32::MAX);
        self.evicted.saturating_add(kept)
    }

    pub(crate) fn get(&self, number: u32) -> Option<&Step> {
        let nth = number.checked_sub(self.evicted)?.checked_sub(1)?;
        self.all.get(usize::try_from(nth).ok()?)
    }

    /// Returns the state in line `number`, or `None` if it is not a buffered state line.
    pub(crate) fn state(&self, number: u32) -> Option<StateLine<'_>> {
        self.get(number)?.state()
    }

    /// Returns the request that the server was handling at line `number`, if known.
    pub(crate) fn handled(&self, number: u32) -> Option<HandledRpc> {
        self.get(number)?.handled
    }

    /// Returns the state lines that precede line `number` on the same server, newest first.
    pub(crate) fn states_before(&self, number: u32) -> impl Iterator<Item = (u32, &Step)> {
        let before = |number: &u32| self.get(*number).map(|step| step.before);
        let numbers = std::iter::successors(before(&number), move |number| before(number));
        numbers.map_while(|number| Some((number, self.get(number)?)))
    }

    /// Walks back through the server's state lines before step `number` while `holds` returns true.
    /// Returns the earliest matching step, or `number` if there is none.
    pub(crate) fn first_step_where(
        &self,
        number: u32,
        holds: impl Fn(&StateLine<'_>) -> bool,
    ) -> u32 {
        self.states_before(number)
            .map_while(|(number, step)| holds(&step.state()?).then_some(number))
            .last()
            .unwrap_or(number)
    }

    /// Returns the step number of a server's latest state line before step `end`, or 0 if there is
    /// none. Also searches earlier incarnations.
    pub(crate) fn latest_state_step(&self, server: usize, end: u32) -> u32 {
        (0..end)
            .rev()
            .map_while(|number| Some((number, self.get(number)?)))
            .find(|(_, step)| step.server == server && step.state().is_some())
            .map_or(0, |(number, _)| number)
    }

    /// Returns the first state line that follows line `number` on the same server. Searches at most
    /// 1,000 lines.
    pub(crate) fn state_after(&self, number: u32) -> Option<(u32, &Step)> {
        let server = self.get(number)?.server;
        (number..)
            .skip(1)
            .take(1_000)
            .map_while(|number| Some((number, self.get(number)?)))
            .find(|(_, step)| step.server == server && step.state().is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn eviction_preserves_step_numbers() {
        let mut steps = Steps::default();
        let text = vec![b' '; 1 << 20];
        for us in 1..=100 {
            assert_eq!(u64::from(steps.push(us, 0, 0, None, &text)), us);
        }
        assert!(steps.get(1).is_none() && steps.get(0).is_none() && steps.get(101).is_none());
        assert_eq!(steps.get(100).map(|step| step.us), Some(100));
        assert!(steps.all.len() < 33);
    }
}
