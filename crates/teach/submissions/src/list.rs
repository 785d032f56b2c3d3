//! Finds names and links in a list: lines of text, a CSV file, or cells copied from a spreadsheet.
//!
//! The `csv` crate does not fit. It skips empty rows, needs to know the separator, and lets one
//! unclosed quote in a typed list swallow all later rows.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use i18n::{Message, message};
use serde::{Deserialize, Serialize};
use teach_types::{
    link::{decode_fragment, find_links},
    shared_figure::SCRIPT_MAGIC,
    submissions::{MAX_LIST_BYTES, MAX_LIST_LINKS, MAX_LIST_MEGABYTES, MAX_LIST_ROWS},
};

const CELL_SEPARATORS: [char; 5] = ['\t', ',', ';', '，', '；'];

/// Why none of a list's rows are checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListError {
    TooLarge,
    TooManyRows,
    TooManyLinks,
    /// The row with this 1-based number is either one row with a line break in a quoted cell, or
    /// several with stray quotes. A wrong guess would put all later results beside other students.
    AmbiguousQuote(usize),
    NoLinks,
}

impl ListError {
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Self::TooLarge => message!("submissions-list-too-large", limit = MAX_LIST_MEGABYTES),
            Self::TooManyRows => message!("submissions-too-many-rows", limit = MAX_LIST_ROWS),
            Self::TooManyLinks => message!("submissions-too-many-links", limit = MAX_LIST_LINKS),
            Self::AmbiguousQuote(row) => message!("submissions-ambiguous-quote", row),
            Self::NoLinks => message!("submissions-no-links"),
        }
    }
}

/// One row of the list. It is a submission if it has a link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// All text of the row except its links, because any cell could hold the student's name.
    pub name: String,
    /// The distinct recorded runs in the row, or else its scripts, each as a URL fragment
    /// (`#run=…`). The rest of each URL is discarded, because it could point to any site.
    pub runs: Vec<String>,
}

impl Submission {
    pub(crate) fn has_run(&self) -> bool {
        self.runs.iter().any(|fragment| !is_script(fragment))
    }
}

fn is_script(fragment: &str) -> bool {
    matches!(decode_fragment(fragment), Some(Ok(payload)) if payload.starts_with(SCRIPT_MAGIC))
}

/// Reads every row, also a header or an empty one, so that the results line up with the spreadsheet
/// that the list came from.
///
/// # Errors
///
/// Fails if the list is too long, if its rows cannot be told apart, or if it has no link.
pub fn parse_submission_list(text: &str) -> Result<Vec<Submission>, ListError> {
    if text.len() > MAX_LIST_BYTES {
        return Err(ListError::TooLarge);
    }
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    // A spreadsheet hides this line, which only names the separator.
    let mut rest = match text.split_once('\n') {
        Some(("sep=;" | "sep=," | "sep=\t", rows)) => rows,
        _ => &text,
    };
    let has_tabs = starts_with_tabbed_cell(rest.trim_start_matches('\n'));
    let mut list = Vec::new();
    let mut widths = BTreeMap::<usize, usize>::new();
    let mut line_widths = Vec::new();
    let mut link_count = 0;
    while !rest.is_empty() {
        if list.len() == MAX_LIST_ROWS {
            return Err(ListError::TooManyRows);
        }
        // Among tabs, a quote after a comma is only text.
        let is_tabbed = has_tabs && starts_with_tabbed_cell(rest);
        let separators: &[char] = if is_tabbed { &['\t'] } else { &CELL_SEPARATORS };
        let (row, remaining) = Row::split(rest, separators);
        link_count += row.link_count;
        if link_count > MAX_LIST_LINKS {
            return Err(ListError::TooManyLinks);
        }
        if let Some(lines) = row.outer_lines() {
            let counts = lines.map(|line| row.count_separators(line, separators));
            if row.may_be_several(lines, counts) {
                return Err(ListError::AmbiguousQuote(list.len() + 1));
            }
            line_widths.push((list.len() + 1, counts));
        }
        if row.separator_count > 0 {
            *widths.entry(row.separator_count).or_default() += 1;
        }
        list.push(row.into_submission());
        rest = remaining;
    }
    // If a stray quote is closed in an earlier column, only the other rows show that this one is
    // too wide, and that its lines are whole rows.
    if let Some((usual, _)) = widths.into_iter().rev().max_by_key(|(_, rows)| *rows)
        && let Some((row, _)) = line_widths.iter().find(|(_, counts)| *counts == [usual; 2])
    {
        return Err(ListError::AmbiguousQuote(*row));
    }
    if !list.iter().any(Submission::has_run) {
        return Err(ListError::NoLinks);
    }
    Ok(list)
}

/// Whether the first line has a tab that no quote precedes.
fn starts_with_tabbed_cell(text: &str) -> bool {
    text.chars().find(|ch| matches!(ch, '\t' | '"' | '\n')) == Some('\t')
}

#[derive(Default)]
struct Row<'a> {
    source: &'a str,
    name: String,
    runs: BTreeSet<String>,
    /// Includes repeated links. Reading stops once this exceeds the limit of the list.
    link_count: usize,
    separator_count: usize,
    /// Whether a cell with a line break starts and ends with what could be a ditto mark.
    has_ditto_marks: bool,
}

