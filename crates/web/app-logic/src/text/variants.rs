//! Identifiers and localized text for enum variants. Every match is exhaustive, so that a new
//! variant without a text fails to compile.

use frames::{
    Held, HoldReason, OperationState, PendingIo, ProcessStatus,
    action::{Action, MessageAction, Misuse},
};
use protocol::{DiskKind, Notice, OpenError, QueryError};
use types::{
    event::OutputId,
    id::{RegionId, StoreId},
    io::Stop,
    raft::{EntryKind, MessageKind, Preset, Role},
    replica_read::NotReady,
    settings::{ElectionWarning, SettingError},
    store::{BusyReason, Change, Command, ReplyError},
    view::{CrashMoment, SnapshotState},
};

use crate::text::{
    Arg, Message, admin,
    format::{Way, column_family_prefix, display_bounds, display_bytes, display_key, join_stores},
    injected_bugs, settings,
};

/// The part of a locale key after its first hyphen.
#[must_use]
pub fn strip_key_prefix(key: &'static str) -> &'static str {
    key.split_once('-').map_or(key, |(_, name)| name)
}

/// The untranslated identifier of a role.
#[must_use]
pub fn role_name(role: Role) -> &'static str {
    strip_key_prefix(role_key(role))
}

/// The locale key of a role.
#[must_use]
pub const fn role_key(role: Role) -> &'static str {
    match role {
        Role::Follower => "role-follower",
        Role::PreCandidate => "role-pre-candidate",
        Role::Candidate => "role-candidate",
        Role::Leader => "role-leader",
    }
}

/// The untranslated identifier of a store's process state.
#[must_use]
pub fn process_state_name(status: &ProcessStatus) -> &'static str {
    strip_key_prefix(process_state_key(status))
}

/// The locale key of a store's process state.
#[must_use]
pub const fn process_state_key(status: &ProcessStatus) -> &'static str {
    match status {
        ProcessStatus::Starting => "process-starting",
        ProcessStatus::Up => "process-up",
        ProcessStatus::Late => "process-late",
        ProcessStatus::Paused => "process-paused",
        ProcessStatus::Crashed => "process-crashed",
        ProcessStatus::Stopped(_) => "process-stopped",
    }
}

/// The locale key of a kind of message.
#[must_use]
pub const fn message_key(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::PreVote => "message-pre-vote",
        MessageKind::PreVoteResponse => "message-pre-vote-response",
        MessageKind::RequestVote => "message-request-vote",
        MessageKind::RequestVoteResponse => "message-request-vote-response",
        MessageKind::Append => "message-append",
        MessageKind::AppendResponse => "message-append-response",
        MessageKind::Heartbeat => "message-heartbeat",
        MessageKind::HeartbeatResponse => "message-heartbeat-response",
        MessageKind::Snapshot => "message-snapshot",
        MessageKind::TimeoutNow => "message-timeout-now",
        MessageKind::TransferLeader => "message-transfer-leader",
        MessageKind::ReadIndex => "message-read-index",
        MessageKind::ReadIndexResponse => "message-read-index-response",
        MessageKind::Tombstone => "message-tombstone",
        MessageKind::ChunkRequest => "message-chunk-request",
        MessageKind::Chunk => "message-chunk",
        MessageKind::ChunkRefused => "message-chunk-refused",
        MessageKind::HibernateRequest => "message-hibernate-request",
        MessageKind::HibernateResponse => "message-hibernate-response",
        MessageKind::WakeUp => "message-wake-up",
        MessageKind::Merge => "message-merge",
    }
}

/// The untranslated identifier of a peer's snapshot state.
#[must_use]
pub fn snapshot_state_name(state: SnapshotState) -> &'static str {
    strip_key_prefix(snapshot_state_key(state))
}

/// The locale key of a peer's snapshot state.
#[must_use]
pub const fn snapshot_state_key(state: SnapshotState) -> &'static str {
    match state {
        SnapshotState::Idle => "snapshot-idle",
        SnapshotState::Generating => "snapshot-generating",
        SnapshotState::Sending { .. } => "snapshot-sending",
        SnapshotState::Receiving { .. } => "snapshot-receiving",
        SnapshotState::Applying { .. } => "snapshot-applying",
    }
}

