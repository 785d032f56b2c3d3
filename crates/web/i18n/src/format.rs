//! Formats bytes and times in the same way for all languages.

/// At most this many bytes of a key or a value are shown. Megabytes of text would freeze the page.
pub const SHOWN_MAX: usize = 512;

/// Bytes as text. Whatever is not printable UTF-8 is escaped, and long values are cut.
#[must_use]
pub fn shown(bytes: &[u8]) -> String {
    if bytes.len() <= SHOWN_MAX {
        return escaped(bytes);
    }
    let is_inside = |at: &usize| bytes[*at] & 0b1100_0000 == 0b1000_0000;
    let end = (SHOWN_MAX - 3..=SHOWN_MAX).rfind(|at| !is_inside(at));
    escaped(&bytes[..end.unwrap_or(SHOWN_MAX)]) + "…"
}

/// Whether a character is invisible or changes the direction of text.
const fn is_hidden(sign: char) -> bool {
    matches!(sign, '\u{ad}' | '\u{200b}' | '\u{200e}'..='\u{200f}' | '\u{2028}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}' | '\u{feff}')
}

fn escaped(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        for sign in chunk.valid().chars() {
            if sign.is_control() || is_hidden(sign) {
                text.extend(sign.escape_default());
            } else {
                text.push(sign);
            }
        }
        for byte in chunk.invalid() {
            text.push_str(&format!("\\x{byte:02x}"));
        }
    }
    text
}

/// The two ends of a key range. An open start or end has a sign of its own.
#[must_use]
pub fn ends(start: &[u8], end: &[u8]) -> (String, String) {
    let start = match start {
        [] => "\"\"".to_owned(),
        start => shown(start),
    };
    let end = match end {
        [] => "∞".to_owned(),
        end => shown(end),
    };
    (start, end)
}

/// The first `limit` characters, with an ellipsis if there are more.
#[must_use]
pub fn clip(text: &str, limit: usize) -> String {
    match text.char_indices().nth(limit) {
        None => text.to_owned(),
        Some((end, _)) => format!("{}…", &text[..end]),
    }
}

/// Microseconds as seconds with three decimals.
#[must_use]
pub fn seconds(us: u64) -> String {
    format!("{}.{:03}", us / 1_000_000, us / 1_000 % 1_000)
}
