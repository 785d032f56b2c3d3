package mit

import (
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
)

// newTestServer returns a Server that observes the given Raft struct.
func newTestServer(id int, raft any) *Server {
	s := &Server{id: id}
	s.MakeReturned(raft)
	Running = nil
	return s
}

func expectStateContains(t *testing.T, s *Server, want string) {
	t.Helper()
	s.traceState()
	if got := string(s.reported.line); !strings.Contains(got, want) {
		t.Errorf("%s does not contain %s", got, want)
	}
}

func TestReadsEntriesStoredAsTuplesOrMaps(t *testing.T) {
	defer func() { inspect.EntryElements = nil }()
	inspect.EntryElements = []string{"command", "rf.currentTerm"}
	arrays := &struct{ log [][2]any }{}
	slices := &struct{ log [][]any }{}
	maps := &struct{ log []map[string]any }{}
	all := []*Server{newTestServer(0, arrays), newTestServer(0, slices), newTestServer(0, maps)}
	for i, term := range []int{1, 1, 3} {
		arrays.log = append(arrays.log, [2]any{7 + i, term})
		slices.log = append(slices.log, []any{7 + i, term})
		maps.log = append(maps.log, map[string]any{"command": 7 + i, "rf.currentTerm": term})
	}
	for _, s := range all {
		s.calibrateLogIndexes(9, 3, 3)
		expectStateContains(t, s, `"last":3,"log":[[1,1],[3,3]]`)
	}
}

func TestSnapshotTermIsNotMistakenForEntryTerm(t *testing.T) {
	type message struct {
		Command                   any
		SnapshotTerm, CommandTerm int
	}
	raft := &struct{ pendingLogs, logs []message }{}
	s := newTestServer(0, raft)
	raft.logs = []message{{CommandTerm: 2}}
	expectStateContains(t, s, `"last":1,"log":[[1,2]]`)
}

func TestFindsLogBehindInterfaceField(t *testing.T) {
	type ClientEnd struct{}
	type peer struct {
		end  *ClientEnd
		term int
	}
	log := &struct {
		fmt.Stringer
		entries []testEntry
	}{}
	s := newTestServer(0, &struct {
		peers []peer
		log   fmt.Stringer
	}{log: log})
	log.entries = []testEntry{{Epoch: 4}}
	expectStateContains(t, s, `"last":1,"log":[[1,4]]`)
}

func TestReadsIntegersStoredInInterfaces(t *testing.T) {
	raft := &struct {
		votedFor    any
		commitIndex atomic.Value
	}{}
	s := newTestServer(0, raft)
	expectStateContains(t, s, `"vote":-1,"commit":0`)
	raft.votedFor = 2
	raft.commitIndex.Store(5)
	expectStateContains(t, s, `"vote":2,"commit":5`)
}

func TestPrefersFieldNameFromRaftPaper(t *testing.T) {
	raft := &struct{ leaderCommitIndex, commitIndex int }{}
	s := newTestServer(0, raft)
	raft.leaderCommitIndex, raft.commitIndex = 9, 5
	expectStateContains(t, s, `"commit":5`)
}

func TestReadsVoteStoredAsStringOrOption(t *testing.T) {
	type namedRaft struct{ id, votedFor string }
	voter := &namedRaft{id: "A"}
	s := newTestServer(0, voter)
	newTestServer(1, &namedRaft{id: "B"})
	expectStateContains(t, s, `"vote":-1`)
	voter.votedFor = "B"
	expectStateContains(t, s, `"vote":1`)

	type option = struct {
		Value int
		Valid bool
	}
	raft := &struct{ votedFor option }{}
	s = newTestServer(0, raft)
	expectStateContains(t, s, `"vote":-1`)
	raft.votedFor = option{0, true}
	expectStateContains(t, s, `"vote":0`)
}

