//! The client form, which lets the user read and write keys.

pub mod commands;
mod results;
pub mod situations;
pub(crate) mod update;
mod view;

use bytes::Bytes;
use frames::{
    action::{Action, ActionError},
    workload::Workload,
};
use i18n::{Key, key};
use types::{
    id::StoreId,
    replica_read::Consistency,
    store::{ColumnFamily, Command},
};

pub use self::{
    results::{OperationView, Outcome},
    update::ClientMsg,
    view::{Choice, choices, disabled_reason, workload_statistics},
};

/// A kind of command that the form can send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommandKind {
    Put,
    Get,
    Delete,
    Scan,
    Append,
    CompareAndSet,
}

/// The name of the command's kind. A replica read counts as a get or a scan.
#[must_use]
pub const fn command_name(command: &Command) -> &'static str {
    match command {
        Command::Put { .. } => "put",
        Command::Get { .. } | Command::ReplicaRead { scan: None, .. } => "get",
        Command::Delete { .. } => "delete",
        Command::Scan { .. } | Command::ReplicaRead { .. } => "scan",
        Command::Append { .. } => "append",
        Command::CompareAndSet { .. } => "compare-and-set",
        Command::Batch { .. } => "batch",
    }
}

/// The value of [`Field::Replica`] that selects `replica`, such as `stale-2`.
#[must_use]
pub fn replica_option(replica: Option<(StoreId, Consistency)>) -> String {
    let option = |(store, kind): (StoreId, Consistency)| format!("{}-{}", kind.name(), store.get());
    replica.map(option).unwrap_or_default()
}

fn parse_replica_option(text: &str) -> Option<(StoreId, Consistency)> {
    let (name, store) = text.split_once('-')?;
    let kind = Consistency::ALL.into_iter().find(|kind| kind.name() == name)?;
    Some((StoreId::new(store.parse().ok()?), kind))
}

/// A field of the form.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    /// The key, or the first key of a scan.
    Key,
    /// The value of a put, an append or a compare-and-set.
    Value,
    /// The value that a compare-and-set expects.
    Expected,
    /// The end of a scan.
    End,
    /// Maximum number of pairs returned by a scan.
    Limit,
    /// The column family.
    Family,
    /// The store to send the command to.
    Via,
    /// The replica that serves reads, and their consistency.
    Replica,
}

impl Field {
    /// The locale key of the field's name.
    #[must_use]
    pub const fn label(self) -> Key {
        match self {
            Self::Key => key!("client-key-hint"),
            Self::Value => key!("client-value-hint"),
            Self::Expected => key!("client-expected-hint"),
            Self::End => key!("client-end-hint"),
            Self::Limit => key!("client-limit-hint"),
            Self::Family => key!("client-family"),
            Self::Via => key!("client-via"),
            Self::Replica => key!("client-replica"),
        }
    }

    /// The command to send when the user presses Enter in this field. Only the value fields trigger
    /// a write.
    #[must_use]
    pub const fn command_on_enter(self) -> CommandKind {
        match self {
            Self::Key | Self::Family | Self::Via | Self::Replica => CommandKind::Get,
            Self::Value => CommandKind::Put,
            Self::Expected => CommandKind::CompareAndSet,
            Self::End | Self::Limit => CommandKind::Scan,
        }
    }
}

/// The current input of the client form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientForm {
    /// The key, or the first key of a scan.
    pub key: String,
    /// The value of a put, an append or a compare-and-set.
    pub value: String,
    /// The expected value of a compare-and-set. Empty means that the key must not exist.
    pub expected: String,
    /// The end key of a scan, or empty for an unbounded scan.
    pub end: String,
    /// Maximum number of pairs returned by a scan.
    pub limit: String,
    /// The column family of a put, get, delete or scan.
    pub cf: ColumnFamily,
    /// The store to send to. With `None`, the client finds the leader.
    pub via: Option<StoreId>,
    /// The replica that serves gets and scans. With `None`, they are sent like writes.
    pub replica: Option<(StoreId, Consistency)>,
    /// Why the last command was rejected.
    pub error: Option<ActionError>,
    /// Whether the form is to take the focus once it is rendered.
    pub wants_focus: bool,
    /// The values in the workload dialog.
    pub workload: Workload,
}

impl Default for ClientForm {
    fn default() -> Self {
        Self {
            key: String::new(),
            value: String::new(),
            expected: String::new(),
            end: String::new(),
            limit: "20".to_owned(),
            cf: ColumnFamily::Default,
            via: None,
            replica: None,
            error: None,
            wants_focus: false,
            workload: Workload::default(),
        }
    }
}

impl ClientForm {
    /// Whether `kind` supports the selected column family. Append and compare-and-set only support
    /// the default one.
    #[must_use]
    pub fn supports(&self, kind: CommandKind) -> bool {
        match kind {
            CommandKind::Append | CommandKind::CompareAndSet => self.cf == ColumnFamily::Default,
            CommandKind::Put | CommandKind::Get | CommandKind::Delete | CommandKind::Scan => true,
        }
    }

