//! Searches the lessons, the glossary and the settings.

use std::cmp::Reverse;

use i18n::{key, message};
use protocol::lesson::{Entry, Passage, PassageKind};
use types::{
    raft::Preset,
    settings::{SettingSpec, TABLE},
    sort::SharedSort,
};

use super::{
    Hit, Words,
    keywords::{Fit, best_keyword},
    synonyms,
};
use crate::{
    Msg, Page, commands,
    features::{
        glossary::{self, Explanation},
        settings::{SettingsMsg, setting_groups::WITHOUT_FIELD},
    },
    run::url::lesson_position,
    text::{
        Locale, localize,
        settings::{setting_label, value_label},
        variants::preset_key,
    },
};

/// The results from the lessons, the glossary and the settings. Finding them reads every text, so
/// keep them until the query changes or the lessons arrive.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct TextHits {
    /// Those that have the query as a keyword.
    pub(super) explanations: Vec<Hit>,
    /// Those whose title matches.
    pub(super) titles: Vec<Hit>,
    /// Those whose text matches, best first.
    pub(super) mentions: Vec<Hit>,
    /// Those with a keyword that only resembles the query, best first.
    pub(super) related: Vec<Hit>,
}

impl TextHits {
    /// `other` has the texts in the language that is not displayed.
    #[must_use]
    pub fn new(page: &Page, locale: &Locale, other: &Locale) -> Self {
        let mut ranked = Vec::new();
        if super::searches_texts(page.search.subject()) {
            let query = TextQuery::new(page, locale, other);
            ranked.extend(query.lessons().chain(query.terms()).chain(query.settings()));
        }
        ranked.sort_shared_by_key(|found| found.rank);
        let mut hits = Self::default();
        for RankedHit { hit, rank } in ranked {
            match rank {
                Rank::Name | Rank::Keyword => hits.explanations.push(hit),
                Rank::Title(_) => hits.titles.push(hit),
                Rank::Text { .. } => hits.mentions.push(hit),
                Rank::Related(_) => hits.related.push(hit),
            }
        }
        hits
    }
}

/// A result, and how well it matches.
struct RankedHit {
    hit: Hit,
    rank: Rank,
}

/// Better matches come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// The query is code, and its name is a keyword.
    Name,
    Title(Language),
    Keyword,
    Text {
        language: Language,
        closeness: Closeness,
        passages: Reverse<usize>,
    },
    Related(Fit),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Language {
    Displayed,
    Other,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Closeness {
    /// The passage has the query as it was typed.
    Verbatim,
    AllWords,
    /// The title has the words that the passage lacks.
    WithTitle,
}

/// What a lesson, a term or a setting says in one language.
struct Document {
    title: String,
    passages: Vec<String>,
}

struct Match {
    rank: Rank,
    /// The index of the best passage, or `None` for the title.
    passage: Option<usize>,
    /// That passage, or a title in the other language.
    excerpt: String,
}

impl Match {
    /// A match that the title does not show goes into a group of its own, with its excerpt.
    fn rank_hit(self, hit: Hit) -> RankedHit {
        let group = match self.rank {
            Rank::Title(Language::Displayed) => return RankedHit { hit, rank: self.rank },
            Rank::Title(Language::Other) => hit.group,
            Rank::Name | Rank::Keyword => key!("search-explained"),
            Rank::Text { .. } => key!("search-in-text"),
            Rank::Related(_) => key!("search-related"),
        };
        RankedHit { hit: Hit { group, excerpt: self.excerpt, ..hit }, rank: self.rank }
    }
}

struct TextQuery<'a> {
    page: &'a Page,
    locale: &'a Locale,
    other: &'a Locale,
    lowercase: String,
    words: Words,
}

impl<'a> TextQuery<'a> {
    fn new(page: &'a Page, locale: &'a Locale, other: &'a Locale) -> Self {
        let text = page.search.subject();
        let words = Words::new(text);
        Self { page, locale, other, lowercase: text.to_ascii_lowercase(), words }
    }

    fn lessons(&self) -> impl Iterator<Item = RankedHit> {
        self.page.lessons.all().filter_map(|lesson| self.lesson(lesson))
    }

    /// The explanations that a pointer gets from tooltips.
    fn terms(&self) -> impl Iterator<Item = RankedHit> {
        glossary::terms(self.locale).filter_map(|key| self.term(key))
    }

    fn settings(&self) -> impl Iterator<Item = RankedHit> {
        let is_allowed = commands::CLUSTER_SETTINGS.command().is_applicable(self.page);
        TABLE.iter().filter(move |_| is_allowed).filter_map(|spec| self.setting(spec))
    }

    fn lesson(&self, lesson: &Entry) -> Option<RankedHit> {
        let lessons = &self.page.lessons;
        let passages = lessons.passages.get(&lesson.id).map_or(&[][..], Vec::as_slice);
        let paths = lessons.index.iter().flat_map(|index| &index.paths);
        let courses = paths
            .filter(|path| path.lessons.contains(&lesson.id))
            .filter_map(|path| path.course.clone());
        let mut names: Vec<_> = courses.collect();
        names.dedup();
        names.push(lesson.id.clone());
        let keywords: Vec<_> = passages.iter().map(|passage| passage.keywords.as_str()).collect();
        let found = self.find(&keywords, |locale| Document {
            title: localize(locale, &lesson.title),
            passages: passages
                .iter()
                .map(|passage| localize(locale, &passage.text))
                .chain(names.iter().cloned())
                .collect(),
        })?;

        let passage = found.passage.and_then(|index| passages.get(index));
        let detail = match passage {
            None => localize(self.locale, &lesson.reading),
            Some(passage) => self.describe_place(passage),
        };
        let url = self.page.session.address.lesson_url(Some(&lesson.id));
        let position = lesson_position(passage.map(|passage| passage.step), None);
        Some(found.rank_hit(Hit {
            id: format!("lesson-{}", lesson.id),
            icon: "lesson",
            title: localize(self.locale, &lesson.title),
            detail,
            msg: Some(Msg::Navigate(url + &position)),
            ..Hit::in_group(key!("lessons-title"))
        }))
    }

