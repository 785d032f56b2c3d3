// Package raft implements Raft in one file, with one mutex.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"

	"lab/labrpc"
)

const heartbeatTime = 100 * time.Millisecond

type role int

const (
	follower role = iota
	candidate
	leader
)

// An Entry is a command in the log.
type Entry struct {
	Term    int
	Command interface{}
}

// Raft is one server.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	dead      int32
	applyCh   chan ApplyMsg
	applyCond *sync.Cond

	currentTerm int
	votedFor    int
	// log[0] is a placeholder for the last entry in the snapshot, if there is one.
	log               []Entry
	lastIncludedIndex int

	state        role
	commitIndex  int
	lastApplied  int
	nextIndex    []int
	matchIndex   []int
	electionTime time.Time
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.state == leader
}

func (rf *Raft) lastIndex() int         { return rf.lastIncludedIndex + len(rf.log) - 1 }
func (rf *Raft) entry(index int) *Entry { return &rf.log[index-rf.lastIncludedIndex] }
func (rf *Raft) lastTerm() int          { return rf.log[len(rf.log)-1].Term }
func (rf *Raft) Kill()                  { atomic.StoreInt32(&rf.dead, 1); rf.applyCond.Broadcast() }
func (rf *Raft) killed() bool           { return atomic.LoadInt32(&rf.dead) == 1 }

func (rf *Raft) persist(snapshot []byte) {
	var buffer bytes.Buffer
	encoder := gob.NewEncoder(&buffer)
	for _, value := range []interface{}{rf.currentTerm, rf.votedFor, rf.lastIncludedIndex, rf.log} {
		if err := encoder.Encode(value); err != nil {
			panic(err)
		}
	}
	rf.persister.Save(buffer.Bytes(), snapshot)
}

func (rf *Raft) readPersist(data []byte) {
	if len(data) == 0 {
		return
	}
	decoder := gob.NewDecoder(bytes.NewReader(data))
	state := []interface{}{&rf.currentTerm, &rf.votedFor, &rf.lastIncludedIndex, &rf.log}
	for _, value := range state {
		if err := decoder.Decode(value); err != nil {
			panic(err)
		}
	}
	rf.commitIndex, rf.lastApplied = rf.lastIncludedIndex, rf.lastIncludedIndex
}

// Snapshot discards all entries up to and including index.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index <= rf.lastIncludedIndex {
		return
	}
	rf.log = append([]Entry{{Term: rf.entry(index).Term}}, rf.log[index-rf.lastIncludedIndex+1:]...)
	rf.lastIncludedIndex = index
	rf.persist(snapshot)
}

func (rf *Raft) resetElectionTime() {
	wait := 3*heartbeatTime + time.Duration(rand.Int63n(int64(3*heartbeatTime)))
	rf.electionTime = time.Now().Add(wait)
}

func (rf *Raft) becomeFollower(term int) {
	rf.state = follower
	if term > rf.currentTerm {
		rf.currentTerm = term
		rf.votedFor = -1
		rf.persist(rf.persister.ReadSnapshot())
	}
}

type RequestVoteArgs struct {
	Term, CandidateId, LastLogIndex, LastLogTerm int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if args.Term > rf.currentTerm {
		rf.becomeFollower(args.Term)
	}
	reply.Term = rf.currentTerm
	isUpToDate := args.LastLogTerm > rf.lastTerm() ||
		args.LastLogTerm == rf.lastTerm() && args.LastLogIndex >= rf.lastIndex()
	canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId
	if args.Term == rf.currentTerm && canVote && isUpToDate {
		rf.votedFor = args.CandidateId
		rf.persist(rf.persister.ReadSnapshot())
		rf.resetElectionTime()
		reply.VoteGranted = true
	}
}

func (rf *Raft) startElection() {
	rf.state = candidate
	rf.currentTerm++
	rf.votedFor = rf.me
	rf.persist(rf.persister.ReadSnapshot())
	rf.resetElectionTime()
	args := RequestVoteArgs{rf.currentTerm, rf.me, rf.lastIndex(), rf.lastTerm()}
	votes := 1
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		go func(i int) {
			reply := RequestVoteReply{}
			if !rf.peers[i].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if reply.Term > rf.currentTerm {
				rf.becomeFollower(reply.Term)
			}
			if !reply.VoteGranted || rf.state != candidate || rf.currentTerm != args.Term {
				return
			}
			if votes++; votes == len(rf.peers)/2+1 {
				rf.becomeLeader()
			}
		}(i)
	}
}

func (rf *Raft) becomeLeader() {
	rf.state = leader
	for i := range rf.peers {
		rf.nextIndex[i], rf.matchIndex[i] = rf.lastIndex()+1, 0
	}
	rf.broadcast()
}

type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                                 []Entry
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	// NextIndex is the index at which the leader should retry.
	NextIndex int
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if args.Term >= rf.currentTerm {
		rf.becomeFollower(args.Term)
		rf.resetElectionTime()
	}
	reply.Term = rf.currentTerm
	if args.Term < rf.currentTerm {
		return
	}
	if args.PrevLogIndex > rf.lastIndex() {
		reply.NextIndex = rf.lastIndex() + 1
		return
	}
	if args.PrevLogIndex < rf.lastIncludedIndex {
		reply.NextIndex = rf.lastIncludedIndex + 1
		return
	}
	if term := rf.entry(args.PrevLogIndex).Term; term != args.PrevLogTerm {
		// Back up past all entries of the conflicting term.
		reply.NextIndex = args.PrevLogIndex
		for reply.NextIndex > rf.lastIncludedIndex+1 && rf.entry(reply.NextIndex-1).Term == term {
			reply.NextIndex--
		}
		return
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index > rf.lastIndex() || rf.entry(index).Term != entry.Term {
			kept := index - rf.lastIncludedIndex
			rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)
			rf.persist(rf.persister.ReadSnapshot())
			break
		}
	}
	commit := min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries))
	if commit > rf.commitIndex {
		rf.commitIndex = commit
		rf.applyCond.Broadcast()
	}
	reply.Success = true
}

