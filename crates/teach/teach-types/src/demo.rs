//! Bug demos: the scenarios in `www/scenarios/bugs`, each named after the bug that it injects.

include!(concat!(env!("OUT_DIR"), "/bug_demos.rs"));
