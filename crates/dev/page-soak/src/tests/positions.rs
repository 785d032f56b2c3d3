//! Tests that the screen depends only on the run and the position, and not on the way there.

use anyhow::{Context, Result, ensure};
use app_logic::{
    Msg, Overlay,
    commands::{self, Command},
    features::{
        inspector::InspectorMsg,
        map::StageMode,
        playback::PlayerMsg,
        regions::RegionMsg,
        share::{ShareMsg, SharedMoment},
        stage::{Fate, Scene},
    },
    run::setup::{Setup, default_settings},
};
use cluster::rng::Rng;
use protocol::Goal;
use types::{event::EventId, id::StoreId};

use super::{browser::Browser, display::check_logs_equal_disks, screen::Screen};
use crate::{
    session::Session,
    user::{User, split_region},
};

/// The number of random steps of a run. A longer run would not fit into a link.
const STEPS: u32 = 16;
/// The number of positions of each run that are also shared.
const LINKS: usize = 3;

/// Runs to the next event, which is a position that stepping stops at, and returns what the page
/// shows there.
fn watch_next_event(session: &mut Session) -> Result<Screen> {
    if let Some(next) = session.conductor.sim.conductor().next_event_time() {
        session.conductor.sim.run_until(next);
    }
    // After a click on *Play*, the page believes only the second frame that the cluster is paused.
    session.run_ms(0)?;
    session.run_ms(0)?;
    let screen = Screen::new(&session.page);
    // Seeking to a time includes the actions at that time, so the next one gets its own.
    session.conductor.sim.run_ms(1);
    Ok(screen)
}

fn attach_browser(session: &mut Session) -> Result<Browser> {
    session.run_ms(1)?;
    Ok(Browser::attach(session.page.clone(), session.conductor.fork()))
}

fn rewind_to(browser: &mut Browser, live: &Screen) {
    browser.send(PlayerMsg::Scrub(live.scene.traffic.now));
    browser.send(RegionMsg::Show(live.scene.traffic.region));
}

fn check_rewinding_and_stepping(browser: &mut Browser, live: &Screen) -> Result<()> {
    rewind_to(browser, live);
    live.check_shown_by(&browser.page).context("after rewinding")?;

    let traffic = &live.scene.traffic;
    browser.send(PlayerMsg::Scrub(traffic.now.prev()));
    browser.send(RegionMsg::Show(traffic.region));
    let event = |browser: &Browser| browser.page.session.frame().map(|frame| frame.event);
    if event(browser) == Some(traffic.event) || traffic.event.seq == 0 {
        // Nothing has happened at this time, because the timer that was due had been canceled, or
        // because every store has been down since the reload.
        return Ok(());
    }
    while event(browser) < Some(traffic.event) {
        let before = event(browser);
        browser.send(Msg::Run(commands::STEP.command()));
        ensure!(event(browser) > before, "stepping does not advance from {before:?}");
    }
    // The region may have come into existence with the last step.
    if browser.page.session.frame().is_some_and(|frame| frame.region.id != traffic.region) {
        browser.send(RegionMsg::Show(traffic.region));
    }
    live.check_shown_by(&browser.page).context("after stepping forward")?;

    browser.send(PlayerMsg::GoTo(Goal::Forward));
    // Stepping back over a reload leads to the moment of the reload, which is between two events.
    let is_next = |next: EventId| next.segment == traffic.event.segment && next > traffic.event;
    if event(browser).is_some_and(is_next) {
        browser.send(Msg::Run(commands::STEP_BACK.command()));
        live.check_shown_by(&browser.page).context("after stepping back")?;
    }
    Ok(())
}

