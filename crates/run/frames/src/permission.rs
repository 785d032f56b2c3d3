//! The groups of actions that an embedded playground or a challenge can allow.

use serde::{Deserialize, Serialize};

/// A group of user actions that an embedded playground or a challenge can permit by listing it in
/// the `allow` parameter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Permission {
    /// Crash stores, immediately or at a scheduled point.
    Crash,
    /// Restart stores.
    Restart,
    /// Pause and resume stores.
    Pause,
    /// Partition the network, block links, and heal the network.
    Partition,
    /// Read and write keys, and run workloads.
    Client,
    /// Start elections.
    Campaign,
    /// Transfer leadership.
    Transfer,
    /// Hold, drop, delay and duplicate messages, and configure links.
    Messages,
    /// Split regions, move their replicas, and compact their logs.
    Regions,
    /// Fill, stall, corrupt and wipe disks.
    Disks,
    /// Add and remove stores.
    Stores,
    /// Change settings and clocks.
    Settings,
    /// Inject bugs.
    Bugs,
}

/// All permissions, each with its name in the `allow` parameter. Where possible, the name matches
/// the corresponding keyword in scenario files.
pub const PERMISSIONS: [(&str, Permission); 13] = [
    ("crash", Permission::Crash),
    ("restart", Permission::Restart),
    ("pause", Permission::Pause),
    ("partition", Permission::Partition),
    ("client", Permission::Client),
    ("campaign", Permission::Campaign),
    ("transfer", Permission::Transfer),
    ("messages", Permission::Messages),
    ("regions", Permission::Regions),
    ("disks", Permission::Disks),
    ("stores", Permission::Stores),
    ("settings", Permission::Settings),
    ("bugs", Permission::Bugs),
];

/// The names that the `allow` parameter accepts, formatted as a list for error messages.
pub const VALID_NAMES: &str = "none, crash, restart, pause, partition, client, campaign, transfer, \
    messages, regions, disks, stores, settings, bugs";

/// The value of `allow` that permits no action.
pub const NONE: &str = "none";

impl Permission {
    /// Parses an `allow` value: space-separated names, or [`NONE`]. Returns `None` if the list is
    /// empty or contains an unknown name.
    #[must_use]
    pub fn parse_list(text: &str) -> Option<Vec<Self>> {
        if text == NONE {
            return Some(Vec::new());
        }
        let mut permissions = Vec::new();
        for name in text.split_whitespace() {
            let (_, permission) = PERMISSIONS.iter().find(|(known, _)| *known == name)?;
            permissions.push(*permission);
        }
        (!permissions.is_empty()).then_some(permissions)
    }
}
