//! Takes screenshots of the built page: `cargo xtask shots`. Requires Chromium, because only its
//! window can be as narrow as a phone.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use protocol::Run;
use serde_json::json;
use tests::harness::{
    Kind, ONE_REGION, Options, Page, TIMEOUT, by, log_line, run_exclusive, target_dir, until,
};
use types::action::Action;
use types::frame::{Frame, ProcessStatus, StoreFrame};
use types::id::StoreId;
use types::raft::{MessageKind, Role};
use types::scheduler::OperatorRequest;
use types::store::Command;

/// Window sizes in pixels, as (width, height), for a desktop and a phone.
const WINDOW_SIZES: [(u32, u32); 2] = [(1440, 900), (390, 844)];
const THEMES: [&str; 2] = ["light", "dark"];
/// How long to wait for a message in flight before the client sends more commands.
const IN_FLIGHT_TIMEOUT: Duration = Duration::from_secs(1);

fn output_dir() -> Result<PathBuf> {
    match std::env::var_os("E2E_SHOTS") {
        Some(dir) => Ok(PathBuf::from(dir)),
        None => target_dir("shots"),
    }
}

/// A page to capture, with its window size and theme.
struct Camera {
    page: Page,
    suffix: String,
    size: (u32, u32),
}

impl Camera {
    async fn resize_viewport(&self) -> Result<()> {
        let (width, height) = self.size;
        let metrics = json!({
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 720,
        });
        let driver = &self.page.session.driver;
        driver.cdp().send_raw("Emulation.setDeviceMetricsOverride", metrics).await?;
        Ok(())
    }

    async fn capture(&self, name: &str) -> Result<()> {
        // Fonts and layout are complete after two drawn frames.
        let wait_for_paint = "await document.fonts.ready;
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));";
        let _: serde_json::Value = self.page.eval_async(wait_for_paint, &[]).await?;
        let file = output_dir()?.join(format!("{name}-{}.png", self.suffix));
        std::fs::write(&file, self.page.session.screenshot().await?)?;
        log_line(&format!("{}", file.display()));
        Ok(())
    }
}

/// Opens the page, writes a few keys and, on wide screens, selects the leader.
async fn open_with_sample_data(page: &Page) -> Result<()> {
    page.open().await?;
    let leader = page.wait_for_leader().await?;
    let pairs = [("apple", "red"), ("pear", "green"), ("plum", "blue"), ("quince", "yellow")];
    for (key, value) in pairs {
        page.put(key, value).await?;
    }
    page.get("pear").await?;
    page.wait_for_convergence().await?;
    let select = by("store").with("store", &leader.id.get().to_string());
    if page.eval::<bool>("return innerWidth >= 720", &[]).await? {
        page.click(&select).await?;
    }
    Ok(())
}

/// Submits commands until several messages are in flight. Retries are needed because, on a busy
/// machine, all messages may be delivered between two polls.
async fn generate_traffic(page: &Page) -> Result<()> {
    let has_traffic = |frame: &Frame| (frame.messages.len() > 2).then_some(());
    for _ in 0..10 {
        for number in 0..3 {
            let put = Command::put(format!("k{number}"), "v");
            page.submit(put, None).await?;
        }
        let seen = page
            .wait_for_frame_within("messages are in flight", IN_FLIGHT_TIMEOUT, has_traffic)
            .await;
        if seen.is_ok() {
            return Ok(());
        }
    }
    bail!("no frame had messages in flight after 10 attempts")
}

