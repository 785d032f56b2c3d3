//! Clients for tests that choose each operation themselves and predict its result. They work like
//! the clients of a workload.

use serde::{Deserialize, Serialize};
use types::{
    action::{Action, Misuse, OperationId},
    codec,
    frame::OperationState,
    id::{ClientId, StoreId},
    store::{Command, RequestId},
};

use super::Conductor;
use crate::{client::Client, recording::ExternalInput};

/// A call of a test that drives clients. It is recorded, so that a replay can repeat it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientInput {
    /// [`Conductor::drive_via`].
    Drive {
        client: ClientId,
        command: Command,
        /// Absent if the client searches the leader.
        via: Option<StoreId>,
    },
    /// [`Conductor::allow_any_store`].
    AllowAnyStore {
        client: ClientId,
        operation: OperationId,
    },
    /// [`Conductor::set_client_loss`], in thousandths.
    Lose(u64),
}

/// Loss of requests and replies between clients and stores.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct ClientLoss {
    permille: u64,
    lost: u64,
}

impl Conductor {
    /// Loses `permille` thousandths of the clients' requests, and of the replies, from now on. The
    /// unreliable network of MIT 6.824 does the same. A hash of the request's id decides which
    /// ones.
    pub fn set_client_loss(&mut self, permille: u64) {
        self.record(ExternalInput::Client(ClientInput::Lose(permille)));
        let lost = self.lost_client_messages();
        self.client_loss = Some(ClientLoss { permille, lost });
    }

    /// How many requests and replies were lost.
    #[must_use]
    pub fn lost_client_messages(&self) -> u64 {
        self.client_loss.map_or(0, |loss| loss.lost)
    }

    /// Whether a request, or the reply to it, is lost.
    pub(super) fn loses(&mut self, request: RequestId, is_answer: bool) -> bool {
        let seed = self.settings.seed;
        let Some(loss) = &mut self.client_loss else {
            return false;
        };
        let drawn = codec::hash_of(&(seed, request, is_answer)) % 1_000;
        let is_lost = drawn < loss.permille;
        loss.lost += u64::from(is_lost);
        is_lost
    }

    /// Repeats a recorded call.
    ///
    /// # Errors
    ///
    /// [`Misuse`] if the command is invalid. A damaged recording may contain one.
    pub(crate) fn repeat(&mut self, input: ClientInput) -> Result<(), Misuse> {
        match input {
            ClientInput::Drive {
                client,
                command,
                via,
            } => {
                let asked = command.clone();
                self.check(&Action::Submit {
                    command: asked,
                    via,
                })?;
                self.drive_via(client, command, via);
            }
            ClientInput::AllowAnyStore { client, operation } => {
                self.allow_any_store(client, operation);
            }
            ClientInput::Lose(permille) => self.set_client_loss(permille),
        }
        Ok(())
    }

    /// Submits a command by the client `client`. The first command creates the client. Its
    /// operations are added to the history.
    pub fn drive(&mut self, client: ClientId, command: Command) -> OperationId {
        self.drive_via(client, command, None)
    }

    /// Like [`Conductor::drive`], but the client only asks the store `via`, if it is present.
    pub fn drive_via(
        &mut self,
        client: ClientId,
        command: Command,
        via: Option<StoreId>,
    ) -> OperationId {
        self.record(ExternalInput::Client(ClientInput::Drive {
            client,
            command: command.clone(),
            via,
        }));
        let region = self.region.clone();
        self.clients.entry(client).or_insert_with(|| {
            let mut client = Client::new(client, region, None);
            client.record();
            client
        });
        let operation = self.with_client(client, |client, ctx| client.submit(command, via, ctx));
        operation.expect("the client is there")
    }

    /// Lets the client send an operation to any store, not only to the store in `via`.
    pub fn allow_any_store(&mut self, client: ClientId, operation: OperationId) {
        let input = ClientInput::AllowAnyStore { client, operation };
        self.record(ExternalInput::Client(input));
        self.with_client(client, |client, _| client.allow_any_store(operation));
    }

    /// The state of an operation. Absent if the client has forgotten it.
    #[must_use]
    pub fn operation_state(
        &self,
        client: ClientId,
        operation: OperationId,
    ) -> Option<&OperationState> {
        self.clients.get(&client)?.operation_state(operation)
    }
}
