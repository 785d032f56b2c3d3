package mit

import (
	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/trace"
)

// numbers holds the values of the integer parts.
type numbers [changes.NumericPartCount]int

// reportedState holds the contents of the last state line.
type reportedState struct {
	line    trace.Line // without the source location
	log     int        // the offset of the log fields in line
	numbers numbers
}

// stateLine is a buffer that traceState reuses to avoid allocations, because the state is formatted
// at every unlock but rarely changes.
var stateLine trace.Line

// traceState writes a state line if the state has changed.
func (s *Server) traceState() {
	if s.layout == nil || s.raft == nil {
		return
	}
	l := s.layout
	var now numbers
	if l.Log.IsReadable() {
		s.inferSnapshotLayout()
		s.log.Read(l.Log, s.raft)
		s.detectPositionalIndexes()
	}
	if s.tookFirstSnapshot {
		s.detectRelativeIndexes()
	}
	line := stateLine[:0]
	term, isLeader, isKnown := s.readRole()
	now[changes.TermPart] = term
	line = line.AddInt("term", term)
	s.dropVoteTermFieldIfInvalid(term)
	if l.Vote != nil || l.Votes != nil {
		now[changes.VotePart] = l.VoteInTerm(term, s.raft)
		line = line.AddInt("vote", now[changes.VotePart])
	}
	if isKnown {
		now[changes.LeaderPart] = inspect.BoolToInt(isLeader)
		line = line.AddBool("leads", isLeader)
	}
	now[changes.CommitPart], now[changes.AppliedPart] = s.readCommit(), s.readApplied()
	line = line.AddInt("commit", now[changes.CommitPart]).AddInt("applied", now[changes.AppliedPart])
	log := len(line)
	if l.Log.IsReadable() {
		line = line.AddInt("last", s.log.Last)
		line = line.AddPairs("log", s.log.Runs)
	}
	stateLine = line
	s.isDirty = false
	old := &s.reported
	if string(line) == string(old.line) && s.changed.causes[changes.AppliedRewindPart].Assignment == 0 {
		s.changed.causes = [changes.PartCount]changes.Cause{}
		s.changed.confidence = 0
		return
	}
	isLogNew := len(old.line) > 0 && string(line[log:]) != string(old.line[old.log:])
	full := append(s.newLine().AddInt("id", s.id).AddInt("incarnation", s.incarnation), line...)
	s.appendAssignments(s.appendLocation(full), now, isLogNew).Write()
	isNewTerm := now[changes.TermPart] != old.numbers[changes.TermPart]
	if isNewTerm || now[changes.LeaderPart] != old.numbers[changes.LeaderPart] {
		s.NotifyRoleChange()
	}
	old.line = append(old.line[:0], line...)
	old.log = log
	old.numbers = now
	s.changed = changeTracker{numbers: now, log: s.layout.LogFingerprint(s.raft)}
}

// readRole returns the term and, if known, whether the server is the leader.
func (s *Server) readRole() (term int, isLeader, isKnown bool) {
	if s.stateGetter != nil {
		term, isLeader = s.callGetState()
		return term, isLeader, true
	}
	if s.layout.Term != nil {
		term = s.layout.Term.ReadInt(s.raft)
	}
	if s.layout.Role != nil {
		isLeader, isKnown = s.layout.Leaders[s.layout.ReadRole(s.raft)]
		isKnown = isKnown || s.layout.KnowsLeader
	}
	return term, isLeader, isKnown
}

// readCommit returns the commit index. Some solutions apply entries immediately and have no commit
// index field. In that case, it returns the last index that the service received.
func (s *Server) readCommit() int {
	if s.layout.Commit == nil {
		return s.lastDeliveredIndex()
	}
	commit := s.layout.Commit.ReadInt(s.raft) - s.layout.CommitStart
	return max(0, commit) + s.absoluteIndexOffset(s.layout.CommitDrop)
}

// readApplied returns the applied index. If the server does not track it, the last index that the
// service received is used.
func (s *Server) readApplied() int {
	if s.layout.Applied == nil {
		return min(s.lastDeliveredIndex(), s.readCommit())
	}
	applied := s.layout.Applied.ReadInt(s.raft) - s.layout.AppliedStart
	return max(0, applied) + s.absoluteIndexOffset(s.layout.AppliedDrop)
}

// inferSnapshotLayout infers the log layout from the first snapshot that any server takes.
func (s *Server) inferSnapshotLayout() {
	l := s.layout
	if !l.Log.InferSnapshotLayout(s.raft, s.snapshot, &s.log) {
		return
	}
	s.tookFirstSnapshot = true
	if l.Applied == l.Log.Base {
		l.Applied = nil // lastAppliedIndex can mean the snapshot's last index
	}
}

// detectRelativeIndexes detects solutions that store the commit and applied indexes relative to the
// start of the log. In those, the first snapshot decreases both indexes by the snapshot index, give
// or take one.
func (s *Server) detectRelativeIndexes() {
	s.tookFirstSnapshot = false
	l := s.layout
	old := &s.reported.numbers
	l.FirstSnapshot = s.log.Snapshot
	drop := func(before, now int) int {
		if drop := before - now; drop >= l.FirstSnapshot-1 && drop <= l.FirstSnapshot+1 {
			return drop
		}
		return 0
	}
	l.CommitDrop = drop(old[changes.CommitPart], s.readCommit())
	l.AppliedDrop = drop(old[changes.AppliedPart], s.readApplied())
}

// absoluteIndexOffset returns the offset that converts a snapshot-relative commit or applied index
// to an absolute index.
func (s *Server) absoluteIndexOffset(initialDrop int) int {
	if initialDrop <= 0 || s.log.Snapshot == 0 {
		return 0
	}
	return s.log.Snapshot + initialDrop - s.layout.FirstSnapshot
}

// lastDeliveredIndex returns the last index that the service received, as an entry or in a
// snapshot.
func (s *Server) lastDeliveredIndex() int { return max(s.delivered, s.log.Snapshot) }

// traceStateIfUnlocked traces state changes unless the main mutex is held, in which case the state
// may be inconsistent. This catches changes that were made without locking.
func (s *Server) traceStateIfUnlocked() {
	if !s.isMainHeld() {
		s.traceState()
	}
}

// recordServerName records the string that identifies this server in other servers' votes.
func (s *Server) recordServerName() {
	if l := s.layout; l.OwnName != nil {
		if name := l.OwnName.ReadValue(s.raft); name.IsValid() && name.Len() > 0 {
			l.IDs[name.String()] = s.id
		}
	}
}

// voteFields holds the values of the vote and vote term fields.
type voteFields struct {
	vote, term int
	isRead     bool
}

// dropVoteTermFieldIfInvalid stops using the vote term field if it turns out to mean something
// else, such as the term of the server's own candidacy. This is detected when the vote changes
// while the field stays at an earlier term.
func (s *Server) dropVoteTermFieldIfInvalid(term int) {
	l := s.layout
	old := s.voteFields
	if l.VoteTerm == nil || !l.MayClearVote {
		return
	}
	now := voteFields{l.ReadVote(s.raft), l.VoteTerm.ReadInt(s.raft), true}
	staysBehind := old.isRead && now.vote != old.vote && now.term == old.term && now.term != term
	// No votes are cast in term 0, so a vote with term 0 means that a restart restored the vote but
	// not the vote term field.
	if staysBehind || now.vote >= 0 && now.term <= 0 {
		l.VoteTerm = nil
	}
	s.voteFields = now
}
