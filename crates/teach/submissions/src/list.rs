//! Finds names and links in a list: lines of text, a CSV file, or cells copied from a spreadsheet.

use serde::{Deserialize, Serialize};
use teach_types::link::PREFIX as RUN;

/// Maximum length of a student's name, in characters. Longer names are truncated.
const MAX_NAME_CHARS: usize = 80;
const CELL_SEPARATORS: [char; 5] = ['\t', ',', ';', '，', '；'];
/// The first line is treated as a header row if it contains one of these words and no link.
const HEADER_KEYWORDS: [&str; 4] = ["link", "links", "url", "链接"];

/// A student's submission, parsed from one line of the pasted list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// The student's name, which may be empty. It is taken from the cells before the link, or from
    /// the cells after it if the link comes first.
    pub name: String,
    /// The distinct recorded runs in the line, each as a URL fragment (`#run=…`). The rest of each
    /// URL is discarded, because it is untrusted and could point to any site.
    pub runs: Vec<String>,
}

/// Reads one submission per line. Blank lines are kept, except at the end, so that the rows line up
/// with the spreadsheet that the list came from.
#[must_use]
pub fn parse_submission_list(text: &str) -> Vec<Submission> {
    let text =
        text.trim_start_matches('\u{feff}').trim_end().replace("\r\n", "\n").replace('\r', "\n");
    let mut rest = text.as_str();
    let mut list = Vec::new();
    while !rest.is_empty() {
        let (cells, remaining) = split_row(rest);
        list.push(parse_submission(&cells));
        rest = remaining;
    }
    if list.first().is_some_and(is_header) {
        list.remove(0);
    }
    list
}

fn is_header(first: &Submission) -> bool {
    let mut words = first.name.split(|ch: char| !ch.is_alphanumeric());
    first.runs.is_empty()
        && words.any(|word| HEADER_KEYWORDS.contains(&word.to_lowercase().as_str()))
}

/// Returns the cells of the first row and the remaining text. Line breaks within a quoted cell do
/// not end the row, so a student cannot inject a row under another student's name.
fn split_row(mut text: &str) -> (Vec<String>, &str) {
    let mut cells = Vec::new();
    loop {
        let (cell, rest) = split_quoted_cell(text).unwrap_or_else(|| {
            let (cell, rest) = text.split_at(text.find(is_cell_delimiter).unwrap_or(text.len()));
            (cell.to_owned(), rest)
        });
        cells.push(cell);
        match rest.strip_prefix(CELL_SEPARATORS) {
            Some(rest) => text = rest,
            None => return (cells, rest.strip_prefix('\n').unwrap_or(rest)),
        }
    }
}

fn is_cell_delimiter(ch: char) -> bool {
    ch == '\n' || CELL_SEPARATORS.contains(&ch)
}

/// Splits `text` into the contents of its first cell and the remaining text. Returns `None` if that
/// cell is not entirely enclosed in quotes.
fn split_quoted_cell(text: &str) -> Option<(String, &str)> {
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
    let cells: Vec<&str> =
        cells.iter().map(|cell| cell.trim()).filter(|cell| !cell.is_empty()).collect();
    let text = cells.join(", ");
    Submission { name: extract_name(&text), runs: extract_runs(&text) }
}

/// Returns the words before the first link or, if the text starts with a link, after the last one.
fn extract_name(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let is_link = |word: &&str| word.contains("://") || word.contains(RUN);
    let name_words = match words.iter().position(is_link) {
        Some(0) => words.rsplit(is_link).next().unwrap_or_default(),
        Some(first) => &words[..first],
        None => &words,
    };
    let name: String =
        name_words.join(" ").trim_end_matches([',', ':']).chars().take(MAX_NAME_CHARS).collect();
    sanitize(&name)
}

fn extract_runs(text: &str) -> Vec<String> {
    let mut runs: Vec<String> = text
        .split(RUN)
        .skip(1)
        .map(|rest| {
            let payload: String = rest.chars().take_while(|&ch| is_base64_url(ch)).collect();
            format!("{RUN}{payload}")
        })
        .collect();
    runs.dedup();
    runs
}

const fn is_base64_url(ch: char) -> bool {
    ch.is_ascii_alphanumeric() || matches!(ch, '-' | '_')
}

/// Replaces control characters and bidirectional overrides with spaces.
pub(crate) fn sanitize(text: &str) -> String {
    let is_bidi_control = |ch| matches!(ch, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_control = |ch: char| ch.is_control() || matches!(ch, '\u{2028}' | '\u{2029}');
    text.replace(|ch| is_control(ch) || is_bidi_control(ch), " ")
}
