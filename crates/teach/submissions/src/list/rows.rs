//! Finds where the rows of a list end.
//!
//! Rows are lines, unless a quoted cell has a line break. Two stray quotes can look like such a
//! cell, so the whole text decides:
//!
//! 1. A file that follows RFC 4180 is read that way if it is rectangular, or if its quoting shows
//!    that a program wrote it. It is ambiguous only if its quotes may be ditto marks in one column,
//!    or if its lines form a table of the same width.
//! 2. A clipboard, which has raw quotes, is read that way if it is rectangular and no cell could be
//!    whole rows.
//! 3. If either is ragged or has one column, it is read that way if no cell seems to hold rows.
//! 4. Otherwise rows are lines, provided that these are rectangular and no joined row fits in.
//!
//! Anything else is ambiguous.
//!
//! The `csv` crate does not fit. It skips empty rows, and never reports a malformed quote.

use teach_types::{link::find_links, submissions::MAX_LIST_ROWS};

use super::{
    ListError,
    cells::{SEPARATORS, TAB, is_delimiter, split_plain_cell, split_quoted_cell},
};

#[derive(Clone, Copy)]
struct Dialect {
    separators: &'static [char],
    /// Whether quotes can enclose a separator in a cell that has no line break.
    quotes_separators: bool,
}

/// The earlier one wins a tie.
const DIALECTS: [Dialect; 5] = [
    Dialect { separators: TAB, quotes_separators: true },
    // A clipboard in which two stray quotes share a line.
    Dialect { separators: TAB, quotes_separators: false },
    Dialect { separators: &[','], quotes_separators: true },
    Dialect { separators: &[';'], quotes_separators: true },
    // Several files that were dropped together.
    Dialect { separators: SEPARATORS, quotes_separators: true },
];

/// Splits `text`, whose lines end with `\n`, into rows. It stops after one row too many.
pub(super) fn split_rows(text: &str) -> Result<Vec<&str>, ListError> {
    let lines = || text.lines().take(MAX_LIST_ROWS + 1).collect();
    // Among tabs, a quote after a comma is only text.
    let is_tabbed = text.lines().all(|line| line.is_empty() || line.contains('\t'));
    let separators = if is_tabbed { TAB } else { SEPARATORS };
    let Some(first_quote) = find_multiline_cell(text, separators) else { return Ok(lines()) };
    let reading = DIALECTS
        .into_iter()
        .rev()
        .filter(|dialect| !is_tabbed || dialect.separators == TAB)
        .map(|dialect| Reading::new(text, dialect))
        .max_by_key(Reading::plausibility)
        .expect("a tab is always a possible separator");

    let line_width = width_of_lines(text, reading.dialect);
    let doubtful = reading.find_doubtful_row(line_width);
    if doubtful.is_none() && reading.is_well_formed() {
        return Ok(reading.rows.iter().map(|row| row.text).collect());
    }
    if line_width.is_some_and(|width| !reading.has_joined_row_that_fits(width)) {
        return Ok(lines());
    }
    let index = doubtful
        .or_else(|| reading.rows.iter().position(Row::is_joined))
        .unwrap_or_else(|| text[..first_quote].matches('\n').count());
    Err(ListError::AmbiguousQuote(index + 1))
}

/// The position of the first quote that may open a cell with a line break.
fn find_multiline_cell(text: &str, separators: &[char]) -> Option<usize> {
    text.match_indices('"').map(|(at, _)| at).find(|&at| {
        text[..at].chars().next_back().is_none_or(|ch| is_delimiter(ch, separators))
            && split_quoted_cell(&text[at..], separators)
                .is_some_and(|(cell, _)| cell.contains('\n'))
    })
}

/// The number of cells in each line, if the lines form a table.
fn width_of_lines(text: &str, dialect: Dialect) -> Option<usize> {
    let width = |line: &str| line.split(dialect.separators).count();
    let is_title = |line: &&str| width(line) == 1 && !line.starts_with('"');
    common_width(text.lines().skip_while(is_title).filter(|line| !line.is_empty()).map(width))
}

