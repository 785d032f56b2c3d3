//! What the reader of an embed, and the page around it, may do to the cluster.

use types::{
    action::Action,
    permission::{NONE, PERMISSIONS, Permission},
};

use super::{State, embed::Options};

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
        self.setup.options.allows(action.permission())
    }
}

#[cfg(test)]
mod tests {
    use protocol::lesson::FromLesson;
    use types::id::StoreId;

    use super::*;
    use crate::{
        commands::{
            self, DisabledReason,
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
                    Some(action.permission()),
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
        let page = include_str!("../../../../../docs/reference/embed-api.md");
        let form = include_str!("../../../../../www/examples/build.html");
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
