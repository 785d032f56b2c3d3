package raft

import "sync"

// A Persister holds a server's persisted state. It outlives the server.
type Persister struct {
	mu              sync.Mutex
	state, snapshot []byte
}

func MakePersister() *Persister { return &Persister{} }

// Copy clones the persister for a restart, so that the old server cannot modify the new state.
func (ps *Persister) Copy() *Persister {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return &Persister{state: ps.state, snapshot: ps.snapshot}
}

func (ps *Persister) Save(state, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.state, ps.snapshot = append([]byte{}, state...), append([]byte{}, snapshot...)
}

func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.state
}

func (ps *Persister) ReadSnapshot() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.snapshot
}

func (ps *Persister) RaftStateSize() int { return len(ps.ReadRaftState()) }
