//! Formats bytes and numbers.

pub use i18n::{
    format::{SHOWN_MAX, clip, ends, seconds, shown},
    grouped,
};
use types::store::ColumnFamily;

/// Maximum number of characters shown of a message.
pub const MESSAGE_MAX: usize = 240;

/// A key with its column family in front, unless that is the default one.
#[must_use]
pub fn shown_in(cf: ColumnFamily, key: &[u8]) -> String {
    family(cf) + &shown(key)
}

/// The prefix that names a key's column family.
#[must_use]
pub fn family(cf: ColumnFamily) -> String {
    match cf {
        ColumnFamily::Default => String::new(),
        ColumnFamily::Lock | ColumnFamily::Write => format!("{}:", cf.name()),
    }
}

/// Bytes in hexadecimal without spaces.
#[must_use]
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Bytes in hexadecimal, in pairs. The middle of long values is left out.
#[must_use]
pub fn hex_short(bytes: &[u8]) -> String {
    let pairs = |part: &[u8]| {
        part.iter()
            .map(|byte| format!("{byte:02x}"))
            .collect::<Vec<_>>()
            .join(" ")
    };
    match bytes.len() {
        0..=6 => pairs(bytes),
        len => format!("{} … {}", pairs(&bytes[..2]), pairs(&bytes[len - 3..])),
    }
}

/// Elides the middle of a message longer than `limit` characters. A message may quote a long line
/// of user input, and the reason is at its start or end.
#[must_use]
pub fn shorten(text: &str, limit: usize) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let signs: Vec<char> = words.join(" ").chars().collect();
    if signs.len() <= limit {
        return text.to_owned();
    }
    let part = |signs: &[char]| signs.iter().collect::<String>();
    let (begin, end) = (&signs[..limit / 2], &signs[signs.len() - limit / 2..]);
    format!("{} … {}", part(begin), part(end))
}

/// The first element that occurs twice in a value. Course test clients append elements such as `x 0
/// 1 y`.
#[must_use]
pub fn repeated(value: &str) -> Option<&str> {
    let elements = || value.split_inclusive('y').enumerate();
    let is_repeated = |(nth, element): &(usize, &str)| {
        element.starts_with('x') && elements().any(|(other, same)| other > *nth && same == *element)
    };
    elements().find(is_repeated).map(|(_, element)| element)
}

/// Formats a byte count in B, KB or MB, rounded down. 1 KB is 1,024 bytes.
#[must_use]
pub fn size(bytes: u64) -> String {
    match bytes {
        0..1_024 => format!("{bytes} B"),
        1_024..1_048_576 => format!("{} KB", bytes >> 10),
        _ => format!("{} MB", bytes >> 20),
    }
}

/// A speed in thousandths as a factor: `0.01×`, `1×`.
#[must_use]
pub fn factor(permille: u32) -> String {
    let text = format!("{}.{:03}", permille / 1_000, permille % 1_000);
    format!("{}×", text.trim_end_matches('0').trim_end_matches('.'))
}

/// A measured speed in thousandths as a factor, rounded to the digits that are meaningful.
#[must_use]
pub fn measured(permille: u32) -> String {
    factor(match permille {
        0..50 => permille,
        50..2_000 => (permille + 5) / 10 * 10,
        _ => (permille + 50) / 100 * 100,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unbounded_range_ends_use_symbols() {
        let text = |start: &[u8], end: &[u8]| {
            let (start, end) = ends(start, end);
            format!("[{start}, {end})")
        };
        assert_eq!(text(b"", b""), "[\"\", ∞)");
        assert_eq!(text(b"h", b"p"), "[h, p)");
    }

    #[test]
    fn repeated_finds_duplicate_append() {
        let once: String = (0..50).map(|nth| format!("x 1 {nth} y")).collect();
        assert_eq!(repeated(&once), None);
        assert_eq!(repeated(&format!("{once}x 1 3 y")), Some("x 1 3 y"));
        assert_eq!(repeated("yellow yellow"), None);
    }

    #[test]
    fn shorten_keeps_start_and_end() {
        let text = format!("line 3:\n  |\n3 | {}\n  unknown word", "long ".repeat(200));
        let short = shorten(&text, 60);
        assert!(short.starts_with("line 3: | 3 | long"), "{short}");
        assert!(short.ends_with("long unknown word"), "{short}");
        assert!(short.chars().count() <= 63);
        assert_eq!(shorten("one\nline", 60), "one\nline");
    }

    #[test]
    fn non_text_bytes_are_escaped() {
        assert_eq!(shown("mango 芒果".as_bytes()), "mango 芒果");
        assert_eq!(shown(b"a\xffb\n"), "a\\xffb\\n");
        let turned = "\u{202e}evil\u{200b}";
        assert_eq!(shown(turned.as_bytes()), "\\u{202e}evil\\u{200b}");
    }

    #[test]
    fn long_values_truncate_at_char_boundary() {
        let long = "芒".repeat(1_000);
        let text = shown(long.as_bytes());
        assert_eq!(text, "芒".repeat(SHOWN_MAX / 3) + "…");
        assert_eq!(shown(&[b'a'; SHOWN_MAX]).len(), SHOWN_MAX);
    }

    #[test]
    fn number_formats() {
        assert_eq!(grouped(1_842), "1\u{2009}842");
        assert_eq!(grouped(999), "999");
        assert_eq!(seconds(42_318_900), "42.318");
        assert_eq!(factor(10), "0.01×");
        assert_eq!(factor(1_000), "1×");
        assert_eq!(factor(10_000), "10×");
        assert_eq!(measured(994), "0.99×");
        assert_eq!(measured(99), "0.1×");
        assert_eq!(measured(9), "0.009×");
        assert_eq!(clip("abcdef", 3), "abc…");
    }
}