/// One column does not count, because every text has that shape.
fn common_width(mut widths: impl Iterator<Item = usize>) -> Option<usize> {
    widths.next().filter(|&first| first > 1 && widths.all(|width| width == first))
}

/// Whether `text` has one of `separators` that is not the punctuation of a sentence.
fn has_bare_separator(text: &str, separators: &[char]) -> bool {
    text.match_indices(separators).any(|(at, separator)| match separator {
        "\t" => true,
        "," | ";" => !text[at + 1..].starts_with([' ', '\n']),
        _ => false,
    })
}

/// Whether the quotes of `cell` may be cells of their own. One suffices among tabs, which answers
/// hardly ever contain.
fn has_ditto_marks(cell: &str, separators: &[char]) -> bool {
    let is_delimiter = |ch| is_delimiter(ch, separators);
    let (first, last) = (cell.starts_with(is_delimiter), cell.ends_with(is_delimiter));
    if separators == TAB { first || last } else { first && last }
}

#[derive(Default)]
struct Row<'a> {
    text: &'a str,
    width: usize,
    /// The cells with a line break, each after its 0-based column.
    multiline_cells: Vec<(usize, &'a str)>,
    quoted_cells: usize,
    has_stray_quote: bool,
    has_escaped_quote: bool,
    /// Whether a space follows a separator, as in a sentence or a typed list.
    is_spaced: bool,
}

impl<'a> Row<'a> {
    /// Returns the first row and the remaining text.
    fn split(text: &'a str, dialect: Dialect) -> (Self, &'a str) {
        let mut row = Self::default();
        let mut rest = text;
        loop {
            let quoted = split_quoted_cell(rest, dialect.separators)
                .filter(|(cell, _)| dialect.quotes_separators || cell.contains('\n'));
            let (cell, after) =
                quoted.unwrap_or_else(|| split_plain_cell(rest, dialect.separators));
            row.has_stray_quote |= quoted.is_none() && cell.contains('"');
            row.has_escaped_quote |= quoted.is_some() && cell.contains('"');
            row.quoted_cells += usize::from(quoted.is_some());
            if cell.contains('\n') {
                row.multiline_cells.push((row.width, cell));
            }
            row.width += 1;
            let Some(next) = after.strip_prefix(dialect.separators) else {
                row.text = &text[..text.len() - after.len()];
                return (row, after.strip_prefix('\n').unwrap_or(after));
            };
            row.is_spaced |= after.starts_with([',', ';']) && next.starts_with(' ');
            rest = next;
        }
    }

    fn is_joined(&self) -> bool {
        !self.multiline_cells.is_empty()
    }

    /// The cells whose quotes may be stray ones, in two rows that are each as wide as this one.
    fn cells_like_whole_rows(&self, separators: &[char]) -> impl Iterator<Item = &'a str> {
        self.multiline_cells.iter().filter_map(move |&(column, cell)| {
            let mut counts = cell.split('\n').map(|line| line.matches(separators).count());
            let are_whole = counts.next() >= Some(self.width - 1 - column)
                && counts.next_back() >= Some(column);
            (self.width > 1 && are_whole).then_some(cell)
        })
    }

    /// Whether the lines may be rows of any width.
    fn may_be_ragged_rows(&self, separators: &[char]) -> bool {
        let mut lines_with_link =
            self.text.lines().filter(|line| find_links(line).next().is_some());
        let has_cells = |cell: &str| {
            has_bare_separator(cell, separators) || (self.is_spaced && cell.contains(separators))
        };
        lines_with_link.nth(1).is_some()
            || self.multiline_cells.iter().any(|(_, cell)| has_cells(cell))
    }
}

