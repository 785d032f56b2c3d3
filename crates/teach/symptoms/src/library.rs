//! The texts of `data/`.

use std::collections::BTreeMap;

use crate::{
    answer::{Demo, Lang},
    data::{Course, DataError, Entry, Symptom, entries, read_demo, symptom},
    index::{Index, TEXT, TITLE},
};

/// The data files, with the course that prints the lines. Files with error lines come first, in
/// order of priority, and then those without.
const SYMPTOMS: [(Option<Course>, &str); 6] = [
    (None, include_str!("../data/errors-go.txt")),
    (None, include_str!("../data/errors-raft.txt")),
    (
        Some(Course::TinyKv),
        include_str!("../data/errors-tinykv.txt"),
    ),
    (Some(Course::Mit), include_str!("../data/errors-mit.txt")),
    (None, include_str!("../data/errors-library.txt")),
    (None, include_str!("../data/phrases.txt")),
];
const CAUSES: [&str; 6] = [
    include_str!("../data/causes-go.txt"),
    include_str!("../data/causes-raft.txt"),
    include_str!("../data/causes-store.txt"),
    include_str!("../data/causes-service.txt"),
    include_str!("../data/causes-library.txt"),
    include_str!("../data/causes-normal.txt"),
];
const DEMOS: &str = include_str!("../data/demos.txt");
const CIRCUMSTANCES: &str = include_str!("../data/circumstances.txt");

/// All symptoms, causes and demonstrations.
#[derive(Debug, Default)]
pub struct Library {
    pub(crate) symptoms: Vec<Symptom>,
    pub(crate) causes: BTreeMap<&'static str, Entry>,
    pub(crate) demos: BTreeMap<&'static str, Demo>,
    pub(crate) effects: BTreeMap<&'static str, Entry>,
    /// What can be seen when a failure happens, for example a restart.
    pub(crate) circumstances: Vec<Entry>,
    /// Of all symptoms, and after them of all causes.
    pub(crate) index: Index,
}

impl Library {
    /// Reads the data files.
    ///
    /// # Errors
    ///
    /// The first invalid entry.
    pub fn read() -> Result<Self, DataError> {
        let mut library = Self {
            circumstances: entries(CIRCUMSTANCES)?,
            ..Self::default()
        };
        for entry in entries(DEMOS)? {
            library.demos.insert(entry.name, read_demo(&entry)?);
            library.effects.insert(entry.name, entry);
        }
        for file in CAUSES {
            for entry in entries(file)? {
                library.causes.insert(entry.name, entry);
            }
        }
        for (course, file) in SYMPTOMS {
            for entry in entries(file)? {
                library.add(symptom(entry, course)?)?;
            }
        }
        for (nth, entry) in library.causes.values().enumerate() {
            let document = library.symptoms.len() + nth;
            for saying in entry.all("typed") {
                library.index.add_saying(document, saying);
            }
            for title in ["en", "zh"] {
                library.index.add_saying(document, entry.get(title));
            }
            for text in ["en.check", "zh.check"] {
                library.index.add(document, TEXT, entry.get(text));
            }
        }
        library.index.weigh();
        Ok(library)
    }

    fn add(&mut self, symptom: Symptom) -> Result<(), DataError> {
        let (document, entry) = (self.symptoms.len(), &symptom.entry);
        let mut causes = symptom.causes.iter().map(|link| link.cause);
        if let Some(cause) = causes.find(|cause| !self.causes.contains_key(cause)) {
            return Err(entry.error(format!("no cause {cause}")));
        }
        for saying in entry.all("typed") {
            self.index.add_saying(document, saying);
        }
        for template in &symptom.templates {
            let texts: Vec<&str> = template.texts().collect();
            self.index.add_saying(document, &texts.join(" "));
        }
        for text in [entry.get("en"), entry.get("zh"), entry.name] {
            self.index.add(document, TITLE, text);
        }
        self.symptoms.push(symptom);
        Ok(())
    }

