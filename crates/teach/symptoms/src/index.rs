//! Compares the sense of a text with what people say about each problem and each cause.
//!
//! A document is a symptom or a cause. Its *sayings* are whole sentences: a text has one if it
//! contains most of its meanings close together, and none of them denied. The other words of a
//! document count alone. Rare words count more than common ones.

use std::collections::{BTreeMap, BTreeSet};

use crate::sense::{Words, opposite, stem};

/// The weight of a word in a saying, in a title, and in a longer text.
pub(crate) const SAID: u32 = 4;
pub(crate) const TITLE: u32 = 3;
pub(crate) const TEXT: u32 = 1;
/// What counts as the whole, in thousandths.
pub(crate) const WHOLE: u32 = 1_000;
/// How much a saying counts if its words are in two neighbouring sentences, or anywhere.
const NEAR: u32 = 850;
const FAR: u32 = 600;
/// A short saying is in many texts by chance. So this much is missing in each.
const SHORT: u32 = 40;
/// A saying with less rarity says too little to be what a whole question means.
const ALIKE_MIN: u32 = 30;
/// The rarity that an unknown word counts with.
const UNKNOWN: u32 = 10;

/// An index of the words of all documents.
#[derive(Debug, Default)]
pub(crate) struct Index {
    pub(crate) words: Words,
    /// For each meaning, the documents that contain it, with the weights of their texts that do.
    places: BTreeMap<String, Vec<(usize, u32)>>,
    /// The weights of all meanings of each document.
    lengths: Vec<u32>,
    sayings: Vec<Saying>,
}

/// What people say about a document.
#[derive(Debug)]
struct Saying {
    document: usize,
    /// Each meaning, its denial, and its rarity.
    words: Vec<(String, String, u32)>,
    /// The rarity of all meanings.
    rarity: u32,
}

/// The sense of a question.
#[derive(Debug, Default)]
pub(crate) struct Sense {
    sentences: Vec<BTreeSet<String>>,
    pub(crate) all: BTreeSet<String>,
}

impl Sense {
    /// Whether the text has this meaning, as in `words.txt`.
    pub(crate) fn has(&self, word: &str) -> bool {
        self.all.contains(&stem(word))
    }
}

/// How well a document fits a question, in thousandths.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Score {
    /// How much of its best saying the question has.
    pub(crate) said: u32,
    /// How many meanings that saying has.
    pub(crate) meanings: usize,
    /// How much that saying and the whole question have in common.
    pub(crate) alike: u32,
    /// How much of the question is in the document.
    pub(crate) shared: u32,
    /// The rarity of all words that they share.
    pub(crate) common: u32,
}

impl Index {
    /// Adds a text of a document, which is the last one or a new one.
    pub(crate) fn add(&mut self, document: usize, weight: u32, text: &str) {
        self.lengths.resize(document + 1, 0);
        let words: BTreeSet<String> = self.words.all(text).into_iter().collect();
        for word in words {
            self.lengths[document] += weight;
            let places = self.places.entry(word).or_default();
            match places.last_mut().filter(|(last, _)| *last == document) {
                Some((_, known)) => *known += weight,
                None => places.push((document, weight)),
            }
        }
    }

    /// Adds what people say about a document.
    pub(crate) fn add_saying(&mut self, document: usize, text: &str) {
        self.add(document, SAID, text);
        let words: BTreeSet<String> = self.words.all(text).into_iter().collect();
        let words = words
            .into_iter()
            .map(|word| (word.clone(), opposite(&word), 0));
        self.sayings.push(Saying {
            document,
            words: words.collect(),
            rarity: 0,
        });
    }

    /// Counts how rare the words of all sayings are. It must be called after the last text.
    pub(crate) fn weigh(&mut self) {
        let mut sayings = std::mem::take(&mut self.sayings);
        for saying in &mut sayings {
            for (word, _, rarity) in &mut saying.words {
                *rarity = self.rarity(word);
                saying.rarity += *rarity;
            }
        }
        self.sayings = sayings;
    }

    /// The sense of a text. Unknown words become known ones if they are similar.
    pub(crate) fn read(&self, text: &str) -> Sense {
        let sentences = self.words.sentences(text).into_iter();
        let known = |word: String| self.known(&word).unwrap_or(word);
        let sentences = sentences.map(|words| words.into_iter().map(known).collect());
        let sentences: Vec<BTreeSet<String>> = sentences.collect();
        let all = sentences.iter().flatten().cloned().collect();
        Sense { sentences, all }
    }

    fn known(&self, word: &str) -> Option<String> {
        if self.places.contains_key(word) || self.places.contains_key(&opposite(word)) {
            return None;
        }
        let mut words = self.places.keys();
        words.find(|known| is_similar(word, known)).cloned()
    }

