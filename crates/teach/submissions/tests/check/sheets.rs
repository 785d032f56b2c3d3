//! Lists as course systems export them, and as people type them.

use teach_types::{
    assignment::Assignment,
    link::encode_fragment,
    submissions::{MAX_LIST_BYTES, MAX_LIST_LINKS, MAX_LIST_ROWS},
};

use super::*;

/// Checks the name of each row, and whether it has the link that `LINK` stands for.
#[track_caller]
fn assert_rows(list: &str, expected: &[(&str, bool)]) {
    let fragment = encode_fragment(b"a recorded run");
    let list = list.replace("LINK", &format!("https://a.b/?x=1{fragment}&store=1"));
    for line_end in ["\n", "\r\n", "\r"] {
        let rows = parse_list(&list.replace('\n', line_end));
        assert!(rows.iter().all(|row| row.runs.is_empty() || row.runs == [&*fragment]), "{rows:?}");
        let found: Vec<_> = rows.iter().map(|row| (&*row.name, !row.runs.is_empty())).collect();
        assert_eq!(found, expected);
    }
}

#[test]
fn exports_keep_every_row_and_every_cell() {
    let moodle = "\u{feff}Last name,First name,Response 1\nMøller,Zoë,LINK\nOde,Ben,-\n";
    let header = ("Last name, First name, Response 1", false);
    assert_rows(moodle, &[header, ("Møller, Zoë", true), ("Ode, Ben, -", false)]);

    let canvas = "Student,\"7: Your\nlink\"\n  Points Possible,\n\"Doe, \"\"Jo\"\"\",LINK\n";
    let titles = [("Student, 7: Your link", false), ("Points Possible", false)];
    assert_rows(canvas, &[titles[0], titles[1], ("Doe, \"Jo\"", true)]);

    let gradescope = "Name,Status,Answer\nAda Link,Missing,\nBen,Graded,\"Mine:\nLINK\"\n";
    let missing = ("Ada Link, Missing", false);
    assert_rows(
        gradescope,
        &[("Name, Status, Answer", false), missing, ("Ben, Graded, Mine", true)],
    );

    let google_forms = "\"Timestamp\",\"Link\",\"Name\"\n\"2027/01/05\",\"LINK\",\"Zoë\"";
    assert_rows(google_forms, &[("Timestamp, Link, Name", false), ("2027/01/05, Zoë", true)]);

    let microsoft_forms = "\nWeek 5\t\t\n1\tLINK\t李\n\t\t\n\n";
    let empty = ("", false);
    assert_rows(microsoft_forms, &[empty, ("Week 5", false), ("1, 李", true), empty, empty]);
}

#[test]
fn typed_names_are_whole() {
    let long = "Name ".repeat(40);
    let list =
        format!("王：LINK\n李LINK\nCy:LINK\nLINK Bob\n\"Max;LINK\nAl <LINK> LINK\n{long}LINK");
    let names = ["王", "李", "Cy", "Bob", "\"Max", "Al", long.trim()];
    assert_rows(&list, &names.map(|name| (name, true)));
}

#[test]
fn stray_quotes_and_mentions_do_not_shift_rows() {
    let list = "Zoë\tLINK\tI tried,\"this\nBen\tLINK\nCy\tLINK\t13\"";
    assert_rows(list, &[("Zoë, I tried,\"this", true), ("Ben", true), ("Cy, 13\"", true)]);
    assert_rows("\"Max\" Lee,LINK", &[("\"Max\" Lee", true)]);
    let list = "sep=;\nA link has #run= in it\nhttps://c.d/cy（王）LINK";
    assert_rows(list, &[("A link has #run= in it", false), ("https://c.d/cy（王）", true)]);

    let link = encode_fragment(b"a recorded run");
    let rows = parse_list(&format!("{link}:Zoe Moller\n{link}Dee Fox"));
    assert_eq!([&*rows[0].name, &*rows[1].name], ["Zoe Moller", "Dee Fox"]);
}

#[test]
fn cell_never_starts_a_formula() {
    let challenge = PreparedChallenge::open(&task_from_file(CHALLENGE, "")).expect("no challenge");
    let locale = report::load_locale(Lang::En);
    for start in ["=", "+", "-", "@", "\"", "＝", "＋", "－", "＠"] {
        for space in ["", " ", "\t", "\r\n"] {
            let submission = Submission { name: format!("{space}{start}1\t2"), runs: Vec::new() };
            let row = report::build_result_row(&submission, &LinkVerdict::NoLink, &locale);
            let table = report::build_report(&challenge, vec![row], &locale).table;
            assert!(table.starts_with(&format!("'{start}1 2\t")), "{table}");
        }
    }
}

