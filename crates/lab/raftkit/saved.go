package raftkit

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
