//! Handles input in the form that sends client requests.

use types::workload::WORKLOAD_PARAMETERS;

use crate::{
    Effect, Model,
    features::client::{CommandKind, Field},
    session::requests::Purpose,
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

impl Model {
    pub(crate) fn update_client(&mut self, msg: ClientMsg) -> Vec<Effect> {
        match msg {
            ClientMsg::Edit(field, text) => {
                self.client.edit(field, text);
                self.client.error = None;
                Vec::new()
            }
            ClientMsg::EditWorkload(index, text) => {
                if let Some((parameter, value)) =
                    WORKLOAD_PARAMETERS.get(index).zip(text.parse().ok())
                {
                    *(parameter.place)(&mut self.client.workload) = value;
                }
                Vec::new()
            }
            ClientMsg::Submit(request) if !self.client.supports(request) => Vec::new(),
            ClientMsg::Submit(request) => {
                self.client.error = None;
                self.overlay = None;
                self.send_action(self.client.action(request), Purpose::Submit)
            }
        }
    }
}
