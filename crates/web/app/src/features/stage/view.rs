use std::rc::Rc;

use app_logic::{
    Msg,
    features::stage::{Annotations, Layout, Scene, Selection, Subjects, Tool},
    text::Locale,
};
use i18n::{key, message};
use types::id::StoreId;
use yew::prelude::*;

use super::{
    actors::Actors,
    backdrop::{Backdrop, GroupLabels},
    canvas::MotionCanvas,
    joint::JointPanel,
    legend::Legend,
    links::{LinkLabels, LinkLines},
    messages::RestingMessages,
    partition_line::PartitionLine,
    prompt::ToolPrompt,
    store::Stores,
};
use crate::hooks::{use_element_size, use_translation};

/// Stores with a smaller radius, in pixels, have room only for their name.
const ROOMY_RADIUS: f64 = 26.0;
/// A narrower stage has no legend.
const LEGEND_WIDTH: f64 = 480.0;

#[derive(Properties, PartialEq)]
pub struct StageViewProps {
    pub scene: Rc<Scene>,
    #[prop_or_default]
    pub selection: Rc<Selection>,
    /// Receives what the user does. Without it, the stage is only a picture.
    #[prop_or_default]
    pub onaction: Option<Callback<Msg>>,
    #[prop_or_default]
    pub id: Option<AttrValue>,
}

/// Draws a scene at the size of the parent element.
#[component]
pub fn StageView(props: &StageViewProps) -> Html {
    let StageViewProps { scene, selection, .. } = props;
    let t = use_translation();
    let root = use_node_ref();
    let size = use_element_size(&root);
    let ids: Vec<StoreId> = scene.stores.iter().map(|store| store.id).collect();
    let layout = use_memo((size.width, size.height, ids), |(width, height, ids)| {
        Layout::new(*width, *height, ids)
    });
    let subjects = use_memo(Subjects::new(scene, selection), Subjects::clone);
    let annotations = use_memo((layout.clone(), subjects.clone()), |(layout, subjects)| {
        Annotations::new(layout, subjects)
    });
    let ignore = use_callback((), |_, ()| {});
    let onaction = props.onaction.clone().unwrap_or(ignore);
    let tool = selection.prompt.as_ref().map_or(Tool::Select, |prompt| prompt.tool);
    let is_small = layout.store_radius < ROOMY_RADIUS;
    let has_prompt = selection.prompt.is_some();

    html! {
        <section ref={&root} id={&props.id} aria-label={t.t(key!("stage-label"))}
            role={props.id.is_none().then_some("group")}
            class={classes!("stage", is_small.then_some("stage--small"))}
            style={format!("--store-radius:{}px", layout.store_radius)}>
            <p class="visually-hidden">{ describe(scene, &t) }</p>
            <div class="stage__content" inert={props.onaction.is_none()}>
                <svg class="stage__layer" aria-hidden="true">
                    <Backdrop layout={&layout} subjects={&subjects} annotations={&annotations} />
                    <LinkLines layout={&layout} subjects={&subjects} onaction={&onaction}
                        is_editable={selection.can_edit_links} />
                </svg>
                if tool == Tool::Partition {
                    <PartitionLine layout={&layout} onaction={&onaction}
                        leader={scene.leader().map(|leader| leader.id)} />
                }
                if !(has_prompt && layout.has_actors_in_footer()) {
                    <Actors layout={&layout} client={scene.client.clone()}
                        has_client_form={selection.has_client_form}
                        scheduler={scene.scheduler.clone()} onaction={&onaction} />
                }
                <Stores layout={&layout} stores={scene.stores.clone()} selection={selection}
                    annotations={&annotations} onaction={&onaction} />
                <GroupLabels subjects={&subjects} annotations={&annotations}
                    lone_counters={scene.lone_counters()} />
                <LinkLabels subjects={&subjects} annotations={&annotations} />
                <MotionCanvas layout={&layout} annotations={&annotations} stage={&root}
                    traffic={&scene.traffic} onaction={(!has_prompt).then(|| onaction.clone())} />
                if let Some((joint, slot)) = scene.joint.clone().zip(annotations.joint) {
                    <JointPanel {joint} {slot} />
                }
                if let Some(prompt) = selection.prompt.clone() {
                    <ToolPrompt {prompt} rect={layout.footer} onaction={&onaction} />
                } else {
                    <RestingMessages layout={&layout} annotations={&annotations}
                        traffic={&scene.traffic} selected={selection.message}
                        onaction={&onaction} />
                }
                if !layout.has_actors_in_footer() && layout.footer.width >= LEGEND_WIDTH {
                    <Legend traffic={&scene.traffic} rect={layout.footer} is_hidden={has_prompt} />
                }
            </div>
        </section>
    }
}

/// Summarizes the scene for screen readers.
fn describe(scene: &Scene, locale: &Locale) -> String {
    let leader = match scene.leader() {
        Some(leader) => locale.t(message!(
            "stage-leader",
            store = leader.id.to_string(),
            term = leader.term.get().to_string()
        )),
        None => locale.t(key!("stage-no-leader")),
    };
    match scene.groups.len() {
        0 => leader,
        groups => format!("{leader} {}", locale.t(message!("stage-cut", groups))),
    }
}
