//! The screen that covers the page when no cluster is available.

use protocol::OpenError;
use yew::prelude::*;

use crate::{
    i18n::{
        format::{MAX_MESSAGE_CHARS, elide_middle},
        variants,
    },
    state::{Phase, page::Overlay},
    update::{ClusterMsg, Msg},
    view::{context::ViewContext, icons::icon},
};

/// A button: its test id, its label, and the message that it sends.
type Button = (&'static str, String, Msg);

/// Renders the blocking screen, or nothing if a cluster is open.
pub fn render_blocking_screen(cx: ViewContext<'_>) -> Html {
    let button = |id, key: &str, msg: ClusterMsg| (id, cx.t(key), msg.into());
    let restart = || button("restart", "blocked-restart", ClusterMsg::Restart);
    let reload = || button("reload", "blocked-reload", ClusterMsg::Reload);
    let fresh = || {
        let open = Msg::Open(Overlay::NewCluster);
        ("blocked-new", cx.t("blocked-new"), open)
    };
    let (message, buttons): (Vec<String>, Vec<Button>) = match &cx.state.phase {
        Phase::Booting | Phase::Opening | Phase::Open => return Html::default(),
        Phase::Elsewhere => {
            let take_over = button("take-over", "blocked-take-over", ClusterMsg::TakeOver);
            (Vec::new(), vec![take_over])
        }
        Phase::TakenOver => {
            let take_back = button("restart", "blocked-take-back", ClusterMsg::Restart);
            (Vec::new(), vec![take_back])
        }
        Phase::WrongBuild => (Vec::new(), vec![reload()]),
        Phase::Died(error) => (vec![error.clone()], vec![restart()]),
        Phase::NoWorker(error) => (vec![error.clone()], vec![reload()]),
        Phase::CannotOpen(error) => {
            let text = cx.format(&variants::describe_open_error(error));
            let files = [
                button("save-disks", "banner-save", ClusterMsg::SaveDisks),
                button("save-recording", "menu-download-recording", ClusterMsg::SaveRecording),
            ];
            let buttons = match error {
                OpenError::Newer { .. } => vec![reload()],
                OpenError::Settings(_) => vec![restart(), fresh()],
                OpenError::Older { .. } => [fresh()].into_iter().chain(files).collect(),
                OpenError::Corrupt { .. } | OpenError::Browser { .. } => {
                    [restart(), fresh()].into_iter().chain(files).collect()
                }
            };
            (vec![text], buttons)
        }
        Phase::BadUrl => {
            let errors = cx.state.setup.errors.iter();
            let errors = errors.map(|error| cx.format(&variants::describe_setup_error(error)));
            let plain = button("plain-address", "blocked-plain", ClusterMsg::OpenPlainUrl);
            (errors.collect(), vec![plain])
        }
    };
    let title = format!("blocked-{}", cx.state.phase.name());
    let text = match cx.state.phase {
        Phase::Died(_) if !cx.state.is_cluster_persisted() => cx.t("blocked-died-unsaved"),
        _ => cx.t(&format!("{title}-text")),
    };
    render_card(cx, cx.t(&title), text, &message, buttons)
}

fn render_card(
    cx: ViewContext<'_>,
    title: String,
    text: String,
    message: &[String],
    buttons: Vec<Button>,
) -> Html {
    let button = |(at, (id, label, msg)): (usize, Button)| {
        let class = if at == 0 { "btn primary" } else { "btn" };
        html! {
            <button type="button" class={class} data-testid={id}
                data-first={(at == 0).then_some("")}
                onclick={cx.on(msg)}>{ label }</button>
        }
    };
    html! {
        <div class="blocking-back" data-testid="blocking-screen" data-phase={cx.state.phase.name()}>
            <section class="blocking-screen" role="alertdialog" aria-labelledby="blocking-title">
                <h1 id="blocking-title">{ icon("info") }{ title }</h1>
                <p>{ text }</p>
                if !message.is_empty() {
                    <ul class="blocking-message" data-testid="blocked-message">
                        { for message.iter().map(|one| html! {
                            <li>{ elide_middle(one, MAX_MESSAGE_CHARS) }</li>
                        }) }
                    </ul>
                }
                <div class="blocking-ways">{ for buttons.into_iter().enumerate().map(button) }</div>
            </section>
        </div>
    }
}
