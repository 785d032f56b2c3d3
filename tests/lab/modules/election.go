package raft

import (
	"math/rand"
	"time"
)

const (
	minElectionTimeout = 300 * time.Millisecond
	pollInterval       = 15 * time.Millisecond
)

type elections struct{ next time.Time }

func (e *elections) postpone() {
	e.next = time.Now().Add(minElectionTimeout + time.Duration(rand.Int63n(int64(minElectionTimeout))))
}

type VoteRequest struct{ Term, Candidate, LastIndex, LastTerm int }

type VoteReply struct {
	Term    int
	Granted bool
}

func (rf *Raft) HandleVote(request *VoteRequest, reply *VoteReply) {
	rf.Lock()
	defer rf.Unlock()
	isCurrent := rf.observe(request.Term)
	reply.Term = rf.hard.Term
	if isCurrent && rf.canVoteFor(request) {
		rf.vote(request.Candidate)
		reply.Granted = true
	}
}

func (rf *Raft) canVoteFor(request *VoteRequest) bool {
	if rf.hard.Vote != none && rf.hard.Vote != request.Candidate {
		return false
	}
	if request.LastTerm != rf.raftLog.lastTerm() {
		return request.LastTerm > rf.raftLog.lastTerm()
	}
	return request.LastIndex >= rf.raftLog.lastIndex()
}

func (rf *Raft) vote(candidate int) {
	rf.hard.Vote = candidate
	rf.elections.postpone()
	rf.save()
}

// watchLeader starts an election when the election timeout expires.
func (rf *Raft) watchLeader() {
	for !rf.stopped.Load() {
		time.Sleep(pollInterval)
		rf.Lock()
		if !rf.isLeader() && time.Now().After(rf.elections.next) {
			rf.campaign()
		}
		rf.Unlock()
	}
}

func (rf *Raft) campaign() {
	rf.observe(rf.hard.Term + 1)
	rf.vote(rf.me)
	request := VoteRequest{rf.hard.Term, rf.me, rf.raftLog.lastIndex(), rf.raftLog.lastTerm()}
	votes := make(chan bool, len(rf.peers))
	for i := range rf.peers {
		if i != rf.me {
			go func(i int) { votes <- rf.requestVote(i, request) }(i)
		}
	}
	go rf.countVotes(request.Term, votes)
}

func (rf *Raft) requestVote(from int, request VoteRequest) bool {
	reply := VoteReply{}
	if !rf.peers[from].Call("Raft.HandleVote", &request, &reply) {
		return false
	}
	rf.Lock()
	defer rf.Unlock()
	rf.observe(reply.Term)
	return reply.Granted
}

func (rf *Raft) countVotes(term int, votes chan bool) {
	count := 1
	for range len(rf.peers) - 1 {
		if !<-votes {
			continue
		}
		if count++; count == len(rf.peers)/2+1 {
			rf.Lock()
			if rf.hard.Term == term {
				rf.becomeLeader()
			}
			rf.Unlock()
		}
	}
}

func (rf *Raft) becomeLeader() {
	rf.leader = rf.me
	for i := range rf.progress {
		rf.progress[i].match, rf.progress[i].next = 0, rf.raftLog.lastIndex()+1
	}
	rf.wakeAll()
}
