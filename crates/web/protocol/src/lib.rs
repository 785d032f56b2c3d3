//! The messages between the page and the conductor's worker.
//!
//! Both sides compare [`BUILD`] first. The `port` crate carries the messages. The page holds
//! nothing that the cluster needs: it sends actions and queries, and shows the answers.

pub mod course;
pub mod lesson;
pub mod link;
pub mod scene;
pub mod submissions;
pub mod watched;

use course::{CourseRun, CourseTest};
use serde::{Deserialize, Serialize};
use symptoms::Demo;
use types::{
    action::{Acted, Action, Misuse},
    disk::DiskImage,
    event::EventId,
    frame::{FactFrame, Frame, Happening, WhyTopic},
    id::{Incarnation, RegionId, StoreId},
    io::Stop,
    settings::{SettingError, Settings},
    time::VirtualTime,
    until::Until,
    verdict::{Invariant, Violation},
    view::{RowsView, StoreView},
};

/// The version of the messages: a hash over the sources of this crate and of `types`. The page's
/// other code can change without a new conductor.
pub const BUILD: &str = env!("RAFT_PLAYGROUND_BUILD");

/// The name of a cluster: 1 to 64 characters of `a-z`, `0-9` and `-`. Its database and its lock
/// contain the name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct ClusterName(String);

/// A text that is no valid name of a cluster.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} cannot name a cluster; use 1 to 64 of a-z, 0-9 and -")]
pub struct BadClusterName {
    /// The invalid text.
    pub text: String,
}

impl ClusterName {
    /// The name as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether the cluster goes on from a moment of another run. One worker simulates it, and the
    /// browser keeps its recording instead of disks. `early.js` decides the same.
    #[must_use]
    pub fn is_branch(&self) -> bool {
        let number = self
            .0
            .strip_prefix(BRANCH)
            .and_then(|it| it.strip_prefix('-'));
        number.is_some_and(|number| number.parse::<u32>().is_ok())
    }
}

/// How the names of branches begin: `branch-2`, `branch-3`, …
pub const BRANCH: &str = "branch";

impl TryFrom<String> for ClusterName {
    type Error = BadClusterName;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
        if (1..=64).contains(&text.len()) && text.bytes().all(fits) {
            Ok(Self(text))
        } else {
            Err(BadClusterName { text })
        }
    }
}

impl From<ClusterName> for String {
    fn from(name: ClusterName) -> Self {
        name.0
    }
}

/// The name under which the page opens a cluster that has none yet. The conductor gives it the
/// first free name `cluster-2`, `cluster-3`, …
pub const NEW_CLUSTER: &str = "new";

/// The id of a question. The page chooses it to recognise the answer.
pub type AskId = u32;

