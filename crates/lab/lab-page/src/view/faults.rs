//! What the test did to the servers before the shown moment, with its lines.

use std::collections::BTreeSet;

use app_logic::i18n::format::seconds;
use lab::Program;
use log_check::trace::{Code, Fault, TestAction};
use yew::prelude::*;

use crate::{
    state::Shown,
    update::Msg,
    view::{ViewContext, place, source},
};

/// So many of the newest actions are shown.
const ACTIONS: usize = 4;

/// The list; empty if the test has caused no fault yet.
pub(super) fn faults(cx: ViewContext<'_>, shown: &Shown, program: &Program) -> Html {
    let all = shown.actions.until(shown.stage_us.unwrap_or(0));
    let action = |action: &TestAction| {
        let at = seconds(action.us);
        let code = |code: &Code| {
            html! { <>{ place(code, Html::default()) }{ source(program, code, 0) }</> }
        };
        html! {
            <li>
                <button type="button" title={cx.tr("moment-label", [("time", at.clone().into())])}
                    onclick={cx.on(Msg::GoTo(action.us, None))}>
                    <span>{ sentence(cx, &action.fault) }</span><time>{ at }</time>
                </button>
                { for action.code.as_ref().map(code) }
            </li>
        }
    };
    html! {
        if !all.is_empty() {
            <section class="own-answer own-faults" data-testid="own-faults">
                <h2>{ cx.t("faults-title") }</h2>
                <ol>{ for all[all.len().saturating_sub(ACTIONS)..].iter().map(action) }</ol>
            </section>
        }
    }
}

fn sentence(cx: ViewContext<'_>, fault: &Fault) -> String {
    let (key, who) = match fault {
        Fault::Crash(servers) => ("fault-crash", names(servers.iter().copied())),
        Fault::Restart(servers) => ("fault-restart", names(servers.iter().copied())),
        Fault::Cut(links) => ("fault-cut", between(links)),
        Fault::Mend(links) => ("fault-mend", between(links)),
        Fault::Unreliable(true) => return cx.t("fault-unreliable"),
        Fault::Unreliable(false) => return cx.t("fault-reliable"),
    };
    cx.tr(key, [("servers", who.into())])
}

fn names(servers: impl Iterator<Item = u32>) -> String {
    let names: Vec<String> = servers.map(|server| format!("S{server}")).collect();
    names.join(" ")
}

/// Links by the server that has most of them: `S1 – S0 S2, S3 – S4`.
fn between(links: &BTreeSet<(u32, u32)>) -> String {
    let (mut links, mut parts) = (links.clone(), Vec::new());
    let has = |link: &(u32, u32), server: u32| link.0 == server || link.1 == server;
    loop {
        let count = |server: &u32| links.iter().filter(|link| has(link, *server)).count();
        let ends = links.iter().flat_map(|link| [link.0, link.1]);
        let Some(server) = ends.rev().max_by_key(count) else {
            return parts.join(", ");
        };
        let own = links.iter().filter(|link| has(link, server));
        let others = own.map(|link| if link.0 == server { link.1 } else { link.0 });
        parts.push(format!("S{server} – {}", names(others)));
        links.retain(|link| !has(link, server));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_are_named_by_the_server_that_has_most_of_them() {
        let links = [(0, 1), (1, 2), (3, 4)].into();
        assert_eq!(between(&links), "S1 – S0 S2, S3 – S4");
    }
}
