//! Finds the writes that a response may have observed.

use std::collections::BTreeSet;

use super::{
    Action, Time, Value,
    configuration::{Block, Configuration, State, Version, Zone},
    key::Pending,
};

/// Maximum number of candidate explanations examined per response.
const MAX_STEPS: usize = 20_000;

/// What a response reveals about the key: a get or a compare-and-set saw `value`, or a failed
/// compare-and-set saw something else.
pub(super) struct Read {
    pub(super) zone: Zone,
    pub(super) value: Value,
    pub(super) is_equal: bool,
}

impl Read {
    /// Whether the response is consistent with the key being in `state`.
    fn accepts(&self, state: &State) -> bool {
        match state {
            State::Is(value) => (*value == self.value) == self.is_equal,
            State::Unknown | State::Appended(_) => true,
        }
    }
}

/// A get or a compare-and-set that has returned.
pub(super) struct Reader {
    pub(super) id: u64,
    pub(super) read: Read,
    /// The new value if the operation is a successful compare-and-set.
    pub(super) written: Option<State>,
}

/// A write in an [`Explanation`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Write {
    /// An index into [`Configuration::blocks`].
    Block(usize),
    Pending(Time),
}

/// A write and the value that it produces.
#[derive(Clone)]
struct Link {
    write: Write,
    result: State,
}

/// A sequence of consecutive writes that produces the value that a read observed.
#[derive(Clone)]
pub(super) struct Explanation {
    /// Never empty. All but the first are appends or compare-and-sets.
    writes: Vec<Link>,
    /// The index of the version that is observed or modified in the first write's block.
    version: usize,
    /// The zone of all the writes together.
    zone: Zone,
}

impl Explanation {
    fn state(&self) -> &State {
        &self.writes[self.writes.len() - 1].result
    }

    fn contains(&self, write: Write) -> bool {
        self.writes.iter().any(|link| link.write == write)
    }

    /// Whether the writes end with the last version of their block, so that another can follow.
    fn can_be_extended(&self, configuration: &Configuration) -> bool {
        match self.writes[0].write {
            Write::Block(index) => self.version + 1 == configuration.blocks[index].versions.len(),
            Write::Pending(_) => true,
        }
    }

    /// Returns this explanation followed by `modifier`, if that is possible and useful.
    fn extended_by(
        &self,
        modifier: &Modifier<'_>,
        is_useful: impl Fn(&State) -> bool,
    ) -> Option<Self> {
        if modifier.zone.must_precede(self.zone) {
            return None;
        }
        let result = modifier.apply(self.state()).filter(is_useful)?;
        if self.contains(modifier.write) {
            return None;
        }
        let mut longer = self.clone();
        longer.writes.push(Link { write: modifier.write, result });
        longer.zone = self.zone.merge(modifier.zone);
        Some(longer)
    }

    /// Whether this explanation adds no constraint, which makes all others redundant.
    fn is_free(&self, read: &Read) -> bool {
        matches!(self.writes[..], [Link { write: Write::Block(_), result: State::Is(_) }])
            && self.zone.merge(read.zone) == self.zone
    }
}

/// An append or a compare-and-set that is not known to follow a particular write.
struct Modifier<'a> {
    write: Write,
    zone: Zone,
    /// The expected value of a compare-and-set, or `None` for an append.
    expected: Option<&'a Value>,
    bytes: &'a [u8],
}

impl Modifier<'_> {
    /// Returns the result of modifying `state`, or `None` if a compare-and-set would fail.
    fn apply(&self, state: &State) -> Option<State> {
        let prefix = match (self.expected, state) {
            (Some(expected), State::Is(value)) if value != expected => return None,
            (Some(_), _) => &[],
            (None, State::Is(value)) => value.as_deref().unwrap_or_default(),
            (None, _) => return Some(State::Unknown),
        };
        Some(State::Is(Some([prefix, self.bytes].concat())))
    }

    /// Returns the values that this operation would turn into `result`.
    fn inputs(&self, result: &[u8]) -> Vec<Value> {
        match (self.expected, result.strip_suffix(self.bytes)) {
            (Some(expected), Some([])) => vec![expected.clone()],
            (None, Some([])) => vec![None, Some(Vec::new())],
            (None, Some(prefix)) => vec![Some(prefix.to_vec())],
            _ => Vec::new(),
        }
    }
}

/// A search for the explanations of one response in any number of configurations.
pub(super) struct Search<'a> {
    pending: &'a Pending,
    read: &'a Read,
    steps: usize,
}

impl<'a> Search<'a> {
    pub(super) const fn new(pending: &'a Pending, read: &'a Read) -> Self {
        Self { pending, read, steps: 0 }
    }

    /// Whether the search gave up, so that explanations may be missing.
    pub(super) const fn is_exhausted(&self) -> bool {
        self.steps > MAX_STEPS
    }

