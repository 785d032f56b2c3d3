package raft

import (
	"strconv"
	"sync"

	"lab/labrpc"
	"lab/raftapi"
	tester "lab/tester1"
)

// snapshotInterval is the number of commands between snapshots, if they are enabled.
const snapshotInterval = 5

// An rfsrv is the tester's service. Its state is the last command that it has applied.
type rfsrv struct {
	raft raftapi.Raft
	disk *tester.Persister

	mu   sync.Mutex
	last int
}

func newRfsrv(ends []*labrpc.ClientEnd, me int, disk *tester.Persister, hasSnapshots bool) []any {
	applyCh := make(chan raftapi.ApplyMsg)
	rs := &rfsrv{disk: disk}
	rs.last, _ = strconv.Atoi(string(disk.ReadSnapshot()))
	rs.raft = Make(ends, me, disk, applyCh)
	go func() {
		for message := range applyCh {
			rs.apply(message, hasSnapshots)
		}
	}()
	return []any{rs.raft, rs}
}

func (rs *rfsrv) apply(message raftapi.ApplyMsg, hasSnapshots bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if message.SnapshotValid {
		rs.last, _ = strconv.Atoi(string(message.Snapshot))
		return
	}
	rs.last = message.Command.(int)
	if hasSnapshots && message.CommandIndex%snapshotInterval == 0 {
		rs.raft.Snapshot(message.CommandIndex, []byte(strconv.Itoa(rs.last)))
	}
}

// Start has the same name and signature as Raft's, as in the course's tester.
func (rs *rfsrv) Start(command interface{}) (int, int, bool) { return rs.raft.Start(command) }

// Kill saves to the persister, as the course's tester does, although Raft may never do so.
func (rs *rfsrv) Kill() { rs.disk.Save(rs.disk.ReadRaftState(), rs.disk.ReadSnapshot()) }

// A Status is the state of a server and its service.
type Status struct {
	IsLeader bool
	Last     int
}

func (rs *rfsrv) StatusRPC(_ *bool, status *Status) {
	_, status.IsLeader = rs.raft.GetState()
	rs.mu.Lock()
	defer rs.mu.Unlock()
	status.Last = rs.last
}

func (rs *rfsrv) StartRPC(command *int, isLeader *bool) { _, _, *isLeader = rs.Start(*command) }
