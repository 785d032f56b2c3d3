//! Checks the user's log files. The page starts a new worker for each log.

use js_sys::{Array, ArrayBuffer, Date, Reflect, Uint8Array};
use log_check::{Answer, LogCheck, Place};
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};
use web_sys::{Blob, File};

/// The port to the page. Requests arrive as plain arrays, because files cannot be serialized.
const PAGE_PORT: port::Server<(), Answer> = port::Server::NEW;

/// The log that is checked when the user asks for an example.
const EXAMPLE_LOG: &str = include_str!("../../../log-check/data/example.log");
/// Bytes read at a time.
const CHUNK_BYTES: f64 = 1_048_576.0;
/// Interval between progress updates, in wall-clock milliseconds.
const PROGRESS_INTERVAL_MS: f64 = 200.0;

#[wasm_bindgen]
extern "C" {
    /// Reads files synchronously. Available only in workers.
    type FileReaderSync;

    #[wasm_bindgen(constructor)]
    fn new() -> FileReaderSync;

    #[wasm_bindgen(method, catch, js_name = readAsArrayBuffer)]
    fn read(this: &FileReaderSync, blob: &Blob) -> Result<ArrayBuffer, JsValue>;
}

/// Checks each list of log files that the page sends. An empty list selects the example log.
pub(crate) fn run() {
    port::listen(|data| {
        let list = data.dyn_ref::<Array>();
        let list = list.ok_or_else(|| port::Error::Unreadable("not an array".to_owned()))?;
        let files = list.iter();
        let files = files.filter_map(|file| file.dyn_into::<Blob>().ok());
        match files.collect::<Vec<_>>().as_slice() {
            [] => check_files(&[example_file()?]),
            files => check_files(files),
        }
        Ok(())
    });
}

fn example_file() -> Result<Blob, port::Error> {
    let file = File::new_with_str_sequence(&Array::of1(&EXAMPLE_LOG.into()), "example.log");
    let file = file.map_err(|error| port::Error::Unreadable(format!("{error:?}")))?;
    Ok(file.into())
}

/// Reads all files and reports progress periodically.
fn check_files(logs: &[Blob]) {
    let mut check = LogCheck::new();
    let total: f64 = logs.iter().map(Blob::size).sum();
    let (mut done, mut last_report) = (0.0, Date::now());
    for log in logs {
        let mut at = 0.0;
        let mut is_open = check.start_file(&file_name(log));
        while is_open && at < log.size() {
            is_open = check.read(&read_range(log, at, at + CHUNK_BYTES));
            at += CHUNK_BYTES;
            if Date::now() - last_report > PROGRESS_INTERVAL_MS {
                let percent = (100.0 * (done + at) / total).min(99.0) as u8;
                send_report(percent, &check, logs);
                last_report = Date::now();
            }
        }
        done += log.size();
    }
    check.finish_file();
    send_report(100, &check, logs);
}

fn file_name(file: &Blob) -> String {
    let name = Reflect::get(file, &JsValue::from_str("name")).ok();
    name.and_then(|name| name.as_string()).unwrap_or_default()
}

/// Reads a byte range of a file. Returns an empty vector on error.
fn read_range(file: &Blob, from: f64, to: f64) -> Vec<u8> {
    let slice = file.slice_with_f64_and_f64(from, to.min(file.size()));
    let buffer = slice.and_then(|slice| FileReaderSync::new().read(&slice));
    buffer.map_or_else(|_| Vec::new(), |buffer| Uint8Array::new(&buffer).to_vec())
}

fn read_line(logs: &[Blob], place: Place) -> Vec<u8> {
    let from = place.at as f64;
    let log = logs.get(usize::from(place.file));
    log.map_or_else(Vec::new, |log| read_range(log, from, from + f64::from(place.length)))
}

fn send_report(percent: u8, check: &LogCheck, logs: &[Blob]) {
    let report = check.report(&mut |place| read_line(logs, place));
    PAGE_PORT.send(&Answer { percent, report });
}
