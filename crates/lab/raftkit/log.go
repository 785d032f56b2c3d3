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
	// candidates lists the integer fields that could hold the log's start index, in case no field
	// name matches.
	candidates []baseCandidate
	isLearned  bool // the effect of a snapshot on the log has been observed
	// keepsLength is true if a snapshot does not shorten the slice. It may clear the elements.
	keepsLength bool
	// end is the field that may hold the log's last index, or nil. Some solutions truncate the log
	// by lowering this field, and leave stale entries in the slice.
	end                       *field
	endMatches, endMismatches int // how often it did and did not match the last index
	// fromZero is 1 if the indexes stored in entries are zero-based, and 0 otherwise.
	fromZero int
	// hidesEntries is true if the no-op entries of new leaders are hidden from the service, so that
	// the indexes that the service sees differ from log indexes.
	hidesEntries bool
	// shift holds the offsets added to log indexes: shift[0] before the first snapshot, and
	// shift[1] after it.
	shift [2]int
	// corrections is the number of times that shift has been adjusted.
	corrections int
}

// A baseCandidate is an integer field that might hold the log's start index, with its initial
// value.
type baseCandidate struct {
	*field
	start int
}

// maxIndexCorrections is the maximum number of times that the kit corrects the offset of log
// indexes. If more corrections are needed, the log is considered unreadable and is no longer
// traced.
const maxIndexCorrections = 3

func (l *logLayout) isReadable() bool { return l != nil && l.corrections <= maxIndexCorrections }

func findLogLayout(all []*field) *logLayout {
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
		if log == nil && f.isIntegerSlice() && logTermsName.matches(f.name) {
			number := f.goType.Elem()
			term := &field{offsets: []uintptr{0}, kind: number.Kind(), goType: number}
			log = &logLayout{field: f, entry: &entryType{size: number.Size(), term: term}}
		}
	}
	if log == nil {
		return nil
	}
	log.base = logBaseName.findInteger(all)
	parentPath := strings.TrimSuffix(log.field.path, log.field.name)
	for _, f := range all {
		if isInteger(f.kind) && !entryTermName.include.MatchString(f.name) {
			log.candidates = append(log.candidates, baseCandidate{field: f})
		}
		isEnd := isInteger(f.kind) && endName.matches(f.name) &&
			!endName.excludes(f.nameWithParent())
		if isEnd && strings.HasPrefix(f.path, parentPath) {
			log.end = f
		}
	}
	return log
}

func (l *logLayout) initialize(server unsafe.Pointer) {
	if !l.isMap {
		_, length := l.sliceHeader(server)
		l.hasDummy = length > 0
	}
	if l.base != nil {
		l.baseStart = l.base.readInt(server)
		if l.hasDummy && l.baseStart < 0 {
			l.baseAhead = 1 // the dummy was entry 0, and a snapshot removes it
		}
	}
	for i := range l.candidates {
		l.candidates[i].start = l.candidates[i].readInt(server)
	}
}

// dropChangedBaseCandidates discards the candidates for the base field whose value changed before
// the first snapshot, because the log's start index is constant until then. Otherwise an unrelated
// field, such as a request counter, could match the snapshot index by coincidence.
func (l *logLayout) dropChangedBaseCandidates(server unsafe.Pointer) {
	l.candidates = slices.DeleteFunc(l.candidates, func(c baseCandidate) bool {
		return c.readInt(server) != c.start
	})
}

// inferSnapshotLayout infers how the solution represents a compacted log, by comparing the log
// before and after the first snapshot, which ends at index. It reports whether this call inferred
// the layout.
func (l *logLayout) inferSnapshotLayout(server unsafe.Pointer, index int, before *logView) bool {
	if l.isLearned || l.isMap {
		return false
	}
	if index == 0 {
		l.dropChangedBaseCandidates(server)
		return false
	}
	_, length := l.sliceHeader(server)
	isCompacted := length < before.length
	if !l.inferBaseField(server, index, isCompacted) &&
		!(isCompacted && l.isSnapshotIndexInDummy(server)) {
		return false
	}
	l.isLearned = true
	l.keepsLength = !isCompacted
	if l.end != nil && l.end.readInt(server) < before.last {
		l.endMismatches++ // it is relative to the snapshot
	}
	if isCompacted && length > 0 && l.entry.index == nil && !l.hasStaleEntries() {
		// Compaction does not change the last entry's index, so use it to correct the start index.
		start, _ := l.startIndex(server)
		if shift := before.last - (length - 1) - start; shift == 1 || shift == -1 {
			l.shift[1] += shift
		}
	}
	return true
}

