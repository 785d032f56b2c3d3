//go:build !wasip1

package raftkit

import (
	"reflect"
	"strings"
	"testing"
	"unsafe"
)

type testTerm int

type testEntry struct {
	Epoch   testTerm
	Command any
}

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
	l, server := layoutOf(reflect.TypeFor[testRaft]()), unsafe.Pointer(raft)
	if term := l.term.readInt(server); term != 7 {
		t.Errorf("term %d", term)
	}
	if l.voteInTerm(7, server) != 2 || l.voteInTerm(6, server) != -1 {
		t.Errorf("votes %d and %d", l.voteInTerm(7, server), l.voteInTerm(6, server))
	}
	if l.commit.readInt(server) != 5 || l.applied.readInt(server) != 4 {
		t.Errorf("commit %d, applied %d", l.commit.readInt(server), l.applied.readInt(server))
	}
	before := l.readRole(server)
	if raft.status.role = "follower"; l.readRole(server) == before {
		t.Error("role field was not found")
	}
	var log logView
	log.read(l.log, server)
	if !reflect.DeepEqual(log.runs, [][2]int{{1, 3}, {2, 7}}) || log.last != 2 {
		t.Errorf("%v", log)
	}
	raft.lastApplied, raft.voteFor, raft.logs = nil, nil, nil
	log.read(l.log, server)
	if l.applied.readInt(server) != -1 || l.voteInTerm(7, server) != -1 || len(log.runs) != 0 {
		t.Errorf("nil fields: got log %v", log)
	}
}

func TestEntryTermMayHaveAnyName(t *testing.T) {
	type entry struct {
		Team    int
		Command any
	}
	entries := []entry{{3, "a"}, {7, "b"}}
	found := entryTypeOf(reflect.TypeFor[entry]())
	if found == nil || found.term.readInt(found.entryAt(unsafe.Pointer(&entries[0]), 1)) != 7 {
		t.Fatalf("%v", found)
	}
	type message struct{ Command, Index int }
	type timer struct {
		Event      any
		From, Till int
	}
	for _, other := range []reflect.Type{reflect.TypeFor[message](), reflect.TypeFor[timer]()} {
		if found := entryTypeOf(other); found != nil {
			t.Errorf("%v should not be detected as an entry type, got %v", other, found)
		}
	}
}

// A voteRaft has no sentinel value for its vote, and a field that is never assigned after Make.
type voteRaft struct {
	lastApplied int
	commit_id_  int
	choice      int
	has_voted   bool
}

func TestVoteIsIgnoredUntilHasVotedIsSet(t *testing.T) {
	defer func() { Assignments, VoteField = nil, "" }()
	VoteField = " voteRaft.choice "
	Assignments = []Assignment{{"", " voteRaft.lastApplied ", true}, {"", " voteRaft. ", true},
		{"", " voteRaft.commit_id_ voteRaft.choice voteRaft.has_voted ", false}}
	raft := &voteRaft{}
	s := &Server{raft: unsafe.Pointer(raft), layout: layoutOf(reflect.TypeFor[voteRaft]())}
	s.layout.initialize(s.raft)
	if vote := s.layout.voteInTerm(1, s.raft); vote != -1 {
		t.Errorf("new server: got vote %d, want -1", vote)
	}
	raft.has_voted, raft.commit_id_ = true, 4
	if vote := s.layout.voteInTerm(1, s.raft); vote != 0 {
		t.Errorf("got vote %d, want 0", vote)
	}
	// The server does not track the applied index. The service has received entry 3.
	s.delivered = applyMsgIndex(struct{ CommandIndex, SnapshotIndex int }{3, 0})
	if commit, applied := s.readCommit(), s.readApplied(); commit != 4 || applied != 3 {
		t.Errorf("commit %d, applied %d", commit, applied)
	}
}

func TestArbitraryValueEncodesAsJSON(t *testing.T) {
	type inner struct{ Term, Index int }
	value := struct {
		Text    string
		Entries []inner
		Data    []byte
		Next    *inner
		Any     any
		Number  float64
	}{"\"ä\n", []inner{{1, 1}, {1, 2}, {2, 3}}, make([]byte, 9), nil, []int{1}, 0.5}
	hostLines = nil
	newLine().addValue("is", value).write()
	want := `{"is":{"Text":"\"...","Entries":[[2,1],[1,2]],"Data":{"size":9},"Next":null,` +
		`"Any":{"size":1},"Number":0.5}}`
	if got := strings.Join(hostLines, ""); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestFunctionNameOmitsReceiver(t *testing.T) {
	for name, want := range map[string]string{
		"startElection":                "startElection",
		"(*Raft).startElection.func1":  "startElection",
		"(*list[...]).add":             "add",
		"log.last":                     "last",
		"Make.func2.1":                 "Make",
		"(*Raft).ticker.gowrap1":       "ticker",
		"(*Raft).persist.deferwrap1.2": "persist",
	} {
		if got := shortFunctionName(name); got != want {
			t.Errorf("%s: %s", name, got)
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
