//! Parses scenarios and playlists that instructors host on their own sites.

use frames::permission::Permission;
use serde::Deserialize;
use teach_types::{
    lesson::Text,
    scenario::{BUILT_IN_SCENARIOS, ScenarioFile, ScenarioScript},
};
use toml::Spanned;

use crate::{Changes, FileProblem, Line, ReadError, Scenario};

/// Maximum file size, in bytes.
const MAX_FILE_BYTES: usize = 256 * 1_024;
/// Maximum number of chapters in a playlist.
const MAX_CHAPTERS: usize = 40;
/// Display name for a file without a URL.
const DEFAULT_FILE_NAME: &str = "the file";

/// The content of an instructor's file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HostedFile {
    Scenario(Box<ScenarioFile>),
    /// The chapters of a playlist, as IDs of built-in scenarios and URLs of files.
    Playlist(Vec<String>),
}

/// An ordered list of scenarios for a lecture.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Playlist {
    /// Built-in scenario IDs or scenario URLs. Relative URLs are resolved against the playlist's
    /// URL.
    chapters: Spanned<Vec<Spanned<String>>>,
}

/// Parses a file as either a scenario or a playlist. `text` is `None` if the file failed to load.
///
/// # Errors
///
/// Returns [`ReadError`] if the file failed to load, is too large or is invalid.
pub fn parse_scenario_or_playlist(
    address: Option<&str>,
    text: Option<&str>,
) -> Result<HostedFile, ReadError> {
    let name = address.map_or(DEFAULT_FILE_NAME, |address| split_url(address).1);
    // Some servers respond with an HTML page when the file does not exist.
    let Some(text) = text.filter(|text| !text.trim_start().starts_with('<')) else {
        let address = address.unwrap_or(DEFAULT_FILE_NAME).to_owned();
        return Err(ReadError::NotLoaded { address });
    };
    if text.len() > MAX_FILE_BYTES {
        let problem = FileProblem::TooLarge { max_kb: MAX_FILE_BYTES / 1_024 };
        return Err(ReadError::at(name, text, MAX_FILE_BYTES, problem));
    }
    if is_playlist(text) {
        return parse_playlist(address, name, text).map(HostedFile::Playlist);
    }
    let scenario = Scenario::read(name, text)?;
    let title = scenario
        .title
        .clone()
        .unwrap_or_else(|| Text::untranslated(name.trim_end_matches(".toml")));
    Ok(HostedFile::Scenario(Box::new(ScenarioFile {
        address: address.map(str::to_owned),
        name: name.to_owned(),
        text: text.to_owned(),
        title,
        allowed: scenario.allow.as_deref().and_then(Permission::parse_list),
        script: scenario.lesson.is_none().then(|| to_script(&scenario)),
        caption: scenario.caption,
        goal: scenario.goal,
        challenge: scenario.challenge,
    })))
}

/// Looks for the `chapters` key without parsing, so that a syntax error is reported for the right
/// kind of file.
fn is_playlist(text: &str) -> bool {
    text.lines().filter_map(|line| line.split('=').next()).any(|key| key.trim() == "chapters")
}

fn to_script(scenario: &Scenario) -> ScenarioScript {
    let settings = scenario.settings(&Changes::new());
    ScenarioScript {
        settings: settings.expect("settings were validated during parsing"),
        lines: scenario.before.iter().map(Line::text).collect(),
        sequel: scenario.after.iter().map(Line::text).collect(),
        line_numbers: scenario.line_numbers.clone(),
        stages: scenario.stages.iter().map(|stage| stage.map(Line::text)).collect(),
    }
}

/// Splits a URL into its directory (with the trailing slash) and its file name.
fn split_url(address: &str) -> (&str, &str) {
    let path = address.split(['?', '#']).next().unwrap_or_default();
    path.split_at(path.rfind('/').map_or(0, |slash| slash + 1))
}

