//! From a pasted or typed text to its likely causes.

use crate::{
    answer::{Answer, Ask, Cause, Found, Lang, Question},
    data::{Course, Link},
    index::{Score, order},
    input::Input,
    library::{Library, pick},
    ranking::{Candidate, Case},
    show::{CAUSES_MAX, group},
    template::Fit,
};

/// A line that contains one of these ends a test. Other lines may be harmless.
const FATAL: [&str; 3] = ["panic", "fatal", "_test.go:"];
/// At most this many symptoms are in an answer.
const FOUND_MAX: usize = 6;
/// The answer to a description, if no symptom is exactly what it says.
const LIKELY: [&str; 2] = [
    "This may cause what you describe.",
    "这些原因可能导致你描述的现象。",
];
/// The same after a symptom that was recognised.
const OTHERS: [&str; 2] = [
    "Other causes that fit your description.",
    "符合你的描述的其他原因。",
];
/// The answer to the name of a test, without anything that it prints.
const OF_TEST: [&str; 2] = [
    "Why `{}` often fails. Paste its output for a better answer.",
    "`{}` 失败的常见原因。粘贴它的输出可以得到更好的答案。",
];
/// A text says what a symptom is about if they have this much in common.
const ALIKE: u32 = 750;
/// A text that contains a whole saying of a symptom contains this much of it.
const WHOLE_MIN: u32 = 750;
/// A text with so many words of Raft is about it. One may be of another field.
const WORDS_MIN: usize = 2;
/// Something fits well if it shares words of this rarity with the text, or so much of a saying.
const COMMON_MIN: u32 = 80;
const SAID_MIN: (u32, u32) = (500, 70);

impl Library {
    /// Answers a question.
    #[must_use]
    pub fn answer(&self, question: &Question) -> Answer {
        let (found, asks) = self.look(&question.text, question.lang);
        let number = question.number;
        Answer {
            number,
            found,
            asks,
        }
    }

    /// The symptoms in `pasted`, most likely first; empty if nothing fits well.
    #[must_use]
    pub fn search(&self, pasted: &str, lang: Lang) -> Vec<Found> {
        self.look(pasted, lang).0
    }

    fn look(&self, pasted: &str, lang: Lang) -> (Vec<Found>, Vec<Ask>) {
        if self.demos.contains_key(pasted) {
            return (
                self.with_bug(pasted, lang).into_iter().collect(),
                Vec::new(),
            );
        }
        let input = Input::new(pasted);
        let course = Course::of(&input.lower);
        let lines = self.lines(&input, course);
        let case = self.case(&input, &lines);
        if lines.is_empty() {
            return self.guess(&case, lang);
        }
        let lines = lines.iter();
        let found = lines.flat_map(|(nth, fit)| self.found(*nth, &case, Some(fit), lang));
        (found.take(FOUND_MAX).collect(), Vec::new())
    }

    /// The answer to a text without a known error line.
    fn guess(&self, case: &Case<'_>, lang: Lang) -> (Vec<Found>, Vec<Ask>) {
        let ranked = self.ranked(case);
        let asks = self.asks(case, &ranked, lang);
        // The text says nearly the same, or says it among other things.
        let alike = |nth: &usize| {
            let score = case.scores[*nth];
            let is_inside = score.said >= WHOLE_MIN && score.meanings >= 3;
            score.alike.max(if is_inside { score.said } else { 0 })
        };
        let course = Course::of(&case.input.lower);
        let symptoms = (0..self.symptoms.len()).filter(|nth| alike(nth) >= ALIKE);
        let symptoms = symptoms.filter(|nth| !self.symptoms[*nth].is_foreign(course));
        let symptom = symptoms.max_by_key(alike);
        let symptom = symptom.map(|nth| self.found(nth, case, None, lang));
        let mut found = symptom.unwrap_or_default();
        let best = ranked.first().map_or(0, |(_, points)| *points);
        if best > 0 && (self.is_about_raft(case) || self.fits_well(case, &ranked)) {
            let likely = ranked.iter().take_while(|(_, points)| 4 * points > best);
            let cause = |(name, _): &(&'static str, u32)| {
                let mut cause = Candidate::likely(name, ["", ""]);
                cause.is_proven = self.is_named(name, case);
                self.cause(&cause, lang)
            };
            let causes = likely.take(CAUSES_MAX).map(cause).collect();
            let meaning = if found.is_empty() { LIKELY } else { OTHERS };
            found.push(group(
                "likely",
                meaning[pick(lang, 0, 1)].to_owned(),
                causes,
            ));
        } else if found.is_empty() {
            found.extend(self.of_test(case, lang));
        }
        // A symptom has a question of its own, and a match needs none.
        let is_open = found.first().is_none_or(|found| {
            found.id == "likely" && found.causes.iter().all(|cause| !cause.fits)
        });
        (found, if is_open { asks } else { Vec::new() })
    }

