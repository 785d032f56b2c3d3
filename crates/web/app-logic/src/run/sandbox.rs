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
    home: Home,
}

/// The way back to the user's own cluster.
#[derive(Debug, Clone, PartialEq)]
enum Home {
    Parked(Box<Parked>),
    /// The cluster must be opened, from this URL if the tab has had one.
    Closed(Option<String>),
}

impl Default for Home {
    fn default() -> Self {
        Self::Closed(None)
    }
}

/// The user's own cluster, while a sandbox is displayed.
#[derive(Debug, Clone, PartialEq)]
struct Parked {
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
    pub(crate) fn home_or_self(&self) -> &Self {
        match &self.displayed {
            Displayed::Sandbox(Sandbox { home: Home::Parked(home), .. }) => &home.session,
            _ => self,
        }
    }

    /// Starts the sandbox that `setup` describes, in place of whatever is displayed.
    pub(crate) fn open_sandbox(&mut self, setup: Setup) {
        let mut sandbox = Self::new(setup);
        let home = if let Displayed::Sandbox(previous) = &mut self.displayed {
            self.effects.push(Effect::StopLessonWorker);
            std::mem::take(&mut previous.home)
        } else {
            self.park()
        };
        sandbox.displayed = Displayed::Sandbox(Sandbox { player: None, home });
        self.switch_to(sandbox);
        self.effects.push(Effect::StartWorker);
    }

    /// Pauses the user's cluster and sets it aside.
    fn park(&mut self) -> Home {
        let resumes = self.resumes_at_home();
        self.set_resumes(false);
        self.go_live();
        if self.phase != Phase::Open {
            return Home::Closed(Some(self.url()));
        }
        self.pause_cluster();
        self.effects.push(Effect::ParkWorker);
        let session = Self { effects: Vec::new(), changes: Vec::new(), ..self.clone() };
        Home::Parked(Box::new(Parked { session, resumes }))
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
                let home = std::mem::take(&mut sandbox.home);
                self.leave_sandbox(home);
            }
        }
    }

    /// Sets the URL of the user's cluster, in a page that was loaded with that of a sandbox.
    pub(crate) fn set_home_url(&mut self, url: Option<String>) {
        if let Displayed::Sandbox(sandbox) = &mut self.displayed {
            sandbox.home = Home::Closed(url);
        }
    }

    fn leave_sandbox(&mut self, home: Home) {
        self.effects.push(Effect::StopLessonWorker);
        let home = match home {
            Home::Parked(home) => home,
            Home::Closed(url) => {
                let url = url.unwrap_or_else(|| self.address.lesson_url(None));
                self.switch_to(Self::new(Setup::from_query(&url)));
                return self.effects.push(Effect::StartWorker);
            }
        };
        self.switch_to(home.session);
        self.effects.push(Effect::UnparkWorker);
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
