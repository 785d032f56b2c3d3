//! Encodes a recorded run in the URL fragment of a share link: `#run=…`.
//!
//! Chat applications and course systems append text to links, wrap them and cut them off. The run
//! is therefore preceded by its length and checksum.

use base64::{
    Engine, alphabet,
    engine::general_purpose::{GeneralPurpose, NO_PAD},
};
use types::codec;

/// Prefix of a URL fragment that contains a run.
pub const PREFIX: &str = "#run=";
/// Maximum length of an encoded run, in characters. Many chat and email clients truncate longer
/// links.
pub const MAX_LENGTH: usize = 8_000;

/// A link that was cut off or extended can end in the middle of a byte.
const BASE64: GeneralPurpose =
    GeneralPurpose::new(&alphabet::URL_SAFE, NO_PAD.with_decode_allow_trailing_bits(true));
/// The whitespace that remains in a URL that was wrapped across lines.
const WHITESPACE: [&str; 3] = ["%20", "%0D", "%0A"];

/// Why the run in a link cannot be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The end of the link is missing.
    #[error("the link is truncated; copy all of it")]
    Truncated,
    /// Some characters of the link have changed.
    #[error("the link is corrupt; copy it again")]
    Corrupt,
}

/// Encodes a run as a URL fragment.
#[must_use]
pub fn encode_fragment(run: &[u8]) -> String {
    let length = u32::try_from(run.len()).expect("a run is shorter than 4 GB");
    let bytes = [&length.to_le_bytes(), &checksum(run), run].concat();
    format!("{PREFIX}{}", BASE64.encode(bytes))
}

/// Decodes the run in a URL fragment, and ignores any text after it. Returns `None` if the fragment
/// is not that of a share link.
#[must_use]
pub fn decode_fragment(fragment: &str) -> Option<Result<Vec<u8>, LinkError>> {
    let text = fragment.strip_prefix(PREFIX).or_else(|| fragment.strip_prefix("#run%3D"))?;
    Some(decode_run(text))
}

fn decode_run(text: &str) -> Result<Vec<u8>, LinkError> {
    let bytes = BASE64.decode(leading_base64(text)).or(Err(LinkError::Corrupt))?;
    let (length, rest) = bytes.split_first_chunk().ok_or(LinkError::Truncated)?;
    let (expected, rest) = rest.split_first_chunk().ok_or(LinkError::Truncated)?;
    let run = rest.get(..u32::from_le_bytes(*length) as usize).ok_or(LinkError::Truncated)?;
    if checksum(run) != *expected {
        return Err(LinkError::Corrupt);
    }
    Ok(run.to_vec())
}

/// Returns the longest prefix of `text` that is valid Base64, without whitespace.
fn leading_base64(text: &str) -> String {
    let unwrapped = WHITESPACE.iter().fold(text.to_owned(), |text, space| text.replace(space, ""));
    let is_digit = |ch: &char| ch.is_ascii_alphanumeric() || matches!(ch, '-' | '_');
    let mut digits: String = unwrapped.chars().take_while(is_digit).collect();
    // A single digit is less than a byte.
    if digits.len() % 4 == 1 {
        digits.pop();
    }
    digits
}

fn checksum(run: &[u8]) -> [u8; 4] {
    (codec::hash(run) as u32).to_le_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_fragments_have_no_run() {
        assert_eq!(decode_fragment(""), None);
        assert_eq!(decode_fragment("#top"), None);
    }

    #[test]
    fn appended_text_is_ignored() {
        for length in 250..=255 {
            let run: Vec<u8> = (0..length).collect();
            for suffix in ["", ".", "%E3%80%82", "?from=timeline", "&x=1", ").", "_", "%20see"] {
                let fragment = encode_fragment(&run) + suffix;
                assert_eq!(decode_fragment(&fragment), Some(Ok(run.clone())), "{suffix}");
            }
        }
    }

    #[test]
    fn wrapped_and_escaped_link_is_read() {
        let mut fragment = encode_fragment(b"a recorded run").replace('=', "%3D");
        fragment.insert_str(20, "%0D%0A%20");
        assert_eq!(decode_fragment(&fragment), Some(Ok(b"a recorded run".to_vec())));
    }

    #[test]
    fn every_prefix_is_reported_as_truncated() {
        let fragment = encode_fragment(b"a recorded run");
        for end in PREFIX.len()..fragment.len() {
            let cut = format!("{}...", &fragment[..end]);
            assert_eq!(decode_fragment(&cut), Some(Err(LinkError::Truncated)), "{cut}");
        }
    }

    #[test]
    fn changed_character_is_reported_as_corrupt() {
        let mut fragment = encode_fragment(b"a recorded run");
        fragment.replace_range(20..21, "_");
        assert_eq!(decode_fragment(&fragment), Some(Err(LinkError::Corrupt)));
    }
}
