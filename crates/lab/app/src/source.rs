//! Excerpts of the student's code.

use lab_protocol::view::Quote;
use ui::hooks::use_translation;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SourceExcerptProps {
    pub(crate) quote: Quote,
}

#[component]
pub(crate) fn SourceExcerpt(props: &SourceExcerptProps) -> Html {
    let t = use_translation();
    let Quote { location, label, lines } = &props.quote;
    html! {
        <>
            <p class="lab__remark">
                if let Some(location) = location {
                    <b class="mono">{ location }</b>
                }
                { " " }{ t.format_arg(label) }
            </p>
            if !lines.is_empty() {
                <pre class="source">
                    for line in lines {
                        <span class={classes!(
                            "source__line",
                            line.is_marked.then_some("source__line--marked"),
                        )}>
                            <span class="source__number">{ line.number }</span>{ &line.text }
                        </span>
                    }
                </pre>
            }
        </>
    }
}
