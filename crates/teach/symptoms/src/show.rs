//! Converts catalog entries into the values that the page displays.

use i18n::Lang;

use crate::{
    answer::{Cause, Found, Piece},
    catalog::{PossibleCause, Symptom},
    input::Input,
    template::Match,
    test_index::Test,
};

/// Maximum number of characters shown of a pasted line.
const MAX_LINE_CHARS: usize = 240;
/// Maximum number of characters shown of the text that one placeholder captured.
const MAX_CAPTURE_CHARS: usize = 48;

impl Symptom {
    /// Converts the symptom for display in the catalog, with its sample error line if it has one.
    pub(crate) fn to_catalog_entry(&self, test: Option<&Test>, lang: Lang) -> Found {
        let sample = Input::new(self.entry.samples.first().map_or("", String::as_str));
        Found {
            is_pasted: false,
            ..self.to_search_result(&sample, self.find(&sample).as_ref(), test, lang)
        }
    }

    /// Converts the symptom for display, including the line of `input` that it matched. The causes
    /// that fit `test` come first.
    pub(crate) fn to_search_result(
        &self,
        input: &Input,
        matched: Option<&Match>,
        test: Option<&Test>,
        lang: Lang,
    ) -> Found {
        let fit = |cause: &PossibleCause| test.map(|test| cause.fit(test));
        let mut causes: Vec<&PossibleCause> = self.causes.iter().collect();
        causes.sort_by_key(|cause| fit(cause));
        let is_ordered = causes.first().copied().map(fit) != causes.last().copied().map(fit);
        Found {
            id: self.entry.id.clone(),
            line: matched.map_or_else(Vec::new, |matched| highlight_line(input, matched)),
            is_pasted: true,
            seen_in: self.entry.printed_in.clone(),
            meaning: substitute_captures(self.entry.meaning.get(lang), input, matched),
            ask: self.entry.question.get(lang).to_owned(),
            ordered_for: test
                .filter(|_| is_ordered)
                .map(|test| test.stem.clone())
                .unwrap_or_default(),
            causes: causes.iter().map(|cause| cause.translate(lang)).collect(),
            matched_cause: None,
        }
    }
}

impl PossibleCause {
    fn translate(&self, lang: Lang) -> Cause {
        let entry = &self.entry;
        Cause {
            id: self.id.clone(),
            title: entry.title.get(lang).to_owned(),
            sign: self.clue.get(lang).to_owned(),
            check: entry.check.get(lang).to_owned(),
            fix: entry.fix.get(lang).to_owned(),
            bug: entry.bug.clone(),
            lesson: entry.lesson.clone(),
            scenario: entry.scenario.clone(),
        }
    }
}

/// Replaces `{1}`, `{2}` and so on in `text` with the values that `matched` captured. If it
/// captured nothing, `{1}` is removed.
fn substitute_captures(text: &str, input: &Input, matched: Option<&Match>) -> String {
    let Some(matched) = matched else {
        return text.to_owned();
    };
    if matched.captures.is_empty() {
        return text.replace(" {1}", "");
    }
    let mut text = text.to_owned();
    for (number, capture) in (1..).zip(&matched.captures) {
        let captured = input.text[capture.at.clone()].replace('\n', "");
        let decoded = if capture.is_hex { decode_hex(&captured) } else { None };
        let shown: String =
            decoded.as_deref().unwrap_or(&captured).chars().take(MAX_CAPTURE_CHARS).collect();
        text = text.replace(&format!("{{{number}}}"), &shown);
    }
    text
}

/// Decodes a key or value that TinyKV printed in hexadecimal: `6b313030` becomes `k100`. Returns
/// `None` unless the result is printable ASCII and at least two characters long.
fn decode_hex(digits: &str) -> Option<String> {
    if digits.len() < 4 || !digits.len().is_multiple_of(2) {
        return None;
    }
    (0..digits.len())
        .step_by(2)
        .take(MAX_CAPTURE_CHARS)
        .map(|start| {
            let byte = u8::from_str_radix(digits.get(start..start + 2)?, 16).ok()?;
            (b' '..=b'~').contains(&byte).then(|| char::from(byte))
        })
        .collect()
}

/// Returns the last `count` characters of `text`.
fn last_chars(text: &str, count: usize) -> &str {
    let start = text.char_indices().rev().take(count).last().map_or(text.len(), |(index, _)| index);
    &text[start..]
}

/// Splits the matched line into pieces and marks the captured values for highlighting. Long lines
/// are truncated.
fn highlight_line(input: &Input, matched: &Match) -> Vec<Piece> {
    let line = input.line_range(&matched.all);
    let mut pieces: Vec<Piece> = Vec::new();
    let mut remaining = MAX_LINE_CHARS;
    let mut add = |is_marked, text: &str| {
        let text: String = text.chars().take(remaining).collect();
        remaining -= text.chars().count();
        if !text.is_empty() {
            pieces.push(Piece { is_marked, text });
        }
    };
    let before_match = &input.text[line.start..matched.all.start];
    add(false, last_chars(before_match, MAX_LINE_CHARS / 3));
    let mut at = matched.all.start;
    for capture in &matched.captures {
        add(false, &input.text[at..capture.at.start]);
        add(true, &input.text[capture.at.clone()]);
        at = capture.at.end;
    }
    add(false, &input.text[at..line.end.max(at)]);
    pieces
}
