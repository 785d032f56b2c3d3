//! What the client form offers, and what the workload achieves.

use frames::{permission::Permission, workload::SAMPLE_INTERVAL_US};
use i18n::{Key, key, message};
use types::{id::StoreId, replica_read::Consistency, store::ColumnFamily};

use super::{CommandKind, Field, replica_option};
use crate::{
    Page,
    features::inspector,
    text::{Arg, Message, format::group_digits},
};

/// An option of a drop-down list in the form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Choice {
    pub value: String,
    pub label: Arg,
}

/// The options of `field`, or none if it is a text field.
#[must_use]
pub fn choices(field: Field, stores: &[StoreId]) -> Vec<Choice> {
    let default = |key| Choice { value: String::new(), label: Message::new(key).into() };
    match field {
        Field::Family => ColumnFamily::ALL
            .map(|family| Choice { value: family.name().to_owned(), label: family.name().into() })
            .into(),
        Field::Via => {
            let mut choices = vec![default(key!("client-via-leader"))];
            choices.extend(stores.iter().map(|store| Choice {
                value: store.get().to_string(),
                label: store.to_string().into(),
            }));
            choices
        }
        Field::Replica => {
            let mut choices = vec![default(key!("client-leader-read"))];
            let keys = [key!("client-follower-read"), key!("client-stale-read")];
            for (consistency, key) in Consistency::ALL.into_iter().zip(keys) {
                choices.extend(stores.iter().map(|store| Choice {
                    value: replica_option(Some((*store, consistency))),
                    label: message!(key, store = store.to_string()).into(),
                }));
            }
            choices
        }
        Field::Key | Field::Value | Field::Expected | Field::End | Field::Limit => Vec::new(),
    }
}

/// The locale key of the reason why the form cannot send a command of this kind.
#[must_use]
pub fn disabled_reason(page: &Page, kind: CommandKind) -> Option<Key> {
    if !page.session.is_open() {
        Some(key!("client-not-open"))
    } else if !page.session.address.allows(Permission::Client) {
        Some(key!("client-not-allowed"))
    } else if !page.client.supports(kind) {
        Some(key!("client-default-family-only"))
    } else {
        None
    }
}

/// The throughput and latency of the running workload. Empty if none runs.
#[must_use]
pub fn workload_statistics(page: &Page) -> Vec<inspector::Field> {
    let Some(load) = page.session.frame().map(|frame| &frame.load) else {
        return Vec::new();
    };
    if load.running.is_none() {
        return Vec::new();
    }
    let sample = load.samples.last().copied().unwrap_or_default();
    let rate = u64::from(sample.done) * 1_000_000 / SAMPLE_INTERVAL_US;
    let latency = if sample.done == 0 {
        "–".to_owned()
    } else {
        format!("{} / {} ms", sample.p50_us / 1_000, sample.p99_us / 1_000)
    };
    vec![
        inspector::Field::new(key!("workload-acknowledged"), load.done)
            .shown_as(group_digits(load.done)),
        inspector::Field::new(key!("workload-throughput"), rate).shown_as(group_digits(rate)),
        inspector::Field::new(key!("workload-latency"), latency),
    ]
}
