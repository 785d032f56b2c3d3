package raftkit

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A logLayout describes how to read a log.
type logLayout struct {
	field *field // a slice, or a map from index to entry
	entry *entryType
	isMap bool
	// hasDummy is true if an empty log starts with a dummy entry.
	hasDummy bool
	// base is the field that records where the log starts after a snapshot, or nil.
	base      *field
	baseStart int // its value before any snapshot
	// baseAhead is 0 if base is the snapshot index, and 1 if it is the index after it.
	baseAhead int
	// candidates lists the integer fields that could be the base, in case no name matches.
	candidates []baseCandidate
	isLearned  bool // the effect of a snapshot on the log has been observed
	// keepsLength is true if a snapshot does not shorten the slice. It may clear the elements.
	keepsLength bool
	// end is a field next to the log that may hold its last index, or nil. Some solutions keep
	// stale entries beyond it.
	end                       *field
	endMatches, endMismatches int // how often it did and did not match the last index
	// fromZero is 1 if the indexes stored in entries are zero-based.
	fromZero int
	// hidesEntries is true if the service's indexes skip the no-op entries of new leaders.
	hidesEntries bool
	// shift holds the index corrections for a log without and with a snapshot.
	shift [2]int
	// corrections counts the corrections so far.
	corrections int
}

// A baseCandidate is an integer field of the server, with its initial value.
type baseCandidate struct {
	*field
	start int
}

// maxCorrections is the maximum number of index corrections. Beyond it, the log is no longer
// traced.
const maxCorrections = 3

func (l *logLayout) isKnown() bool { return l != nil && l.corrections <= maxCorrections }

func findLog(all []*field) *logLayout {
	var log *logLayout
	for _, f := range all {
		isMap := f.kind == reflect.Map && isInteger(f.goType.Key().Kind())
		if f.kind != reflect.Slice && !isMap {
			continue
		}
		isBetter := log == nil || !logName.matches(log.field.name) && logName.matches(f.name)
		if entry := entryTypeOf(f.goType.Elem()); entry != nil && isBetter {
			log = &logLayout{field: f, entry: entry, isMap: isMap}
		}
	}
	for _, f := range all {
		if log == nil && f.kind == reflect.Slice && isInteger(f.goType.Elem().Kind()) &&
			logTermsName.matches(f.name) {
			number := f.goType.Elem()
			term := &field{offsets: []uintptr{0}, kind: number.Kind(), goType: number}
			log = &logLayout{field: f, entry: &entryType{size: number.Size(), term: term}}
		}
	}
	if log == nil {
		return nil
	}
	log.base = logBaseName.findInteger(all)
	for _, f := range all {
		if isInteger(f.kind) && !entryTermName.include.MatchString(f.name) {
			log.candidates = append(log.candidates, baseCandidate{field: f})
		}
	}
	parentPath := strings.TrimSuffix(log.field.path, log.field.name)
	for _, f := range all {
		isEnd := isInteger(f.kind) && endName.matches(f.name) && !endName.excludes(f.longName())
		if isEnd && strings.HasPrefix(f.path, parentPath) {
			log.end = f
		}
	}
	return log
}

func (l *logLayout) initialize(server unsafe.Pointer) {
	if !l.isMap {
		_, length := l.slice(server)
		l.hasDummy = length > 0
	}
	if l.base != nil {
		l.baseStart = l.base.int(server)
		if l.hasDummy && l.baseStart < 0 {
			l.baseAhead = 1 // the dummy was entry 0, and a snapshot removes it
		}
	}
	for i := range l.candidates {
		l.candidates[i].start = l.candidates[i].int(server)
	}
}

// dropMovedCandidates discards the candidates that changed before the first snapshot, which the
// base never does. Otherwise a request counter, say, could match the snapshot index by coincidence.
func (l *logLayout) dropMovedCandidates(server unsafe.Pointer) {
	l.candidates = slices.DeleteFunc(l.candidates, func(c baseCandidate) bool {
		return c.int(server) != c.start
	})
}

// learnSnapshot infers how snapshots affect the log from the first log that is compacted to index.
// It reports whether this call succeeded in doing so.
func (l *logLayout) learnSnapshot(server unsafe.Pointer, index int, before *logView) bool {
	if l.isLearned || l.isMap {
		return false
	}
	if index == 0 {
		l.dropMovedCandidates(server)
		return false
	}
	_, length := l.slice(server)
	isCompacted := length < before.length
	if !l.findBase(server, index, isCompacted) &&
		!(isCompacted && l.dummyHasSnapshotIndex(server)) {
		return false
	}
	l.isLearned, l.keepsLength = true, !isCompacted
	if l.end != nil && l.end.int(server) < before.last {
		l.endMismatches++ // it is relative to the snapshot
	}
	if isCompacted && length > 0 && l.entry.index == nil && !l.keepsOldEntries() {
		// The last entry keeps its index.
		start, _ := l.startIndex(server)
		if shift := before.last - (length - 1) - start; shift == 1 || shift == -1 {
			l.shift[1] += shift
		}
	}
	return true
}

