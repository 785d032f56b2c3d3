package raft

import (
	"bytes"
	"encoding/gob"
	"time"
)

// savedState is the state that a server persists.
type savedState struct {
	Hard                        hardState
	SnapshotIndex, SnapshotTerm int
	Entries                     []logEntry
}

func (rf *Raft) save() { rf.saveWith(rf.disk.ReadSnapshot()) }

func (rf *Raft) saveWith(snapshot []byte) {
	var buffer bytes.Buffer
	log := rf.raftLog
	state := savedState{rf.hard, log.snapshotIndex, log.snapshotTerm, log.entries}
	if err := gob.NewEncoder(&buffer).Encode(state); err != nil {
		panic(err)
	}
	rf.disk.Save(buffer.Bytes(), snapshot)
}

func (rf *Raft) restore() {
	data := rf.disk.ReadRaftState()
	if len(data) == 0 {
		return
	}
	var state savedState
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&state); err != nil {
		panic(err)
	}
	rf.hard = state.Hard
	rf.raftLog = &raftLog{entries: state.Entries,
		snapshotIndex: state.SnapshotIndex, snapshotTerm: state.SnapshotTerm,
		committed: state.SnapshotIndex, lastApplied: state.SnapshotIndex}
}

// apply delivers committed entries to the service, in order.
func (rf *Raft) apply(applyCh chan ApplyMsg) {
	for !rf.stopped.Load() {
		waitFor(rf.applied, time.Second)
		for _, message := range rf.takeCommitted() {
			applyCh <- message
		}
	}
}

func (rf *Raft) takeCommitted() []ApplyMsg {
	rf.Lock()
	defer rf.Unlock()
	log := rf.raftLog
	var messages []ApplyMsg
	if log.lastApplied < log.snapshotIndex {
		messages = append(messages, ApplyMsg{SnapshotValid: true, Snapshot: rf.disk.ReadSnapshot(),
			SnapshotTerm: log.snapshotTerm, SnapshotIndex: log.snapshotIndex})
		log.lastApplied = log.snapshotIndex
	}
	for ; log.lastApplied < log.committed; log.lastApplied++ {
		entry := log.after(log.lastApplied)[0]
		messages = append(messages, ApplyMsg{CommandValid: true, Command: entry.Command,
			CommandIndex: entry.Index})
	}
	return messages
}