type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

type InstallSnapshotReply struct{ Term int }

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if args.Term >= rf.currentTerm {
		rf.becomeFollower(args.Term)
		rf.resetElectionTime()
	}
	reply.Term = rf.currentTerm
	if args.Term < rf.currentTerm || args.LastIncludedIndex <= rf.commitIndex {
		return
	}
	index, term := args.LastIncludedIndex, args.LastIncludedTerm
	log := []Entry{{Term: term}}
	if index < rf.lastIndex() && rf.entry(index).Term == term {
		log = append(log, rf.log[index-rf.lastIncludedIndex+1:]...)
	}
	rf.log, rf.lastIncludedIndex, rf.commitIndex = log, index, index
	rf.persist(args.Data)
	rf.applyCond.Broadcast()
}

func (rf *Raft) broadcast() {
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		if rf.nextIndex[i] <= rf.lastIncludedIndex {
			go rf.sendSnapshot(i, InstallSnapshotArgs{rf.currentTerm, rf.me, rf.lastIncludedIndex,
				rf.log[0].Term, rf.persister.ReadSnapshot()})
			continue
		}
		previous := rf.nextIndex[i] - 1
		entries := append([]Entry{}, rf.log[previous+1-rf.lastIncludedIndex:]...)
		go rf.sendEntries(i, AppendEntriesArgs{rf.currentTerm, rf.me, previous,
			rf.entry(previous).Term, rf.commitIndex, entries})
	}
}

func (rf *Raft) sendSnapshot(i int, args InstallSnapshotArgs) {
	reply := InstallSnapshotReply{}
	if !rf.peers[i].Call("Raft.InstallSnapshot", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Term > rf.currentTerm {
		rf.becomeFollower(reply.Term)
	} else if rf.state == leader && rf.currentTerm == args.Term {
		rf.matchIndex[i] = max(rf.matchIndex[i], args.LastIncludedIndex)
		rf.nextIndex[i] = max(rf.nextIndex[i], rf.matchIndex[i]+1)
	}
}

func (rf *Raft) sendEntries(i int, args AppendEntriesArgs) {
	reply := AppendEntriesReply{}
	if !rf.peers[i].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Term > rf.currentTerm {
		rf.becomeFollower(reply.Term)
	}
	if rf.state != leader || rf.currentTerm != args.Term {
		return
	}
	if !reply.Success {
		if rf.nextIndex[i] == args.PrevLogIndex+1 {
			rf.nextIndex[i] = max(reply.NextIndex, rf.matchIndex[i]+1)
		}
		return
	}
	rf.matchIndex[i] = max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))
	rf.nextIndex[i] = max(rf.nextIndex[i], rf.matchIndex[i]+1)
	rf.advanceCommit()
}

// advanceCommit commits the latest entry of the current term that a majority has replicated.
func (rf *Raft) advanceCommit() {
	for index := rf.lastIndex(); index > rf.commitIndex; index-- {
		if rf.entry(index).Term != rf.currentTerm {
			return
		}
		count := 1
		for i := range rf.peers {
			if i != rf.me && rf.matchIndex[i] >= index {
				count++
			}
		}
		if count > len(rf.peers)/2 {
			rf.commitIndex = index
			rf.applyCond.Broadcast()
			return
		}
	}
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.state != leader || rf.killed() {
		return -1, rf.currentTerm, false
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, command})
	rf.persist(rf.persister.ReadSnapshot())
	rf.broadcast()
	return rf.lastIndex(), rf.currentTerm, true
}

func (rf *Raft) ticker() {
	for !rf.killed() {
		rf.mu.Lock()
		if rf.state == leader {
			rf.broadcast()
		} else if time.Now().After(rf.electionTime) {
			rf.startElection()
		}
		wait := 20 * time.Millisecond
		if rf.state == leader {
			wait = heartbeatTime
		}
		rf.mu.Unlock()
		time.Sleep(wait)
	}
}

// applier delivers messages in order. It unlocks to send, because the service may call Snapshot.
func (rf *Raft) applier() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.killed() {
		var message ApplyMsg
		switch {
		case rf.lastApplied < rf.lastIncludedIndex:
			rf.lastApplied = rf.lastIncludedIndex
			message = ApplyMsg{SnapshotValid: true, Snapshot: rf.persister.ReadSnapshot(),
				SnapshotTerm: rf.log[0].Term, SnapshotIndex: rf.lastIncludedIndex}
		case rf.lastApplied < rf.commitIndex:
			rf.lastApplied++
			message = ApplyMsg{CommandValid: true, Command: rf.entry(rf.lastApplied).Command,
				CommandIndex: rf.lastApplied}
		default:
			rf.applyCond.Wait()
			continue
		}
		rf.mu.Unlock()
		rf.applyCh <- message
		rf.mu.Lock()
	}
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, votedFor: -1,
		log: make([]Entry, 1)}
	rf.nextIndex, rf.matchIndex = make([]int, len(peers)), make([]int, len(peers))
	rf.applyCond = sync.NewCond(&rf.mu)
	rf.readPersist(persister.ReadRaftState())
	rf.resetElectionTime()
	go rf.ticker()
	go rf.applier()
	return rf
}
