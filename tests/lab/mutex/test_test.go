package raft

import (
	"math/rand"
	"sync"
	"testing"
	"time"
)

// electionTime is long enough for an election, even with split votes.
const electionTime = 1 * time.Second

func TestInitialElection3A(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	cfg.checkOneLeader()
	before, _ := cfg.replicas[0].raft.GetState()
	time.Sleep(2 * electionTime)
	if after, _ := cfg.replicas[0].raft.GetState(); before != after {
		t.Errorf("term changed from %d to %d without a failure", before, after)
	}
	cfg.checkOneLeader()
}

func TestReElection3A(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	old := cfg.checkOneLeader()
	cfg.disconnect(old)
	cfg.checkOneLeader()
	cfg.connect(old)
	leader := cfg.checkOneLeader()
	cfg.disconnect(leader)
	cfg.disconnect((leader + 1) % 3)
	time.Sleep(2 * electionTime)
	cfg.checkNoLeader()
	cfg.connect((leader + 1) % 3)
	cfg.checkOneLeader()
	cfg.connect(leader)
	cfg.checkOneLeader()
}

func TestManyElections3A(t *testing.T) {
	cfg := makeConfig(t, 7, true, false)
	defer cfg.cleanup()
	cfg.checkOneLeader()
	for round := 0; round < 5; round++ {
		away := rand.Perm(7)[:3]
		for _, i := range away {
			cfg.disconnect(i)
		}
		cfg.checkOneLeader()
		for _, i := range away {
			cfg.connect(i)
		}
	}
	cfg.checkOneLeader()
}

func TestBasicAgree3B(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	for i := 1; i <= 3; i++ {
		if count := cfg.countApplied(i); count > 0 {
			t.Fatalf("%d servers have applied index %d before any command", count, i)
		}
		if index := cfg.agree(100*i, 3); index != i {
			t.Fatalf("command %d was committed at index %d", i, index)
		}
	}
}

func TestFailAgree3B(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	cfg.agree(1, 3)
	follower := (cfg.checkOneLeader() + 1) % 3
	cfg.disconnect(follower)
	cfg.agree(2, 2)
	time.Sleep(electionTime)
	cfg.agree(3, 2)
	cfg.connect(follower)
	cfg.agree(4, 3)
}

func TestFailNoAgree3B(t *testing.T) {
	cfg := makeConfig(t, 5, true, false)
	defer cfg.cleanup()
	cfg.agree(1, 5)
	leader := cfg.checkOneLeader()
	for i := 1; i <= 3; i++ {
		cfg.disconnect((leader + i) % 5)
	}
	index, _, _ := cfg.replicas[leader].raft.Start(2)
	time.Sleep(2 * electionTime)
	if count := cfg.countApplied(index); count > 0 {
		t.Fatalf("%d servers have applied a command without a majority", count)
	}
	for i := 1; i <= 3; i++ {
		cfg.connect((leader + i) % 5)
	}
	cfg.agree(3, 5)
}

func TestConcurrentStarts3B(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	leader := cfg.replicas[cfg.checkOneLeader()].raft
	var all sync.WaitGroup
	for i := 1; i <= 5; i++ {
		all.Add(1)
		go func(command int) {
			defer all.Done()
			leader.Start(command)
		}(i)
	}
	all.Wait()
	cfg.agree(6, 3)
}

func TestRejoin3B(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	cfg.agree(1, 3)
	old := cfg.checkOneLeader()
	cfg.disconnect(old)
	for i := 2; i <= 4; i++ {
		cfg.replicas[old].raft.Start(100 * i) // lost later
	}
	cfg.agree(2, 2)
	leader := cfg.checkOneLeader()
	cfg.disconnect(leader)
	cfg.connect(old)
	cfg.agree(3, 2)
	cfg.connect(leader)
	cfg.agree(4, 3)
}

// Servers that missed entries rejoin and request votes. Only the up-to-date server may win.
func TestShortLogs3B(t *testing.T) {
	const servers, short = 9, 4
	cfg := makeConfig(t, servers, true, false)
	defer cfg.cleanup()
	for round := 1; round <= 5; round++ {
		leader := cfg.checkOneLeader()
		// other returns the i-th follower. The first "short" followers will miss entries.
		other := func(i int) int { return (leader + 1 + i) % servers }
		for i := 0; i < short; i++ {
			cfg.disconnect(other(i))
		}
		cfg.agree(10*round, servers-short)
		time.Sleep(electionTime) // let their terms increase
		away := []int{leader, other(short), other(short + 1), other(short + 2)}
		for _, i := range away {
			cfg.disconnect(i)
		}
		for i := 0; i < short; i++ {
			cfg.connect(other(i))
		}
		if next := cfg.checkOneLeader(); next != other(short+3) {
			t.Fatalf("server %d became leader with an incomplete log", next)
		}
		cfg.agree(10*round+1, short+1)
		for _, i := range away {
			cfg.connect(i)
		}
		cfg.agree(10*round+2, servers)
	}
}

