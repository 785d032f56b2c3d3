//! What happens to an operation that the user clicks while the past is displayed.

use app_logic::{
    Msg,
    features::playback::{PastKind, PastView, PlayerMsg},
};
use frames::action::Action;
use i18n::key;
use ui::{Button, Dialog, Variant};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct InThePastProps {
    pub(super) actions: Vec<Action>,
}

#[component]
pub(super) fn InThePast(InThePastProps { actions }: &InThePastProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Some(past) = *use_selector(PastView::new) else {
        return Html::default();
    };
    let (title, leave) = match past.kind {
        PastKind::Recording if past.has_own_present => {
            (t.t(key!("past-act-recording")), t.t(key!("past-live")))
        }
        PastKind::Recording => (t.t(key!("past-act-recording")), t.t(key!("home"))),
        PastKind::Rewound | PastKind::BeforeReload => {
            (t.t(key!("past-act-title")), t.t(key!("past-live")))
        }
    };
    html! {
        <Dialog {title} test_id="in-the-past" onclose={dispatch.on(Msg::Close)}>
            <p>
                { t.t(if past.can_copy {
                    key!("past-act-copy")
                } else {
                    key!("past-act-no-copy")
                }) }
            </p>
            <div class="confirm__actions">
                <Button test_id="past-act-live" onclick={dispatch.on(PlayerMsg::GoLive)}>
                    { leave }
                </Button>
                if past.can_copy {
                    <Button variant={Variant::Primary} autofocus=true test_id="past-act-copy"
                            onclick={dispatch.on(PlayerMsg::Copy(actions.clone()))}>
                        { t.t(key!("past-act-try")) }
                    </Button>
                }
            </div>
        </Dialog>
    }
}
