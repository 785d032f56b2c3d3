package raftkit

import "unsafe"

// A part identifies one component of a server's state, or one kind of change to it.
type part int

const (
	termPart part = iota
	votePart
	leaderPart
	commitPart
	appliedPart
	logPart
	// truncationPart is a truncation of the log.
	truncationPart
	// voteClearedPart means that the server cleared its vote and then voted again in the same term.
	voteClearedPart
	// appliedRewindPart is a temporary decrease of the applied index between two state lines.
	appliedRewindPart
	partCount
)

// numericPartCount is the number of parts whose value is a single integer. These parts are declared
// before logPart.
const numericPartCount = int(logPart)

var partNames = [partCount]string{
	"term", "vote", "leads", "commit", "applied", "log", "cut", "clear", "back",
}

// numbers holds the values of the integer parts.
type numbers [numericPartCount]int

// reportedState holds the contents of the last state line.
type reportedState struct {
	line    line // without the source location
	log     int  // the offset of the log fields in line
	numbers numbers
}

// stateLine is a buffer that traceState reuses to avoid allocations, because the state is formatted
// at every unlock but rarely changes.
var stateLine line

// traceState writes a state line if the state has changed.
func (s *Server) traceState() {
	if s.layout == nil || s.raft == nil {
		return
	}
	l := s.layout
	var now numbers
	if l.log.isReadable() {
		s.inferSnapshotLayout()
		s.log.read(l.log, s.raft)
		s.detectPositionalIndexes()
	}
	if s.tookFirstSnapshot {
		s.detectRelativeIndexes()
	}
	line := stateLine[:0]
	term, isLeader, isKnown := s.readRole()
	now[termPart] = term
	line = line.addInt("term", term)
	s.dropVoteTermFieldIfInvalid(term)
	if l.vote != nil || l.votes != nil {
		now[votePart] = l.voteInTerm(term, s.raft)
		line = line.addInt("vote", now[votePart])
	}
	if isKnown {
		now[leaderPart] = boolToInt(isLeader)
		line = line.addBool("leads", isLeader)
	}
	now[commitPart], now[appliedPart] = s.readCommit(), s.readApplied()
	line = line.addInt("commit", now[commitPart]).addInt("applied", now[appliedPart])
	log := len(line)
	if l.log.isReadable() {
		line = line.addInt("last", s.log.last)
		line = line.addPairs("log", s.log.runs)
	}
	stateLine = line
	s.isDirty = false
	old := &s.reported
	if string(line) == string(old.line) && s.changed.causes[appliedRewindPart].assignment == 0 {
		s.changed.causes = [partCount]cause{}
		s.changed.confidence = 0
		return
	}
	isLogNew := len(old.line) > 0 && string(line[log:]) != string(old.line[old.log:])
	full := append(s.newLine().addInt("id", s.id).addInt("life", s.incarnation), line...)
	s.appendAssignments(s.appendLocation(full), now, isLogNew).write()
	if now[termPart] != old.numbers[termPart] || now[leaderPart] != old.numbers[leaderPart] {
		s.notifyRoleChange()
	}
	old.line = append(old.line[:0], line...)
	old.log = log
	old.numbers = now
	s.changed = changeTracker{numbers: now, log: s.layout.logFingerprint(s.raft)}
}

// readRole returns the term and, if known, whether the server is the leader.
func (s *Server) readRole() (term int, isLeader, isKnown bool) {
	if s.stateGetter != nil {
		term, isLeader = s.callGetState()
		return term, isLeader, true
	}
	if s.layout.term != nil {
		term = s.layout.term.readInt(s.raft)
	}
	if s.layout.role != nil {
		isLeader, isKnown = s.layout.leaders[s.layout.readRole(s.raft)]
		isKnown = isKnown || s.layout.knowsLeader
	}
	return term, isLeader, isKnown
}