async fn capture_basic_screens(camera: &Camera) -> Result<()> {
    let page = &camera.page;
    open_with_sample_data(page).await?;
    generate_traffic(page).await?;
    camera.capture("main").await?;
    generate_traffic(page).await?;
    page.pause().await?;
    camera.capture("paused").await?;
    page.play().await?;
    let old = page.wait_for_leader().await?;
    page.crash(old.id).await?;
    page.wait_for_state(old.id, &ProcessStatus::Crashed).await?;
    page.wait_for_leader().await?;
    page.put("after", "a crash").await?;
    camera.capture("crashed").await?;
    page.start_store(old.id).await?;
    page.wait_for_convergence().await?;
    let leader = page.wait_for_leader().await?.id;
    let stores: Vec<_> = page.frame().await?.stores.iter().map(|store| store.id).collect();
    let follower =
        *stores.iter().find(|store| **store != leader).context("the cluster has no follower")?;
    let majority =
        stores.iter().copied().filter(|store| ![leader, follower].contains(store)).collect();
    page.partition(&[vec![leader, follower], majority]).await?;
    let lost = Command::put("lost", "?");
    page.submit(lost, Some(leader)).await?;
    let new = page.wait_for_frame("the majority elects a new leader", |frame| {
        let is_leader = |store: &&StoreFrame| {
            store.role == Role::Leader && ![leader, follower].contains(&store.id)
        };
        frame.stores.iter().find(is_leader).map(|store| store.id)
    });
    page.put_via("beyond", "the partition", new.await?).await?;
    generate_traffic(page).await?;
    camera.capture("partition").await?;
    page.act(Action::Heal).await.map(drop)
}

/// Waits until a pre-vote request is in flight, then pauses the cluster.
async fn pause_at_pre_vote(page: &Page) -> Result<()> {
    until("a pre-vote is in flight", TIMEOUT, || async {
        let has_pre_vote = |frame: &Frame| {
            let mut kinds = frame.messages.iter().map(|message| message.kind);
            kinds.any(|kind| kind == MessageKind::PreVote)
        };
        page.wait_for_frame("a pre-vote is sent", |frame| has_pre_vote(frame).then_some(()))
            .await?;
        if has_pre_vote(&page.pause().await?) {
            return Ok(Some(()));
        }
        page.play().await?;
        Ok(None)
    })
    .await
}

/// Captures the new cluster form, and two partitioned stores whose pre-votes fail.
async fn capture_etcd_screens(camera: &Camera) -> Result<()> {
    let page = &camera.page;
    page.open().await?;
    let leader = page.wait_for_leader().await?.id;
    page.put("apple", "red").await?;
    page.wait_for_convergence().await?;
    page.click(&by("cluster-menu")).await?;
    page.click(&by("menu-new-cluster")).await?;
    page.find(&by("presets")).await?;
    camera.capture("new-cluster").await?;
    page.click(&by("dialog-close")).await?;
    let all: Vec<_> = (1..=5).map(StoreId::new).collect();
    let followers = all.into_iter().filter(|store| *store != leader);
    let (isolated, mut connected): (Vec<_>, Vec<_>) =
        followers.enumerate().partition(|(i, _)| *i < 2);
    connected.push((5, leader));
    let ids = |group: Vec<(usize, StoreId)>| group.into_iter().map(|(_, id)| id).collect();
    let (connected, isolated): (Vec<StoreId>, Vec<StoreId>) = (ids(connected), ids(isolated));
    page.partition(&[connected, isolated.clone()]).await?;
    let is_pre_candidate =
        |store: &StoreFrame| isolated.contains(&store.id) && store.role == Role::PreCandidate;
    page.wait_for_frame("both stores are pre-candidates", |frame| {
        (frame.stores.iter().filter(|store| is_pre_candidate(store)).count() == 2).then_some(())
    })
    .await?;
    if camera.size.0 >= 720 {
        let store = by("store").with("store", &isolated[0].get().to_string());
        page.click(&store).await?;
        page.click(&by("tab-raft")).await?;
    }
    page.control_playback(Run::Speed(100)).await?;
    pause_at_pre_vote(page).await?;
    camera.capture("pre-candidates").await
}

