package inspect

import (
	"fmt"
	"reflect"
	"testing"
	"unsafe"
)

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
			delete(Layouts, reflect.TypeOf(states[0]).Elem())
			log := LayoutOf(reflect.TypeOf(states[0]).Elem()).Log
			at := func(i int) unsafe.Pointer { return reflect.ValueOf(states[i]).UnsafePointer() }
			log.initialize(at(0))
			var view LogView
			for i, want := range []string{"0 []", "7 [[1 1] [7 2]]", "7 [[6 1] [7 2]]", "7 []"} {
				if i > 1 {
					log.InferSnapshotLayout(at(i), 2*i+1, &view)
				}
				view.Read(log, at(i))
				if got := fmt.Sprint(view.Last, view.Runs); got != want {
					t.Errorf("state %d: got %s, want %s", i, got, want)
				}
			}
		})
	}
}

// A plainRaft is a test server whose log entries do not store their index.
type plainRaft struct {
	log         []testEntry
	offset      int
	lastApplied int
}
