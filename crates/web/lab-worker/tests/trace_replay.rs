//! Replays short handwritten traces in raftkit's trace format.

use frames::{Frame, MessageDetail, ProcessStatus, TimelineItem, action::Action};
use lab_protocol::Watch;
use lab_worker::Player;
use protocol::{FromConductor, Goal, ReplayJob, ReplayResult, ToConductor};
use types::{
    id::{RegionId, StoreId},
    raft::{MessageKind, Role},
    time::VirtualTime,
};

/// A trace in which S0 wins an election with zero network latency and is then isolated. S1 leads
/// the next term with 10 ms latency, and S2 crashes.
const ELECTION_TRACE: &str = include_str!("election.jsonl");

fn send_request(player: &mut Player, message: ToConductor) -> ReplayResult {
    match player.handle_message(message) {
        Some(FromConductor::Replay { result, .. }) => result.expect("request should succeed"),
        other => panic!("expected a replay result, got {other:?}"),
    }
}

fn watch_at(us: u64, server: Option<u64>) -> Watch {
    Watch { at: VirtualTime::new(us), server: server.map(StoreId::new), ..Watch::default() }
}

fn open(player: &mut Player, watch: &Watch, lines: impl Into<Vec<u8>>) -> ReplayResult {
    let result = player.open_trace(watch, lines.into());
    result.expect("trace should open")
}

fn open_election_trace(player: &mut Player, at: u64, server: Option<u64>) -> ReplayResult {
    open(player, &watch_at(at, server), ELECTION_TRACE)
}

fn seek(player: &mut Player, to: Goal) -> Frame {
    let region = RegionId::new(1);
    let job = ReplayJob::Go { to, region };
    let result = send_request(player, ToConductor::Replay { id: 2, job });
    *result.frame.expect("expected a frame")
}

fn roles_and_terms(frame: &Frame) -> Vec<(Role, u64)> {
    let role = |store: &frames::StoreFrame| (store.role, store.term.get());
    frame.stores.iter().map(role).collect()
}

#[test]
fn frame_shows_roles_votes_logs_and_links() {
    let mut player = Player::default();
    let opened = open_election_trace(&mut player, 300_004, Some(0));
    let frame = opened.frame.expect("expected a frame");
    let (leader, follower) = (Role::Leader, Role::Follower);
    assert_eq!(roles_and_terms(&frame), [(leader, 1), (follower, 1), (follower, 0)]);
    assert_eq!(frame.stores[1].vote, Some(StoreId::new(0)));
    assert_eq!(frame.regions[0].leader, Some(StoreId::new(0)));
    let late = seek(&mut player, Goal::Time(VirtualTime::new(800_000)));
    assert_eq!(roles_and_terms(&late), [(leader, 1), (leader, 2), (follower, 2)]);
    assert_eq!(late.regions[0].leader, Some(StoreId::new(1)));
    assert_eq!(late.stores[2].status, ProcessStatus::Crashed);
    assert_eq!(late.blocked.len(), 4);
    let terms = late.stores[1].entries.iter().map(|entry| entry.term.get());
    assert_eq!(terms.collect::<Vec<_>>(), [1, 1, 2]);
}

#[test]
fn crash_removes_pending_rpcs() {
    let lines = br#"{"us":1,"start":0,"incarnation":1,"of":3}
{"us":10,"rpc":1,"from":0,"to":1,"call":"AppendEntries","args":{"Term":1}}
{"us":10,"rpc":2,"from":0,"to":2,"call":"AppendEntries","args":{"Term":1}}
{"us":10,"rpc":3,"from":1,"to":2,"call":"RequestVote","args":{"Term":2}}
{"us":20,"rpc":2,"is":"there"}
{"us":20,"rpc":2,"is":"answered"}
{"us":30,"kill":0,"incarnation":1}
"#;
    let mut player = Player::default();
    open(&mut player, &watch_at(25, None), lines);
    let mut in_flight = |us| seek(&mut player, Goal::Time(VirtualTime::new(us))).messages.len();
    assert_eq!((in_flight(25), in_flight(30)), (3, 1));
}

#[test]
fn instant_message_is_shown_without_advancing_time() {
    let mut player = Player::default();
    open_election_trace(&mut player, 200_000, None);
    let to = Goal::Toward(VirtualTime::new(350_000));
    let kinds: Vec<_> = (0..3)
        .map(|_| {
            let frame = seek(&mut player, to);
            let message = frame.messages.first();
            let kind = message.map(|message| (message.kind, message.detail));
            (frame.now.get(), frame.stores[0].role, kind)
        })
        .collect();
    let request = (MessageKind::RequestVote, MessageDetail::Plain);
    let response = (MessageKind::RequestVoteResponse, MessageDetail::Vote(true));
    assert_eq!(
        kinds,
        [
            (300_001, Role::Candidate, Some(request)),
            (300_002, Role::Candidate, Some(response)),
            (350_000, Role::Leader, None),
        ]
    );
}