    /// Whether an option below *More* changes what *Put* or *Get* sends.
    #[must_use]
    pub fn has_options(&self) -> bool {
        self.cf != ColumnFamily::Default || self.via.is_some() || self.replica.is_some()
    }

    /// The value of a field, in the form that [`Self::edit`] accepts.
    #[must_use]
    pub fn text(&self, field: Field) -> String {
        match field {
            Field::Key => self.key.clone(),
            Field::Value => self.value.clone(),
            Field::Expected => self.expected.clone(),
            Field::End => self.end.clone(),
            Field::Limit => self.limit.clone(),
            Field::Family => self.cf.name().to_owned(),
            Field::Via => self.via.map(|store| store.get().to_string()).unwrap_or_default(),
            Field::Replica => replica_option(self.replica),
        }
    }

    /// Updates a field from user input.
    pub fn edit(&mut self, field: Field, text: String) {
        match field {
            Field::Key => self.key = text,
            Field::Value => self.value = text,
            Field::Expected => self.expected = text,
            Field::End => self.end = text,
            // The limit is a positive integer. Other characters are ignored.
            Field::Limit => {
                let digits = text.chars().filter(char::is_ascii_digit);
                self.limit = digits.skip_while(|digit| *digit == '0').take(6).collect();
            }
            Field::Family => {
                let mut all = ColumnFamily::ALL.into_iter();
                self.cf = all.find(|cf| cf.name() == text).unwrap_or_default();
            }
            Field::Via => self.via = text.parse().ok().map(StoreId::new),
            Field::Replica => self.replica = parse_replica_option(&text),
        }
    }

    /// The action that sends a command of this kind.
    #[must_use]
    pub fn action(&self, kind: CommandKind) -> Action {
        let bytes = |text: &str| Bytes::copy_from_slice(text.as_bytes());
        let cf = self.cf;
        let key = bytes(&self.key);
        let command = match kind {
            CommandKind::Put => Command::Put { cf, key, value: bytes(&self.value) },
            CommandKind::Get => Command::Get { cf, key },
            CommandKind::Delete => Command::Delete { cf, key },
            CommandKind::Scan => Command::Scan {
                cf,
                start: key,
                end: bytes(&self.end),
                limit: self.limit.trim().parse().unwrap_or(20),
            },
            CommandKind::Append => Command::Append { key, value: bytes(&self.value) },
            CommandKind::CompareAndSet => Command::CompareAndSet {
                key,
                expected: (!self.expected.is_empty()).then(|| bytes(&self.expected)),
                new: bytes(&self.value),
            },
        };
        let (command, via) = match self.replica.filter(|_| !command.is_write()) {
            Some((store, consistency)) => (command.with_consistency(consistency), Some(store)),
            None => (command, self.via),
        };
        Action::Submit { command, via }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn append_and_cas_require_default_column_family() {
        let mut draft = ClientForm::default();
        assert!(draft.supports(CommandKind::Append) && draft.supports(CommandKind::CompareAndSet));
        draft.edit(Field::Family, "lock".to_owned());
        assert!(
            !draft.supports(CommandKind::Append) && !draft.supports(CommandKind::CompareAndSet)
        );
        assert!(draft.supports(CommandKind::Put) && draft.supports(CommandKind::Scan));
    }

    #[test]
    fn replica_choice_applies_only_to_reads() {
        let mut draft = ClientForm::default();
        let store = StoreId::new(2);
        for consistency in Consistency::ALL {
            draft.edit(Field::Replica, replica_option(Some((store, consistency))));
            let target = |kind| match draft.action(kind) {
                Action::Submit { command, via } => (via, command.consistency()),
                other => panic!("{other:?}"),
            };
            assert_eq!(target(CommandKind::Get), (Some(store), Some(consistency)));
            assert_eq!(target(CommandKind::Scan), (Some(store), Some(consistency)));
            assert_eq!(target(CommandKind::Put), (None, None));
        }
        draft.edit(Field::Replica, replica_option(None));
        assert_eq!(draft.replica, None);
    }

    #[test]
    fn limit_is_a_positive_integer() {
        let mut draft = ClientForm::default();
        for (typed, kept) in [("abc", ""), ("-5", "5"), ("0", ""), ("100", "100")] {
            draft.edit(Field::Limit, typed.to_owned());
            assert_eq!(draft.limit, kept, "{typed}");
        }
    }

    #[test]
    fn enter_writes_only_from_value_fields() {
        let writes = |field: Field| {
            matches!(
                field.command_on_enter(),
                CommandKind::Put
                    | CommandKind::Append
                    | CommandKind::Delete
                    | CommandKind::CompareAndSet
            )
        };
        assert!(writes(Field::Value) && writes(Field::Expected));
        for field in [Field::Key, Field::End, Field::Limit, Field::Via] {
            assert!(!writes(field), "{field:?}");
        }
    }
}