impl<'a> Row<'a> {
    /// Returns the first row and the remaining text. Line breaks within a quoted cell do not end
    /// the row, so a student cannot inject a row under another student's name.
    fn split(text: &'a str, separators: &[char]) -> (Self, &'a str) {
        let is_delimiter = |ch| ch == '\n' || separators.contains(&ch);
        let mut row = Self::default();
        let mut rest = text;
        loop {
            let (cell, after) = split_quoted_cell(rest, is_delimiter)
                .unwrap_or_else(|| split_plain_cell(rest, is_delimiter));
            // An answer often has blank lines around it.
            let is_padded = cell.starts_with('\n') && cell.ends_with('\n');
            row.has_ditto_marks |= cell.starts_with(is_delimiter)
                && cell.ends_with(is_delimiter)
                && cell.contains('\n')
                && !is_padded;
            row.push_cell(&cell);
            let Some(next) = after.strip_prefix(separators) else {
                row.source = &text[..text.len() - after.len()];
                return (row, after.strip_prefix('\n').unwrap_or(after));
            };
            // Exports pad their rows with empty cells.
            rest = next.trim_start_matches(separators);
            row.separator_count += 1 + next[..next.len() - rest.len()].chars().count();
        }
    }

    /// The first and the last line, if the row has several.
    fn outer_lines(&self) -> Option<[&'a str; 2]> {
        Some([self.source.split_once('\n')?.0, self.source.rsplit_once('\n')?.1])
    }

    /// How many separators `line` would have as a row of its own.
    fn count_separators(&self, line: &str, separators: &[char]) -> usize {
        // In a table, these are the commas of a sentence.
        let in_prose = line.matches(", ").chain(line.matches('，')).count();
        let all = line.matches(separators).count();
        if self.separator_count > 0 && separators.len() > 1 { all - in_prose } else { all }
    }

    /// Whether the outer lines, which have `counts` separators, look like whole rows.
    fn may_be_several(&self, [first, last]: [&str; 2], counts: [usize; 2]) -> bool {
        let have_links = [first, last].iter().all(|line| find_links(line).next().is_some());
        let have_all_cells = counts.iter().all(|count| *count >= self.separator_count);
        let have_same_cells = counts[0] == counts[1] && counts[0] > 0;
        // The last cell of one line and the first of the next.
        let are_marks_adjacent = first.ends_with('"') && last.starts_with('"');
        self.has_ditto_marks
            || (have_all_cells && (have_same_cells || have_links))
            || (are_marks_adjacent && have_links)
    }

    fn push_cell(&mut self, cell: &str) {
        let mut start = 0;
        for link in find_links(cell).take(MAX_LIST_LINKS + 1 - self.link_count) {
            self.link_count += 1;
            let before = cell[start..link.range.start].trim_end();
            self.push_text(before.trim_end_matches([':', '：', ',', '<']));
            start =
                cell.len() - cell[link.range.end..].trim_start_matches([':', '：', ',', '>']).len();
            self.runs.insert(link.fragment);
        }
        self.push_text(&cell[start..]);
    }

    fn push_text(&mut self, text: &str) {
        let text = text.trim();
        if !text.is_empty() && !self.name.is_empty() {
            self.name += ", ";
        }
        self.name += text;
    }

    fn into_submission(self) -> Submission {
        let mut submission = Submission { name: sanitize(&self.name), runs: Vec::new() };
        for run in self.runs {
            // A chat shows a shortened link beside the whole one.
            submission.runs.pop_if(|shorter| run.starts_with(shorter.as_str()));
            submission.runs.push(run);
        }
        // An export can repeat the question, with the assignment's link, in every row.
        if submission.has_run() {
            submission.runs.retain(|fragment| !is_script(fragment));
        }
        submission
    }
}

/// Splits `text` into its first cell and the remaining text.
fn split_plain_cell(text: &str, is_delimiter: impl Fn(char) -> bool) -> (Cow<'_, str>, &str) {
    // Proofpoint ends a link with `__;BASE64!!…`.
    let is_in_link = |at: usize| {
        let is_base64 = |ch: char| ch.is_ascii_alphanumeric() || "-_".contains(ch);
        let tail = text[at..].strip_prefix(';').filter(|_| text[..at].ends_with("__"));
        tail.is_some_and(|tail| tail.trim_start_matches(is_base64).starts_with("!!"))
    };
    let end = text.match_indices(is_delimiter).map(|(at, _)| at).find(|at| !is_in_link(*at));
    let (cell, rest) = text.split_at(end.unwrap_or(text.len()));
    (cell.into(), rest)
}

/// Like [`split_plain_cell`], but returns `None` unless the cell is entirely enclosed in quotes.
fn split_quoted_cell(
    text: &str,
    is_delimiter: impl Fn(char) -> bool,
) -> Option<(Cow<'_, str>, &str)> {
    let mut rest = text.strip_prefix('"')?;
    let mut cell = String::new();
    loop {
        let (part, after) = rest.split_once('"')?;
        cell.push_str(part);
        // Two consecutive quotes stand for one. A single quote ends the cell.
        let Some(after_escape) = after.strip_prefix('"') else {
            let is_cell_end = after.chars().next().is_none_or(is_delimiter);
            return is_cell_end.then_some((cell.into(), after));
        };
        cell.push('"');
        rest = after_escape;
    }
}

/// Replaces control characters and bidirectional overrides with spaces.
pub(crate) fn sanitize(text: &str) -> String {
    let is_bidi_control = |ch| matches!(ch, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_control = |ch: char| ch.is_control() || matches!(ch, '\u{2028}' | '\u{2029}');
    text.replace(|ch| is_control(ch) || is_bidi_control(ch), " ")
}
