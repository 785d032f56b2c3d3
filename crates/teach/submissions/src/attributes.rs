//! Parses the attributes of an embed element that an instructor pasted from the course page.

const OPENING_TAG: &str = "<raft-playground";
const HTML_ENTITIES: [(&str, &str); 4] =
    [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&amp;", "&")];

/// Parses the attribute names and values of the first `<raft-playground>` element in `text`, or of
/// a bare attribute list such as `stores=3 seed="7"`. Hyphens in names are replaced with
/// underscores, as in an embed's URL.
pub(crate) fn parse_attributes(text: &str) -> Vec<(String, String)> {
    let mut rest = text.split_once(OPENING_TAG).map_or(text, |(_, rest)| rest);
    let mut attributes = Vec::new();
    loop {
        rest = rest.trim_start_matches(|ch: char| ch.is_whitespace() || ch == '/');
        if rest.is_empty() || rest.starts_with('>') {
            return attributes;
        }
        let (name, after) = split_word(rest, "=>");
        let (value, after) = match after.trim_start().strip_prefix('=') {
            Some(after) => split_value(after.trim_start()),
            None => ("", after),
        };
        rest = after;
        attributes.push((name.to_lowercase().replace('-', "_"), unescape(value)));
    }
}

fn unescape(value: &str) -> String {
    HTML_ENTITIES.iter().fold(value.to_owned(), |text, (entity, ch)| text.replace(entity, ch))
}

/// Splits `text` before the first whitespace or character in `ends`.
fn split_word<'a>(text: &'a str, ends: &str) -> (&'a str, &'a str) {
    let end = text.find(|ch: char| ch.is_whitespace() || ends.contains(ch));
    text.split_at(end.unwrap_or(text.len()))
}

/// Splits `text` into its leading, possibly quoted, value and the rest.
fn split_value(text: &str) -> (&str, &str) {
    for quote in ['"', '\''] {
        if let Some(rest) = text.strip_prefix(quote) {
            return rest.split_once(quote).unwrap_or((rest, ""));
        }
    }
    split_word(text, ">")
}
