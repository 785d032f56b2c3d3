//! The caption above the stage: the most important thing that has just happened, result first.
//!
//! [`Caption::narrate`] derives it from the displayed frame and from the [`report::Report`] on the
//! user's latest action. Sentences in the present tense always describe the displayed frame.

mod leadership;
mod narrator;
mod region_event;
pub mod report;
pub mod result;
mod scenario;
#[cfg(test)]
mod tests;
pub(crate) mod update;
mod write;

use frames::WhyTopic;

pub use self::{scenario::has_authored_text, update::ReportMsg};
use crate::text::{Message, variants::store_message};

/// What the page says about the displayed frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    /// A complete sentence, like each of the details.
    pub title: Message,
    /// Further sentences, most important first, because only the first ones may fit.
    pub details: Vec<Message>,
    pub tone: Tone,
    /// The question that *Why?* answers.
    pub why: Option<WhyTopic>,
    pub offer: Option<Offer>,
    /// Whether the caption covers the user's latest action, which can then be replayed.
    pub has_report: bool,
}

/// How serious the news is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Tone {
    Neutral,
    /// A request failed, or a region cannot commit.
    Warning,
    /// An invariant was violated.
    Danger,
}

/// A way out of the described situation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Offer {
    /// Open the details of the violation, or continue despite it.
    Violation,
    /// Start an unsafe recovery.
    Recovery,
}

impl Caption {
    const fn new(title: Message) -> Self {
        Self {
            title,
            details: Vec::new(),
            tone: Tone::Neutral,
            why: None,
            offer: None,
            has_report: false,
        }
    }

    fn detail(self, sentence: Message) -> Self {
        self.details([sentence])
    }

    fn details(mut self, sentences: impl IntoIterator<Item = Message>) -> Self {
        self.details.extend(sentences);
        self
    }

    /// Makes `title` the title, and the old title the first detail.
    fn lead_with(mut self, title: Message) -> Self {
        self.details.insert(0, std::mem::replace(&mut self.title, title));
        self
    }

    fn warning(self) -> Self {
        Self { tone: Tone::Warning, ..self }
    }

    fn why(self, topic: WhyTopic) -> Self {
        Self { why: Some(topic), ..self }
    }
}

/// Follows the user's latest action, so that the caption can report its result.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Reporter {
    /// `None` before the first action, and after the user has closed the report.
    pub(crate) report: Option<report::Report>,
}
