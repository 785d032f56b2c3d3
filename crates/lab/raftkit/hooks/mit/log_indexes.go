package mit

import (
	"reflect"

	"raftkit/internal/inspect"
	"raftkit/internal/trace"
)

// calibrateLogIndexes searches the log for a command passed to Start. If the command's index
// differs from the one that Start returned, the log layout is wrong and is corrected.
func (s *Server) calibrateLogIndexes(command any, index, term int) {
	l := s.layout.Log
	hasCommands := l.IsReadable() && !l.IsMap && l.Entry.Command != nil
	if !hasCommands || s.isMainHeld() {
		return
	}
	l.CompareEndWith(s.raft, index)
	if l.HoldsCommand(s.raft, index-s.log.Start, command, term) {
		return
	}
	_, length := l.SliceHeader(s.raft)
	for position := length - 1; position >= 0; position-- {
		if l.HoldsCommand(s.raft, position, command, term) {
			s.correctLogIndexes(position, index)
			return
		}
	}
	// The command is not in the log yet, which is normal for solutions that append asynchronously.
}

// correctLogIndexes changes the layout so that the entry at the slice position has this index.
func (s *Server) correctLogIndexes(position, index int) {
	l := s.layout.Log
	shift := index - (s.log.Start + position)
	if shift < 0 && s.isServiceIndex(position, index) {
		l.HidesEntries = true
		return
	}
	entries, _ := l.SliceHeader(s.raft)
	stored := l.StoredIndex(l.Entry.EntryAt(entries, position))
	switch {
	case l.Entry.Index == nil || stored == index:
		l.Corrections++
		snapshots := l.SnapshotFlag(s.raft)
		l.Shift[snapshots] += shift
		if snapshots == 0 {
			s.layout.AdjustInitialIndexes(shift)
		}
		trace.NewLine().AddInt("shift", shift).AddInt("snapshots", snapshots).Write()
	case stored == index-1:
		l.FromZero = 1
	default:
		l.Entry.Index = nil // the field is a request ID or similar, not a log index
	}
	s.traceState()
}

// isServiceIndex reports whether index is the index that the service sees for the entry at the
// given slice position. That index is lower than the log index in solutions that hide no-op entries
// from the service. No-op entries are recognized by their different command type.
func (s *Server) isServiceIndex(position, index int) bool {
	l := s.layout.Log
	entries, _ := l.SliceHeader(s.raft)
	if f := l.Entry.ServiceIndex; f != nil {
		return f.ReadInt(l.Entry.EntryAt(entries, position)) == index
	}
	if l.HidesEntries || !l.HasDummy {
		return l.HidesEntries // without a dummy, the first entry may be acting as one
	}
	typeAt := func(i int) reflect.Type {
		if command := l.Entry.Command.ReadValue(l.Entry.EntryAt(entries, i)); command.IsValid() {
			return reflect.TypeOf(command.Interface())
		}
		return nil
	}
	hidden := 0
	for i := 1; i < position; i++ {
		hidden += inspect.BoolToInt(typeAt(i) != typeAt(position))
	}
	return s.log.Start+position-hidden == index
}

// detectPositionalIndexes handles logs whose no-op entries repeat the index of the previous entry.
// A commit index beyond the last index shows that the solution uses slice positions as indexes,
// both in its state and in its messages.
func (s *Server) detectPositionalIndexes() {
	l := s.layout.Log
	positions := s.log.Length - inspect.BoolToInt(l.HasDummy)
	if l.Entry.Index == nil || positions <= s.log.Last || l.SnapshotFlag(s.raft) == 1 {
		return
	}
	if commit := s.readCommit(); commit > s.log.Last && commit <= positions {
		l.Entry.Index = nil
		l.FromZero = 0
		l.HidesEntries = true
		l.Shift = [2]int{}
		trace.NewLine().AddInt("shift", positions-s.log.Last).AddInt("snapshots", 0).Write()
		s.log.Read(l, s.raft)
	}
}
