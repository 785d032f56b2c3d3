//! How to build the program, and an example of what the page finds.

use app::{
    platform::browser,
    view::{finder::prose, icons::icon},
};
use yew::prelude::*;

use crate::{
    source::SourceLine,
    update::{COMMAND, Msg},
    view::{ViewContext, about_file, button, choose, quoted},
};

/// What the command may print, on Windows and elsewhere, and the locale key of the answer.
const ERRORS: [(&str, &str, &str); 4] = [
    (
        "'go' is not recognized",
        "go: command not found",
        "help-no-go",
    ),
    (OLD_GO, OLD_GO, "help-old-go"),
    (
        r"raft\raft.go:214:5: undefined: rf.resetTimer",
        "raft/raft.go:214:5: undefined: rf.resetTimer",
        "help-compile",
    ),
    (r".\src has no Raft", "./src has no Raft", "help-folder"),
];
const OLD_GO: &str = "raftkit needs Go 1.24 or newer, and this is go1.21.6";
const GO: &str = "go.dev/dl";

/// A moment of the example.
struct Moment {
    /// The locale key of what happens.
    title: &'static str,
    at: &'static str,
    line: u32,
    function: &'static str,
    code: &'static str,
}

const VOTES: Moment = Moment {
    title: "example-first",
    at: "0.419",
    line: 138,
    function: "RequestVote",
    code: "rf.votedFor = args.CandidateId",
};
/// The run in `www/own-raft.example.run`.
const EXAMPLE: [Moment; 3] = [
    VOTES,
    Moment {
        title: "example-clear",
        at: "0.441",
        line: 111,
        function: "becomeFollower",
        code: "rf.votedFor = -1",
    },
    Moment {
        title: "example-second",
        at: "0.641",
        ..VOTES
    },
];

/// The whole view.
pub(super) fn start(cx: ViewContext<'_>) -> Html {
    html! {
        <>
            <header>
                <h1 tabindex="-1">{ cx.t("start-title") }</h1>
                <p>{ cx.t("start-intro") }</p>
            </header>
            <div class="own-start">
                <div>{ steps(cx) }{ errors(cx) }</div>
                { example(cx) }
            </div>
        </>
    }
}

fn steps(cx: ViewContext<'_>) -> Html {
    let copy = if cx.state.has_copied {
        "start-copied"
    } else {
        "start-copy"
    };
    let is_bad = cx.state.failure.is_some().then_some("is-bad");
    let step = |number: u32, title: &str, content: Html| {
        html! {
            <li>
                <i aria-hidden="true">{ number }</i>
                <div><h2>{ prose(&cx.t(title)) }</h2>{ content }</div>
            </li>
        }
    };
    let save = html! {
        <a class="btn primary" href="./raftkit.go" download="raftkit.go" data-testid="own-kit">
            { icon("download") }{ cx.t("start-download") }
        </a>
    };
    let run = html! {
        <>
            <div class="own-command">
                <code>{ COMMAND }</code>
                { button(cx, "btn sm", "own-copy", "double", cx.t(copy), Msg::Copy) }
            </div>
            <p>{ prose(&cx.t("start-run-more")) }</p>
            <p>{ prose(&cx.t("start-run-tinykv")) }</p>
        </>
    };
    let bring = html! {
        <>
            <div class={classes!("own-drop", is_bad)}>
                { about_file(cx) }
                { choose(cx, cx.t("start-choose")) }
                <span>{ cx.t("start-drop") }</span>
            </div>
            <p>{ cx.t("start-private") }</p>
        </>
    };
    html! {
        <ol class="own-steps">
            { step(1, "start-save", save) }
            { step(2, "start-run", run) }
            { step(3, "start-bring", bring) }
        </ol>
    }
}

fn errors(cx: ViewContext<'_>) -> Html {
    let system = browser::window().navigator().platform();
    let is_windows = system.is_ok_and(|name| name.starts_with("Win"));
    let error = |(on_windows, elsewhere, key): (&'static str, &'static str, &str)| {
        let text = if is_windows { on_windows } else { elsewhere };
        html! {
            <div>
                <dt><code>{ text }</code></dt>
                <dd>
                    <b>{ cx.t(key) }</b>{ " " }{ prose(&cx.t(&format!("{key}-more"))) }
                    if key == "help-no-go" {
                        { " " }
                        <a href={format!("https://{GO}/")} target="_blank" rel="noopener">{ GO }</a>
                    }
                </dd>
            </div>
        }
    };
    html! {
        <details class="own-help" data-testid="own-help">
            <summary>{ icon("chevron") }{ cx.t("help-title") }</summary>
            <dl>{ for ERRORS.into_iter().map(error) }</dl>
        </details>
    }
}

fn example(cx: ViewContext<'_>) -> Html {
    let moment = |(nth, moment): (usize, Moment)| {
        // The vote must not be cleared here.
        let is_marked = moment.line != VOTES.line;
        let line = SourceLine {
            number: moment.line,
            text: moment.code.to_owned(),
            is_marked,
        };
        html! {
            <li class={(!is_marked).then_some("is-proof")}>
                <p class="own-moment">
                    <i>{ nth + 1 }</i><b>{ cx.t(moment.title) }</b><time>{ moment.at }</time>
                </p>
                <p class="own-where">
                    <b>{ format!("raft.go:{}", line.number) }</b>{ " " }{ moment.function }
                </p>
                { quoted(&[line]) }
            </li>
        }
    };
    html! {
        <aside class="own-example" aria-label={cx.t("example-label")}>
            <p>{ cx.t("example-label") }</p>
            <h2>{ cx.t("example-title") }</h2>
            <ol class="own-moments">{ for EXAMPLE.into_iter().enumerate().map(moment) }</ol>
            <p>{ cx.t("run-passes") }</p>
            { button(cx, "btn", "own-example", "play", cx.t("bug-watch"), Msg::Example) }{ " " }
            { button(cx, "btn", "own-lesson-open", "lesson", cx.t("find-label"), Msg::Lesson) }
        </aside>
    }
}

#[cfg(test)]
mod tests {
    use i18n::Lang;
    use lab::SavedRun;

    use super::*;
    use crate::{source::quote, steps};

    /// `docs/own-raft.md` says how to record it again.
    const FILE: &[u8] = include_bytes!("../../../../../www/own-raft.example.run");

    #[test]
    fn the_example_is_the_run_in_the_file() {
        let run = SavedRun::read(FILE).expect("record it again");
        let cause = run.result.cause.expect("it breaks a rule");
        let texts = include_str!("../../../../../www/locales/own-raft.en.ftl");
        let mut words = log_check::locale(Lang::En);
        words.add(texts);
        assert_eq!(words.t("example-title"), words.say(&cause.title()));
        let program = lab::Program {
            files: run.files,
            ..lab::Program::default()
        };
        let steps = steps::steps(&cause);
        assert_eq!(steps.len(), EXAMPLE.len());
        for (step, told) in steps.iter().zip(EXAMPLE) {
            let code = step.code.as_ref().expect("a line");
            let line = quote(&program, code, 0)
                .pop()
                .expect("the code is in the file");
            let at = step.us.map(app_logic::i18n::format::seconds);
            assert_eq!(
                (words.say(&step.title), at),
                (words.t(told.title), Some(told.at.to_owned()))
            );
            assert_eq!(
                (code.line, code.function.as_str()),
                (told.line, told.function)
            );
            assert_eq!(line.text.trim(), told.code);
        }
    }
}
