//! Transcripts of every caption, with the real time for which it stays at the automatic speed.

use app_logic::{
    features::{caption::Caption, data::DataView},
    run::setup::default_settings,
};
use cluster::simulator::{Simulation, SimulationConfig};
use frames::{Frame, action::Action};
use types::{
    id::{RegionId, StoreId},
    raft::Preset,
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
};

use super::transcript::{ENGLISH, assert_golden};

const R1: RegionId = RegionId::new(1);

/// The real time between two frames, in milliseconds.
const FRAME_MS: u64 = 50;
/// The real time that a text must stay, unless the user's next click replaces it.
const MIN_TEXT_MS: u64 = 1_500;
/// A text that stays no longer than this cannot even be skimmed.
const FLASH_MS: u64 = 600;

struct Viewer {
    sim: Simulation,
    transcript: String,
}

impl Viewer {
    /// A cluster that has elected a leader.
    fn new(settings: Settings) -> Self {
        let mut config = SimulationConfig::without_faults(settings.seed);
        config.cluster.settings = settings;
        let mut sim = Simulation::new(config);
        sim.conductor_mut().stop_recording();
        sim.run_ms(2_000);
        Self { sim, transcript: String::new() }
    }

    fn frame(&mut self) -> Frame {
        self.sim.conductor_mut().frame()
    }

    fn leader(&mut self) -> StoreId {
        self.frame().regions[0].leader.expect("the region has a leader")
    }

    fn followers(&mut self) -> Vec<StoreId> {
        let leader = self.leader();
        let stores = self.frame().region.peers.into_iter().map(|peer| peer.store);
        stores.filter(|store| *store != leader).collect()
    }

    fn ask_leader(&mut self, command: AdminCommand) -> Action {
        Action::Admin { store: self.leader(), request: AdminRequest { region: R1, command } }
    }

    /// Performs an action whose captions are of no interest.
    fn prepare(&mut self, action: Action) {
        self.sim.act(action).expect("the action is valid");
        self.sim.run_ms(1_500);
    }

    /// Performs an action, and notes the captions of the next `seconds` of real time.
    fn watch(&mut self, name: &str, action: Action, seconds: u64) {
        let shown = self.read_captions(name, action, seconds);
        for (nth, (text, ms)) in shown.iter().enumerate() {
            let later = &shown[nth + 1..];
            assert!(later.is_empty() || *ms >= MIN_TEXT_MS, "{name} flickers: {shown:#?}");
            assert!(later.iter().all(|(other, _)| other != text), "{name} goes back: {shown:#?}");
        }

        self.transcript += &format!("> {name}\n");
        for (text, ms) in shown {
            self.transcript += &format!("{:>2}.{:02} s  {text}\n", ms / 1_000, ms % 1_000 / 10);
        }
    }

    /// Like [`Viewer::watch`], but a text may be brief if the next one only adds to it.
    fn assert_nothing_flashes(&mut self, name: &str, action: Action, seconds: u64) {
        let shown = self.read_captions(name, action, seconds);
        for ((text, ms), (next, _)) in shown.iter().zip(&shown[1..]) {
            assert!(*ms > FLASH_MS || next.starts_with(text), "{name} flashes: {shown:#?}");
        }
    }

    /// Performs an action, and returns each caption with the real time for which it stays.
    fn read_captions(&mut self, name: &str, action: Action, seconds: u64) -> Vec<(String, u64)> {
        self.sim.act(action).expect("the action is valid");
        let mut shown: Vec<(String, u64)> = Vec::new();
        for _ in 0..seconds * 1_000 / FRAME_MS {
            let Caption { title, details, .. } = Caption::of_frame(&self.frame(), true);
            assert!(details.len() <= 2, "{name}: {details:?}");
            let sentences = [title].into_iter().chain(details);
            let text = sentences.map(|text| ENGLISH.translate(&text)).collect::<Vec<_>>().join(" ");
            match shown.last_mut() {
                Some((last, ms)) if *last == text => *ms += FRAME_MS,
                _ => shown.push((text, FRAME_MS)),
            }
            self.wait_for_next_frame();
        }
        shown
    }

    /// The speed can change at every event.
    fn wait_for_next_frame(&mut self) {
        let mut left_ms = FRAME_MS;
        while left_ms > 0 {
            let now = self.sim.conductor().now();
            let permille = u64::from(self.sim.conductor().auto_speed_permille());
            self.sim.advance(now.plus(left_ms * permille));
            left_ms -= self.sim.conductor().now().since(now).div_ceil(permille);
        }
    }
}

fn write(key: &str, value: &str) -> Action {
    Action::Submit { command: Command::put(key.to_owned(), value.to_owned()), via: None }
}

fn split(region: RegionId, key: &str) -> Action {
    let key = Some(key.to_owned().into());
    Action::Operator { request: OperatorRequest::Split { region, key } }
}

fn remove(store: StoreId) -> Action {
    Action::Operator { request: OperatorRequest::RemovePeer { region: R1, store } }
}

fn set(name: &str) -> Action {
    Action::Set { name: name.to_owned(), value: 1 }
}

