//! Links to the works that a text cites.

use app_logic::text::citations;
use ui::RichText;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct CitationsProps {
    pub text: AttrValue,
}

/// A list of citations. The links open a new tab, because leaving the page would end its run, and
/// most sites refuse to load in an embed's frame.
#[component]
pub fn Citations(props: &CitationsProps) -> Html {
    citations::spans(&props.text)
        .into_iter()
        .map(|span| {
            let text = html! { <RichText text={span.text.to_owned()} /> };
            match span.url {
                Some(url) => html! { <a href={url} target="_blank" rel="noopener">{ text }</a> },
                None => text,
            }
        })
        .collect()
}