// readCommit returns the commit index. Some solutions apply entries immediately and have no commit
// index field. In that case, it returns the last index that the service received.
func (s *Server) readCommit() int {
	if s.layout.commit == nil {
		return s.lastDeliveredIndex()
	}
	commit := s.layout.commit.readInt(s.raft) - s.layout.commitStart
	return max(0, commit) + s.absoluteIndexOffset(s.layout.commitDrop)
}

// readApplied returns the applied index. If the server does not track it, the last index that the
// service received is used.
func (s *Server) readApplied() int {
	if s.layout.applied == nil {
		return min(s.lastDeliveredIndex(), s.readCommit())
	}
	applied := s.layout.applied.readInt(s.raft) - s.layout.appliedStart
	return max(0, applied) + s.absoluteIndexOffset(s.layout.appliedDrop)
}

// inferSnapshotLayout infers the log layout from the first snapshot that any server takes.
func (s *Server) inferSnapshotLayout() {
	l := s.layout
	if !l.log.inferSnapshotLayout(s.raft, s.snapshot, &s.log) {
		return
	}
	s.tookFirstSnapshot = true
	if l.applied == l.log.base {
		l.applied = nil // lastAppliedIndex can mean the snapshot's last index
	}
}

// detectRelativeIndexes detects solutions that store the commit and applied indexes relative to the
// start of the log. In those, the first snapshot decreases both indexes by the snapshot index, give
// or take one.
func (s *Server) detectRelativeIndexes() {
	s.tookFirstSnapshot = false
	l := s.layout
	old := &s.reported.numbers
	l.firstSnapshot = s.log.snapshot
	drop := func(before, now int) int {
		if drop := before - now; drop >= l.firstSnapshot-1 && drop <= l.firstSnapshot+1 {
			return drop
		}
		return 0
	}
	l.commitDrop = drop(old[commitPart], s.readCommit())
	l.appliedDrop = drop(old[appliedPart], s.readApplied())
}

// absoluteIndexOffset returns the offset that converts a snapshot-relative commit or applied index
// to an absolute index.
func (s *Server) absoluteIndexOffset(initialDrop int) int {
	if initialDrop <= 0 || s.log.snapshot == 0 {
		return 0
	}
	return s.log.snapshot + initialDrop - s.layout.firstSnapshot
}

// lastDeliveredIndex returns the last index that the service received, as an entry or in a
// snapshot.
func (s *Server) lastDeliveredIndex() int { return max(s.delivered, s.log.snapshot) }

func boolToInt(value bool) int {
	if value {
		return 1
	}
	return 0
}

// traceStateIfUnlocked traces state changes unless the main mutex is held, in which case the state
// may be inconsistent. This catches changes that were made without locking.
func (s *Server) traceStateIfUnlocked() {
	if !s.isMainHeld() {
		s.traceState()
	}
}

// A logFingerprint is a summary of a log that is cheap to compare and differs after almost any log
// change.
type logFingerprint struct {
	length, address, lastTerm, base, end int
}

func (l *layout) logFingerprint(server unsafe.Pointer) (shape logFingerprint) {
	log := l.log
	if log == nil {
		return shape
	}
	switch address := log.field.address(server); {
	case address == nil:
	case log.isMap:
		shape.length = log.field.readValue(server).Len()
		shape.address = *(*int)(address)
	default:
		entries, length := log.sliceHeader(server)
		shape.length, shape.address = length, int(uintptr(entries))
		if length > 0 {
			shape.lastTerm = log.entry.term.readInt(log.entry.entryAt(entries, length-1))
		}
	}
	if log.base != nil {
		shape.base = log.base.readInt(server)
	}
	if log.end != nil {
		shape.end = log.end.readInt(server)
	}
	return shape
}

// isShorterThan reports whether the log is shorter than old. If hasStaleEntries is true, it
// compares the end indexes. Otherwise it compares the lengths, so log compaction also counts as
// shortening.
func (s logFingerprint) isShorterThan(old logFingerprint, hasStaleEntries bool) bool {
	if hasStaleEntries {
		return s.end < old.end
	}
	return s.length < old.length
}
