//! Receives builds from `raftkit.go -watch` by long polling.

use gloo_timers::future::TimeoutFuture;
use js_sys::JSON;
use lab::{KitLink, KitStatus};
use wasm_bindgen::JsCast;

use super::search::download;
use crate::{File, Kit};

/// Delay after a failed request, in milliseconds.
const RETRY_DELAY_MS: u32 = 1_000;
/// Delay between requests, in milliseconds. It limits the load if the server never waits.
const POLL_DELAY_MS: u32 = 50;

/// Calls `report` with each state of the kit, and with each program that differs from the last one.
/// Never returns.
pub(super) async fn follow(link: KitLink, report: impl Fn(Kit, Option<(File, Vec<u8>)>)) {
    report(Kit::Connecting, None);
    let mut version = 0;
    let mut program_id = None;
    loop {
        let Some((status, bytes)) = poll(&link, version, program_id.as_deref()).await else {
            version = 0;
            report(Kit::Disconnected, None);
            TimeoutFuture::new(RETRY_DELAY_MS).await;
            continue;
        };
        version = status.version;
        let program = status.program.zip(bytes).map(|(program, bytes)| {
            program_id = Some(program.id);
            (File { name: program.name, time: program.time }, bytes)
        });
        let kit = if status.is_building {
            Kit::Building
        } else {
            status.error.map_or(Kit::Ready, Kit::Failed)
        };
        report(kit, program);
        TimeoutFuture::new(POLL_DELAY_MS).await;
    }
}

/// Waits for the status after `version`, and also downloads its program unless that has `known_id`.
async fn poll(
    link: &KitLink,
    version: u64,
    known_id: Option<&str>,
) -> Option<(KitStatus, Option<Vec<u8>>)> {
    let status = KitStatus::read(&get(link, &link.status_url(version)).await?)?;
    let bytes = match &status.program {
        Some(new) if Some(&*new.id) != known_id => Some(get(link, &link.program_url()).await?),
        _ => None,
    };
    Some((status, bytes))
}

async fn get(link: &KitLink, url: &str) -> Option<Vec<u8>> {
    download(url, JSON::parse(&link.fetch_options()).ok()?.unchecked_ref()).await
}