// dummyHasSnapshotIndex reports whether the log's dummy entry stores the snapshot index. This
// applies only if there is no base field, or if the service's indexes differ from the log's.
func (l *logLayout) dummyHasSnapshotIndex(server unsafe.Pointer) bool {
	entries, length := l.slice(server)
	if !l.hasDummy || length == 0 || l.base != nil && !l.hidesEntries {
		return false
	}
	return l.storedIndex(l.entry.at(entries, 0)) > l.fromZero
}

// findBase looks for a field that has grown by the index of the first snapshot, or by one more.
func (l *logLayout) findBase(server unsafe.Pointer, index int, isCompacted bool) bool {
	isBase := func(f *field, start, ahead int) bool {
		if f == nil || f.int(server)-start != index+ahead {
			return false
		}
		l.base, l.baseStart, l.baseAhead = f, start, ahead
		return true
	}
	if isBase(l.base, l.baseStart, 0) || isBase(l.base, l.baseStart, 1) {
		return true
	}
	if !isCompacted {
		return false // without a matching name, it could be any field
	}
	for ahead := range 2 {
		for _, c := range l.candidates {
			if isBase(c.field, c.start, ahead) {
				return true
			}
		}
	}
	return false
}

func (l *logLayout) slice(server unsafe.Pointer) (entries unsafe.Pointer, length int) {
	header := (*[3]int)(l.field.address(server))
	if header == nil {
		return nil, 0
	}
	return *(*unsafe.Pointer)(unsafe.Pointer(header)), header[1]
}

// keepsOldEntries reports whether the slice keeps stale entries beyond the index in l.end.
func (l *logLayout) keepsOldEntries() bool { return l.endMatches > 0 && l.endMismatches == 0 }

// checkLog searches the log for a command passed to Start. If its index differs from the one that
// Start returned, the kit has misread the indexes and corrects them.
func (s *Server) checkLog(command any, index, term int) {
	l := s.layout.log
	isHeld := s.main != nil && s.main.IsHeld
	if !l.isKnown() || l.isMap || l.entry.command == nil || isHeld {
		return
	}
	if l.end != nil {
		switch end := l.end.int(s.raft); {
		case end == index:
			l.endMatches++
		case end < index:
			l.endMismatches++
		}
	}
	entries, length := l.slice(s.raft)
	matchesAt := func(i int) bool {
		if i < 0 || i >= length {
			return false
		}
		entry := l.entry.at(entries, i)
		return entry != nil && l.entry.term.int(entry) == term &&
			reflect.DeepEqual(l.entry.command.value(entry).Interface(), command)
	}
	if matchesAt(index - s.log.start) {
		return
	}
	for i := length - 1; i >= 0; i-- {
		if matchesAt(i) {
			if s.log.start+i > index && s.isServiceIndex(i, index) {
				l.hidesEntries = true
				return
			}
			if own := l.storedIndex(l.entry.at(entries, i)); l.entry.index != nil && own != index {
				if own == index-1 {
					l.fromZero = 1
				} else {
					l.entry.index = nil // it is a request ID or similar, not a log index
				}
				s.report()
				return
			}
			l.corrections++
			snapshots := l.snapshotCount(s.raft)
			shift := index - (s.log.start + i)
			l.shift[snapshots] += shift
			if snapshots == 0 {
				s.layout.adjustStartIndexes(shift)
			}
			newLine().number("shift", shift).number("snapshots", snapshots).write()
			s.report()
			return
		}
	}
	// Some solutions append asynchronously, so there may be nothing to compare.
}

// isServiceIndex reports whether the service sees the entry at position place under the given,
// lower index. Some solutions hide the leader's no-op entries, which are recognized by a command
// type that differs from the test's.
func (s *Server) isServiceIndex(position, index int) bool {
	l := s.layout.log
	entries, _ := l.slice(s.raft)
	if f := l.entry.serviceIndex; f != nil {
		return f.int(l.entry.at(entries, position)) == index
	}
	if l.hidesEntries || !l.hasDummy {
		return l.hidesEntries // without a dummy, the first entry may be acting as one
	}
	typeAt := func(i int) reflect.Type {
		if command := l.entry.command.value(l.entry.at(entries, i)); command.IsValid() {
			return reflect.TypeOf(command.Interface())
		}
		return nil
	}
	hidden := 0
	for i := 1; i < position; i++ {
		hidden += boolToInt(typeAt(i) != typeAt(position))
	}
	return s.log.start+position-hidden == index
}