#[tokio::test]
async fn capture_etcd_preset() -> Result<()> {
    run_exclusive(|fixture| async move {
        ensure!(fixture.kind == Kind::Chromium, "screenshots require Chromium");
        let session = fixture.browser(&Options::default()).await?;
        for size in WINDOW_SIZES {
            for theme in THEMES {
                for lang in ["en", "zh"] {
                    let suffix = format!("{}-{theme}-{lang}", size.0);
                    let settings = "preset=etcd&latency_ms_min=60&latency_ms_max=90";
                    let settings = format!("{settings}{ONE_REGION}");
                    let query = format!(
                        "/?hooks=1&cluster=shots-etcd-{suffix}&theme={theme}&lang={lang}&{settings}"
                    );
                    let page = Page::new(session.clone(), &fixture.server.url(&query));
                    let camera = Camera { page, suffix, size };
                    camera.resize_viewport().await?;
                    capture_etcd_screens(&camera).await?;
                }
            }
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn capture_basic_screens_in_all_variants() -> Result<()> {
    run_exclusive(|fixture| async move {
        ensure!(fixture.kind == Kind::Chromium, "screenshots require Chromium");
        let session = fixture.browser(&Options::default()).await?;
        for size in WINDOW_SIZES {
            for theme in THEMES {
                for lang in ["en", "zh"] {
                    let name = format!("{}-{theme}", size.0);
                    let cluster = format!("shots-{name}-{lang}");
                    let query = format!(
                        "/?hooks=1&cluster={cluster}{ONE_REGION}&theme={theme}&lang={lang}"
                    );
                    let page = Page::new(session.clone(), &fixture.server.url(&query));
                    let lang_suffix = if lang == "en" { "" } else { "-zh" };
                    let camera = Camera { page, suffix: format!("{name}{lang_suffix}"), size };
                    camera.resize_viewport().await?;
                    if lang == "en" {
                        capture_basic_screens(&camera).await?;
                    } else {
                        open_with_sample_data(&camera.page).await?;
                        generate_traffic(&camera.page).await?;
                        camera.capture("main").await?;
                    }
                }
            }
        }
        Ok(())
    })
    .await
}

/// Captures a multi-region cluster: the key space, the menus, the split form and the inspector.
async fn capture_region_screens(camera: &Camera) -> Result<()> {
    let page = &camera.page;
    page.open().await?;
    let has_leader = |frame: &Frame| {
        let mut stores = frame.stores.iter();
        stores.any(|store| store.role == Role::Leader).then_some(())
    };
    page.wait_for_frame("a leader is elected", has_leader).await?;
    for key in ["apple", "grape", "melon", "quince"] {
        page.put(key, "fruit").await?;
    }
    let first = page.frame().await?.region.id;
    for (count, key) in [(2, "h"), (3, "p"), (4, "u")] {
        let frame = page.frame().await?;
        let last = frame.regions.last().context("no region")?;
        let request = OperatorRequest::Split { region: last.region.id, key: Some(key.into()) };
        page.act(Action::Operator { request }).await?;
        let is_split = |frame: &Frame| {
            let have_leaders = frame.regions.iter().all(|region| region.leader.is_some());
            (frame.regions.len() == count && have_leaders).then_some(())
        };
        page.wait_for_frame("the region is split", is_split).await?;
    }
    let to = StoreId::new(2);
    let region = page.frame().await?.regions[2].region.id;
    let request = OperatorRequest::TransferLeader { region, to };
    page.act(Action::Operator { request }).await?;
    let request = OperatorRequest::AddPeer { region: first, store: StoreId::new(4) };
    page.act(Action::Operator { request }).await?;
    page.wait_for_frame("a fourth peer is added", |frame| {
        (frame.regions[0].region.peers.len() == 4).then_some(())
    })
    .await?;
    generate_traffic(page).await?;
    camera.capture("regions").await?;
    page.click(&by("region-menu")).await?;
    camera.capture("regions-menu").await?;
    page.click(&by("menu-split")).await?;
    page.fill(&by("split-key"), "z").await?;
    camera.capture("regions-split").await?;
    page.click(&by("dialog-close")).await?;
    let store = page.find(&by("store").with("store", "5")).await?;
    let driver = &page.session.driver;
    driver.action_chain().move_to_element_center(&store).context_click().perform().await?;
    page.find(&by("menu-add-peer")).await?;
    camera.capture("regions-store-menu").await?;
    page.click(&by("menu-inspect")).await?;
    camera.capture("regions-storage").await?;
    if camera.size.0 < 720 {
        return Ok(());
    }
    page.click(&by("scheduler-menu")).await?;
    camera.capture("regions-scheduler-menu").await?;
    page.click(&by("scheduler-menu")).await?;
    capture_inspector_tabs(camera).await?;
    capture_partition_screens(camera).await
}

/// Captures every tab of the inspector for the leader.
async fn capture_inspector_tabs(camera: &Camera) -> Result<()> {
    let page = &camera.page;
    let leader = page.wait_for_frame("the region has a leader", |frame| {
        let members = || frame.stores.iter().filter(|store| store.peer.is_some());
        let mut leaders = members().filter(|store| store.role == Role::Leader);
        leaders.next().map(|store| store.id)
    });
    let number = leader.await?.get().to_string();
    page.click(&by("store").with("store", &number)).await?;
    page.wait_for_data(&by("inspector"), "store", &number).await?;
    for tab in ["store", "raft", "log", "storage", "data"] {
        page.click(&by(&format!("tab-{tab}"))).await?;
        let is_loaded = "return document.querySelector('.in-wait') === null";
        until(format!("{tab} is shown"), TIMEOUT, || async {
            Ok(page.eval::<bool>(is_loaded, &[]).await?.then_some(()))
        })
        .await?;
        camera.capture(&format!("inspector-{tab}")).await?;
    }
    Ok(())
}

/// Captures the user dragging a partition line, and network links that are blocked in one
/// direction.
async fn capture_partition_screens(camera: &Camera) -> Result<()> {
    let page = &camera.page;
    page.click(&by("do-partition")).await?;
    let driver = &page.session.driver;
    driver
        .action_chain()
        .move_to(200, 380)
        .click_and_hold()
        .move_to(400, 380)
        .move_to(800, 380)
        .perform()
        .await?;
    camera.capture("cutting").await?;
    driver.action_chain().send_keys("\u{e00c}").release().perform().await?;
    let ways = [1, 3, 4, 5].map(|to| (StoreId::new(2), StoreId::new(to)));
    let ways = ways.to_vec();
    page.act(Action::Block { ways }).await?;
    page.wait_for_frame("the links are blocked", |frame| (!frame.blocked.is_empty()).then_some(()))
        .await?;
    camera.capture("one-way").await?;
    page.act(Action::Heal).await.map(drop)
}

#[tokio::test]
async fn capture_embed() -> Result<()> {
    run_exclusive(|fixture| async move {
        ensure!(fixture.kind == Kind::Chromium, "screenshots require Chromium");
        let session = fixture.browser(&Options::default()).await?;
        for size in [(720, 420), (390, 420)] {
            for (theme, lang) in [("light", "en"), ("dark", "zh")] {
                let suffix = format!("{}-{theme}", size.0);
                let query =
                    format!("/?hooks=1&embed=1&stores=3&theme={theme}&lang={lang}{ONE_REGION}");
                let page = Page::new(session.clone(), &fixture.server.url(&query));
                let camera = Camera { page, suffix, size };
                camera.resize_viewport().await?;
                let page = &camera.page;
                page.open().await?;
                let leader = page.wait_for_leader().await?.id;
                page.put("apple", "red").await?;
                generate_traffic(page).await?;
                camera.capture("embed").await?;
                page.crash(leader).await?;
                page.wait_for_state(leader, &ProcessStatus::Crashed).await?;
                page.wait_for_leader().await?;
                camera.capture("embed-crashed").await?;
                page.start_store(leader).await?;
                page.wait_for_convergence().await?;
            }
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn capture_multiple_regions() -> Result<()> {
    run_exclusive(|fixture| async move {
        ensure!(fixture.kind == Kind::Chromium, "screenshots require Chromium");
        let session = fixture.browser(&Options::default()).await?;
        for size in WINDOW_SIZES {
            for (theme, lang) in [("light", "en"), ("dark", "zh")] {
                let suffix = format!("{}-{theme}", size.0);
                let cluster = format!("cluster=shots-regions-{suffix}&replicas=3");
                let query = format!("/?hooks=1&{cluster}&theme={theme}&lang={lang}");
                let page = Page::new(session.clone(), &fixture.server.url(&query));
                let camera = Camera { page, suffix, size };
                camera.resize_viewport().await?;
                capture_region_screens(&camera).await?;
            }
        }
        Ok(())
    })
    .await
}
