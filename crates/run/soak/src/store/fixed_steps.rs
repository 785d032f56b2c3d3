//! Converts a store run's faults to a fixed list of steps, and reruns such lists.

use types::{
    id::StoreId,
    time::{US_PER_MS, VirtualTime},
};

use super::{
    Reason, SoakRun,
    plan::{Plan, lost_disks},
};
use cluster::simulator::ScriptStep;
use faults::shrink::{Reproduction, Step, list_steps};

impl Plan {
    /// Returns a copy of this plan that uses the faults of `run`. Clients stop issuing operations
    /// after the last step of `run`.
    pub(crate) fn with_faults(&self, run: &Reproduction) -> Self {
        let mut plan = self.clone();
        let settings = &mut plan.config.cluster.settings;
        let is_smaller = run.stores < settings.stores;
        settings.seed = run.seed;
        settings.stores = run.stores;
        if is_smaller {
            settings.replicas = settings.replicas.min((run.stores - 1) / 2 * 2 + 1);
        }
        // If the cluster shrank or no stores were selected for healing, heal all stores that keep
        // their disks.
        if is_smaller || plan.core.is_empty() {
            plan.lost_disks =
                lost_disks(run.steps.iter().filter_map(|step| step.script_step.as_ref()));
            plan.core = (1..=run.stores).map(StoreId::new).collect();
            plan.core.retain(|store| !plan.lost_disks.contains(store));
        }
        plan.config.script.clear();
        let pauses = run.steps.iter().filter_map(|step| step.pause_us);
        plan.until = VirtualTime::new(pauses.sum());
        plan.clients.until = Some(plan.until);
        plan.config.cluster.workload = Some(plan.clients);
        plan.fixed_steps = Some(run.steps.clone());
        plan
    }

    /// Returns a one-line description of the cluster, clients and healed stores used for `run`.
    pub(crate) fn describe(&self, run: &Reproduction) -> String {
        let plan = self.with_faults(run);
        let settings = plan.config.cluster.settings;
        let clients = plan.clients;
        let core: Vec<String> = plan.core.iter().map(ToString::to_string).collect();
        format!(
            "{} stores (preset {}), clients: {} on {} keys for {} ms, healed: {}",
            settings.stores,
            settings.preset.name(),
            clients.clients,
            clients.keys,
            plan.until.get() / US_PER_MS,
            core.join(" ")
        )
    }
}

impl SoakRun {
    /// Returns the faults injected so far as a list of steps that ends with a pause. The pause ends
    /// when the healing phase began. If that phase has not begun, it ends one millisecond from now.
    pub(super) fn to_reproduction(&self) -> Reproduction {
        let is_healing = self.effective_faults.is_some();
        let end = if is_healing { self.plan.until } else { self.now() };
        let until = if is_healing { end } else { end.plus(US_PER_MS) };
        let (mut steps, last) = list_steps(&self.plan.config.script, &self.chosen_steps, end);
        steps.push(Step { pause_us: Some(until.since(last)), script_step: None });
        let settings = self.plan.config.cluster.settings;
        Reproduction { seed: settings.seed, stores: settings.stores, steps }
    }

    /// Runs a fixed list of steps instead of random ones.
    pub(super) fn run_steps(&mut self, steps: Vec<Step>) -> Result<(), Reason> {
        for Step { pause_us, script_step } in steps {
            if let Some(pause_us) = pause_us {
                self.advance_to(self.now().plus(pause_us))?;
            }
            match script_step {
                None => {}
                Some(ScriptStep::Act(action)) => {
                    self.operator.track_offline_stores(&action);
                    self.act(action);
                    self.check_invariants()?;
                }
                Some(ScriptStep::CrashAt { store, point }) => self.sim.crash_at(store, point),
            }
        }
        Ok(())
    }
}
