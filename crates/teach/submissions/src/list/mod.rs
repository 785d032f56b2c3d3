//! Finds names and links in a list: lines of text, a CSV file, or cells copied from a spreadsheet.

mod cells;
mod rows;

use std::collections::BTreeSet;

use i18n::{Message, message};
use serde::{Deserialize, Serialize};
use teach_types::{
    link::{decode_fragment, find_links},
    shared_figure::SCRIPT_MAGIC,
    submissions::{MAX_LIST_BYTES, MAX_LIST_LINKS, MAX_LIST_MEGABYTES, MAX_LIST_ROWS},
};

use self::{
    cells::{SEPARATORS, TAB, is_delimiter, split_plain_cell, split_quoted_cell},
    rows::split_rows,
};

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
    let text = match text.split_once('\n') {
        Some(("sep=;" | "sep=," | "sep=\t", rows)) => rows,
        _ => &text,
    };
    let rows = split_rows(text)?;
    if rows.len() > MAX_LIST_ROWS {
        return Err(ListError::TooManyRows);
    }
    let has_tabs = starts_with_tabbed_cell(text.trim_start_matches('\n'));
    let mut list = Vec::new();
    let mut link_count = 0;
    for row in rows {
        // Among tabs, a comma is only text.
        let is_tabbed = has_tabs && starts_with_tabbed_cell(row);
        let content = RowContent::read(row, if is_tabbed { TAB } else { SEPARATORS });
        link_count += content.link_count;
        if link_count > MAX_LIST_LINKS {
            return Err(ListError::TooManyLinks);
        }
        list.push(content.into_submission());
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
struct RowContent {
    name: String,
    runs: BTreeSet<String>,
    /// Includes repeated links. Reading stops once this exceeds the limit of the list.
    link_count: usize,
}

impl RowContent {
    fn read(mut row: &str, separators: &[char]) -> Self {
        let mut content = Self::default();
        while !row.is_empty() {
            let rest = if let Some((cell, rest)) = split_quoted_cell(row, separators) {
                content.push_cell(&cell.replace("\"\"", "\""));
                rest
            } else {
                let (cell, rest) = split_plain_cell(row, separators);
                content.push_cell(cell);
                rest
            };
            row = rest.trim_start_matches(|ch| is_delimiter(ch, separators));
        }
        content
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

/// Replaces control characters and bidirectional overrides with spaces.
pub(crate) fn sanitize(text: &str) -> String {
    let is_bidi_control = |ch| matches!(ch, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_control = |ch: char| ch.is_control() || matches!(ch, '\u{2028}' | '\u{2029}');
    text.replace(|ch| is_control(ch) || is_bidi_control(ch), " ")
}
