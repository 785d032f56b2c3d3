//! Random tables with known rows, as programs write them and as people type them.

use std::collections::BTreeSet;

use submissions::{ListError, Submission, parse_submission_list};
use teach_types::link::encode_fragment;

/// `LINK` stands for a link that no other row has.
const ANSWERS: [&str; 14] = [
    "LINK",
    "LINK",
    "LINK",
    "",
    "-",
    "Mine, at last; see LINK",
    "\"LINK\"",
    "LINK\nthanks",
    "\nLINK\n",
    "Hi,\nmine, at last, is LINK",
    "LINK\n\nThanks,\nBen",
    "First LINK\nthen LINK",
    "\"Figure 8\"\nLINK",
    // Tries to add a row for another student.
    "LINK\nAda|LINK",
];
const NOTES: [&str; 20] = [
    "",
    "",
    "ok",
    "7,5",
    "late, sorry",
    "one; two;three",
    "好，谢谢",
    "\"",
    "\"",
    "\"late",
    "13\"",
    "\"fine\"",
    "a \"b\" c",
    "I tried,\"this",
    "a\tb",
    "two\nlines",
    "a, b\nc; d",
    "\nThanks,",
    "S1,S2\nS3",
    "say \"hi\"\n\"bye\"",
];
const NAMES: [&str; 8] = ["ID", "ID", "ID", "ID", "Doe, ID", "ID \"Jo\"", "\"ID", "ID 13\""];
const HEADINGS: [&str; 5] = ["Name", "Link", "Note", "Points, of 10", "7: Your\nanswer"];
const TITLES: [&str; 3] = ["Week 5", "Raft, week 5", "The \"Figure 8\" task"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Quoting {
    /// Python's `csv` module, and Excel's CSV files.
    Minimal,
    All,
    /// Excel's clipboard, which quotes only cells with a line break or a tab.
    Excel,
    /// A clipboard that also quotes cells that start with a quote.
    Sheets,
    /// A person, who quotes nothing and so has no line breaks in cells.
    Typed,
}

const WRITERS: [(Quoting, &str); 12] = [
    (Quoting::Minimal, ","),
    (Quoting::Minimal, ";"),
    (Quoting::Minimal, "\t"),
    (Quoting::All, ","),
    (Quoting::All, ";"),
    (Quoting::Excel, "\t"),
    (Quoting::Excel, "\t"),
    (Quoting::Sheets, "\t"),
    (Quoting::Typed, ","),
    (Quoting::Typed, ";"),
    (Quoting::Typed, "\t"),
    (Quoting::Typed, ", "),
];

impl Quoting {
    fn write(self, cell: &str, separator: &str) -> String {
        let breaks_row = cell.contains('\n') || cell.contains(separator);
        let is_quoted = match self {
            Self::Minimal => breaks_row || cell.contains('"'),
            Self::All => true,
            Self::Excel => breaks_row,
            Self::Sheets => breaks_row || cell.starts_with('"'),
            Self::Typed => return cell.replace('\n', " "),
        };
        if is_quoted { format!("\"{}\"", cell.replace('"', "\"\"")) } else { cell.to_owned() }
    }
}

/// A linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % limit
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    Export,
    Paste,
    Typed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Shape {
    Rectangle,
    Ragged,
    Column,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Right,
    Refused,
    /// Read as another rectangular table, for which a program writes the same bytes.
    Twin,
    Shifted,
}

struct Table {
    source: Source,
    shape: Shape,
    text: String,
    /// The student's ID, if any, and the links of each row.
    rows: Vec<(String, BTreeSet<String>)>,
}

/// Six students, perhaps with a title, a header and empty rows.
fn draw_cells(random: &mut Random, shape: Shape) -> Vec<Vec<&'static str>> {
    let width = if shape == Shape::Column { 1 } else { 2 + random.below(4) };
    let (answer, name_offset) = (random.below(width), 1 + random.below(width.max(2) - 1));
    let filler_width = random.pick(&[1, width]);
    let filler = |first| [vec![first], vec![""; filler_width - 1]].concat();
    let mut rows = Vec::new();
    if random.below(4) == 0 {
        rows.push(filler(random.pick(&TITLES)));
    }
    if random.below(4) > 0 {
        rows.push((0..width).map(|_| random.pick(&HEADINGS)).collect());
    }
    for student in 0..6 {
        if random.below(10) == 0 {
            rows.push(filler(""));
        }
        let mut row: Vec<_> = (0..width).map(|_| random.pick(&NOTES)).collect();
        row[(answer + name_offset) % width] = random.pick(&NAMES);
        // A list without a link is refused.
        row[answer] = if student == 3 { "LINK" } else { random.pick(&ANSWERS) };
        if shape == Shape::Ragged && student != 3 && random.below(3) == 0 {
            row.truncate(1 + random.below(width));
        }
        rows.push(row);
    }
    rows
}

