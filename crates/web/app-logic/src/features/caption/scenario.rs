//! The text that the author of a scenario or an exercise wrote for the displayed moment.

use protocol::figure::FigureStage;

use crate::{
    Model, features::challenges::shows_challenge, session::past::ScenarioPart, text::Message,
};

/// Whether the shown run has authored text at any moment. Such text needs more space.
#[must_use]
pub fn has_authored_text(model: &Model) -> bool {
    let is_scenario = model.session.shown_file().is_some()
        || model.session.scenario_part().is_some()
        || model.session.figure_stages().is_some();
    is_scenario && !shows_challenge(model)
}

/// The authored sentences, or none if the scenario has not reached its key moment.
pub(super) fn authored_text(model: &Model) -> Vec<Message> {
    if model.session.figure_stages().is_some() {
        return model
            .session
            .shown_figure_stage()
            .map(|stage| describe_stage(model, stage))
            .into_iter()
            .collect();
    }
    // The panel of a challenge has the text, so the caption narrates the user's moves.
    if shows_challenge(model) {
        return Vec::new();
    }
    if let Some(file) = model.session.shown_file() {
        let caption = file
            .caption
            .as_ref()
            .map(|text| Message::new("caption-authored").with("text", model.appearance.text(text)));
        let goal = model
            .session
            .setup
            .options
            .goal
            .clone()
            .map(|goal| Message::new("exercise-goal").with("goal", goal));
        return caption.or(goal).into_iter().collect();
    }

    // An embed runs its scenario on the live cluster, so the name comes from the URL.
    let Some(scenario) = model.session.scenario.built_in.or(model.session.setup.options.scenario)
    else {
        return Vec::new();
    };
    let parts: &[&str] = match model.session.scenario_part() {
        None | Some(ScenarioPart::Before) => &[],
        Some(ScenarioPart::Subject) if model.session.setup.embed => &["text"],
        Some(ScenarioPart::Subject) => &["text", "next"],
        Some(ScenarioPart::After) => &["after"],
    };
    parts.iter().map(|part| Message::new(format!("scenario-{scenario}-{part}"))).collect()
}

fn describe_stage(model: &Model, stage: &FigureStage) -> Message {
    let caption = model.appearance.text(&stage.caption);
    let text = match &stage.label {
        Some(label) => format!("({label}) {caption}"),
        None => caption.to_owned(),
    };
    Message::new("caption-authored").with("text", text)
}
