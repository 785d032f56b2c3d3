//! The role, term, commit index and log of every server after an event.

use i18n::{Key, key, message};
use lab_protocol::report::{GroupTable, Role, ServerRow};
use ui::hooks::use_translation;
use yew::prelude::*;

use super::evidence::Values;

const COLUMNS: [Key; 5] = [
    key!("servers-server"),
    key!("servers-role"),
    key!("servers-term"),
    key!("servers-commit"),
    key!("servers-log"),
];

#[derive(Properties, PartialEq)]
pub(super) struct ServerTablesProps {
    /// The number of the event, from 1.
    pub(super) number: usize,
    pub(super) groups: Vec<GroupTable>,
}

#[component]
pub(super) fn ServerTables(props: &ServerTablesProps) -> Html {
    let t = use_translation();
    html! {
        <section class="lab-panel" data-testid="lab-servers">
            <h2 class="lab__subheading" aria-live="polite">
                { t.t(message!("servers-after", number = props.number)) }
            </h2>
            for group in &props.groups {
                <table class="servers">
                    if let Some(name) = &group.name {
                        <caption>{ t.format_arg(name) }</caption>
                    }
                    <thead>
                        <tr>
                            for column in COLUMNS {
                                <th scope="col">{ t.t(column) }</th>
                            }
                        </tr>
                    </thead>
                    <tbody>
                        for row in &group.servers {
                            <Row row={row.clone()} />
                        }
                    </tbody>
                </table>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    row: ServerRow,
}

#[component]
fn Row(RowProps { row }: &RowProps) -> Html {
    let t = use_translation();
    let unknown = t.t(key!("servers-unknown"));
    html! {
        <tr class={row.is_subject.then_some("servers__subject")}>
            <th scope="row">{ format!("S{}", row.server) }</th>
            <td class={(row.role == Role::Leader).then_some("servers__leader")}>
                { t.t(role_key(row.role)) }
            </td>
            if let Some(term) = row.term {
                <td>{ term }</td>
                <td>{ row.commit.map_or(unknown.clone(), |commit| commit.to_string()) }</td>
                <td>
                    if let Some(log) = &row.log {
                        <Values spans={vec![log.clone()]} />
                    } else {
                        { unknown }
                    }
                </td>
            } else {
                <td colspan="3" />
            }
        </tr>
    }
}

const fn role_key(role: Role) -> Key {
    match role {
        Role::Leader => key!("role-leader"),
        Role::Candidate => key!("role-candidate"),
        Role::Follower => key!("role-follower"),
        Role::Unknown => key!("servers-unknown"),
        Role::Starting => key!("role-starting"),
        Role::Down => key!("role-down"),
    }
}
