//! Reads the attributes of an embed, as a lecturer copies them from the course page.

const ELEMENT: &str = "<raft-playground";
const ENTITIES: [(&str, &str); 4] = [
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&quot;", "\""),
    ("&amp;", "&"),
];

/// The names and values in the first element of `text`, or in `stores=3 seed="7"` without an
/// element. Names have underscores in place of hyphens, as in the address of an embed.
pub(crate) fn read(text: &str) -> Vec<(String, String)> {
    let mut rest = text.split_once(ELEMENT).map_or(text, |(_, rest)| rest);
    let mut attributes = Vec::new();
    loop {
        rest = rest.trim_start_matches(|sign: char| sign.is_whitespace() || sign == '/');
        if rest.is_empty() || rest.starts_with('>') {
            return attributes;
        }
        let (name, after) = word(rest, "=>");
        let value;
        (value, rest) = match after.trim_start().strip_prefix('=') {
            Some(after) => quoted(after.trim_start()),
            None => ("", after),
        };
        let plain = |text: String, (entity, sign): &(&str, &str)| text.replace(entity, sign);
        let value = ENTITIES.iter().fold(value.to_owned(), plain);
        attributes.push((name.to_lowercase().replace('-', "_"), value));
    }
}

/// Splits before the first space or sign of `ends`.
fn word<'a>(text: &'a str, ends: &str) -> (&'a str, &'a str) {
    let end = text.find(|sign: char| sign.is_whitespace() || ends.contains(sign));
    text.split_at(end.unwrap_or(text.len()))
}

/// The value at the start of `text`, and what follows it.
fn quoted(text: &str) -> (&str, &str) {
    let inside = |quote| {
        let rest = text.strip_prefix(quote)?;
        Some(rest.split_once(quote).unwrap_or((rest, "")))
    };
    let found = inside('"').or_else(|| inside('\''));
    found.unwrap_or_else(|| word(text, ">"))
}