/// The untranslated identifier of a settings preset.
#[must_use]
pub const fn preset_name(preset: Preset) -> &'static str {
    match preset {
        Preset::TinyKv => "preset-name-tinykv",
        Preset::Mit6824 => "preset-name-mit6824",
        Preset::Etcd => "preset-name-etcd",
        Preset::Raft => "preset-name-raft",
    }
}

/// The locale key of a sentence that describes a preset.
#[must_use]
pub const fn preset_key(preset: Preset) -> &'static str {
    match preset {
        Preset::TinyKv => "preset-tinykv",
        Preset::Mit6824 => "preset-mit6824",
        Preset::Etcd => "preset-etcd",
        Preset::Raft => "preset-raft",
    }
}

/// The untranslated identifier of the reason why a message is on hold, or an empty string if `held`
/// is `None`.
#[must_use]
pub fn hold_reason_name(held: Option<Held>) -> &'static str {
    match held.map(|held| held.by) {
        None => "",
        Some(HoldReason::User) => "hand",
        Some(HoldReason::Link) => "link",
    }
}

/// The locale key of a log entry kind, shown for entries that carry no command.
#[must_use]
pub const fn entry_kind_key(kind: EntryKind) -> &'static str {
    match kind {
        EntryKind::Normal => "entry-normal",
        EntryKind::NoOp => "entry-no-op",
        EntryKind::ConfChange => "entry-conf-change",
    }
}

/// The untranslated identifier of a client operation's state.
#[must_use]
pub fn operation_state_name(state: &OperationState) -> &'static str {
    strip_key_prefix(operation_state_key(state))
}

/// The locale key of an operation's state.
#[must_use]
pub const fn operation_state_key(state: &OperationState) -> &'static str {
    match state {
        OperationState::Open => "operation-open",
        OperationState::Done { .. } => "operation-done",
        OperationState::Failed { .. } => "operation-failed",
        OperationState::Unknown { .. } => "operation-unknown",
        OperationState::NeverSent { .. } => "operation-never-sent",
    }
}

/// Describes the pending I/O that prevents virtual time from advancing.
#[must_use]
pub fn describe_pending_io(blocker: PendingIo) -> Message {
    match blocker {
        PendingIo::Output { store } => store_message("held-answer", store),
        PendingIo::Disk { store, .. } => store_message("held-disk", store),
        PendingIo::Load { store } => store_message("held-load", store),
    }
}

pub(crate) fn store_message(key: &'static str, store: StoreId) -> Message {
    let name = match store {
        StoreId::SCHEDULER => Arg::Message(Message::new("scheduler-name")),
        store => store.to_string().into(),
    };
    Message::new(key).with("store", name)
}

