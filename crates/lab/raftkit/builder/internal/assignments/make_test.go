package assignments

import (
	"strconv"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/source"
)

// The course's starter code declares fields that many students assign only in Make. The kit must
// not treat such fields as Raft state.
func TestDetectsAssignmentsThatRunOnlyInMake(t *testing.T) {
	const text = `package raft

type Raft struct{ a, b, c, d, e, f int }

func Make() *Raft {
	rf := &Raft{}
	rf.a = 1       // first
	rf.begin()
	go rf.run()
	after(rf.late)
	go func() { rf.b = 1 }()
	return rf
}

func (rf *Raft) begin() { rf.begin2() }
func (rf *Raft) begin2() { rf.c = 1 } // first
func (rf *Raft) run()    { rf.d = 1 }
func (rf *Raft) late()   { rf.e = 1 }
func (rf *Raft) Call()   { rf.f = 1 }
`
	file := labtest.ParseSource(t, "raft.go", text)
	lines := strings.Split(text, "\n")
	all := Hook([]*source.File{file}, "Raft").all
	if len(all) != 6 {
		t.Fatalf("%d assignments", len(all))
	}
	for _, item := range all {
		number, err := strconv.Atoi(strings.TrimPrefix(item.line, "raft.go:"))
		if err != nil {
			t.Fatal(err)
		}
		if line := lines[number-1]; item.onlyInMake != strings.HasSuffix(line, "// first") {
			t.Errorf("%s: %t", line, item.onlyInMake)
		}
	}
}

func TestFindsVoteFieldByUsage(t *testing.T) {
	file := labtest.ParseSource(t, "raft.go", `package raft

type Raft struct{ me, choice, leader int }
type Request struct{ Term, Me int }

func (rf *Raft) RequestVote(args *Request) { rf.leader = args.Me; rf.choice = args.Me }
func (rf *Raft) campaign()                 { rf.choice = rf.me }
`)
	if vote := Hook([]*source.File{file}, "Raft").vote; vote != "Raft.choice" {
		t.Error(vote)
	}
}

// Many solutions record times for other purposes, such as measuring how long a lock is held.
func TestUnrelatedTimestampsAreNotHookedAsTimers(t *testing.T) {
	file := labtest.ParseSource(t, "raft.go", `package raft

import "time"

type Raft struct{ heard, locked, saved time.Time; timer *time.Timer }

func (rf *Raft) GetState() { rf.lock() }
func (rf *Raft) lock()     { rf.locked = time.Now(); print(time.Since(rf.locked)) }
func (rf *Raft) run()      { <-rf.timer.C; print(time.Since(rf.heard)) }
func (rf *Raft) vote()     { rf.heard = time.Now(); rf.saved = time.Now(); rf.timer.Reset(1) }
`)
	Hook([]*source.File{file}, "Raft")
	text := file.EditedText()
	timers := map[string]bool{"heard": true, "timer": true, "locked": false, "saved": false}
	for field, isTimer := range timers {
		if strings.Contains(text, `raftkitMIT.TimerRestarted(rf, "Raft.`+field) != isTimer {
			t.Errorf("%s: %s", field, text)
		}
	}
}
