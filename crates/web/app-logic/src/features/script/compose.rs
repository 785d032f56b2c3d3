//! Writes the script of *Make a figure* as TOML, with a suggested caption for each stage.

use i18n::{key, message};
use protocol::{
    figure::default_label,
    lesson::Text,
    script::{Difference, DraftStage, FigureDraft},
};

use crate::{
    Page,
    features::{caption::Caption, map::StageMode},
    text::{Locale, variants::describe_action},
};

/// A script that lacks only its texts, because the model has no locale.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScriptDraft {
    draft: FigureDraft,
    panel: Option<&'static str>,
    title: Option<String>,
    /// For a recorded figure: its author's caption for each stage of `draft`.
    captions: Vec<Option<String>>,
}

impl ScriptDraft {
    pub(crate) fn new(mut draft: FigureDraft, page: &Page) -> Self {
        let text = |text: &Text| page.appearance.text(text).to_owned();
        let recorded = page.session.recording().filter(|shown| shown.script.is_some());
        let mut captions = Vec::new();
        if let Some(figure) = recorded.map(|shown| &shown.stages) {
            // The stages that its author has removed stay removed.
            let mut authored = figure.times.iter().zip(&figure.all).peekable();
            let (mut lines, mut actions) = (Vec::new(), Vec::new());
            for mut stage in std::mem::take(&mut draft.stages) {
                lines.append(&mut stage.lines);
                actions.append(&mut stage.actions);
                let reached = std::iter::from_fn(|| authored.next_if(|(at, _)| **at <= stage.at));
                let texts: Vec<_> = reached.map(|(_, own)| text(&own.caption)).collect();
                if !texts.is_empty() {
                    captions.push(Some(texts.join(" ")));
                    (stage.lines, stage.actions) =
                        (std::mem::take(&mut lines), std::mem::take(&mut actions));
                    draft.stages.push(stage);
                }
            }
        }
        captions.resize(draft.stages.len(), None);
        let last = draft.stages.last().map(|stage| &stage.frame);
        // A script's ring shows only its first region.
        let shows_other_region = last.zip(page.session.frame()).is_some_and(|(last, shown)| {
            last.regions.len() > 1 && last.region.id != shown.region.id
        });
        let panel = if StageMode::shown(page) == StageMode::Map || shows_other_region {
            Some("map")
        } else {
            last.is_some_and(|frame| !frame.operations.is_empty()).then_some("data")
        };
        let title = recorded.and_then(|shown| shown.title.as_ref()).map(text);
        Self { draft, panel, title, captions }
    }

    #[must_use]
    pub fn to_toml(&self, locale: &Locale) -> String {
        let FigureDraft { settings, is_timed, stages } = &self.draft;
        let mut lines = Vec::new();
        for (index, stage) in stages.iter().enumerate() {
            let what: Vec<_> =
                stage.differences.iter().map(|what| name_difference(*what, locale)).collect();
            if !what.is_empty() {
                let note = message!(
                    "script-differs",
                    stage = default_label(index),
                    what = what.join(", ")
                );
                lines.push(format!("# {}", locale.translate(&note)));
            }
        }
        if *is_timed {
            lines.push(format!("# {}", locale.t(key!("script-timed"))));
        }
        let title = self.title.clone().unwrap_or_else(|| locale.t(key!("script-new-title")));
        lines.push(format!("title = {}", quote(&title)));
        let settings: Vec<_> = settings.iter().map(|(name, value)| setting(name, value)).collect();
        lines.push(format!("settings = {{ {} }}", settings.join(", ")));
        lines.extend(stages.first().map(|first| array("before", &first.lines)));
        for (index, (stage, authored)) in stages.iter().zip(&self.captions).enumerate() {
            lines.push(format!("\n[[stages]]\nlabel = {}", quote(&default_label(index))));
            let caption = match authored {
                Some(caption) if stage.differences.is_empty() => caption.clone(),
                // It may no longer be true.
                Some(caption) => {
                    lines.push(format!("# caption = {}", quote(caption)));
                    suggest_caption(stage, locale)
                }
                None => suggest_caption(stage, locale),
            };
            lines.push(format!("caption = {}", quote(&caption)));
            lines.extend(self.panel.map(|panel| format!("panel = {}", quote(panel))));
            if index > 0 {
                lines.push(array("script", &stage.lines));
            }
        }
        lines.join("\n") + "\n"
    }
}

fn name_difference(difference: Difference, locale: &Locale) -> String {
    locale.t(match difference {
        Difference::Leader => key!("script-differs-leader"),
        Difference::Logs => key!("script-differs-logs"),
        Difference::Data => key!("script-differs-data"),
        Difference::Regions => key!("script-differs-regions"),
        Difference::Results => key!("script-differs-results"),
    })
}

/// Describes the script's own frame, so the caption is true even if the user saw something else.
fn suggest_caption(stage: &DraftStage, locale: &Locale) -> String {
    let did = |action| message!("script-caption-action", action = describe_action(action));
    let sentences =
        stage.actions.iter().map(did).chain([Caption::of_frame(&stage.frame, true).title]);
    let sentences: Vec<_> = sentences.map(|sentence| locale.translate(&sentence)).collect();
    sentences.join(" ").replace("。 ", "。")
}

fn setting(name: &str, value: &str) -> String {
    let is_number = value.bytes().all(|byte| byte.is_ascii_digit());
    format!("{name} = {}", if is_number { value.to_owned() } else { quote(value) })
}

fn array(name: &str, lines: &[String]) -> String {
    let items: Vec<_> = lines.iter().map(|line| format!("  {},\n", quote(line))).collect();
    format!("{name} = [\n{}]", items.concat())
}

/// A JSON string is a TOML string, except that TOML also escapes DEL.
fn quote(text: &str) -> String {
    serde_json::Value::from(text).to_string().replace('\x7f', "\\u007f")
}
