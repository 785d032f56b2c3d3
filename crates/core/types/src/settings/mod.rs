//! The table of all settings. The `Settings` struct, forms, validation, share links and URL
//! parameters are generated from it.

mod election;
mod value;

use serde::{Deserialize, Serialize};

use self::value::{Domain, Value, choice, range};
pub use self::{election::ElectionWarning, value::Override};
use crate::{
    id::MAX_SAFE,
    io::StoreOptions,
    link::LatencyShape,
    raft::{Dialect, Preset},
    scheduler::SchedulerOptions,
    store::ReadMode,
    time::{ClockRate, US_PER_MS},
};

/// When a changed setting takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Scope {
    /// The change applies immediately to the running cluster.
    Live,
    /// The change applies only when a new cluster is created.
    NewCluster,
}

macro_rules! settings {
    ($(
        $(#[$doc:meta])*
        $name:ident: $type:ty = $default:expr, $scope:ident, $domain:expr;
    )*) => {
        /// The settings of a cluster.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        pub struct Settings {
            $($(#[$doc])* pub $name: $type,)*
        }

        impl Default for Settings {
            fn default() -> Self {
                Self { $($name: $default,)* }
            }
        }

        /// All settings, in the order of the fields of [`Settings`].
        pub const TABLE: &[SettingSpec] = &[$(SettingSpec {
            name: stringify!($name),
            scope: Scope::$scope,
            domain: $domain,
            get: |settings| settings.$name.to_number(),
            set: |settings, number| {
                if let Some(value) = Value::from_number(number) {
                    settings.$name = value;
                }
            },
        },)*];
    };
}

settings! {
    /// The number of stores in a new cluster.
    stores: u64 = 5, NewCluster, range(3, 9, "");
    /// The course or library whose variant of Raft the cluster uses.
    preset: Preset = Preset::TinyKv, NewCluster, choice::<Preset>();
    /// The seed for all random number generators, below 2^53.
    seed: u64 = 1, NewCluster, range(0, MAX_SAFE, "");
    /// The length of a Raft tick, in milliseconds.
    tick_ms: u64 = 50, Live, range(1, 1_000, "ms");
    /// The Raft heartbeat interval, in ticks.
    heartbeat_ticks: u64 = 2, Live, range(1, 100, "ticks");
    /// The minimum election timeout, in ticks.
    election_ticks: u64 = 10, Live, range(3, 1_000, "ticks");
    /// The minimum latency between two stores, in milliseconds.
    latency_ms_min: u64 = 10, Live, range(1, 10_000, "ms");
    /// The maximum latency between two stores, in milliseconds.
    latency_ms_max: u64 = 25, Live, range(1, 10_000, "ms");
    /// The distribution of latencies between the minimum and the maximum.
    latency_shape: LatencyShape = LatencyShape::Uniform, Live, choice::<LatencyShape>();
    /// The probability that a message is lost, in thousandths.
    loss_permille: u64 = 0, Live, range(0, 1_000, "permille");
    /// The probability that a message is delivered twice, in thousandths.
    duplicate_permille: u64 = 0, Live, range(0, 1_000, "permille");
    /// The probability that a message is delayed enough to be reordered, in thousandths.
    reorder_permille: u64 = 0, Live, range(0, 1_000, "permille");
    /// The bandwidth of a link, in bytes per millisecond; zero for no limit.
    bytes_per_ms: u64 = 0, Live, range(0, 1_000_000, "bytes/ms");
    /// The minimum duration of a disk write, in milliseconds.
    disk_ms_min: u64 = 2, Live, range(0, 10_000, "ms");
    /// The maximum duration of a disk write, in milliseconds.
    disk_ms_max: u64 = 6, Live, range(0, 10_000, "ms");
    /// The client timeout, in milliseconds. The outcome of an operation that times out is unknown.
    client_timeout_ms: u64 = 3_000, Live, range(100, 600_000, "ms");
    /// Whether the cluster has a scheduler (TinyKV's placement driver).
    scheduler: bool = false, NewCluster, choice::<bool>();
    /// The number of replicas per region. The initial region is placed on the stores with the
    /// lowest IDs.
    replicas: u64 = 9, NewCluster, range(1, 9, "");
    /// The leader proposes log compaction once its log holds more than this many applied entries.
    /// Zero disables compaction. The default is far below TinyKV's 128,000, because one browser tab
    /// holds the logs of all stores, plus the copies kept for rewinding.
    log_gc_entries: u64 = 1_000, Live, range(0, 1_000_000_000, "entries");
    /// The log size above which a peer compacts its log, if `own_compaction` is on. Zero disables
    /// compaction.
    max_raft_state_bytes: u64 = 1_000, Live, range(0, 1_000_000_000, "bytes");
    /// The size of keys and values above which a region is split. Zero disables automatic splits.
    region_max_bytes: u64 = 150_994_944, Live, range(0, 1_000_000_000, "bytes");
    /// The target size of the left region after a split.
    region_split_bytes: u64 = 100_663_296, Live, range(1, 1_000_000_000, "bytes");
    /// The interval between split checks, in ticks.
    split_check_ticks: u64 = 2, Live, range(1, 100_000, "ticks");
    /// The interval between region heartbeats to the scheduler, in ticks.
    region_heartbeat_ticks: u64 = 2, Live, range(1, 100_000, "ticks");
    /// The interval between store heartbeats to the scheduler, in ticks.
    store_heartbeat_ticks: u64 = 10, Live, range(1, 100_000, "ticks");
    /// Idle regions hibernate if their store has more than this many peers. Zero disables
    /// hibernation.
    hibernate_above: u64 = 64, Live, range(0, 1_000_000, "");
    /// Whether the leader serves reads through the log, with ReadIndex, or under a lease.
    read_mode: ReadMode = ReadMode::Log, NewCluster, choice::<ReadMode>();
    /// The maximum size of a snapshot chunk, in bytes.
    snapshot_chunk_bytes: u64 = 65_536, Live, range(1, 1_048_576, "bytes");
    /// Whether client sessions are enabled. Clients then attach a sequence number to each
    /// operation, so that it is executed at most once. Enabled by default only for MIT 6.824.
    sessions: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether a new leader appends an empty entry.
    no_op_on_election: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether a heartbeat is an empty append, as in the paper, instead of its own message type.
    heartbeat_as_append: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether pre-vote is enabled, so that a peer checks that it could win an election before
    /// incrementing its term.
    pre_vote: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether check quorum is enabled, so that a leader steps down when it loses contact with a
    /// quorum. Followers then also ignore vote requests while their leader is active.
    check_quorum: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether a leader steps down when it is no longer a voter.
    step_down_on_removal: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether the membership is fixed, so that all membership changes are rejected.
    fixed_membership: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether each peer decides when to compact its log. Otherwise the leader proposes compaction
    /// for all peers.
    own_compaction: Override = Override::Preset, NewCluster, choice::<Override>();
    /// Whether the scheduler moves replicas until all stores have a similar amount of data.
    balance_region: bool = false, Live, choice::<bool>();
    /// Whether the scheduler moves leaders until all stores lead a similar number of regions.
    balance_leader: bool = false, Live, choice::<bool>();
    /// Whether the scheduler replaces lost replicas, adds missing ones and removes extra ones.
    repair: bool = false, Live, choice::<bool>();
    /// Whether the scheduler adds a user's replica as a learner, and promotes it when it has caught
    /// up. It always does so for the replicas that it chooses itself.
    via_learner: bool = false, Live, choice::<bool>();
    /// The scheduler considers a store down after this many milliseconds without a message from it,
    /// but never sooner than five store heartbeat intervals.
    store_down_ms: u64 = 1_800_000, Live, range(1_000, 86_400_000, "ms");
    /// Whether a cluster starts with term 0 and an empty log, instead of at term 5 and index 5 as
    /// in TinyKV.
    empty_log_at_start: Override = Override::Preset, NewCluster, choice::<Override>();
    /// The scheduler merges two adjacent regions if their combined size is at most this, and at
    /// most half of `region_max_bytes`. Zero disables automatic merges.
    merge_max_bytes: u64 = 0, Live, range(0, 1_000_000_000, "bytes");
    /// How long after a split or merge the scheduler waits before it merges a region.
    split_merge_interval_ms: u64 = 10_000, Live, range(0, 86_400_000, "ms");
    /// The maximum number of unacknowledged appends from a leader to one follower.
    in_flight_appends: u64 = 64, NewCluster, range(1, 1_024, "");
    /// The size of unacknowledged entries at which a leader stops sending to a follower. All
    /// regions share the links between stores, and an overloaded link drops messages. At typical
    /// latencies, the default allows 4 MB/s.
    in_flight_bytes: u64 = 262_144, NewCluster, range(100, 1_048_576, "bytes");
}

/// The definition of one setting. Forms, share links and recordings represent every value as a
/// number. For a setting with named options, the number is the index of the selected option.
pub struct SettingSpec {
    /// The setting's name in files, share links and URL parameters. Its translation key is
    /// `settings-<name>`.
    pub name: &'static str,
    /// When a change takes effect.
    pub scope: Scope,
    domain: Domain,
    get: fn(&Settings) -> u64,
    set: fn(&mut Settings, u64),
}

impl SettingSpec {
    /// Looks up a setting by name.
    ///
    /// # Errors
    ///
    /// Returns [`SettingError::Unknown`] if there is no such setting.
    pub fn by_name(name: &str) -> Result<&'static Self, SettingError> {
        TABLE
            .iter()
            .find(|spec| spec.name == name)
            .ok_or_else(|| SettingError::Unknown { name: name.to_owned() })
    }

    /// The unit of the value, such as `ms`, or an empty string if it has none.
    #[must_use]
    pub const fn unit(&self) -> &'static str {
        self.domain.unit
    }

    /// The smallest valid value, inclusive.
    #[must_use]
    pub const fn min(&self) -> u64 {
        self.domain.min
    }

    /// The largest valid value, inclusive.
    #[must_use]
    pub const fn max(&self) -> u64 {
        self.domain.max
    }

    /// The names of the setting's options, indexed by value. Empty for a numeric setting.
    #[must_use]
    pub const fn option_names(&self) -> &'static [&'static str] {
        self.domain.names
    }

    /// Returns this setting's value in `settings`.
    #[must_use]
    pub fn get(&self, settings: &Settings) -> u64 {
        (self.get)(settings)
    }

    /// Sets the value in `settings`. Call [`Settings::validate`] afterward to check that it is
    /// consistent with the other settings.
    ///
    /// # Errors
    ///
    /// Returns [`SettingError::OutOfRange`] if `value` is out of range, leaving the setting
    /// unchanged.
    pub fn set(&self, settings: &mut Settings, value: u64) -> Result<(), SettingError> {
        let Domain { min, max, .. } = self.domain;
        if !(min..=max).contains(&value) {
            return Err(SettingError::OutOfRange { name: self.name.to_owned(), value, min, max });
        }
        (self.set)(settings, value);
        Ok(())
    }

    /// Parses an integer or an option name. An empty string is parsed as `on` if the setting has an
    /// option of that name. Does not check the range.
    ///
    /// # Errors
    ///
    /// Returns [`SettingError::NotANumber`], or [`SettingError::NoSuchChoice`] if the setting has
    /// named options.
    pub fn parse(&self, text: &str) -> Result<u64, SettingError> {
        let trimmed = match text.trim() {
            "" if self.option_names().contains(&"on") => "on",
            trimmed => trimmed,
        };
        if let Some(index) = self.option_names().iter().position(|name| *name == trimmed) {
            return Ok(index as u64);
        }
        trimmed.parse().map_err(|_| {
            let name = self.name.to_owned();
            let text = text.to_owned();
            if self.option_names().is_empty() {
                return SettingError::NotANumber { name, text };
            }
            let choices = self.option_names().join(", ");
            SettingError::NoSuchChoice { name, text, choices }
        })
    }

    /// Formats `value` for forms and share links, as an option name or a number.
    #[must_use]
    pub fn format(&self, value: u64) -> String {
        let mut choices = (0..).zip(self.option_names());
        match choices.find(|(choice, _)| *choice == value) {
            Some((_, name)) => (*name).to_owned(),
            None => value.to_string(),
        }
    }
}