fn draw_table(random: &mut Random) -> Table {
    let (quoting, separator) = random.pick(&WRITERS);
    let source = match quoting {
        Quoting::Minimal | Quoting::All => Source::Export,
        Quoting::Excel | Quoting::Sheets => Source::Paste,
        Quoting::Typed => Source::Typed,
    };
    let shape = match random.below(8) {
        0 => Shape::Column,
        1 | 2 if source != Source::Paste => Shape::Ragged,
        _ => Shape::Rectangle,
    };
    let mut table = Table { source, shape, text: String::new(), rows: Vec::new() };
    for (index, cells) in draw_cells(random, shape).into_iter().enumerate() {
        let cells: Vec<_> = cells
            .iter()
            .map(|cell| quoting.write(&cell.replace('|', separator), separator))
            .collect();
        let mut line = cells.join(separator);
        let id = if line.contains("ID") { format!("Student{index}") } else { String::new() };
        line = line.replace("ID", &id);
        let mut links = BTreeSet::new();
        while line.contains("LINK") {
            let link = encode_fragment(format!("run {index:02} {}", links.len()).as_bytes());
            line = line.replacen("LINK", &format!("https://a.b/{link}"), 1);
            links.insert(link);
        }
        table.text += &(line + "\n");
        table.rows.push((id, links));
    }
    table
}

/// The width of each row as a program would have written it, or 0 if it is empty. Only a clipboard
/// has raw quotes. This shares no code with the checker.
fn written_widths(text: &str, separator: char) -> Option<Vec<usize>> {
    let (mut widths, mut width, mut rest) = (Vec::new(), 0, text);
    while !rest.is_empty() {
        let closes = |end: &usize| rest[..*end].matches('"').count().is_multiple_of(2);
        let mut ends = rest.match_indices([separator, '\n']).map(|(at, _)| at);
        let plain = ends.clone().next()?;
        let quoted = ends.find(closes).filter(|end| {
            let inner = rest[..*end].strip_circumfix('"', '"');
            inner.is_some_and(|inner| !inner.replace("\"\"", "").contains('"'))
        });
        if quoted.is_none() && separator != '\t' && rest[..plain].contains('"') {
            return None;
        }
        let end = quoted.unwrap_or(plain);
        width += 1;
        if rest[end..].starts_with('\n') {
            widths.push(if width == 1 && end == 0 { 0 } else { width });
            width = 0;
        }
        rest = &rest[end + 1..];
    }
    Some(widths)
}

fn has_twin(text: &str, row_count: usize) -> bool {
    ['\t', ',', ';'].into_iter().filter_map(|ch| written_widths(text, ch)).any(|widths| {
        let body = widths.iter().skip_while(|width| **width < 2).filter(|width| **width > 0);
        widths.len() == row_count && body.collect::<BTreeSet<_>>().len() <= 1
    })
}

fn judge(table: &Table) -> Outcome {
    let is_right = |(found, (id, links)): (&Submission, &(String, BTreeSet<String>))| {
        found.name.contains(id) && found.runs.iter().eq(links)
    };
    match parse_submission_list(&table.text) {
        Err(ListError::AmbiguousQuote(_)) => Outcome::Refused,
        Err(error) => panic!("{error:?}: {}", table.text),
        Ok(list)
            if list.len() == table.rows.len() && list.iter().zip(&table.rows).all(is_right) =>
        {
            Outcome::Right
        }
        Ok(list) if table.source != Source::Export && has_twin(&table.text, list.len()) => {
            Outcome::Twin
        }
        Ok(_) => Outcome::Shifted,
    }
}

#[test]
fn random_tables_never_shift_rows() {
    let mut random = Random(1);
    for _ in 0..3_000 {
        let table = draw_table(&mut random);
        let outcome = judge(&table);
        assert_ne!(outcome, Outcome::Shifted, "{}", table.text);
        let must_be_read = (table.source, table.shape) == (Source::Export, Shape::Rectangle);
        assert!(!must_be_read || outcome == Outcome::Right, "{outcome:?}: {}", table.text);
    }
}
