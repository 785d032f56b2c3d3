//! An in-page client that writes continuously and records the acknowledged keys.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use frames::Frame;
use serde_json::{Value, json};
use tests::harness::{Page, TIMEOUT, until};
use types::store::{Command, CommandResult};

/// Number of concurrent writes.
const MAX_IN_FLIGHT: u32 = 8;
/// Maximum pairs returned per scan.
const SCAN_LIMIT: u32 = 200;

/// Script that writes unique keys, `a[0]` at a time.
const WRITE_LOOP: &str = r"
    const writer = window.e2eWriter = { pending: {}, count: 0, error: null, sent: 0 };
    writer.acknowledged = [];
    const bytes = (text) => Array.from(new TextEncoder().encode(text));
    const settle = () => {
        const { operations } = JSON.parse(window.playground.frame());
        // If an operation is no longer listed, its outcome is unknown.
        for (const id of Object.keys(writer.pending).map(Number)) {
            if (operations.length > 0 && id < operations[0].id) {
                delete writer.pending[id];
                writer.count -= 1;
            }
        }
        for (const operation of operations) {
            const key = writer.pending[operation.id];
            if (key === undefined || operation.state === 'Open') continue;
            delete writer.pending[operation.id];
            writer.count -= 1;
            if (operation.state.Done) writer.acknowledged.push(key);
        }
    };
    const submit = async () => {
        const key = 'w' + String(writer.sent).padStart(6, '0');
        writer.sent += 1;
        const command = { Put: { key: bytes(key), value: bytes('v-' + key) } };
        const text = JSON.stringify({ Submit: { command, via: null } });
        const outcome = JSON.parse(await window.playground.act(text));
        if (outcome.Err) throw new Error(JSON.stringify(outcome.Err));
        writer.pending[outcome.Ok.Submitted] = key;
        writer.count += 1;
    };
    (async () => {
        for (;;) {
            settle();
            while (writer.count < a[0]) await submit();
            // Each poll serializes a whole frame, so polling faster would starve the stores.
            await new Promise((resolve) => setTimeout(resolve, 50));
        }
    })().catch((error) => { writer.error = String(error); });
";

/// A handle to the client that runs in the page.
pub(crate) struct Writer<'p> {
    page: &'p Page,
}

impl<'p> Writer<'p> {
    /// Starts the client.
    pub(crate) async fn start(page: &'p Page) -> Result<Self> {
        let _: Value = page.eval_async(WRITE_LOOP, &[json!(MAX_IN_FLIGHT)]).await?;
        Ok(Self { page })
    }

    /// How many writes have been acknowledged so far.
    pub(crate) async fn acknowledged_count(&self) -> Result<usize> {
        let error: Option<String> = self.page.eval("return window.e2eWriter.error", &[]).await?;
        ensure!(error.is_none(), "the client failed: {error:?}");
        self.page.eval("return window.e2eWriter.acknowledged.length", &[]).await
    }

    /// Waits until `more` additional writes have been acknowledged.
    pub(crate) async fn wait_for_writes(&self, more: usize) -> Result<()> {
        let before = self.acknowledged_count().await?;
        until(format!("{more} more writes are acknowledged"), TIMEOUT, || async {
            Ok((self.acknowledged_count().await? >= before + more).then_some(()))
        })
        .await
    }

    /// Kills the browser while the client is writing. Returns the acknowledged keys and the last
    /// frame.
    pub(crate) async fn kill_browser(self) -> Result<(Vec<String>, Frame)> {
        // Use one script and parse the frame later, so that the stores have as little time as
        // possible to persist a write that they acknowledged too early.
        let script = "return [window.e2eWriter.acknowledged, window.playground.frame()]";
        let (keys, frame): (Vec<String>, String) = self.page.eval(script, &[]).await?;
        self.page.session.kill_browser().await?;
        Ok((keys, serde_json::from_str(&frame)?))
    }
}

/// All keys and values of the cluster, read by scans through the log.
pub(crate) async fn scan_all(page: &Page) -> Result<BTreeMap<String, String>> {
    let mut entries = BTreeMap::new();
    let mut start = String::new();
    loop {
        let scan = Command::scan(start.clone(), "", SCAN_LIMIT);
        let CommandResult::Scan { pairs } = page.execute(scan).await? else {
            anyhow::bail!("unexpected response to a scan");
        };
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        entries.extend(pairs.iter().map(|(key, value)| (text(key), text(value))));
        match pairs.last() {
            Some((last, _)) if pairs.len() >= SCAN_LIMIT as usize => {
                start = text(last) + "\0";
            }
            _ => return Ok(entries),
        }
    }
}
