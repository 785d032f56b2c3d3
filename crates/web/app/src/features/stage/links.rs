//! The links between stores. A link is visible only while it is hovered, blocked or configured.

use std::rc::Rc;

use app_logic::{
    Msg, Overlay,
    cluster::links::Links,
    features::stage::{Annotations, Layout, Segment, Subjects, path_data},
};
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct LinkLinesProps {
    pub layout: Rc<Layout>,
    pub subjects: Rc<Subjects>,
    pub is_editable: bool,
    pub onaction: Callback<Msg>,
}

#[component]
pub(super) fn LinkLines(props: &LinkLinesProps) -> Html {
    let LinkLinesProps { layout, subjects, onaction, .. } = props;
    let stores = || layout.places.iter().map(|place| place.store);
    let targets = stores()
        .flat_map(|from| stores().filter(move |to| from < *to).map(move |to| (from, to)))
        .filter_map(|(from, to)| {
            let path = layout.link(from, to).filter(|_| props.is_editable)?;
            let onclick =
                onaction.reform(move |_| Msg::Open(Overlay::LinkMenu(Links::Both(from, to))));
            Some(html! {
                <path class="link__target" d={path_data(&[path.from, path.to])} {onclick}
                    data-testid="link-hit" data-from={from.get().to_string()}
                    data-to={to.get().to_string()} />
            })
        });
    let lines = subjects.links.iter().filter_map(|link| {
        let path = if link.is_symmetric {
            layout.link(link.from, link.to)?
        } else {
            layout.message_path(link.from, link.to)?
        };
        let mut data = path_data(&[path.from, path.to]);
        if !link.is_symmetric {
            data.push_str(&arrowhead(path));
        }
        Some(html! {
            <path class={classes!("link", link.is_blocked.then_some("link--blocked"))} d={data}
                data-testid="link" data-from={link.from.get().to_string()}
                data-to={link.to.get().to_string()} data-blocked={link.is_blocked.to_string()} />
        })
    });
    html! { <><g>{ for targets }</g><g>{ for lines }</g></> }
}

fn arrowhead(path: Segment) -> String {
    let barb = |side: f64| {
        let parallel = path.shifted(side);
        parallel.to.toward(parallel.from, 8.0)
    };
    path_data(&[barb(5.0), path.to, barb(-5.0)])
}

#[derive(Properties, PartialEq)]
pub(super) struct LinkLabelsProps {
    pub subjects: Rc<Subjects>,
    pub annotations: Rc<Annotations>,
}

#[component]
pub(super) fn LinkLabels(props: &LinkLabelsProps) -> Html {
    let t = use_translation();
    let links = props.subjects.links.iter().zip(&props.annotations.link_labels);
    let labels = links.filter_map(|(link, slot)| {
        let slot = (*slot)?;
        let texts: Vec<String> = link.overrides.iter().map(|text| t.translate(text)).collect();
        let shown = if slot.is_short { &texts[..1] } else { &texts };
        Some(html! {
            <span class="stage__label link__label" style={slot.rect.style()}
                data-testid="link-own" data-from={link.from.get().to_string()}
                data-to={link.to.get().to_string()}>
                { shown.join(" · ") }
            </span>
        })
    });
    html! { { for labels } }
}
