//! Handles input in the form that sends client requests.

use frames::workload::WORKLOAD_PARAMETERS;

use crate::{
    features::client::{ClientForm, CommandKind, Field},
    model::intent::Intent,
    session::{Session, requests::Purpose},
};

/// A user action in the client form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClientMsg {
    /// Sets the text of a form field.
    Edit(Field, String),
    /// Sends a request.
    Submit(CommandKind),
    /// Sets the workload parameter with this index in [`WORKLOAD_PARAMETERS`].
    EditWorkload(usize, String),
}

impl ClientForm {
    pub(crate) fn update(&mut self, msg: ClientMsg, session: &mut Session) -> Vec<Intent> {
        match msg {
            ClientMsg::Edit(field, text) => {
                self.edit(field, text);
                self.error = None;
                Vec::new()
            }
            ClientMsg::EditWorkload(index, text) => {
                if let Some((parameter, value)) =
                    WORKLOAD_PARAMETERS.get(index).zip(text.parse().ok())
                {
                    *(parameter.place)(&mut self.workload) = value;
                }
                Vec::new()
            }
            ClientMsg::Submit(request) if !self.supports(request) => Vec::new(),
            ClientMsg::Submit(request) => {
                self.error = None;
                session.overlay = None;
                vec![Intent::Send(self.action(request), Purpose::Submit)]
            }
        }
    }
}