/// The whole text in one dialect, with every well-formed quoted cell taken as one.
struct Reading<'a> {
    dialect: Dialect,
    rows: Vec<Row<'a>>,
    /// The width of all rows except titles and empty ones, if they form a rectangle.
    width: Option<usize>,
    /// The greatest width of a row that has only one line.
    max_line_width: usize,
    has_stray_quote: bool,
}

impl<'a> Reading<'a> {
    fn new(mut text: &'a str, dialect: Dialect) -> Self {
        let mut rows = Vec::new();
        while !text.is_empty() && rows.len() <= MAX_LIST_ROWS {
            let (row, rest) = Row::split(text, dialect);
            rows.push(row);
            text = rest;
        }
        let filled = || rows.iter().filter(|row| !matches!(row.text, "" | "\"\""));
        let titles = filled().take_while(|row| row.width == 1 && !row.is_joined()).count();
        // Otherwise one separator in the last row would make any text a table.
        let body = filled().skip(titles.min(filled().count() / 2));
        let single_lines = rows.iter().filter(|row| !row.is_joined());
        Self {
            dialect,
            width: common_width(body.map(|row| row.width)),
            max_line_width: single_lines.map(|row| row.width).max().unwrap_or(1),
            has_stray_quote: rows.iter().any(|row| row.has_stray_quote),
            rows,
        }
    }

    /// Whether a program could have written the text. Only a clipboard leaves quotes raw, and it is
    /// never ragged.
    fn is_well_formed(&self) -> bool {
        let is_column = self.rows.iter().all(|row| row.width == 1);
        let is_clipboard = self.dialect.separators == TAB && (self.width.is_some() || is_column);
        !self.has_stray_quote || is_clipboard
    }

    /// Greater for the dialect that explains the text better.
    fn plausibility(&self) -> impl Ord + use<> {
        let divided_rows = self.rows.iter().filter(|row| row.width > 1 && !row.is_spaced).count();
        (
            self.width.is_some() && self.is_well_formed(),
            !self.has_stray_quote,
            self.dialect.separators != SEPARATORS,
            divided_rows,
        )
    }

    /// Whether the text escapes a quote or quotes every cell, as people do not.
    fn has_program_quoting(&self) -> bool {
        let is_all_quoted = |row: &Row| row.quoted_cells == row.width || row.text.is_empty();
        self.rows.iter().any(|row| row.has_escaped_quote) || self.rows.iter().all(is_all_quoted)
    }

    /// The index of the first row that may be several. `line_width` is from [`width_of_lines`].
    fn find_doubtful_row(&self, line_width: Option<usize>) -> Option<usize> {
        let separators = self.dialect.separators;
        let is_from_program = !self.has_stray_quote && self.has_program_quoting();
        // A clipboard can have both escaped and raw quotes.
        if is_from_program && separators != TAB {
            return None;
        }
        let is_export = is_from_program || (!self.has_stray_quote && self.width.is_some());
        let is_doubtful = |row: &Row| {
            let mut cells = row.cells_like_whole_rows(separators);
            if is_export {
                let are_lines_a_table = !is_from_program && line_width == self.width;
                cells.any(|cell| {
                    has_ditto_marks(cell, separators)
                        || (are_lines_a_table && has_bare_separator(cell, separators))
                })
            } else if self.width.is_some() {
                cells.next().is_some() || line_width == self.width
            } else {
                line_width.is_some()
                    || row.width > self.max_line_width
                    || row.may_be_ragged_rows(separators)
            }
        };
        self.rows.iter().position(|row| row.is_joined() && is_doubtful(row))
    }

    /// Such a row may be a student's attempt to add a row under another name.
    fn has_joined_row_that_fits(&self, width: usize) -> bool {
        // Some exports omit the empty cells at the end of a row.
        let fits = |row: &Row| row.width == width || (row.width < width && !self.has_stray_quote);
        self.rows.iter().any(|row| row.is_joined() && fits(row))
    }
}
