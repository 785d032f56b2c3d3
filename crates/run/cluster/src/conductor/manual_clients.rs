//! Test-driven clients. They behave like workload clients, but the test chooses each operation and
//! predicts its result.

use frames::{
    OperationState,
    action::{Action, ActionError},
};
use serde::{Deserialize, Serialize};
use types::{
    codec,
    id::{ClientId, OperationId, StoreId},
    store::{Command, RequestId},
};

use super::Conductor;
use crate::{client::Client, recording::ExternalInput};

/// A call with which a test controls a client. The call is recorded so that it can be replayed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientInput {
    /// A call to [`Conductor::submit_as_client_via`].
    Drive {
        client: ClientId,
        command: Command,
        /// The store to send to, or `None` to let the client find the leader.
        via: Option<StoreId>,
    },
    /// A call to [`Conductor::allow_any_store`].
    AllowAnyStore { client: ClientId, operation: OperationId },
    /// A call to [`Conductor::set_client_loss`], with the loss rate in thousandths.
    SetLoss(u64),
}

/// Loss of requests and replies between clients and stores.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct ClientLoss {
    permille: u64,
    lost: u64,
}

impl Conductor {
    /// Drops client requests and replies with a probability of `permille` / 1000, like the
    /// unreliable network in MIT 6.824. A hash of the request ID determines which are dropped.
    pub fn set_client_loss(&mut self, permille: u64) {
        self.record_input(ExternalInput::Client(ClientInput::SetLoss(permille)));
        let lost = self.lost_client_message_count();
        self.client_loss = Some(ClientLoss { permille, lost });
    }

    /// How many requests and replies were lost.
    #[must_use]
    pub fn lost_client_message_count(&self) -> u64 {
        self.client_loss.map_or(0, |loss| loss.lost)
    }

    /// Applies the simulated loss to a request or its reply. Returns `true`, and counts the loss,
    /// if the message is dropped.
    pub(super) fn try_drop_client_message(&mut self, request: RequestId, is_reply: bool) -> bool {
        let seed = self.settings.seed;
        let Some(loss) = &mut self.client_loss else {
            return false;
        };
        let drawn = codec::hash_of(&(seed, request, is_reply)) % 1_000;
        let is_lost = drawn < loss.permille;
        loss.lost += u64::from(is_lost);
        is_lost
    }

    /// Replays a recorded call.
    ///
    /// # Errors
    ///
    /// Returns [`ActionError`] if the command is invalid, which can happen in a corrupt recording.
    pub(crate) fn replay_client_input(&mut self, input: ClientInput) -> Result<(), ActionError> {
        match input {
            ClientInput::Drive { client, command, via } => {
                self.check_action(&Action::Submit { command: command.clone(), via })?;
                self.submit_as_client_via(client, command, via);
            }
            ClientInput::AllowAnyStore { client, operation } => {
                self.allow_any_store(client, operation);
            }
            ClientInput::SetLoss(permille) => self.set_client_loss(permille),
        }
        Ok(())
    }

    /// Submits a command as `client`, creating the client on first use. Its operations are recorded
    /// in the history.
    pub fn submit_as_client(&mut self, client: ClientId, command: Command) -> OperationId {
        self.submit_as_client_via(client, command, None)
    }

    /// Like [`Conductor::submit_as_client`], but sends only to the store `via` if one is given.
    pub fn submit_as_client_via(
        &mut self,
        client: ClientId,
        command: Command,
        via: Option<StoreId>,
    ) -> OperationId {
        self.record_input(ExternalInput::Client(ClientInput::Drive {
            client,
            command: command.clone(),
            via,
        }));
        let region = self.region.clone();
        self.clients.entry(client).or_insert_with(|| {
            let mut client = Client::new(client, region, None);
            client.enable_history();
            client
        });
        self.with_client(client, |client, ctx| client.submit(command, via, ctx))
            .expect("the client was just inserted")
    }

    /// Allows the operation to be sent to any store, even if it was submitted for a specific one.
    pub fn allow_any_store(&mut self, client: ClientId, operation: OperationId) {
        let input = ClientInput::AllowAnyStore { client, operation };
        self.record_input(ExternalInput::Client(input));
        self.with_client(client, |client, _| client.allow_any_store(operation));
    }

    /// Returns the state of an operation, or `None` if the client no longer tracks it.
    #[must_use]
    pub fn operation_state(
        &self,
        client: ClientId,
        operation: OperationId,
    ) -> Option<&OperationState> {
        self.clients.get(&client)?.operation_state(operation)
    }
}
