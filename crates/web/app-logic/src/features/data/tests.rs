use frames::ProcessStatus;
use i18n::message;
use types::raft::{LogPosition, Term};

use super::*;
use crate::fixtures::{frame, frame_with_data};

fn view(frame: &Frame) -> DataView {
    DataView::new(frame).expect("the data is known")
}

#[test]
fn unknown_data_is_not_an_empty_table() {
    assert_eq!(DataView::new(&frame(0)), None);
    let empty = frame_with_data(&[], &[(1, &[])]);
    assert_eq!(view(&empty).rows[0].contents, Contents::Note(message!("data-no-keys")));
    assert!(!has_data(&empty));
}

#[test]
fn replica_behind_is_marked_where_it_differs() {
    let view =
        view(&frame_with_data(&["a", "m", "x"], &[(3, &["1", "", "2"]), (6, &["3", "4", "2"])]));
    let cell = |value: Option<&str>, differs| Cell { value: value.map(str::to_owned), differs };
    let cells = vec![cell(Some("1"), true), cell(None, true), cell(Some("2"), false)];
    assert_eq!(view.rows[0].contents, Contents::Cells(cells));
    assert_eq!(view.featured_row(), Some(&view.rows[1]));
    let lag = message!("data-behind", store = "S1", count = 3_u64);
    assert_eq!(view.lag(), Some(lag));
}

#[test]
fn replica_that_applied_entries_of_an_old_term_is_the_one_marked() {
    let mut frame = frame_with_data(&["x"], &[(5, &["2"]), (4, &["3"]), (4, &["3"])]);
    for (store, (index, term)) in frame.stores.iter_mut().zip([(5, 1), (4, 2), (4, 2)]) {
        store.truncated = LogPosition { index: LogIndex::new(index), term: Term::new(term) };
    }
    assert_eq!(marked_rows(&frame), [true, false, false]);
}

#[test]
fn replica_with_a_replaced_entry_is_not_called_behind() {
    let mut frame = frame_with_data(&["x"], &[(4, &["2"]), (4, &["3"])]);
    for (store, term) in frame.stores.iter_mut().zip([1, 2]) {
        store.truncated = LogPosition { index: LogIndex::new(4), term: Term::new(term) };
    }
    let stores = Arg::join(key!("list-comma"), ["S1"]);
    assert_eq!(view(&frame).lag(), Some(message!("data-diverged", stores)));
}

#[test]
fn both_sides_of_a_tie_are_marked() {
    let frame = frame_with_data(&["x"], &[(4, &["2"]), (4, &["3"])]);
    assert_eq!(marked_rows(&frame), [true, true, false]);
}

#[test]
fn leader_that_lacks_data_is_the_one_marked() {
    let frame = frame_with_data(&["x"], &[(4, &[""]), (4, &["1"]), (4, &["1"])]);
    assert_eq!(marked_rows(&frame), [true, false, false]);
}

fn marked_rows(frame: &Frame) -> Vec<bool> {
    let is_marked = |row: &Row| matches!(&row.contents, Contents::Cells(cells) if cells[0].differs);
    view(frame).rows[..3].iter().map(is_marked).collect()
}

#[test]
fn crashed_store_shows_its_disk_or_is_unknown() {
    let mut frame = frame_with_data(&["x"], &[(2, &["1"]), (1, &[""])]);
    frame.regions[0].replicas[1].role = None;
    frame.stores[2].status = ProcessStatus::Crashed;
    let view = view(&frame);
    assert!(view.rows[1].is_down && view.outage().is_some());
    assert_eq!(view.lag(), None);
    assert_eq!(view.rows[2].contents, Contents::Note(message!("data-unknown")));
    assert_eq!(view.rows[3].contents, Contents::Note(message!("log-no-replica")));
}

#[test]
fn window_is_described_only_if_keys_are_hidden() {
    let mut frame = frame_with_data(&["x"], &[(2, &["1"])]);
    assert_eq!(view(&frame).window, None);
    frame.data.as_mut().expect("no table").has_later = true;
    assert!(view(&frame).window.is_some());
}

#[test]
fn strip_keeps_whole_pairs_around_latest_key() {
    let keys = ["apple", "cherry", "mango", "peach", "plum"];
    let mut view = view(&frame_with_data(&keys, &[(5, &["fresh"; 5])]));
    view.columns[3].is_latest = true;
    let Contents::Cells(cells) = &view.rows[0].contents else { panic!("no cells") };
    let strip = Strip::new(&view.columns, cells);
    assert_eq!(strip.pairs, ["cherry=fresh", "mango=fresh", "peach=fresh"]);
    assert!(strip.is_shortened);
}
