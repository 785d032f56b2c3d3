//! The text of lost quorums. The first sentence of each text is its heading.

use types::id::{RegionId, StoreId};

use crate::{
    session::Session,
    text::{Message, format::join_stores, variants::store_message},
};

pub(crate) fn region_message(key: &'static str, region: RegionId) -> Message {
    Message::new(key).with("region", region.to_string())
}

fn stores_message(key: &'static str, stores: &[StoreId]) -> Option<Message> {
    (!stores.is_empty()).then(|| Message::new(key).with("stores", join_stores(stores, ", ")))
}

/// Explains the current outage. Empty if there is none to show.
#[must_use]
pub fn outage_text(session: &Session) -> Vec<Message> {
    // Lessons and exercises crash majorities on purpose, and ask what happens next.
    let is_guided = session.setup.lesson.is_some() || session.setup.embed || session.is_read_only();
    let Some(outage) =
        session.cluster().outage().filter(|outage| outage.is_permanent || !is_guided)
    else {
        return Vec::new();
    };
    let (title, reason) = if outage.is_permanent {
        ("outage-permanent", "outage-disks-lost")
    } else {
        ("outage-temporary", "outage-stores-down")
    };
    let mut text = vec![region_message(title, outage.region)];
    text.extend(stores_message(reason, &outage.missing));
    text.push(match outage.survivor {
        Some(store) => store_message("outage-survivor", store),
        None => region_message("misuse-no-survivor", outage.region),
    });
    let others = session.frame.as_ref().map_or(0, |frame| frame.recovery.outages.len() - 1);
    text.extend(
        (others > 0).then(|| Message::new("outage-others").with("count", others.to_string())),
    );
    text
}
