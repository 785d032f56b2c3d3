//! User actions. An action is recorded and takes effect immediately, even while a round is open. A
//! rejected action has no effect.

use bytes::Bytes;
use types::{
    action::{
        Acted, Action, BATCH_BYTES_MAX, BATCH_CHANGES_MAX, Identity, KEY_BYTES_MAX, Misuse,
        STORES_MAX, VALUE_BYTES_MAX,
    },
    id::StoreId,
    settings::{Scope, SettingError, Settings, TABLE},
    store::{Change, Command, ReadMode},
    workload::Workload,
};

use super::{Conductor, UI_CLIENT};
use crate::{
    queue::{Event, whole_ms},
    recording::ExternalInput,
    saved::{STORE_ID_MAX, is_partition},
    slot::{Slot, SlotLife},
};

impl Conductor {
    /// Executes an action. Call [`Conductor::take_effects`] afterward.
    ///
    /// # Errors
    ///
    /// Returns [`Misuse`] if the action is not valid in the current state, which is left unchanged.
    pub fn act(&mut self, action: Action) -> Result<Acted, Misuse> {
        let settings = self.check(&action)?;
        if let Action::Crash { store } | Action::RemoveStore { store } = action {
            self.record_output(store);
        }
        self.record(ExternalInput::Act(action.clone()));
        match action {
            Action::Crash { store } => {
                self.cancel_pending_output(store);
                self.end_process(store, SlotLife::Crashed);
                self.close_if_complete();
            }
            Action::Start { store } => {
                let due = self.draw_disk_due();
                self.start_at(store, due);
            }
            Action::Partition { groups } => self.network.cut(groups),
            Action::Heal => {
                self.network.heal();
                self.deliver_unclogged();
            }
            Action::Set { .. } => {
                let before = std::mem::replace(&mut self.settings, settings);
                self.settings_changed(&before);
            }
            Action::Operator { request } => self.send_operator(request),
            Action::Block { ways } => self.network.block(ways),
            Action::Rule { store, name } => {
                let due = whole_ms(self.now);
                self.slot(store).rules = name;
                self.queue.push(due, Event::Rules { store });
            }
            Action::Link { from, to, plan } => self.set_link(from, to, plan),
            Action::Message {
                id,
                duplicate,
                action,
            } => self.handle_message((id, duplicate), action),
            Action::Admin { store, request } => self.send_admin(store, request),
            Action::Wipe { store, identity } => {
                return Ok(Acted::ReturnsAs(self.wipe(store, identity)));
            }
            Action::AddStore => return Ok(Acted::ReturnsAs(self.add_store())),
            Action::RemoveStore { store } => self.remove_store(store),
            Action::Workload(workload) => self.switch_workload(workload),
            Action::ForgetRoutes => {
                self.with_client(UI_CLIENT, |client, _| client.clear_routes());
            }
            Action::Submit { command, via } => {
                let operation =
                    self.with_client(UI_CLIENT, |client, ctx| client.submit(command, via, ctx));
                return Ok(Acted::Submitted(operation.expect("the page has a client")));
            }
            fault => self.inject_machine_fault(&fault),
        }
        Ok(Acted::Done)
    }

