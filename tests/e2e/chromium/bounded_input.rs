//! Tests that files from outside cannot take unlimited memory or time.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Hosting, Options, Page, by, run_parallel, wait_for_text};

/// Serves 200 MB as `huge.toml`, and counts the bytes that the page reads in `window.consumed`.
const COUNT_BYTES: &str = "
    window.consumed = 0;
    const pull = (controller) => {
        controller.enqueue(new Uint8Array(1e5).fill(35));
        window.consumed += 1e5;
        if (window.consumed >= 200e6) controller.close();
    };
    const realFetch = fetch;
    window.fetch = async (url, options) => String(url).endsWith('huge.toml')
        ? new Response(new ReadableStream({ pull })) : realFetch(url, options);
    for (const name of ['text', 'arrayBuffer']) {
        const read = Blob.prototype[name];
        Blob.prototype[name] = function () {
            window.consumed += this.size;
            return read.call(this);
        };
    }";

/// Drops a file of 200 MB with the name `arguments[0]`.
const DROP_HUGE_FILE: &str = "
    const dataTransfer = new DataTransfer();
    const megabyte = new Blob(['#'.repeat(1e6)]);
    dataTransfer.items.add(new File(Array(200).fill(megabyte), arguments[0]));
    dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));";

#[tokio::test]
async fn huge_files_are_rejected_before_they_are_read() -> Result<()> {
    run_parallel(|fixture| async move {
        let prelude = Some(COUNT_BYTES.to_owned());
        fixture.server.reconfigure(Hosting { prelude, ..Hosting::default() });
        let page = fixture.page("&scenario=huge.toml").await?;
        wait_for_text(&page, "notice", "at most 256 KB").await?;
        for (name, limit) in [("week5.toml", "at most 256 KB"), ("raft.wasm", "at most 100 MB")] {
            page.click(&by("notice-close")).await?;
            page.wait_until_hidden(&by("notice")).await?;
            page.eval::<Value>(DROP_HUGE_FILE, &[json!(name)]).await?;
            wait_for_text(&page, "notice", limit).await?;
            let consumed: u64 = page.eval("return window.consumed", &[]).await?;
            ensure!(consumed < 2_000_000, "the page read {consumed} bytes");
        }
        page.wait_for_leader().await.map(drop)
    })
    .await
}

#[tokio::test]
async fn long_script_can_be_canceled() -> Result<()> {
    run_parallel(|fixture| async move {
        let script = "before = ['run 1 s', 'run 3599 s']".to_owned();
        let pages = [("/long.toml".to_owned(), script.into_bytes())].into();
        fixture.server.reconfigure(Hosting { pages, ..Hosting::default() });
        let session = fixture.browser(&Options::default()).await?;
        // The conductor runs the script in an embed, and the replay worker in the full page.
        for query in ["embed=1", "disks=simulated"] {
            let url = fixture.server.url(&format!("/?hooks=1&speed=1&scenario=long.toml&{query}"));
            let page = Page::new(session.clone(), &url);
            page.open().await?;
            page.click(&by("job-cancel")).await?;
            page.wait_until_hidden(&by("job")).await?;
            if query == "embed=1" {
                wait_for_text(&page, "notice", "canceled").await?;
            }
            page.play().await?;
            page.wait_for_leader().await?;
            page.put("still", "works").await?;
        }
        Ok(())
    })
    .await
}
