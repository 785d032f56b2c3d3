//! Lost quorums, and the way to get them back.

use frames::{Frame, ProcessStatus, recovery::Outage};
use i18n::{key, message};
use types::id::StoreId;

use super::{
    Caption, Offer,
    leadership::{Leadership, find_store},
};
use crate::text::{Message, format::join_stores};

/// Adds what `caption` does not say about regions without a quorum, and offers a repair.
pub(super) fn add_outage(
    mut caption: Caption,
    frame: &Frame,
    leadership: Leadership<'_>,
) -> Caption {
    let outages = &frame.recovery.outages;
    let outage = outages
        .iter()
        .rev()
        .max_by_key(|outage| (outage.region == frame.region.id, outage.is_permanent));
    let is_shown_stuck = matches!(leadership, Leadership::NoQuorum);
    if outage.is_none() && !is_shown_stuck {
        return caption;
    }

    if let Some(outage) = outage {
        let is_in_title = is_shown_stuck && outage.region == frame.region.id;
        let mut sentences = describe(outage, is_in_title);
        if outages.len() > 1 {
            sentences.push(message!("outage-others", count = outages.len() - 1));
        }
        caption.details.splice(0..0, sentences);
    }
    let is_partitioned = !frame.cut.is_empty() || !frame.blocked.is_empty();
    let repair = match outage {
        Some(outage) if outage.is_permanent => None,
        Some(outage) => restartable_store(frame, outage).map(Offer::Restart),
        None => is_partitioned.then_some(Offer::Heal),
    };
    caption.offer = repair.or(caption.offer);
    caption.warning()
}

fn describe(outage: &Outage, is_in_title: bool) -> Vec<Message> {
    let about = |key| message!(key, region = outage.region.to_string());
    if !outage.is_permanent {
        return Vec::from_iter((!is_in_title).then(|| about(key!("outage-temporary"))));
    }
    let way_out = match outage.survivor {
        Some(_) => message!("outage-recovery"),
        None => about(key!("misuse-no-survivor")),
    };
    vec![
        message!(about(key!("outage-permanent")), stores = join_stores(&outage.missing, ", ")),
        way_out,
    ]
}

fn restartable_store(frame: &Frame, outage: &Outage) -> Option<StoreId> {
    outage.missing.iter().copied().find(|id| {
        !frame.recovery.corrupt.contains(id)
            && find_store(frame, *id).is_some_and(|store| {
                matches!(store.status, ProcessStatus::Crashed | ProcessStatus::Stopped(_))
            })
    })
}
