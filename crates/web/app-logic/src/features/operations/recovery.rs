//! Texts about regions.

use types::id::RegionId;

use crate::text::Message;

pub(crate) fn region_message(key: &'static str, region: RegionId) -> Message {
    Message::new(key).with("region", region.to_string())
}
