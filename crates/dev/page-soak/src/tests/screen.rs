//! What the page shows of a position, as the view structs that its components render.

use std::{fmt::Debug, rc::Rc};

use anyhow::{Result, ensure};
use app_logic::{
    Page,
    features::{
        caption::{Caption, Offer},
        data::DataView,
        logs::LogsView,
        map::{CellDetail, RegionGrid},
        stage::{Fate, Scene},
    },
};
use i18n::Arg;

#[derive(Debug)]
pub(super) struct Screen {
    pub(super) scene: Scene,
    pub(super) logs: LogsView,
    data: Option<DataView>,
    map: RegionGrid,
    pub(super) caption: Caption,
}

impl Screen {
    pub(super) fn new(page: &Page) -> Self {
        let frame = page.session.frame().expect("a cluster is open");
        let mut scene = Scene::new(page);
        // These only animate the way from the previous frame.
        let traffic = Rc::make_mut(&mut scene.traffic);
        traffic.flights.retain(|flight| flight.fate != Fate::Arrived);
        traffic.speed_permille = 0;
        // Only the present offers to repair the cluster.
        let mut caption = Caption::narrate(page);
        caption.offer.take_if(|offer| {
            matches!(offer, Offer::Restart(_) | Offer::Heal | Offer::StartOver { .. })
        });
        // Only the present pauses by itself.
        if caption.title.key == "caption-paused-title"
            && let Some((_, Arg::Message(title))) = caption.title.args.pop()
        {
            caption.title = title;
        }
        Self {
            scene,
            logs: LogsView::new(page),
            data: DataView::new(frame),
            map: RegionGrid::new(frame, CellDetail::Keys),
            caption,
        }
    }

    /// Fails with the first part that `page` shows differently.
    pub(super) fn check_shown_by(&self, page: &Page) -> Result<()> {
        let shown = Self::new(page);
        let (scene, expected) = (&shown.scene, &self.scene);
        check_equal("the time", &scene.traffic.now, &expected.traffic.now)?;
        check_equal("the region", &scene.traffic.region, &expected.traffic.region)?;
        check_equal("the stores", &scene.stores, &expected.stores)?;
        check_equal("the messages", &scene.traffic, &expected.traffic)?;
        check_equal("the stage", scene, expected)?;
        check_equal("the logs", &shown.logs, &self.logs)?;
        check_equal("the data", &shown.data, &self.data)?;
        check_equal("the map", &shown.map, &self.map)?;
        check_equal("the caption", &shown.caption, &self.caption)
    }
}

/// Reports only the lines around the first difference, because a view has thousands.
fn check_equal<T: Debug + PartialEq>(part: &str, shown: &T, expected: &T) -> Result<()> {
    let lines = |view: &T| -> Vec<String> {
        format!("{view:#?}").lines().map(|line| line.trim().to_owned()).collect()
    };
    let excerpt = |view: &T, other: &T| {
        let (own, other) = (lines(view), lines(other));
        let equal = own.iter().zip(&other).take_while(|(own, other)| own == other).count();
        own[equal.saturating_sub(15)..own.len().min(equal + 15)].join(" ")
    };
    ensure!(
        shown == expected,
        "difference in {part}:\n   shown: {}\nexpected: {}",
        excerpt(shown, expected),
        excerpt(expected, shown)
    );
    Ok(())
}
