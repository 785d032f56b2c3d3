//! Opens dialogs, and closes the layers of the UI in order when the user presses Escape.

use crate::{
    Effect, Model, Overlay,
    features::{
        presenter::Presenter, regions::Regions, search::Search, settings::SettingsDialog,
        stage::Tool,
    },
    model::{jobs::cancel_jobs, navigation::go_live},
};

/// A UI layer that the Escape key closes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layer {
    /// A dialog or menu. A click outside closes it, too.
    Overlay,
    /// An active stage tool: drawing a partition or selecting voters.
    Tool,
    /// The side-by-side comparison of two runs, which covers the layers below.
    Comparison,
    /// The answer to a *Why?* query.
    Why,
    /// The presentation view.
    Presentation,
    /// A pending job that will change the view, such as loading a run. Escape cancels it.
    Job,
    /// The view of a past state. Escape does not close a recording, because the user might not be
    /// able to reopen it.
    Past,
}

/// The layer that Escape closes next, if any.
#[must_use]
pub fn top_layer(model: &Model) -> Option<Layer> {
    let is_comparing = model.bugs.comparison.is_some() && !model.presenter.on;
    let topmost_first = [
        (Layer::Overlay, model.session.overlay.is_some()),
        (Layer::Tool, model.stage.partition.tool != Tool::Select),
        (Layer::Comparison, is_comparing),
        (Layer::Why, model.why.query.is_some()),
        (Layer::Presentation, model.presenter.on),
        (Layer::Job, model.session.has_pending_view_job()),
        (Layer::Past, model.session.past.is_some() && !model.session.shows_recording()),
    ];
    topmost_first.into_iter().find_map(|(layer, is_open)| is_open.then_some(layer))
}

pub(crate) fn open_overlay(model: &mut Model, overlay: Overlay) -> Vec<Effect> {
    if model.session.overlay.as_ref() == Some(&overlay) {
        model.session.overlay = None;
        return Vec::new();
    }
    // Keep the form input for a confirmation dialog, because its command may need that input.
    if !matches!(overlay, Overlay::Confirm(_)) {
        model.settings = SettingsDialog::default();
        model.regions = Regions::default();
        model.search = Search::default();
    }
    if let Overlay::StoreMenu(store) = overlay
        && model.stage.partition.tool == Tool::Select
    {
        model.stage.selected = Some(store);
    }
    let effects = match overlay {
        Overlay::Finder => vec![model.finder.query(model.appearance.lang)],
        Overlay::Lessons => model.lessons.fetch_index(),
        Overlay::Scenarios => model.course.fetch_tests().into_iter().collect(),
        _ => Vec::new(),
    };
    model.session.overlay = Some(overlay);
    effects
}

pub(crate) fn close_top_layer(model: &mut Model) -> Vec<Effect> {
    match top_layer(model) {
        Some(Layer::Overlay) => model.session.overlay = None,
        Some(Layer::Tool) => model.stage.select_tool(model.session.cluster(), Tool::Select),
        Some(Layer::Comparison) => model.bugs.comparison = None,
        Some(Layer::Why) => model.why.query = None,
        Some(Layer::Presentation) => model.presenter = Presenter::default(),
        Some(Layer::Job) => return cancel_jobs(model),
        Some(Layer::Past) => return go_live(model),
        None => {}
    }
    Vec::new()
}

#[cfg(test)]
mod tests {
    use frames::WhyTopic;
    use protocol::{Goal, OtherRun};
    use types::{id::StoreId, time::VirtualTime};

    use crate::{
        Event, Model, Msg, Overlay,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::{
            playback::PastMsg,
            presenter::PresenterMsg,
            stage::{NetworkMsg, Tool},
            why::WhyMsg,
        },
        fixtures::frame,
    };

    fn dispatch(model: &mut Model, msg: Msg) {
        model.update(Event::Msg(msg), 0.0);
    }

    /// The names of the open layers, topmost first.
    fn open_layers(model: &Model) -> Vec<&'static str> {
        let all = [
            ("dialog", model.session.overlay.is_some()),
            ("partition", model.stage.partition.tool == Tool::Partition),
            ("why", model.why.query.is_some()),
            ("presentation", model.presenter.on),
            ("run", model.session.is_opening_run()),
            ("past", model.session.past.is_some()),
        ];
        let open = all.into_iter().filter(|(_, is_open)| *is_open);
        open.map(|(name, _)| name).collect()
    }

    /// Creates a page state in which the named layers are open.
    fn page_with_layers(names: &[&str]) -> Model {
        let mut model = open_page(frame(9_000));
        let names = names.iter().rev();
        for name in names {
            let msg = match *name {
                "past" => Msg::Past(PastMsg::GoTo(Goal::Time(VirtualTime::new(4_000)))),
                "run" => Msg::Past(PastMsg::Open(OtherRun::BuiltIn("election".to_owned()))),
                "presentation" => Msg::Presenter(PresenterMsg::Enter),
                "why" => Msg::Why(WhyMsg::Ask(WhyTopic::Role(StoreId::new(1)))),
                "partition" => Msg::Network(NetworkMsg::SelectTool(Tool::Partition)),
                "dialog" => Msg::Open(Overlay::Shortcuts),
                _ => unreachable!("unknown layer {name}"),
            };
            dispatch(&mut model, msg);
        }
        model
    }

    #[test]
    fn escape_closes_layers_top_down() {
        let cases: [&[&str]; 4] = [
            &["dialog", "partition", "why", "past"],
            &["dialog", "why", "presentation", "past"],
            &["why", "past"],
            &["dialog", "run"],
        ];
        let mut failures = Vec::new();
        for names in cases {
            let mut model = page_with_layers(names);
            for left in 0..=names.len() {
                let now = open_layers(&model);
                if now != names[left..] {
                    failures.push(format!("{names:?}, Escape {left} times: {now:?} is left"));
                    break;
                }
                let press = KeyPress {
                    key: "Escape".to_owned(),
                    modified: false,
                    alt: false,
                    held: false,
                    focus: Focus::Page,
                };
                match msg_for_key(&press, &model) {
                    Some(msg) => dispatch(&mut model, msg),
                    None => {
                        assert_eq!(now, [""; 0], "Escape should be handled while a layer is open");
                    }
                }
            }
        }
        assert!(failures.is_empty(), "{failures:#?}");
    }
}
