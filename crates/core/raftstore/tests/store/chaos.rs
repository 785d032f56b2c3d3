//! Randomized fault tests: no acknowledged write is lost, and every disk stays consistent.

use proptest::prelude::*;
use raftstore::audit::{self, Acknowledged};
use types::{
    id::StoreId,
    store::{ColumnFamily, CommandResult},
};

use harness::store::{TestEnv, get, put, to_bytes};

#[derive(Debug, Clone)]
enum Step {
    Put(u64),
    Get(u64),
    Crash { store: u64, keep_write: bool },
    Start(u64),
    Isolate(u64),
    Heal,
    Stall(u64),
    Unstall,
    Run(u64),
}

fn steps_strategy() -> impl Strategy<Value = Vec<Step>> {
    let store = 1_u64..4;
    let step = prop_oneof![
        6 => store.clone().prop_map(Step::Put),
        1 => store.clone().prop_map(Step::Get),
        1 => (store.clone(), any::<bool>())
            .prop_map(|(store, keep_write)| Step::Crash { store, keep_write }),
        2 => store.clone().prop_map(Step::Start),
        1 => store.clone().prop_map(Step::Isolate),
        1 => Just(Step::Heal),
        1 => store.prop_map(Step::Stall),
        1 => Just(Step::Unstall),
        5 => (1_u64..1_500).prop_map(Step::Run),
    ];
    prop::collection::vec(step, 10..80)
}

/// Submits a command to the leader without waiting for the reply. If there is no leader or `n` is
/// 1, the command goes to store `n` instead.
fn submit_command(
    env: &mut TestEnv,
    n: u64,
    is_put: bool,
    sent: &mut Vec<types::store::RequestId>,
) {
    let to = env.leader().filter(|_| n != 1).unwrap_or(n);
    if env.node(to).store.is_none() {
        return;
    }
    // Use the number of requests sent so far as a unique key and value.
    let name = format!("{}", sent.len());
    let command = if is_put { put(&name, &name) } else { get("0") };
    sent.push(env.submit(to, command));
}

fn apply_step(env: &mut TestEnv, step: &Step, sent: &mut Vec<types::store::RequestId>) {
    match *step {
        Step::Put(n) => submit_command(env, n, true, sent),
        Step::Get(n) => submit_command(env, n, false, sent),
        Step::Crash { store, keep_write } => env.crash(store, keep_write),
        Step::Start(n) if env.node(n).store.is_none() => env.start(n),
        Step::Start(_) => {}
        Step::Isolate(n) => {
            env.isolated.insert(StoreId::new(n));
        }
        Step::Heal => env.isolated.clear(),
        Step::Stall(n) => env.node(n).disk_stalls = true,
        Step::Unstall => env.nodes.iter_mut().for_each(|node| node.disk_stalls = false),
        Step::Run(ms) => env.run_ms(ms),
    }
}

fn proptest_settings() -> ProptestConfig {
    ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(150) }
}

proptest! {
    #![proptest_config(proptest_settings())]

    #[test]
    fn random_faults_preserve_acknowledged_writes(steps in steps_strategy()) {
        let mut env = TestEnv::new(3);
        let mut sent = Vec::new();
        for next in &steps {
            apply_step(&mut env, next, &mut sent);
            prop_assert_eq!(audit::check(&env.disk_images()).findings, vec![]);
        }
        let acknowledged: Vec<Acknowledged> = sent
            .iter()
            .enumerate()
            .filter(|(_, id)| {
                env.replies_to(**id).iter().any(|r| r.result == Ok(CommandResult::Put))
            })
            .map(|(at, _)| Acknowledged {
                cf: ColumnFamily::Default,
                key: to_bytes(&at.to_string()),
                value: Some(to_bytes(&at.to_string())),
            })
            .collect();
        let report = audit::check_acknowledged(&env.disk_images(), &acknowledged);
        prop_assert_eq!(report.findings, vec![]);
        for next in [Step::Unstall, Step::Heal, Step::Start(1), Step::Start(2), Step::Start(3)] {
            apply_step(&mut env, &next, &mut sent);
        }
        env.run_ms(3_000);
        let leader = env.wait_for_leader();
        env.call(leader, put("end", "1"));
        env.run_ms(2_000);
        let report = audit::check_acknowledged(&env.disk_images(), &acknowledged);
        prop_assert_eq!(report.findings, vec![]);
        let views = [1, 2, 3].map(|n| env.node(n).view());
        prop_assert_eq!(&views[0].data, &views[1].data);
        prop_assert_eq!(&views[0].data, &views[2].data);
        for write in &acknowledged {
            let pair = (write.cf, write.key.clone(), write.key.clone());
            prop_assert!(views[0].data.contains(&pair), "{:?} is gone", write.key);
        }
        for id in &sent {
            prop_assert!(env.replies_to(*id).len() <= 1);
        }
    }
}
