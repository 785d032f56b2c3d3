//! One store's log.

use std::rc::Rc;

use app_logic::features::logs::{Cell, Columns, Direction, EntryId, LogEntry, LogRow, Standing};
use i18n::{Key, key};
use ui::Icon;
use yew::prelude::*;

use crate::{features::term_class, hooks::use_translation};

#[derive(Debug, Properties, PartialEq)]
pub(super) struct RowProps {
    pub row: Rc<LogRow>,
    pub columns: Columns,
    pub shows_progress: bool,
    /// The table's tab stop, if it is in this row.
    pub tab_stop: Option<EntryId>,
    pub onmove: Callback<(EntryId, Direction)>,
    pub onopen: Callback<EntryId>,
}

#[component]
pub(super) fn Row(props: &RowProps) -> Html {
    let t = use_translation();
    let RowProps { row, columns, .. } = props;
    let cell = |index: u64| match row.cell(index) {
        Cell::Entry(entry) => {
            let id = EntryId { store: row.store, index };
            html! {
                <Entry {id} entry={entry.clone()} terms_only={columns.terms_only}
                    is_tab_stop={props.tab_stop == Some(id)} onmove={props.onmove.clone()}
                    onopen={props.onopen.clone()} />
            }
        }
        Cell::Omitted => html! {
            <span class="logs__cell logs__cell--omitted" title={t.t(key!("log-cell-omitted"))}>
                <span aria-hidden="true">{ "…" }</span>
                <span class="visually-hidden">{ t.t(key!("log-cell-omitted")) }</span>
            </span>
        },
        Cell::Empty => html! { <span class="logs__cell" /> },
    };
    let prefix_columns = row.prefix_columns(columns);
    let class =
        classes!("logs__row", (row.standing == Standing::Down).then_some("logs__row--down"));
    html! { <>
        <tr {class} data-testid="log-row" data-store={row.store.get().to_string()}
            data-commit={row.commit.to_string()}>
            <th scope="row" class="logs__store">
                { row.store.to_string() }
                if let Some((icon, label)) = standing_mark(row.standing) {
                    <Icon name={icon} />
                    <span class="visually-hidden">{ t.t(label) }</span>
                }
            </th>
            if let Some(note) = row.note(columns) {
                <td colspan={columns.count.to_string()}
                    class={checked_class(row.checked.is_some())}>
                    <span class="logs__cell logs__cell--note" data-testid="log-note">
                        { t.translate(&note) }
                    </span>
                </td>
            } else {
                if prefix_columns > 0 {
                    <td colspan={prefix_columns.to_string()} class={checked_class(
                        row.checked.is_some_and(|index| index <= row.compacted))}>
                        <LogPrefix row={row.clone()} />
                    </td>
                }
                for index in columns.indexes().filter(|index| *index > row.compacted) {
                    <td class={checked_class(row.checked == Some(index))}>{ cell(index) }</td>
                }
            }
            if props.shows_progress {
                <td class="logs__progress" data-testid="log-progress">
                    if let Some(progress) = row.progress {
                        { format!("{} / {}", progress.matched, progress.next) }
                    }
                </td>
            }
        </tr>
        if columns.indexes().any(|index| row.overwritten_label(index, columns).is_some()) {
            <OverwrittenRow row={row.clone()} columns={*columns} />
        }
    </> }
}

#[derive(Debug, Properties, PartialEq)]
struct OverwrittenRowProps {
    row: Rc<LogRow>,
    columns: Columns,
}