#[test]
fn quoted_line_break_cannot_add_a_row() {
    let rows = parse_list("1,Eve,\"#run=EE\nAda,#run=FF\"");
    assert_eq!((rows.len(), rows[0].runs.len()), (1, 2));
}

#[test]
fn stray_quotes_that_pair_up_name_their_row() {
    for rows in [
        "Zoë\t\"\tLINK\nBen\t\"\tLINK",
        "Zoë,\"\nBen,\",LINK",
        "Zoë,LINK,\"\nBen,LINK,x\nCy,,\"",
        "\";LINK\n\";LINK",
        "Zoë,LINK,\"\n\",Ben,LINK",
        "Zoë\t\"late\t\nBen\t13\"\tLINK",
        "\"Max,LINK\nBen,LINK,13\"",
        "\"Max LINK\nBen LINK 13\"",
    ] {
        let list = format!("\n{rows}\nDee LINK").replace("LINK", &encode_fragment(b"a run"));
        assert_eq!(parse_submission_list(&list), Err(ListError::AmbiguousQuote(2)), "{rows}");
    }
    assert_rows("Zoë\t\"\tLINK\nBen\tx\tLINK", &[("Zoë, \"", true), ("Ben, x", true)]);
}

#[test]
fn stray_quote_that_is_closed_in_an_earlier_column_joins_no_rows() {
    let (header, ben, dee) = (("Name, Link, Note", false), ("Ben 13\"", true), ("Dee", true));
    for separator in [",", "\t"] {
        let list = |rows| format!("Name,Link,Note\n{rows}\nDee,LINK,").replace(',', separator);
        let rows = [header, ("Zoë, \"late", true), ben, dee];
        assert_rows(&list("Zoë,LINK,\"late\nBen 13\",LINK,"), &rows);
        let rows = [header, ("Zoë, \"late", false), ("Cy", false), ben, dee];
        assert_rows(&list("Zoë,\"late,\nCy,,\nBen 13\",,LINK"), &rows);
    }
}

#[test]
fn forged_row_stays_in_its_cell_or_is_named() {
    let rows = [("Name, Link", false), ("Eve, Ada", true)];
    assert_rows("\"Name\",\"Link\"\n\"Eve\",\"LINK\nAda,LINK\"", &rows);
    // A clipboard has raw quotes, so these may as well be two rows.
    let list = "Cy 13\"\t#run=AA\nEve\t\"#run=AA\nAda\t#run=AA\"";
    assert_eq!(parse_submission_list(list), Err(ListError::AmbiguousQuote(2)));
}

#[test]
fn text_that_is_a_table_in_both_readings_names_its_row() {
    for separator in [",", ";", "\t"] {
        let list = "Name,Link,Note\nZoë,#run=AA,\"late\nBen,#run=BB,13\"".replace(',', separator);
        assert_eq!(parse_submission_list(&list), Err(ListError::AmbiguousQuote(2)), "{list}");
    }
    let rows = [("Name, Link", false), ("Zoë, thanks, Zoë", true)];
    assert_rows("Name,Link\nZoë,\"LINK\nthanks, Zoë\"", &rows);
}

#[test]
fn first_heading_can_have_a_line_break() {
    for separator in [",", ";", "\t"] {
        let list = "\"Your\nname\",Link\nZoë,LINK".replace(',', separator);
        assert_rows(&list, &[("Your name, Link", false), ("Zoë", true)]);
    }
}

#[test]
fn one_column_can_have_answers_with_several_lines() {
    let rows = [("Hi, mine is", true), ("", false), ("13\"", true), ("thanks", true)];
    assert_rows("\"Hi,\nmine is LINK\"\n\n13\" LINK\n\"LINK\nthanks\"", &rows);
}

#[test]
fn files_with_different_separators_can_be_dropped_together() {
    let list = "Name,Link\nZoë,\"LINK\nlate\"\nName;Link;ID\nBen;\"LINK\nthanks\";1";
    let headers = [("Name, Link", false), ("Name, Link, ID", false)];
    assert_rows(list, &[headers[0], ("Zoë, late", true), headers[1], ("Ben, thanks, 1", true)]);
}

