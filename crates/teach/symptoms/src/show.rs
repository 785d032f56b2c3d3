//! Converts catalog entries into the values that the page displays.

use i18n::Lang;

use crate::{
    answer::{Cause, CodeLine, Found, Piece},
    catalog::{Link, Symptom},
    demo::Demo,
    input::Input,
    template::Match,
};

/// Maximum number of characters shown of a pasted line.
const MAX_LINE_CHARS: usize = 240;
/// Maximum number of characters shown of the text that one placeholder captured.
const MAX_CAPTURE_CHARS: usize = 48;

impl Symptom {
    /// Converts the symptom for display in the catalog, with its sample error line if it has one.
    pub(crate) fn to_catalog_entry(&self, lang: Lang) -> Found {
        let sample = Input::new(self.entry.get("sample"));
        Found {
            is_pasted: false,
            ..self.to_search_result(&sample, self.find(&sample).as_ref(), lang)
        }
    }

    /// Converts the symptom for display, including the line of `input` that it matched.
    pub(crate) fn to_search_result(
        &self,
        input: &Input,
        matched: Option<&Match>,
        lang: Lang,
    ) -> Found {
        let text = |en, zh| self.entry.get(lang.pick(en, zh));
        Found {
            id: self.entry.name.to_owned(),
            line: matched.map_or_else(Vec::new, |matched| highlight_line(input, matched)),
            is_pasted: true,
            seen_in: self.entry.get("seen").to_owned(),
            meaning: substitute_captures(text("en", "zh"), input, matched),
            ask: text("ask.en", "ask.zh").to_owned(),
            causes: self.links.iter().map(|link| link.to_cause(lang)).collect(),
        }
    }
}

impl Link {
    fn to_cause(&self, lang: Lang) -> Cause {
        let cause = &self.cause;
        let text = |en, zh| cause.get(lang.pick(en, zh)).to_owned();
        let code = |line: &str| CodeLine {
            mark: line.chars().next().filter(|mark| "+-".contains(*mark)).unwrap_or(' '),
            text: line.strip_prefix(['+', '-', ' ']).unwrap_or(line).to_owned(),
        };
        // `Library::read` has validated every demo.
        let demo = self.demo.as_ref().and_then(|demo| Demo::read(demo, lang).ok());
        Cause {
            id: cause.name.to_owned(),
            title: text("en", "zh"),
            sign: lang.pick(self.sign[0], self.sign[1]).to_owned(),
            check: text("en.check", "zh.check"),
            fix: text("en.fix", "zh.fix"),
            code: cause.values("code").map(code).collect(),
            bug: demo.as_ref().map_or(cause.get("bug"), |demo| &demo.bug).to_owned(),
            demo,
            lesson: cause.get("lesson").to_owned(),
            scenario: cause.get("scenario").to_owned(),
        }
    }
}

/// Replaces `{1}`, `{2}` and so on in `text` with the values that `matched` captured. If it
/// captured nothing, `{1}` is removed.
fn substitute_captures(text: &str, input: &Input, matched: Option<&Match>) -> String {
    let mut text = text.to_owned();
    for (nth, capture) in matched.iter().flat_map(|matched| &matched.captures).enumerate() {
        let shown = &input.text[capture.at.clone()];
        let shown = if capture.is_hex { decode_hex(shown) } else { shown.to_owned() };
        let shown: String = shown.chars().take(MAX_CAPTURE_CHARS).collect();
        text = text.replace(&format!("{{{}}}", nth + 1), &shown);
    }
    match matched {
        Some(matched) if matched.captures.is_empty() => text.replace(" {1}", ""),
        _ => text,
    }
}

/// Decodes a key or value that TinyKV printed in hexadecimal: `6b313030` becomes `k100`.
fn decode_hex(capture: &str) -> String {
    let is_hex = capture.len() >= 4 && capture.len().is_multiple_of(2);
    let digit =
        |at: usize| capture.get(at..at + 2).and_then(|two| u8::from_str_radix(two, 16).ok());
    let bytes: Option<Vec<u8>> =
        (0..capture.len()).step_by(2).take(MAX_CAPTURE_CHARS).map(digit).collect();
    let is_text = |bytes: &Vec<u8>| bytes.iter().all(|byte| (b' '..=b'~').contains(byte));
    match bytes.filter(is_text) {
        Some(bytes) if is_hex => bytes.into_iter().map(char::from).collect(),
        _ => capture.to_owned(),
    }
}

/// Splits the matched line into pieces and marks the captured values for highlighting. Long lines
/// are truncated.
fn highlight_line(input: &Input, matched: &Match) -> Vec<Piece> {
    let (begin, end) = input.line_bounds(matched.all.start);
    let mut pieces: Vec<Piece> = Vec::new();
    let mut remaining = MAX_LINE_CHARS;
    let mut add = |is_marked, text: &str| {
        let text: String = text.chars().take(remaining).collect();
        remaining -= text.chars().count();
        if !text.is_empty() {
            pieces.push(Piece { is_marked, text });
        }
    };
    // Truncate the text that precedes the match.
    let before: Vec<char> = input.text[begin..matched.all.start].chars().collect();
    let before: String = before[before.len().saturating_sub(MAX_LINE_CHARS / 3)..].iter().collect();
    add(false, &before);
    let mut at = matched.all.start;
    for capture in &matched.captures {
        add(false, &input.text[at..capture.at.start]);
        add(true, &input.text[capture.at.clone()]);
        at = capture.at.end;
    }
    add(false, &input.text[at..end.max(at)]);
    pieces
}
