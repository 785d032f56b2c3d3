//! Links to a moment of a run.

pub(crate) mod update;

pub use self::update::{Picture, ShareMsg};
use crate::Model;

/// The state of the *Share* dialog.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Share {
    /// The part of the share URL that identifies the point in time, or `None` until the user
    /// requests a link.
    pub link: Option<String>,
    /// The text that the user most recently copied to the clipboard.
    pub copied: Option<String>,
}

/// The displayed moment, as a link or an embed refers to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SharedMoment {
    /// A run that is contained in this URL fragment.
    Recording(String),
    /// Unlike a recording, a scenario keeps its captions and continues past the moment.
    Scenario {
        id: String,
        /// The value of the `at` parameter, or `None` for the scenario's starting point.
        at: Option<String>,
        /// Whether the scenario is about the logs, so that an embed should show them.
        needs_logs: bool,
    },
}

impl SharedMoment {
    /// Returns `None` while the link is being computed.
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        match model.session.scenario_and_time().filter(|_| !model.session.can_submit()) {
            Some((id, at)) => Some(Self::Scenario {
                id: id.to_string(),
                at: at.map(|at| at.to_string()),
                needs_logs: model.session.is_log_scenario(),
            }),
            None => model.share.link.clone().map(Self::Recording),
        }
    }

    /// The link, given the URL of the page's directory.
    #[must_use]
    pub fn url(&self, base: &str) -> String {
        match self {
            Self::Recording(fragment) => format!("{base}{fragment}"),
            Self::Scenario { id, at: Some(at), .. } => format!("{base}?scenario={id}&at={at}"),
            Self::Scenario { id, at: None, .. } => format!("{base}?scenario={id}"),
        }
    }

    /// The HTML that embeds the moment in another page.
    #[must_use]
    pub fn embed_html(&self, base: &str) -> String {
        let attributes = match self {
            Self::Recording(_) => format!(r#"link="{}""#, self.url(base)),
            Self::Scenario { id, at, needs_logs } => {
                let start = at.as_ref().map_or("paused".to_owned(), |at| format!(r#"at="{at}""#));
                let show = if *needs_logs { r#" show="stage log""# } else { "" };
                format!(r#"scenario="{id}" {start}{show}"#)
            }
        };
        let script = format!(r#"<script src="{base}embed.js" defer></script>"#);
        format!("{script} <raft-playground {attributes}></raft-playground>")
    }
}
