//! Splits one cell off the start of a text.

pub(super) const SEPARATORS: &[char] = &['\t', ',', ';', '，', '；'];
pub(super) const TAB: &[char] = &['\t'];

pub(super) fn is_delimiter(ch: char, separators: &[char]) -> bool {
    ch == '\n' || separators.contains(&ch)
}

/// Splits `text` into its first cell and the remaining text.
pub(super) fn split_plain_cell<'a>(text: &'a str, separators: &[char]) -> (&'a str, &'a str) {
    // Proofpoint ends a link with `__;BASE64!!…`.
    let is_in_link = |at: usize| {
        let is_base64 = |ch: char| ch.is_ascii_alphanumeric() || "-_".contains(ch);
        let tail = text[at..].strip_prefix(';').filter(|_| text[..at].ends_with("__"));
        tail.is_some_and(|tail| tail.trim_start_matches(is_base64).starts_with("!!"))
    };
    let ends = text.match_indices(|ch| is_delimiter(ch, separators));
    let end = ends.map(|(at, _)| at).find(|at| !is_in_link(*at));
    text.split_at(end.unwrap_or(text.len()))
}

/// Like [`split_plain_cell`], but returns `None` unless the cell is entirely enclosed in quotes.
/// These are removed, and those within the cell stay doubled.
pub(super) fn split_quoted_cell<'a>(
    text: &'a str,
    separators: &[char],
) -> Option<(&'a str, &'a str)> {
    let inner = text.strip_prefix('"')?;
    let mut after = inner.split_once('"')?.1;
    // Two consecutive quotes stand for one. A single quote ends the cell.
    while let Some(rest) = after.strip_prefix('"') {
        after = rest.split_once('"')?.1;
    }
    let is_cell_end = after.chars().next().is_none_or(|ch| is_delimiter(ch, separators));
    is_cell_end.then(|| (&inner[..inner.len() - after.len() - 1], after))
}
