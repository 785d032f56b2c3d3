//! Memoized components, which render only when their props or the translations change.
//!
//! Every Yew component type adds its own copy of the lifecycle code to the download, so all
//! memoized components share the single Yew component `Memo`.

use std::{any::Any, rc::Rc};

use yew::{
    prelude::*,
    virtual_dom::{Key, VChild},
};

use crate::{i18n::Locale, update::Msg, view::context::Ui};

/// The props of a component whose output depends on nothing else. `render` has no access to the
/// page's state, so a derived `PartialEq` covers everything that the component can show.
///
/// Do not use this for form fields. Yew resets a controlled field to its `value` only when the
/// field is rendered, and input that the page rejects leaves the props unchanged.
pub trait PureComponent: PartialEq + 'static {
    fn render(&self, cx: Ui<'_>) -> Html;
}

impl Ui<'_> {
    /// Renders `component`, unless it is equal to the one that is already at this position.
    pub fn memo(self, component: impl PureComponent) -> Html {
        self.memo_node(Rc::new(component), None)
    }

    /// Like [`Self::memo`], for an item of a keyed list.
    pub fn keyed_memo(self, key: u64, component: impl PureComponent) -> Html {
        self.memo_node(Rc::new(component), Some(key))
    }

    fn memo_node(self, component: Rc<dyn AnyComponent>, key: Option<u64>) -> Html {
        let props =
            MemoProps { component, locale: Rc::clone(self.locale), send: self.send.clone() };
        VChild::<Memo>::new(props, key.map(Key::from)).into()
    }
}

/// A type-erased [`PureComponent`].
trait AnyComponent: Any {
    fn view(&self, cx: Ui<'_>) -> Html;
    fn equals(&self, other: &dyn Any) -> bool;
}

impl<C: PureComponent> AnyComponent for C {
    fn view(&self, cx: Ui<'_>) -> Html {
        self.render(cx)
    }

    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

#[derive(Properties)]
struct MemoProps {
    component: Rc<dyn AnyComponent>,
    locale: Rc<Locale>,
    send: Callback<Msg>,
}

impl PartialEq for MemoProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.locale, &other.locale)
            && self.send == other.send
            && self.component.equals(&*other.component)
    }
}

struct Memo;

impl Component for Memo {
    type Message = ();
    type Properties = MemoProps;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        props.component.view(Ui { locale: &props.locale, send: &props.send })
    }
}
