package inspect

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A logLayout describes how to read a log.
type logLayout struct {
	Field *Field // a slice, or a map from index to entry
	Entry *EntryType
	IsMap bool
	// HasDummy is true if an empty log starts with a dummy entry.
	HasDummy bool
	// Base is the field that records where the log starts after a snapshot, or nil.
	Base      *Field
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
	end                       *Field
	endMatches, endMismatches int // how often it did and did not match the last index
	// FromZero is 1 if the indexes stored in entries are zero-based, and 0 otherwise.
	FromZero int
	// HidesEntries is true if the no-op entries of new leaders are hidden from the service, so that
	// the indexes that the service sees differ from log indexes.
	HidesEntries bool
	// Shift holds the offsets added to log indexes: shift[0] before the first snapshot, and
	// shift[1] after it.
	Shift [2]int
	// Corrections is the number of times that shift has been adjusted.
	Corrections int
}

// A baseCandidate is an integer field that might hold the log's start index, with its initial
// value.
type baseCandidate struct {
	*Field
	start int
}

// maxIndexCorrections is the maximum number of times that the kit corrects the offset of log
// indexes. If more corrections are needed, the log is considered unreadable and is no longer
// traced.
const maxIndexCorrections = 3

// IsReadable reports whether a log was found and its indexes can be trusted.
func (l *logLayout) IsReadable() bool { return l != nil && l.Corrections <= maxIndexCorrections }

func findLogLayout(all []*Field) *logLayout {
	var log *logLayout
	for _, f := range all {
		isMap := f.kind == reflect.Map && IsInteger(f.GoType.Key().Kind())
		if f.kind != reflect.Slice && !isMap {
			continue
		}
		isBetter := log == nil || !logName.matches(log.Field.name) && logName.matches(f.name)
		if entry := EntryTypeOf(f.GoType.Elem()); entry != nil && isBetter {
			log = &logLayout{Field: f, Entry: entry, IsMap: isMap}
		}
	}
	for _, f := range all {
		if log == nil && f.isIntegerSlice() && logTermsName.matches(f.name) {
			number := f.GoType.Elem()
			term := &Field{Offsets: []uintptr{0}, kind: number.Kind(), GoType: number}
			log = &logLayout{Field: f, Entry: &EntryType{size: number.Size(), Term: term}}
		}
	}
	if log == nil {
		return nil
	}
	log.Base = logBaseName.findInteger(all)
	parentPath := strings.TrimSuffix(log.Field.path, log.Field.name)
	for _, f := range all {
		if IsInteger(f.kind) && !entryTermName.include.MatchString(f.name) {
			log.candidates = append(log.candidates, baseCandidate{Field: f})
		}
		isEnd := IsInteger(f.kind) && endName.matches(f.name) &&
			!endName.excludes(f.nameWithParent())
		if isEnd && strings.HasPrefix(f.path, parentPath) {
			log.end = f
		}
	}
	return log
}

func (l *logLayout) initialize(server unsafe.Pointer) {
	if !l.IsMap {
		_, length := l.SliceHeader(server)
		l.HasDummy = length > 0
	}
	if l.Base != nil {
		l.baseStart = l.Base.ReadInt(server)
		if l.HasDummy && l.baseStart < 0 {
			l.baseAhead = 1 // the dummy was entry 0, and a snapshot removes it
		}
	}
	for i := range l.candidates {
		l.candidates[i].start = l.candidates[i].ReadInt(server)
	}
}

// dropChangedBaseCandidates discards the candidates for the base field whose value changed before
// the first snapshot, because the log's start index is constant until then. Otherwise an unrelated
// field, such as a request counter, could match the snapshot index by coincidence.
func (l *logLayout) dropChangedBaseCandidates(server unsafe.Pointer) {
	l.candidates = slices.DeleteFunc(l.candidates, func(c baseCandidate) bool {
		return c.ReadInt(server) != c.start
	})
}