    /// Validates an action against the current state and returns the resulting settings.
    pub(super) fn check(&self, action: &Action) -> Result<Settings, Misuse> {
        match action {
            Action::Crash { store } => {
                let store = *store;
                if !self.existing(store)?.is_alive() {
                    return Err(Misuse::NotRunning { store });
                }
            }
            Action::Start { store } => {
                let store = *store;
                if self.existing(store)?.is_alive() {
                    return Err(Misuse::AlreadyRunning { store });
                }
            }
            Action::Pause { store } => {
                self.check_pausable(*store)?;
            }
            Action::Resume { store } => {
                let store = *store;
                if self.existing(store)?.pause.is_none() {
                    return Err(Misuse::NotPaused { store });
                }
            }
            Action::Drift { store, rate } => {
                self.existing(*store)?;
                if !rate.is_valid() {
                    return Err(Misuse::BadRate);
                }
            }
            Action::CorruptRow { store, .. } => self.check_down(*store)?,
            Action::Wipe { store, identity } => self.check_wipe(*store, *identity)?,
            Action::AddStore => self.check_add()?,
            Action::RemoveStore { store } => self.check_remove(*store)?,
            Action::Partition { groups } => {
                let is_cut = is_partition(groups, &self.servers());
                return is_cut.then_some(self.settings).ok_or(Misuse::BadGroups);
            }
            Action::Heal | Action::Workload(None) => {}
            Action::Workload(Some(workload)) => check_workload(*workload)?,
            Action::Operator { request } => self.check_operator(request)?,
            Action::ForgetRoutes => self.check_scheduler()?,
            Action::Block { ways } => {
                for &(from, to) in ways {
                    self.existing(from)?;
                    self.existing(to)?;
                }
            }
            Action::Link { from, to, plan } => self.check_link(*from, *to, plan.as_ref())?,
            Action::Message {
                id,
                duplicate,
                action,
            } => self.check_message((*id, *duplicate), *action)?,
            Action::Admin { store, request } => self.check_admin(*store, &request.command)?,
            Action::Submit { command, via } => {
                check_command(command)?;
                via.map_or(Ok(()), |store| self.existing(store).map(|_| ()))?;
            }
            Action::Set { name, value } => return self.changed_settings(name, *value),
            _ => action
                .store()
                .map_or(Ok(()), |store| self.existing(store).map(drop))?,
        }
        Ok(self.settings)
    }

    /// The scheduler's disk cannot be wiped, because it holds the only record of the allocated IDs.
    fn check_wipe(&self, store: StoreId, identity: Identity) -> Result<(), Misuse> {
        if store == StoreId::SCHEDULER {
            return Err(Misuse::NoSuchStore { store });
        }
        self.check_down(store)?;
        if identity == Identity::New && self.next_store.get() >= STORE_ID_MAX {
            return Err(Misuse::NoIdLeft);
        }
        Ok(())
    }

    fn check_add(&self) -> Result<(), Misuse> {
        let limit = STORES_MAX;
        if self.servers().len() as u64 >= limit {
            return Err(Misuse::TooManyStores { limit });
        }
        if self.next_store.get() >= STORE_ID_MAX {
            return Err(Misuse::NoIdLeft);
        }
        Ok(())
    }

    fn check_remove(&self, store: StoreId) -> Result<(), Misuse> {
        let servers = self.servers();
        if !servers.contains(&store) {
            return Err(Misuse::NoSuchStore { store });
        }
        if servers.len() == 1 {
            return Err(Misuse::LastStore { store });
        }
        Ok(())
    }

    /// Sends the new options to the stores or the scheduler, if they changed.
    fn settings_changed(&mut self, before: &Settings) {
        let now = self.settings;
        let for_stores = now.store_options() != before.store_options();
        let for_scheduler = now.scheduler_options() != before.scheduler_options();
        let due = whole_ms(self.now);
        let stores: Vec<StoreId> = self.slots.keys().copied().collect();
        for store in stores {
            let has_changed = if store == StoreId::SCHEDULER {
                for_scheduler
            } else {
                for_stores
            };
            if has_changed {
                self.queue.push(due, Event::Options { store });
            }
        }
        self.deliver_unclogged();
    }

    /// The IDs of all stores, excluding the scheduler.
    fn servers(&self) -> Vec<StoreId> {
        let stores = self.slots.keys().copied();
        stores.filter(|id| *id != StoreId::SCHEDULER).collect()
    }