#[test]
fn messages_use_trace_times_and_are_lost_on_cut_links() {
    let mut player = Player::default();
    open_election_trace(&mut player, 605_000, None);
    let frame = seek(&mut player, Goal::Time(VirtualTime::new(605_000)));
    let times = |message: &frames::MessageFrame| (message.sent.get(), message.due.get());
    let in_flight: Vec<_> = frame.messages.iter().map(times).collect();
    assert_eq!(in_flight, [(600_001, 610_000)]);
    let lost: Vec<_> = frame.lost.iter().map(|lost| lost.at.get()).collect();
    assert_eq!(lost, [500_000]);
}

#[test]
fn stepping_back_revisits_same_events_in_reverse() {
    let mut player = Player::default();
    open_election_trace(&mut player, 300_000, Some(0));
    let mut frames = vec![seek(&mut player, Goal::Time(VirtualTime::new(300_000)))];
    for _ in 0..12 {
        frames.push(seek(&mut player, Goal::Forward));
    }
    assert!(frames.windows(2).all(|pair| pair[0].event < pair[1].event));
    for earlier in frames.iter().rev().skip(1) {
        let back = seek(&mut player, Goal::Back);
        assert_eq!((back.event, &back.stores), (earlier.event, &earlier.stores));
    }
}

#[test]
fn timeline_includes_role_changes_and_test_actions() {
    let mut player = Player::default();
    let opened = open_election_trace(&mut player, 620_001, Some(1));
    let mut leaders: Vec<_> = opened.frames.iter().map(|frame| frame.regions[0].leader).collect();
    leaders.dedup();
    let store = |id| Some(StoreId::new(id));
    assert_eq!(leaders, [None, store(0), store(1)]);
    let acts: Vec<&Action> = opened
        .happenings
        .iter()
        .filter_map(|item| match item {
            TimelineItem::Act { action, .. } => Some(action),
            TimelineItem::Fact(_) => None,
        })
        .collect();
    let [Action::Block { ways }, Action::Crash { store }] = *acts else {
        panic!("unexpected actions: {acts:?}")
    };
    assert_eq!((ways.len(), store.get()), (4, 2));
}

#[test]
fn rejects_non_trace_and_tolerates_extreme_numbers() {
    let mut player = Player::default();
    let watch = watch_at(5, Some(7));
    let no_servers = "nothing\n{\"us\":1,\"kill\":0,\"incarnation\":1}\n";
    assert!(player.open_trace(&watch, no_servers.into()).is_err());
    let max = u64::MAX;
    let extreme = format!(
        "{{\"us\":{max},\"start\":4000000000,\"incarnation\":1,\"of\":4000000000}}\n\
         {{\"us\":3,\"id\":0,\"incarnation\":1,\"term\":{max},\"vote\":{max},\"leads\":true,\
         \"commit\":{max},\"applied\":{max},\"last\":{max},\"log\":[[{max},{max}]]}}\n\
         {{\"us\":4,\"rpc\":1,\"from\":9,\"to\":99,\"call\":\"AppendEntries\",\
         \"args\":{{\"Term\":{max},\"PrevLogIndex\":{},\"Entries\":[[{max},1]]}}}}\n",
        i64::MAX
    );
    let result = open(&mut player, &watch, extreme);
    assert!(result.frame.is_some_and(|frame| frame.stores.len() == 16));
}

/// Two TinyKV regions on three stores. Region 2 no longer has a peer on store 3, and its second
/// peer on store 1 has ID 17.
const REGIONS_TRACE: &str = include_str!("regions.jsonl");

#[test]
fn tinykv_regions_have_own_peers_and_leaders() {
    let mut player = Player::default();
    let opened = open(&mut player, &watch_at(9, Some(1)), REGIONS_TRACE);
    let frame = opened.frame.expect("expected a frame");
    // The trace was opened at an event of region 2, so that region is selected.
    assert_eq!(frame.region.id, RegionId::new(2));
    assert_eq!(frame.region.start.as_ref(), b"k");
    let leaders = frame.regions.iter().map(|item| item.leader.map(StoreId::get));
    assert_eq!(leaders.collect::<Vec<_>>(), [Some(3), Some(1)]);
    let peers = |frame: &Frame| -> Vec<(u64, bool)> {
        let stores = frame.stores.iter();
        stores.map(|store| (store.id.get(), store.peer.is_some())).collect()
    };
    assert_eq!(peers(&frame), [(1, true), (2, true), (3, false)]);
    let job = ReplayJob::Go { to: Goal::Time(VirtualTime::new(9)), region: RegionId::new(1) };
    let first = send_request(&mut player, ToConductor::Replay { id: 2, job });
    let first = first.frame.expect("expected a frame");
    assert_eq!(peers(&first), [(1, true), (2, true), (3, true)]);
    assert_eq!(roles_and_terms(&first)[2], (Role::Leader, 6));
}

