//! Defines how the settings are grouped in forms.

use i18n::{Key, key};

/// A group of settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Group {
    /// The group's name, used in the `data-group` attribute.
    pub name: &'static str,
    /// The locale key of the group's title.
    pub title: Key,
    /// The names of the group's settings, in display order.
    pub settings: &'static [&'static str],
}

/// The settings that no form shows. Scenario files and URLs can still set them.
pub const WITHOUT_FIELD: &[&str] = &[
    // The preset chooses these.
    "heartbeat_as_append",
    "step_down_on_removal",
    "own_compaction",
    "empty_log_at_start",
    "fixed_membership",
    // The scheduler's menu and the map have switches for these.
    "balance_region",
    "balance_leader",
    "repair",
    // No lesson or course asks its reader to tune these.
    "latency_shape",
    "tick_ms",
    "in_flight_appends",
    "in_flight_bytes",
    "snapshot_chunk_bytes",
    "split_check_ticks",
    "split_merge_interval_ms",
    "region_heartbeat_ticks",
    "store_heartbeat_ticks",
];

/// All groups. The form shows the number of stores and the preset above them.
pub const GROUPS: [Group; 7] = [
    Group {
        name: "network",
        title: key!("group-network"),
        settings: &[
            "latency_ms_min",
            "latency_ms_max",
            "latency_shape",
            "loss_permille",
            "duplicate_permille",
            "reorder_permille",
            "bytes_per_ms",
            "in_flight_appends",
            "in_flight_bytes",
        ],
    },
    Group { name: "disks", title: key!("group-disks"), settings: &["disk_ms_min", "disk_ms_max"] },
    Group {
        name: "elections",
        title: key!("group-elections"),
        settings: &[
            "election_ticks",
            "heartbeat_ticks",
            "tick_ms",
            "pre_vote",
            "check_quorum",
            "no_op_on_election",
            "heartbeat_as_append",
            "step_down_on_removal",
        ],
    },
    Group {
        name: "log",
        title: key!("group-log"),
        settings: &[
            "log_gc_entries",
            "own_compaction",
            "max_raft_state_bytes",
            "snapshot_chunk_bytes",
            "empty_log_at_start",
        ],
    },
    Group {
        name: "regions",
        title: key!("group-regions"),
        settings: &[
            "replicas",
            "scheduler",
            "fixed_membership",
            "region_max_bytes",
            "region_split_bytes",
            "split_check_ticks",
            "merge_max_bytes",
            "split_merge_interval_ms",
            "balance_region",
            "balance_leader",
            "repair",
            "store_down_ms",
            "via_learner",
            "region_heartbeat_ticks",
            "store_heartbeat_ticks",
            "hibernate_above",
        ],
    },
    Group {
        name: "clients",
        title: key!("group-clients"),
        settings: &["client_timeout_ms", "read_mode", "sessions"],
    },
    Group { name: "run", title: key!("group-run"), settings: &["seed"] },
];

#[cfg(test)]
mod tests {
    use types::settings::{Scope, SettingSpec, Settings};

    use super::*;
    use crate::text::{Locale, english};

    fn docs_table_row(locale: &Locale, name: &str) -> String {
        let spec = SettingSpec::by_name(name).expect("a setting");
        let values = match spec.option_names() {
            [] => format!("{} to {} {}", spec.min(), spec.max(), spec.unit()),
            names => names.join(", "),
        };
        format!(
            "| `{name}` | {} | {} | {} | {} |\n",
            locale.lookup(&format!("settings-{}", name.replace('_', "-"))),
            values.trim_end(),
            spec.format(spec.get(&Settings::default())),
            if spec.scope == Scope::Live { "yes" } else { "no" },
        )
    }

    #[test]
    fn docs_list_every_setting() {
        const TABLE_HEADER: &str = "| Name | Description | Values | Default | \
            Changeable at runtime |\n| --- | --- | --- | --- | --- |\n";
        let locale = english();
        let mut expected = format!(
            "{TABLE_HEADER}{}{}",
            docs_table_row(&locale, "stores"),
            docs_table_row(&locale, "preset")
        );
        for group in GROUPS {
            expected += &format!("\n## {}\n\n{TABLE_HEADER}", locale.t(group.title));
            expected.extend(group.settings.iter().map(|name| docs_table_row(&locale, name)));
        }
        let manual = include_str!("../../../../../../docs/reference/settings.md");
        assert!(
            manual.ends_with(&expected),
            "docs/reference/settings.md must end with:\n\n{expected}"
        );
    }

    #[test]
    fn settings_except_stores_and_preset_have_one_group() {
        let mut grouped: Vec<&str> =
            GROUPS.iter().flat_map(|group| group.settings).copied().collect();
        grouped.extend(["stores", "preset"]);
        grouped.sort_unstable();
        let mut all: Vec<&str> = types::settings::TABLE.iter().map(|spec| spec.name).collect();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }
}
