//! Handles input in the form that sends client requests.

use frames::{action::ActionError, workload::WORKLOAD_PARAMETERS};

use crate::{
    features::{
        client::{ClientForm, CommandKind, Field},
        request::{Context, Request, Requests},
        side_panel::{SidePanelMsg, Tab},
    },
    run::queries::Purpose,
};

/// A user action in the client form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClientMsg {
    /// Shows the form, and moves the focus to it.
    Open,
    /// The form has received the focus.
    Focused,
    /// Sets the text of a form field.
    Edit(Field, String),
    /// Sends a request.
    Submit(CommandKind),
    /// Sets the workload parameter with this index in [`WORKLOAD_PARAMETERS`].
    EditWorkload(usize, String),
    /// The cluster has rejected the request.
    Rejected(ActionError),
    /// A store may have left the cluster.
    StoresChanged,
}

impl ClientForm {
    pub(crate) fn update(&mut self, msg: ClientMsg, context: &Context, requests: &mut Requests) {
        match msg {
            ClientMsg::Open => {
                self.wants_focus = true;
                requests.push(SidePanelMsg::Open(Tab::Data));
            }
            ClientMsg::Focused => self.wants_focus = false,
            ClientMsg::Edit(field, text) => {
                self.edit(field, text);
                self.error = None;
            }
            ClientMsg::EditWorkload(index, text) => {
                if let Some((parameter, value)) =
                    WORKLOAD_PARAMETERS.get(index).zip(text.parse().ok())
                {
                    *(parameter.place)(&mut self.workload) = value;
                }
            }
            ClientMsg::Submit(kind) if !self.supports(kind) => {}
            ClientMsg::Submit(kind) => {
                self.error = None;
                requests.close_overlay();
                requests.push(Request::Send(self.action(kind), Purpose::Submit));
            }
            ClientMsg::Rejected(error) => self.error = Some(error),
            ClientMsg::StoresChanged => {
                let cluster = context.session.cluster();
                self.via.take_if(|store| cluster.store(*store).is_none());
                self.replica.take_if(|(store, _)| cluster.store(*store).is_none());
            }
        }
    }
}
