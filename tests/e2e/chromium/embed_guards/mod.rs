//! Tests of what the scripts around an embed refuse, escape and bound. The checks are in the
//! JavaScript files beside this one. They use stand-ins for the app, so they need no cluster.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Hosting, asset_dir, dist_dir, run_parallel};

use crate::downloads::visit;

const FILES: [(&str, &str); 6] = [
    ("/blank.html", "<!doctype html><title>Blank</title><body>"),
    ("/checks/support.js", include_str!("support.js")),
    ("/checks/boot.js", include_str!("boot.js")),
    ("/checks/element.js", include_str!("element.js")),
    ("/checks/frame.js", include_str!("frame.js")),
    ("/checks/snippets.js", include_str!("snippets.js")),
];

#[tokio::test]
async fn scripts_pass_their_checks() -> Result<()> {
    const RUN: &str = "return (await import('/checks/support.js')).run(a[0], a[1]);";
    run_parallel(|fixture| async move {
        let mut pages = Vec::from(FILES.map(|(path, text)| (path.to_owned(), text.into())));
        let snippets = std::fs::read(dist_dir().join("examples/snippets.js"))?;
        pages.push(("/a&copy/examples/snippets.js".to_owned(), snippets));
        let pages = pages.into_iter().collect();
        fixture.server.reconfigure(Hosting { pages, ..Hosting::default() });
        let page = visit(&fixture, &fixture.server.url("/blank.html")).await?;
        let assets = json!(format!("/{}", asset_dir(&dist_dir())?));
        let mut failures = Vec::new();
        for module in ["boot", "element", "frame", "snippets"] {
            let args = [json!(module), assets.clone()];
            failures.extend(page.eval_async::<Vec<String>>(RUN, &args).await?);
        }
        ensure!(failures.is_empty(), "{failures:#?}");
        Ok(())
    })
    .await
}

/// The embed accepts requests from its own window, so it would take its responses for requests.
#[tokio::test]
async fn embed_in_its_own_tab_posts_nothing() -> Result<()> {
    const PAUSE: &str = "
        const messages = [];
        addEventListener('message', ({ data }) => messages.push(data));
        postMessage('raft-playground/1 7 pause');
        while (JSON.parse(playground.frame()).pace.running) {
            await new Promise((resolve) => setTimeout(resolve, 20));
        }
        return messages;";
    run_parallel(|fixture| async move {
        let page = fixture.page("&embed=1&stores=3").await?;
        page.wait_for_leader().await?;
        let messages: Value = page.eval_async(PAUSE, &[]).await?;
        ensure!(messages == json!(["raft-playground/1 7 pause"]), "{messages}");
        Ok(())
    })
    .await
}
