//! Fills `corpus/` with valid inputs, so that the fuzzer starts from realistic data.

use std::{error::Error, fs, path::Path};

use mutants::RULE_REGISTRIES;
use scenario::{Changes, Run, BUILT_IN_FILES, Scenario};
use types::{codec, id::StoreId};

fn main() -> Result<(), Box<dyn Error>> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let write = |target: &str, name: &str, bytes: &[u8]| {
        let directory = root.join("corpus").join(target);
        fs::create_dir_all(&directory)?;
        fs::write(directory.join(name), bytes)
    };
    for (name, text) in BUILT_IN_FILES {
        write("scenario", name, text.as_bytes())?;
        let scenario = Scenario::read(name, text)?;
        let mut run = Run::new(scenario.settings(&Changes::new())?, RULE_REGISTRIES);
        for line in scenario.before.iter().chain(&scenario.sequel()) {
            run.execute(line)?;
        }
        for store in [StoreId::SCHEDULER, StoreId::new(1), StoreId::new(2)] {
            if let Some(disk) = run.sim_mut().disk(store) {
                let bytes = codec::encode(&(store, disk.image()));
                write("disk_rows", &format!("{name}-{store}"), &bytes)?;
            }
        }
        let recording = run.recording()?;
        write("recording", name, &recording.encode())?;
        write("share_link", name, &recording.encode_link())?;
    }
    for lesson in fs::read_dir(root.join("../../www/scenarios/lessons"))? {
        let lesson = lesson?;
        let name = lesson.file_name();
        write("scenario", &name.to_string_lossy(), &fs::read(lesson.path())?)?;
    }
    Ok(())
}
