//! Lessons, challenges and copies. Each is a cluster of its own, with its own conductor. The user's
//! cluster stays in memory meanwhile, paused, so that the user returns to it as they left it.

use protocol::Run;

use crate::{
    Effect,
    run::{Displayed, Phase, Player, Session, SessionChange, setup::Setup},
};

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Sandbox {
    /// The player on top of the sandbox's cluster.
    pub(super) player: Option<Player>,
    /// `None` if the page was loaded with the sandbox's URL.
    home: Option<Box<Home>>,
}

/// The user's own cluster, while a sandbox is displayed.
#[derive(Debug, Clone, PartialEq)]
struct Home {
    session: Session,
    resumes: bool,
}

/// Whether the URL with this query names a lesson, a challenge or a copy.
pub fn opens_sandbox(query: &str) -> bool {
    Session::new(Setup::from_query(query)).is_away()
}

impl Session {
    /// Whether there is a way back to the user's own cluster. An embed has only its one run.
    pub fn is_away(&self) -> bool {
        !self.setup.embed && !matches!(self.displayed, Displayed::Live)
    }

    /// The session of the user's own cluster if it is set aside, and otherwise this one.
    pub(super) fn home_or_self(&self) -> &Self {
        match &self.displayed {
            Displayed::Sandbox(Sandbox { home: Some(home), .. }) => &home.session,
            _ => self,
        }
    }

    /// Starts the sandbox that `url` describes, in place of whatever is displayed.
    pub(crate) fn open_sandbox(&mut self, url: String) {
        let mut sandbox = Self::new(Setup::from_query(&url));
        let home = if let Displayed::Sandbox(previous) = &mut self.displayed {
            self.effects.push(Effect::StopLessonWorker);
            previous.home.take()
        } else {
            self.park()
        };
        sandbox.displayed = Displayed::Sandbox(Sandbox { player: None, home });
        self.switch_to(sandbox);
        self.effects.extend([Effect::PushUrl(url), Effect::StartWorker]);
    }

    /// Pauses the user's cluster and sets it aside. Returns `None` if it is not open.
    fn park(&mut self) -> Option<Box<Home>> {
        let resumes = self.resumes_at_home();
        self.set_resumes(false);
        self.go_live();
        if self.phase != Phase::Open {
            return None;
        }
        self.pause_cluster();
        self.effects.push(Effect::ParkWorker(self.address.cluster.clone()));
        let session = Self { effects: Vec::new(), changes: Vec::new(), ..self.clone() };
        Some(Box::new(Home { session, resumes }))
    }

    /// Whether the cluster runs when the user returns to it.
    pub(crate) fn resumes_at_home(&self) -> bool {
        self.player().map_or(self.is_running(), |player| player.resumes)
    }

    /// Returns to the present of the user's own cluster.
    pub(crate) fn go_home(&mut self) {
        match &mut self.displayed {
            Displayed::Live | Displayed::Recorded(_) => self.go_live(),
            Displayed::Sandbox(sandbox) => {
                let home = sandbox.home.take();
                self.leave_sandbox(home);
            }
        }
    }

    /// Makes the way home open the user's cluster anew, because its worker is gone.
    pub(crate) fn forget_home(&mut self) {
        if let Displayed::Sandbox(sandbox) = &mut self.displayed {
            sandbox.home = None;
        }
    }

    fn leave_sandbox(&mut self, home: Option<Box<Home>>) {
        self.effects.push(Effect::StopLessonWorker);
        let Some(home) = home else {
            let url = self.address.lesson_url(None);
            self.switch_to(Self::new(Setup::from_query(&url)));
            self.effects.extend([Effect::PushUrl(url), Effect::StartWorker]);
            return;
        };
        self.switch_to(home.session);
        let url = self.address.url(&self.address.named, self.address.settings);
        self.effects.extend([Effect::PushUrl(url), Effect::UnparkWorker]);
        if home.resumes {
            self.run(Run::Play);
        }
    }

    fn switch_to(&mut self, mut other: Self) {
        other.effects = std::mem::take(&mut self.effects);
        // The user may have changed these since the other session was created.
        other.address.lang = self.address.lang;
        other.address.theme = self.address.theme;
        other.has_motion = self.has_motion;
        other.download_problem = self.download_problem.take();
        other.changes = std::mem::take(&mut self.changes);
        other.changes.extend([SessionChange::Cluster, SessionChange::Run]);
        *self = other;
    }
}
