//! Watches figures, demos and writes with motion, which the other tests leave out.

use app_logic::{
    Event, Msg, commands,
    features::{
        bugs::open_demo, caption::Caption, lessons::LessonMsg, playback::PlayerMsg, stage::Scene,
    },
    run::setup::Setup,
};
use protocol::{BUG_DEMOS, BUILT_IN_SCENARIOS, lesson::Press};

use super::{
    browser::Browser,
    figures::{describe_stage, open_embed, press_until_unhandled},
    transcript::ENGLISH,
};

/// The longest transition, with the time that the picture needs to start and to catch up.
const MAX_TRANSITION_MS: u64 = 6_500;

fn with_motion(mut browser: Browser) -> Browser {
    browser.handle(Event::Motion(true));
    browser
}

fn is_on_the_way(browser: &Browser) -> bool {
    ENGLISH.translate(&Caption::narrate(&browser.page).title).starts_with("On the way to stage")
}

/// Each press must end where a jump ends, and the stage's caption must not appear before that.
fn check_transitions(name: &str, open: impl Fn() -> Browser) {
    let mut jumping = open();
    let mut playing = with_motion(open());
    while jumping.page.session.waypoint_position().is_some_and(|position| position.has_next) {
        jumping.send(PlayerMsg::Next);
        playing.send(PlayerMsg::Next);
        let mut waited_ms = 0;
        assert!(is_on_the_way(&playing), "{name} jumps");
        while is_on_the_way(&playing) {
            assert!(waited_ms < MAX_TRANSITION_MS, "{name} is too slow");
            playing.wait_ms(100);
            waited_ms += 100;
        }
        let stage = describe_stage(&jumping.page);
        assert_eq!(describe_stage(&playing.page), stage, "{name}");
        playing.wait_ms(15_000);
        assert_eq!(describe_stage(&playing.page), stage, "{name} does not wait");
    }
}

#[test]
fn next_plays_one_stage_of_every_figure() {
    for id in BUILT_IN_SCENARIOS {
        check_transitions(id, || open_embed(&format!("scenario={id}")));
    }
}

#[test]
fn next_plays_one_stage_of_every_demo() {
    let mut home = Browser::open(Setup::default());
    home.wait_ms(200);
    for bug in BUG_DEMOS {
        check_transitions(bug, || {
            let mut browser = home.fork();
            browser.send(open_demo(bug));
            browser
        });
    }
}

#[test]
fn second_press_ends_transition_and_last_one_reaches_host() {
    let mut browser = with_motion(open_embed("scenario=figure-8"));
    assert_eq!(press_until_unhandled(&mut browser, "ArrowRight"), [1, 1, 2, 2, 3, 3]);
    assert!(!is_on_the_way(&browser) && !browser.page.session.is_running());
    assert_eq!(press_until_unhandled(&mut browser, "ArrowLeft"), [2, 1, 0]);
}

/// The player reaches a stage a moment before the picture does.
#[test]
fn second_press_at_end_of_transition_skips_no_stage() {
    let mut browser = with_motion(open_embed("scenario=figure-8"));
    for stage in ["(b)", "(c)", "(d)"] {
        browser.send(PlayerMsg::Next);
        while browser.page.session.is_playing() {
            browser.wait_ms(100);
        }
        assert!(is_on_the_way(&browser));
        assert!(browser.page.session.waypoint_position().is_some_and(|position| position.has_next));
        browser.send(PlayerMsg::Next);
        assert!(describe_stage(&browser.page).starts_with(stage));
    }
}

#[test]
fn play_command_continues_past_stage_of_next() {
    let mut browser = with_motion(open_embed("scenario=figure-8"));
    browser.send(PlayerMsg::Next);
    browser.handle(Event::Host("raft-playground/1 7 play".to_owned()));
    browser.wait_ms(60_000);
    assert!(describe_stage(&browser.page).starts_with("(d)"));
}

#[test]
fn lesson_does_not_offer_to_resume_a_finished_task() {
    let mut browser = with_motion(Browser::open(Setup::from_query("?lesson=client-retries")));
    browser.send(LessonMsg::Press(Press::Task(0)));
    while browser.page.lessons.open.as_ref().is_some_and(|view| view.step == 0) {
        assert!(browser.page.session.is_running() || !browser.page.lessons.can_pause());
        browser.wait_ms(100);
    }
}

#[test]
fn back_and_scrubber_jump_out_of_transition() {
    let first = open_embed("scenario=figure-8");
    let start = first.page.session.frame().expect("the figure is open").now;
    for msg in [PlayerMsg::Back, PlayerMsg::Scrub(start)] {
        let mut browser = with_motion(open_embed("scenario=figure-8"));
        browser.send(PlayerMsg::Next);
        browser.wait_ms(1_000);
        browser.send(msg);
        assert_eq!(describe_stage(&browser.page), describe_stage(&first.page));
        assert!(!browser.page.session.is_running());
    }
}

#[test]
fn paused_transition_claims_no_stage_and_next_resumes_it() {
    let mut browser = with_motion(open_embed("scenario=figure-8"));
    browser.send(PlayerMsg::Next);
    browser.wait_ms(1_000);
    browser.send(PlayerMsg::PlayOrPause);
    browser.wait_ms(MAX_TRANSITION_MS);
    assert!(is_on_the_way(&browser));
    browser.send(PlayerMsg::Next);
    browser.wait_ms(MAX_TRANSITION_MS);
    assert!(describe_stage(&browser.page).starts_with("(b)"));
}

#[test]
fn result_of_click_does_not_wait_for_picture() {
    let mut browser = with_motion(Browser::open(Setup::default()));
    browser.wait_ms(3_000);
    let store = browser.page.cluster().leader().expect("there is a leader").id;
    browser.send(Msg::Confirm(commands::CRASH.on(store)));
    assert_eq!(Scene::new(&browser.page).leader(), None);
}

#[test]
fn goal_is_reported_with_the_frame_that_reaches_it() {
    let mut browser =
        with_motion(open_embed("stores=3&goal=leads(S1)+or+leads(S2)+or+leads(S3)&speed=0.1"));
    let is_reported = (0..600).any(|_| {
        browser.wait_ms(100);
        browser.host_messages.iter().any(|message| message.contains(r#""event":"goal""#))
    });
    assert!(is_reported);
    assert!(browser.page.cluster().leader().is_some());
}