/// Describes why an action was rejected.
#[must_use]
pub fn describe_misuse(misuse: &Misuse) -> Message {
    match misuse {
        Misuse::NoSuchStore { store } => store_message("misuse-no-such-store", *store),
        Misuse::NotRunning { store } => store_message("misuse-not-running", *store),
        Misuse::AlreadyRunning { store } => store_message("misuse-already-running", *store),
        Misuse::NotDown { store } => store_message("misuse-not-down", *store),
        Misuse::AlreadyPaused { store } => store_message("misuse-already-paused", *store),
        Misuse::NotPaused { store } => store_message("misuse-not-paused", *store),
        Misuse::BadRate => Message::new("misuse-bad-rate"),
        Misuse::NoScheduler => Message::new("misuse-no-scheduler"),
        Misuse::NoIdLeft => Message::new("misuse-no-id-left"),
        Misuse::TooManyStores { limit } => {
            Message::new("misuse-too-many-stores").with("limit", limit.to_string())
        }
        Misuse::LastStore { store } => store_message("misuse-last-store", *store),
        Misuse::NoSuchRules { name } => {
            Message::new("misuse-no-such-bug").with("rule", name.clone())
        }
        Misuse::BadGroups => Message::new("misuse-bad-groups"),
        Misuse::TooLong { bytes, limit } => Message::new("misuse-too-long")
            .with("bytes", bytes.to_string())
            .with("limit", limit.to_string()),
        Misuse::BadBatch { changes, limit } => Message::new("misuse-bad-batch")
            .with("changes", changes.to_string())
            .with("limit", limit.to_string()),
        Misuse::BatchTooLong { bytes, limit } => Message::new("misuse-batch-too-long")
            .with("bytes", bytes.to_string())
            .with("limit", limit.to_string()),
        Misuse::EmptyKey => Message::new("misuse-empty-key"),
        Misuse::NoSuchLink { store } => store_message("misuse-no-such-link", *store),
        Misuse::NoSuchMessage { id } => describe_message_misuse("misuse-no-such-message", *id),
        Misuse::MessageHeld { id } => describe_message_misuse("misuse-message-held", *id),
        Misuse::MessageNotHeld { id } => describe_message_misuse("misuse-message-not-held", *id),
        Misuse::MessageDoubled { id } => describe_message_misuse("misuse-message-doubled", *id),
        Misuse::BadDelay { ms, limit } => Message::new("misuse-bad-delay")
            .with("ms", ms.to_string())
            .with("limit", limit.to_string()),
        Misuse::BadWorkload { name, min, max } => Message::new("misuse-bad-workload")
            .with("name", name.clone())
            .with("min", min.to_string())
            .with("max", max.to_string()),
        Misuse::Setting(error) => describe_setting_error(error),
        Misuse::OwnServers => Message::new("misuse-own-servers"),
        Misuse::RunEnded => Message::new("misuse-run-ended"),
        Misuse::FixedMembership => Message::new("misuse-fixed-membership"),
        Misuse::HasQuorum { region } => region_message("misuse-has-quorum", *region),
        Misuse::NoSurvivor { region } => region_message("misuse-no-survivor", *region),
        Misuse::Recovering { region } => region_message("misuse-recovering", *region),
        Misuse::NamesNewIds => Message::new("misuse-names-new-ids"),
        Misuse::BadVoters => Message::new("misuse-bad-voters"),
        Misuse::UnderLease { name } => {
            Message::new("misuse-under-lease").with("setting", name.clone())
        }
        Misuse::NotLive { name } => Message::new("misuse-not-live").with("setting", name.clone()),
    }
}

fn describe_message_misuse(key: &'static str, id: OutputId) -> Message {
    Message::new(key).with("message", id.to_string())
}

/// Describes an invalid setting.
#[must_use]
pub fn describe_setting_error(error: &SettingError) -> Message {
    match error {
        SettingError::Unknown { name } => {
            Message::new("setting-error-unknown").with("setting", name.clone())
        }
        SettingError::NotANumber { name, text } => Message::new("setting-error-not-a-number")
            .with("setting", name.clone())
            .with("text", text.clone()),
        SettingError::NoSuchChoice { name, text, choices } => {
            Message::new("setting-error-no-such-choice")
                .with("setting", name.clone())
                .with("text", text.clone())
                .with("choices", choices.clone())
        }
        SettingError::OutOfRange { name, value, min, max } => {
            Message::new("setting-error-out-of-range")
                .with("setting", name.clone())
                .with("value", value.to_string())
                .with("min", min.to_string())
                .with("max", max.to_string())
        }
        SettingError::Order { smaller, larger } => Message::new("setting-error-order")
            .with("smaller", smaller.clone())
            .with("larger", larger.clone()),
    }
}

/// Describes why the settings may prevent an election.
#[must_use]
pub fn describe_election_warning(warning: ElectionWarning) -> Message {
    match warning {
        ElectionWarning::TooSlow { vote_ms, timeout_ms } => Message::new("election-too-slow")
            .with("vote", vote_ms.to_string())
            .with("timeout", timeout_ms.to_string()),
        ElectionWarning::TooLossy { loss_permille } => {
            Message::new("election-too-lossy").with("loss", loss_permille.to_string())
        }
        ElectionWarning::TimeoutTooLong { timeout_ms } => {
            Message::new("election-timeout-too-long").with("timeout", timeout_ms.to_string())
        }
    }
}

