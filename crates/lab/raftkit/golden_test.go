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
	for i, line := range hostLines {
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
	EndpointCreated(nil, ends[1], "0-1")
	raft := &goldenRaft{votedFor: -1, log: []goldenEntry{{}}}
	MakeCalled(ends, 0, disk, applyCh).MakeReturned(raft)
	NetworkSet("Reliable", false)
	LinkEnabled("0-1", true)
	raft.currentTerm, raft.votedFor = 3, 0
	raft.log = append(raft.log, goldenEntry{3, `say "hi"`})
	Saved(disk)
	StartReturned(raft, `say "hi"`, 1, 3, true)
	call := CallStarted(ends[1], "Raft.AppendEntries", appendArgs{3, 0, raft.log[1:], math.NaN()})
	controls := newMessageControls()
	for _, command := range []string{"hold", "release", "postpone"} {
		controls.applyCommand(command, call, 50)
	}
	DeliverRequest(call)
	DeliverReply(call)
	CallFinished(call, true, struct{ Success bool }{true})
	CallFinished(CallStarted(ends[1], "Raft.RequestVote", struct{ Term int }{3}), false, nil)
	raft.commitIndex, raft.lastApplied = 1, 1
	Applied(applyCh, applyMsg{true, `say "hi"`, 1})
	SnapshotReturned(raft, 1)
	KillReturned(raft)
	long := strings.Repeat("a", maxTextLen+1)
	ClientRequestFinished(ClientRequestStarted("client", "Put", `"k"`, long, 4), "OK")
	ClientRequestFinished(ClientRequestStarted("client", "Get", `"k"`), long+"b", 5, "OK")
}

func emitTinyKVTrace() {
	data := new(int)
	RegisterDatabases(1, data, new(int))
	PeerCreated(1, 1, 2, 1, encodeRegion(1, "a", "m", 2))
	traceStoreStatus(1, true)
	rows := []Row{{[]byte("default_b"), []byte("1")}, {[]byte("default_c"), nil}}
	RowsCommitted(data,
		append(rows, Row{encodeStateKey(raftPrefix, 1, applyStateSuffix), encodeProto(1, 6)}))
	RowsChanged(data, rows)
	peer := Peer{Members: func() []uint64 { return []uint64{2} }, awaitsSnapshot: true}
	peer.traceState(PeerState{ID: 2, Term: 5, Commit: 6, Applied: 6})
	Message{To: 9, Term: 5, Kind: heartbeatKind}.traceRequest(replicas[2], nil)
	callback := Callback{replica: replicas[2]}
	callback.Done(Response{})
	callback.Done(Response{})
	StoreReplied(1, 1, false, nil)
	outages[1].since = time.Now().Add(-outageThreshold)
	StoreReplied(1, 1, true, &protocolError{NotLeader: &struct{}{}})
	StoreReplied(1, 1, true, (*protocolError)(nil))
	workers[1] = &worker{isStalled: true}
	replicas[2].recordProgress()
	PeerCreated(1, 2, 2, 0, nil)
	StoreStopped(1)
	TraceBrokenRule("votes-grant", "MsgRequestVote, StateFollower", "raft.go:7", "Step")
}

func emitShardTrace() {
	type Config struct {
		Num    int
		Shards [2]int
	}
	InitShards(func(key string) int { return len(key) })
	end := connectEndpoint("server-101-0")
	MakeCalled([]*int{end}, 0, nil, nil)
	ConfigReturned(Config{1, [2]int{100, 101}})
	ConfigReturned(&Config{1, [2]int{100, 101}})
	CallFinished(0, true, &struct{ Config Config }{Config{Num: 2}})
	request := ClientRequestStarted("client", "Get", "k")
	recordContact(end, struct{ Key string }{"k"})
	ClientRequestFinished(request, "")
}