// InferSnapshotLayout infers how the solution represents a compacted log, by comparing the log
// before and after the first snapshot, which ends at index. It reports whether this call inferred
// the layout.
func (l *logLayout) InferSnapshotLayout(server unsafe.Pointer, index int, before *LogView) bool {
	if l.isLearned || l.IsMap {
		return false
	}
	if index == 0 {
		l.dropChangedBaseCandidates(server)
		return false
	}
	_, length := l.SliceHeader(server)
	isCompacted := length < before.Length
	if !l.inferBaseField(server, index, isCompacted) &&
		!(isCompacted && l.isSnapshotIndexInDummy(server)) {
		return false
	}
	l.isLearned = true
	l.keepsLength = !isCompacted
	if l.end != nil && l.end.ReadInt(server) < before.Last {
		l.endMismatches++ // it is relative to the snapshot
	}
	if isCompacted && length > 0 && l.Entry.Index == nil && !l.HasStaleEntries() {
		// Compaction does not change the last entry's index, so use it to correct the start index.
		start, _ := l.startIndex(server)
		if shift := before.Last - (length - 1) - start; shift == 1 || shift == -1 {
			l.Shift[1] += shift
		}
	}
	return true
}

// isSnapshotIndexInDummy reports whether the log's dummy entry stores the snapshot index. This
// applies only if there is no base field, or if the service's indexes differ from the log's.
func (l *logLayout) isSnapshotIndexInDummy(server unsafe.Pointer) bool {
	entries, length := l.SliceHeader(server)
	if !l.HasDummy || length == 0 || l.Base != nil && !l.HidesEntries {
		return false
	}
	return l.StoredIndex(l.Entry.EntryAt(entries, 0)) > l.FromZero
}

// inferBaseField sets l.base to the field that holds the log's start index, and reports whether it
// found one. The value of that field must have increased by index or index+1, where index is the
// index of the first snapshot.
func (l *logLayout) inferBaseField(server unsafe.Pointer, index int, isCompacted bool) bool {
	isBase := func(f *Field, start, ahead int) bool {
		if f == nil || f.ReadInt(server)-start != index+ahead {
			return false
		}
		l.Base = f
		l.baseStart = start
		l.baseAhead = ahead
		return true
	}
	if isBase(l.Base, l.baseStart, 0) || isBase(l.Base, l.baseStart, 1) {
		return true
	}
	if !isCompacted {
		return false // without a matching name, it could be any field
	}
	for ahead := range 2 {
		for _, c := range l.candidates {
			if isBase(c.Field, c.start, ahead) {
				return true
			}
		}
	}
	return false
}

// SliceHeader returns the address and length of a server's slice of entries.
func (l *logLayout) SliceHeader(server unsafe.Pointer) (entries unsafe.Pointer, length int) {
	header := (*[3]int)(l.Field.Address(server))
	if header == nil {
		return nil, 0
	}
	return *(*unsafe.Pointer)(unsafe.Pointer(header)), header[1]
}

// HasStaleEntries reports whether the slice keeps stale entries beyond the index in l.end.
func (l *logLayout) HasStaleEntries() bool { return l.endMatches > 0 && l.endMismatches == 0 }

// CompareEndWith counts whether the end field holds the index that Start has just returned.
func (l *logLayout) CompareEndWith(server unsafe.Pointer, index int) {
	if l.end == nil {
		return
	}
	switch end := l.end.ReadInt(server); {
	case end == index:
		l.endMatches++
	case end < index:
		l.endMismatches++
	}
}

// HoldsCommand reports whether the slice has an entry with this command and term at position.
func (l *logLayout) HoldsCommand(server unsafe.Pointer, position int, command any, term int) bool {
	entries, length := l.SliceHeader(server)
	if position < 0 || position >= length {
		return false
	}
	entry := l.Entry.EntryAt(entries, position)
	return entry != nil && l.Entry.Term.ReadInt(entry) == term &&
		reflect.DeepEqual(l.Entry.Command.ReadValue(entry).Interface(), command)
}

// StoredIndex returns the index stored in an entry, or 0.
func (l *logLayout) StoredIndex(entry unsafe.Pointer) int {
	if l.Entry.Index == nil || entry == nil {
		return 0
	}
	return l.Entry.Index.ReadInt(entry) + l.FromZero
}

// SnapshotFlag returns 1 if the log starts after a snapshot, and 0 otherwise.
func (l *logLayout) SnapshotFlag(server unsafe.Pointer) int {
	if l.Base != nil && l.Base.ReadInt(server) != l.baseStart {
		return 1
	}
	return 0
}

