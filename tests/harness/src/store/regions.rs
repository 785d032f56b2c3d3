//! Helpers for clusters with several regions.

use super::*;

impl TestEnv {
    /// Returns the ID of the store whose peer of `region` is the leader with the highest term.
    pub fn leader_of(&self, region: RegionId) -> Option<u64> {
        let peers = self.nodes.iter().filter_map(|node| Some((node.id, node.peer(region)?)));
        let leaders = peers.filter(|(_, view)| view.role == Role::Leader);
        let newest = leaders.max_by_key(|(_, view)| view.hard_state.term);
        newest.map(|(id, _)| id.get())
    }

    pub fn wait_for_leader_of(&mut self, region: RegionId) -> u64 {
        for _ in 0..200 {
            if let Some(leader) = self.leader_of(region) {
                return leader;
            }
            self.run_ms(100);
        }
        panic!("{region} has no leader");
    }

    pub fn run_admin(&mut self, region: RegionId, command: AdminCommand) {
        let leader = self.wait_for_leader_of(region);
        let request = AdminRequest { region, command };
        self.deliver(leader, Input::Admin(request));
        self.run_ms(300);
    }

    pub fn run_step(&mut self, region: RegionId, step: OperatorStep) {
        self.run_admin(region, AdminCommand::Step(step));
    }

    pub fn split_region(&mut self, key: &str, peers: &[u64]) {
        self.run_admin(
            R1,
            AdminCommand::Split {
                key: to_bytes(key),
                new_region: R2,
                new_peers: peers.iter().map(|id| PeerId::new(*id)).collect(),
            },
        );
    }

    pub fn region_on(&mut self, n: u64, region: RegionId) -> Region {
        self.node(n).peer(region).expect("peer should exist").region
    }

    /// Sends a command to a region's leader, using the current epoch.
    pub fn call_region(
        &mut self,
        region: RegionId,
        command: Command,
    ) -> Result<CommandResult, ReplyError> {
        self.call_with_session(region, command, None)
    }

    pub fn call_with_session(
        &mut self,
        region: RegionId,
        command: Command,
        session: Option<(u64, u64)>,
    ) -> Result<CommandResult, ReplyError> {
        let leader = self.wait_for_leader_of(region);
        let epoch = self.region_on(leader, region).epoch;
        let seq = self.replies.len() as u64 + 1_000_000;
        let client = ClientId::new(session.map_or(9, |(client, _)| client));
        let id = RequestId { client, seq };
        let request = Request { id, region, epoch, command, session: session.map(|(_, seq)| seq) };
        self.deliver(leader, Input::Request(request));
        self.run_ms(200);
        let responses = self.replies_to(id);
        assert_eq!(responses.len(), 1, "{responses:?}");
        responses[0].result.clone()
    }

    pub fn write(&mut self, region: RegionId, key: &str, value: &str) {
        let result = self.call_region(region, put(key, value));
        assert_eq!(result, Ok(CommandResult::Put), "{key}");
    }

    pub fn read(&mut self, region: RegionId, key: &str) -> Option<String> {
        match self.call_region(region, get(key)) {
            Ok(CommandResult::Get { value }) => {
                value.map(|value| String::from_utf8_lossy(&value).into_owned())
            }
            other => panic!("{key}: {other:?}"),
        }
    }

    /// The keys that a store's peer of `region` holds in memory.
    pub fn keys_on(&self, n: u64, region: RegionId) -> Vec<String> {
        let node = &self.nodes[n as usize - 1];
        let pairs = node.peer(region).map(|view| view.data).unwrap_or_default();
        let keys = pairs.iter().map(|(_, key, _)| String::from_utf8_lossy(key));
        keys.map(std::borrow::Cow::into_owned).collect()
    }

    pub fn assert_consistent(&self) {
        let report = audit::check(&self.disk_images());
        assert!(report.is_clean(), "{:?}", report.findings);
    }

    pub fn restart(&mut self, n: u64) {
        self.crash(n, false);
        self.start(n);
    }
}