/// A trace in which TinyKV store 2 receives a snapshot and does not reply. The store then loses its
/// only peer and crashes.
const STORES_TRACE: &str = include_str!("stores.jsonl");

fn open_stores_trace(player: &mut Player) -> ReplayResult {
    open(player, &watch_at(5_000, None), STORES_TRACE)
}

#[test]
fn snapshot_without_response_counts_as_delivered() {
    let mut player = Player::default();
    let frame = open_stores_trace(&mut player).frame.expect("expected a frame");
    let kinds = |all: &[frames::MessageFrame]| -> Vec<_> {
        all.iter().map(|message| message.kind).collect()
    };
    // The trace does not record what happened to the heartbeat.
    assert_eq!(kinds(&frame.messages), [MessageKind::Snapshot]);
    assert_eq!(frame.stores[0].truncated.index.get(), 5);
    let later = seek(&mut player, Goal::Time(VirtualTime::new(9_500)));
    assert_eq!(kinds(&later.arrived), [MessageKind::Snapshot]);
    assert!(later.messages.is_empty() && later.lost.is_empty());
}

#[test]
fn store_status_is_independent_of_peers() {
    let mut player = Player::default();
    let happenings = open_stores_trace(&mut player).happenings;
    let name = |happening: &TimelineItem| match happening {
        TimelineItem::Act { action, .. } => <&str>::from(action),
        TimelineItem::Fact(_) => "fact",
    };
    let names: Vec<_> = happenings.iter().map(name).collect();
    assert_eq!(names, ["operator", "crash", "crash"]);
    let mut second = |us| {
        let frame = seek(&mut player, Goal::Time(VirtualTime::new(us)));
        (frame.stores[1].status.clone(), frame.stores[1].peer)
    };
    assert_eq!(second(12_500), (ProcessStatus::Up, None));
    assert_eq!(second(13_000), (ProcessStatus::Crashed, None));
}

#[test]
fn frame_includes_focused_entry_and_dedups_lost_messages() {
    let lines = r#"{"us":1,"start":0,"incarnation":1,"of":2}
{"us":2,"id":0,"incarnation":1,"term":2,"leads":true,"last":200,"log":[[1,1],[50,2]]}
{"us":3,"rpc":1,"from":0,"to":1,"call":"AppendEntries","args":{"Term":2}}
{"us":4,"rpc":2,"from":0,"to":1,"call":"AppendEntries","args":{"Term":2}}
{"us":5,"rpc":1,"is":"lost"}
{"us":6,"rpc":2,"is":"lost"}
"#;
    let watch = Watch { entry: 50, ..watch_at(6, None) };
    let opened = open(&mut Player::default(), &watch, lines);
    let frame = opened.frame.expect("expected a frame");
    let term = |index: u64| {
        let mut entries = frame.stores[0].entries.iter();
        let entry = entries.find(|entry| entry.index.get() == index);
        entry.map(|entry| entry.term.get())
    };
    assert_eq!([49, 50, 100, 200].map(term), [Some(1), Some(2), None, Some(2)]);
    assert_eq!(frame.lost.len(), 1);
}

#[test]
fn frame_reflects_held_and_delayed_messages() {
    let lines = r#"{"us":1,"start":0,"incarnation":1,"of":2}
{"us":1000,"rpc":1,"from":0,"to":1,"call":"AppendEntries","args":{"Term":2}}
{"us":1000,"rpc":1,"takes":8000}
{"us":2000,"rpc":1,"later":50000}
{"us":3000,"rpc":1,"is":"held"}
{"us":5000,"rpc":1,"is":"released"}
"#;
    let mut player = Player::default();
    open(&mut player, &watch_at(1, None), lines);
    let frames = [2_500, 4_000, 6_000].map(|us| {
        let frame = seek(&mut player, Goal::Time(VirtualTime::new(us)));
        let message = &frame.messages[0];
        (message.held.map(|held| held.since.get()), message.due.get())
    });
    assert_eq!(frames, [(None, 59_000), (Some(3_000), 59_000), (None, 59_000)]);
}

#[test]
fn only_short_seek_reports_arrived_messages() {
    let mut player = Player::default();
    let mut arrived = |from, to| {
        open_election_trace(&mut player, from, None);
        seek(&mut player, Goal::Time(VirtualTime::new(to))).arrived.len()
    };
    assert!(arrived(600_000, 800_000) > 0);
    assert_eq!(arrived(100_000, 800_000), 0);
}
