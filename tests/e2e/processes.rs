//! Tests which processes the harness kills with a browser.

use tests::harness::{Lineage, find_descendants};

#[test]
fn orphan_of_reused_process_id_is_no_descendant() {
    let process = |parent, started_s| Lineage { parent: Some(parent), started_s };
    let (driver, browser, renderer) = (10, 20, 30);
    let processes = [
        (driver, process(1, 100)),
        (browser, process(driver, 100)),
        (renderer, process(browser, 105)),
        // An editor whose dead parent had the driver's ID, and its shell.
        (40, process(driver, 50)),
        (41, process(40, 200)),
        // This one started after the driver, but before the renderer got its parent's ID.
        (50, process(renderer, 102)),
    ];
    assert_eq!(find_descendants(driver, processes.into()), [browser, renderer]);
    // Nothing shows whether the orphans of a dead process are its own.
    assert!(find_descendants(1, processes.into()).is_empty());
}
