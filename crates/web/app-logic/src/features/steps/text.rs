//! What the page says about a step. The values come from the step; only the sentences are fixed.

use frames::{
    EntrySummary, MessageDetail, OperationState,
    steps::{CrashLoss, SentMessage, Step, StepKind, WritePurpose},
};
use types::{
    admin::AdminState,
    id::PeerId,
    raft::{LogPosition, MessageKind},
    store::{Region, ReplyError},
    view::{ReadyReport, RegionChange},
};

use super::course::is_transfer;
use crate::{
    features::{inspector::ChangedRow, logs::labels},
    text::{
        Arg, Message,
        admin::describe_error,
        format::{format_range, format_size, join_stores},
        variants,
    },
};

/// What the page shows of the current step, apart from its title.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StepDetails {
    /// Why the step matters.
    pub note: Option<Message>,
    /// Names from the code, with their values.
    pub fields: Vec<(&'static str, Arg)>,
    pub rows: Vec<ChangedRow>,
    /// The number of changed rows that are not listed.
    pub omitted_rows: usize,
    /// For a crash or a restart.
    pub contents: Option<StoreContents>,
}

/// A store's memory and disk, of which a crash empties the first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreContents {
    /// The values that a crash has erased from memory, or `None` for a restart.
    pub lost: Option<Vec<(&'static str, Arg)>>,
    pub disk: Vec<ChangedRow>,
}

impl StoreContents {
    pub(super) fn of(step: &Step) -> Option<Self> {
        let (lost, rows) = match &step.kind {
            StepKind::Crashed(loss) => (Some(memory_fields(loss)), &loss.saved),
            StepKind::Started(rows) => (None, rows),
            _ => return None,
        };
        Some(Self { lost, disk: rows.iter().map(ChangedRow::unchanged).collect() })
    }
}

/// What happens in the step, without a period.
pub(crate) fn title(step: &Step) -> Message {
    let actor: Arg = match step.store {
        Some(store) => store.to_string().into(),
        None => Message::new("steps-scheduler").into(),
    };
    let say = |key| Message::new(key).with("store", actor.clone());
    let about_entry = |key, at: &LogPosition| say(key).with("index", at.index.get());
    match &step.kind {
        StepKind::Requested(action) => {
            Message::new("steps-requested").with("what", variants::describe_action(action))
        }
        StepKind::Accepted => say("steps-accepted"),
        StepKind::AskedForIds => say("steps-asked-for-ids"),
        StepKind::Proposed { at, has_callback: true, .. } => {
            about_entry("steps-proposed-callback", at)
        }
        StepKind::Proposed { at, .. } => about_entry("steps-proposed", at),
        StepKind::Appended { at } => about_entry("steps-appended", at),
        StepKind::Ready(ready) => say(ready_keys(ready).0),
        StepKind::Sent { messages, .. } => {
            let mut receivers: Vec<_> = messages.iter().map(|message| message.to).collect();
            receivers.dedup();
            say(sent_keys(messages).0).with("to", join_stores(&receivers, ", "))
        }
        StepKind::Write(batch) => say(write_keys(batch.purpose).0),
        StepKind::Durable { .. } => say("steps-durable"),
        StepKind::Acknowledged { by, .. } => say("steps-acknowledged").with("by", by.to_string()),
        StepKind::Committed { at, quorum } if quorum.is_empty() => about_entry("steps-learned", at),
        StepKind::Committed { at, .. } => about_entry("steps-committed", at),
        StepKind::Applied { at } => about_entry("steps-applied", at),
        StepKind::Overwritten { at } => about_entry("steps-overwritten", at),
        StepKind::ReadConfirmed { .. } => say("steps-read-confirmed"),
        StepKind::Responded(Ok(_)) => say("steps-responded"),
        StepKind::Responded(Err(error)) => {
            say("steps-rejected").with("reason", variants::describe_reply_error(error))
        }
        StepKind::SnapshotGenerated { to, .. } => say("steps-generated").with("to", to.to_string()),
        StepKind::Compacted { to } => about_entry("steps-compacted", to),
        StepKind::RegionChanged { region, by } => {
            say(region_keys(*by).0).with("region", region.id.to_string())
        }
        StepKind::PeerCreated { region } => say("steps-created").with("region", region.to_string()),
        StepKind::PeerDestroyed { region } => {
            say("steps-destroyed").with("region", region.to_string())
        }
        StepKind::Elected { region, term } => {
            say("steps-elected").with("region", region.to_string()).with("term", term.get())
        }
        StepKind::Crashed(_) => say("steps-crashed"),
        StepKind::Started(_) => say("steps-started"),
        StepKind::OperationEnded(state) => Message::new(match state {
            OperationState::Open => "steps-client-waiting",
            OperationState::Done { .. } => "steps-client-done",
            OperationState::Failed { .. } => "steps-client-failed",
            OperationState::Unknown { .. } => "steps-client-unknown",
            OperationState::NeverSent { .. } => "steps-client-gave-up",
        }),
        StepKind::RequestEnded(state) => Message::new(match state {
            AdminState::Pending => "steps-request-pending",
            AdminState::Done => "steps-request-done",
            AdminState::Failed(error) if error.may_take_effect() => "steps-request-unconfirmed",
            AdminState::Failed(_) => "steps-request-failed",
        }),
    }
}

