package raftkit

import "strings"

// activePeers holds the peers that are currently inside a hooked function. Each store drives its
// peers from one goroutine, so there is rarely more than one.
var activePeers []*Peer

// peerPackagePrefix is the path of the student's Raft package, followed by a dot.
var peerPackagePrefix string

// peerFields maps the field names in TinyKV's skeleton code to the parts of the state that they
// hold.
var peerFields = map[string]part{
	"Raft.Term": termPart, "Raft.Vote": votePart, "Raft.State": leaderPart,
	"RaftLog.committed": commitPart, "RaftLog.applied": appliedPart,
}

// computePeerAssignmentParts determines which parts of a TinyKV peer's state each assignment can
// change. An unknown field of RaftLog counts as part of the log, because it may hold entries.
func computePeerAssignmentParts() {
	assignmentParts = make([]uint8, len(Assignments))
	for i, assignment := range Assignments {
		for _, field := range strings.Fields(assignment.Fields) {
			which, isNumber := peerFields[field]
			switch {
			case isNumber:
				assignmentParts[i] |= 1 << which
			case field == "RaftLog.stabled" || field == "RaftLog.storage":
			case strings.HasPrefix(field, "RaftLog.") || field == "Raft.RaftLog":
				assignmentParts[i] |= 1 << logPart
			}
		}
	}
}

// peerChanges tracks which assignments have changed a peer during the current hooked call.
type peerChanges struct {
	isKnown bool
	now     PeerState
	causes  [partCount]cause
}

// detectChanges rereads the peer's state and attributes any changes to the given assignment.
func (p *Peer) detectChanges(assignment int) {
	// Reading the log in the middle of an update may panic.
	defer func() {
		isInspecting = false
		_ = recover()
	}()
	isInspecting = true // the student's LastIndex may contain assignments too
	c := &p.changed
	old, now := c.now, p.Read()
	if !c.isKnown {
		old = p.traced
	}
	c.isKnown = true
	c.now = now
	attribute := func(which part, isNew bool) {
		if isNew && assignmentParts[assignment]&(1<<which) != 0 {
			c.causes[which].recordAssignment(assignment)
		}
	}
	attribute(termPart, old.Term != now.Term)
	attribute(votePart, old.Vote != now.Vote)
	attribute(leaderPart, old.IsLeader != now.IsLeader)
	attribute(commitPart, old.Commit != now.Commit)
	attribute(appliedPart, old.Applied != now.Applied)
	attribute(logPart, old.Last != now.Last || c.causes[logPart].assignment == 0)
	if now.Last < old.Last && assignmentParts[assignment]&(1<<logPart) != 0 {
		c.causes[truncationPart] = c.causes[logPart]
	}
}
