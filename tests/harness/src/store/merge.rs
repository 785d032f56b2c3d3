//! A cluster with two adjacent regions, and the steps that the merge tests share.

use raftstore::rows::PeerState;
use types::{
    admin::{AdminError, AdminState},
    codec,
    id::{ClientId, PeerId, RegionId, StoreId},
    io::{Input, Output, StoreOptions},
    scheduler::OperatorStep,
    store::{
        AdminCommand, AdminRequest, Command, CommandResult, PeerMeta, Proposal, ReplyError,
        Request, RequestId, StoreMessage,
    },
    view::{FactBody, RegionChange},
};

use super::{R1, R2, TestEnv, config, observer::invariant_observer, to_bytes};

/// The region that [`MergeSteps::start_split`] creates, with peers 21 to 23.
pub const R3: RegionId = RegionId::new(3);

pub const fn member(id: u64, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(store) }
}

pub fn is_raft(message: &StoreMessage, region: RegionId) -> bool {
    message.region == region && message.body.raft().is_some()
}

/// Creates four stores. S1 leads R1 (peers 1 to 3, key `a`) and R2 (peers 11 to 13, key `x`).
pub fn two_regions(change: fn(&mut StoreOptions)) -> TestEnv {
    let mut options = config(1, 1, 1).options;
    change(&mut options);
    let observer = invariant_observer("merge".to_owned());
    let mut env = TestEnv::with_observer(4, 3, options, Some(observer));
    env.make_leader(R1, 1);
    env.write(R1, "a", "1");
    env.write(R1, "x", "1");
    env.split_region("m", &[11, 12, 13]);
    env.make_leader(R2, 1);
    env
}

#[easy_ext::ext(MergeSteps)]
pub impl TestEnv {
    fn make_leader(&mut self, region: RegionId, n: u64) {
        if self.wait_for_leader_of(region) != n {
            let to = self.node(n).peer(region).expect("no peer").peer;
            self.run_admin(region, AdminCommand::TransferLeader { to });
        }
        self.run_ms(200);
        assert_eq!(self.leader_of(region), Some(n));
    }

    fn drop_messages(&mut self, is_dropped: fn(&StoreMessage) -> bool) {
        self.intercept = Some(Box::new(move |message| !is_dropped(message)));
    }

    /// Ends all network faults, and runs long enough for stale peers to be destroyed.
    fn heal(&mut self) {
        self.intercept = None;
        self.isolated.clear();
        self.run_ms(6_000);
    }

    /// Runs until the input after which `is_done` holds.
    fn run_until(&mut self, mut is_done: impl FnMut(&mut Self) -> bool) {
        for _ in 0..500 {
            self.settle_until(&mut is_done);
            if is_done(self) {
                return;
            }
            self.now += 10_000;
            (1..=4).for_each(|n| self.deliver(n, Input::Wake));
        }
        panic!("the condition did not hold within 5 s");
    }

    /// Delivers a command to a region's leader without processing the resulting messages.
    fn start_admin(&mut self, region: RegionId, command: AdminCommand) {
        let leader = self.wait_for_leader_of(region);
        self.deliver(leader, Input::Admin(AdminRequest { region, command }));
    }

    fn start_merge(&mut self, source: RegionId, target: RegionId) {
        self.start_admin(source, AdminCommand::Step(OperatorStep::Merge { target }));
    }

    fn start_split(&mut self, region: RegionId, key: &str) {
        let (key, new_peers) = (to_bytes(key), (21..=23).map(PeerId::new).collect());
        self.start_admin(region, AdminCommand::Split { key, new_region: R3, new_peers });
    }

    /// Merges R1 into R2, stopping as soon as S1 has appended `PrepareMerge`. Returns the number
    /// of entries in the merge's tail.
    fn propose_prepare_merge(&mut self) -> usize {
        let tail = |env: &mut Self| match env.node(1).peer(R1)?.log.pop()?.proposal? {
            Proposal::PrepareMerge(merge) => Some(merge.tail.len()),
            _ => None,
        };
        self.start_merge(R1, R2);
        self.run_until(|env| tail(env).is_some());
        tail(self).unwrap_or_default()
    }

    /// Starts a merge whose target splits before it can commit.
    fn start_doomed_merge(&mut self) {
        self.propose_prepare_merge();
        self.start_split(R2, "t");
    }

    /// Freezes R1 on S1 and S2. The merge cannot commit, because S3 leads R2 and its peer of R1
    /// receives no Raft messages.
    fn freeze(&mut self) {
        self.make_leader(R2, 3);
        self.drop_messages(|message| {
            is_raft(message, R1) && [message.from, message.to].contains(&member(3, 3))
        });
        self.write(R1, "a", "1");
        self.run_step(R1, OperatorStep::Merge { target: R2 });
        assert!(self.node(1).peer(R1).is_some_and(|peer| peer.is_merging));
    }

    /// Sends a command to a store at its peer's current epoch, without advancing time.
    fn request(
        &mut self,
        n: u64,
        region: RegionId,
        command: Command,
    ) -> Result<CommandResult, ReplyError> {
        let id = RequestId { client: ClientId::new(7), seq: self.replies.len() as u64 };
        let epoch = self.region_on(n, region).epoch;
        self.deliver(n, Input::Request(Request { id, region, epoch, command, session: None }));
        self.settle();
        self.replies_to(id)[0].result.clone()
    }

    /// The number of region changes of this kind that a store has reported.
    fn count(&self, n: u64, change: RegionChange) -> usize {
        let facts = self.facts.iter().filter(|(store, _)| store.get() == n);
        facts
            .filter(
                |(_, fact)| matches!(fact.body, FactBody::RegionChanged { by, .. } if by == change),
            )
            .count()
    }

    /// The last admin error since the previous call.
    fn take_admin_error(&mut self) -> Option<AdminError> {
        let outputs = std::mem::take(&mut self.trace).into_iter();
        let outputs = outputs.map(|bytes| codec::decode::<Output>(&bytes).expect("a valid output"));
        outputs.flat_map(|output| output.admin_replies).rev().find_map(|reply| match reply.state {
            AdminState::Failed(error) => Some(error),
            _ => None,
        })
    }

    fn state_on_disk(&mut self, n: u64, region: RegionId) -> Option<PeerState> {
        self.node(n).region_state(region).map(|row| row.state)
    }

    /// Asserts that the first three stores have merged R1 into R2, which has `keys` on disk.
    fn assert_merged(&mut self, keys: &[&str]) {
        for n in 1..=3 {
            self.restart(n);
            assert_eq!(self.state_on_disk(n, R1), Some(PeerState::Merged { target: R2 }), "S{n}");
            assert_eq!(self.keys_on(n, R2), keys, "S{n}");
        }
        self.assert_consistent();
    }
}