// isSnapshotIndexInDummy reports whether the log's dummy entry stores the snapshot index. This
// applies only if there is no base field, or if the service's indexes differ from the log's.
func (l *logLayout) isSnapshotIndexInDummy(server unsafe.Pointer) bool {
	entries, length := l.sliceHeader(server)
	if !l.hasDummy || length == 0 || l.base != nil && !l.hidesEntries {
		return false
	}
	return l.storedIndex(l.entry.entryAt(entries, 0)) > l.fromZero
}

// inferBaseField sets l.base to the field that holds the log's start index, and reports whether it
// found one. The value of that field must have increased by index or index+1, where index is the
// index of the first snapshot.
func (l *logLayout) inferBaseField(server unsafe.Pointer, index int, isCompacted bool) bool {
	isBase := func(f *field, start, ahead int) bool {
		if f == nil || f.readInt(server)-start != index+ahead {
			return false
		}
		l.base = f
		l.baseStart = start
		l.baseAhead = ahead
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

func (l *logLayout) sliceHeader(server unsafe.Pointer) (entries unsafe.Pointer, length int) {
	header := (*[3]int)(l.field.address(server))
	if header == nil {
		return nil, 0
	}
	return *(*unsafe.Pointer)(unsafe.Pointer(header)), header[1]
}

// hasStaleEntries reports whether the slice keeps stale entries beyond the index in l.end.
func (l *logLayout) hasStaleEntries() bool { return l.endMatches > 0 && l.endMismatches == 0 }

// calibrateLogIndexes searches the log for a command passed to Start. If the command's index
// differs from the one that Start returned, the log layout is wrong and is corrected.
func (s *Server) calibrateLogIndexes(command any, index, term int) {
	l := s.layout.log
	hasCommands := l.isReadable() && !l.isMap && l.entry.command != nil
	if !hasCommands || s.isMainHeld() {
		return
	}
	l.compareEndWith(s.raft, index)
	if l.holdsCommand(s.raft, index-s.log.start, command, term) {
		return
	}
	_, length := l.sliceHeader(s.raft)
	for position := length - 1; position >= 0; position-- {
		if l.holdsCommand(s.raft, position, command, term) {
			s.correctLogIndexes(position, index)
			return
		}
	}
	// The command is not in the log yet, which is normal for solutions that append asynchronously.
}

// compareEndWith counts whether the end field holds the index that Start has just returned.
func (l *logLayout) compareEndWith(server unsafe.Pointer, index int) {
	if l.end == nil {
		return
	}
	switch end := l.end.readInt(server); {
	case end == index:
		l.endMatches++
	case end < index:
		l.endMismatches++
	}
}

// holdsCommand reports whether the slice has an entry with this command and term at position.
func (l *logLayout) holdsCommand(server unsafe.Pointer, position int, command any, term int) bool {
	entries, length := l.sliceHeader(server)
	if position < 0 || position >= length {
		return false
	}
	entry := l.entry.entryAt(entries, position)
	return entry != nil && l.entry.term.readInt(entry) == term &&
		reflect.DeepEqual(l.entry.command.readValue(entry).Interface(), command)
}

// correctLogIndexes changes the layout so that the entry at the slice position has this index.
func (s *Server) correctLogIndexes(position, index int) {
	l := s.layout.log
	shift := index - (s.log.start + position)
	if shift < 0 && s.isServiceIndex(position, index) {
		l.hidesEntries = true
		return
	}
	entries, _ := l.sliceHeader(s.raft)
	stored := l.storedIndex(l.entry.entryAt(entries, position))
	switch {
	case l.entry.index == nil || stored == index:
		l.corrections++
		snapshots := l.snapshotFlag(s.raft)
		l.shift[snapshots] += shift
		if snapshots == 0 {
			s.layout.adjustInitialIndexes(shift)
		}
		newLine().addInt("shift", shift).addInt("snapshots", snapshots).write()
	case stored == index-1:
		l.fromZero = 1
	default:
		l.entry.index = nil // the field is a request ID or similar, not a log index
	}
	s.traceState()
}

// isServiceIndex reports whether index is the index that the service sees for the entry at the
// given slice position. That index is lower than the log index in solutions that hide no-op entries
// from the service. No-op entries are recognized by their different command type.
func (s *Server) isServiceIndex(position, index int) bool {
	l := s.layout.log
	entries, _ := l.sliceHeader(s.raft)
	if f := l.entry.serviceIndex; f != nil {
		return f.readInt(l.entry.entryAt(entries, position)) == index
	}
	if l.hidesEntries || !l.hasDummy {
		return l.hidesEntries // without a dummy, the first entry may be acting as one
	}
	typeAt := func(i int) reflect.Type {
		if command := l.entry.command.readValue(l.entry.entryAt(entries, i)); command.IsValid() {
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
// A commit index beyond the last index shows that the solution uses slice positions as indexes,
// both in its state and in its messages.
func (s *Server) detectPositionalIndexes() {
	l := s.layout.log
	positions := s.log.length - boolToInt(l.hasDummy)
	if l.entry.index == nil || positions <= s.log.last || l.snapshotFlag(s.raft) == 1 {
		return
	}
	if commit := s.readCommit(); commit > s.log.last && commit <= positions {
		l.entry.index = nil
		l.fromZero = 0
		l.hidesEntries = true
		l.shift = [2]int{}
		newLine().addInt("shift", positions-s.log.last).addInt("snapshots", 0).write()
		s.log.read(l, s.raft)
	}
}

// storedIndex returns the index stored in an entry, or 0.
func (l *logLayout) storedIndex(entry unsafe.Pointer) int {
	if l.entry.index == nil || entry == nil {
		return 0
	}
	return l.entry.index.readInt(entry) + l.fromZero
}

// snapshotFlag returns 1 if the log starts after a snapshot, and 0 otherwise.
func (l *logLayout) snapshotFlag(server unsafe.Pointer) int {
	if l.base != nil && l.base.readInt(server) != l.baseStart {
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

func (v *logView) addEntry(index, term int) {
	if n := len(v.runs); n == 0 || v.runs[n-1][1] != term {
		v.runs = append(v.runs, [2]int{index, term})
	}
	v.last = index
}

func (v *logView) read(l *logLayout, server unsafe.Pointer) {
	v.runs = v.runs[:0]
	v.last = 0
	v.snapshot = 0
	switch {
	case l.field.address(server) == nil:
	case l.isMap:
		v.readMap(l, server)
	default:
		v.readSlice(l, server)
	}
}

func (v *logView) readMap(l *logLayout, server unsafe.Pointer) {
	log := l.field.readValue(server)
	first := 1 << 60
	for all := log.MapRange(); all.Next(); {
		first = min(first, reflectValueToInt(all.Key()))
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
			v.addEntry(index, l.entry.term.readInt(l.entry.entryAt(copied.UnsafePointer(), 0)))
		}
	}
}

// startIndex returns the log index of slice element 0, and the number of leading elements that are
// not entries.
func (l *logLayout) startIndex(server unsafe.Pointer) (start, first int) {
	entries, length := l.sliceHeader(server)
	snapshots := l.snapshotFlag(server)
	if length > 0 && snapshots == 0 && !l.hasDummy {
		// Some solutions add the dummy along with the first entry. No real entry has term 0.
		first := l.entry.entryAt(entries, 0)
		l.hasDummy = first != nil && l.entry.term.readInt(first) == 0
	}
	start = 1
	if l.hasDummy {
		start, first = 0, 1
	}
	snapshot := 0
	if snapshots == 1 {
		snapshot = l.base.readInt(server) - l.baseStart - l.baseAhead
		if !l.keepsLength {
			start += snapshot + l.baseAhead
		}
	}
	startsWithFirstEntry := snapshots == 0 && !l.hasDummy
	if startsWithFirstEntry && length > 1 &&
		l.storedIndex(l.entry.entryAt(entries, 0)) == 0 &&
		l.storedIndex(l.entry.entryAt(entries, 1)) == 1 {
		l.fromZero = 1
	}
	if length > 0 {
		if index := l.storedIndex(l.entry.entryAt(entries, length-1)); index > 0 {
			start = index - (length - 1)
		}
	}
	start += l.shift[snapshots]
	// If no-op entries are hidden, the base field may hold a service index rather than a log index.
	if snapshots == 1 && !(l.hidesEntries && l.entry.index != nil) {
		first = max(0, snapshot+1-start)
	}
	return start, first
}

func (v *logView) readSlice(l *logLayout, server unsafe.Pointer) {
	start, first := l.startIndex(server)
	entries, length := l.sliceHeader(server)
	v.start = start
	v.length = length
	v.snapshot = start - 1 + first
	v.last = v.snapshot
	if l.hasStaleEntries() {
		length = min(length, max(first, l.end.readInt(server)+1-start))
	}
	shift := l.shift[l.snapshotFlag(server)]
	for i := first; i < length; i++ {
		entry := l.entry.entryAt(entries, i)
		if entry == nil {
			continue
		}
		index := start + i
		// A leader's no-op entry may not have an index of its own.
		if own := l.storedIndex(entry); own > 0 {
			index = own + shift
		}
		if index > v.last || i == first {
			v.addEntry(index, l.entry.term.readInt(entry))
			// Skip ahead to the last entry of this term.
			i = max(i, l.entry.lastPositionInTerm(entries, i, length)-1)
		}
	}
}
