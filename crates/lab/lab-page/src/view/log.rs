//! The run in a dropped log, beside the stage.

use app::view::{finder::prose, icons::icon};
use log_check::{LoggedMoment, LoggedRun};
use yew::prelude::*;

use crate::{
    state::Shown,
    steps::{Step, verbatim},
    update::Msg,
    view::{ViewContext, about_file, button, run::moment, server},
};

/// The whole view.
pub(super) fn log(cx: ViewContext<'_>, shown: &Shown, log: &LoggedRun) -> Html {
    let quoted = |(nth, one): (usize, &LoggedMoment)| {
        let (file, line) = (one.quote.file.clone(), one.quote.line.to_string());
        let server = format!("S{}", one.server);
        let values = [("server", server.into()), ("line", line.into())];
        let step = Step {
            title: verbatim(&format!("{} {file}", cx.tr("logged-line", values))),
            us: one.us,
            server: Some(one.server),
            is_proof: true,
            code: None,
            moment: None,
        };
        let is_now = one.us.is_some() && one.us == shown.stage_us;
        html! {
            <li class={classes!("is-proof", is_now.then_some("is-selected"))}>
                { moment(cx, nth, &step, is_now) }
                <p class="own-said"><code>{ one.quote.text.clone() }</code></p>
            </li>
        }
    };
    let name = |(number, name): (u32, &String)| format!("S{number} = {name}");
    let names: Vec<String> = (1..).zip(&log.names).map(name).collect();
    let note = |text: String| html! { <p class="own-note">{ icon("info") }{ text }</p> };
    html! {
        <>
            <nav class="own-back">
                { button(cx, "btn", "own-back", "chevron", cx.t("logged-back"), Msg::Back) }
            </nav>
            { about_file(cx) }
            <div class="own-run">
                <section class="own-card" data-testid="own-logged">
                    <header class={log.moments.is_empty().then_some("is-live")}>
                        <p>{ cx.t("logged-label") }</p>
                        <h1 tabindex="-1">{ cx.words.say(&log.title) }</h1>
                    </header>
                    <p class="own-next">
                        { button(cx, "btn primary", "own-play", "play", cx.t("bug-watch"),
                            Msg::Play) }
                    </p>
                    if let Some(advice) = &log.advice {
                        <p class="own-advice">{ prose(&cx.words.say(advice)) }</p>
                    }
                    <ol class="own-moments">{ for log.moments.iter().enumerate().map(quoted) }</ol>
                    { note(cx.t("logged-states")) }
                    if !log.has_times { { note(cx.t("logged-no-times")) } }
                    if !names.is_empty() { { note(names.join(", ")) } }
                </section>
                { server::fields(cx, shown) }
            </div>
        </>
    }
}