func TestVoteFromEarlierTermIsIgnored(t *testing.T) {
	type termRaft struct{ currentTerm, votedFor, votedForTerm int }
	raft := &termRaft{votedFor: -1}
	s := newTestServer(0, raft)
	*raft = termRaft{1, 2, 1}
	expectStateContains(t, s, `"term":1,"vote":2`)
	raft.currentTerm = 2
	expectStateContains(t, s, `"term":2,"vote":-1`)

	// In this variant, only candidates write votedForTerm, so it must be ignored.
	delete(inspect.Layouts, reflect.TypeFor[termRaft]())
	*raft = termRaft{votedFor: -1}
	s = newTestServer(0, raft)
	*raft = termRaft{1, 0, 1}
	s.traceState()
	*raft = termRaft{2, 2, 1}
	expectStateContains(t, s, `"term":2,"vote":2`)

	// In this variant, votedForTerm is not persisted, so it is 0 after a restart.
	delete(inspect.Layouts, reflect.TypeFor[termRaft]())
	newTestServer(0, &termRaft{votedFor: -1})
	expectStateContains(t, newTestServer(0, &termRaft{1, 2, 0}), `"term":1,"vote":2`)
}

// In this solution, no-op entries are not delivered to the service, and the commit index is
// relative to the start of the log slice.
func TestReadsCompactedLogWithoutBaseField(t *testing.T) {
	type entry struct{ CommandIndex, LogIndex, Term int }
	raft := &struct {
		log                      []entry
		commitIndex, lastApplied int
	}{log: make([]entry, 1)}
	s := newTestServer(0, raft)
	for index := 1; index <= 9; index++ {
		raft.log = append(raft.log, entry{max(0, index-3), index, 1})
	}
	raft.commitIndex, raft.lastApplied = 8, 7
	s.traceState()
	for _, cut := range []int{5, 2} {
		raft.log = raft.log[cut:]
		raft.commitIndex, raft.lastApplied = raft.commitIndex-cut, raft.lastApplied-cut
		s.snapshot = raft.log[0].CommandIndex
		expectStateContains(t, s, `"commit":8,"applied":7,"last":9`)
	}
}

// In this solution, each term starts with a no-op entry that is hidden from the service. The kit
// can only detect this from the indexes that Start returns.
func TestHiddenNoOpEntriesDoNotShiftIndexes(t *testing.T) {
	type entry struct {
		Index, Term int
		Command     any
	}
	raft := &struct {
		log           []entry
		snapshotIndex int
	}{log: make([]entry, 1)}
	s := newTestServer(0, raft)
	for term := 1; term <= 3; term++ {
		raft.log = append(raft.log, entry{2*term - 1, term, nil}, entry{2 * term, term, 10 * term})
		s.traceState()
		s.calibrateLogIndexes(10*term, term, term)
	}
	expectStateContains(t, s, `"last":6,"log":[[1,1],[3,2],[5,3]]`)
	raft.log, raft.snapshotIndex, s.snapshot = raft.log[4:], 2, 2
	expectStateContains(t, s, `"last":6,"log":[[5,3]]`)
}

func TestStartWithLongCommandIsDelayed(t *testing.T) {
	start := time.Now()
	StartCalled(strings.Repeat("x", 100*longCommandLen))
	if took := time.Since(start); took < time.Millisecond {
		t.Errorf("took %v, want at least 1ms", took)
	}
}

func TestFindsServerThatOwnsTimer(t *testing.T) {
	type timer struct{ ticks int }
	raft := &struct {
		heartbeat timer
		election  *timer
	}{election: &timer{}}
	s := newTestServer(0, raft)
	Running = []*Server{s}
	defer func() { Running = nil }()
	var got []string
	for _, part := range []*timer{&raft.heartbeat, raft.election, {}} {
		owner, name := findServerWithField(part)
		got = append(got, fmt.Sprint(owner == s, " ", name))
	}
	if want := "true heartbeat,true election,false "; strings.Join(got, ",") != want {
		t.Errorf("%q", got)
	}
}

