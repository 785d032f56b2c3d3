//! Finds names and links in a list: lines of text, a CSV file, or cells copied from a spreadsheet.
//!
//! The `csv` crate does not fit. It skips empty rows, needs to know the separator, and lets one
//! unclosed quote in a typed list swallow all later rows.

use serde::{Deserialize, Serialize};
use teach_types::link::find_links;

const CELL_SEPARATORS: [char; 5] = ['\t', ',', ';', '，', '；'];

/// One row of the list. It is a submission if it has a link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// All text of the row except its links, because any cell could hold the student's name.
    pub name: String,
    /// The distinct recorded runs in the row, each as a URL fragment (`#run=…`). The rest of each
    /// URL is discarded, because it is untrusted and could point to any site.
    pub runs: Vec<String>,
}

/// Reads every row, also a header or an empty one, so that the results line up with the spreadsheet
/// that the list came from.
#[must_use]
pub fn parse_submission_list(text: &str) -> Vec<Submission> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    // A spreadsheet hides this line, which only names the separator.
    let mut rest = match text.split_once('\n') {
        Some(("sep=;" | "sep=," | "sep=\t", rows)) => rows,
        _ => &text,
    };
    // Among tabs, a quote after a comma is only text.
    let has_tabs = rest.lines().find(|line| !line.is_empty()).is_some_and(|row| row.contains('\t'));
    let separators: &[char] = if has_tabs { &['\t'] } else { &CELL_SEPARATORS };
    let mut list = Vec::new();
    while !rest.is_empty() {
        let (cells, remaining) = split_row(rest, separators);
        list.push(parse_submission(&cells));
        rest = remaining;
    }
    list
}

/// Returns the cells of the first row and the remaining text. Line breaks within a quoted cell do
/// not end the row, so a student cannot inject a row under another student's name.
fn split_row<'a>(mut text: &'a str, separators: &[char]) -> (Vec<String>, &'a str) {
    let is_cell_delimiter = |ch| ch == '\n' || separators.contains(&ch);
    let mut cells = Vec::new();
    loop {
        let (cell, rest) = split_quoted_cell(text, is_cell_delimiter).unwrap_or_else(|| {
            let (cell, rest) = text.split_at(text.find(is_cell_delimiter).unwrap_or(text.len()));
            (cell.to_owned(), rest)
        });
        cells.push(cell);
        match rest.strip_prefix(separators) {
            Some(rest) => text = rest,
            None => return (cells, rest.strip_prefix('\n').unwrap_or(rest)),
        }
    }
}

/// Splits `text` into the contents of its first cell and the remaining text. Returns `None` if that
/// cell is not entirely enclosed in quotes.
fn split_quoted_cell(
    text: &str,
    is_cell_delimiter: impl Fn(char) -> bool,
) -> Option<(String, &str)> {
    let mut rest = text.strip_prefix('"')?;
    let mut cell = String::new();
    loop {
        let (part, after) = rest.split_once('"')?;
        cell.push_str(part);
        // Two consecutive quotes stand for one. A single quote ends the cell.
        let Some(after_escape) = after.strip_prefix('"') else {
            let is_cell_end = after.chars().next().is_none_or(is_cell_delimiter);
            return is_cell_end.then_some((cell, after));
        };
        cell.push('"');
        rest = after_escape;
    }
}

fn parse_submission(cells: &[String]) -> Submission {
    let (mut texts, mut runs) = (Vec::new(), Vec::new());
    for cell in cells {
        let mut start = 0;
        for link in find_links(cell) {
            texts.push(
                cell[start..link.range.start].trim_end().trim_end_matches([':', '：', ',', '<']),
            );
            start =
                cell.len() - cell[link.range.end..].trim_start_matches([':', '：', ',', '>']).len();
            runs.push(link.fragment);
        }
        texts.push(&cell[start..]);
    }
    runs.sort();
    runs.dedup();
    let texts: Vec<&str> =
        texts.into_iter().map(str::trim).filter(|text| !text.is_empty()).collect();
    Submission { name: sanitize(&texts.join(", ")), runs }
}

/// Replaces control characters and bidirectional overrides with spaces.
pub(crate) fn sanitize(text: &str) -> String {
    let is_bidi_control = |ch| matches!(ch, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_control = |ch: char| ch.is_control() || matches!(ch, '\u{2028}' | '\u{2029}');
    text.replace(|ch| is_control(ch) || is_bidi_control(ch), " ")
}