/// The entries that a store has lost, each below the entry that replaced it.
#[component]
fn OverwrittenRow(OverwrittenRowProps { row, columns }: &OverwrittenRowProps) -> Html {
    let t = use_translation();
    let cell = |index| {
        let label = row.overwritten_label(index, columns)?;
        Some(html! {
            <del class="logs__cell logs__cell--overwritten" data-testid="cell-overwritten">
                <span class="logs__command" title={t.format_arg(&label)}>
                    { command_parts(&t.format_arg(&label)) }
                </span>
            </del>
        })
    };
    html! {
        <tr>
            <th scope="row" class="logs__store logs__store--overwritten">
                <span class="visually-hidden">{ format!("{} ", row.store) }</span>
                { t.t(key!("log-overwritten")) }
            </th>
            for index in columns.indexes() {
                <td>{ cell(index) }</td>
            }
        </tr>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct LogPrefixProps {
    row: Rc<LogRow>,
}

/// The entries that the log no longer has. The stylesheet shows the text that fits.
#[component]
fn LogPrefix(LogPrefixProps { row }: &LogPrefixProps) -> Html {
    let t = use_translation();
    let text = row.prefix_text();
    let long = t.translate(&text.long);
    html! {
        <span class="logs__cell logs__cell--compacted" data-testid="log-before"
            data-last={row.compacted.to_string()} title={long.clone()}>
            <span class="visually-hidden">{ &long }</span>
            <span class="logs__prefix-long" aria-hidden="true">{ &long }</span>
            <span class="logs__prefix-short" aria-hidden="true">{ t.translate(&text.short) }</span>
        </span>
    }
}

/// A narrow cell leaves out the value, because part of one would be misread.
fn command_parts(label: &str) -> Html {
    let (key, value) = label.split_at(label.find('=').unwrap_or(0));
    html! { <><span class="logs__key">{ key }</span><span class="logs__value">{ value }</span></> }
}

/// Marks the cell that the selected message is checked against.
fn checked_class(is_checked: bool) -> Option<&'static str> {
    is_checked.then_some("logs__checked")
}

/// The icon beside a store's name, and the key of its text.
const fn standing_mark(standing: Standing) -> Option<(&'static str, Key)> {
    match standing {
        Standing::Leader => Some(("crown", key!("role-leader"))),
        Standing::Down => Some(("power", key!("log-store-down"))),
        Standing::Replica | Standing::NoReplica | Standing::Starting => None,
    }
}

#[derive(Debug, Properties, PartialEq)]
struct EntryProps {
    id: EntryId,
    entry: LogEntry,
    terms_only: bool,
    is_tab_stop: bool,
    onmove: Callback<(EntryId, Direction)>,
    onopen: Callback<EntryId>,
}

#[component]
fn Entry(props: &EntryProps) -> Html {
    let t = use_translation();
    let EntryProps { entry, .. } = props;
    let id = props.id;
    let onclick = props.onopen.reform(move |_: MouseEvent| id);
    let onkeydown = {
        let onmove = props.onmove.clone();
        move |event: KeyboardEvent| {
            if let Some(direction) = Direction::from_key(&event.key()) {
                event.prevent_default();
                event.stop_propagation();
                onmove.emit((id, direction));
            }
        }
    };
    let class = classes!(
        "logs__cell",
        term_class(entry.term),
        if entry.is_committed { "logs__cell--committed" } else { "logs__cell--uncommitted" },
        (!entry.is_durable).then_some("logs__cell--unsaved"),
        entry.is_conflicting.then_some("logs__cell--conflicting"),
        entry.is_highlighted.then_some("logs__cell--highlighted"),
    );
    let label = entry.label().filter(|_| !props.terms_only).map(|label| t.format_arg(&label));
    html! {
        <button type="button" {class} tabindex={if props.is_tab_stop { "0" } else { "-1" }}
            {onclick} {onkeydown}
            data-testid="cell" data-about="entry"
            data-store={id.store.get().to_string()} data-index={id.index.to_string()}
            data-term={entry.term.get().to_string()}
            data-committed={entry.is_committed.to_string()}>
            <span class="visually-hidden">{ t.translate(&entry.description()) }</span>
            <b aria-hidden="true">{ entry.term.get() }</b>
            if let Some(label) = label {
                <span class="logs__command" aria-hidden="true" title={label.clone()}>
                    { command_parts(&label) }
                </span>
            }
            if !entry.is_durable && !props.terms_only {
                <Icon name="memory" />
            }
        </button>
    }
}