/// Describes why a command failed.
#[must_use]
pub fn describe_reply_error(error: &ReplyError) -> Message {
    match error {
        ReplyError::NotLeader { leader, .. } => match leader {
            Some(peer) => store_message("reply-not-leader-hint", peer.store),
            None => Message::new("reply-not-leader"),
        },
        ReplyError::EpochNotMatch { .. } => Message::new("reply-epoch-not-match"),
        ReplyError::KeyNotInRegion { region } => region_message("reply-key-not-in-region", *region),
        ReplyError::RegionNotFound { region } => region_message("reply-region-not-found", *region),
        ReplyError::StaleCommand { term } => {
            Message::new("reply-stale-command").with("term", term.get().to_string())
        }
        ReplyError::ServerIsBusy { reason } => match reason {
            BusyReason::DirtyData => Message::new("reply-busy-dirty-data"),
            BusyReason::Uncommitted => Message::new("reply-busy-uncommitted"),
            BusyReason::Merging => Message::new("reply-busy-merging"),
        },
        ReplyError::Undetermined { region } => region_message("reply-undetermined", *region),
        ReplyError::SessionAhead { seq } => {
            Message::new("reply-session-ahead").with("seq", seq.to_string())
        }
        ReplyError::ReplicaNotReady { reason } => Message::new(match reason {
            NotReady::AwaitingSnapshot => "reply-awaiting-snapshot",
            NotReady::NoReadIndex => "reply-no-read-index",
            NotReady::Lagging => "reply-lagging",
        }),
        ReplyError::ValueTooLong { bytes, limit } => Message::new("reply-value-too-long")
            .with("bytes", bytes.to_string())
            .with("limit", limit.to_string()),
    }
}

/// Describes why a store stopped itself.
#[must_use]
pub fn describe_stop_reason(stop: &Stop) -> Message {
    match stop {
        Stop::CorruptRow { table, reason } => Message::new("stop-corrupt-row")
            .with("table", table.name())
            .with("reason", reason.clone()),
        Stop::InconsistentDisk { region, reason } => {
            region_message("stop-inconsistent-disk", *region).with("reason", reason.clone())
        }
        Stop::NewerDisk { found, known } => Message::new("stop-newer-disk")
            .with("found", found.to_string())
            .with("known", known.to_string()),
        Stop::ForeignDisk { found, expected } => Message::new("stop-foreign-disk")
            .with("found", found.to_string())
            .with("expected", expected.to_string()),
        Stop::CommittedOverwritten { region, index, term } => {
            region_message("stop-committed-overwritten", *region)
                .with("index", index.to_string())
                .with("term", term.get().to_string())
        }
        Stop::EntriesSkipped { region, expected, found } => {
            region_message("stop-entries-skipped", *region)
                .with("expected", expected.to_string())
                .with("found", found.to_string())
        }
        Stop::Panic { message } => Message::new("stop-panic").with("message", message.clone()),
    }
}

/// Describes why a query failed.
#[must_use]
pub fn describe_query_error(error: &QueryError) -> Message {
    match error {
        QueryError::NoSuchStore { store } => store_message("query-no-such-store", *store),
        QueryError::Unresponsive { store } => store_message("query-silent", *store),
        QueryError::Disk { reason } => with_reason("query-disk", reason),
    }
}

/// Describes why a cluster could not be opened.
#[must_use]
pub fn describe_open_error(error: &OpenError) -> Message {
    match error {
        OpenError::Settings(error) => describe_setting_error(error),
        OpenError::Newer { reason } => with_reason("open-newer", reason),
        OpenError::Older { reason } => with_reason("open-older", reason),
        OpenError::Corrupt { reason } => with_reason("open-corrupt", reason),
        OpenError::Browser { reason } => with_reason("open-browser", reason),
    }
}

