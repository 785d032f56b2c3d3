package raftkit

import "strings"

// entered holds the peers that are currently inside a hooked function. Each store drives its peers
// from one goroutine, so there is rarely more than one.
var entered []*Peer

// peerHome is the path of the student's Raft package, followed by a dot.
var peerHome string

// peerFields maps field names, which the course fixes, to state parts.
var peerFields = map[string]part{
	"Raft.Term": termPart, "Raft.Vote": votePart, "Raft.State": leadsPart,
	"RaftLog.committed": commitPart, "RaftLog.applied": appliedPart,
}

// markPeerAssignments computes partsOf for TinyKV. Students may store entries in any field of
// RaftLog.
func markPeerAssignments() {
	partsOf = make([]uint8, len(Assignments))
	for i, assignment := range Assignments {
		for _, field := range strings.Fields(assignment.Fields) {
			which, isNumber := peerFields[field]
			switch {
			case isNumber:
				partsOf[i] |= 1 << which
			case field == "RaftLog.stabled" || field == "RaftLog.storage":
			case strings.HasPrefix(field, "RaftLog.") || field == "Raft.RaftLog":
				partsOf[i] |= 1 << logPart
			}
		}
	}
}

// peerChanges tracks which assignments have changed a peer during the current hooked call.
type peerChanges struct {
	isKnown bool
	now     PeerNumbers
	by      [partCount]cause
}

// compare detects what an assignment changed.
func (p *Peer) compare(assignment int) {
	// Reading the log in the middle of an update may panic.
	defer func() { isAsking, _ = false, recover() }()
	isAsking = true // the student's LastIndex may contain assignments too
	c := &p.changed
	old, now := c.now, p.Read()
	if !c.isKnown {
		old = p.told
	}
	c.isKnown, c.now = true, now
	blame := func(which part, isNew bool) {
		if isNew && partsOf[assignment]&(1<<which) != 0 {
			c.by[which].set(assignment)
		}
	}
	blame(termPart, old.Term != now.Term)
	blame(votePart, old.Vote != now.Vote)
	blame(leadsPart, old.Leads != now.Leads)
	blame(commitPart, old.Commit != now.Commit)
	blame(appliedPart, old.Applied != now.Applied)
	blame(logPart, old.Last != now.Last || c.by[logPart].assignment == 0)
	if now.Last < old.Last && partsOf[assignment]&(1<<logPart) != 0 {
		c.by[cutPart] = c.by[logPart]
	}
}
