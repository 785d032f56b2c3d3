//! The pairs of one replica that fit into a line on a phone.

use super::{Cell, Column};

/// The width of the line, and of the space around each pair, in Latin characters.
const LINE_CHARS: usize = 40;
const PADDING_CHARS: usize = 2;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Strip {
    /// Consecutive pairs, such as `x=1`. They include the key of the client's latest operation.
    pub pairs: Vec<String>,
    /// Whether pairs were left out.
    pub is_shortened: bool,
}

impl Strip {
    #[must_use]
    pub fn new(columns: &[Column], cells: &[Cell]) -> Self {
        let mut pairs = Vec::new();
        let mut latest = 0;
        for (column, cell) in columns.iter().zip(cells) {
            let Some(value) = &cell.value else { continue };
            if column.is_latest {
                latest = pairs.len();
            }
            pairs.push(format!("{}{}={value}", column.prefix, column.key));
        }
        let mut shown = 0..pairs.len();
        while shown.len() > 1 && width(&pairs[shown.clone()]) > LINE_CHARS {
            if shown.end - 1 > latest {
                shown.end -= 1;
            } else {
                shown.start += 1;
            }
        }
        Self { is_shortened: shown.len() < pairs.len(), pairs: pairs[shown].to_vec() }
    }
}

/// Counting bytes leaves enough room for wide characters.
fn width(pairs: &[String]) -> usize {
    pairs.iter().map(|pair| pair.len() + PADDING_CHARS).sum()
}
