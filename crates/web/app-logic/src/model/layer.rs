//! UI layers and the order in which Escape closes them.

use crate::{Model, features::stage::Tool};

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

impl Model {
    /// The layer that Escape closes next, if any.
    #[must_use]
    pub fn top_layer(&self) -> Option<Layer> {
        let is_comparing = self.demo.comparison.is_some() && !self.presenter.on;
        let topmost_first = [
            (Layer::Overlay, self.overlay.is_some()),
            (Layer::Tool, self.stage.partition.tool != Tool::Select),
            (Layer::Comparison, is_comparing),
            (Layer::Why, self.findings.why.is_some()),
            (Layer::Presentation, self.presenter.on),
            (Layer::Job, self.session.has_pending_view_job()),
            (Layer::Past, self.session.past.is_some() && !self.session.shows_recording()),
        ];
        let mut layers = topmost_first.into_iter();
        layers.find_map(|(layer, is_open)| is_open.then_some(layer))
    }
}

#[cfg(test)]
mod tests {
    use protocol::{Goal, OtherRun};
    use types::{frame::WhyTopic, id::StoreId, time::VirtualTime};

    use crate::{
        Event, Model, Msg, Overlay,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::{
            playback::PastMsg,
            presenter::Present,
            stage::{NetworkMsg, Tool},
        },
        fixtures::frame,
    };

    fn dispatch(state: &mut Model, msg: Msg) {
        state.update(Event::Msg(msg), 0.0);
    }

    /// The names of the open layers, topmost first.
    fn open_layers(state: &Model) -> Vec<&'static str> {
        let all = [
            ("dialog", state.overlay.is_some()),
            ("partition", state.stage.partition.tool == Tool::Partition),
            ("why", state.findings.why.is_some()),
            ("presentation", state.presenter.on),
            ("run", state.session.is_opening_run()),
            ("past", state.session.past.is_some()),
        ];
        let open = all.into_iter().filter(|(_, is_open)| *is_open);
        open.map(|(name, _)| name).collect()
    }

    /// Creates a page state in which the named layers are open.
    fn page_with_layers(names: &[&str]) -> Model {
        let mut state = open_page(frame(9_000));
        let names = names.iter().rev();
        for name in names {
            let msg = match *name {
                "past" => Msg::Past(PastMsg::GoTo(Goal::Time(VirtualTime::new(4_000)))),
                "run" => Msg::Past(PastMsg::Open(OtherRun::BuiltIn("election".to_owned()))),
                "presentation" => Msg::Presenter(Present::Enter),
                "why" => Msg::Past(PastMsg::WhyTopic(WhyTopic::Role(StoreId::new(1)))),
                "partition" => Msg::Network(NetworkMsg::SelectTool(Tool::Partition)),
                "dialog" => Msg::Open(Overlay::Shortcuts),
                _ => unreachable!("unknown layer {name}"),
            };
            dispatch(&mut state, msg);
        }
        state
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
            let mut state = page_with_layers(names);
            for left in 0..=names.len() {
                let now = open_layers(&state);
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
                match msg_for_key(&press, &state) {
                    Some(msg) => dispatch(&mut state, msg),
                    None => {
                        assert_eq!(now, [""; 0], "Escape should be handled while a layer is open");
                    }
                }
            }
        }
        assert!(failures.is_empty(), "{failures:#?}");
    }
}
