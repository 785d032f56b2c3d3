package mit

import (
	"hash/crc32"

	"raftkit/hooks/clients"
	"raftkit/internal/host"
	"raftkit/internal/sched"
)

// Saved is called when a server persists its state. Persisting consumes virtual time. Otherwise a
// test that submits as many commands as it can for a few seconds would submit far too many.
func Saved(persister any, parts ...[]byte) {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	if isSharded {
		size /= shardSaveSpeedup
	} else if clients.RequestInterval > 0 {
		size *= saveSlowdownFactor
	}
	host.Save(int32(size))
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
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
	line := s.newLine().AddInt("saved", s.id).AddInt("incarnation", s.incarnation).AddInt("term", term)
	if l.Vote != nil || l.Votes != nil {
		line = line.AddInt("vote", l.VoteInTerm(term, s.raft))
	}
	if l.Log.IsReadable() {
		s.inferSnapshotLayout()
		s.savedLog.Read(l.Log, s.raft)
		line = line.AddInt("last", s.savedLog.Last)
		if n := len(s.savedLog.Runs); n > 0 {
			line = line.AddInt("of", s.savedLog.Runs[n-1][1])
		}
	}
	if string(line) != string(s.savedLine) {
		s.savedLine = append(s.savedLine[:0], line...)
		line.Write()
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
	if s.savedSnapshot < 0 || s.savedSnapshot >= s.log.Snapshot-1 ||
		!s.layout.Log.IsReadable() || s.layout.Log.HidesEntries {
		return
	}
	function := "InstallSnapshot"
	if earlier.snapshot >= s.log.Snapshot-1 {
		function = "Snapshot"
	}
	line := s.newLine().AddInt("unsaved", s.id).AddInt("index", s.log.Snapshot)
	line.AddText("in", function).Write()
}

// saveSlowdownFactor is the factor by which persisting is slower in the service tests. Many of them
// take no snapshots, so each save encodes the entire log.
const saveSlowdownFactor = 2