/// A message from the page to the conductor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToConductor {
    /// The first message: opens a cluster, or creates it.
    Open {
        /// The page's [`BUILD`].
        build: String,
        /// The name of the cluster.
        cluster: ClusterName,
        /// The settings of the cluster if it does not exist yet.
        settings: Settings,
        /// Whether to take the cluster over from another tab.
        take_over: bool,
        /// Whether virtual time stands from the start. A [`Run::Pause`] could come too late.
        is_paused: bool,
        /// A recording, or the bytes of a link. The cluster goes on with that run, from its last
        /// moment, and so does a renewed one. Its stores run in the conductor's worker.
        /// [`FromConductor::Scripted`] tells when that moment is reached.
        recording: Option<Vec<u8>>,
    },
    /// Carries out an action on the cluster.
    Act {
        /// Returned in [`FromConductor::Acted`].
        ask: AskId,
        /// The action to carry out.
        action: Action,
    },
    /// Changes how virtual time passes.
    Run(Run),
    /// Reads something. This never changes the cluster, and works while virtual time is paused.
    Query {
        /// Returned in [`FromConductor::Answer`].
        ask: AskId,
        /// What to read.
        query: Query,
    },
    /// Frames show this region from now on. If it does not exist, they show the first region.
    Show(RegionId),
    /// The page has processed a frame, and the conductor may send the next one.
    Credit,
    /// Wipes every disk and starts a new cluster with the same name.
    Renew {
        /// The settings of the new cluster.
        settings: Settings,
        /// As in [`ToConductor::Open`].
        is_paused: bool,
    },
    /// Gives the replay worker a job. It uses only the recording of this cluster and its own
    /// memory. The live run continues meanwhile.
    Replay {
        /// Returned in [`FromConductor::Replay`].
        ask: AskId,
        /// The job to do.
        job: ReplayJob,
    },
    /// Ends the replay worker and loses its jobs. The next job starts a new one.
    EndReplay,
    /// Gives the replay worker another run. Its jobs are about that run until
    /// [`ToConductor::EndWatch`]. The answer has frames from the run's whole length.
    Watch {
        /// Returned in [`FromConductor::Replay`].
        ask: AskId,
        /// The run to open.
        run: OtherRun,
    },
    /// The replay worker's jobs are about this cluster again.
    EndWatch,
    /// Deletes another cluster from this browser, unless it is open. Answered by
    /// [`FromConductor::StorageFull`].
    Delete(ClusterName),
    /// A fault for tests; only with `?hooks=1`.
    Hook(Hook),
    /// Whether the page is visible. A hidden page gets few frames.
    Seen(bool),
    /// Carries out the lines of a scenario as fast as possible, and pauses virtual time. Only for
    /// simulated clusters.
    Script {
        /// What leads to the moment that the scenario is about.
        lines: Vec<String>,
        /// What follows that moment.
        sequel: Vec<String>,
        /// For errors: see [`Scene::line_numbers`](scene::Scene::line_numbers).
        line_numbers: Vec<u32>,
        /// Where virtual time pauses; absent for the end of `lines`. What is left is carried out
        /// while virtual time passes. An action of the reader ends it.
        at: Option<VirtualTime>,
    },
}

/// The ids of the prepared runs, in the order in which the page lists them.
pub const SCENES: [&str; 9] = [
    "election",
    "split-vote",
    "minority",
    "longest-log",
    "figure-7",
    "figure-8",
    "joint",
    "snapshot",
    "region-split",
];

/// A run other than that of this cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OtherRun {
    /// A recording from a file ([`Query::Recording`]) or from a link.
    Recording(Vec<u8>),
    /// One of [`SCENES`].
    Scene(String),
    /// The text of a scenario's file.
    Scenario(String),
    /// A run of the user's own servers. A worker of its own shows it, not the conductor.
    Trace {
        /// Its trace.
        lines: Vec<u8>,
        /// The moment that it is about.
        at: VirtualTime,
        /// The server that did something then.
        server: Option<StoreId>,
        /// The index of the entry that it is about; 0 for none.
        entry: u64,
        /// Which run of which test it is: the place of the test, and the number of the schedule.
        /// Without it, nobody can act on the servers.
        schedule: Option<(u16, u32)>,
    },
    /// The user's own servers, driven by hand. No test uses them.
    Servers {
        /// How many; 1 to 9.
        servers: u32,
        /// How long a message travels at most, in microseconds.
        delay_us: u32,
        /// Decides all chance.
        seed: u32,
    },
    /// The demonstration of an injected bug, or the same run with the correct rules.
    Bug {
        /// The steps.
        demo: Box<Demo>,
        /// Whether the bug is injected.
        has_bug: bool,
    },
    /// A course test, with its bug or with the correct rules.
    Test {
        /// The test.
        test: Box<CourseTest>,
        /// Whether its bug is injected.
        has_bug: bool,
    },
}