fn parse_playlist(address: Option<&str>, name: &str, text: &str) -> Result<Vec<String>, ReadError> {
    let Playlist { chapters } =
        toml::from_str(text).map_err(|error| ReadError::from_toml_error(name, text, error))?;
    if !(1..=MAX_CHAPTERS).contains(&chapters.get_ref().len()) {
        let problem = FileProblem::ChapterCount { max: MAX_CHAPTERS };
        return Err(ReadError::at(name, text, chapters.span().start, problem));
    }
    chapters
        .get_ref()
        .iter()
        .map(|chapter| {
            resolve_chapter(chapter.get_ref(), address)
                .map_err(|problem| ReadError::at(name, text, chapter.span().start, problem))
        })
        .collect()
}

/// Resolves a chapter to a scenario ID or a URL, given the playlist's URL.
fn resolve_chapter(chapter: &str, playlist: Option<&str>) -> Result<String, FileProblem> {
    if BUILT_IN_SCENARIOS.contains(&chapter) {
        return Ok(chapter.to_owned());
    }
    let (_, file_name) = split_url(chapter);
    if !file_name.ends_with(".toml") {
        return Err(FileProblem::UnknownChapter(chapter.to_owned()));
    }
    if chapter.contains("://") {
        return Ok(chapter.to_owned());
    }
    match playlist {
        Some(playlist) if !chapter.starts_with('/') => {
            let (directory, _) = split_url(playlist);
            Ok(format!("{directory}{chapter}"))
        }
        _ => Err(FileProblem::RelativeChapter(chapter.to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE_URL: &str = "https://uni.example/ds/week5.toml?v=2/3";

    fn expect_parse_error(address: Option<&str>, text: Option<&str>) -> String {
        parse_scenario_or_playlist(address, text)
            .expect_err("the file should be rejected")
            .to_string()
    }

    #[test]
    fn parses_single_language_exercise_with_line_numbers() {
        let text = "caption.zh = '让 S2 当选'\ngoal = 'leads(S2)'\nallow = 'crash restart'\n\
            before = [\n  # campaign S1\n  'campaign S1', 'leads(S1)']\nafter = ['run 1 s']";
        let Ok(HostedFile::Scenario(file)) = parse_scenario_or_playlist(Some(FILE_URL), Some(text))
        else {
            panic!("expected a scenario");
        };
        assert_eq!((&*file.name, &*file.title.en), ("week5.toml", "week5"));
        assert_eq!(file.caption.expect("missing caption").en, "让 S2 当选");
        let allowed = vec![Permission::Crash, Permission::Restart];
        assert_eq!(file.allowed, Some(allowed));
        let script = file.script.expect("expected a scenario");
        assert_eq!(script.lines, ["campaign S1", "leads(S1)"]);
        assert_eq!(script.line_numbers, [6, 6, 7]);
    }

    #[test]
    fn playlist_resolves_relative_urls() {
        let text = "chapters = ['figure-8', 'more/a.toml', 'https://other.example/b.toml']";
        let expected =
            ["figure-8", "https://uni.example/ds/more/a.toml", "https://other.example/b.toml"];
        let expected = HostedFile::Playlist(expected.map(str::to_owned).into());
        assert_eq!(parse_scenario_or_playlist(Some(FILE_URL), Some(text)).ok(), Some(expected));
    }

    #[test]
    fn playlist_error_reports_line_number() {
        for (text, expected) in [
            ("chapters = [\n'election',\n'figure-9']", "line 3: \"figure-9\" is neither"),
            ("\nchapters = []", "line 2: a playlist must have 1 to"),
            ("chapters = [\n'/a.toml']", "line 2: use the full URL"),
            ("chapters = ['election']\ngoal = 'connected'", "line 2: unknown field `goal`"),
        ] {
            let error_message = expect_parse_error(Some(FILE_URL), Some(text));
            assert!(
                error_message.starts_with(&format!("week5.toml, {expected}")),
                "{error_message}"
            );
        }
        let dropped = expect_parse_error(None, Some("chapters = ['a.toml']"));
        assert!(dropped.contains("full URL"), "{dropped}");
    }

    #[test]
    fn rejects_missing_file_html_page_and_oversized_file() {
        for text in [None, Some("\n<!doctype html>")] {
            assert!(expect_parse_error(Some(FILE_URL), text).contains("could not be loaded"));
        }
        let long = "#".repeat(MAX_FILE_BYTES + 1);
        assert!(expect_parse_error(None, Some(&long)).contains("at most 256 KB"));
    }
}
