//! Parses the scenarios that instructors host on their own sites.

use frames::permission::Permission;
use teach_types::{
    lesson::Text,
    link::decode_fragment,
    scenario::{ScenarioFile, ScenarioScript},
};

use crate::{Changes, Line, ReadError, Scenario, challenge::instructions_hash, source};

/// Display name for a file without a URL.
pub(crate) const DEFAULT_FILE_NAME: &str = "the file";

/// Parses an instructor's file. `text` is `None` if the file failed to load, or if `address` is
/// the fragment of a link that contains it.
///
/// # Errors
///
/// Returns [`ReadError`] if the file failed to load, is too large or is invalid.
pub fn parse_hosted_file(
    address: Option<&str>,
    text: Option<&str>,
) -> Result<ScenarioFile, ReadError> {
    let payload = address.and_then(|address| decode_fragment(address)?.ok());
    let linked = payload.and_then(|payload| source::decode(&payload)).transpose()?;
    let name = match linked {
        Some(_) => source::LINK_NAME,
        None => address.map_or(DEFAULT_FILE_NAME, file_name),
    };
    let text = linked.as_deref().or(text);
    // Some servers respond with an HTML page when the file does not exist.
    let Some(text) = text.filter(|text| !text.trim_start().starts_with('<')) else {
        let address = address.unwrap_or(DEFAULT_FILE_NAME).to_owned();
        return Err(ReadError::NotLoaded { address });
    };
    let scenario = Scenario::read(name, text)?;
    if linked.is_some() && scenario.lesson.is_some() {
        return Err(ReadError::Link);
    }
    let stem =
        name.to_ascii_lowercase().strip_suffix(".toml").map_or(name, |stem| &name[..stem.len()]);
    let default_title = if linked.is_some() { "" } else { stem };
    let title = scenario.title.clone().unwrap_or_else(|| Text::untranslated(default_title));
    Ok(ScenarioFile {
        address: address.map(str::to_owned),
        name: name.to_owned(),
        text: text.to_owned(),
        title,
        allowed: scenario.allow.as_deref().and_then(Permission::parse_list),
        script: scenario.lesson.is_none().then(|| to_script(&scenario)),
        instructions_hash: instructions_hash(Some(&scenario)),
        source: scenario.lesson.is_none().then(|| source::describe(text)),
        caption: scenario.caption,
        goal: scenario.goal,
        challenge: scenario.challenge,
    })
}

fn to_script(scenario: &Scenario) -> ScenarioScript {
    let settings = scenario.settings(&Changes::new());
    ScenarioScript {
        settings: settings.expect("settings were validated during parsing"),
        lines: scenario.before.iter().map(Line::text).collect(),
        sequel: scenario.sequel().iter().map(Line::text).collect(),
        line_numbers: scenario.line_numbers.clone(),
        stages: scenario.stages.iter().map(|stage| stage.map(Line::text)).collect(),
    }
}

/// Returns the last segment of a URL's path.
fn file_name(address: &str) -> &str {
    let path = address.split(['?', '#']).next().unwrap_or_default();
    path.rsplit('/').next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use teach_types::{challenge::Challenge, figure::FigureStage, scenario::MAX_FILE_BYTES};

    use super::*;

    const FILE_URL: &str = "https://uni.example/ds/week5.toml?v=2/3";

    fn expect_parse_error(address: Option<&str>, text: Option<&str>) -> String {
        parse_hosted_file(address, text).expect_err("the file should be rejected").to_string()
    }

    #[test]
    fn parses_single_language_challenge_with_line_numbers() {
        let text = "caption.zh = '让 S2 当选'\ngoal = 'leads(S2)'\nallow = 'crash restart'\n\
            before = [\n  # campaign S1\n  'campaign S1', 'leads(S1)']\n\
            stages = [{}, { script = ['run 1 s'] }]";
        let file = parse_hosted_file(Some(FILE_URL), Some(text)).expect("invalid scenario");
        assert_eq!((&*file.name, &*file.title.en), ("week5.toml", "week5"));
        assert_eq!(file.caption.expect("missing caption").en, "让 S2 当选");
        let allowed = vec![Permission::Crash, Permission::Restart];
        assert_eq!(file.allowed, Some(allowed));
        assert_eq!(file.challenge, Some(Challenge::default()));
        let script = file.script.expect("expected a scenario");
        assert_eq!(script.lines, ["campaign S1", "leads(S1)"]);
        assert_eq!(script.line_numbers, [6, 6, 7]);
        assert_eq!(script.stages[0].caption.zh, "让 S2 当选");
    }

    #[test]
    fn file_without_stages_or_goal_has_one_stage_and_no_challenge() {
        let file = parse_hosted_file(None, Some("caption = 'a'")).expect("invalid scenario");
        assert_eq!(file.challenge, None);
        let stages = file.script.expect("expected a scenario").stages;
        assert_eq!(
            stages,
            [FigureStage { caption: Text::untranslated("a"), ..FigureStage::default() }]
        );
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