/// A job of the replay worker. It uses the recording of the cluster since its start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplayJob {
    /// Replays a segment up to an event, and returns a frame and the hashes of that moment.
    Replay(ReplayMoment),
    /// Replays what is new in the recording, so that its moments are known when the user asks for
    /// them. The conductor gives itself this job.
    Follow,
    /// Goes to a moment and returns a frame of it.
    Go {
        /// Which moment.
        to: Goal,
        /// The region to show, if it existed at that moment.
        region: RegionId,
    },
    /// Saves a moment as another cluster with real disks: the present, or that of the last frame.
    /// Its stores start as after a power failure: they have their disks, but messages in flight are
    /// lost.
    OnRealDisks {
        /// How the name of the new cluster begins. The first free number follows.
        stem: ClusterName,
        /// Its settings.
        settings: Box<Settings>,
        /// Whether it continues from the present.
        is_live: bool,
    },
    /// Saves the run up to the moment of the last frame as a [branch](ClusterName::is_branch).
    Branch {
        /// What is done there first.
        actions: Vec<Action>,
    },
    /// Makes a link to a moment: the present, or that of the last frame.
    Share {
        /// Whether the question is about the present.
        is_live: bool,
    },
    /// Writes the run as a scenario: up to the present, or up to the moment of the last frame.
    Write {
        /// Whether the question is about the present.
        is_live: bool,
    },
    /// Returns frames from the whole length of the recording.
    Film,
    /// Carries out one of [`SCENES`], and returns frames from its whole length.
    Scene(String),
    /// Carries out the scenario of this file, and returns frames from its whole length.
    Scenario(String),
    /// Carries out [`OtherRun::Bug`], and returns frames from the whole length of that run.
    Bug {
        /// The steps.
        demo: Box<Demo>,
        /// Whether the bug is injected.
        has_bug: bool,
    },
    /// Carries out [`OtherRun::Bug`] with the bug and with the correct rules, and compares the
    /// runs. The moment of the last frame stays.
    Compare {
        /// The steps.
        demo: Box<Demo>,
    },
    /// Searches for another schedule on which an injected bug violates the same invariant, and
    /// returns frames from the whole length of that run.
    OtherSchedule {
        /// The demonstration that is shown.
        demo: Box<Demo>,
        /// What it violates.
        invariant: Invariant,
    },
    /// Carries out [`OtherRun::Test`], and returns frames from the whole length of that run.
    Test {
        /// The test.
        test: Box<CourseTest>,
        /// Whether its bug is injected.
        has_bug: bool,
    },
    /// Answers a query about the moment to which [`ReplayJob::Go`] went last.
    Look(Query),
    /// Explains why something in a region is as it is: now, or at the moment of the last frame.
    Why {
        /// What the question is about.
        topic: WhyTopic,
        /// The region in question.
        region: RegionId,
        /// Whether the question is about the present.
        is_live: bool,
    },
}

/// A position in a recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Goal {
    /// This instant, after all of its events.
    Time(VirtualTime),
    /// The same, but a message that takes no time is shown on its way first. Only for runs of the
    /// user's own servers; elsewhere it is the same as [`Goal::Time`].
    Toward(VirtualTime),
    /// The instant at which this server did something, right after it.
    AfterStep(VirtualTime, StoreId),
    /// The end of the round that contains this event.
    Event(EventId),
    /// Exactly the moment of an earlier frame, with the user's actions up to it.
    Moment(ReplayMoment),
    /// One round back.
    Back,
    /// One round forward.
    Forward,
    /// The last moment before this one at which something happened, or the next one.
    Search {
        /// What happened.
        until: Until,
        /// Whether it is the next one.
        is_later: bool,
    },
}

/// A moment of a recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplayMoment {
    /// The event. If its round has later events, the last of them counts.
    pub event: EventId,
    /// The virtual time, if it continued after the event. It is never before the event.
    pub now: Option<VirtualTime>,
}

