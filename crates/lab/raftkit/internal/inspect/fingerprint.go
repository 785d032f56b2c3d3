package inspect

import "unsafe"

// A LogFingerprint is a summary of a log that is cheap to compare and differs after almost any log
// change.
type LogFingerprint struct {
	length, address, lastTerm, base, end int
}

// LogFingerprint returns the fingerprint of a server's log.
func (l *Layout) LogFingerprint(server unsafe.Pointer) (shape LogFingerprint) {
	log := l.Log
	if log == nil {
		return shape
	}
	switch address := log.Field.Address(server); {
	case address == nil:
	case log.IsMap:
		shape.length = log.Field.ReadValue(server).Len()
		shape.address = *(*int)(address)
	default:
		entries, length := log.SliceHeader(server)
		shape.length, shape.address = length, int(uintptr(entries))
		if length > 0 {
			shape.lastTerm = log.Entry.Term.ReadInt(log.Entry.EntryAt(entries, length-1))
		}
	}
	if log.Base != nil {
		shape.base = log.Base.ReadInt(server)
	}
	if log.end != nil {
		shape.end = log.end.ReadInt(server)
	}
	return shape
}

// IsShorterThan reports whether the log is shorter than old. If HasStaleEntries is true, it
// compares the end indexes. Otherwise it compares the lengths, so log compaction also counts as
// shortening.
func (s LogFingerprint) IsShorterThan(old LogFingerprint, hasStaleEntries bool) bool {
	if hasStaleEntries {
		return s.end < old.end
	}
	return s.length < old.length
}