func TestPersist3C(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	cfg.agree(1, 3)
	for i := range cfg.replicas {
		cfg.start(i)
	}
	for i := range cfg.replicas {
		cfg.connect(i)
	}
	cfg.agree(2, 3)
	leader := cfg.checkOneLeader()
	cfg.crash(leader)
	cfg.agree(3, 2)
	cfg.start(leader)
	cfg.connect(leader)
	cfg.agree(4, 3)
	cfg.crash((leader + 1) % 3)
	cfg.agree(5, 2)
	cfg.start((leader + 1) % 3)
	cfg.connect((leader + 1) % 3)
	cfg.agree(6, 3)
}

// Leaders crash soon after receiving a command, as in Figure 8 of the paper.
func TestFigure83C(t *testing.T) {
	cfg := makeConfig(t, 5, true, false)
	defer cfg.cleanup()
	cfg.agree(-1, 1)
	up := 5
	for round := 0; round < 200; round++ {
		leader := -1
		for i, r := range cfg.replicas {
			if r.raft != nil {
				if _, _, isLeader := r.raft.Start(round); isLeader {
					leader = i
				}
			}
		}
		if rand.Intn(10) == 0 {
			time.Sleep(time.Duration(rand.Int63n(int64(electionTime / 2))))
		} else {
			time.Sleep(time.Duration(rand.Int63n(int64(13 * time.Millisecond))))
		}
		if leader >= 0 {
			cfg.crash(leader)
			up--
		}
		if i := rand.Intn(5); up < 3 && cfg.replicas[i].raft == nil {
			cfg.start(i)
			cfg.connect(i)
			up++
		}
	}
	for i, r := range cfg.replicas {
		if r.raft == nil {
			cfg.start(i)
			cfg.connect(i)
		}
	}
	cfg.agree(-2, 5)
}

func TestUnreliableAgree3C(t *testing.T) {
	cfg := makeConfig(t, 5, false, false)
	defer cfg.cleanup()
	var all sync.WaitGroup
	for i := 1; i <= 20; i++ {
		for client := 1; client <= 3; client++ {
			all.Add(1)
			go func(command int) {
				defer all.Done()
				cfg.propose(command)
			}(100*client + i)
		}
		cfg.agree(i, 1)
	}
	cfg.net.Reliable(true)
	all.Wait()
	cfg.agree(-1, 5)
}

// Replies are delayed, and leaders are disconnected at random.
func TestFigure8Unreliable3C(t *testing.T) {
	cfg := makeConfig(t, 5, false, false)
	defer cfg.cleanup()
	cfg.agree(-1, 1)
	up := 5
	for round := 0; round < 300; round++ {
		if round == 60 {
			cfg.net.LongReordering(true)
		}
		leader := -1
		for i, r := range cfg.replicas {
			if _, _, isLeader := r.raft.Start(round); isLeader && r.isConnected {
				leader = i
			}
		}
		if rand.Intn(10) == 0 {
			time.Sleep(time.Duration(rand.Int63n(int64(electionTime / 2))))
		} else {
			time.Sleep(time.Duration(rand.Int63n(int64(13 * time.Millisecond))))
		}
		if leader >= 0 && rand.Intn(8) == 0 {
			cfg.disconnect(leader)
			up--
		}
		if i := rand.Intn(5); up < 4 && !cfg.replicas[i].isConnected {
			cfg.connect(i)
			up++
		}
	}
	for i := range cfg.replicas {
		cfg.connect(i)
	}
	cfg.net.Reliable(true)
	cfg.net.LongReordering(false)
	cfg.agree(-2, 5)
}

func TestSnapshotBasic3D(t *testing.T) { testSnapshots(t, true, func(*config, int) {}, nil) }

func TestSnapshotInstall3D(t *testing.T) {
	testSnapshots(t, true, (*config).disconnect, (*config).connect)
}

func TestSnapshotInstallUnreliable3D(t *testing.T) {
	testSnapshots(t, false, (*config).disconnect, (*config).connect)
}

func TestSnapshotInstallCrash3D(t *testing.T) {
	testSnapshots(t, true, (*config).crash, func(cfg *config, i int) {
		cfg.start(i)
		cfg.connect(i)
	})
}

// testSnapshots repeatedly takes a server down for so long that it needs a snapshot to catch up
// when it returns.
func testSnapshots(t *testing.T, isReliable bool, takeDown, bringUp func(*config, int)) {
	cfg := makeConfig(t, 3, isReliable, true)
	defer cfg.cleanup()
	cfg.agree(0, 3)
	for round := 1; round <= 8; round++ {
		server, others := (cfg.checkOneLeader()+round%3)%3, 3
		if bringUp != nil {
			takeDown(cfg, server)
			others = 2
		}
		for i := 0; i < 2*snapshotInterval; i++ {
			cfg.agree(100*round+i, others)
		}
		if bringUp != nil {
			bringUp(cfg, server)
		}
		// Submit more commands while the snapshot is in flight.
		for i := 0; i < 8; i++ {
			cfg.propose(100*round + 50 + i)
			time.Sleep(5 * time.Millisecond)
		}
		cfg.agree(100*round+99, 3)
	}
	for i, r := range cfg.replicas {
		if size := r.disk.RaftStateSize(); size > 2000 {
			t.Errorf("server %d still has %d bytes of Raft state despite snapshots", i, size)
		}
	}
}