/// Describes a notice from the conductor.
pub(crate) fn describe_notice(notice: &Notice) -> Vec<Message> {
    match notice {
        Notice::CannotOpen(error) => vec![describe_open_error(error)],
        Notice::DiskRefused { store, reason } => {
            vec![store_message("notice-disk-refused", *store).with("reason", reason.clone())]
        }
        Notice::Unsaved { reason } => vec![with_reason("notice-unsaved", reason)],
        Notice::SavedByOtherEngine { engine } => {
            vec![Message::new("notice-other-engine").with("engine", u64::from(*engine))]
        }
        Notice::StoreStopped { store, stop } => {
            vec![store_message("notice-store-stopped", *store), describe_stop_reason(stop)]
        }
        Notice::Refused { reason } => vec![with_reason("notice-refused", reason)],
    }
}

pub(crate) fn with_reason(key: &'static str, reason: &str) -> Message {
    Message::new(key).with("reason", reason)
}

/// The untranslated identifier of the disks' storage backend.
#[must_use]
pub const fn disk_kind_name(kind: &DiskKind) -> &'static str {
    match kind {
        DiskKind::IndexedDb => "indexeddb",
        DiskKind::Memory { .. } => "memory",
        DiskKind::Simulated => "simulated",
    }
}

/// Describes a user action.
#[must_use]
pub fn describe_action(action: &Action) -> Message {
    match action {
        Action::Partition { groups } => {
            let groups: Vec<String> = groups.iter().map(|group| join_stores(group, " ")).collect();
            Message::new("done-partition").with("groups", groups.join(" | "))
        }
        Action::Heal => Message::new("done-heal"),
        Action::Operator { request } => admin::describe_operator_request(request),
        Action::Submit { command, .. } => {
            Message::new("done-submit").with("command", command_text(command))
        }
        Action::Set { name, value } => settings::describe_change(name, *value),
        Action::Block { ways: blocked } => describe_link_change(blocked, &[]),
        Action::Admin { store, request } => admin::describe_admin_command(&request.command, *store),
        Action::Link { from, to, plan } => Message::new(match plan {
            None => "done-link-usual",
            Some(plan) if plan.clogged => "done-link-clogged",
            Some(_) => "done-link",
        })
        .with("way", format!("{from} → {to}")),
        Action::Message { id, action, .. } => describe_message_action(*action, *id),
        Action::Resume { store } => store_message("done-resume", *store),
        Action::Drift { store, rate } => store_message("done-drift", *store)
            .with("ahead", rate.numer.to_string())
            .with("of", rate.denom.to_string()),
        Action::FillDisk { store, full: true } => store_message("done-fill-disk", *store),
        Action::FillDisk { store, full: false } => store_message("done-make-room", *store),
        Action::CrashAt { store, moment } => store_message(planned_crash_key(*moment), *store),
        Action::Workload(None) => Message::new("done-stop-workload"),
        Action::Workload(Some(workload)) => {
            Message::new("done-start-workload").with("rate", workload.per_second.to_string())
        }
        Action::AddStore => Message::new("done-add-store"),
        Action::Recover { region } => region_message("done-recover", *region),
        Action::ForgetRoutes => Message::new("done-forget-routes"),
        Action::Rule { store, name: None } => store_message("done-rule-correct", *store),
        Action::Rule { store, name: Some(name) } => {
            store_message("done-rule", *store).with("rule", injected_bugs::title(name))
        }
        Action::Crash { store } => store_message("done-crash", *store),
        Action::Start { store } => store_message("done-start", *store),
        Action::Pause { store } => store_message("done-pause", *store),
        Action::StallDisk { store } => store_message("done-stall-disk", *store),
        Action::CorruptRow { store, .. } => store_message("done-corrupt-row", *store),
        Action::Wipe { store, .. } => store_message("done-wipe", *store),
        Action::RemoveStore { store } => store_message("done-remove-store", *store),
    }
}

