//! Searches for the words of the lessons, the glossary and the settings.

use std::{collections::BTreeMap, sync::LazyLock};

use app_logic::{
    Msg, Overlay,
    features::{
        search::{Hit, MAX_QUERY_CHARS, SearchMsg, TextHits, Words, is_test_output, search},
        settings::GroupView,
    },
    run::setup::Setup,
};
use i18n::{Lang, Locale, key};
use scenario::Scenario;
use types::settings::TABLE;

use super::{browser::Browser, transcript::ENGLISH};

const LESSONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../www/scenarios/lessons");

static CHINESE: LazyLock<Locale> =
    LazyLock::new(|| Locale::parse(Lang::Zh, i18n::include_texts!("zh-CN")));

fn locale(lang: Lang) -> &'static Locale {
    lang.pick(&*ENGLISH, &*CHINESE)
}

fn open_search() -> Browser {
    let mut browser = Browser::open(Setup::default());
    browser.send(Msg::Open(Overlay::Search));
    browser
}

fn hits(browser: &mut Browser, lang: Lang, query: &str) -> Vec<Hit> {
    browser.send(SearchMsg::Type(query.to_owned()));
    let other = locale(lang.pick(Lang::Zh, Lang::En));
    search(&browser.page, locale(lang), other, &TextHits::new(&browser.page, locale(lang), other))
}

fn open_hit(browser: &mut Browser, query: &str, id: &str) {
    let hit = hits(browser, Lang::En, query).into_iter().find(|hit| hit.id == id);
    browser.send(Msg::Close);
    browser.send(hit.and_then(|hit| hit.msg).expect("the result can be opened"));
}

/// All text of the lessons and the glossary, by the ID of the result that stands for it.
fn lesson_and_glossary_texts(lang: Lang) -> BTreeMap<String, String> {
    let mut sources = BTreeMap::new();
    for path in glob::glob(&format!("{LESSONS}/*.toml")).expect("a valid pattern").flatten() {
        let id = path.file_stem().expect("a file name").to_string_lossy();
        let file = std::fs::read_to_string(&path).expect("a readable file");
        let scenario = Scenario::read(&id, &file).expect("a valid file");
        let lesson = scenario.lesson.expect("a lesson");
        let mut texts = vec![lesson.title, lesson.summary, lesson.reading, lesson.follow_up];
        texts.extend(lesson.follow_up_answer);
        for step in scenario.steps {
            texts.push(step.text);
            texts
                .extend(step.answers.into_iter().flat_map(|answer| [answer.text, answer.feedback]));
        }
        let texts: Vec<_> = texts.into_iter().map(|text| lang.pick(text.en, text.zh)).collect();
        sources.insert(format!("lesson-{id}"), texts.join(" "));
    }
    let locale = locale(lang);
    for term in locale.keys().filter_map(|key| key.strip_prefix("glossary-")) {
        if !term.starts_with("settings-") {
            let text = locale.lookup(term) + " " + &locale.lookup(&format!("glossary-{term}"));
            sources.insert(format!("term-{term}"), text);
        }
    }
    sources
}

fn setting_texts(lang: Lang) -> impl Iterator<Item = (String, String)> {
    TABLE.iter().map(move |spec| {
        let key = format!("settings-{}", spec.name.replace('_', "-"));
        let help = locale(lang).attribute(&key, "help").unwrap_or_default();
        (format!("setting-{}", spec.name), locale(lang).lookup(&key) + " " + &help)
    })
}

/// Maps each word to its sources. A word is three or more letters, or two Chinese characters.
fn vocabulary(sources: BTreeMap<String, String>) -> BTreeMap<String, Vec<String>> {
    let mut vocabulary = BTreeMap::<_, Vec<_>>::new();
    for (id, text) in sources {
        let english = text.split(|ch: char| !ch.is_ascii_alphanumeric());
        let english = english.filter(|word| word.len() >= 3).map(str::to_ascii_lowercase);
        let characters: Vec<char> = text.chars().collect();
        let is_chinese = |pair: &&[char]| pair.iter().all(|ch| ('一'..='鿿').contains(ch));
        let chinese = characters.windows(2).filter(is_chinese).map(String::from_iter);
        for word in english.chain(chinese) {
            vocabulary.entry(word).or_default().push(id.clone());
        }
    }
    vocabulary
}

