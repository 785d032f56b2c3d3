package raftkit

import "unsafe"

// A part of the state of a server.
type part int

const (
	termPart part = iota
	votePart
	leadsPart
	commitPart
	appliedPart
	logPart
	// cutPart is a log that became shorter.
	cutPart
	// clearPart is a vote that went away within its term, before another one came.
	clearPart
	// backPart is an applied index that fell, before it rose again.
	backPart
	partCount
)

// numberParts are the parts that are one number. They come first.
const numberParts = int(logPart)

var partNames = [partCount]string{
	"term", "vote", "leads", "commit", "applied", "log", "cut", "clear", "back",
}

// numbers are the values of the first parts.
type numbers [numberParts]int

// reported is what the last state line said.
type reported struct {
	line    line // without the line of code
	log     int  // where the log begins in this line
	numbers numbers
}

// stateLine is used again and again: a state is read at each unlock, and changes seldom.
var stateLine line

// report writes a state line if the state has changed.
func (s *Server) report() {
	if s.layout == nil || s.raft == nil {
		return
	}
	l, now := s.layout, numbers{}
	if l.log.isKnown() {
		s.learnSnapshot()
		s.log.read(l.log, s.raft)
		s.learnPlacesCount()
	}
	if s.hasTaught {
		s.learnFalls()
	}
	line := stateLine[:0]
	term, leads, isKnown := s.readRole()
	now[termPart] = term
	line = line.number("term", term)
	s.checkVoteTerm(term)
	if l.vote != nil || l.votes != nil {
		now[votePart] = l.voteIn(term, s.raft)
		line = line.number("vote", now[votePart])
	}
	if isKnown {
		now[leadsPart] = toNumber(leads)
		line = line.boolean("leads", leads)
	}
	now[commitPart], now[appliedPart] = s.readCommit(), s.readApplied()
	line = line.number("commit", now[commitPart]).number("applied", now[appliedPart])
	log := len(line)
	if l.log.isKnown() {
		line = line.number("last", s.log.last)
		line = append(pairs(line.key("log"), s.log.runs), ',')
	}
	stateLine = line
	s.isTouched = false
	old := &s.reported
	if string(line) == string(old.line) && s.changed.by[backPart].assignment == 0 {
		s.changed.forget()
		return
	}
	isLogNew := len(old.line) > 0 && string(line[log:]) != string(old.line[old.log:])
	full := append(newLine().number("id", s.id).number("life", s.life), line...)
	s.assignments(s.codeLine(full), now, isLogNew).write()
	if now[termPart] != old.numbers[termPart] || now[leadsPart] != old.numbers[leadsPart] {
		s.roleChanged()
	}
	old.line, old.log, old.numbers = append(old.line[:0], line...), log, now
	s.changed = changed{numbers: now, log: s.layout.shapeOfLog(s.raft)}
}

// readRole gives the term, and whether the server leads, if this is known.
func (s *Server) readRole() (term int, leads, isKnown bool) {
	if s.getState != nil {
		term, leads = s.ask()
		return term, leads, true
	}
	if s.layout.term != nil {
		term = s.layout.term.int(s.raft)
	}
	if s.layout.role != nil {
		leads, isKnown = s.layout.leaders[s.layout.roleIn(s.raft)]
		isKnown = isKnown || s.layout.knowsLeader
	}
	return term, leads, isKnown
}

// readCommit gives the commit index. Some solutions have none, and apply at once.
func (s *Server) readCommit() int {
	if s.layout.commit == nil {
		return s.received()
	}
	commit := s.layout.commit.int(s.raft) - s.layout.commitStart
	return max(0, commit) + s.fallen(s.layout.commitFalls)
}

// readApplied gives the applied index. If the server does not count, it is what the service has.
func (s *Server) readApplied() int {
	if s.layout.applied == nil {
		return min(s.received(), s.readCommit())
	}
	applied := s.layout.applied.int(s.raft) - s.layout.appliedStart
	return max(0, applied) + s.fallen(s.layout.appliedFalls)
}

// learnSnapshot looks at the first snapshot that any server makes.
func (s *Server) learnSnapshot() {
	l := s.layout
	if !l.log.learnSnapshot(s.raft, s.snapshot, &s.log) {
		return
	}
	s.hasTaught = true
	if l.applied == l.log.base {
		l.applied = nil // lastAppliedIndex can be the last one in the snapshot
	}
}

// learnFalls finds out whether the commit index and the applied index fell at the first snapshot by
// its index, or by one more or less. Some solutions count both from the beginning of the log.
func (s *Server) learnFalls() {
	s.hasTaught = false
	l, old := s.layout, &s.reported.numbers
	l.firstSnapshot = s.log.snapshot
	fall := func(before, now int) int {
		if fall := before - now; fall >= l.firstSnapshot-1 && fall <= l.firstSnapshot+1 {
			return fall
		}
		return 0
	}
	l.commitFalls = fall(old[commitPart], s.readCommit())
	l.appliedFalls = fall(old[appliedPart], s.readApplied())
}

// fallen is what such an index has lost by snapshots.
func (s *Server) fallen(atFirst int) int {
	if atFirst <= 0 || s.log.snapshot == 0 {
		return 0
	}
	return s.log.snapshot + atFirst - s.layout.firstSnapshot
}

// received gives the last index that the service got, also in a snapshot.
func (s *Server) received() int { return max(s.delivered, s.log.snapshot) }

func toNumber(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// reportUnlocked finds changes of those who do not lock. While a mutex is held, the state may be
// half changed.
func (s *Server) reportUnlocked() {
	if s.main == nil || !s.main.IsHeld {
		s.report()
	}
}

// shapeOfLog is quick to compare, and differs after almost every change of the log.
type shapeOfLog struct {
	length, address, lastTerm, base, end int
}

func (l *layout) shapeOfLog(server unsafe.Pointer) (shape shapeOfLog) {
	log := l.log
	if log == nil {
		return shape
	}
	if address := log.field.address(server); address == nil {
	} else if log.isMap {
		shape.length, shape.address = log.field.value(server).Len(), *(*int)(address)
	} else {
		entries, length := log.slice(server)
		shape.length, shape.address = length, int(uintptr(entries))
		if length > 0 {
			shape.lastTerm = log.entry.term.int(log.entry.at(entries, length-1))
		}
	}
	if log.base != nil {
		shape.base = log.base.int(server)
	}
	if log.end != nil {
		shape.end = log.end.int(server)
	}
	return shape
}

// isShorterThan tells whether somebody cut the end off. A snapshot cuts off the beginning, which
// also makes the log shorter: then the entries have another place.
func (s shapeOfLog) isShorterThan(old shapeOfLog, keepsOldEntries bool) bool {
	if keepsOldEntries {
		return s.end < old.end
	}
	return s.length < old.length
}
