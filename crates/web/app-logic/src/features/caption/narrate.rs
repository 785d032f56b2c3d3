//! Chooses between the caption of the displayed frame and the texts that replace it.

use super::{Caption, Offer, Tone, scenario};
use crate::{
    Model,
    features::{checks::verdicts::invariant_key, steps},
    text::Message,
};

impl Caption {
    /// Describes a violation, the current step, or else the displayed frame.
    #[must_use]
    pub fn narrate(model: &Model) -> Self {
        let session = &model.session;
        let Some(frame) = session.frame.as_deref() else {
            return Self::new(Message::new("caption-starting"));
        };
        if let Some(violation) = session.pausing_violation()
            && !model.bugs.is_guessing(session)
        {
            let name = Message::new(invariant_key(violation.invariant));
            return Self {
                tone: Tone::Danger,
                offer: Some(Offer::Violation),
                ..Self::new(Message::new("banner-stopped").with("name", name))
                    .detail(Message::new("banner-stopped-more"))
            };
        }
        if let Some(step) = model.steps.shown_step(session) {
            return Self::new(steps::title(step)).details(steps::describe_step(step).note);
        }

        let mut caption = Self::of_frame(frame, session.is_running());
        let authored = scenario::authored_text(model);
        if !authored.is_empty() {
            caption.details = authored;
        }
        // Lessons and exercises crash majorities on purpose, and ask what happens next.
        if session.setup.lesson.is_some() || session.setup.embed || session.is_read_only() {
            caption.offer.take_if(|offer| matches!(offer, Offer::Restart(_) | Offer::Heal));
        }
        caption
    }
}
