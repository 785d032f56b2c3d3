//! Fetches, reads and saves files.

use app_logic::{Msg, features::playback::PlayerMsg, run::notices::PageNotice};
use js_sys::{Promise, Uint8Array};
use protocol::{
    OtherRun,
    lesson::TextError,
    scenario::MAX_FILE_BYTES,
    text_file::{self, NotText},
};
use ui::browser;
use wasm_bindgen::prelude::*;
use web_sys::{Blob, File, Response};

/// Maximum size of a file that the page opens, in megabytes. `www/embed.js` has the same limit.
pub const MAX_MEGABYTES: u32 = 100;
const MAX_BYTES: usize = MAX_MEGABYTES as usize * 1_000_000;
/// The limit for a recording that the user opens. Earlier builds repeated all disks in each
/// segment, and so wrote larger files.
const MAX_RECORDING_MEGABYTES: u32 = 500;

/// How much of a scenario is read: enough for the parser to reject it as too large, even if it is
/// in UTF-16.
const MAX_TEXT_BYTES: usize = 2 * MAX_FILE_BYTES + 4;

/// The bytes at the start of a recording file.
const RECORDING_MAGIC: &[u8] = b"RPrc";

#[wasm_bindgen]
extern "C" {
    /// Like `fetch`, but it retries, and an embed can also ask its host page (`www/boot.js`).
    #[wasm_bindgen(js_name = fetchFile)]
    fn fetch_file(url: &str, limit: usize) -> Promise;
}

/// Fetches a URL relative to the page, and stops once it has more than `limit` bytes. Returns
/// `None` if the response has an error status.
async fn fetch(url: &str, limit: usize) -> Result<Fetched, JsValue> {
    let url = browser::resolve_url(url)?;
    let response: Response = fetch_file(&url, limit).await?.unchecked_into();
    if !response.ok() {
        return Ok(Fetched::Refused(TextError::Status { url, status: response.status() }));
    }
    Ok(Fetched::File(response.blob()?.await?.unchecked_into()))
}

enum Fetched {
    File(Blob),
    Refused(TextError),
}

/// Fetches a text file. Returns `None` if there is no response that the page may read.
///
/// # Errors
///
/// Fails if the server responds with an error, or with something other than text.
pub async fn try_fetch_text(url: &str) -> Result<Option<String>, TextError> {
    match fetch(url, MAX_TEXT_BYTES).await {
        Ok(Fetched::File(file)) => read_scenario(&file)
            .await
            .transpose()
            .map_err(|error| TextError::NotText { url: url.to_owned(), error }),
        Ok(Fetched::Refused(error)) => Err(error),
        Err(_) => Ok(None),
    }
}

/// Fetches a text file relative to the page. Returns `None` on failure.
pub async fn fetch_text(url: &str) -> Option<String> {
    try_fetch_text(url).await.ok()?
}

/// Fetches a recording, possibly from another origin. Returns `None` if the URL has no recording.
///
/// # Errors
///
/// Returns the browser's error if the request fails.
pub async fn fetch_recording(url: &str) -> Result<Option<Vec<u8>>, port::Error> {
    let Fetched::File(file) = fetch(url, MAX_BYTES).await? else { return Ok(None) };
    if is_too_large(&file) || !is_recording(&file).await? {
        return Ok(None);
    }
    Ok(Some(read_bytes(&file).await?))
}

/// Whether `file` exceeds [`MAX_MEGABYTES`], and must not be read.
#[must_use]
pub fn is_too_large(file: &Blob) -> bool {
    file.size() > MAX_BYTES as f64
}

/// Reads a whole file.
///
/// # Errors
///
/// Returns the browser's error, for example if the file was deleted after the user chose it.
pub async fn read_bytes(file: &Blob) -> Result<Vec<u8>, JsValue> {
    let buffer = file.array_buffer().await?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

/// Returns `None` if the browser cannot read the file.
async fn read_scenario(file: &Blob) -> Option<Result<String, NotText>> {
    if file.size() > MAX_TEXT_BYTES as f64 {
        // The parser refuses this for its size, so it does not matter that a character may be cut.
        let start = file.slice_with_f64_and_f64(0.0, MAX_TEXT_BYTES as f64).ok()?;
        return start.text().await.ok()?.as_string().map(Ok);
    }
    Some(text_file::decode(&read_bytes(file).await.ok()?))
}

async fn is_recording(file: &Blob) -> Result<bool, JsValue> {
    let start = file.slice_with_f64_and_f64(0.0, RECORDING_MAGIC.len() as f64)?;
    Ok(read_bytes(&start).await? == RECORDING_MAGIC)
}

/// Returns the message that opens `file` as a recording or a scenario.
pub async fn open(file: File) -> Msg {
    if is_recording(&file).await.unwrap_or(false) {
        let max_mb = MAX_RECORDING_MEGABYTES;
        if file.size() > f64::from(max_mb) * 1e6 {
            return Msg::Notify(Box::new(PageNotice::FileTooLarge { max_mb }));
        }
        if let Ok(recording) = read_bytes(&file).await {
            return PlayerMsg::Open(OtherRun::Recording(recording)).into();
        }
    }
    if file.name().to_lowercase().ends_with(".toml")
        && let Some(scenario) = read_scenario(&file).await
    {
        return scenario.map_or_else(
            |error| Msg::Notify(Box::new(PageNotice::NotText { file: file.name(), error })),
            |text| PlayerMsg::OpenFile(text).into(),
        );
    }
    Msg::Notify(Box::new(refusal(&file)))
}

/// Reads a whole text file.
///
/// # Errors
///
/// Returns the notice that says why `file` has no text.
pub async fn read_text(file: &File) -> Result<String, Box<PageNotice>> {
    if !is_too_large(file)
        && let Ok(bytes) = read_bytes(file).await
    {
        return text_file::decode(&bytes)
            .map_err(|error| PageNotice::NotText { file: file.name(), error }.into());
    }
    Err(refusal(file).into())
}

fn refusal(file: &File) -> PageNotice {
    if is_too_large(file) {
        PageNotice::FileTooLarge { max_mb: MAX_MEGABYTES }
    } else {
        PageNotice::UnknownFile(file.name())
    }
}
