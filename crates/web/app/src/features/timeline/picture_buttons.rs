use app_logic::features::share::{Picture, ShareMsg};
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_translation},
    platform::browser::document,
    ui::Button,
};

/// The IDs of the elements that can be exported.
const PARTS: [&str; 3] = ["stage", "logs", "timeline"];

/// Buttons that download the parts of the page that are open, as pictures for slides.
#[function_component]
pub fn PictureButtons() -> Html {
    let parts = PARTS.into_iter().filter(|part| document().get_element_by_id(part).is_some());
    html! {
        <div class="picture-buttons">
            for part in parts {
                <div class="picture-buttons__part">
                    <PictureButton picture={Picture { part, format: "svg" }} />
                    <PictureButton picture={Picture { part, format: "png" }} />
                </div>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PictureButtonProps {
    picture: Picture,
}

#[function_component]
fn PictureButton(&PictureButtonProps { picture }: &PictureButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Picture { part, format } = picture;
    html! {
        <Button small=true icon="download" test_id={format!("picture-{part}-{format}")}
            onclick={dispatch.on(ShareMsg::Picture(picture))}>
            { format!("{}, {}", t.lookup(&format!("picture-{part}")), format.to_ascii_uppercase()) }
        </Button>
    }
}
