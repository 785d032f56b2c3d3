//! What the reader of an embed, and the page around it, may do to the cluster.

use types::{
    action::Action,
    scheduler::OperatorRequest,
    store::{AdminCommand, AdminRequest},
};

use super::{State, embed::Options};
use crate::commands;

/// A group of actions that the parameter `allow` can name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// Crash stores, now or at a later moment.
    Crash,
    /// Restart stores.
    Restart,
    /// Pause stores, and resume them.
    Pause,
    /// Separate stores by partitions and blocked links, and heal the network.
    Partition,
    /// Read and write keys, also by a workload.
    Client,
    /// Start elections.
    Campaign,
    /// Transfer leadership.
    Transfer,
    /// Hold, drop, delay and copy messages, and change links.
    Messages,
    /// Split regions, move their replicas, and compact their logs.
    Regions,
    /// Fill, damage and wipe disks.
    Disks,
    /// Add and remove stores.
    Stores,
    /// Change settings and clocks.
    Settings,
    /// Inject bugs.
    Bugs,
}

/// All permissions by their names, which are words of scenarios where there is one.
pub const PERMISSIONS: [(&str, Permission); 13] = [
    ("crash", Permission::Crash),
    ("restart", Permission::Restart),
    ("pause", Permission::Pause),
    ("partition", Permission::Partition),
    ("client", Permission::Client),
    ("campaign", Permission::Campaign),
    ("transfer", Permission::Transfer),
    ("messages", Permission::Messages),
    ("regions", Permission::Regions),
    ("disks", Permission::Disks),
    ("stores", Permission::Stores),
    ("settings", Permission::Settings),
    ("bugs", Permission::Bugs),
];

/// The value of `allow` that permits no action.
pub const NONE: &str = "none";

impl Permission {
    /// The permission that an action needs.
    #[must_use]
    pub fn of(action: &Action) -> Self {
        match action {
            Action::Resume { .. } => Self::Pause,
            Action::Partition { .. } | Action::Block { .. } | Action::Heal => Self::Partition,
            Action::Submit { .. } | Action::ForgetRoutes | Action::Workload(_) => Self::Client,
            Action::CrashAt { .. } => Self::Crash,
            Action::Admin { request, .. } => Self::of_admin(request),
            Action::Operator { request } => match request {
                OperatorRequest::TransferLeader { .. } => Self::Transfer,
                _ => Self::Regions,
            },
            Action::Link { .. } | Action::Message { .. } => Self::Messages,
            Action::AddStore => Self::Stores,
            Action::Set { .. } | Action::Drift { .. } => Self::Settings,
            Action::Rule { .. } => Self::Bugs,
            _ => {
                let command = commands::of(action).and_then(|(command, _)| command.allowed_by);
                command.unwrap_or(Self::Disks)
            }
        }
    }

    const fn of_admin(request: &AdminRequest) -> Self {
        match request.command {
            AdminCommand::Campaign | AdminCommand::ForgetLeader => Self::Campaign,
            AdminCommand::TransferLeader { .. } => Self::Transfer,
            _ => Self::Regions,
        }
    }
}

impl Options {
    /// Whether the address permits this.
    #[must_use]
    pub fn allows(&self, permission: Permission) -> bool {
        let allowed = self.allowed.as_ref();
        allowed.is_none_or(|allowed| allowed.contains(&permission))
    }

    /// The value of the parameter `allow`; absent if everything is permitted.
    #[must_use]
    pub fn allow(&self) -> Option<String> {
        let allowed = self.allowed.as_ref()?;
        let names = PERMISSIONS.iter().filter(|(_, one)| allowed.contains(one));
        let names: Vec<&str> = names.map(|(name, _)| *name).collect();
        Some(match names.is_empty() {
            true => NONE.to_owned(),
            false => names.join("+"),
        })
    }
}

impl State {
    /// Whether the address permits an action.
    #[must_use]
    pub fn allows(&self, action: &Action) -> bool {
        self.setup.options.allows(Permission::of(action))
    }
}

#[cfg(test)]
mod tests {
    use protocol::lesson::FromLesson;
    use types::id::StoreId;