    /// Whether the text speaks of Raft: by its words, and by when it happens.
    fn is_about_raft(&self, case: &Case<'_>) -> bool {
        let about = self.circumstances.iter().find(|entry| entry.name == "raft");
        let words = about.into_iter().flat_map(|entry| entry.words("words"));
        let has = |word: &&str| case.sense.has(word) || case.sense.has(&format!("!{word}"));
        let known = self.circumstances.iter().zip(&case.circumstances);
        let known = known.filter(|(one, known)| known.is_some() && !one.get("ask.en").is_empty());
        words.filter(has).count() + known.count() >= WORDS_MIN
    }

    fn fits_well(&self, case: &Case<'_>, ranked: &[(&'static str, u32)]) -> bool {
        let (symptoms, causes) = case.scores.split_at(self.symptoms.len());
        let is_best = |cause| ranked.iter().take(3).any(|(best, _)| *best == cause);
        let causes = self.causes.keys().zip(causes);
        let causes = causes.filter(|(cause, _)| is_best(**cause));
        let causes: Vec<&Score> = causes.map(|(_, score)| score).collect();
        let is_said = |score: &&Score| score.said >= SAID_MIN.0 && score.common >= SAID_MIN.1;
        causes.iter().any(|score| score.common >= COMMON_MIN)
            || causes
                .into_iter()
                .chain(symptoms)
                .any(|score| is_said(&score))
    }

    /// The causes that are typical of the test in the text; absent if it names no known one.
    fn of_test(&self, case: &Case<'_>, lang: Lang) -> Option<Found> {
        let test = case.test?;
        let mut links: Vec<&Link> = Vec::new();
        for link in self.symptoms.iter().flat_map(|symptom| &symptom.causes) {
            let is_new = links.iter().all(|known| known.cause != link.cause);
            if is_new && link.sign.is_about(test) {
                links.push(link);
            }
        }
        // Those that name the test itself come first.
        links.sort_by_key(|link| !link.names_test());
        let causes = links.into_iter().take(CAUSES_MAX);
        let causes = causes.map(|link| Candidate::likely(link.cause, link.words));
        let causes = causes.map(|cause| self.cause(&cause, lang));
        let causes: Vec<Cause> = causes.collect();
        let meaning = OF_TEST[pick(lang, 0, 1)].replace("{}", test);
        (!causes.is_empty()).then(|| group("test", meaning, causes))
    }

    /// The first symptom of the injected bug with this name, with the causes that the bug shows.
    fn with_bug(&self, bug: &str, lang: Lang) -> Option<Found> {
        let shows = |link: &Link| self.causes[link.cause].get("demo") == bug;
        let mut symptoms = self.symptoms.iter();
        let symptom = symptoms.position(|symptom| symptom.causes.iter().any(shows))?;
        let found = self.found(symptom, &self.case(&Input::new(""), &[]), None, lang);
        let causes = found.iter().flat_map(|found| &found.causes).cloned();
        let is_it = |cause: &Cause| cause.demo.as_ref().is_some_and(|demo| demo.bug == bug);
        Some(Found {
            causes: causes.filter(is_it).collect(),
            ..found.first()?.clone()
        })
    }

    /// The symptoms that have an error line in the text, most likely first.
    fn lines(&self, input: &Input, course: Option<Course>) -> Vec<(usize, Fit)> {
        let (mut lines, mut keys) = (Vec::new(), Vec::new());
        for (nth, symptom) in self.symptoms.iter().enumerate() {
            let fits = symptom.templates.iter();
            let fits = fits.filter_map(|template| template.find(&input.lower));
            let Some(fit) = fits.min_by_key(|fit| fit.all.start) else {
                continue;
            };
            let (begin, end) = input.line(fit.all.start);
            let line = &input.lower[begin..end];
            let is_fatal = FATAL.iter().any(|word| line.contains(word));
            // A line that fits in detail says more than its first words.
            let is_vague = fit.gaps.is_empty();
            let kind = 4 * symptom.rank as u64
                + 2 * u64::from(symptom.is_foreign(course))
                + u64::from(!is_fatal);
            keys.push((kind << 40) + 2 * begin as u64 + u64::from(is_vague));
            lines.push((nth, fit));
        }
        let sorted = order(&keys).into_iter();
        sorted.map(|at| lines[at].clone()).collect()
    }
}