    /// How well each document fits.
    pub(crate) fn scores(&self, sense: &Sense) -> Vec<Score> {
        let mut scores = vec![Score::default(); self.lengths.len()];
        let mut whole = 0;
        let average = (self.lengths.iter().sum::<u32>() / self.documents().max(1)).max(1);
        for word in &sense.all {
            let rarity = self.rarity(word);
            whole += rarity;
            for (document, weight) in self.places.get(word).into_iter().flatten() {
                let score = &mut scores[*document];
                score.common += rarity * SAID.min(*weight) / SAID;
                // A word that is there often counts more, but not much. It counts less in a long
                // document, because more words are there by chance.
                let enough = SAID / 2 + SAID * self.lengths[*document] / (2 * average);
                score.shared += rarity * weight * WHOLE / (weight + enough);
            }
        }
        for score in &mut scores {
            score.shared /= whole.max(1);
        }
        let near: Vec<BTreeSet<String>> = { sense.sentences.windows(2) }
            .map(|two| two.iter().flatten().cloned().collect())
            .collect();
        for saying in &self.sayings {
            let inside = |place: &BTreeSet<String>| saying.part(place);
            let best = |places: &[BTreeSet<String>]| places.iter().map(inside).max();
            let same = best(&sense.sentences).unwrap_or_default();
            let close = best(&near).unwrap_or_default() * NEAR / WHOLE;
            let far = inside(&sense.all) * FAR / WHOLE;
            let said = same.max(close).max(far);
            let score = &mut scores[saying.document];
            let weight = saying.rarity;
            // Both have nearly the same meanings.
            if weight >= ALIKE_MIN {
                let alike = 2 * inside(&sense.all) * (weight + SHORT) / (weight + whole).max(1);
                score.alike = alike.max(score.alike);
            }
            if said > score.said {
                (score.said, score.meanings) = (said, saying.words.len());
            }
        }
        scores
    }

    fn documents(&self) -> u32 {
        u32::try_from(self.lengths.len()).unwrap_or(u32::MAX)
    }

    /// How rare a word is: ten more for each time that the number of its documents halves. A
    /// document that mentions it in passing counts less.
    fn rarity(&self, word: &str) -> u32 {
        let Some(places) = self.places.get(word) else {
            return UNKNOWN;
        };
        let weight: u32 = places.iter().map(|(_, weight)| SAID.min(*weight)).sum();
        // The logarithm to the base 2, in tenths.
        let times = (16 * SAID * self.documents() / (weight + SAID / 2)).max(16);
        let twos = times.ilog2();
        10 * (twos - 4) + 10 * (times - (1 << twos)) / (1 << twos)
    }
}

impl Saying {
    /// How much of it is in these words. A word that they deny counts against it.
    fn part(&self, words: &BTreeSet<String>) -> u32 {
        let (mut common, mut denied) = (0, 0);
        for (word, denial, rarity) in &self.words {
            if words.contains(word) {
                common += rarity;
            } else if words.contains(denial) {
                denied += rarity;
            }
        }
        (common * WHOLE).saturating_sub(denied * WHOLE) / (self.rarity + SHORT)
    }
}

/// The positions of the keys in ascending order. Equal keys keep their order. This replaces the
/// sorts of the standard library, which would make the module a quarter larger.
pub(crate) fn order(keys: &[u64]) -> Vec<usize> {
    let mut order = Vec::new();
    for (nth, key) in keys.iter().enumerate() {
        let at = order.partition_point(|other: &usize| keys[*other] <= *key);
        order.insert(at, nth);
    }
    order
}

/// Whether a word is incomplete or has a small typing error.
fn is_similar(asked: &str, word: &str) -> bool {
    if !asked.is_ascii() || !word.is_ascii() {
        return false;
    }
    let shorter = asked.len().min(word.len());
    let slips = match shorter {
        0..=4 => 0,
        5..=8 => 1,
        _ => 2,
    };
    (shorter >= 7 && word.starts_with(asked))
        || (slips > 0 && differs_by(asked.as_bytes(), word.as_bytes(), slips))
}
/// Whether the words differ by at most `slips` changed, missing, added or swapped letters.
fn differs_by(one: &[u8], other: &[u8], slips: usize) -> bool {
    if one.len().abs_diff(other.len()) > slips || one.len().max(other.len()) > 64 {
        return false;
    }
    let mut before: Vec<usize> = Vec::new();
    let mut last: Vec<usize> = (0..=other.len()).collect();
    for (i, a) in one.iter().enumerate() {
        let mut row = vec![i + 1];
        for (j, b) in other.iter().enumerate() {
            let mut cost = (last[j] + usize::from(a != b))
                .min(last[j + 1] + 1)
                .min(row[j] + 1);
            if i > 0 && j > 0 && *a == other[j - 1] && one[i - 1] == *b {
                cost = cost.min(before[j - 1] + 1);
            }
            row.push(cost);
        }
        before = std::mem::replace(&mut last, row);
    }
    last[other.len()] <= slips
}
