//! Encodes a recorded run in the URL fragment of a share link: `#run=…`.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};

/// Prefix of a URL fragment that contains a run.
pub const PREFIX: &str = "#run=";
/// Maximum length of an encoded run, in characters. Many chat and email clients truncate longer
/// links.
pub const MAX_LENGTH: usize = 8_000;

/// Encodes a run as a URL fragment.
#[must_use]
pub fn encode_fragment(run: &[u8]) -> String {
    format!("{PREFIX}{}", BASE64_URL_SAFE_NO_PAD.encode(run))
}

/// Decodes the run in a URL fragment. Returns `None` if the fragment contains no run, and an empty
/// vector if the encoding is invalid.
#[must_use]
pub fn decode_fragment(fragment: &str) -> Option<Vec<u8>> {
    let text = fragment.strip_prefix(PREFIX)?;
    Some(BASE64_URL_SAFE_NO_PAD.decode(text).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fragment_round_trips() {
        let run: Vec<u8> = (0..=255).collect();
        assert_eq!(decode_fragment(&encode_fragment(&run)), Some(run));
        assert_eq!(decode_fragment(""), None);
        assert_eq!(decode_fragment("#top"), None);
        assert_eq!(decode_fragment("#run=%%%"), Some(Vec::new()));
    }
}