#[test]
fn tab_in_the_first_row_does_not_split_later_answers() {
    for first in ["Zoë,\"\tLINK\nlate\"", "Zoë\tLINK\tlate"] {
        let list = format!("{first}\nBen,\"LINK\nthanks\"");
        assert_rows(&list, &[("Zoë, late", true), ("Ben, thanks", true)]);
    }
}

#[test]
fn shortened_copy_of_a_link_is_no_second_link() {
    let short = &encode_fragment(b"a recorded run")[..20];
    assert_rows(&format!("Zoë,https://a.b/{short}... <LINK>"), &[("Zoë", true)]);
}

#[test]
fn assignments_own_link_is_no_submission() {
    let script = scenario::source::describe(CHALLENGE).link;
    let run = make_submission("", &record_student_run(CHALLENGE, &SOLUTION)).runs.remove(0);
    let report = report_of(&format!("Name,Solve {script}\nAda,Solve {script},{run}"));
    assert_eq!(report.summary, "1 of 1 reached the goal");
    assert!(report.rows[0].details.contains("no run"), "{report:?}");
    assert_eq!(report.rows[1].run, Some(run));
    assert_eq!(parse_submission_list(&script), Err(ListError::NoLinks));
}

#[test]
fn summary_doubts_the_challenge_if_no_link_counts() {
    let link = |file: &str| make_submission("", &record_student_run(file, &[])).runs.remove(0);
    let other = link(&CHALLENGE.replace("seed = 7", "seed = 8"));
    assert!(report_of(&format!("Name\n{other}\n#run=AA")).summary.contains("you assigned?"));
    let summary = report_of(&format!("{other}\n{}", link(CHALLENGE))).summary;
    assert_eq!(summary, "0 of 2 reached the goal");
}

#[test]
fn answers_with_several_lines_are_one_row() {
    for answer in ["\nLINK\n", "Hi,\nmine, at last, is LINK", "LINK\nLINK", "LINK\n\nThanks,\nBen"]
    {
        for row in ["Ben,\"ANSWER\"", "1,Ben,\"ANSWER\",late", "Ben\t\"ANSWER\"\tlate"] {
            let list = row.replace("ANSWER", answer).replace("LINK", &encode_fragment(b"a run"));
            assert_eq!(parse_list(&list).len(), 1, "{list}");
        }
    }
}

#[test]
fn semicolon_in_a_proofpoint_link_separates_no_cells() {
    let link = format!("https://f.example/v3/__https://a.b/{}__", encode_fragment(b"a run"));
    let link = link.replace('#', "*");
    let rows = parse_list(&format!("Zoë,{link};Iw!!AB!x-y$,late\nBen;{link};Iw!!AB$;1\n{link};Cy"));
    let names: Vec<_> = rows.iter().map(|row| &*row.name).collect();
    assert_eq!(names, ["Zoë, late", "Ben, 1", "Cy"]);
}

#[test]
fn list_has_limits() {
    let rows = |count| parse_submission_list(&"#run=AA\n".repeat(count)).map(|list| list.len());
    assert_eq!(rows(MAX_LIST_ROWS), Ok(MAX_LIST_ROWS));
    assert_eq!(rows(MAX_LIST_ROWS + 1), Err(ListError::TooManyRows));
    let links = |count| parse_submission_list(&"#run=AA|".repeat(count)).map(|list| list.len());
    assert_eq!(links(MAX_LIST_LINKS), Ok(1));
    assert_eq!(links(MAX_LIST_LINKS + 1), Err(ListError::TooManyLinks));
    assert_eq!(parse_submission_list(&" ".repeat(MAX_LIST_BYTES + 1)), Err(ListError::TooLarge));
    assert_eq!(parse_submission_list("Ada,-"), Err(ListError::NoLinks));
}

#[test]
fn new_assignment_replaces_an_earlier_file_unless_it_needs_it() {
    for (assignment, replaces) in [
        ("<raft-playground scenario=files/week5.toml>", false),
        ("allow=crash", false),
        ("", false),
        ("<raft-playground scenario=week6.toml>", true),
        ("<raft-playground stores=3>", true),
        ("<raft-playground goal=connected>", true),
        ("stores=3", true),
        ("https://a.b/?scenario=other/week5.toml", true),
        ("https://a.b/?scenario=second-vote", true),
    ] {
        let found = Assignment::parse(assignment).replaces_file("week5.toml");
        assert_eq!(found, replaces, "{assignment}");
    }
}
