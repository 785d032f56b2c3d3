package assignments

import (
	"fmt"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/source"
)

// In timerSignalsSource, exactly the lines marked "// restarts" reset the election timer.
const timerSignalsSource = `package raft

type Raft struct {
	heard, granted, again, requests, commits chan bool
	received, isCandidate                    bool
	heartbeat                                int32
	elapsed, votes                           int
	timer                                    *time.Timer
}

func Make() {}

func (rf *Raft) waitForElection() {
	for {
		select {
		case <-rf.heard:
		case <-rf.granted:
		case <-time.After(timeout()):
			rf.runForLeader()
		}
	}
}

func (rf *Raft) loop() {
	for {
		select {
		case <-rf.again:
			rf.timer.Reset(timeout())
		case <-rf.requests:
		case <-rf.timer.C:
			rf.startElection()
		}
	}
}

func (rf *Raft) apply() {
	select {
	case <-rf.commits:
	case <-time.After(10):
	}
}

func (rf *Raft) tick() {
	time.Sleep(10)
	rf.elapsed++
	rf.votes++
	if !rf.received || rf.elapsed > 10 || rf.votes > 2 {
		rf.isCandidate = true
	}
	rf.received = false
	atomic.StoreInt32(&rf.heartbeat, 0)
}

func notify(to chan bool) { to <- true }
func drain(from chan bool) { <-from }

func (rf *Raft) RequestVote() {
	rf.heard <- true // restarts
	select {
	case rf.granted <- true: // restarts
	default:
	}
	notify(rf.again) // restarts
	drain(rf.again)
	go func() {
		rf.heard <- true
	}() // restarts
	go func() {
		rf.mu.Lock()
		rf.heard <- true
	}()
	rf.requests <- true
	rf.commits <- true
	rf.received = true // restarts
	atomic.StoreInt32(&rf.heartbeat, 1) // restarts
	rf.elapsed = 0 // restarts
	rf.isCandidate = false
	rf.votes = 0
}
`

func TestDetectsElectionTimerSignals(t *testing.T) {
	file := labtest.ParseSource(t, "raft.go", timerSignalsSource)
	Hook([]*source.File{file}, "Raft")
	edited := labtest.ParseSource(t, "raft.go", file.EditedText())
	_, handler, _ := strings.Cut(edited.Text, "RequestVote")
	for _, line := range strings.Split(handler, "\n") {
		if strings.Contains(line, "TimerRestarted") != strings.Contains(line, "// restarts") {
			t.Error(line)
		}
	}
}

func TestInfersEntryElementsFromLiteral(t *testing.T) {
	for entry, want := range map[string]string{
		`[2]interface{}{command, rf.term}`:                        "[command rf.term]",
		`map[string]interface{}{"Term": rf.term, "Cmd": command}`: "[Term Cmd]",
	} {
		file := labtest.ParseSource(t, "raft.go", `package raft

type Raft struct{ term int; log []`+entry[:strings.LastIndex(entry, "{")]+` }

func (rf *Raft) Start(command int) {
	print([]interface{}{rf.term, "starts"})
	rf.log = append(rf.log, `+entry+`)
}
`)
		if got := fmt.Sprint(Hook([]*source.File{file}, "Raft").elements); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
