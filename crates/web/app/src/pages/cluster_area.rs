//! The center of the page: the caption, the cluster and the playback bar.

use yew::prelude::*;

use crate::{
    features::{
        bugs::Comparison,
        caption::Caption,
        logs::Logs,
        playback::{PlaybackBar, RunHeading},
        regions::RegionBar,
        stage::Stage,
    },
    hooks::use_selector,
};

#[derive(Properties, PartialEq)]
pub(super) struct ClusterAreaProps {
    /// Whether the logs are beside the stage, because the page has no side panel for them.
    #[prop_or_default]
    pub(super) shows_logs: bool,
    /// Controls between the stage and the playback bar.
    #[prop_or_default]
    pub(super) children: Html,
}

#[function_component]
pub(super) fn ClusterArea(props: &ClusterAreaProps) -> Html {
    let is_comparing = *use_selector(|model| model.demo.comparison.is_some());
    html! {
        <main class="cluster-area">
            <RunHeading />
            if is_comparing {
                <Comparison />
            } else {
                <Caption />
                <RegionBar />
                <div class="cluster-area__view">
                    <Stage />
                    if props.shows_logs {
                        <div class="cluster-area__logs"><Logs /></div>
                    }
                </div>
                { props.children.clone() }
                <PlaybackBar />
            }
        </main>
    }
}
