//! How well each cause fits what the user says.

use std::{collections::BTreeMap, ops::Range};

use crate::{
    answer::{Ask, Lang},
    data::Entry,
    evidence::{self, Evidence, Support},
    index::{Score, Sense, WHOLE, order},
    input::Input,
    library::{Library, pick},
    template::Fit,
};

/// A cause is named in the text if the text has this much of a saying with so many meanings.
const NAMED: u32 = 870;
const NAMED_MEANINGS: usize = 5;
/// At most this many questions are asked.
const ASKS_MAX: usize = 2;
/// A cause that is not among those of the symptom must share words of this rarity with the text.
const OTHER_MIN: u32 = 140;

/// What is known of a problem.
pub(crate) struct Case<'a> {
    pub(crate) input: &'a Input,
    /// The name of the failing test.
    pub(crate) test: Option<&'a str>,
    pub(crate) sense: Sense,
    /// For each symptom, and after them for each cause.
    pub(crate) scores: Vec<Score>,
    /// For each circumstance, whether it is needed; absent if the text says nothing.
    pub(crate) circumstances: Vec<Option<bool>>,
    /// For each cause, how well the words of the text fit, in thousandths.
    points: BTreeMap<&'static str, u32>,
}

/// A cause in an answer.
pub(crate) struct Candidate {
    pub(crate) cause: &'static str,
    /// The sign of the cause in each language.
    pub(crate) sign: [&'static str; 2],
    /// Whether the text shows that it is this cause and no other one.
    pub(crate) is_proven: bool,
}

impl Candidate {
    /// A cause that nothing proves.
    pub(crate) const fn likely(cause: &'static str, sign: [&'static str; 2]) -> Self {
        let is_proven = false;
        Self {
            cause,
            sign,
            is_proven,
        }
    }
}

