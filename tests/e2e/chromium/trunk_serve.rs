//! Tests of the development server.

use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::time::Duration;

use anyhow::{Context, Result};
use tests::harness::{Options, Page, TIMEOUT, repo_root, run_exclusive, until};

/// Timeout for Trunk's build. It is long because Trunk may have to link the binaries first.
const BUILD_TIMEOUT: Duration = Duration::from_secs(600);

#[tokio::test]
#[ignore = "slow: builds the page twice"]
async fn trunk_serve_reloads_the_page_after_a_change() -> Result<()> {
    run_exclusive(|fixture| async move {
        let (watched, dist) = (tempfile::tempdir()?, tempfile::tempdir()?);
        let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let program = std::env::var_os("E2E_TRUNK").context("E2E_TRUNK is not set")?;
        let mut trunk = tokio::process::Command::new(program);
        // With an empty cache and no GitHub, Trunk depends on the hook for `wasm-bindgen`.
        let cache = tempfile::tempdir()?;
        trunk.current_dir(repo_root()).env("XDG_CACHE_HOME", cache.path());
        trunk.env_remove("NO_COLOR").kill_on_drop(true);
        trunk.args(["serve", "--skip-version-check", "--log", "error"]);
        trunk.args(["--port", &address.port().to_string()]);
        trunk.arg("--watch").arg(watched.path());
        let _trunk = trunk.arg("--dist").arg(dist.path()).spawn()?;
        until("Trunk is listening", BUILD_TIMEOUT, async || Ok(TcpStream::connect(address).ok()))
            .await?;

        let page = Page::new(fixture.browser(&Options::default()).await?, "");
        page.session.driver.goto(format!("http://{address}/")).await?;
        let is_running = "return !window.isOld && document.querySelector('.store') !== null";
        let running = async || {
            // Ignore errors, because scripts fail while the page is navigating.
            let result = page.eval::<bool>(is_running, &[]).await;
            Ok(result.unwrap_or(false).then_some(()))
        };
        until("the stores are drawn", TIMEOUT, running).await?;
        page.eval::<bool>("return window.isOld = true", &[]).await?;
        std::fs::write(watched.path().join("view.rs"), "changed")?;
        until("the page reloads", BUILD_TIMEOUT, running).await
    })
    .await
}
