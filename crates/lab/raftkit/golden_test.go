//go:build !wasip1

package raftkit

import (
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"raftkit/hooks/clients"
	"raftkit/hooks/mit"
	"raftkit/hooks/tinykv"
	"raftkit/internal/host"
	"raftkit/internal/trace"
)

// goldenFile holds the expected trace. The tests of the Rust parser read the same file, which keeps
// the two sides compatible.
const goldenFile = "../trace/tests/golden.jsonl"

var update = flag.Bool("update", false, "rewrite "+goldenFile)

// unstableValues replaces the values that depend on the kit's own source code or on real time.
var unstableValues = map[*regexp.Regexp]string{
	regexp.MustCompile(`\w+\.go:\d+( \w+\.go:\d+)*`): "raft.go:7",
	regexp.MustCompile(`"in":"\w+"`):                 `"in":"run"`,
	regexp.MustCompile(`"(ago|since)":\d+`):          `"$1":9`,
}

func TestGoldenTrace(t *testing.T) {
	if os.Getenv("RAFTKIT_GOLDEN") == "" {
		// The kit's state is global, so this test needs its own process.
		child := exec.Command(os.Args[0], "-test.run=^TestGoldenTrace$")
		child.Args = append(child.Args, fmt.Sprint("-update=", *update))
		child.Env = append(os.Environ(), "RAFTKIT_GOLDEN=1")
		if output, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%s", output)
		}
		return
	}
	emitMITLabTrace()
	emitTinyKVTrace()
	emitShardTrace()
	var got string
	for i, line := range host.Lines {
		// Add the timestamp, as the WASI host does in a real run.
		got += fmt.Sprintf("{\"us\":%d,%s\n", i+1, line[1:])
	}
	for pattern, replacement := range unstableValues {
		got = pattern.ReplaceAllString(got, replacement)
	}
	if *update {
		if err := os.WriteFile(goldenFile, []byte(got), 0666); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(goldenFile); err != nil || string(want) != got {
		t.Fatalf("the trace changed; run `go test . -update`, then `cargo test -p trace`:\n%s", got)
	}
}

type goldenEntry struct {
	Term    int
	Command any
}

type goldenRaft struct {
	currentTerm, votedFor, commitIndex, lastApplied int
	log                                             []goldenEntry
}

func (r *goldenRaft) RaftkitGetState() (int, bool)       { return r.currentTerm, r.votedFor == 0 }
func (r *goldenRaft) RaftkitGetLockedState() (int, bool) { return r.RaftkitGetState() }

func emitMITLabTrace() {
	type appendArgs struct {
		Term, PrevLogIndex int
		Entries            []goldenEntry
		Load               float64
	}
	type applyMsg struct {
		CommandValid bool
		Command      any
		CommandIndex int
	}
	ends, disk, applyCh := []*int{new(int), new(int)}, new(int), make(chan applyMsg)
	mit.EndpointCreated(nil, ends[1], "0-1")
	raft := &goldenRaft{votedFor: -1, log: []goldenEntry{{}}}
	mit.MakeCalled(ends, 0, disk, applyCh).MakeReturned(raft)
	mit.NetworkSet("Reliable", false)
	mit.LinkEnabled("0-1", true)
	raft.currentTerm, raft.votedFor = 3, 0
	raft.log = append(raft.log, goldenEntry{3, `say "hi"`})
	mit.Saved(disk)
	mit.StartReturned(raft, `say "hi"`, 1, 3, true)
	call := mit.CallStarted(ends[1], "Raft.AppendEntries", appendArgs{3, 0, raft.log[1:], math.NaN()})
	mit.DeliverRequest(call)
	mit.DeliverReply(call)
	mit.CallFinished(call, true, struct{ Success bool }{true})
	mit.CallFinished(mit.CallStarted(ends[1], "Raft.RequestVote", struct{ Term int }{3}), false, nil)
	raft.commitIndex, raft.lastApplied = 1, 1
	mit.Applied(applyCh, applyMsg{true, `say "hi"`, 1})
	mit.SnapshotReturned(raft, 1)
	mit.KillReturned(raft)
	long := strings.Repeat("a", trace.MaxTextLen+1)
	clients.RequestFinished(clients.RequestStarted("client", "Put", `"k"`, long, 4), "OK")
	clients.RequestFinished(clients.RequestStarted("client", "Get", `"k"`), long+"b", 5, "OK")
}

