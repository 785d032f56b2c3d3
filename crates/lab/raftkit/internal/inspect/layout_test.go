package inspect

import (
	"reflect"
	"testing"
	"unsafe"
)

// A testRaft is a test server whose state fields have unconventional types.
type testRaft struct {
	status struct {
		role  string
		terms *int
	}
	currentTerm uint8
	voteFor     map[testTerm]int16
	logs        map[int]testEntry
	lastApplied *int32
	commitIdx   int64
	nextIndex   []int
}

func TestFieldsAreFoundByNamesAndTypes(t *testing.T) {
	applied := int32(4)
	raft := &testRaft{currentTerm: 7, commitIdx: 5, lastApplied: &applied,
		voteFor: map[testTerm]int16{7: 2}, logs: map[int]testEntry{1: {3, "a"}, 2: {7, "b"}}}
	raft.status.role = "leader"
	l, server := LayoutOf(reflect.TypeFor[testRaft]()), unsafe.Pointer(raft)
	if term := l.Term.ReadInt(server); term != 7 {
		t.Errorf("term %d", term)
	}
	if l.VoteInTerm(7, server) != 2 || l.VoteInTerm(6, server) != -1 {
		t.Errorf("votes %d and %d", l.VoteInTerm(7, server), l.VoteInTerm(6, server))
	}
	if l.Commit.ReadInt(server) != 5 || l.Applied.ReadInt(server) != 4 {
		t.Errorf("commit %d, applied %d", l.Commit.ReadInt(server), l.Applied.ReadInt(server))
	}
	before := l.ReadRole(server)
	if raft.status.role = "follower"; l.ReadRole(server) == before {
		t.Error("role field was not found")
	}
	var log LogView
	log.Read(l.Log, server)
	if !reflect.DeepEqual(log.Runs, [][2]int{{1, 3}, {2, 7}}) || log.Last != 2 {
		t.Errorf("%v", log)
	}
	raft.lastApplied, raft.voteFor, raft.logs = nil, nil, nil
	log.Read(l.Log, server)
	if l.Applied.ReadInt(server) != -1 || l.VoteInTerm(7, server) != -1 || len(log.Runs) != 0 {
		t.Errorf("nil fields: got log %v", log)
	}
}

func TestEntryTermMayHaveAnyName(t *testing.T) {
	type entry struct {
		Team    int
		Command any
	}
	entries := []entry{{3, "a"}, {7, "b"}}
	found := EntryTypeOf(reflect.TypeFor[entry]())
	if found == nil || found.Term.ReadInt(found.EntryAt(unsafe.Pointer(&entries[0]), 1)) != 7 {
		t.Fatalf("%v", found)
	}
	type message struct{ Command, Index int }
	type timer struct {
		Event      any
		From, Till int
	}
	for _, other := range []reflect.Type{reflect.TypeFor[message](), reflect.TypeFor[timer]()} {
		if found := EntryTypeOf(other); found != nil {
			t.Errorf("%v should not be detected as an entry type, got %v", other, found)
		}
	}
}

func TestIndexPatternsMatchPtrAndCursorSuffixes(t *testing.T) {
	for _, names := range [][2]string{{"commit_ptr", "apply_ptr"}, {"commitCursor", "applyCursor"}} {
		if !commitName.matches(names[0]) || !appliedName.matches(names[1]) {
			t.Errorf("%v should match the index name patterns", names)
		}
	}
}

type testTerm int

type testEntry struct {
	Epoch   testTerm
	Command any
}