    fn describe_place(&self, passage: &Passage) -> String {
        let key = match passage.kind {
            PassageKind::Text => key!("search-lesson-step"),
            PassageKind::Answer => key!("search-lesson-answer"),
        };
        self.locale.t(message!(key, step = (passage.step + 1).to_string()))
    }

    fn term(&self, key: &str) -> Option<RankedHit> {
        let found = self.find(&[&synonyms([self.locale, self.other], key)], |locale| {
            let passages = Explanation::of_term(locale, key).map(|Explanation { text, source }| {
                // The result leads nowhere else, so it must always have the explanation.
                source.map_or_else(|| text.clone(), |source| format!("{text} ({source})"))
            });
            Document { title: locale.lookup(key), passages: Vec::from_iter(passages) }
        })?;
        let detail = match found.passage {
            None => Explanation::of_term(self.locale, key)?.text,
            Some(_) => self.locale.t(key!("search-glossary")),
        };
        Some(found.rank_hit(Hit {
            id: format!("term-{key}"),
            icon: "info",
            title: self.locale.lookup(key),
            detail,
            ..Hit::in_group(key!("search-glossary"))
        }))
    }

    fn setting(&self, spec: &'static SettingSpec) -> Option<RankedHit> {
        let found = self.find(&[], |locale| setting_document(locale, spec))?;
        let mut hit = Hit {
            id: format!("setting-{}", spec.name),
            icon: "settings",
            title: setting_label(self.locale, spec.name),
            detail: self.locale.t(key!("search-setting")),
            msg: Some(SettingsMsg::Reveal(spec.name).into()),
            ..Hit::in_group(key!("settings-title"))
        };
        if WITHOUT_FIELD.contains(&spec.name) {
            hit.detail = self.locale.t(message!("search-url-parameter", name = spec.name));
            hit.msg = None;
        }
        Some(found.rank_hit(hit))
    }

    /// Searches the keywords of each passage, and the text in both languages.
    fn find(&self, keywords: &[&str], document: impl Fn(&Locale) -> Document) -> Option<Match> {
        let displayed = document(self.locale);
        let by_keyword = self.find_keyword(keywords, &displayed.passages);
        let in_displayed = self.find_in(displayed, Language::Displayed);
        let in_other = self.find_in(document(self.other), Language::Other);
        [by_keyword, in_displayed, in_other].into_iter().flatten().min_by_key(|found| found.rank)
    }

    fn find_keyword(&self, keywords: &[&str], passages: &[String]) -> Option<Match> {
        let search = &self.page.search;
        let matches = keywords.iter().zip(passages).enumerate();
        let matches = matches.filter_map(|(index, (keywords, text))| {
            let found = best_keyword(search.subject(), keywords)?;
            let rank = match found.fit {
                Fit::Equal if search.is_code() => Rank::Name,
                Fit::Equal => Rank::Keyword,
                Fit::Partial { .. } => Rank::Related(found.fit),
            };
            // The text may not have the keyword, so the result must say why it is listed.
            let excerpt = format!("{} · {text}", found.keyword);
            Some(Match { rank, passage: Some(index), excerpt })
        });
        matches.min_by_key(|found| found.rank)
    }

    fn find_in(&self, document: Document, language: Language) -> Option<Match> {
        let Document { title, mut passages } = document;
        if self.words.are_in(&[&title]) {
            return Some(Match { rank: Rank::Title(language), passage: None, excerpt: title });
        }
        let matches: Vec<_> = passages
            .iter()
            .enumerate()
            .filter(|(_, text)| self.words.are_in(&[text, &title]))
            .map(|(index, text)| (self.closeness(text), index))
            .collect();
        let count = Reverse(matches.len());
        let (closeness, index) = matches.into_iter().min()?;
        let excerpt = passages.swap_remove(index);
        let rank = Rank::Text { language, closeness, passages: count };
        Some(Match { rank, passage: Some(index), excerpt })
    }

    fn closeness(&self, text: &str) -> Closeness {
        if !self.words.are_in(&[text]) {
            Closeness::WithTitle
        } else if text.to_ascii_lowercase().contains(&self.lowercase) {
            Closeness::Verbatim
        } else {
            Closeness::AllWords
        }
    }
}

/// A setting's help, its choices, and its names in URLs and in other implementations.
fn setting_document(locale: &Locale, spec: &SettingSpec) -> Document {
    let key = format!("settings-{}", spec.name.replace('_', "-"));
    let mut passages = Vec::from_iter(locale.attribute(&key, "help"));
    if spec.name == "preset" {
        passages.extend(Preset::ALL.map(|preset| locale.t(preset_key(preset))));
    }
    passages.extend(spec.option_names().iter().map(|option| value_label(locale, option)));
    passages.extend(Explanation::of_term(locale, &key).map(|citation| citation.text));
    passages.push(spec.name.to_owned());
    Document { title: locale.lookup(&key), passages }
}
