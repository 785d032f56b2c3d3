//! `cargo xtask shots`: takes screenshots of the built page with the `shots` suite.

use anyhow::Result;
use clap::Args;

use crate::browsers::Browser;
use crate::steps::Steps;
use crate::tools::InstalledTools;
use crate::{exec, page, test};

/// Options of `shots`.
#[derive(Debug, Args)]
pub(crate) struct Shots {
    /// Use the existing build in `dist/`.
    #[arg(long)]
    no_build: bool,
    /// Also replace the screenshots of the README and the tour.
    #[arg(long)]
    readme: bool,
}

/// Builds the page and runs the suite in Chromium.
pub(crate) fn run(options: &Shots, steps: &mut Steps) -> Result<()> {
    let chromium = Browser::Chromium.prepare(&InstalledTools::default(), steps)?;
    if !options.no_build {
        page::build_release(steps)?;
    }
    page::Trunk::prepare(page::Profile::Quick, steps)?.build_test_hooks(steps)?;
    let dir = exec::report_dir("shots")?;
    let mut command = test::e2e_command(["--test", "shots"]);
    chromium.configure(&mut command);
    command.env("E2E_SHOTS", &dir);
    steps.run_command("shots", &mut command)?;
    if options.readme {
        let images = exec::root().join("docs/guide/images");
        for (shot, image) in
            [("partition", "screenshot"), ("snapshot", "snapshot"), ("split", "split")]
        {
            std::fs::copy(
                dir.join(format!("{shot}-1280-light.png")),
                images.join(format!("{image}.png")),
            )?;
        }
    }
    println!("the screenshots are in {}", dir.display());
    Ok(())
}