    /// Returns the explanations of the response in `configuration`. `is_read_only` is false for a
    /// successful compare-and-set, which must observe the last version of a block.
    pub(super) fn run(
        &mut self,
        configuration: &Configuration,
        is_read_only: bool,
    ) -> Vec<Explanation> {
        let read = self.read;
        let first = configuration.first_visible(read.zone.last_invocation);
        let modifiers = self.modifiers(configuration, first);
        let sources = read.is_equal.then(|| self.source_values(&modifiers));
        let is_useful = |state: &State| match state {
            State::Is(value) => sources.as_ref().is_none_or(|all| all.contains(value)),
            State::Unknown => true,
            State::Appended(_) => false,
        };
        let mut stack = self.pending_starts(configuration, sources.as_ref());
        stack.extend(block_starts(configuration, first, read, is_useful));
        let mut found = Vec::new();
        while let Some(path) = stack.pop().filter(|_| !self.is_exhausted()) {
            self.steps += 1;
            let is_part = |index| path.contains(Write::Block(index));
            if path.writes.len() > 1 && configuration.conflicts_with(path.zone, is_part) {
                continue;
            }
            let can_be_extended = path.can_be_extended(configuration);
            if can_be_extended {
                stack.extend(
                    modifiers.iter().filter_map(|modifier| path.extended_by(modifier, is_useful)),
                );
            }
            if !read.accepts(path.state()) {
                continue;
            }
            if is_read_only && path.is_free(read) {
                return vec![path];
            }
            let can_follow = is_read_only || can_be_extended;
            if can_follow && !configuration.conflicts_with(path.zone.merge(read.zone), is_part) {
                found.push(path);
            }
        }
        found
    }

    fn modifiers<'b>(&self, configuration: &'b Configuration, first: usize) -> Vec<Modifier<'b>>
    where
        'a: 'b,
    {
        let completed =
            configuration.blocks.iter().enumerate().skip(first).filter_map(|(index, block)| {
                Some(Modifier {
                    write: Write::Block(index),
                    zone: block.zone,
                    expected: None,
                    bytes: block.unobserved_append()?,
                })
            });
        let pending = self
            .pending
            .modifiers()
            .filter(|(invoked, _)| !configuration.is_applied(*invoked))
            .filter_map(|(invoked, request)| {
                let (expected, bytes) = match request {
                    Action::Append { value } => (None, value),
                    Action::CompareAndSet { expected, value, .. } => (Some(expected), value),
                    _ => return None,
                };
                Some(Modifier {
                    write: Write::Pending(invoked),
                    zone: Zone::of_operation(invoked, Time::MAX),
                    expected,
                    bytes,
                })
            });
        completed.chain(pending).collect()
    }

    /// Returns the observed value and all values that `modifiers` could turn into it.
    fn source_values(&self, modifiers: &[Modifier<'_>]) -> BTreeSet<Value> {
        let mut sources = BTreeSet::new();
        let mut stack = vec![self.read.value.clone()];
        while let Some(value) = stack.pop() {
            if sources.insert(value.clone())
                && let Some(bytes) = value
            {
                stack.extend(modifiers.iter().flat_map(|modifier| modifier.inputs(&bytes)));
            }
        }
        sources
    }

    /// Returns the pending puts and deletes that write one of `values`, or all of them for `None`.
    fn pending_starts(
        &self,
        configuration: &Configuration,
        values: Option<&BTreeSet<Value>>,
    ) -> Vec<Explanation> {
        self.pending
            .overwrites(values)
            .into_iter()
            .filter(|(_, invoked)| !configuration.is_applied(*invoked))
            .map(|(value, invoked)| Explanation {
                writes: vec![Link {
                    write: Write::Pending(*invoked),
                    result: State::Is(value.clone()),
                }],
                version: 0,
                zone: Zone::of_operation(*invoked, Time::MAX),
            })
            .collect()
    }
}

/// Returns the useful versions of the blocks from index `first` on.
fn block_starts(
    configuration: &Configuration,
    first: usize,
    read: &Read,
    is_useful: impl Fn(&State) -> bool,
) -> Vec<Explanation> {
    let mut starts = Vec::new();
    for (index, block) in configuration.blocks.iter().enumerate().skip(first) {
        for (nth, version) in block.versions.iter().enumerate() {
            if read.zone.last_invocation < version.until && is_useful(&version.state) {
                starts.push(Explanation {
                    writes: vec![Link {
                        write: Write::Block(index),
                        result: version.state.clone(),
                    }],
                    version: nth,
                    zone: block.zone,
                });
            }
        }
    }
    starts
}

impl Configuration {
    /// Merges the writes of `explanation` and the operation `reader` into one block.
    pub(super) fn record(&mut self, explanation: Explanation, pending: &Pending, reader: &Reader) {
        let Reader { id, read, written } = reader;
        let now = read.zone.first_response;
        let observed = explanation.version + explanation.writes.len() - 1;
        let mut versions: Vec<Version> = Vec::new();
        let mut merged = Vec::new();
        for Link { write, result } in explanation.writes {
            match write {
                Write::Block(index) => {
                    merged.push(index);
                    let block = &mut self.blocks[index];
                    let mut taken = std::mem::take(&mut block.versions);
                    if !versions.is_empty() {
                        taken[0].state = result;
                    }
                    supersede(&mut versions, block.zone.first_response);
                    versions.append(&mut taken);
                }
                Write::Pending(invoked) => {
                    self.mark_applied(invoked);
                    supersede(&mut versions, now);
                    versions.push(Version::new(result, pending.id_of(invoked)));
                }
            }
        }
        if read.is_equal {
            versions[observed].state = State::Is(read.value.clone());
        }
        if let Some(state) = written {
            supersede(&mut versions, now);
            versions.push(Version::new(state.clone(), Some(*id)));
        } else {
            versions[observed].operations.push(*id);
        }
        merged.sort_unstable();
        for index in merged.into_iter().rev() {
            self.blocks.remove(index);
        }
        let zone = explanation.zone.merge(read.zone);
        self.insert(Block { zone, versions });
    }
}

/// Records that a version after `versions` had taken effect by `time`.
fn supersede(versions: &mut [Version], time: Time) {
    for version in versions.iter_mut().rev().take_while(|version| version.until > time) {
        version.until = time;
    }
}
