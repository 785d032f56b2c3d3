//! Decides when the view moves to another region by itself.

use frames::{Frame, RegionFrame};
use types::id::RegionId;

/// The region to display after `frame`, which follows `previous` in the same run, or `None` to
/// stay. The view follows a new write, and leaves a region whose keys a split has all taken.
#[must_use]
pub fn region_to_follow(previous: &Frame, frame: &Frame) -> Option<RegionId> {
    let target = region_of_new_write(previous, frame).or_else(|| heir_of_keys(previous, frame))?;
    (target.region.id != frame.region.id).then_some(target.region.id)
}

fn region_of_new_write<'a>(previous: &Frame, frame: &'a Frame) -> Option<&'a RegionFrame> {
    let known = previous.operations.last().map(|operation| operation.id);
    let write = frame
        .operations
        .iter()
        .rfind(|operation| Some(operation.id) > known && operation.command.is_write())?;
    frame.regions.iter().find(|entry| entry.region.contains(write.command.key()))
}

fn heir_of_keys<'a>(previous: &Frame, frame: &'a Frame) -> Option<&'a RegionFrame> {
    let was_split =
        previous.region.id == frame.region.id && previous.region.end != frame.region.end;
    if !was_split || !frame.data.as_ref()?.keys.is_empty() {
        return None;
    }
    let moved = previous.data.as_ref()?.keys.first()?;
    frame.regions.iter().find(|entry| entry.region.contains(&moved.key))
}

#[cfg(test)]
mod tests {
    use frames::{OperationFrame, OperationState};
    use types::{id::OperationId, store::Command, time::VirtualTime};

    use super::*;
    use crate::fixtures::frame_with_data;

    const RIGHT: RegionId = RegionId::new(2);

    /// A frame after a split at `m`, which shows the left region with these keys.
    fn after_split(keys: &[&'static str]) -> Frame {
        let mut frame = frame_with_data(keys, &[]);
        let mut right = frame.regions[0].clone();
        right.region.id = RIGHT;
        right.region.start = "m".into();
        frame.region.end = "m".into();
        frame.regions[0].region = frame.region.clone();
        frame.regions.push(right);
        frame
    }

    #[test]
    fn view_leaves_region_that_split_emptied() {
        let emptied = after_split(&[]);
        assert_eq!(region_to_follow(&frame_with_data(&["x"], &[]), &emptied), Some(RIGHT));
        assert_eq!(region_to_follow(&emptied, &emptied), None);
        let whole = frame_with_data(&["a", "x"], &[]);
        assert_eq!(region_to_follow(&whole, &after_split(&["a"])), None);
    }

    #[test]
    fn view_follows_write_once() {
        let before = after_split(&["a"]);
        let after = |command| Frame {
            operations: vec![OperationFrame {
                id: OperationId::new(1),
                command,
                via: None,
                asked: None,
                sendings: 0,
                submitted: VirtualTime::ZERO,
                state: OperationState::Open,
            }],
            ..before.clone()
        };
        let written = after(Command::put("x", "1"));
        assert_eq!(region_to_follow(&before, &written), Some(RIGHT));
        assert_eq!(region_to_follow(&written, &written), None);
        assert_eq!(region_to_follow(&before, &after(Command::put("b", "1"))), None);
        assert_eq!(region_to_follow(&before, &after(Command::get("x"))), None);
    }
}
