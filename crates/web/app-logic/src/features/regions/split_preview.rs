//! Which of the stored keys each side of a split would get.

use frames::Frame;
use i18n::{key, message};

use crate::text::{
    Arg, Message,
    format::{display_key, truncate},
};

/// Listed keys are truncated to this many characters.
const MAX_KEY_CHARS: usize = 12;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SplitPreview {
    pub left: Message,
    pub right: Message,
}

impl SplitPreview {
    /// Lists the keys if the frame has all of them. Otherwise, it knows only how the median key
    /// divides them.
    #[must_use]
    pub fn new(frame: &Frame, key: &str) -> Option<Self> {
        let table = frame.data.as_ref()?;
        if table.has_earlier || table.has_later {
            let median = table.median.as_ref().filter(|median| median.key == key)?;
            let count = |count: u64| message!("split-key-count", count);
            return Some(Self { left: count(median.left), right: count(median.right) });
        }
        let side = |is_left: bool| {
            let keys: Vec<String> = table
                .keys
                .iter()
                .filter(|stored| (stored.key.as_ref() < key.as_bytes()) == is_left)
                .map(|stored| truncate(&display_key(stored.cf, &stored.key), MAX_KEY_CHARS))
                .collect();
            if keys.is_empty() {
                message!("split-no-keys")
            } else {
                message!("split-keys", keys = Arg::join(key!("list-comma"), keys))
            }
        };
        Some(Self { left: side(true), right: side(false) })
    }
}

#[cfg(test)]
mod tests {
    use frames::Median;

    use super::*;
    use crate::{cluster::split_keys::suggested_split_key, fixtures::frame_with_data};

    #[test]
    fn preview_lists_keys_of_both_sides() {
        let frame = frame_with_data(&["a", "m", "x"], &[(4, &["2", "3", "1"])]);
        let keys = |keys: &[&str]| {
            message!("split-keys", keys = Arg::join(key!("list-comma"), keys.iter().copied()))
        };
        let preview = SplitPreview { left: keys(&["a"]), right: keys(&["m", "x"]) };
        assert_eq!(SplitPreview::new(&frame, "m"), Some(preview));
        let right = SplitPreview::new(&frame, "y").map(|preview| preview.right);
        assert_eq!(right, Some(message!("split-no-keys")));
    }

    #[test]
    fn large_region_is_previewed_only_at_suggested_median() {
        let mut frame = frame_with_data(&["k1"], &[(4, &["1"])]);
        let table = frame.data.as_mut().expect("no table");
        table.has_later = true;
        table.median = Some(Median { key: "k50".into(), left: 50, right: 51 });
        assert_eq!(suggested_split_key(&frame), "k50");
        assert!(SplitPreview::new(&frame, "k50").is_some());
        assert_eq!(SplitPreview::new(&frame, "k2"), None);
    }
}
