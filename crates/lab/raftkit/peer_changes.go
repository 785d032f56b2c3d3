package raftkit

import "strings"

// entered has the peers that a function is changing now. Each store has a goroutine of its own, so
// there is hardly ever more than one.
var entered []*Peer

// peerHome is the path of the package with the student's Raft, and a dot.
var peerHome string

// peerFields are the fields behind each part of a peer. The course gives their names.
var peerFields = map[string]part{
	"Raft.Term": termPart, "Raft.Vote": votePart, "Raft.State": leadsPart,
	"RaftLog.committed": commitPart, "RaftLog.applied": appliedPart,
}

// markPeerAssignments finds out which assignments can change which parts of a peer. A student may
// keep his entries in any field of his log.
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

// peerChanges remembers which assignments changed a peer in this function.
type peerChanges struct {
	isKnown bool
	now     PeerNumbers
	by      [partCount]cause
}

// compare finds out what an assignment has changed.
func (p *Peer) compare(assignment int) {
	// In the middle of a change, a log may have no answer.
	defer func() { isAsking, _ = false, recover() }()
	isAsking = true // the student's LastIndex may assign, too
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
