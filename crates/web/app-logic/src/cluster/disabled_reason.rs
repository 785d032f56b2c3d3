//! Why a command is disabled.

use i18n::{Key, key};

/// The reason for a disabled button or menu item, which the page shows beside it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisabledReason {
    /// No cluster is open yet.
    NotOpen,
    /// The user is viewing a past state, which is read-only.
    InThePast,
    /// The command requires a past state, but the user is viewing the present.
    InThePresent,
    /// An embed, a lesson or a challenge forbids the command.
    NotAllowed,
    /// The cluster has no scheduler.
    NoScheduler,
    /// The scheduler is down.
    SchedulerDown,
    /// The scheduler is loading its disk.
    SchedulerStarting,
    /// The region has no leader.
    NoLeader,
    /// The leader cannot reach a quorum.
    NoQuorum,
    /// The region has its target number of replicas, so the scheduler would remove an extra one.
    EnoughReplicas,
    /// The store has no peer of the region.
    NoPeer,
    /// The store is a member of the region, but has not created its peer yet.
    PeerPending,
    /// The store already has a peer of the region.
    HasPeer,
    /// The store leads the region.
    IsLeader,
    NotLeader,
    /// The peer is the only one in the region.
    OnlyPeer,
    /// The store's peer is a learner, which cannot vote.
    Learner,
    /// Removing this peer would leave too few running voters for a quorum.
    TooFewLeft,
    /// Like `TooFewLeft`, but the missing voters were wiped or removed and cannot be restarted.
    VotersGone,
    /// The region is in a joint configuration, so no other membership change can start yet.
    Changing,
    /// The selected stores are already the voters.
    SameVoters,
    /// No store is selected as a voter.
    NoVoters,
    /// The cluster's members cannot change.
    FixedMembers,
    /// The cluster follows 6.824, which has no splits.
    FixedRange,
    /// The store is down.
    Down,
    /// The store is loading its disk.
    Starting,
    /// The store is paused.
    Paused,
    /// The store is running.
    Up,
    /// The network has no partition.
    NoPartition,
    /// Automatic replacement of lost replicas is turned off in the scheduler.
    NoRepair,
    /// No running store can take the replica.
    NoTargetStore,
    /// The stores chosen for a partition are whole groups already.
    SeparatesNothing,
    /// The store is already isolated.
    AlreadyIsolated,
    /// The cluster has the maximum number of stores.
    TooManyStores,
    /// The store is the only one in the cluster.
    LastStore,
    /// The user has not sent any request yet.
    NoOperation,
    /// The store still holds replicas.
    HoldsPeers,
    /// The cluster already uses real disks instead of simulated ones.
    HasRealDisks,
    /// No workload is running.
    NoWorkload,
    /// The key is outside the region.
    KeyOutside,
    /// The region has no keys, so it cannot be split in half.
    NoKeys,
    /// There is no other region to merge with.
    OnlyRegion,
    /// The link already has the requested setting.
    LinkUnchanged,
    /// The message is no longer in flight.
    Arrived,
    /// The message is already held by the user.
    AlreadyHeld,
    /// The message is held by a clogged link, so it cannot be delivered individually.
    Clogged,
    /// The message was already duplicated, and both copies are still in flight.
    AlreadyDuplicated,
}

impl DisabledReason {
    /// Whether the command is not offered at all, because nothing that the user does enables it.
    pub const fn hides_command(self) -> bool {
        matches!(self, Self::NotAllowed)
    }

    /// The locale key of the text that describes this reason.
    #[must_use]
    pub const fn key(self) -> Key {
        match self {
            Self::NotOpen => key!("menu-not-open"),
            Self::InThePast => key!("why-in-the-past"),
            Self::InThePresent => key!("why-in-the-present"),
            Self::NotAllowed => key!("why-not-allowed"),
            Self::NoScheduler => key!("why-no-scheduler"),
            Self::SchedulerDown => key!("why-scheduler-down"),
            Self::SchedulerStarting => key!("why-scheduler-starting"),
            Self::NoLeader => key!("why-no-leader"),
            Self::NoQuorum => key!("why-no-quorum"),
            Self::EnoughReplicas => key!("why-enough-replicas"),
            Self::NoPeer => key!("why-no-peer"),
            Self::PeerPending => key!("why-peer-pending"),
            Self::HasPeer => key!("why-has-peer"),
            Self::IsLeader => key!("why-leads"),
            Self::NotLeader => key!("why-not-leader"),
            Self::OnlyPeer => key!("why-only-peer"),
            Self::Learner => key!("why-learner"),
            Self::TooFewLeft => key!("why-too-few-left"),
            Self::VotersGone => key!("why-voters-gone"),
            Self::Changing => key!("why-changing"),
            Self::SameVoters => key!("why-same-voters"),
            Self::NoVoters => key!("why-no-voters"),
            Self::FixedMembers => key!("why-fixed-members"),
            Self::FixedRange => key!("why-fixed-range"),
            Self::Down => key!("menu-is-down"),
            Self::Starting => key!("why-starting"),
            Self::Paused => key!("why-paused"),
            Self::Up => key!("menu-is-up"),
            Self::NoPartition => key!("menu-no-partition"),
            Self::NoRepair => key!("why-no-repair"),
            Self::NoTargetStore => key!("why-nowhere-to-go"),
            Self::SeparatesNothing => key!("why-separates-nothing"),
            Self::AlreadyIsolated => key!("why-alone"),
            Self::TooManyStores => key!("why-too-many-stores"),
            Self::LastStore => key!("why-last-store"),
            Self::NoOperation => key!("why-no-operation"),
            Self::HoldsPeers => key!("why-holds-peers"),
            Self::HasRealDisks => key!("why-has-real-disks"),
            Self::NoWorkload => key!("why-no-workload"),
            Self::KeyOutside => key!("why-key-outside"),
            Self::NoKeys => key!("why-no-keys"),
            Self::OnlyRegion => key!("why-only-region"),
            Self::LinkUnchanged => key!("why-link-is-so"),
            Self::Arrived => key!("why-arrived"),
            Self::AlreadyHeld => key!("why-in-hand"),
            Self::Clogged => key!("why-clogged"),
            Self::AlreadyDuplicated => key!("why-doubled"),
        }
    }
}
