//! Tests of runs with several Raft groups.

use trace::CONTROLLER_GROUP;

use super::*;

/// In each group, the term of S0 equals the group's number.
fn sharded_trace() -> Vec<u8> {
    let group = |group: u32| {
        let start = format!(r#"{{"us":1,"group":{group},"#);
        let state = format!(r#""id":0,"incarnation":{group},"term":{group}}}"#);
        let server = format!(r#""start":0,"incarnation":{group},"of":3}}"#);
        [r#""sharded":true}"#, &server, &state].map(|rest| format!("{start}{rest}\n"))
    };
    [CONTROLLER_GROUP, 100, 101].map(group).concat().concat().into_bytes()
}

/// The term of S0 and the number of servers in the latest diagram, if one was opened.
fn opened_diagram(worker: &Worker) -> Option<(u64, usize)> {
    let mut replies = worker.1.take().into_iter().flatten();
    replies.find_map(|reply| match reply {
        FromLab::Watch(_, result) => {
            let frame = result.ok()?.frame?;
            Some((frame.stores[0].term.get(), frame.stores.len()))
        }
        _ => None,
    })
}

#[test]
fn sharded_run_shows_one_group_and_saves_all() {
    let mut worker = Worker::new();
    let result = RunResult {
        cause: None,
        lines: sharded_trace(),
        ..RunResult::hung(make_schedule(0, 1), 5)
    };
    worker.0.handle(Event::Read(Ok(Box::new(SavedRun {
        test: "TestJoinLeave".to_owned(),
        result,
        files: SourceFiles::new(),
    }))));
    assert_eq!(opened_diagram(&worker), Some((100, 3)));
    let controller = Some((CONTROLLER_GROUP.into(), 3));
    for (group, diagram) in [(7, None), (CONTROLLER_GROUP, controller), (101, Some((101, 3)))] {
        worker.0.handle(Event::Command(Command::ShowGroup(group)));
        assert_eq!(opened_diagram(&worker), diagram);
    }
    worker.0.handle(Event::Visible(true));
    let buttons = worker.take_run_views().remove(0).card.buttons;
    let commands: Vec<_> = buttons.iter().map(|button| button.command).collect();
    assert_eq!(commands, [CONTROLLER_GROUP, 100].map(Command::ShowGroup));
    let save = Command::Save { with_output: false };
    worker.0.handle_request(ToLab::Command(save));
    let Some(FromLab::Save { bytes, .. }) = worker.1.take().into_iter().flatten().next() else {
        panic!("expected a file");
    };
    let saved = SavedRun::read(&bytes).expect("the file should be valid");
    assert_eq!(saved.result.lines, sharded_trace());
}