    fn changed_settings(&self, name: &str, value: u64) -> Result<Settings, Misuse> {
        let (mut settings, name) = (self.settings, name.to_owned());
        let spec = TABLE.iter().find(|spec| spec.name == name);
        match spec.map(|spec| spec.scope) {
            None => return Err(SettingError::Unknown { name }.into()),
            Some(Scope::NewCluster) => return Err(Misuse::NotLive { name }),
            Some(Scope::Live) if is_under_lease(&settings, &name) => {
                return Err(Misuse::UnderLease { name });
            }
            Some(Scope::Live) => settings.set(&name, &value.to_string())?,
        }
        Ok(settings)
    }

    pub(super) fn check_scheduler(&self) -> Result<(), Misuse> {
        let scheduler = self.existing(StoreId::SCHEDULER);
        scheduler.map(drop).map_err(|_| Misuse::NoScheduler)
    }

    fn check_pausable(&self, store: StoreId) -> Result<(), Misuse> {
        let slot = self.existing(store)?;
        if slot.life != SlotLife::Up {
            return Err(Misuse::NotRunning { store });
        }
        if slot.pause.is_some() {
            return Err(Misuse::AlreadyPaused { store });
        }
        Ok(())
    }

    fn check_down(&self, store: StoreId) -> Result<(), Misuse> {
        if self.existing(store)?.is_alive() {
            return Err(Misuse::NotDown { store });
        }
        Ok(())
    }

    pub(super) fn existing(&self, store: StoreId) -> Result<&Slot, Misuse> {
        self.slots.get(&store).ok_or(Misuse::NoSuchStore { store })
    }
}

fn check_workload(workload: Workload) -> Result<(), Misuse> {
    let Some(parameter) = workload.invalid_parameter() else {
        return Ok(());
    };
    let (name, (min, max)) = (parameter.name.to_owned(), parameter.range());
    Err(Misuse::BadWorkload { name, min, max })
}

fn check_command(command: &Command) -> Result<(), Misuse> {
    let value_fits = |value: &Bytes| fits(value, VALUE_BYTES_MAX);
    if let Command::Scan { start, end, .. } = command {
        fits(start, KEY_BYTES_MAX)?;
        return fits(end, KEY_BYTES_MAX);
    }
    for (_, key) in command.keys() {
        if key.is_empty() {
            return Err(Misuse::EmptyKey);
        }
        fits(key, KEY_BYTES_MAX)?;
    }
    match command {
        Command::Put { value, .. } | Command::Append { value, .. } => value_fits(value),
        Command::CompareAndSet { expected, new, .. } => {
            expected.iter().chain([new]).try_for_each(value_fits)
        }
        Command::Batch { changes } => {
            let mut values = changes.iter().filter_map(|change| change.value.as_ref());
            values.try_for_each(value_fits)?;
            check_batch(changes)
        }
        Command::Delete { .. } | Command::Get { .. } | Command::Scan { .. } => Ok(()),
    }
}

pub(super) fn fits(text: &Bytes, limit: u64) -> Result<(), Misuse> {
    let bytes = text.len() as u64;
    if bytes > limit {
        return Err(Misuse::TooLong { bytes, limit });
    }
    Ok(())
}

fn check_batch(batch: &[Change]) -> Result<(), Misuse> {
    let (changes, limit) = (batch.len() as u64, BATCH_CHANGES_MAX);
    if !(1..=limit).contains(&changes) {
        return Err(Misuse::BadBatch { changes, limit });
    }
    let bytes = batch.iter().map(|change| change.bytes() as u64).sum();
    let limit = BATCH_BYTES_MAX;
    if bytes > limit {
        return Err(Misuse::BatchTooLong { bytes, limit });
    }
    Ok(())
}

/// Whether leases are in use and their duration depends on the setting `name`.
fn is_under_lease(settings: &Settings, name: &str) -> bool {
    let is_timing = ["tick_ms", "heartbeat_ticks", "election_ticks"].contains(&name);
    is_timing && settings.read_mode == ReadMode::Lease
}