/// The result of a replay job.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplayResult {
    /// For [`ReplayJob::Replay`]: the hashes that a live cluster has there.
    pub hashes: Option<Hashes>,
    /// The frame of the moment; absent if the job asked for none. [`ReplayJob::Scene`] and
    /// [`ReplayJob::Scenario`] return the moment that the scene is about.
    pub frame: Option<Box<Frame>>,
    /// For [`ReplayJob::Bug`] and [`ReplayJob::Test`]: the first invariant violation.
    pub violation: Option<Box<Violation>>,
    /// For [`ReplayJob::OtherSchedule`]: the demonstration that was found.
    pub demo: Option<Box<Demo>>,
    /// For [`ReplayJob::Test`]: how it went.
    pub test: Option<Box<CourseRun>>,
    /// For [`ReplayJob::OnRealDisks`] and [`ReplayJob::Branch`]: the name of the new cluster.
    pub cluster: Option<Box<ClusterName>>,
    /// For [`ReplayJob::Share`]: the bytes for [`ToConductor::Watch`]. For [`ReplayJob::Write`]:
    /// the text of the file.
    pub link: Vec<u8>,
    /// For [`ReplayJob::Film`]: the frames, oldest first.
    pub film: Vec<Frame>,
    /// For [`ReplayJob::Why`]: the reasons. For [`ReplayJob::Film`]: the actions of users. Oldest
    /// first.
    pub happenings: Vec<Happening>,
    /// For [`ReplayJob::Look`]: the answer.
    pub answer: Option<Result<Answer, QueryError>>,
    /// For [`ReplayJob::Compare`]: the two runs.
    pub compared: Option<Box<Compared>>,
}

/// A run with an injected bug beside the same run with the correct rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compared {
    /// Frames of the run with the bug, and of the run without it, oldest first.
    pub films: [Vec<Frame>; 2],
    /// Where the runs begin to differ; absent if they do not.
    pub difference: Option<Difference>,
}

/// The first difference of two runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// When it happened.
    pub at: VirtualTime,
    /// What happened then in each run; absent if nothing did.
    pub facts: [Option<FactFrame>; 2],
}

/// Why a replay job failed. The live run is not affected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ReplayError {
    /// The recording cannot be read.
    #[error("the recording cannot be read: {reason}")]
    Recording {
        /// The reason.
        reason: String,
    },
    /// A scenario or another prepared run cannot be carried out.
    #[error("{reason}")]
    Prepared {
        /// The reason.
        reason: String,
    },
    /// The replay did not give the recorded result.
    #[error("the recording does not come out again: {reason}")]
    Diverged {
        /// Where it differs, and how.
        reason: String,
    },
    /// The recording has no such event.
    #[error("the recording has no event {event}")]
    NoSuchEvent {
        /// The missing event.
        event: EventId,
    },
    /// What [`Goal::Search`] looks for did not happen there.
    #[error("the recording has no such moment")]
    NotFound {
        /// What was looked for.
        until: Until,
        /// Whether it was looked for after the shown moment.
        is_later: bool,
    },
    /// The moment cannot be saved as another cluster.
    #[error("it cannot be saved: {reason}")]
    Unsaved {
        /// The browser's error.
        reason: String,
    },
    /// No other schedule was found on which the same invariant is violated.
    #[error("no other schedule was found")]
    NoSchedule,
    /// The replay worker was ended, could not start, or panicked.
    #[error("the replay worker ended: {reason}")]
    Ended {
        /// The reason.
        reason: String,
    },
}

/// How virtual time passes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Run {
    /// Start virtual time.
    Play,
    /// Pause it at the end of the round.
    Pause,
    /// Deliver exactly one event.
    Step,
    /// Set the speed, in thousandths of real time: 10 to 10,000, or to 1,000,000 if the cluster is
    /// simulated.
    Speed(u32),
    /// Start virtual time, and pause it when this happens.
    Until(Until),
}

