package mit

import (
	"fmt"
	"reflect"
	"testing"
	"unsafe"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
)

type testTerm int

type testEntry struct {
	Epoch   testTerm
	Command any
}

// A voteRaft has no sentinel value for its vote, and a field that is never assigned after Make.
type voteRaft struct {
	lastApplied int
	commit_id_  int
	choice      int
	has_voted   bool
}

func TestVoteIsIgnoredUntilHasVotedIsSet(t *testing.T) {
	defer func() { changes.Assignments, inspect.VoteField = nil, "" }()
	inspect.VoteField = " voteRaft.choice "
	changes.Assignments = []changes.Assignment{
		{Fields: " voteRaft.lastApplied ", OnlyInMake: true},
		{Fields: " voteRaft. ", OnlyInMake: true},
		{Fields: " voteRaft.commit_id_ voteRaft.choice voteRaft.has_voted "},
	}
	raft := &voteRaft{}
	s := &Server{raft: unsafe.Pointer(raft), layout: inspect.LayoutOf(reflect.TypeFor[voteRaft]())}
	s.layout.Initialize(s.raft)
	if vote := s.layout.VoteInTerm(1, s.raft); vote != -1 {
		t.Errorf("new server: got vote %d, want -1", vote)
	}
	raft.has_voted, raft.commit_id_ = true, 4
	if vote := s.layout.VoteInTerm(1, s.raft); vote != 0 {
		t.Errorf("got vote %d, want 0", vote)
	}
	// The server does not track the applied index. The service has received entry 3.
	s.delivered = applyMsgIndex(struct{ CommandIndex, SnapshotIndex int }{3, 0})
	if commit, applied := s.readCommit(), s.readApplied(); commit != 4 || applied != 3 {
		t.Errorf("commit %d, applied %d", commit, applied)
	}
}

// An entry's ID field is its index in some solutions, and a request ID in others.
func TestNonIndexEntryFieldIsIgnored(t *testing.T) {
	type numbered struct {
		ID, Term int
		Command  any
	}
	type numberedRaft struct{ log []numbered }
	for name, test := range map[string]struct {
		ids  [4]int
		last int
		want string
	}{
		"indexes":                {[4]int{1, 2, 3, 4}, 4, "4 [[1 1] [3 2]]"},
		"zero-based":             {[4]int{0, 1, 2, 3}, 4, "4 [[1 1] [3 2]]"},
		"requests":               {[4]int{77, 12, 50, 9}, 4, "4 [[1 1] [3 2]]"},
		"never set":              {[4]int{}, 4, "4 [[1 1] [3 2]]"},
		"no-op repeats an index": {[4]int{1, 1, 2, 3}, 3, "3 [[1 1] [2 2]]"},
	} {
		t.Run(name, func(t *testing.T) {
			inspect.ClearCaches()
			raft := &numberedRaft{}
			s := &Server{raft: unsafe.Pointer(raft), layout: inspect.LayoutOf(reflect.TypeFor[numberedRaft]())}
			s.layout.Initialize(s.raft)
			for i, id := range test.ids {
				raft.log = append(raft.log, numbered{id, 1 + i/2, i})
				s.traceState()
				if i > 1 {
					s.calibrateLogIndexes(i, test.last-3+i, 2)
				}
			}
			s.log.Read(s.layout.Log, s.raft)
			if got := fmt.Sprint(s.log.Last, s.log.Runs); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
			if errors := s.layout.Log.Corrections; errors > 1 {
				t.Errorf("corrected %d times", errors)
			}
		})
	}
}

// Each new leader appends a no-op entry. In this test, the first such entry has index 0.
func TestFirstEntryMayHaveIndexZero(t *testing.T) {
	type entry struct {
		Index, Term int
		Command     any
	}
	type zeroRaft struct {
		log                      []entry
		commitIndex, lastApplied int
	}
	raft := &zeroRaft{commitIndex: -1, lastApplied: -1}
	s := &Server{raft: unsafe.Pointer(raft), layout: inspect.LayoutOf(reflect.TypeFor[zeroRaft]())}
	s.layout.Initialize(s.raft)
	for index := range 4 {
		raft.log = append(raft.log, entry{index, 1, 10 * index})
		s.traceState()
		if index > 0 {
			s.calibrateLogIndexes(10*index, index, 1)
		}
		raft.commitIndex = index
	}
	s.traceState()
	got := fmt.Sprint(s.log.Last, s.log.Runs, s.readCommit(), s.readApplied())
	if want := "3 [[0 1]] 3 0"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Some solutions store the commit index relative to the start of the compacted log.
func TestSnapshotRelativeIndexesAreCorrected(t *testing.T) {
	type relativeRaft struct {
		log                                []testEntry
		commitIndex, lastApplied, snapshot int
	}
	raft := &relativeRaft{log: make([]testEntry, 1)}
	s := &Server{raft: unsafe.Pointer(raft), layout: inspect.LayoutOf(reflect.TypeFor[relativeRaft]())}
	s.layout.Initialize(s.raft)
	raft.log, raft.commitIndex, raft.lastApplied = make([]testEntry, 9), 7, 6
	s.traceState()
	for _, snapshot := range []int{5, 6} {
		raft.log = raft.log[snapshot-raft.snapshot:]
		raft.commitIndex -= snapshot - raft.snapshot
		s.snapshot, raft.snapshot = snapshot, snapshot
		s.traceState()
		if commit, applied := s.readCommit(), s.readApplied(); commit != 7 || applied != 6 {
			t.Errorf("after snapshot %d: commit %d, applied %d", snapshot, commit, applied)
		}
	}
}

// A new leader appends an entry that the service never receives, so log indexes and service indexes
// differ.
func TestServiceIndexMayDifferFromLogIndex(t *testing.T) {
	type entry struct {
		Command                      any
		CommandIndex, LogIndex, Term int
	}
	type hidingRaft struct{ log []entry }
	raft := &hidingRaft{log: make([]entry, 1)}
	s := &Server{raft: unsafe.Pointer(raft), layout: inspect.LayoutOf(reflect.TypeFor[hidingRaft]())}
	s.layout.Initialize(s.raft)
	for term := 1; term <= 2; term++ {
		raft.log = append(raft.log, entry{nil, term - 1, 2*term - 1, term})
		raft.log = append(raft.log, entry{10 * term, term, 2 * term, term})
		s.traceState()
		s.calibrateLogIndexes(10*term, term, term)
	}
	if got, want := fmt.Sprint(s.log.Last, s.log.Runs), "4 [[1 1] [3 2]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A plainRaft is a test server whose log entries do not store their index.
type plainRaft struct {
	log         []testEntry
	offset      int
	lastApplied int
}
