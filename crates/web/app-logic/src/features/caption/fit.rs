//! Estimates how many sentences fit into the caption, so that none is cut off in the middle.

/// The average width of a Latin character in ems, rounded up.
const NARROW_EM: f64 = 0.52;
/// The share of a line that is used on average when text wraps at spaces.
const LINE_FILL: f64 = 0.94;

/// The widths and sizes in pixels, as in the caption's stylesheet.
const MAX_NARROW_WIDTH: f64 = 570.0;
const NARROW_TITLE_SIZE: f64 = 16.0;
const NARROW_DETAIL_SIZE: f64 = 13.0;
const DETAIL_SIZE: f64 = 14.0;
const NARROW_LINES: f64 = 4.0;
const BUTTON_LINES: f64 = 2.0;
const DETAIL_LINES: f64 = 2.0;

/// The room for the caption's text.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct TextArea {
    /// The width in pixels, or 0 if it is not known yet.
    pub width: f64,
    /// The width of the button beside the title of a narrow caption, or 0 if there is none.
    pub button_width: f64,
}

impl TextArea {
    /// How many of `details` fit below `title`. The first one is always shown.
    #[must_use]
    pub fn fitting_details(self, title: &str, details: &[String]) -> usize {
        if self.width <= 0.0 {
            return details.len();
        }
        let line = self.width * LINE_FILL;
        let (lines, size) = if self.width < MAX_NARROW_WIDTH {
            let text_lines = ems(title) * NARROW_TITLE_SIZE / (self.width - self.button_width);
            let min_lines = if self.button_width > 0.0 { BUTTON_LINES } else { 1.0 };
            let title_lines = text_lines.ceil().max(min_lines);
            (NARROW_LINES - title_lines, NARROW_DETAIL_SIZE)
        } else {
            (DETAIL_LINES, DETAIL_SIZE)
        };
        let mut used = 0.0;
        let fitting = details.iter().take_while(|sentence| {
            used += (ems(sentence) + NARROW_EM) * size;
            used <= lines * line
        });
        fitting.count().max(1).min(details.len())
    }
}

fn ems(text: &str) -> f64 {
    text.chars().map(|ch| if ch < '\u{2e80}' { NARROW_EM } else { 1.0 }).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn narrow_caption_omits_whole_sentences() {
        let details = vec!["x".repeat(44); 4];
        assert_eq!(
            TextArea { width: 740.0, button_width: 0.0 }.fitting_details("Title", &details),
            4
        );
        let phone = TextArea { width: 340.0, button_width: 0.0 };
        assert_eq!(phone.fitting_details("Title", &details), 3);
        assert_eq!(TextArea { button_width: 90.0, ..phone }.fitting_details("Title", &details), 2);
        assert_eq!(phone.fitting_details(&"x".repeat(60), &details), 2);
        assert_eq!(phone.fitting_details("Title", &vec!["字".repeat(44); 4]), 1);
    }
}
