package facts

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

const sampleSource = `package raft
type Entry struct{ Index, term int }
type rfsrv struct{}
func (rf *Raft) follow(term int) {
	defer rf.mu.Unlock()
	defer rf.persist()
	if term < rf.term { // rf.term = term
		return
	}
	rf.term = term
	for _, term := range rf.terms {
		rf.note(term)
	}
}
func (rf *Raft) entry(index int) Entry {
	return rf.log[index]
}
`

func TestOutlineIgnoresCommentsAndShadowedParameters(t *testing.T) {
	path := filepath.Join(t.TempDir(), "raft.go")
	if err := os.WriteFile(path, []byte(sampleSource), 0666); err != nil {
		t.Fatal(err)
	}
	all := OutlineFiles([]string{path})
	want := FileOutline{
		IsTester: true,
		Fields:   map[string]int{"Entry.term": 2},
		Functions: []FunctionOutline{
			{Name: "follow", First: 4, Last: 14, Conditions: []int{7}, Assignments: []int{10},
				Forwards: []int{10}, Defers: []int{6}, Returns: []int{8}},
			{Name: "entry", First: 15, Last: 17, Lookups: []int{16}},
		},
	}
	if !reflect.DeepEqual(all[path], want) {
		t.Errorf("%+v", all[path])
	}
}
