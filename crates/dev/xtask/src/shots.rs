//! `cargo xtask shots`: takes screenshots of the built page with the `shots` suite.

use anyhow::Result;
use clap::Args;

use crate::browsers::Browser;
use crate::steps::Steps;
use crate::system_packages::{self, SystemPackage};
use crate::{exec, page, test};

const FFMPEG: SystemPackage = SystemPackage { programs: &["ffmpeg"], packages: &["ffmpeg"] };

/// Uses one palette for all frames and no dithering, so that each frame stores only what moved.
const GIF_FILTER: &str = "split[a][b];[a]palettegen[palette];[b][palette]paletteuse=dither=none";

/// The screenshots that the documentation shows, as `(screenshot, name in the guide)`.
const GUIDE_IMAGES: [(&str, &str); 8] = [
    ("partition-1280-light", "partition"),
    ("snapshot-1280-light", "snapshot"),
    ("split-1280-light", "split"),
    ("map-1280-light", "map"),
    ("course-page", "course-page"),
    ("challenge", "challenge"),
    ("lecture", "lecture"),
    ("submissions", "submissions"),
];

/// Options of `shots`.
#[derive(Debug, Args)]
pub(crate) struct Shots {
    /// Use the existing build in `dist/`.
    #[arg(long)]
    no_build: bool,
    /// Also replace the README's animation and the guides' screenshots. Requires ffmpeg.
    #[arg(long)]
    readme: bool,
}

/// Builds the page and runs the suite in Chromium.
pub(crate) fn run(options: &Shots, steps: &mut Steps) -> Result<()> {
    let chromium = Browser::Chromium.prepare(steps)?;
    if !options.no_build {
        page::build_release(steps)?;
    }
    page::Trunk::prepare(page::Profile::Quick, steps)?.build_test_hooks(steps)?;
    let dir = exec::report_dir("shots")?;
    let mut command = test::e2e_command(["--test", "shots"]);
    chromium.configure(&mut command);
    command.env("E2E_SHOTS", &dir);
    steps.run_command("Take the screenshots", &mut command)?;
    if options.readme {
        let images = exec::root().join("docs/guide/images");
        for (shot, image) in GUIDE_IMAGES {
            std::fs::copy(dir.join(format!("{shot}.png")), images.join(format!("{image}.png")))?;
        }
        system_packages::prepare([FFMPEG], steps)?;
        let mut ffmpeg = exec::command("ffmpeg");
        ffmpeg.args(["-y", "-framerate", "8", "-i"]).arg(dir.join("frame-%03d.png"));
        ffmpeg.args(["-filter_complex", GIF_FILTER]).arg(images.join("animation.gif"));
        steps.run_command("Encode the animation", &mut ffmpeg)?;
    }
    println!("the screenshots are in {}", dir.display());
    Ok(())
}