/// Opens a link to the position in another browser, with a random view and selection.
fn check_link(browser: &mut Browser, live: &Screen, rng: &mut Rng) -> Result<()> {
    rewind_to(browser, live);
    let stores = browser.page.cluster().stores();
    let store = stores[rng.index(stores.len())];
    let mode = [StageMode::Ring, StageMode::Map][rng.index(2)];
    browser.send(InspectorMsg::Select(Some(store)));
    browser.send(Msg::StageMode(mode));
    browser.send(ShareMsg::CreateLink);
    let link = SharedMoment::new(&browser.page);
    let link = link.with_context(|| format!("no link: {:?}", browser.page.session.notices))?;
    browser.send(Msg::Close);

    let setup = Setup::from_url("", &link.url(""));
    let other = Browser::open(setup);
    ensure!(StageMode::shown(&other.page) == StageMode::shown(&browser.page), "another view");
    ensure!(other.page.session.selected() == Some(store), "{store} is not selected");
    live.check_shown_by(&other.page).context("through a link")
}

/// Reaches each of `screens` in the other ways, in random order, and then returns to the present.
fn check_other_ways(session: &mut Session, mut screens: Vec<Screen>) -> Result<()> {
    let mut browser = attach_browser(session)?;
    let present = Screen::new(&browser.page);
    let mut rng = Rng::new(&session.frame().run_hash);
    while !screens.is_empty() {
        let live = screens.swap_remove(rng.index(screens.len()));
        let at = live.scene.traffic.now;
        check_rewinding_and_stepping(&mut browser, &live).with_context(|| format!("at {at}"))?;
        if screens.len() < LINKS {
            check_link(&mut browser, &live, &mut rng).with_context(|| format!("at {at}"))?;
        }
    }
    browser.send(PlayerMsg::GoHome);
    browser.send(RegionMsg::Show(present.scene.traffic.region));
    present.check_shown_by(&browser.page).context("back in the present")
}

fn check_seed(seed: u64) -> Result<()> {
    let mut user = User::new(seed);
    let mut session = Session::open_with(user.random_settings(seed), true);
    session.run_ms(1_500)?;
    let mut screens = Vec::new();
    for _ in 0..STEPS {
        user.take_random_step(&mut session)?;
        screens.push(watch_next_event(&mut session)?);
        let pause_ms = user.random_pause_ms();
        user.client.run_ms(&mut session, pause_ms)?;
        screens.push(watch_next_event(&mut session)?);
    }
    session.reload();
    screens.push(watch_next_event(&mut session)?);
    for index in 0..session.frame().regions.len() {
        session.show_region(index);
        check_logs_equal_disks(&session).context("after a reload")?;
    }
    check_other_ways(&mut session, screens)
}