    use super::*;
    use crate::{
        commands::{
            DisabledReason,
            tests::{actions, acts, page},
        },
        state::{PageNotice, setup::Setup, tests::frame},
        update::{ClusterMsg, Effect, Event, Msg},
    };

    const STORE: StoreId = StoreId::new(1);

    fn limited(allowed: &[Permission]) -> State {
        let mut state = page(frame(1_000));
        state.setup.options.allowed = Some(allowed.to_vec());
        state
    }

    #[test]
    fn only_what_the_address_allows_is_done() {
        let mut state = limited(&[Permission::Crash]);
        let (crash, pause) = (
            Action::Crash { store: STORE },
            Action::Pause { store: STORE },
        );
        assert_eq!(acts(&mut state, Msg::Act(pause)), []);
        assert_eq!(
            state.notices.last().map(|one| &one.what),
            Some(&PageNotice::NotAllowed)
        );
        assert_eq!(acts(&mut state, Msg::Act(crash.clone())), [crash]);
        let start = Msg::Cluster(ClusterMsg::Start);
        state.forms.keeps_cluster = false;
        assert_eq!(state.update(Event::Msg(start), 0.0), []);
    }

    #[test]
    fn each_command_names_the_permission_that_its_actions_need() {
        let mut frame = frame(1_000);
        frame.scheduler = Some(types::frame::Life::Up);
        frame.stores[1].life = types::frame::Life::Crashed;
        let state = page(frame);
        let mut count = 0;
        for command in state.commands(&[STORE, StoreId::new(2)]) {
            // Dialogs come later.
            let Ok(msg) = state.confirmed(command) else {
                continue;
            };
            for action in acts(&mut state.clone(), msg) {
                assert_eq!(
                    command.allowed_by(),
                    Some(Permission::of(&action)),
                    "{command:?}"
                );
                count += 1;
            }
        }
        assert!(count > 10, "only {count} actions");
    }

    #[test]
    fn buttons_say_what_is_not_allowed() {
        let state = limited(&[Permission::Crash]);
        let refusal = Err(DisabledReason::NotAllowed);
        assert!(state.availability(commands::CRASH.on(STORE)).is_ok());
        assert_eq!(state.availability(commands::PAUSE.on(STORE)), refusal);
        for command in [&commands::PARTITION, &commands::SETTINGS] {
            assert_eq!(
                state.availability(command.command()),
                refusal,
                "{}",
                command.id
            );
        }
    }

    #[test]
    fn the_page_around_an_embed_may_do_no_more_than_its_reader() {
        let mut state = limited(&[Permission::Crash]);
        let mut ask = |action: Action| {
            let result = Ok(vec![action]);
            state.update(Event::Lesson(FromLesson::Line { ask: 7, result }), 0.0)
        };
        let refused = ask(Action::Pause { store: STORE });
        assert_eq!(refused, [Effect::TellRefusal(7, PageNotice::NotAllowed)]);
        let crash = Action::Crash { store: STORE };
        assert_eq!(actions(&ask(crash.clone())), [crash]);
    }

    #[test]
    fn every_permission_is_in_the_documentation_and_in_the_form_that_makes_embeds() {
        let page = include_str!("../../../../docs/embedding.md");
        let form = include_str!("../../../../www/examples/build.html");
        for (name, _) in PERMISSIONS {
            assert!(page.contains(&format!("`{name}`")), "{name}");
            assert!(
                form.contains(&format!("value=\"{name}\" checked")),
                "{name}"
            );
        }
    }

    #[test]
    fn an_address_names_what_is_allowed() {
        let read = |text: &str| Setup::from_pairs([("allow".to_owned(), text.to_owned())]);
        let setup = read("restart crash");
        assert_eq!(setup.options.allow().as_deref(), Some("crash+restart"));
        assert_eq!(read("none").options.allowed, Some(Vec::new()));
        assert_eq!(Setup::default().options.allow(), None);
        // A misspelt name starts nothing, so it never allows more.
        assert_eq!(read("crash restrat").errors.len(), 1);
    }
}
