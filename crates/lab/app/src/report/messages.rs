//! The last messages between each pair of servers.

use i18n::{Key, format::format_seconds, key};
use lab_protocol::report::{MessageRow, Messages};
use ui::hooks::use_translation;
use yew::prelude::*;

use super::evidence::Values;
use crate::{controls::Paragraph, source::SourceExcerpt};

const COLUMNS: [Key; 4] = [
    key!("messages-servers"),
    key!("messages-type"),
    key!("messages-result"),
    key!("messages-last"),
];

#[derive(Properties, PartialEq)]
pub(super) struct MessageTableProps {
    pub(super) messages: Messages,
}

#[component]
pub(super) fn MessageTable(MessageTableProps { messages }: &MessageTableProps) -> Html {
    let t = use_translation();
    html! {
        <section class="lab__card report__messages" data-testid="lab-messages">
            <div class="lab-panel">
                <h2 class="lab__subheading">{ t.format_arg(&messages.heading) }</h2>
                <table class="messages">
                    <thead>
                        <tr>
                            for column in COLUMNS {
                                <th scope="col">{ t.t(column) }</th>
                            }
                        </tr>
                    </thead>
                    <tbody>
                        for row in &messages.rows {
                            <Row row={row.clone()} />
                        }
                    </tbody>
                </table>
            </div>
            <div class="messages__senders">
                for note in &messages.notes {
                    <Paragraph class="lab__remark" text={note.clone()} />
                }
                for quote in &messages.quotes {
                    <SourceExcerpt quote={quote.clone()} />
                }
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    row: MessageRow,
}

#[component]
fn Row(RowProps { row }: &RowProps) -> Html {
    let t = use_translation();
    html! {
        <tr class={row.is_earlier.then_some("muted")}>
            <th scope="row">
                { t.format_arg(&row.route) }
                if row.is_cut {
                    { " " }<span class="messages__detail">{ t.t(key!("messages-cut")) }</span>
                }
            </th>
            <td>
                { &row.call }{ " " }
                <code class="messages__detail">{ row.location.clone() }</code>
            </td>
            <td>
                <div class="evidence__values"><Values spans={row.fates.clone()} /></div>
                if !row.rejection.is_empty() {
                    <div class="evidence__values muted">
                        <Values spans={row.rejection.clone()} />
                    </div>
                }
            </td>
            <td><time>{ format_seconds(row.last_us) }</time></td>
        </tr>
    }
}
