package raft

type logEntry struct {
	Index, Term int
	Command     interface{}
}

// A raftLog holds the entries that follow the snapshot.
type raftLog struct {
	entries                     []logEntry
	snapshotIndex, snapshotTerm int
	committed, lastApplied      int
}

func (l *raftLog) lastIndex() int { return l.snapshotIndex + len(l.entries) }
func (l *raftLog) lastTerm() int  { return l.term(l.lastIndex()) }

// after returns all entries that follow index.
func (l *raftLog) after(index int) []logEntry { return l.entries[index-l.snapshotIndex:] }

// term returns the term of the entry at index, or the constant none if the log does not contain it.
func (l *raftLog) term(index int) int {
	switch {
	case index == l.snapshotIndex:
		return l.snapshotTerm
	case index < l.snapshotIndex || index > l.lastIndex():
		return none
	}
	return l.entries[index-l.snapshotIndex-1].Term
}

func (l *raftLog) append(term int, command interface{}) int {
	index := l.lastIndex() + 1
	l.entries = append(l.entries, logEntry{index, term, command})
	return index
}

// merge appends a leader's entries. It truncates the log only at a conflicting entry.
func (l *raftLog) merge(entries []logEntry) (isChanged bool) {
	for i, entry := range entries {
		if entry.Index <= l.snapshotIndex || l.term(entry.Index) == entry.Term {
			continue
		}
		kept := l.entries[:entry.Index-l.snapshotIndex-1]
		l.entries = append(append([]logEntry{}, kept...), entries[i:]...)
		return true
	}
	return false
}

// compact discards the entries up to and including index.
func (l *raftLog) compact(index int) bool {
	if index <= l.snapshotIndex || index > l.lastApplied {
		return false
	}
	term := l.term(index)
	l.entries = append([]logEntry{}, l.after(index)...)
	l.snapshotIndex, l.snapshotTerm = index, term
	return true
}

// install replaces the log with a leader's snapshot.
func (l *raftLog) install(index, term int) {
	kept := []logEntry{}
	if l.term(index) == term {
		kept = append(kept, l.after(index)...)
	}
	l.entries, l.snapshotIndex, l.snapshotTerm = kept, index, term
	l.committed = index
}

func (l *raftLog) commit(index int) bool {
	if index <= l.committed {
		return false
	}
	l.committed = index
	return true
}