const fn planned_crash_key(moment: Option<CrashMoment>) -> &'static str {
    match moment {
        Some(CrashMoment::BeforeVote) => "done-crash-before-vote",
        Some(CrashMoment::AfterAppend) => "done-crash-after-append",
        Some(CrashMoment::InSnapshot) => "done-crash-in-snapshot",
        None => "done-cancel-crash",
    }
}

/// Describes a change to the set of blocked links.
#[must_use]
pub fn describe_link_change(blocked: &[Way], unblocked: &[Way]) -> Message {
    let are_scheduler_links = |ways: &[Way]| {
        let has_scheduler = |(from, to): &Way| [*from, *to].contains(&StoreId::SCHEDULER);
        !ways.is_empty() && ways.iter().all(has_scheduler)
    };
    match blocked {
        [] if are_scheduler_links(unblocked) => Message::new("done-join-scheduler"),
        blocked if are_scheduler_links(blocked) => Message::new("done-cut-scheduler"),
        blocked => describe_student_cluster_links(blocked),
    }
}

/// Like [`describe_link_change`], but for a student's cluster, where id 0 is a regular server
/// rather than the scheduler.
#[must_use]
pub fn describe_student_cluster_links(blocked: &[Way]) -> Message {
    let way = |(from, to): &Way| format!("{from} → {to}");
    let ways: Vec<String> = blocked.iter().map(way).collect();
    match blocked {
        [] => Message::new("done-unblock"),
        _ => Message::new("done-block").with("ways", ways.join(", ")),
    }
}

/// Like [`describe_action`], but for a student's cluster, where id 0 is a regular server rather
/// than the scheduler.
#[must_use]
pub fn describe_student_cluster_action(action: &Action) -> Message {
    let mut sentence = describe_action(action);
    let stores = sentence.args.iter_mut().filter(|(name, _)| *name == "store");
    for ((_, name), store) in stores.zip(action.store()) {
        *name = store.to_string().into();
    }
    sentence
}

/// Describes a user action on a message.
fn describe_message_action(action: MessageAction, id: OutputId) -> Message {
    let sentence = match action {
        MessageAction::Hold => Message::new("done-message-hold"),
        MessageAction::Release => Message::new("done-message-release"),
        MessageAction::Drop => Message::new("done-message-drop"),
        MessageAction::Delay { ms } => {
            Message::new("done-message-delay").with("ms", ms.to_string())
        }
        MessageAction::Double => Message::new("done-message-double"),
    };
    sentence.with("message", id.to_string())
}

/// Formats a command in a language-independent notation.
#[must_use]
pub fn command_text(command: &Command) -> String {
    match command {
        Command::Put { cf, key, value } => {
            format!("put {} = {}", display_key(*cf, key), display_bytes(value))
        }
        Command::Get { cf, key } => format!("get {}", display_key(*cf, key)),
        Command::Delete { cf, key } => format!("delete {}", display_key(*cf, key)),
        Command::Scan { cf, start, end, limit } => {
            let (start, end) = display_bounds(start, end);
            format!("scan {}[{start}, {end}) ≤ {limit}", column_family_prefix(*cf))
        }
        Command::ReplicaRead { consistency, .. } => {
            format!("{}-{}", consistency.name(), command_text(&command.plain()))
        }
        Command::Append { key, value } => {
            format!("append {} += {}", display_bytes(key), display_bytes(value))
        }
        Command::CompareAndSet { key, expected, new } => {
            let expected = expected.as_ref().map_or("∅".to_owned(), |value| display_bytes(value));
            format!("compare-and-set {} = {expected} → {}", display_bytes(key), display_bytes(new))
        }
        Command::Batch { changes } => {
            let changes: Vec<String> = changes.iter().map(format_change).collect();
            format!("batch {}", changes.join(", "))
        }
    }
}

fn format_change(Change { cf, key, value }: &Change) -> String {
    let key = display_key(*cf, key);
    match value {
        Some(value) => format!("{key} = {}", display_bytes(value)),
        None => format!("{key} = ∅"),
    }
}

pub(crate) fn region_message(key: &'static str, region: RegionId) -> Message {
    Message::new(key).with("region", region.to_string())
}