/// Each word must find all of its sources, and each of those results must show the word.
fn check_words(lang: Lang, words: impl IntoIterator<Item = (String, Vec<String>)>) {
    let mut browser = open_search();
    let mut failures = Vec::new();
    for (word, mut sources) in words {
        let hits = hits(&mut browser, lang, &word);
        let is_marked = |text: &str| !Words::new(&word).find(text).is_empty();
        sources.retain(|id| {
            let hit = hits.iter().find(|hit| hit.id == *id);
            !hit.is_some_and(|hit| is_marked(&hit.title) || is_marked(&hit.excerpt))
        });
        if !sources.is_empty() {
            failures.push(format!("{word}: {sources:?}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Draws 30 words per language, evenly spaced in the sorted vocabulary, starting with the first.
#[test]
fn thirty_words_find_their_sources() {
    for lang in Lang::ALL {
        let vocabulary = vocabulary(lesson_and_glossary_texts(lang));
        let spacing = vocabulary.len() / 30;
        let drawn: Vec<_> = vocabulary.into_iter().step_by(spacing).take(30).collect();
        assert_eq!(drawn.len(), 30);
        eprintln!("{:?}", Vec::from_iter(drawn.iter().map(|(word, _)| word)));
        check_words(lang, drawn);
    }
}

#[test]
fn titles_come_before_texts() {
    let hits = hits(&mut open_search(), Lang::En, "retry");
    assert_eq!(hits[0].id, "lesson-client-retries");
    let first_text = hits.iter().position(|hit| hit.group == key!("search-in-text"));
    let texts = &hits[first_text.expect("a text has the word")..];
    let later_groups = [key!("search-in-text"), key!("course-title"), key!("finder-title")];
    assert!(texts.iter().all(|hit| later_groups.contains(&hit.group)));
    assert!(texts.iter().any(|hit| hit.id == "setting-sessions"));
}

#[test]
fn query_in_the_other_language_is_found() {
    for (lang, query) in [(Lang::En, "多数派"), (Lang::Zh, "majority")] {
        let hits = hits(&mut open_search(), lang, query);
        let hit = hits.iter().find(|hit| hit.id == "lesson-majority-quorum").expect("a result");
        assert!(hit.excerpt.contains(query), "{hit:?}");
    }
}

#[test]
fn lesson_opens_at_the_step_that_matches() {
    let mut browser = open_search();
    open_hit(&mut browser, "session tables", "lesson-client-retries");
    let view = browser.page.lessons.open.as_ref().expect("the lesson is open");
    assert!(view.text.en.contains("session table"), "{view:?}");
}

#[test]
fn setting_opens_in_the_form_that_has_it() {
    for name in ["check_quorum", "loss_permille", "seed"] {
        let mut browser = open_search();
        open_hit(&mut browser, name, &format!("setting-{name}"));
        let fields = GroupView::all(&browser.page).into_iter().flat_map(|group| group.fields);
        let revealed: Vec<_> = fields.filter(|field| field.is_revealed).collect();
        assert!(matches!(&revealed[..], [field] if field.name == name), "{revealed:?}");
    }
}

#[test]
fn lessons_are_fetched_once_and_only_for_a_query() {
    let mut browser = open_search();
    browser.wait_ms(1_000);
    browser.send(Msg::Open(Overlay::Learn));
    let fetches = |browser: &Browser| {
        browser.trace.iter().filter(|effect| effect.starts_with("fetch text of")).count()
    };
    assert_eq!(fetches(&browser), 0);
    for query in ["quo", "quorum"] {
        browser.send(SearchMsg::Type(query.to_owned()));
        assert_eq!(fetches(&browser), browser.page.lessons.all().count());
        assert!(!browser.page.lessons.awaits_passages());
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: thousands of queries"]
    fn every_word_finds_its_sources() {
        for lang in Lang::ALL {
            let mut sources = lesson_and_glossary_texts(lang);
            sources.extend(setting_texts(lang));
            check_words(lang, vocabulary(sources));
        }
    }
}

#[test]
fn figure_is_found_by_its_summary() {
    let hits = hits(&mut open_search(), Lang::En, "outage");
    assert!(hits.iter().any(|hit| hit.id == "scenario-cloudflare"), "{hits:?}");
}

#[test]
fn long_input_is_cut_off_or_taken_for_test_output() {
    let mut browser = open_search();
    hits(&mut browser, Lang::En, &"多".repeat(20_000));
    assert_eq!(browser.page.search.text.chars().count(), MAX_QUERY_CHARS);
    assert!(is_test_output("--- FAIL: TestBasicAgree3B\n    one(100) failed"));
    assert!(!is_test_output("joint consensus\n"));
}

#[test]
fn cause_in_the_catalog_is_found() {
    for lang in Lang::ALL {
        let hits = hits(&mut open_search(), lang, "regionRanges");
        assert_eq!(hits[0].group, key!("finder-title"), "{hits:?}");
        assert!(hits[0].excerpt.contains("storeMeta.regionRanges"), "{hits:?}");
    }
    let hits = hits(&mut open_search(), Lang::Zh, "键范围表");
    assert!(hits.iter().any(|hit| hit.group == key!("finder-title")), "{hits:?}");
}

#[test]
fn lessons_come_first_unless_the_query_is_a_test_or_an_error() {
    for (lang, query, group) in [
        (Lang::En, "snapshot", key!("lessons-title")),
        (Lang::Zh, "快照", key!("lessons-title")),
        (Lang::En, "election", key!("lessons-title")),
        (Lang::Zh, "选举", key!("lessons-title")),
        (Lang::En, "learner", key!("search-glossary")),
        (Lang::En, "probe", key!("search-glossary")),
        (Lang::Zh, "探测", key!("search-glossary")),
        (Lang::En, "TestSnapshot", key!("course-title")),
        (Lang::En, "request timeout", key!("finder-title")),
        (Lang::Zh, "request timeout", key!("finder-title")),
    ] {
        assert_eq!(hits(&mut open_search(), lang, query)[0].group, group, "{query}");
    }
}

/// Whether `hit` is one of `useful`, or is a note or a symptom that quotes the name in `term`.
fn is_useful(browser: &Browser, hit: &Hit, term: &str, useful: &[&str]) -> bool {
    let name = term.split('(').next().and_then(|path| path.rsplit('.').next()).unwrap_or(term);
    let is_quoted = [&hit.title, &hit.excerpt].iter().any(|text| text.contains(name));
    if hit.group == key!("finder-title") {
        let mut found = browser.page.finder.suggestions.iter().flat_map(|answer| &answer.found);
        let Some(symptom) = found.find(|symptom| symptom.id == hit.id) else {
            return false;
        };
        return is_quoted || symptom.causes.iter().any(|cause| useful.contains(&&*cause.id));
    }
    useful.contains(&&*hit.id) || (hit.group == key!("steps-title") && is_quoted)
}

#[test]
fn terms_of_the_labs_find_a_useful_first_result() {
    let file = include_str!("../../../../../tests/fixtures/search-terms.txt");
    let mut browser = open_search();
    let mut failures = Vec::new();
    for paragraph in file.split("\n\n").filter(|paragraph| !paragraph.starts_with('#')) {
        let (useful, terms) = paragraph.split_once('\n').expect("IDs, and then terms");
        let useful: Vec<&str> = useful.split(' ').collect();
        for term in terms.lines().flat_map(|line| line.split(", ")) {
            for lang in Lang::ALL {
                let first = hits(&mut browser, lang, term).into_iter().next();
                if !first.as_ref().is_some_and(|hit| is_useful(&browser, hit, term, &useful)) {
                    failures.push(format!("{lang:?}: {term}: {:?}", first.map(|hit| hit.id)));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn spelling_of_a_name_does_not_matter() {
    let mut browser = open_search();
    for query in [
        "condinstallsnapshot",
        "`rf.CondInstallSnapshot()`",
        "kv.rf.CondInstallSnapshot(term, index, data)",
        "cond install snapshot",
        "CondInst",
        "callCondInstallSnapshot",
    ] {
        assert_eq!(hits(&mut browser, Lang::En, query)[0].id, "lesson-inside-snapshot", "{query}");
    }
}

#[test]
fn plain_word_finds_the_command_before_the_name() {
    let mut browser = open_search();
    assert_eq!(hits(&mut browser, Lang::En, "kill")[0].id, "crash");
    assert_eq!(hits(&mut browser, Lang::En, "Kill()")[0].group, key!("finder-title"));
}

#[test]
fn keyword_opens_the_step_that_explains_it() {
    let mut browser = open_search();
    open_hit(&mut browser, "幂等", "lesson-client-retries");
    let view = browser.page.lessons.open.as_ref().expect("the lesson is open");
    assert!(view.text.en.contains("skipped it"), "{view:?}");
}

#[test]
fn hit_inside_a_cause_opens_its_fix() {
    for (query, cause) in [
        ("HeartbeatScheduler", "new-half-not-reported"),
        ("d.ctx.storeMeta", "range-not-claimed"),
        ("键范围表", "range-not-claimed"),
    ] {
        let mut browser = open_search();
        let mut found = hits(&mut browser, Lang::En, query).into_iter();
        let hit = found.find(|hit| hit.group == key!("finder-title")).expect("a symptom");
        open_hit(&mut browser, query, &hit.id);
        let opened = browser.page.finder.expanded_cause().map(|cause| cause.id.as_str());
        assert_eq!(opened, Some(cause), "{query}");
    }
}

#[test]
fn terms_of_the_log_lead_to_their_own_explanation() {
    let mut browser = open_search();
    for (query, id, explanation) in [
        ("unstableEntries", "term-field-persisted", "Later entries are unstable"),
        ("dummy entry", "term-field-truncated", "in a dummy entry"),
    ] {
        let hits = hits(&mut browser, Lang::En, query);
        let hit = hits.iter().find(|hit| hit.id == id).expect(query);
        assert!(format!("{} {}", hit.detail, hit.excerpt).contains(explanation), "{hit:?}");
        assert!(hits.iter().all(|hit| hit.id != "term-entry-no-op"), "{query}");
    }
}