fn check_seeds(seeds: std::ops::Range<u64>) {
    let failures: Vec<String> = seeds
        .filter_map(|seed| Some(format!("seed {seed}: {:#}", check_seed(seed).err()?)))
        .collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn position_looks_the_same_however_it_is_reached() {
    check_seeds(0..8);
}

/// A cluster of five stores whose leader is S1.
fn start_cluster() -> Result<Session> {
    let mut session = Session::open_with(default_settings(), true);
    session.run_ms(100)?;
    click(&mut session, commands::CAMPAIGN.on(StoreId::new(1)), 1_000)?;
    Ok(session)
}

/// Clicks `command`, and returns what the page shows about `ms` later.
fn click(session: &mut Session, command: Command, ms: u64) -> Result<Screen> {
    ensure!(session.click(command), "{command:?} sent no action");
    session.run_ms(ms)?;
    watch_next_event(session)
}

#[test]
fn crashed_stores_keep_their_logs_across_reload() -> Result<()> {
    let mut session = start_cluster()?;
    let written = click(&mut session, commands::WRITE.command(), 1_000)?;
    for store in [3, 4, 5] {
        click(&mut session, commands::CRASH.on(StoreId::new(store)), 10)?;
    }
    session.reload();
    let reloaded = watch_next_event(&mut session)?;
    check_logs_equal_disks(&session)?;
    let write = written.logs.rows[0].entries.last().expect("the leader has the write");
    for row in &reloaded.logs.rows {
        let last = row.entries.last().map(|entry| (entry.index, entry.term, &entry.summary));
        assert_eq!(last, Some((write.index, write.term, &write.summary)), "{}", row.store);
    }
    check_other_ways(&mut session, vec![written, reloaded])
}

fn has_lost_message(scene: &Scene) -> bool {
    scene.traffic.flights.iter().any(|flight| matches!(flight.fate, Fate::Lost { .. }))
}

#[test]
fn steps_on_healed_network_show_no_lost_messages() -> Result<()> {
    let mut session = start_cluster()?;
    click(&mut session, commands::ISOLATE.on(StoreId::new(2)), 0)?;
    let mut shows_loss = false;
    for _ in 0..100 {
        shows_loss |= has_lost_message(&watch_next_event(&mut session)?.scene);
    }
    assert!(shows_loss, "the isolation has lost no message");
    click(&mut session, commands::HEAL.command(), 0)?;
    assert!(split_region(&mut session, "m"));
    session.run_ms(3_000)?;

    let mut browser = attach_browser(&mut session)?;
    browser.send(Msg::Run(commands::STEPS.command()));
    let count = browser.page.session.waypoint_position().context("there are no steps")?.count;
    browser.send(PlayerMsg::ShowWaypoint(0));
    let mut screens = Vec::new();
    for step in 0..count {
        let screen = Screen::new(&browser.page);
        assert!(!has_lost_message(&screen.scene), "step {step}");
        screens.push(screen);
        browser.send(PlayerMsg::Next);
    }
    for (step, screen) in screens.iter().enumerate().rev() {
        screen.check_shown_by(&browser.page).with_context(|| format!("back at step {step}"))?;
        browser.send(PlayerMsg::Back);
    }
    Ok(())
}

#[test]
fn scheduler_client_and_caption_follow_the_latest_action() -> Result<()> {
    let mut session = start_cluster()?;
    let written = click(&mut session, commands::WRITE.command(), 1_000)?;
    let request = |screen: &Screen| screen.scene.client.as_ref()?.operation.clone();
    assert!(request(&written).is_some());

    assert!(split_region(&mut session, "m"));
    session.run_ms(0)?;
    let clicked = Screen::new(&session.page);
    assert_ne!(clicked.caption.title, written.caption.title);
    assert_eq!(request(&clicked), None);

    let mut commanding = watch_next_event(&mut session)?;
    while commanding.scene.scheduler.is_none() {
        ensure!(session.frame().regions.len() == 1, "the scheduler's command was not shown");
        commanding = watch_next_event(&mut session)?;
    }
    session.run_ms(3_000)?;
    let split = watch_next_event(&mut session)?;
    assert_eq!(split.scene.scheduler, None);
    assert_eq!(request(&split), None);
    check_other_ways(&mut session, vec![written, commanding, split])
}

#[test]
fn operation_in_the_past_runs_only_in_a_copy() -> Result<()> {
    let store = StoreId::new(2);
    let mut session = start_cluster()?;
    let past = click(&mut session, commands::WRITE.command(), 1_000)?;
    let mut browser = attach_browser(&mut session)?;
    let (present, cluster) = (Screen::new(&browser.page), browser.sim().segment_end());

    rewind_to(&mut browser, &past);
    browser.send(Msg::Run(commands::CRASH.on(store)));
    let Some(Overlay::InThePast(actions)) = browser.page.overlay.clone() else {
        panic!("the page offers no copy");
    };
    browser.send(PlayerMsg::Copy(actions));
    assert!(browser.page.session.is_away() && browser.page.session.is_present());
    assert_eq!(browser.page.cluster().process_state(store), Some(frames::ProcessStatus::Crashed));

    browser.wait_ms(500);
    browser.send(PlayerMsg::GoHome);
    assert_eq!(browser.sim().segment_end(), cluster);
    present.check_shown_by(&browser.page)
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn position_looks_the_same_on_many_seeds() {
        check_seeds(8..100);
    }
}