// A LogView is a summary of a log.
type LogView struct {
	Runs     [][2]int // the first index of each term, and the term
	Last     int
	Snapshot int // the index before the first entry
	Start    int // the log index of slice element 0
	Length   int // the length of the slice
}

func (v *LogView) addEntry(index, term int) {
	if n := len(v.Runs); n == 0 || v.Runs[n-1][1] != term {
		v.Runs = append(v.Runs, [2]int{index, term})
	}
	v.Last = index
}

// Read replaces the view with a summary of a server's current log.
func (v *LogView) Read(l *logLayout, server unsafe.Pointer) {
	v.Runs = v.Runs[:0]
	v.Last = 0
	v.Snapshot = 0
	switch {
	case l.Field.Address(server) == nil:
	case l.IsMap:
		v.readMap(l, server)
	default:
		v.readSlice(l, server)
	}
}

func (v *LogView) readMap(l *logLayout, server unsafe.Pointer) {
	log := l.Field.ReadValue(server)
	first := 1 << 60
	for all := log.MapRange(); all.Next(); {
		first = min(first, ReflectValueToInt(all.Key()))
	}
	if log.Len() > 0 {
		v.Snapshot = max(0, first-1)
	}
	goType := l.Field.GoType
	for index := first; index < first+log.Len(); index++ {
		entry := log.MapIndex(reflect.ValueOf(index).Convert(goType.Key()))
		if !entry.IsValid() {
			return
		}
		if index > 0 {
			// Map elements are not addressable, so read a copy.
			copied := reflect.New(goType.Elem())
			copied.Elem().Set(entry)
			v.addEntry(index, l.Entry.Term.ReadInt(l.Entry.EntryAt(copied.UnsafePointer(), 0)))
		}
	}
}

// startIndex returns the log index of slice element 0, and the number of leading elements that are
// not entries.
func (l *logLayout) startIndex(server unsafe.Pointer) (start, first int) {
	entries, length := l.SliceHeader(server)
	snapshots := l.SnapshotFlag(server)
	if length > 0 && snapshots == 0 && !l.HasDummy {
		// Some solutions add the dummy along with the first entry. No real entry has term 0.
		first := l.Entry.EntryAt(entries, 0)
		l.HasDummy = first != nil && l.Entry.Term.ReadInt(first) == 0
	}
	start = 1
	if l.HasDummy {
		start, first = 0, 1
	}
	snapshot := 0
	if snapshots == 1 {
		snapshot = l.Base.ReadInt(server) - l.baseStart - l.baseAhead
		if !l.keepsLength {
			start += snapshot + l.baseAhead
		}
	}
	startsWithFirstEntry := snapshots == 0 && !l.HasDummy
	if startsWithFirstEntry && length > 1 &&
		l.StoredIndex(l.Entry.EntryAt(entries, 0)) == 0 &&
		l.StoredIndex(l.Entry.EntryAt(entries, 1)) == 1 {
		l.FromZero = 1
	}
	if length > 0 {
		if index := l.StoredIndex(l.Entry.EntryAt(entries, length-1)); index > 0 {
			start = index - (length - 1)
		}
	}
	start += l.Shift[snapshots]
	// If no-op entries are hidden, the base field may hold a service index rather than a log index.
	if snapshots == 1 && !(l.HidesEntries && l.Entry.Index != nil) {
		first = max(0, snapshot+1-start)
	}
	return start, first
}

func (v *LogView) readSlice(l *logLayout, server unsafe.Pointer) {
	start, first := l.startIndex(server)
	entries, length := l.SliceHeader(server)
	v.Start = start
	v.Length = length
	v.Snapshot = start - 1 + first
	v.Last = v.Snapshot
	if l.HasStaleEntries() {
		length = min(length, max(first, l.end.ReadInt(server)+1-start))
	}
	shift := l.Shift[l.SnapshotFlag(server)]
	for i := first; i < length; i++ {
		entry := l.Entry.EntryAt(entries, i)
		if entry == nil {
			continue
		}
		index := start + i
		// A leader's no-op entry may not have an index of its own.
		if own := l.StoredIndex(entry); own > 0 {
			index = own + shift
		}
		if index > v.Last || i == first {
			v.addEntry(index, l.Entry.Term.ReadInt(entry))
			// Skip ahead to the last entry of this term.
			i = max(i, l.Entry.lastPositionInTerm(entries, i, length)-1)
		}
	}
}