// detectPositionalIndexes handles logs whose no-op entries repeat the index of the previous entry.
// If the commit index exceeds the last index, it counts slice positions, and so do the messages.
func (s *Server) detectPositionalIndexes() {
	l := s.layout.log
	positions := s.log.length - boolToInt(l.hasDummy)
	if l.entry.index == nil || positions <= s.log.last || l.snapshotCount(s.raft) == 1 {
		return
	}
	if commit := s.readCommit(); commit > s.log.last && commit <= positions {
		l.entry.index, l.fromZero, l.hidesEntries, l.shift = nil, 0, true, [2]int{}
		newLine().number("shift", positions-s.log.last).number("snapshots", 0).write()
		s.log.read(l, s.raft)
	}
}

// storedIndex returns the index stored in an entry, or 0.
func (l *logLayout) storedIndex(entry unsafe.Pointer) int {
	if l.entry.index == nil || entry == nil {
		return 0
	}
	return l.entry.index.int(entry) + l.fromZero
}

// snapshotCount returns 1 if the log starts after a snapshot, and 0 otherwise.
func (l *logLayout) snapshotCount(server unsafe.Pointer) int {
	if l.base != nil && l.base.int(server) != l.baseStart {
		return 1
	}
	return 0
}

// A logView is a summary of a log.
type logView struct {
	runs     [][2]int // the first index of each term, and the term
	last     int
	snapshot int // the index before the first entry
	start    int // the log index of slice element 0
	length   int // the length of the slice
}

func (v *logView) add(index, term int) {
	if n := len(v.runs); n == 0 || v.runs[n-1][1] != term {
		v.runs = append(v.runs, [2]int{index, term})
	}
	v.last = index
}

func (v *logView) read(l *logLayout, server unsafe.Pointer) {
	v.runs, v.last, v.snapshot = v.runs[:0], 0, 0
	switch {
	case l.field.address(server) == nil:
	case l.isMap:
		v.readMap(l, server)
	default:
		v.readSlice(l, server)
	}
}

func (v *logView) readMap(l *logLayout, server unsafe.Pointer) {
	log := l.field.value(server)
	first := 1 << 60
	for all := log.MapRange(); all.Next(); {
		first = min(first, toInt(all.Key()))
	}
	if log.Len() > 0 {
		v.snapshot = max(0, first-1)
	}
	goType := l.field.goType
	for index := first; index < first+log.Len(); index++ {
		entry := log.MapIndex(reflect.ValueOf(index).Convert(goType.Key()))
		if !entry.IsValid() {
			return
		}
		if index > 0 {
			// Map elements are not addressable, so read a copy.
			copied := reflect.New(goType.Elem())
			copied.Elem().Set(entry)
			v.add(index, l.entry.term.int(l.entry.at(copied.UnsafePointer(), 0)))
		}
	}
}

// startIndex returns the log index of slice element 0, and the number of leading elements that are
// not entries.
func (l *logLayout) startIndex(server unsafe.Pointer) (start, first int) {
	entries, length := l.slice(server)
	snapshots := l.snapshotCount(server)
	if length > 0 && snapshots == 0 && !l.hasDummy {
		// Some solutions add the dummy along with the first entry. No real entry has term 0.
		first := l.entry.at(entries, 0)
		l.hasDummy = first != nil && l.entry.term.int(first) == 0
	}
	start = 1
	if l.hasDummy {
		start, first = 0, 1
	}
	snapshot := 0
	if snapshots == 1 {
		snapshot = l.base.int(server) - l.baseStart - l.baseAhead
		if !l.keepsLength {
			start += snapshot + l.baseAhead
		}
	}
	if length > 1 && snapshots == 0 && !l.hasDummy &&
		l.storedIndex(l.entry.at(entries, 0)) == 0 && l.storedIndex(l.entry.at(entries, 1)) == 1 {
		l.fromZero = 1
	}
	if length > 0 {
		if index := l.storedIndex(l.entry.at(entries, length-1)); index > 0 {
			start = index - (length - 1)
		}
	}
	start += l.shift[snapshots]
	// The base may use the service's indexes rather than the log's.
	if snapshots == 1 && !(l.hidesEntries && l.entry.index != nil) {
		first = max(0, snapshot+1-start)
	}
	return start, first
}

func (v *logView) readSlice(l *logLayout, server unsafe.Pointer) {
	start, first := l.startIndex(server)
	entries, length := l.slice(server)
	v.start, v.length, v.snapshot = start, length, start-1+first
	v.last = v.snapshot
	if l.keepsOldEntries() {
		length = min(length, max(first, l.end.int(server)+1-start))
	}
	shift := l.shift[l.snapshotCount(server)]
	for i := first; i < length; i++ {
		entry, index := l.entry.at(entries, i), start+i
		if entry == nil {
			continue
		}
		// A leader's no-op entry may not have an index of its own.
		if own := l.storedIndex(entry); own > 0 {
			index = own + shift
		}
		if index > v.last || i == first {
			v.add(index, l.entry.term.int(entry))
			// Skip ahead to the last entry of this term.
			i = max(i, l.entry.lastPositionInTerm(entries, i, length)-1)
		}
	}
}
