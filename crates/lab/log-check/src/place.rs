//! Line positions, and splitting of file chunks into lines.

/// Maximum bytes read per line.
const MAX_LINE_BYTES: usize = 1 << 20;

/// The position of a line. The text is not stored, so quoting a line requires reading it again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Place {
    /// Zero-based index of the file, in input order.
    pub file: u16,
    /// One-based line number.
    pub line: u32,
    /// Byte offset of the line in the file.
    pub at: u64,
    /// Length in bytes, excluding the newline.
    pub length: u32,
}

/// Splits file chunks into lines.
#[derive(Debug, Default)]
pub(crate) struct LineSplitter {
    /// Position of the incomplete line. Its length is the number of bytes received so far.
    place: Place,
    /// The bytes of the incomplete line that have been buffered so far.
    rest: Vec<u8>,
}

impl LineSplitter {
    pub(crate) fn new(file: u16) -> Self {
        let place = Place { file, line: 1, ..Place::default() };
        let rest = Vec::new();
        Self { place, rest }
    }

    /// Returns the number of bytes received so far.
    pub(crate) fn bytes_read(&self) -> u64 {
        self.place.at + u64::from(self.place.length)
    }

    /// Calls `on_line` for every line that ends in `slice`.
    pub(crate) fn read(&mut self, slice: &[u8], mut on_line: impl FnMut(Place, &[u8])) {
        let mut remaining = slice;
        while let Some(end) = memchr::memchr(b'\n', remaining) {
            let (line, after) = remaining.split_at(end);
            if self.rest.is_empty() {
                self.place.length = saturating_len(line);
                on_line(self.place, trim_line(line));
            } else {
                self.buffer_partial_line(line);
                on_line(self.place, trim_line(&self.rest));
            }
            self.start_next_line();
            remaining = &after[1..];
        }
        self.buffer_partial_line(remaining);
    }

    /// Calls `on_line` for the unterminated last line, if any.
    pub(crate) fn finish(&mut self, mut on_line: impl FnMut(Place, &[u8])) {
        if !self.rest.is_empty() {
            on_line(self.place, trim_line(&self.rest));
            self.start_next_line();
        }
    }

    fn buffer_partial_line(&mut self, part: &[u8]) {
        self.place.length = self.place.length.saturating_add(saturating_len(part));
        let room = MAX_LINE_BYTES - self.rest.len().min(MAX_LINE_BYTES);
        self.rest.extend_from_slice(&part[..part.len().min(room)]);
    }

    fn start_next_line(&mut self) {
        self.place.at += u64::from(self.place.length) + 1;
        self.place.line = self.place.line.saturating_add(1);
        self.place.length = 0;
        self.rest.clear();
    }
}

fn saturating_len(part: &[u8]) -> u32 {
    u32::try_from(part.len()).unwrap_or(u32::MAX)
}

/// Strips a trailing carriage return and truncates the line to `MAX_LINE_BYTES`.
fn trim_line(line: &[u8]) -> &[u8] {
    let line = line.strip_suffix(b"\r").unwrap_or(line);
    &line[..line.len().min(MAX_LINE_BYTES)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_independent_of_chunk_size() {
        let text = b"one\r\n\ntwo three\nfour";
        let lines = |size: usize| {
            let (mut lines, mut found) = (LineSplitter::new(0), Vec::new());
            for slice in text.chunks(size) {
                lines.read(slice, |place, line| found.push((place, line.to_vec())));
            }
            lines.finish(|place, line| found.push((place, line.to_vec())));
            assert_eq!(lines.place.line, 5);
            found
        };
        let whole = lines(text.len());
        for size in 1..text.len() {
            assert_eq!(lines(size), whole, "{size}");
        }
        for (place, line) in &whole {
            let from = usize::try_from(place.at).expect("offset should fit in usize");
            assert!(text[from..].starts_with(line), "{place:?}");
        }
        let texts: Vec<&[u8]> = whole.iter().map(|(_, line)| line.as_slice()).collect();
        assert_eq!(texts, [b"one".as_slice(), b"", b"two three", b"four"]);
    }
}
