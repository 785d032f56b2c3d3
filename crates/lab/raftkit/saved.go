package raftkit

import "hash/crc32"

// Saved is called when a server persists its state. Persisting consumes virtual time. Otherwise a
// test that submits as many commands as it can for a few seconds would submit far too many.
func Saved(persister any, parts ...[]byte) {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	if isSharded {
		size /= shardSaveSpeedup
	} else if requestInterval > 0 {
		size *= saveSlowdownFactor
	}
	hostSave(int32(size))
	kitLock.Lock()
	defer kitLock.Unlock()
	if s := serversByPersister[addressOf(persister)]; s != nil {
		s.tracePersistedState()
	}
}

// tracePersistedState traces the persisted state if it has changed. The server holds its lock while
// it persists, so its current state is the persisted state.
func (s *Server) tracePersistedState() {
	l := s.layout
	if l == nil {
		return
	}
	term, _, _ := s.readRole()
	s.dropVoteTermFieldIfInvalid(term)
	line := s.newLine().addInt("saved", s.id).addInt("life", s.incarnation).addInt("term", term)
	if l.vote != nil || l.votes != nil {
		line = line.addInt("vote", l.voteInTerm(term, s.raft))
	}
	if l.log.isReadable() {
		s.inferSnapshotLayout()
		s.savedLog.read(l.log, s.raft)
		line = line.addInt("last", s.savedLog.last)
		if n := len(s.savedLog.runs); n > 0 {
			line = line.addInt("of", s.savedLog.runs[n-1][1])
		}
	}
	if string(line) != string(s.savedLine) {
		s.savedLine = append(s.savedLine[:0], line...)
		line.write()
	}
}

// snapshotIndexes maps the checksum of each snapshot that a service has created to its last index.
// The checksum of an empty snapshot is 0.
var snapshotIndexes = map[uint32]int{0: 0}

// savedSnapshotIndex returns the last index of the persister's snapshot: 0 if it has none, and -1
// if no service has created that snapshot, for example because Raft adds a header.
func savedSnapshotIndex(persister any) int {
	if disk, ok := persister.(interface{ ReadSnapshot() []byte }); ok && len(snapshotIndexes) > 1 {
		if index, isKnown := snapshotIndexes[crc32.ChecksumIEEE(disk.ReadSnapshot())]; isKnown {
			return index
		}
	}
	return -1
}

// recordSnapshot remembers the snapshot among the arguments of a call to Snapshot.
func recordSnapshot(index int, arguments []any) {
	for _, argument := range arguments {
		if data, ok := argument.([]byte); ok && len(data) > 0 {
			sum := crc32.ChecksumIEEE(data)
			snapshotIndexes[sum] = max(snapshotIndexes[sum], index)
		}
	}
}

// traceUnsavedSnapshot reports a server whose restored log starts after its persisted snapshot
// ends. The inferred start of a log can be off by one.
func (s *Server) traceUnsavedSnapshot(earlier *Server) {
	if s.savedSnapshot < 0 || s.savedSnapshot >= s.log.snapshot-1 ||
		!s.layout.log.isReadable() || s.layout.log.hidesEntries {
		return
	}
	function := "InstallSnapshot"
	if earlier.snapshot >= s.log.snapshot-1 {
		function = "Snapshot"
	}
	line := s.newLine().addInt("unsaved", s.id).addInt("index", s.log.snapshot)
	line.addInt("has", s.savedSnapshot).addText("in", function).write()
}