    /// The injected bugs that belong to a test by its name; empty if no cause names the test.
    #[must_use]
    pub fn bugs_of_test(&self, test: &str) -> Vec<&'static str> {
        let links = self.symptoms.iter().flat_map(|symptom| &symptom.causes);
        let links = links.filter(|link| link.names_test() && link.sign.is_about(test));
        let bugs = links.map(|link| self.bug(&self.causes[link.cause]));
        bugs.filter(|bug| !bug.is_empty()).collect()
    }

    /// The injected bug that is this mistake.
    pub(crate) fn bug(&self, cause: &Entry) -> &'static str {
        let demo = self.effects.get(cause.get("demo"));
        demo.map_or(cause.get("bug"), |demo| {
            demo.all("bug").next().unwrap_or(demo.name)
        })
    }

    /// What all causes have in this field, for example `lesson`.
    pub fn values(&self, field: &str) -> impl Iterator<Item = &'static str> {
        self.causes.values().flat_map(move |cause| cause.all(field))
    }

    /// Each example in the data files, with the symptom that must be found first for it.
    pub fn examples(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        self.symptoms.iter().flat_map(|symptom| {
            let entry = &symptom.entry;
            let examples = entry.all("sample").chain(entry.all("typed"));
            examples.map(|example| (example, entry.name))
        })
    }

    /// The names of all demonstrations.
    pub fn demos(&self) -> impl Iterator<Item = &'static str> {
        self.demos.keys().copied()
    }

    /// The demonstration of an injected bug; absent if there is none with this name.
    #[must_use]
    pub fn demo(&self, name: &str) -> Option<&Demo> {
        self.demos.get(name)
    }

    /// Missing and inconsistent fields in the data files; empty if there are none.
    #[must_use]
    pub fn complaints(&self) -> Vec<DataError> {
        let mut found = Vec::new();
        for entry in self.causes.values() {
            let texts = ["en", "en.check", "en.fix", "zh", "zh.check", "zh.fix"];
            found.extend(entry.lacks(&texts));
            let is_known = |name: &&str| self.circumstances.iter().any(|one| one.name == *name);
            let unknown = entry.words("when").filter(|name| !is_known(name));
            found.extend(unknown.map(|name| entry.error(format!("no circumstance {name}"))));
            let demos = entry
                .all("demo")
                .filter(|demo| !self.demos.contains_key(demo));
            found.extend(demos.map(|demo| entry.error(format!("no demo {demo}"))));
        }
        for entry in self.effects.values() {
            found.extend(entry.lacks(&["en", "zh"]));
        }
        for entry in &self.circumstances {
            let texts = ["ask.en", "ask.zh", "yes.en", "yes.zh", "no.en", "no.zh"];
            let is_asked = texts.iter().any(|text| !entry.get(text).is_empty());
            found.extend(entry.lacks(if is_asked { &texts } else { &[] }));
        }
        for symptom in &self.symptoms {
            let entry = &symptom.entry;
            found.extend(entry.lacks(&["en", "zh", "cause"]));
            let asks = ["ask.en", "ask.zh"].map(|ask| symptom.entry.get(ask).is_empty());
            let mut signs = symptom.causes.iter().flat_map(|link| link.words);
            let has_signs = symptom.causes.len() == 1 || signs.all(|sign| !sign.is_empty());
            if asks[0] != asks[1] || !has_signs {
                let reason = "asks in one language only, or a cause has no sign";
                found.push(symptom.entry.error(reason));
            }
        }
        for cause in self.causes.keys() {
            let mut links = self.symptoms.iter().flat_map(|symptom| &symptom.causes);
            let is_found = links.any(|link| link.cause == *cause);
            if !is_found && self.causes[cause].all("typed").next().is_none() {
                found.push(self.causes[cause].error("no symptom, and nothing typed"));
            }
        }
        found
    }
}

/// The demonstration of an injected bug, without the rest of the library. Absent if there is none
/// with this name.
#[must_use]
pub fn demo(name: &str, lang: Lang) -> Option<Demo> {
    let entries = entries(DEMOS).ok()?;
    let entry = entries.iter().find(|entry| entry.name == name)?;
    let mut demo = read_demo(entry).ok()?;
    demo.effect = entry.get(pick(lang, "en", "zh")).to_owned();
    Some(demo)
}

pub(crate) fn pick<T>(lang: Lang, en: T, zh: T) -> T {
    match lang {
        Lang::En => en,
        Lang::Zh => zh,
    }
}