pub(crate) fn describe_step(step: &Step) -> StepDetails {
    let mut details = StepDetails {
        note: note(&step.kind),
        fields: fields(&step.kind),
        contents: StoreContents::of(step),
        ..StepDetails::default()
    };
    if let StepKind::Write(batch) = &step.kind {
        details.rows = batch.rows.iter().filter_map(ChangedRow::from_change).collect();
        details.omitted_rows = batch.omitted;
    }
    details
}

/// Why the step matters.
pub(super) fn note(kind: &StepKind) -> Option<Message> {
    Some(Message::new(match kind {
        StepKind::Requested(_) | StepKind::Accepted | StepKind::Elected { .. } => return None,
        StepKind::AskedForIds => "steps-asked-for-ids-note",
        StepKind::Proposed { has_callback: true, .. } => "steps-proposed-callback-note",
        StepKind::Proposed { command: Some(EntrySummary::NoOp), .. } => "steps-proposed-no-op-note",
        StepKind::Proposed { .. } => "steps-proposed-note",
        StepKind::Appended { .. } => "steps-appended-note",
        StepKind::Ready(ready) => ready_keys(ready).1,
        StepKind::Sent { messages, waited_for_disk } => match sent_keys(messages) {
            (_, Some(note)) => note,
            _ if *waited_for_disk => "steps-sent-waited-note",
            _ => return None,
        },
        StepKind::Write(batch) => write_keys(batch.purpose).1,
        StepKind::Durable { purpose: WritePurpose::Log } => "steps-durable-log-note",
        StepKind::Durable { .. } => "steps-durable-note",
        StepKind::Acknowledged { .. } => "steps-acknowledged-note",
        StepKind::Committed { quorum, .. } if quorum.is_empty() => "steps-learned-note",
        StepKind::Committed { .. } => "steps-committed-note",
        StepKind::Applied { .. } => "steps-applied-note",
        StepKind::Overwritten { .. } => "steps-overwritten-note",
        StepKind::ReadConfirmed { .. } => "steps-read-confirmed-note",
        StepKind::Responded(Err(ReplyError::StaleCommand { .. })) => "steps-stale-note",
        StepKind::Responded(Err(ReplyError::EpochNotMatch { .. })) => "steps-epoch-note",
        StepKind::Responded(_) => return None,
        StepKind::SnapshotGenerated { .. } => "steps-generated-note",
        StepKind::Compacted { .. } => "steps-compacted-note",
        StepKind::RegionChanged { by, .. } => region_keys(*by).1,
        StepKind::PeerCreated { .. } => "steps-created-note",
        StepKind::PeerDestroyed { .. } => "steps-destroyed-note",
        StepKind::Crashed(loss) if loss.was_writing => "steps-crashed-writing-note",
        StepKind::Crashed(_) => "steps-crashed-note",
        StepKind::Started(_) => "steps-started-note",
        StepKind::OperationEnded(OperationState::Failed { error, .. }) => {
            let reason = variants::describe_reply_error(error);
            return Some(Message::new("caption-write-error").with("reason", reason));
        }
        StepKind::OperationEnded(OperationState::Unknown { .. }) => "steps-client-unknown-note",
        StepKind::RequestEnded(AdminState::Failed(error)) => return Some(describe_error(*error)),
        StepKind::OperationEnded(_) | StepKind::RequestEnded(_) => return None,
    }))
}

/// The keys of the title and the note.
fn ready_keys(ready: &ReadyReport) -> (&'static str, &'static str) {
    if ready.snapshot.is_some() {
        ("steps-ready-snapshot", "steps-ready-snapshot-note")
    } else if ready.entries.is_empty() {
        ("steps-ready-apply", "steps-ready-apply-note")
    } else if ready.committed.is_empty() {
        ("steps-ready-save", "steps-ready-note")
    } else {
        ("steps-ready-both", "steps-ready-note")
    }
}

fn sent_keys(messages: &[SentMessage]) -> (&'static str, Option<&'static str>) {
    let has = |kind| messages.iter().any(|message| message.kind == kind);
    if has(MessageKind::Append) {
        ("steps-sent-entries", Some("steps-sent-entries-note"))
    } else if has(MessageKind::ChunkRequest) {
        ("steps-sent-request", Some("steps-sent-request-note"))
    } else if messages.iter().any(is_transfer) {
        ("steps-sent-chunk", None)
    } else {
        ("steps-sent-response", None)
    }
}

const fn write_keys(purpose: WritePurpose) -> (&'static str, &'static str) {
    match purpose {
        WritePurpose::Log => ("steps-write-log", "steps-write-log-note"),
        WritePurpose::Vote => ("steps-write-vote", "steps-write-vote-note"),
        WritePurpose::Apply => ("steps-write-apply", "steps-write-apply-note"),
        WritePurpose::Compaction => ("steps-write-compaction", "steps-write-compaction-note"),
        WritePurpose::Region => ("steps-write-region", "steps-write-region-note"),
        WritePurpose::Destroy => ("steps-write-destroy", "steps-write-destroy-note"),
        WritePurpose::Chunks => ("steps-write-chunks", "steps-write-chunks-note"),
        WritePurpose::Clear => ("steps-write-clear", "steps-write-clear-note"),
        WritePurpose::Install => ("steps-write-install", "steps-write-install-note"),
    }
}

