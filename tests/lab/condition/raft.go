// Package raft implements Raft with an RWMutex and condition variables. Its log has no dummy entry,
// and its indexes are zero-based, whereas the lab's start at 1.
package raft

import (
	"bytes"
	"encoding/gob"
	"sync"

	"lab/labrpc"
)

type Log struct {
	Term    int64
	Command interface{}
}

type Raft struct {
	lock       sync.RWMutex
	canApply   *sync.Cond
	canSend    *sync.Cond
	peers      []*labrpc.ClientEnd
	persister  *Persister
	me         int
	isKilled   bool
	state      string
	term       int64
	voteFor    int
	logs       []*Log
	discarded  int   // the number of compacted entries
	lastTerm   int64 // the term of the last compacted entry
	commitIdx  int
	appliedIdx int
	next       []int
	match      []int
	sends      int // incremented whenever there is something to send
	heard      chan bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	r := &Raft{peers: peers, persister: persister, me: me, state: "follower", voteFor: -1,
		commitIdx: -1, appliedIdx: -1, heard: make(chan bool, 1),
		next: make([]int, len(peers)), match: make([]int, len(peers))}
	r.canApply, r.canSend = sync.NewCond(&r.lock), sync.NewCond(&r.lock)
	if data := persister.ReadRaftState(); len(data) > 0 {
		decoder := gob.NewDecoder(bytes.NewReader(data))
		for _, to := range []interface{}{&r.term, &r.voteFor, &r.logs, &r.discarded, &r.lastTerm} {
			must(decoder.Decode(to))
		}
		r.commitIdx, r.appliedIdx = r.discarded-1, r.discarded-1
	}
	go r.waitForElection()
	go r.apply(applyCh)
	go r.sendHeartbeats()
	for peer := range peers {
		if peer != me {
			go r.replicate(peer)
		}
	}
	return r
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (r *Raft) persist(snapshot []byte) {
	var buffer bytes.Buffer
	encoder := gob.NewEncoder(&buffer)
	for _, value := range []interface{}{r.term, r.voteFor, r.logs, r.discarded, r.lastTerm} {
		must(encoder.Encode(value))
	}
	r.persister.Save(buffer.Bytes(), snapshot)
}

func (r *Raft) GetState() (int, bool) {
	r.lock.RLock()
	defer r.lock.RUnlock()
	return int(r.term), r.state == "leader"
}

func (r *Raft) Kill() {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.isKilled = true
	r.canApply.Broadcast()
	r.canSend.Broadcast()
}

// size returns the number of entries, including compacted ones.
func (r *Raft) size() int { return r.discarded + len(r.logs) }

func (r *Raft) termAt(index int) int64 {
	if index < r.discarded {
		return r.lastTerm
	}
	return r.logs[index-r.discarded].Term
}

func (r *Raft) Start(command interface{}) (int, int, bool) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if r.state != "leader" || r.isKilled {
		return -1, -1, false
	}
	r.logs = append(r.logs, &Log{r.term, command})
	r.persist(r.persister.ReadSnapshot())
	r.notifySenders()
	return r.size(), int(r.term), true
}

func (r *Raft) notifySenders() {
	r.sends++
	r.canSend.Broadcast()
}

func (r *Raft) Snapshot(index int, snapshot []byte) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if index > r.discarded {
		r.discard(index)
		r.persist(snapshot)
	}
}

// discard compacts the log so that count entries in total have been discarded.
func (r *Raft) discard(count int) {
	r.lastTerm = r.termAt(count - 1)
	r.logs = append([]*Log(nil), r.logs[count-r.discarded:]...)
	r.discarded = count
}

func (r *Raft) apply(applyCh chan ApplyMsg) {
	r.lock.Lock()
	defer r.lock.Unlock()
	for {
		for r.appliedIdx >= r.commitIdx && !r.isKilled {
			r.canApply.Wait()
		}
		if r.isKilled {
			return
		}
		message := ApplyMsg{}
		if r.appliedIdx+1 < r.discarded {
			message = ApplyMsg{SnapshotValid: true, Snapshot: r.persister.ReadSnapshot(),
				SnapshotTerm: int(r.lastTerm), SnapshotIndex: r.discarded}
			r.appliedIdx = r.discarded - 1
		} else {
			r.appliedIdx++
			command := r.logs[r.appliedIdx-r.discarded].Command
			message = ApplyMsg{CommandValid: true, Command: command, CommandIndex: r.appliedIdx + 1}
		}
		r.lock.Unlock()
		applyCh <- message
		r.lock.Lock()
	}
}

// stepDown makes the server a follower in a newer term.
func (r *Raft) stepDown(term int64) {
	r.term, r.voteFor, r.state = term, -1, "follower"
	r.persist(r.persister.ReadSnapshot())
}