// These are protobuf messages and constants of TinyKV.
const (
	// goldenRegion is region 1 from "a" to "m", with version 2 and peer 2 on store 1.
	goldenRegion = "\x08\x01\x12\x01a\x1a\x01m\x22\x04\x08\x01\x10\x02\x2a\x04\x08\x02\x10\x01"
	// applyStateKey is the key of the region's apply state, and applyState has the index 6.
	applyStateKey = "\x01\x02\x00\x00\x00\x00\x00\x00\x00\x01\x03"
	applyState    = "\x08\x06"

	msgSnapshot  = 7
	msgHeartbeat = 8
)

func emitTinyKVTrace() {
	data := new(int)
	tinykv.RegisterDatabases(1, data, new(int))
	tinykv.PeerCreated(1, 1, 2, 1, []byte(goldenRegion))
	tinykv.StoreStarting(1)()
	rows := []tinykv.Row{{Key: []byte("default_b"), Value: []byte("1")}, {Key: []byte("default_c")}}
	tinykv.RowsCommitted(data,
		append(rows, tinykv.Row{Key: []byte(applyStateKey), Value: []byte(applyState)}))
	peer := &tinykv.Peer{
		Read: func() tinykv.PeerState {
			return tinykv.PeerState{ID: 2, Term: 5, Commit: 6, Applied: 6, Last: 6}
		},
		First:   func() uint64 { return 0 },
		TermOf:  func(uint64) (uint64, error) { return 5, nil },
		Members: func() []uint64 { return []uint64{2} },
	}
	peer.Enter()
	peer.OnMessage(tinykv.Message{Kind: msgSnapshot}, 0)
	peer.Leave()
	// Heartbeats are traced only once they flood the network.
	heartbeat := tinykv.Message{Kind: msgHeartbeat, From: 2, To: 9, Term: 5}
	for before := len(host.Lines); len(host.Lines) == before; {
		_ = tinykv.Deliver(heartbeat, nil, func() error { return nil })
	}
	var callback tinykv.Callback
	callback.Sent(1, 1, 0)
	callback.Done(tinykv.Response{})
	callback.Done(tinykv.Response{})
	emitOutage(peer)
	tinykv.PeerCreated(1, 2, 2, 0, nil)
	tinykv.StoreStopped(1)
	tinykv.PeerCreated(4, 1, 5, 1, []byte(goldenRegion))
	TraceBrokenRule("votes-grant", "MsgRequestVote, StateFollower", "raft.go:7", "Step")
}

// emitOutage stalls the peer's store until the kit reports an outage, and then lets it recover.
func emitOutage(peer *tinykv.Peer) {
	type storeError struct{ NotLeader *struct{} }
	notLeader := &storeError{NotLeader: &struct{}{}}
	peer.OnTick()
	tinykv.BeforeStoreRequest()
	tinykv.StoreReplied(1, 1, false, nil)
	time.Sleep(3 * time.Second)
	tinykv.BeforeStoreRequest()
	tinykv.StoreReplied(1, 1, true, notLeader)
	tinykv.StoreReplied(1, 1, true, (*storeError)(nil))
	peer.OnTick()
}

func emitShardTrace() {
	type Config struct {
		Num    int
		Shards [2]int
	}
	mit.InitShards(func(key string) int { return len(key) })
	serverEnd, clientEnd := new(int), new(int)
	for _, end := range []*int{serverEnd, clientEnd} {
		name := fmt.Sprint(end)
		mit.EndpointCreated(nil, end, name)
		mit.EndpointConnected(name, "server-101-0")
	}
	mit.MakeCalled([]*int{serverEnd}, 0, nil, nil)
	mit.ConfigReturned(Config{1, [2]int{100, 101}})
	mit.ConfigReturned(&Config{1, [2]int{100, 101}})
	mit.CallFinished(0, true, &struct{ Config Config }{Config{Num: 2}})
	request := clients.RequestStarted("client", "Get", "k")
	mit.BeforeRequest(clientEnd, struct{ Key string }{"k"})
	clients.RequestFinished(request, "")
}
