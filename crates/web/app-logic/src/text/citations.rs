//! Finds the works that a text cites. This is the only place in the page that has their URLs.

/// Cloudflare's report of its etcd outage in November 2020.
pub const OUTAGE_REPORT_URL: &str =
    "https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/";

/// What separates the citations in a lesson's reading or in a glossary entry's source.
const SEPARATORS: [char; 3] = [';', '；', '·'];

/// A work that the page cites.
struct Work {
    /// How a citation of it starts, in either language.
    prefixes: &'static [&'static str],
    url: &'static str,
}

/// The first match wins, so a handout comes before its course.
const WORKS: [Work; 13] = [
    Work {
        prefixes: &["Raft paper", "Raft 论文", "Raft §", "Raft figure"],
        url: "https://raft.github.io/raft.pdf",
    },
    Work {
        prefixes: &["Raft thesis", "Thesis,", "thesis,", "thesis §", "博士论文"],
        url: "https://github.com/ongardie/dissertation#readme",
    },
    Work {
        prefixes: &["TinyKV, project 2B", "TinyKV 项目 2B"],
        url: "https://github.com/talent-plan/tinykv/blob/course/doc/project2-RaftKV.md#part-b",
    },
    Work {
        prefixes: &["TinyKV, project 2C", "TinyKV 项目 2C"],
        url: "https://github.com/talent-plan/tinykv/blob/course/doc/project2-RaftKV.md#part-c",
    },
    Work {
        prefixes: &["TinyKV, project 3B", "TinyKV 项目 3B"],
        url: "https://github.com/talent-plan/tinykv/blob/course/doc/project3-MultiRaftKV.md#part-b",
    },
    Work {
        prefixes: &["TinyKV, project 3C", "TinyKV 项目 3C"],
        url: "https://github.com/talent-plan/tinykv/blob/course/doc/project3-MultiRaftKV.md#part-c",
    },
    Work { prefixes: &["TinyKV"], url: "https://github.com/talent-plan/tinykv" },
    Work {
        prefixes: &["MIT 6.5840 lab 2"],
        url: "https://pdos.csail.mit.edu/6.824/labs/lab-kvsrv1.html",
    },
    Work {
        prefixes: &["MIT 6.5840 lab 4"],
        url: "https://pdos.csail.mit.edu/6.824/labs/lab-kvraft1.html",
    },
    Work { prefixes: &["MIT 6.5840", "MIT 6.824"], url: "https://pdos.csail.mit.edu/6.824/" },
    Work { prefixes: &["etcd"], url: "https://github.com/etcd-io/raft" },
    Work { prefixes: &["TiKV"], url: "https://github.com/tikv/tikv" },
    Work { prefixes: &["PD:"], url: "https://github.com/tikv/pd" },
];

/// A part of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span<'a> {
    pub text: &'a str,
    /// The URL of the work that this part cites, or `None` if it cites no known work.
    pub url: Option<&'static str>,
}

/// Divides `text` into its citations and the text between them.
#[must_use]
pub fn spans(text: &str) -> Vec<Span<'_>> {
    let mut spans = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let part = rest.split(SEPARATORS).next().unwrap_or(rest).trim_end();
        let next = rest[part.len()..].trim_start_matches(is_between_citations);
        let separator = &rest[part.len()..rest.len() - next.len()];
        spans.push(Span { text: part, url: find_url(part) });
        spans.push(Span { text: separator, url: None });
        rest = next;
    }
    spans
}

fn is_between_citations(character: char) -> bool {
    character.is_whitespace() || SEPARATORS.contains(&character)
}

fn find_url(citation: &str) -> Option<&'static str> {
    let is_cited = |work: &&Work| work.prefixes.iter().any(|prefix| citation.starts_with(prefix));
    WORKS.iter().find(is_cited).map(|work| work.url)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::tests::read_files;

    const PAPER: &str = WORKS[0].url;
    const THESIS: &str = WORKS[1].url;

    fn urls(text: &str) -> Vec<&'static str> {
        spans(text).iter().filter_map(|span| span.url).collect()
    }

    #[test]
    fn each_citation_links_to_its_own_work() {
        assert_eq!(urls("Raft paper, section 8; thesis, section 6.3"), [PAPER, THESIS]);
        assert_eq!(urls("Raft thesis §9.6 · PreVote (etcd)"), [THESIS]);
        assert_eq!(urls("Raft §5.1 · Raft.State"), [PAPER]);
        assert!(urls("TinyKV, project 3B")[0].ends_with("project3-MultiRaftKV.md#part-b"));
        assert!(urls("Lecture notes, week 5").is_empty());
    }

    #[test]
    fn spans_add_up_to_the_text() {
        for text in ["", " ", ";", " ；· a ;; b ", "Raft §8 · thesis §6.3", "博士论文；"]
        {
            let joined: String = spans(text).iter().map(|span| span.text).collect();
            assert_eq!(joined, text);
        }
    }

    #[test]
    fn every_reading_has_the_same_links_in_both_languages() {
        let lessons = read_files("../../../www/scenarios/lessons/*.toml");
        let readings = |prefix: &str| -> Vec<&str> {
            lessons.lines().filter_map(|line| line.strip_prefix(prefix)).collect()
        };
        let english = readings("reading.en = \"");
        let chinese = readings("reading.zh = \"");
        assert_eq!(english.len(), lessons.matches("\n[lesson]").count());
        assert_eq!(chinese.len(), english.len());
        for (english, chinese) in english.into_iter().zip(chinese) {
            assert_eq!(urls(english).len(), english.split(';').count(), "{english}");
            assert_eq!(urls(chinese), urls(english), "{chinese}");
        }
    }

    /// The gallery is a static page, so it has its own copies of the URLs.
    #[test]
    fn gallery_links_to_the_same_sources() {
        let gallery = read_files("../../../www/examples/gallery.html");
        let links: Vec<&str> =
            gallery.split('"').filter(|text| text.starts_with("https://")).collect();
        assert_eq!(links, [PAPER, OUTAGE_REPORT_URL]);
    }

    #[test]
    fn glossary_links_every_section_and_figure() {
        let texts = read_files("../app/src/features/glossary/*.ftl");
        let sources = texts.lines().filter_map(|line| line.split_once(" = "));
        let citations: Vec<Span<'_>> = sources
            .flat_map(|(_, source)| spans(source))
            .filter(|span| span.text.contains('§') || span.text.contains("figure 2"))
            .collect();
        assert!(!citations.is_empty());
        for Span { text, url } in citations {
            let expected = if text.contains("thesis") { THESIS } else { PAPER };
            assert_eq!(url, Some(expected), "{text}");
        }
    }
}
