//! Modal dialogs.

use i18n::key;
use web_sys::{Element, HtmlDialogElement};
use yew::prelude::*;

use super::IconButton;
use crate::{browser, hooks::use_translation};

/// A context with content for the top of every dialog, because a dialog covers the page's notices.
#[derive(Clone, PartialEq)]
pub struct DialogBanner(pub Html);

#[derive(Properties, PartialEq)]
pub struct DialogProps {
    pub title: AttrValue,
    /// Called for the close button, Escape, and a click outside the dialog.
    pub onclose: Callback<()>,
    #[prop_or_default]
    pub wide: bool,
    #[prop_or_default]
    pub test_id: Option<AttrValue>,
    #[prop_or_default]
    pub class: Classes,
    pub children: Html,
}

/// A dialog that is open for as long as it is mounted. The child with `autofocus` gets the focus.
#[component]
pub fn Dialog(props: &DialogProps) -> Html {
    let t = use_translation();
    let modal = use_modal(&props.onclose);
    let banner = use_context::<DialogBanner>().map(|banner| banner.0);
    let class = classes!("dialog", props.wide.then_some("dialog--wide"), props.class.clone());
    html! {
        <dialog ref={modal.node} {class} data-testid={&props.test_id} aria-label={&props.title}
            tabindex="-1" onkeydown={modal.onkeydown} oncancel={modal.oncancel}
            onmousedown={modal.onmousedown} onclick={modal.onclick}>
            <div class="dialog__header">
                <h2 class="dialog__title">{ &props.title }</h2>
                <IconButton icon="x" label={t.t(key!("close"))} test_id="dialog-close"
                    onclick={props.onclose.reform(|_| ())} />
            </div>
            { banner }
            <div class="dialog__body">{ props.children.clone() }</div>
        </dialog>
    }
}

/// The reference and the listeners of a `<dialog>` element.
pub(super) struct Modal {
    pub(super) node: NodeRef,
    pub(super) onkeydown: Callback<KeyboardEvent>,
    pub(super) oncancel: Callback<Event>,
    pub(super) onmousedown: Callback<MouseEvent>,
    pub(super) onclick: Callback<MouseEvent>,
}

/// Opens a `<dialog>` when the component mounts, and returns the focus when it unmounts. The dialog
/// never closes by itself, but calls `onclose`.
#[hook]
pub(super) fn use_modal(onclose: &Callback<()>) -> Modal {
    let node = use_node_ref();
    use_effect_with(node.clone(), |node| {
        let opener = browser::focused_element();
        let dialog = node.cast::<HtmlDialogElement>().expect("the node is a mounted <dialog>");
        open(&dialog);
        move || {
            dialog.close();
            if let Some(opener) = opener.filter(|_| browser::focused_element().is_none()) {
                let _ = opener.focus();
            }
        }
    });

    // Selecting text can end on the backdrop, so the click must also have started there.
    let is_backdrop_pressed = use_mut_ref(|| false);
    let onmousedown = {
        let (node, is_pressed) = (node.clone(), is_backdrop_pressed.clone());
        Callback::from(move |event| *is_pressed.borrow_mut() = is_on_backdrop(&event, &node))
    };
    let onclick = {
        let node = node.clone();
        let onclose = onclose.clone();
        Callback::from(move |event| {
            if *is_backdrop_pressed.borrow() && is_on_backdrop(&event, &node) {
                onclose.emit(());
            }
        })
    };
    // Escape must not also reach the page's shortcuts, which would close the layer below.
    let onkeydown = {
        let onclose = onclose.clone();
        Callback::from(move |event: KeyboardEvent| {
            // While an input method is composing, Escape only cancels the composition.
            if event.key() == "Escape"
                && !event.default_prevented()
                && !browser::is_composing(&event)
            {
                event.prevent_default();
                onclose.emit(());
            }
        })
    };
    // A file input also fires `cancel`, when the user closes its picker.
    let oncancel = {
        let (node, onclose) = (node.clone(), onclose.clone());
        Callback::from(move |event: Event| {
            if event.target_dyn_into() == node.cast::<Element>() {
                event.prevent_default();
                onclose.emit(());
            }
        })
    };
    Modal { node, onkeydown, oncancel, onmousedown, onclick }
}

fn open(dialog: &HtmlDialogElement) {
    // Each method that shows a dialog also focuses it.
    if !browser::may_take_focus() {
        return dialog.set_open(true);
    }

    let _ = dialog.show_modal();
    // The browser would focus the close button, which Space would then press by accident.
    if !matches!(dialog.query_selector("[autofocus]"), Ok(Some(_))) {
        let _ = dialog.focus();
    }
}

fn is_on_backdrop(event: &MouseEvent, dialog: &NodeRef) -> bool {
    let Some(dialog) = dialog.cast::<Element>() else { return false };
    let bounds = dialog.get_bounding_client_rect();
    let is_inside = (bounds.left()..=bounds.right()).contains(&event.client_x().into())
        && (bounds.top()..=bounds.bottom()).contains(&event.client_y().into());
    !is_inside && event.target_dyn_into() == Some(dialog)
}