const fn region_keys(by: RegionChange) -> (&'static str, &'static str) {
    match by {
        RegionChange::Split => ("steps-region-split", "steps-region-split-note"),
        RegionChange::Membership => ("steps-region-members", "steps-region-members-note"),
        RegionChange::Snapshot => ("steps-region-snapshot", "steps-region-snapshot-note"),
        RegionChange::PrepareMerge => ("steps-region-frozen", "steps-region-epoch-note"),
        RegionChange::CommitMerge => ("steps-region-merged", "steps-region-epoch-note"),
        RegionChange::RollbackMerge => ("steps-region-unfrozen", "steps-region-epoch-note"),
        RegionChange::Recovery => ("steps-region-recovered", "steps-region-epoch-note"),
    }
}

fn fields(kind: &StepKind) -> Vec<(&'static str, Arg)> {
    match kind {
        StepKind::Proposed { at, command, .. } => {
            let position = [("index", at.index.get().into()), ("term", at.term.get().into())];
            let command = command.as_ref().map(|command| ("data", labels::full(command)));
            position.into_iter().chain(command).collect()
        }
        StepKind::Ready(ready) => ready_fields(ready),
        StepKind::Sent { messages, .. } => {
            messages.iter().map(|message| ("message", describe_message(message))).collect()
        }
        StepKind::Acknowledged { index, .. } => vec![("match", index.get().into())],
        StepKind::Committed { quorum, .. } if !quorum.is_empty() => {
            vec![("quorum", join_stores(quorum, ", ").into())]
        }
        StepKind::ReadConfirmed { index } => vec![("read_index", index.get().into())],
        StepKind::SnapshotGenerated { last, chunks, bytes, .. } => vec![
            ("metadata.index", last.index.get().into()),
            ("metadata.term", last.term.get().into()),
            ("size", format_size(*bytes).into()),
            ("chunks", u64::from(*chunks).into()),
        ],
        StepKind::RegionChanged { region, .. } => region_fields(region),

        _ => Vec::new(),
    }
}

fn ready_fields(ready: &ReadyReport) -> Vec<(&'static str, Arg)> {
    let hard_state = ready.hard_state.map(|state| {
        let vote = state.vote.map_or(0, PeerId::get);
        let text = format!("term {}, vote {vote}, commit {}", state.term.get(), state.commit);
        ("hard_state", text.into())
    });
    let snapshot = ready.snapshot.map(|last| ("snapshot", format!("≤ {}", last.index).into()));
    let lists = [
        ("entries", index_range(&ready.entries)),
        ("committed", index_range(&ready.committed)),
        ("messages", count_messages(&ready.messages)),
        ("messages_after_persist", count_messages(&ready.messages_after_persist)),
    ];
    hard_state.into_iter().chain(snapshot).chain(lists).collect()
}

fn index_range(entries: &[LogPosition]) -> Arg {
    match entries {
        [] => "[]".into(),
        [only] => format!("[{}]", only.index).into(),
        [first, .., last] => format!("[{}…{}]", first.index, last.index).into(),
    }
}

fn count_messages(kinds: &[MessageKind]) -> Arg {
    let groups: Vec<String> = kinds
        .chunk_by(PartialEq::eq)
        .map(|group| match group {
            [only] => format!("{only:?}"),
            _ => format!("{} × {:?}", group.len(), group[0]),
        })
        .collect();
    format!("[{}]", groups.join(", ")).into()
}

fn describe_message(SentMessage { to, kind, detail }: &SentMessage) -> Arg {
    let detail = match detail {
        MessageDetail::Entries(first, last) if first == last => format!(" [{first}]"),
        MessageDetail::Entries(first, last) => format!(" [{first}…{last}]"),
        MessageDetail::Matched(index) => format!(" match {index}"),
        MessageDetail::Chunk(nth) => format!(" {nth}"),
        _ => String::new(),
    };
    format!("{kind:?}{detail} → {to}").into()
}

fn region_fields(region: &Region) -> Vec<(&'static str, Arg)> {
    let stores: Vec<_> = region.peers.iter().map(|peer| peer.store).collect();
    vec![
        ("range", format_range(region).into()),
        ("conf_ver", region.epoch.conf_ver.into()),
        ("version", region.epoch.version.into()),
        ("peers", join_stores(&stores, ", ").into()),
    ]
}

fn memory_fields(loss: &CrashLoss) -> Vec<(&'static str, Arg)> {
    let Some(memory) = loss.memory else {
        return Vec::new();
    };
    vec![
        ("role", Message::new(variants::role_key(memory.role)).into()),
        ("last_index", memory.last.get().into()),
        ("commit", memory.commit.get().into()),
        ("applied", memory.applied.get().into()),
        ("callbacks", memory.callbacks.into()),
    ]
}
