// Package raftapi defines how services and tests use Raft.
package raftapi

// Raft is one server of a group.
type Raft interface {
	Start(command interface{}) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
	PersistBytes() int
}

// ApplyMsg is a committed command or a snapshot.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}
