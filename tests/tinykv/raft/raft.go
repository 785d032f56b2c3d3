// Package raft is a minimal Raft with the same identifiers as TinyKV, used to test raftkit.
package raft

import (
	"math/rand"

	pb "tinykv/proto/pkg/eraftpb"
)

type StateType int

const (
	StateFollower StateType = iota
	StateCandidate
	StateLeader
)

// Progress is the leader's view of a peer's log.
type Progress struct{ Match, Next uint64 }

const (
	heartbeatTicks = 5
	electionTicks  = 25
)

type Raft struct {
	id      uint64
	Term    uint64
	Vote    uint64
	RaftLog *RaftLog
	State   StateType

	Prs     map[uint64]*Progress
	votes   map[uint64]bool
	msgs    []pb.Message
	elapsed int
	timeout int
}

func newRaft(id uint64, peers []uint64, storage Storage) *Raft {
	term, vote, entries := storage.InitialState()
	last := uint64(len(entries))
	log := &RaftLog{storage: storage, entries: entries, stabled: last}
	r := &Raft{id: id, Term: term, Vote: vote, RaftLog: log, Prs: map[uint64]*Progress{}}
	for _, peer := range peers {
		r.Prs[peer] = &Progress{}
	}
	r.resetElectionTimer()
	return r
}

// resetElectionTimer restarts the timer with a new random timeout.
func (r *Raft) resetElectionTimer() {
	r.elapsed, r.timeout = 0, electionTicks+rand.Intn(electionTicks)
}

func (r *Raft) tick() {
	r.elapsed++
	switch {
	case r.State == StateLeader && r.elapsed >= heartbeatTicks:
		r.elapsed = 0
		r.broadcast()
	case r.State != StateLeader && r.elapsed >= r.timeout:
		r.campaign()
	}
}

func (r *Raft) becomeFollower(term uint64) {
	if term > r.Term {
		r.Term, r.Vote = term, 0
	}
	r.State = StateFollower
}

func (r *Raft) campaign() {
	r.Term, r.Vote, r.State = r.Term+1, r.id, StateCandidate
	r.votes = map[uint64]bool{r.id: true}
	r.resetElectionTimer()
	last := r.RaftLog.LastIndex()
	term, _ := r.RaftLog.Term(last)
	for peer := range r.Prs {
		if peer != r.id {
			r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVote, To: peer, Index: last,
				LogTerm: term})
		}
	}
	r.countVotes()
}

func (r *Raft) countVotes() {
	if r.State != StateCandidate || 2*len(r.votes) <= len(r.Prs) {
		return
	}
	r.State, r.elapsed = StateLeader, 0
	for _, progress := range r.Prs {
		*progress = Progress{Next: r.RaftLog.LastIndex() + 1}
	}
	r.propose(nil) // so that entries of older terms commit
}

// propose appends an entry and returns its index. It fails unless this peer is the leader.
func (r *Raft) propose(data []byte) (index uint64, ok bool) {
	if r.State != StateLeader {
		return 0, false
	}
	index = r.RaftLog.LastIndex() + 1
	r.RaftLog.accept([]*pb.Entry{{Index: index, Term: r.Term, Data: data}})
	r.Prs[r.id].Match = index
	r.broadcast()
	r.commit()
	return index, true
}

func (r *Raft) broadcast() {
	for peer, progress := range r.Prs {
		if peer != r.id {
			before := progress.Next - 1
			term, _ := r.RaftLog.Term(before)
			r.send(pb.Message{MsgType: pb.MessageType_MsgAppend, To: peer, Index: before,
				LogTerm: term, Commit: r.RaftLog.committed, Entries: r.RaftLog.after(before)})
		}
	}
}

// commit commits the latest entry of the current term that a majority has replicated.
func (r *Raft) commit() {
	for index := r.RaftLog.LastIndex(); index > r.RaftLog.committed; index-- {
		count := 0
		for _, progress := range r.Prs {
			if progress.Match >= index {
				count++
			}
		}
		if 2*count > len(r.Prs) && r.RaftLog.matches(index, r.Term) {
			r.RaftLog.committed = index
			return
		}
	}
}

func (r *Raft) send(m pb.Message) {
	m.From, m.Term = r.id, r.Term
	r.msgs = append(r.msgs, m)
}

func (r *Raft) Step(m pb.Message) error {
	if m.Term > r.Term {
		r.becomeFollower(m.Term)
	}
	switch m.MsgType {
	case pb.MessageType_MsgRequestVote:
		r.handleRequestVote(m)
	case pb.MessageType_MsgAppend:
		r.handleAppend(m)
	case pb.MessageType_MsgRequestVoteResponse:
		if m.Term == r.Term && !m.Reject && r.State == StateCandidate {
			r.votes[m.From] = true
			r.countVotes()
		}
	case pb.MessageType_MsgAppendResponse:
		if m.Term == r.Term && r.State == StateLeader {
			r.handleAppendResponse(m)
		}
	}
	return nil
}

func (r *Raft) handleRequestVote(m pb.Message) {
	last := r.RaftLog.LastIndex()
	term, _ := r.RaftLog.Term(last)
	isUpToDate := m.LogTerm > term || m.LogTerm == term && m.Index >= last
	granted := m.Term == r.Term && isUpToDate && (r.Vote == 0 || r.Vote == m.From)
	if granted {
		r.Vote = m.From
		r.resetElectionTimer()
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, To: m.From, Reject: !granted})
}

func (r *Raft) handleAppend(m pb.Message) {
	response := pb.Message{MsgType: pb.MessageType_MsgAppendResponse, To: m.From, Reject: true}
	if m.Term == r.Term {
		r.becomeFollower(m.Term)
		r.resetElectionTimer()
		if r.RaftLog.matches(m.Index, m.LogTerm) {
			r.RaftLog.accept(m.Entries)
			response.Reject, response.Index = false, m.Index+uint64(len(m.Entries))
			if last := min(m.Commit, response.Index); last > r.RaftLog.committed {
				r.RaftLog.committed = last
			}
		}
	}
	r.send(response)
}

func (r *Raft) handleAppendResponse(m pb.Message) {
	progress := r.Prs[m.From]
	switch {
	case !m.Reject && m.Index > progress.Match:
		progress.Match, progress.Next = m.Index, m.Index+1
		r.commit()
	case m.Reject && progress.Next > progress.Match+1:
		progress.Next--
	}
}

func (r *Raft) addNode(id uint64) { r.Prs[id] = &Progress{Next: 1} }

func (r *Raft) removeNode(id uint64) { delete(r.Prs, id) }

func min(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}
