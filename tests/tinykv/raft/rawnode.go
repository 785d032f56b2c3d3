package raft

import (
	"sort"

	pb "tinykv/proto/pkg/eraftpb"
)

// A Ready holds the state to persist, the messages to send and the entries to apply, in that order.
type Ready struct {
	Term, Vote uint64
	// Last is the last log index. Any later entries on disk are stale.
	Last      uint64
	Entries   []pb.Entry
	Messages  []pb.Message
	Committed []pb.Entry
}

type RawNode struct{ Raft *Raft }

// NewRawNode creates a node from storage. Entries up to index applied are not applied again.
func NewRawNode(id uint64, peers []uint64, storage Storage, applied uint64) *RawNode {
	node := &RawNode{Raft: newRaft(id, peers, storage)}
	node.Raft.RaftLog.committed, node.Raft.RaftLog.applied = applied, applied
	return node
}

func (rn *RawNode) Tick() { rn.Raft.tick() }

func (rn *RawNode) Campaign() { rn.Raft.campaign() }

func (rn *RawNode) Step(m pb.Message) error { return rn.Raft.Step(m) }

func (rn *RawNode) Propose(data []byte) (index uint64, ok bool) { return rn.Raft.propose(data) }

// SetMembers adds and removes peers so that the configuration equals members.
func (rn *RawNode) SetMembers(members []uint64) {
	isMember := map[uint64]bool{}
	for _, id := range members {
		if isMember[id] = true; rn.Raft.Prs[id] == nil {
			rn.Raft.addNode(id)
		}
	}
	for _, id := range nodes(rn.Raft) {
		if !isMember[id] {
			rn.Raft.removeNode(id)
		}
	}
}

func (rn *RawNode) Ready() Ready {
	log := rn.Raft.RaftLog
	ready := Ready{Term: rn.Raft.Term, Vote: rn.Raft.Vote, Last: log.LastIndex(),
		Entries: log.entries[log.stabled:], Messages: rn.Raft.msgs,
		Committed: log.entries[log.applied:log.committed]}
	rn.Raft.msgs = nil
	return ready
}

func (rn *RawNode) Advance(ready Ready) {
	log := rn.Raft.RaftLog
	log.stabled = ready.Last
	log.applied += uint64(len(ready.Committed))
}

// nodes returns the IDs of all members in ascending order.
func nodes(r *Raft) (all []uint64) {
	for id := range r.Prs {
		all = append(all, id)
	}
	sort.Slice(all, func(i, j int) bool { return all[i] < all[j] })
	return all
}
