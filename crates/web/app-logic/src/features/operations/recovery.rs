//! The text of lost quorums and unsafe recoveries. The first sentence of each text is its heading.

use types::{
    id::{RegionId, StoreId},
    recovery::{RecoveryReport, Writes},
};

use crate::{
    Model,
    text::{
        Message,
        format::{elide_middle, join_stores},
        variants::{command_text, store_message},
    },
};

const MAX_COMMAND_CHARS: usize = 48;

pub(crate) fn region_message(key: &'static str, region: RegionId) -> Message {
    Message::new(key).with("region", region.to_string())
}

fn stores_message(key: &'static str, stores: &[StoreId]) -> Option<Message> {
    (!stores.is_empty()).then(|| Message::new(key).with("stores", join_stores(stores, ", ")))
}

fn describe_writes(key: &'static str, Writes { count, listed }: &Writes, text: &mut Vec<Message>) {
    text.push(Message::new(key).with("count", count.to_string()));
    let commands =
        listed.iter().map(|it| elide_middle(&command_text(&it.command), MAX_COMMAND_CHARS));
    let commands = commands.collect::<Vec<_>>().join(" · ");
    let key = match count.saturating_sub(listed.len() as u64) {
        _ if listed.is_empty() => return,
        0 => Message::new("recovery-writes"),
        earlier => Message::new("recovery-writes-more").with("count", earlier.to_string()),
    };
    text.push(key.with("writes", commands));
}

fn describe_report(report: &RecoveryReport) -> Vec<Message> {
    let regions: Vec<String> = report.regions.iter().map(|it| it.id.to_string()).collect();
    let mut text =
        vec![store_message("recovery-done", report.survivor).with("regions", regions.join(", "))];
    describe_writes("recovery-lost", &report.lost, &mut text);
    describe_writes("recovery-committed", &report.committed, &mut text);
    text.extend((!report.is_exact).then(|| Message::new("recovery-inexact")));
    text.extend(report.rival.map(|store| store_message("recovery-split-brain", store)));
    text.extend(stores_message("recovery-stale", &report.stale));
    text.extend(stores_message("recovery-tombstoned", &report.tombstoned));
    text
}

impl Model {
    /// Explains the current outage. Empty if there is none to show.
    #[must_use]
    pub fn outage_text(&self) -> Vec<Message> {
        // Lessons and exercises crash majorities on purpose, and ask what happens next.
        let is_guided = self.session.setup.lesson.is_some()
            || self.session.setup.embed
            || self.session.is_read_only();
        let Some(outage) = self.cluster().outage().filter(|it| it.is_permanent || !is_guided)
        else {
            return Vec::new();
        };
        let (title, reason) = match outage.is_permanent {
            true => ("outage-permanent", "outage-disks-lost"),
            false => ("outage-temporary", "outage-stores-down"),
        };
        let mut text = vec![region_message(title, outage.region)];
        text.extend(stores_message(reason, &outage.missing));
        text.push(match outage.survivor {
            Some(store) => store_message("outage-survivor", store),
            None => region_message("misuse-no-survivor", outage.region),
        });
        let others = self.session.frame.as_ref().map_or(0, |it| it.recovery.outages.len() - 1);
        text.extend(
            (others > 0).then(|| Message::new("outage-others").with("count", others.to_string())),
        );
        text
    }

    /// Describes each recovery, newest first, unless the user has dismissed the reports.
    #[must_use]
    pub fn recovery_texts(&self) -> Vec<Vec<Message>> {
        let reports = self.session.frame.iter().map(|frame| &frame.recovery.reports);
        let reports = reports.filter(|it| **it != self.findings.dismissed_reports);
        reports.flatten().rev().map(describe_report).collect()
    }
}