/// Something that the page wants to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Query {
    /// A store's whole state. There is no answer while the store is down or late.
    Store(StoreId),
    /// The rows on a store's disk, also while the store is down.
    Rows(StoreId),
    /// The state hash of every running store and of the conductor.
    Hashes,
    /// The recording of the cluster since its start, as a file.
    Recording,
    /// All disks, as a file for `cargo xtask check-disk`.
    Disks,
}

/// The answer to a [`Query`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// For [`Query::Store`].
    Store(Box<StoreView>),
    /// For [`Query::Rows`].
    Rows(RowsView),
    /// For [`Query::Hashes`].
    Hashes(Hashes),
    /// For [`Query::Recording`].
    Recording(Vec<u8>),
    /// For [`Query::Disks`]: the rows of every store.
    Disks(Vec<(StoreId, DiskImage)>),
}

/// Hashes at one moment. A replay gives the same ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hashes {
    /// The last event before the hashes.
    pub event: EventId,
    /// The virtual time of the hashes.
    pub now: VirtualTime,
    /// The hash of the run so far.
    pub run: u64,
    /// The hash of the conductor: queue, network, clients and random number generator.
    pub conductor: u64,
    /// The hash of each running store's memory.
    pub stores: Vec<StoreHash>,
}

/// One store's hash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreHash {
    /// The store.
    pub store: StoreId,
    /// The store's incarnation, which grows at each start.
    pub incarnation: Incarnation,
    /// The hash of its memory.
    pub state: u64,
}

/// Why a [`Query`] has no answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum QueryError {
    /// There is no such store.
    #[error("there is no {store}")]
    NoSuchStore {
        /// The store in question.
        store: StoreId,
    },
    /// The store is down, starting or late.
    #[error("{store} does not answer now")]
    Silent {
        /// The missing store.
        store: StoreId,
    },
    /// The disk cannot be read.
    #[error("the disk cannot be read: {reason}")]
    Disk {
        /// The browser's error.
        reason: String,
    },
}

/// Faults for tests, which imitate what browsers do to workers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Hook {
    /// Keeps a store's worker busy, like an endless computation.
    BusyLoop {
        /// The store in question.
        store: StoreId,
        /// For how long, in real milliseconds.
        ms: u32,
        /// Whether to write a marker row (`meta`, key `hook`) right after it.
        then_write: bool,
    },
    /// Makes a store's worker panic.
    PanicStore {
        /// The store in question.
        store: StoreId,
    },
    /// Keeps the replay worker busy, like a long job.
    BusyReplay {
        /// For how long, in real milliseconds.
        ms: u32,
    },
    /// Makes the replay worker panic.
    PanicReplay,
    /// Makes the conductor panic.
    PanicConductor,
}

/// Where the disks are stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DiskKind {
    /// In IndexedDB.
    IndexedDb,
    /// In memory, because IndexedDB or Web Locks are missing or refused, or the browser's storage
    /// is full. The saved disks of the cluster are unchanged then, and those in memory are copies.
    Memory {
        /// The browser's error.
        reason: String,
    },
    /// In memory, because the whole cluster is simulated in one worker.
    Simulated,
}

/// What uses the page's storage in this browser.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorageUse {
    /// How many bytes are used in all; absent if the browser does not say.
    pub bytes: Option<u64>,
    /// The other clusters that could be deleted.
    pub others: Vec<ClusterName>,
}