func TestFindsEndpointsInsideTransportStruct(t *testing.T) {
	type ClientEnd struct{}
	type transport struct {
		counts []int
		inner  any
	}
	direct := &struct{ peers []*ClientEnd }{make([]*ClientEnd, 3)}
	for peers, want := range map[any]int{&transport{[]int{1}, direct}: 3, &transport{}: 0, 5: 0} {
		if got := findEndpoints(reflect.ValueOf(peers), inspect.MaxStructDepth).Len(); got != want {
			t.Errorf("%v: unexpected endpoint count %d", peers, got)
		}
	}
}

// The request counter happens to be 5 when the snapshot at index 5 is taken.
func TestCounterIsNotMistakenForSnapshotIndex(t *testing.T) {
	raft := &struct {
		log                         []testEntry
		requestID, lastAppliedIndex int
		commitIndex                 int
	}{log: make([]testEntry, 1)}
	s := newTestServer(0, raft)
	raft.log, raft.requestID, raft.commitIndex = make([]testEntry, 8), 5, 7
	s.delivered = 6
	s.traceState()
	raft.log, raft.lastAppliedIndex, s.snapshot = raft.log[5:], 5, 5
	s.traceState()
	raft.requestID = 6
	expectStateContains(t, s, `"commit":7,"applied":6,"last":7,"log":[[6,0]]`)
}

// In this solution, a no-op entry has the same index as the previous entry, but the commit index
// still counts it as a separate entry.
func TestInfersNoOpIndexingFromCommitIndex(t *testing.T) {
	type entry struct{ Index, Term int }
	raft := &struct {
		log         []entry
		commitIndex int
	}{}
	s := newTestServer(0, raft)
	raft.log, raft.commitIndex = []entry{{1, 1}, {1, 2}, {2, 2}}, 2
	expectStateContains(t, s, `"last":2`)
	raft.commitIndex = 3
	expectStateContains(t, s, `"commit":3,"applied":0,"last":3,"log":[[1,1],[2,2]]`)
}

func TestReadsRoleEncodedAsDynamicType(t *testing.T) {
	type follower struct{ ticks int }
	type leader struct{ ticks int }
	raft := &struct{ role any }{&follower{}}
	s := newTestServer(0, raft)
	raft.role = &leader{}
	s.recordRoleValue(true)
	raft.role = &leader{ticks: 1}
	expectStateContains(t, s, `"leads":true`)
	raft.role = &follower{}
	expectStateContains(t, s, `"leads":false`)
}

func TestRestartKillsPreviousIncarnation(t *testing.T) {
	earlier, other := newTestServer(1, &plainRaft{}), newTestServer(2, &plainRaft{})
	Running = []*Server{earlier, other}
	defer func() { Running = nil }()
	MakeCalled(nil, 1, nil, nil)
	if !earlier.isKilled || other.isKilled {
		t.Errorf("isKilled = %t and %t, want true and false", earlier.isKilled, other.isKilled)
	}
}

func TestReadsLastIndexRelativeToSnapshot(t *testing.T) {
	raft := &struct {
		log                         []testEntry
		lastLogIndex, snapshotIndex int
	}{log: make([]testEntry, 1)}
	s := newTestServer(0, raft)
	raft.log, raft.lastLogIndex = make([]testEntry, 8), 7
	s.traceState()
	s.calibrateLogIndexes(nil, 7, 0)
	raft.log, raft.lastLogIndex, raft.snapshotIndex, s.snapshot = raft.log[5:], 2, 5, 5
	expectStateContains(t, s, `"last":7,"log":[[6,0]]`)
}

func TestVoteFlagWithoutVoteField(t *testing.T) {
	s := newTestServer(0, &struct{ hasVoted bool }{})
	if vote := s.readNumericParts(1 << changes.VotePart)[changes.VotePart]; vote != -1 {
		t.Errorf("vote %d", vote)
	}
}
