//! Normalizes pasted text: strips color codes and control characters, and collapses whitespace.

use std::ops::Range;

/// Pasted text, normalized for searching. `text` and `lower` have the same length, so a byte offset
/// into one is also valid in the other.
pub(crate) struct Input {
    /// The normalized text in its original case, for display.
    pub(crate) text: String,
    /// The text with ASCII letters in lower case.
    pub(crate) lower: String,
}

impl Input {
    /// Cleans pasted text in one pass.
    pub(crate) fn new(pasted: &str) -> Self {
        let mut text = String::with_capacity(pasted.len());
        let mut chars = pasted.chars().peekable();
        while let Some(char) = chars.next() {
            match char {
                '\u{1b}' => skip_escape(&mut chars),
                '\n' => {
                    if text.ends_with(' ') {
                        text.pop();
                    }
                    text.push('\n');
                }
                // Collapse whitespace, because the same message may be printed with tabs or several
                // spaces.
                _ if char.is_whitespace() => {
                    if !text.is_empty() && !text.ends_with([' ', '\n']) {
                        text.push(' ');
                    }
                }
                _ if char.is_control() => {}
                _ => text.push(char),
            }
        }
        let lower = text.to_ascii_lowercase();
        Self { text, lower }
    }

    /// Returns the byte range of the line that contains byte offset `at`.
    pub(crate) fn line_range(&self, at: usize) -> Range<usize> {
        let start = self.lower[..at].rfind('\n').map_or(0, |newline| newline + 1);
        let end = self.lower[at..].find('\n').map_or(self.lower.len(), |length| at + length);
        start..end
    }
}

/// Skips an escape sequence that sets colors or moves the cursor: `ESC [`, parameters, a final
/// letter.
fn skip_escape(chars: &mut std::iter::Peekable<std::str::Chars<'_>>) {
    if chars.next_if_eq(&'[').is_none() {
        return;
    }
    while chars.next_if(|char| matches!(char, ' '..='?')).is_some() {}
    chars.next_if(|char| matches!(char, '@'..='~'));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strips_colors_and_collapses_whitespace() {
        let input = Input::new("\u{1b}[1;31mpanic:\u{1b}[0m \t request\r\n  Timeout\u{7}\u{1b}");
        assert_eq!(input.text, "panic: request\nTimeout");
        assert_eq!(input.lower, "panic: request\ntimeout");
        assert_eq!(input.line_range(16), 15..22);
    }
}
