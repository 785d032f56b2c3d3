//! A run in the fragment of an address: `#run=…`.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};

/// The start of the address fragment that holds a run.
pub const START: &str = "#run=";
/// The longest run in a link, in characters. Many chat and mail programs cut longer links.
pub const LENGTH_MAX: usize = 8_000;

/// The address fragment that holds a run.
#[must_use]
pub fn fragment(run: &[u8]) -> String {
    format!("{START}{}", BASE64_URL_SAFE_NO_PAD.encode(run))
}

/// The run in an address fragment; empty if it is damaged, and absent if there is none.
#[must_use]
pub fn run_of(fragment: &str) -> Option<Vec<u8>> {
    let text = fragment.strip_prefix(START)?;
    Some(BASE64_URL_SAFE_NO_PAD.decode(text).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_leads_back_to_the_run_that_it_was_made_of() {
        let run: Vec<u8> = (0..=255).collect();
        assert_eq!(run_of(&fragment(&run)), Some(run));
        assert_eq!(run_of(""), None);
        assert_eq!(run_of("#top"), None);
        assert_eq!(run_of("#run=%%%"), Some(Vec::new()));
    }
}
