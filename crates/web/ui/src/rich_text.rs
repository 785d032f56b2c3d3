//! Authored text with `code` spans.

use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct RichTextProps {
    pub text: AttrValue,
}

/// Inline text in which backticks delimit code.
#[component]
pub fn RichText(props: &RichTextProps) -> Html {
    props
        .text
        .split('`')
        .enumerate()
        .map(|(position, part)| {
            let is_code = position % 2 == 1;
            if is_code {
                html! { <code>{ part }</code> }
            } else {
                html! { { part } }
            }
        })
        .collect()
}

/// Like [`RichText`], with a paragraph for each block between blank lines.
#[component]
pub fn Paragraphs(props: &RichTextProps) -> Html {
    props
        .text
        .split("\n\n")
        .map(|text| html! { <p><RichText text={text.to_owned()} /></p> })
        .collect()
}
