use app_logic::features::share::{Picture, ShareMsg};
use i18n::{Key, key};
use ui::Button;
use ui::browser::document;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_translation};

/// The IDs of the elements that can be exported.
const PARTS: [(&str, Key); 3] = [
    ("stage", key!("picture-stage")),
    ("logs", key!("picture-logs")),
    ("timeline", key!("picture-timeline")),
];

/// Buttons that download the parts of the page that are open, as pictures for slides.
#[component]
pub fn PictureButtons() -> Html {
    let parts = PARTS.into_iter().filter(|(part, _)| document().get_element_by_id(part).is_some());
    html! {
        <div class="picture-buttons">
            for (part, label) in parts {
                <div class="picture-buttons__part">
                    <PictureButton picture={Picture { part, format: "svg" }} {label} />
                    <PictureButton picture={Picture { part, format: "png" }} {label} />
                </div>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PictureButtonProps {
    picture: Picture,
    label: Key,
}

#[component]
fn PictureButton(&PictureButtonProps { picture, label }: &PictureButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Picture { part, format } = picture;
    html! {
        <Button small=true icon="download" test_id={format!("picture-{part}-{format}")}
            onclick={dispatch.on(ShareMsg::Picture(picture))}>
            { format!("{}, {}", t.t(label), format.to_ascii_uppercase()) }
        </Button>
    }
}