/// A message from the conductor to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromConductor {
    /// The worker runs. This is always its first message.
    Hello {
        /// The conductor's [`BUILD`].
        build: String,
    },
    /// The cluster is open, and frames follow.
    Opened {
        /// Its name. It differs from the requested one only for [`NEW_CLUSTER`].
        cluster: ClusterName,
        /// Whether it existed before.
        resumed: bool,
        /// Where its disks are stored.
        disks: DiskKind,
    },
    /// The browser's storage is full, and this uses it. Absent as soon as there is space again.
    StorageFull(Option<StorageUse>),
    /// The cluster is open in another tab. `Open` with `take_over` takes it over.
    OpenElsewhere,
    /// Another tab took the cluster over. The stores here have ended, and this worker does nothing
    /// more.
    TakenOver,
    /// The page and the conductor are different builds, so the page should reload.
    WrongBuild {
        /// The conductor's [`BUILD`].
        build: String,
    },
    /// The state to show.
    Frame(Box<Frame>),
    /// The result of an action.
    Acted {
        /// The id from [`ToConductor::Act`].
        ask: AskId,
        /// The result, or why the action was impossible.
        result: Result<Acted, Misuse>,
    },
    /// The answer to a query.
    Answer {
        /// The id from [`ToConductor::Query`].
        ask: AskId,
        /// The answer, or why there is none.
        result: Result<Answer, QueryError>,
    },
    /// The result of a replay job.
    Replay {
        /// The id from [`ToConductor::Replay`] or [`ToConductor::Watch`].
        ask: AskId,
        /// The result, or why the job failed.
        result: Result<ReplayResult, ReplayError>,
    },
    /// How far the replay worker is with its present job, in virtual time.
    ReplayAt(VirtualTime),
    /// An invariant was violated. Virtual time is paused since the end of that round.
    Violated(Box<Violation>),
    /// The cluster is in its situation and virtual time is paused, or why that is impossible. Says
    /// whether it is past the end of `lines` in [`ToConductor::Script`]. It comes once more if the
    /// cluster gets there later.
    Scripted(Result<bool, String>),
    /// Something that the user should know.
    Notice(Notice),
    /// The conductor panicked because of a bug in our code. It sends nothing more. The disks are
    /// intact, and a new conductor can open the cluster.
    Fatal {
        /// The message of the panic.
        message: String,
    },
}

/// Something that the user should know.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Notice {
    /// The cluster could not be opened.
    CannotOpen(OpenError),
    /// A store's disk refused a write. The store tries again.
    DiskRefused {
        /// The store in question.
        store: StoreId,
        /// The browser's error.
        reason: String,
    },
    /// The cluster cannot be saved, although its stores still run. The conductor tries again.
    Unsaved {
        /// The browser's error.
        reason: String,
    },
    /// A store stopped itself.
    StoreStopped {
        /// The store in question.
        store: StoreId,
        /// Why it stopped.
        stop: Stop,
    },
    /// A message from the page could not be read.
    Refused {
        /// The reason.
        reason: String,
    },
}

/// Why a cluster could not be opened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum OpenError {
    /// The settings are invalid.
    #[error(transparent)]
    Settings(#[from] SettingError),
    /// A newer version saved the cluster, so this page is old.
    #[error("the cluster was saved by a newer version: {reason}")]
    Newer {
        /// What was found.
        reason: String,
    },
    /// An older version saved the cluster, and the page was updated since.
    #[error("the cluster was saved by an older version: {reason}")]
    Older {
        /// What was found.
        reason: String,
    },
    /// The saved cluster cannot be read.
    #[error("the saved cluster cannot be read: {reason}")]
    Corrupt {
        /// What is wrong with it.
        reason: String,
    },
    /// The browser refused.
    #[error("the browser refused: {reason}")]
    Browser {
        /// The browser's error.
        reason: String,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_name_is_safe_in_a_database_name_and_in_a_url() {
        for good in ["default", "lecture-7"] {
            assert!(ClusterName::try_from(good.to_owned()).is_ok(), "{good}");
        }
        for bad in ["", "A", "a/b", "a b", &"x".repeat(65)] {
            assert!(ClusterName::try_from(bad.to_owned()).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_hostile_message_with_a_bad_cluster_name_does_not_decode() {
        let good = types::codec::encode(&"default".to_owned());
        assert!(types::codec::decode::<ClusterName>(&good).is_ok());
        let bad = types::codec::encode(&"../x".to_owned());
        assert!(types::codec::decode::<ClusterName>(&bad).is_err());
    }
}
