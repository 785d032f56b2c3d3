//! Symptoms and causes as the page shows them.

use crate::{
    answer::{Cause, CodeLine, Found, Lang, Piece},
    evidence::Evidence,
    input::Input,
    library::{Library, pick},
    ranking::{Candidate, Case},
    template::{Fit, Gap},
};

/// At most this many causes are shown together. The others follow as a symptom of their own.
pub(crate) const CAUSES_MAX: usize = 5;
const RARER: [&str; 2] = [
    "The same failure has rarer causes, too.",
    "同一问题还有较少见的原因。",
];
/// At most this many characters are shown of a pasted line, and of a gap in it.
const LINE_MAX: usize = 240;
const GAP_MAX: usize = 48;

/// An answer without an error line.
pub(crate) fn group(id: &str, meaning: String, causes: Vec<Cause>) -> Found {
    Found {
        id: id.to_owned(),
        line: Vec::new(),
        is_pasted: false,
        seen_in: String::new(),
        meaning,
        ask: String::new(),
        causes,
    }
}

impl Library {
    /// The symptom with its likeliest causes, and once more with the others if there are many.
    pub(crate) fn found(
        &self,
        nth: usize,
        case: &Case<'_>,
        fit: Option<&Fit>,
        lang: Lang,
    ) -> Vec<Found> {
        let symptom = &self.symptoms[nth];
        let (entry, input) = (&symptom.entry, case.input);
        let gap = |gap: &Gap| &input.text[gap.at.clone()];
        let gaps = fit.map_or_else(Vec::new, |fit| fit.gaps.iter().map(gap).collect());
        let at = fit.map_or(0, |fit| fit.all.start);
        let evidence = Evidence::new(input, at, gaps, &self.index, &case.sense);
        let candidates = self.candidates(nth, case, &evidence);
        // If the user typed only a few words, the answer shows an example line.
        let sample = Input::new(entry.get("sample"));
        let mut templates = symptom.templates.iter();
        let example = templates.find_map(|template| template.find(&sample.lower));
        let (source, shown) = match fit {
            Some(fit) => (input, Some(fit)),
            None => (&sample, example.as_ref()),
        };
        let group = |(nth, causes): (usize, &[Candidate])| Found {
            id: entry.name.to_owned(),
            line: shown.map_or_else(Vec::new, |fit| pieces(source, fit)),
            is_pasted: fit.is_some(),
            seen_in: entry.get("seen").to_owned(),
            meaning: match nth {
                0 => fill(entry.get(pick(lang, "en", "zh")), source, shown),
                _ => RARER[pick(lang, 0, 1)].to_owned(),
            },
            ask: match case.test {
                // The text has told what the test does.
                Some(_) if entry.get("ask.en").contains("test") => String::new(),
                _ => entry.get(pick(lang, "ask.en", "ask.zh")).to_owned(),
            },
            causes: causes.iter().map(|one| self.cause(one, lang)).collect(),
        };
        candidates
            .chunks(CAUSES_MAX)
            .enumerate()
            .map(group)
            .collect()
    }

    /// The cause with its texts.
    pub(crate) fn cause(&self, one: &Candidate, lang: Lang) -> Cause {
        let entry = &self.causes[one.cause];
        let text = |en, zh| entry.get(pick(lang, en, zh)).to_owned();
        let code = |line: &str| {
            let mark = line.chars().next().filter(|mark| "+-".contains(*mark));
            let text = line.strip_prefix(['+', '-', ' ']).unwrap_or(line);
            let mark = mark.unwrap_or(' ');
            CodeLine {
                mark,
                text: text.to_owned(),
            }
        };
        let demo = self.demos.get(entry.get("demo")).cloned().map(|mut demo| {
            let effect = &self.effects[entry.get("demo")];
            demo.effect = effect.get(pick(lang, "en", "zh")).to_owned();
            demo
        });
        Cause {
            id: one.cause.to_owned(),
            title: text("en", "zh"),
            sign: one.sign[pick(lang, 0, 1)].to_owned(),
            fits: one.is_proven,
            check: text("en.check", "zh.check"),
            fix: text("en.fix", "zh.fix"),
            code: entry.all("code").map(code).collect(),
            demo,
            bug: self.bug(entry).to_owned(),
            lesson: entry.get("lesson").to_owned(),
            scene: entry.get("scene").to_owned(),
        }
    }
}

/// Inserts the content of the gaps into a text: `{1}` is the first gap. If the line was pasted
/// without it, the text goes without it, too.
pub(crate) fn fill(text: &str, input: &Input, fit: Option<&Fit>) -> String {
    let mut text = text.to_owned();
    for (nth, gap) in fit.iter().flat_map(|fit| &fit.gaps).enumerate() {
        let shown = &input.text[gap.at.clone()];
        let shown = if gap.is_hex {
            readable(shown)
        } else {
            shown.to_owned()
        };
        let shown: String = shown.chars().take(GAP_MAX).collect();
        text = text.replace(&format!("{{{}}}", nth + 1), &shown);
    }
    match fit {
        Some(fit) if fit.gaps.is_empty() => text.replace(" {1}", ""),
        _ => text,
    }
}

/// TinyKV prints keys and values in hexadecimal: `6b313030` is k100.
fn readable(gap: &str) -> String {
    let is_hex = gap.len() >= 4 && gap.len().is_multiple_of(2);
    let digit = |at: usize| {
        gap.get(at..at + 2)
            .and_then(|two| u8::from_str_radix(two, 16).ok())
    };
    let bytes: Option<Vec<u8>> = (0..gap.len()).step_by(2).take(GAP_MAX).map(digit).collect();
    let is_text = |bytes: &Vec<u8>| bytes.iter().all(|byte| (b' '..=b'~').contains(byte));
    match bytes.filter(is_text) {
        Some(bytes) if is_hex => bytes.into_iter().map(char::from).collect(),
        _ => gap.to_owned(),
    }
}

/// The matching line with its gaps marked. Long lines are shortened.
pub(crate) fn pieces(input: &Input, fit: &Fit) -> Vec<Piece> {
    let (begin, end) = input.line(fit.all.start);
    let mut pieces: Vec<Piece> = Vec::new();
    let mut left = LINE_MAX;
    let mut add = |is_marked, text: &str| {
        let text: String = text.chars().take(left).collect();
        left -= text.chars().count();
        if !text.is_empty() {
            pieces.push(Piece { is_marked, text });
        }
    };
    // Text far before the match does not help.
    let before: Vec<char> = input.text[begin..fit.all.start].chars().collect();
    let before: String = before[before.len().saturating_sub(LINE_MAX / 3)..]
        .iter()
        .collect();
    add(false, &before);
    let mut at = fit.all.start;
    for gap in &fit.gaps {
        add(false, &input.text[at..gap.at.start]);
        add(true, &input.text[gap.at.clone()]);
        at = gap.at.end;
    }
    add(false, &input.text[at..end.max(at)]);
    pieces
}