/// Why a setting is invalid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum SettingError {
    #[error("unknown setting {name:?}")]
    Unknown { name: String },
    #[error("{name}: {text:?} is not a whole number")]
    NotANumber {
        /// The setting's name.
        name: String,
        text: String,
    },
    /// The text is neither an option name nor an integer.
    #[error("{name}: {text:?} is not one of {choices}")]
    NoSuchChoice {
        /// The setting's name.
        name: String,
        text: String,
        /// The valid option names.
        choices: String,
    },
    #[error("{name}: {value} is out of range ({min} to {max})")]
    OutOfRange {
        /// The setting's name.
        name: String,
        value: u64,
        min: u64,
        max: u64,
    },
    /// Two settings conflict: a minimum exceeds its maximum, or the heartbeat interval is not
    /// shorter than the election timeout.
    #[error("{smaller} is too large for {larger}")]
    Order { smaller: String, larger: String },
}

impl Settings {
    /// The value of a setting; `None` if there is no such setting.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<u64> {
        let spec = SettingSpec::by_name(name).ok()?;
        Some(spec.get(self))
    }

    /// Parses `text`, such as a URL parameter, and assigns it to the named setting. On error, the
    /// settings are unchanged.
    ///
    /// # Errors
    ///
    /// Returns a [`SettingError`] if `name` is unknown, `text` cannot be parsed, or the value is
    /// invalid.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), SettingError> {
        let spec = SettingSpec::by_name(name)?;
        let value = spec.parse(text)?;
        let mut changed = *self;
        spec.set(&mut changed, value)?;
        *self = changed.validate()?;
        Ok(())
    }

    /// Returns the settings if all values are in range and consistent with each other.
    ///
    /// # Errors
    ///
    /// Returns the first [`SettingError`] found. Ranges are checked first, in the order of
    /// [`TABLE`].
    pub fn validate(mut self) -> Result<Self, SettingError> {
        for spec in TABLE {
            let value = spec.get(&self);
            spec.set(&mut self, value)?;
        }
        let ordered = [
            ("latency_ms_min", "latency_ms_max", 0),
            ("disk_ms_min", "disk_ms_max", 0),
            ("region_split_bytes", "region_max_bytes", 0),
            // A leader must send a heartbeat within the shortest election timeout.
            ("heartbeat_ticks", "election_ticks", 1),
        ];
        for (smaller, larger, min_gap) in ordered {
            let is_disabled = larger == "region_max_bytes" && self.region_max_bytes == 0;
            if !is_disabled && self.get(smaller).map(|value| value + min_gap) > self.get(larger) {
                return Err(SettingError::Order {
                    smaller: smaller.to_owned(),
                    larger: larger.to_owned(),
                });
            }
        }
        Ok(self)
    }

    /// The preset's variant of Raft, with the overrides from these settings.
    #[must_use]
    pub fn dialect(&self) -> Dialect {
        let preset = self.preset.dialect();
        Dialect {
            no_op_on_election: self.no_op_on_election.or(preset.no_op_on_election),
            heartbeat_as_append: self.heartbeat_as_append.or(preset.heartbeat_as_append),
            pre_vote: self.pre_vote.or(preset.pre_vote),
            check_quorum: self.check_quorum.or(preset.check_quorum),
            step_down_on_removal: self.step_down_on_removal.or(preset.step_down_on_removal),
            fixed_membership: self.fixed_membership.or(preset.fixed_membership),
            own_compaction: self.own_compaction.or(preset.own_compaction),
            empty_log_at_start: self.empty_log_at_start.or(preset.empty_log_at_start),
        }
    }

    /// Whether clients use sessions to deduplicate their operations.
    #[must_use]
    pub fn has_sessions(&self) -> bool {
        self.sessions.or(self.preset == Preset::Mit6824)
    }

    /// Returns the options for the stores. Automatic splits and store heartbeats are disabled if
    /// there is no scheduler.
    #[must_use]
    pub fn store_options(&self) -> StoreOptions {
        let ticks = |value: u64| u32::try_from(value).unwrap_or(u32::MAX);
        StoreOptions {
            tick_us: self.tick_ms * US_PER_MS,
            heartbeat_ticks: ticks(self.heartbeat_ticks),
            election_ticks: ticks(self.election_ticks),
            dialect: self.dialect(),
            log_gc_entries: self.log_gc_entries,
            max_raft_state_bytes: self.max_raft_state_bytes,
            // Without a scheduler, regions split only at a user's request.
            region_max_bytes: if self.scheduler { self.region_max_bytes } else { 0 },
            region_split_bytes: self.region_split_bytes,
            split_check_ticks: ticks(self.split_check_ticks),
            region_heartbeat_ticks: ticks(self.region_heartbeat_ticks),
            store_heartbeat_ticks: if self.scheduler {
                ticks(self.store_heartbeat_ticks)
            } else {
                0
            },
            hibernate_above: ticks(self.hibernate_above),
            read_mode: self.read_mode,
            snapshot_chunk_bytes: u32::try_from(self.snapshot_chunk_bytes).unwrap_or(u32::MAX),
            in_flight_appends: u32::try_from(self.in_flight_appends).unwrap_or(u32::MAX),
            in_flight_bytes: u32::try_from(self.in_flight_bytes).unwrap_or(u32::MAX),
        }
    }

    /// Returns the options for the scheduler. Timeouts that depend on heartbeats are increased if
    /// necessary, so that a healthy store does not time out even with the slowest allowed clock.
    #[must_use]
    pub fn scheduler_options(&self) -> SchedulerOptions {
        let defaults = SchedulerOptions::default();
        let wait_us =
            |ticks: u64| (ClockRate::MAX_DRIFT_FACTOR + 1) * ticks * self.tick_ms * US_PER_MS;
        let store_us = wait_us(self.store_heartbeat_ticks);
        let region_us = wait_us(self.region_heartbeat_ticks);
        let store_down_us = (self.store_down_ms * US_PER_MS).max(store_us);
        SchedulerOptions {
            max_replicas: self.replicas.min(self.stores),
            balance_region: self.balance_region,
            balance_leader: self.balance_leader,
            repair: self.repair,
            via_learner: self.via_learner,
            // A store must stop receiving new replicas well before its own are replaced.
            disconnected_us: defaults.disconnected_us.min(store_down_us / 2).max(store_us),
            store_down_us,
            leader_operator_us: defaults.leader_operator_us.max(region_us),
            region_operator_us: defaults.region_operator_us.max(region_us),
            // The margin keeps a merged region from being split again right away.
            merge_max_bytes: match self.region_max_bytes {
                0 => self.merge_max_bytes,
                max => self.merge_max_bytes.min(max / 2),
            },
            split_merge_interval_us: self.split_merge_interval_ms * US_PER_MS,
            replica_overhead_bytes: 1 << 20,
            ..defaults
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_are_valid() {
        assert_eq!(Settings::default().validate(), Ok(Settings::default()));
        assert_eq!(Settings::default().stores, 5);
    }

    #[test]
    fn invalid_value_leaves_settings_unchanged() {
        let mut settings = Settings::default();
        assert!(matches!(settings.set("stroes", "3"), Err(SettingError::Unknown { .. })));
        assert!(matches!(settings.set("stores", "x"), Err(SettingError::NotANumber { .. })));
        assert!(matches!(settings.set("stores", "10"), Err(SettingError::OutOfRange { .. })));
        assert!(matches!(settings.set("latency_ms_min", "26"), Err(SettingError::Order { .. })));
        assert!(matches!(settings.set("heartbeat_ticks", "10"), Err(SettingError::Order { .. })));
        assert_eq!(settings, Settings::default());
        assert_eq!(settings.set("stores", "9"), Ok(()));
        assert_eq!(settings.stores, 9);
    }

    #[test]
    fn preset_can_be_set_by_name_or_number() {
        for (number, preset) in (0_u64..).zip(Preset::ALL) {
            for text in [preset.name().to_owned(), number.to_string()] {
                let mut settings = Settings::default();
                assert_eq!(settings.set("preset", &text), Ok(()), "{text}");
                assert_eq!(settings.preset, preset);
                assert_eq!(settings.store_options().dialect, preset.dialect());
            }
            let spec = SettingSpec::by_name("preset").expect("unknown setting");
            assert_eq!(spec.format(number), preset.name());
        }
    }

    #[test]
    fn unknown_preset_error_lists_valid_names() {
        let mut settings = Settings::default();
        assert_eq!(
            settings.set("preset", "zookeeper"),
            Err(SettingError::NoSuchChoice {
                name: "preset".to_owned(),
                text: "zookeeper".to_owned(),
                choices: "tinykv, mit6824, etcd, raft".to_owned(),
            })
        );
        assert!(matches!(
            settings.set("preset", "4"),
            Err(SettingError::OutOfRange { max: 3, .. })
        ));
        assert_eq!(settings, Settings::default());
    }

    #[test]
    fn every_choice_value_has_a_name() {
        let choices = TABLE.iter().filter(|spec| !spec.option_names().is_empty());
        for spec in choices {
            assert_eq!(
                (spec.min()..=spec.max()).count(),
                spec.option_names().len(),
                "{}",
                spec.name
            );
        }
    }

    #[test]
    fn dialect_settings_override_preset() {
        type Field = fn(&Dialect) -> bool;
        let fields: [(&str, Field); 8] = [
            ("no_op_on_election", |dialect| dialect.no_op_on_election),
            ("heartbeat_as_append", |dialect| dialect.heartbeat_as_append),
            ("pre_vote", |dialect| dialect.pre_vote),
            ("check_quorum", |dialect| dialect.check_quorum),
            ("step_down_on_removal", |dialect| dialect.step_down_on_removal),
            ("fixed_membership", |dialect| dialect.fixed_membership),
            ("own_compaction", |dialect| dialect.own_compaction),
            ("empty_log_at_start", |dialect| dialect.empty_log_at_start),
        ];
        for (preset, (name, field)) in
            Preset::ALL.into_iter().flat_map(|preset| fields.map(|field| (preset, field)))
        {
            for (text, expected) in
                [("off", false), ("on", true), ("preset", field(&preset.dialect()))]
            {
                let mut settings = Settings::default();
                settings.set("preset", preset.name()).expect("invalid preset");
                settings.set(name, text).expect("invalid choice");
                assert_eq!(field(&settings.dialect()), expected, "{name}={text}");
                let others = fields.iter().filter(|(other, _)| *other != name);
                for (other, field) in others {
                    let (actual, default) = (settings.dialect(), preset.dialect());
                    assert_eq!(field(&actual), field(&default), "{other} changed by {name}={text}");
                }
            }
        }
    }

    #[test]
    fn sessions_follow_preset_unless_overridden() {
        let has_sessions = |preset: &str, sessions: &str| {
            let mut settings = Settings::default();
            settings.set("preset", preset).expect("invalid preset");
            settings.set("sessions", sessions).expect("invalid choice");
            settings.has_sessions()
        };
        assert!(has_sessions("mit6824", "preset") && has_sessions("tinykv", "on"));
        assert!(!has_sessions("tinykv", "preset") && !has_sessions("mit6824", "off"));
    }
}