#[test]
fn tour_matches_transcript() {
    let mut viewer = Viewer::new(default_settings());
    viewer.watch("Write", write("x", "1"), 8);
    let groups = vec![vec![viewer.leader()], viewer.followers()];
    viewer.watch("Isolate the leader", Action::Partition { groups }, 8);
    viewer.watch("Heal", Action::Heal, 6);
    let followers = viewer.followers();
    viewer.watch("Crash a follower", Action::Crash { store: followers[0] }, 3);
    viewer.watch("Write", write("a", "2"), 8);
    viewer.watch("Write", write("m", "3"), 6);
    let compact = viewer.ask_leader(AdminCommand::CompactLog { keep: 0 });
    viewer.watch("Compact", compact, 6);
    viewer.watch("Restart", Action::Start { store: followers[0] }, 10);
    viewer.watch("Remove a follower", remove(followers[1]), 12);
    let request = OperatorRequest::AddPeer { region: R1, store: followers[1] };
    viewer.watch("Add it again", Action::Operator { request }, 20);
    viewer.watch("Split", split(R1, "m"), 12);
    assert_golden("captions/tour", &viewer.transcript);

    let data = DataView::new(&viewer.frame()).expect("the data is known");
    let columns = data.columns.iter().chain(data.after.iter().flat_map(|other| &other.columns));
    let keys: Vec<_> = columns.map(|column| column.key.as_str()).collect();
    assert_eq!(keys, ["a", "m", "x"], "a split moves no key out of sight");
}

#[test]
fn phone_shows_the_data_of_the_restarted_store() {
    let mut viewer = Viewer::new(default_settings());
    let store = viewer.followers()[1];
    viewer.prepare(Action::Crash { store });
    viewer.prepare(write("x", "1"));
    viewer.watch("Restart", Action::Start { store }, 0);
    let data = DataView::new(&viewer.frame()).expect("the data is known");
    assert_eq!(data.featured_row().map(|row| row.store), Some(store));
}

#[test]
fn balancing_and_repair_match_transcript() {
    let settings = Settings { stores: 7, replicas: 3, store_down_ms: 3_000, ..default_settings() };
    let mut viewer = Viewer::new(settings);
    for key in ["h", "g", "f", "e", "d", "c", "b"] {
        viewer.prepare(split(R1, key));
    }
    viewer.sim.act(set("balance_leader")).expect("the setting exists");
    viewer.watch("Balance 8 regions on 7 stores", set("balance_region"), 15);
    viewer.prepare(set("repair"));
    let store = viewer.followers()[0];
    viewer.watch("Crash a store", Action::Crash { store }, 25);
    assert_golden("captions/balancing", &viewer.transcript);
}

#[test]
fn interrupted_operations_match_transcript() {
    let mut transcript = String::new();
    for name in ["Write", "Snapshot", "Compact", "Remove a follower", "Split"] {
        let mut viewer = Viewer::new(default_settings());
        viewer.prepare(write("x", "1"));
        let (leader, follower) = (viewer.leader(), viewer.followers()[0]);
        let to = viewer.frame().region.peer_on(follower).expect("the store has a peer").id;
        let action = match name {
            "Write" => write("a", "2"),
            "Snapshot" => viewer.ask_leader(AdminCommand::SendSnapshot { to }),
            "Compact" => viewer.ask_leader(AdminCommand::CompactLog { keep: 0 }),
            "Split" => split(R1, "m"),
            _ => remove(follower),
        };
        viewer.watch(name, action, 1);
        let store = if name == "Snapshot" { follower } else { leader };
        viewer.watch(&format!("Crash {store}"), Action::Crash { store }, 14);
        transcript += &(viewer.transcript + "\n");
    }
    assert_golden("captions/interrupted", &transcript);
}

#[test]
fn server_of_6824_compacts_alone() {
    let mut viewer = Viewer::new(Settings { preset: Preset::Mit6824, ..default_settings() });
    viewer.prepare(write("x", "1"));
    viewer.prepare(write("x", "2"));
    let before = viewer.frame();
    let compact = viewer.ask_leader(AdminCommand::CompactLog { keep: 0 });
    viewer.prepare(compact);
    let leader = viewer.leader();
    for (old, new) in before.stores.iter().zip(&viewer.frame().stores) {
        assert_eq!(new.last, old.last, "the compaction is not a log entry");
        assert_eq!(new.truncated != old.truncated, new.id == leader);
    }
}

#[test]
fn follower_of_6824_that_compacts_causes_no_snapshot() {
    let mut viewer = Viewer::new(Settings { preset: Preset::Mit6824, ..default_settings() });
    let followers = viewer.followers();
    viewer.prepare(Action::Crash { store: followers[0] });
    viewer.prepare(write("x", "1"));
    let request = AdminRequest { region: R1, command: AdminCommand::CompactLog { keep: 0 } };
    viewer.prepare(Action::Admin { store: followers[1], request });
    let details = Caption::of_frame(&viewer.frame(), true).details;
    assert!(ENGLISH.translate(&details[1]).contains("its own snapshot"), "{details:?}");
}

/// The length of a text depends on where the messages are when the user clicks.
#[test]
fn no_caption_flashes_whenever_the_user_clicks() {
    for seed in 1..=12 {
        let mut viewer = Viewer::new(Settings { seed, ..default_settings() });
        viewer.prepare(write("x", "1"));
        let mut majority = viewer.followers();
        let mut minority = vec![viewer.leader()];
        minority.extend(majority.drain(..usize::from(seed % 2 == 0)));
        viewer.prepare(Action::Partition { groups: vec![minority, majority] });
        viewer.sim.run_ms(1_000 + 9 * seed);
        viewer.assert_nothing_flashes("Heal", Action::Heal, 10);
        viewer.sim.run_ms(1_000);
        let followers = viewer.followers();
        viewer.assert_nothing_flashes("Remove a follower", remove(followers[0]), 15);
        viewer.prepare(Action::Crash { store: followers[1] });
        viewer.assert_nothing_flashes("Repair", set("repair"), 20);
    }
}