impl Library {
    /// Reads what the text says beside its error lines.
    pub(crate) fn case<'a>(&self, input: &'a Input, lines: &[(usize, Fit)]) -> Case<'a> {
        let at = lines.first().map_or(0, |(_, fit)| fit.all.start);
        let test = evidence::test(&input.text, at);
        let printed: Vec<Range<usize>> = lines.iter().map(|(_, fit)| fit.all.clone()).collect();
        let sense = self.index.read(&input.prose(&printed));
        let about = |entry: &Entry| {
            let is_named = |name: &str| test.is_some_and(|test| test.contains(name));
            let has = |prefix: &str| {
                let mut words = entry.words("words");
                words.any(|word| sense.has(&format!("{prefix}{word}")))
            };
            let says = |field| entry.words(field).any(|name| input.lower.contains(name));
            // "Without snapshots it works, with snapshots it fails" is about snapshots.
            if (has("!") && !has("")) || (says("others") && !says("names")) {
                return Some(false);
            }
            let is_needed = has("") || says("names") || entry.words("tests").any(is_named);
            is_needed.then_some(true)
        };
        let circumstances = self.circumstances.iter().map(about).collect();
        let mut case = Case {
            input,
            test,
            scores: self.index.scores(&sense),
            sense,
            circumstances,
            points: BTreeMap::new(),
        };
        for (nth, (name, cause)) in self.causes.iter().enumerate() {
            let score = case.scores[self.symptoms.len() + nth];
            let points = score.said * score.said / WHOLE + 6 * score.shared;
            case.points.insert(name, self.weigh(points, cause, &case));
        }
        case
    }

    /// The points of a cause, with regard to the circumstances that it needs.
    fn weigh(&self, points: u32, cause: &Entry, case: &Case<'_>) -> u32 {
        let known = self.circumstances.iter().zip(&case.circumstances);
        known.fold(points, |points, (one, known)| {
            match (cause.needs(one.name), known) {
                (true, Some(true)) => points * 5 / 4,
                (true, Some(false)) => points / 4,
                (true, None) => points * one.get("silent").parse().unwrap_or(100) / 100,
                _ => points,
            }
        })
    }

    /// All causes, the likeliest first. A cause gets points for its own words, and for those of its
    /// symptoms.
    pub(crate) fn ranked(&self, case: &Case<'_>) -> Vec<(&'static str, u32)> {
        let evidence = Evidence::new(case.input, 0, Vec::new(), &self.index, &case.sense);
        let mut best = case.points.clone();
        for (symptom, score) in self.symptoms.iter().zip(&case.scores) {
            for (nth, link) in (0..).zip(&symptom.causes) {
                let fits = match evidence.support(&link.sign) {
                    Support::Fits => 5,
                    Support::Usual | Support::Unknown => 4,
                    Support::Unlikely => 2,
                };
                let place = WHOLE.saturating_sub(80 * nth);
                let points = (score.said * score.said / WHOLE + 2 * score.shared) * 2 / 5;
                let points = points * place / WHOLE * fits / 5;
                let points = self.weigh(points, &self.causes[link.cause], case);
                let whole = case.points[link.cause] + points;
                best.entry(link.cause)
                    .and_modify(|known| *known = whole.max(*known));
            }
        }
        let all: Vec<(&str, u32)> = best.into_iter().collect();
        let keys: Vec<u64> = all
            .iter()
            .map(|(_, points)| u64::from(u32::MAX - points))
            .collect();
        order(&keys).into_iter().map(|at| all[at]).collect()
    }

    /// The causes of a symptom, the likeliest first. The words beside it may describe another cause
    /// better.
    pub(crate) fn candidates(
        &self,
        nth: usize,
        case: &Case<'_>,
        evidence: &Evidence<'_>,
    ) -> Vec<Candidate> {
        let symptom = &self.symptoms[nth];
        // A text that only names the symptom says nothing about its cause.
        let open = WHOLE.saturating_sub(case.scores[nth].alike);
        let told = |cause| case.points[cause] * open / WHOLE;
        let supports = symptom
            .causes
            .iter()
            .map(|link| evidence.support(&link.sign));
        let supports: Vec<Support> = supports.collect();
        let proves =
            |at: usize| supports[at] == Support::Fits && symptom.causes[at].sign.is_proof();
        // Evidence that fits several causes proves none of them.
        let is_proof = (0..supports.len()).filter(|at| proves(*at)).count() == 1;
        let (mut all, mut keys) = (Vec::new(), Vec::new());
        let mut add = |cause, sign, is_proven: bool, points: i64| {
            let is_proven = is_proven || self.is_named(cause, case);
            all.push(Candidate {
                cause,
                sign,
                is_proven,
            });
            keys.push(100_000_u64.saturating_add_signed(-points));
        };
        let mut best = 0;
        for (at, link) in symptom.causes.iter().enumerate() {
            let bonus = match supports[at] {
                Support::Fits => 600,
                Support::Usual => 300,
                Support::Unknown => 0,
                Support::Unlikely => -600,
            };
            best = told(link.cause).max(best);
            let points = i64::from(told(link.cause)) + bonus - 60 * at as i64;
            add(link.cause, link.words, is_proof && proves(at), points);
        }
        let is_other = |cause| symptom.causes.iter().all(|link| link.cause != cause);
        let scores = &case.scores[self.symptoms.len()..];
        let others = self.causes.keys().zip(scores);
        let others = others.filter(|(cause, score)| score.common >= OTHER_MIN && is_other(**cause));
        let other = others
            .map(|(cause, _)| *cause)
            .max_by_key(|cause| told(*cause));
        if let Some(cause) = other.filter(|cause| told(*cause) > best) {
            add(cause, ["", ""], false, i64::from(told(cause)));
        }
        let mut all: Vec<Option<Candidate>> = all.into_iter().map(Some).collect();
        order(&keys)
            .into_iter()
            .filter_map(|at| all[at].take())
            .collect()
    }

    /// Whether the text names this cause and no other one.
    pub(crate) fn is_named(&self, name: &str, case: &Case<'_>) -> bool {
        let scores = &case.scores[self.symptoms.len()..];
        let names = |score: &Score| score.said >= NAMED && score.meanings >= NAMED_MEANINGS;
        let mut named = self
            .causes
            .keys()
            .zip(scores)
            .filter(|(_, score)| names(score));
        named.next().is_some_and(|(first, _)| *first == name) && named.next().is_none()
    }

    /// The questions whose answers tell the likeliest causes apart.
    pub(crate) fn asks(&self, case: &Case<'_>, ranked: &[(&str, u32)], lang: Lang) -> Vec<Ask> {
        let top = &ranked[..ranked.len().min(12)];
        let all: u32 = top.iter().map(|(_, points)| points).sum();
        let open = self.circumstances.iter().zip(&case.circumstances);
        let open: Vec<&Entry> = open
            .filter(|(one, known)| known.is_none() && !one.get("ask.en").is_empty())
            .map(|(one, _)| one)
            .collect();
        let balance = |one: &&Entry| {
            let needs = top
                .iter()
                .filter(|(name, _)| self.causes[name].needs(one.name));
            let with: u32 = needs.map(|(_, points)| points).sum();
            u64::from(all - with.min(all - with))
        };
        let keys: Vec<u64> = open.iter().map(balance).collect();
        let divides = |at: usize| keys[at] < u64::from(all);
        // The first question is always asked: nothing may fit yet.
        let best = order(&keys).into_iter().enumerate();
        let best = best.filter(|(nth, at)| *nth == 0 || divides(*at));
        let text = |one: &Entry, en, zh| one.get(pick(lang, en, zh)).to_owned();
        let ask = |at: usize| Ask {
            question: text(open[at], "ask.en", "ask.zh"),
            replies: vec![
                text(open[at], "yes.en", "yes.zh"),
                text(open[at], "no.en", "no.zh"),
            ],
        };
        best.take(ASKS_MAX).map(|(_, at)| ask(at)).collect()
    }
}
