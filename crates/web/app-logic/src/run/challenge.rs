//! The challenge that the cluster was prepared for, if any.

use protocol::{
    OtherRun,
    challenge::{ChallengeVerdict, Damage},
    link::encode_fragment,
    submissions::{File, Task},
};

use crate::run::{Session, queries::Purpose, url::url_param};

impl Session {
    /// Whether the user has a goal to reach.
    pub const fn is_challenge(&self) -> bool {
        self.setup.options.goal.is_some()
    }

    /// Whether the challenge is won and the present is shown, so that a share link is a valid
    /// submission.
    pub fn can_submit(&self) -> bool {
        self.startup.verdict.is_some_and(ChallengeVerdict::is_won) && self.is_present()
    }

    /// Whether a challenge on this cluster can continue from a recording.
    pub fn can_restore_moves(&self) -> bool {
        self.setup.is_scenario_live() && self.setup.is_simulated() && self.setup.lesson.is_none()
    }

    pub fn can_undo(&self) -> bool {
        let is_busy = !self.startup.is_ready || self.queries.is_pending(&Purpose::Undo);
        self.is_challenge() && self.can_restore_moves() && self.startup.moves > 0 && !is_busy
    }

    /// The damage with which the user has won, while the cluster is paused to show it.
    pub(crate) fn visible_damage(&self) -> Option<Damage> {
        match self.startup.verdict? {
            ChallengeVerdict::Won(damage) if self.is_present() && !self.is_running() => damage,
            _ => None,
        }
    }

    /// The challenge, as the submission checker needs it. Returns `None` unless it starts from a
    /// file or a recording, which are the only ways to give it a bug.
    pub(crate) fn challenge_task(&self) -> Option<Box<Task>> {
        let options = &self.setup.options;
        let at =
            options.at.map(|at| format!("{}.{:06}", at.get() / 1_000_000, at.get() % 1_000_000));
        let region = options.region.map(|region| region.get().to_string());
        let query = url_param("at", at.as_deref()) + &url_param("region", region.as_deref());
        let mut task = Task {
            embed: format!("?{query}"),
            file: None,
            goal: options.goal.clone()?,
            allow: options.allow_parameter().unwrap_or_default().replace('+', " "),
        };
        match &self.setup.run {
            Some(OtherRun::Recording(run)) if self.setup.continues_recording() => {
                task.embed += &encode_fragment(run);
            }
            _ => {
                let file = self.startup.file.as_ref()?;
                task.file = Some(File { name: file.name.clone(), bytes: file.text.clone().into() });
            }
        }
        Some(Box::new(task))
    }
}
