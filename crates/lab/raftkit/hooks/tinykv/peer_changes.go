package tinykv

import (
	"strings"

	"raftkit/internal/changes"
)

// activePeers holds the peers that are currently inside a hooked function. Each store drives its
// peers from one goroutine, so there is rarely more than one.
var activePeers []*Peer

// peerPackagePrefix is the path of the student's Raft package, followed by a dot.
var peerPackagePrefix string

// peerFields maps the field names in TinyKV's skeleton code to the parts of the state that they
// hold.
var peerFields = map[string]changes.Part{
	"Raft.Term": changes.TermPart, "Raft.Vote": changes.VotePart, "Raft.State": changes.LeaderPart,
	"RaftLog.committed": changes.CommitPart, "RaftLog.applied": changes.AppliedPart,
}

// computePeerAssignmentParts determines which parts of a TinyKV peer's state each assignment can
// change. An unknown field of RaftLog counts as part of the log, because it may hold entries.
func computePeerAssignmentParts() {
	changes.PartsOf = make([]uint8, len(changes.Assignments))
	for i, assignment := range changes.Assignments {
		for _, field := range strings.Fields(assignment.Fields) {
			which, isNumber := peerFields[field]
			switch {
			case isNumber:
				changes.PartsOf[i] |= 1 << which
			case field == "RaftLog.stabled" || field == "RaftLog.storage":
			case strings.HasPrefix(field, "RaftLog.") || field == "Raft.RaftLog":
				changes.PartsOf[i] |= 1 << changes.LogPart
			}
		}
	}
}

// peerChanges tracks which assignments have changed a peer during the current hooked call.
type peerChanges struct {
	isKnown bool
	now     PeerState
	causes  [changes.PartCount]changes.Cause
}

// DetectChanges finds out what an assignment has changed in the peers that are inside a hooked
// function. The caller must hold sched.KitLock.
func DetectChanges(assignment int) {
	for _, p := range activePeers {
		p.detectChanges(assignment)
	}
}

// detectChanges rereads the peer's state and attributes any changes to the given assignment.
func (p *Peer) detectChanges(assignment int) {
	// Reading the log in the middle of an update may panic.
	defer func() {
		changes.IsInspecting = false
		_ = recover()
	}()
	changes.IsInspecting = true // the student's LastIndex may contain assignments too
	c := &p.changed
	old, now := c.now, p.Read()
	if !c.isKnown {
		old = p.traced
	}
	c.isKnown = true
	c.now = now
	attribute := func(which changes.Part, isNew bool) {
		if isNew && changes.PartsOf[assignment]&(1<<which) != 0 {
			c.causes[which].RecordAssignment(assignment)
		}
	}
	attribute(changes.TermPart, old.Term != now.Term)
	attribute(changes.VotePart, old.Vote != now.Vote)
	attribute(changes.LeaderPart, old.IsLeader != now.IsLeader)
	attribute(changes.CommitPart, old.Commit != now.Commit)
	attribute(changes.AppliedPart, old.Applied != now.Applied)
	attribute(changes.LogPart, old.Last != now.Last || c.causes[changes.LogPart].Assignment == 0)
	if now.Last < old.Last && changes.PartsOf[assignment]&(1<<changes.LogPart) != 0 {
		c.causes[changes.TruncationPart] = c.causes[changes.LogPart]
	}
}
