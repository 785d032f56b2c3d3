package raftkit

import (
	"fmt"
	"reflect"
	"testing"
	"unsafe"
)

// A plainRaft is a test server whose log entries do not store their index.
type plainRaft struct {
	log         []testEntry
	offset      int
	lastApplied int
}

// A nestedRaft keeps its snapshot metadata in a nested struct, and stores an index in each log
// entry.
type nestedRaft struct {
	log      []struct{ Term, Index int }
	snapshot struct{ Index, Term int }
}

// A splitRaft stores commands and terms separately.
type splitRaft struct {
	log      []any
	logTerms []int
	begin    int
}

// A server takes a snapshot at entry 5 of 7, then at entry 7. The test covers several
// representations of the compacted log.
func TestReadsLogAfterSnapshot(t *testing.T) {
	entry := func(term int) testEntry { return testEntry{Epoch: testTerm(term)} }
	plain := func(offset int, terms ...int) *plainRaft {
		raft := &plainRaft{offset: offset, lastApplied: 5}
		for _, term := range terms {
			raft.log = append(raft.log, entry(term))
		}
		return raft
	}
	type nested = struct{ Term, Index int }
	for name, states := range map[string][4]any{
		"dummy entry holds the snapshot": {plain(0, 0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(5, 1, 1, 2), plain(7, 2)},
		"no dummy entry": {plain(0),
			plain(0, 1, 1, 1, 1, 1, 1, 2), plain(5, 1, 2), plain(7)},
		"snapshot removes the dummy entry": {plain(0, 0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(5, 1, 2), plain(7)},
		"offset is the index after the snapshot": {plain(0, 0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(6, 1, 2), plain(8)},
		"dummy is added with the first entry": {plain(0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(5, 1, 1, 2), plain(7, 2)},
		"compacted entries are kept": {plain(0, 0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(5, 0, 1, 1, 1, 1, 1, 1, 2),
			plain(7, 0, 1, 1, 1, 1, 1, 1, 2)},
		"compacted entries are zeroed": {plain(0, 0),
			plain(0, 0, 1, 1, 1, 1, 1, 1, 2), plain(6, 0, 0, 0, 0, 0, 1, 1, 2),
			plain(8, 0, 0, 0, 0, 0, 0, 0, 2)},
		"indexes in entries": {&nestedRaft{},
			&nestedRaft{log: []nested{{1, 1}, {1, 2}, {1, 3}, {1, 4}, {1, 5}, {1, 6}, {2, 7}}},
			&nestedRaft{log: []nested{{1, 6}, {2, 7}}, snapshot: struct{ Index, Term int }{5, 1}},
			&nestedRaft{snapshot: struct{ Index, Term int }{7, 2}}},
		"separate slice of terms": {&splitRaft{logTerms: []int{0}},
			&splitRaft{logTerms: []int{0, 1, 1, 1, 1, 1, 1, 2}},
			&splitRaft{logTerms: []int{1, 1, 2}, begin: 5},
			&splitRaft{logTerms: []int{2}, begin: 7}},
	} {
		t.Run(name, func(t *testing.T) {
			delete(layouts, reflect.TypeOf(states[0]).Elem())
			log := layoutOf(reflect.TypeOf(states[0]).Elem()).log
			at := func(i int) unsafe.Pointer { return reflect.ValueOf(states[i]).UnsafePointer() }
			log.initialize(at(0))
			var view logView
			for i, want := range []string{"0 []", "7 [[1 1] [7 2]]", "7 [[6 1] [7 2]]", "7 []"} {
				if i > 1 {
					log.inferSnapshotLayout(at(i), 2*i+1, &view)
				}
				view.read(log, at(i))
				if got := fmt.Sprint(view.last, view.runs); got != want {
					t.Errorf("state %d: got %s, want %s", i, got, want)
				}
			}
		})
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
			clear(layouts)
			clear(entryTypes)
			raft := &numberedRaft{}
			s := &Server{raft: unsafe.Pointer(raft), layout: layoutOf(reflect.TypeFor[numberedRaft]())}
			s.layout.initialize(s.raft)
			for i, id := range test.ids {
				raft.log = append(raft.log, numbered{id, 1 + i/2, i})
				s.traceState()
				if i > 1 {
					s.calibrateLogIndexes(i, test.last-3+i, 2)
				}
			}
			s.log.read(s.layout.log, s.raft)
			if got := fmt.Sprint(s.log.last, s.log.runs); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
			if errors := s.layout.log.corrections; errors > 1 {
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
	s := &Server{raft: unsafe.Pointer(raft), layout: layoutOf(reflect.TypeFor[zeroRaft]())}
	s.layout.initialize(s.raft)
	for index := range 4 {
		raft.log = append(raft.log, entry{index, 1, 10 * index})
		s.traceState()
		if index > 0 {
			s.calibrateLogIndexes(10*index, index, 1)
		}
		raft.commitIndex = index
	}
	s.traceState()
	got := fmt.Sprint(s.log.last, s.log.runs, s.readCommit(), s.readApplied())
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
	s := &Server{raft: unsafe.Pointer(raft), layout: layoutOf(reflect.TypeFor[relativeRaft]())}
	s.layout.initialize(s.raft)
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
	s := &Server{raft: unsafe.Pointer(raft), layout: layoutOf(reflect.TypeFor[hidingRaft]())}
	s.layout.initialize(s.raft)
	for term := 1; term <= 2; term++ {
		raft.log = append(raft.log, entry{nil, term - 1, 2*term - 1, term})
		raft.log = append(raft.log, entry{10 * term, term, 2 * term, term})
		s.traceState()
		s.calibrateLogIndexes(10*term, term, term)
	}
	if got, want := fmt.Sprint(s.log.last, s.log.runs), "4 [[1 1] [3 2]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
