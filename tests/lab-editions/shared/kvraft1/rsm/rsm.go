// Package rsm replicates a state machine with Raft.
package rsm

import (
	"encoding/gob"
	"math/rand"
	"sync"
	"time"

	"lab/kvsrv1/rpc"
	"lab/labrpc"
	raft "lab/raft1"
	"lab/raftapi"
	tester "lab/tester1"
)

// commitTimeout is how long a request waits for its command to be applied.
const commitTimeout = time.Second

// A StateMachine is the replicated part of a service. The RSM never calls it concurrently.
type StateMachine interface {
	DoOp(request any) any
	Snapshot() []byte
	Restore(snapshot []byte)
}

// An Op is a request in the log.
type Op struct {
	ID      int64
	Request any
}

// An RSM applies the commands that its Raft commits.
type RSM struct {
	rf           raftapi.Raft
	machine      StateMachine
	maxRaftState int

	mu      sync.Mutex
	waiting map[int64]chan any
}

// MakeRSM restores the state machine and starts its Raft.
func MakeRSM(ends []*labrpc.ClientEnd, me int, disk *tester.Persister, maxRaftState int,
	machine StateMachine) *RSM {
	gob.Register(Op{})
	if snapshot := disk.ReadSnapshot(); len(snapshot) > 0 {
		machine.Restore(snapshot)
	}
	applyCh := make(chan raftapi.ApplyMsg)
	rsm := &RSM{rf: raft.Make(ends, me, disk, applyCh), machine: machine,
		maxRaftState: maxRaftState, waiting: map[int64]chan any{}}
	go func() {
		for message := range applyCh {
			rsm.apply(message)
		}
	}()
	return rsm
}

// Raft returns the server's Raft.
func (rsm *RSM) Raft() raftapi.Raft { return rsm.rf }

// Submit proposes a request, and returns its result once it is applied.
func (rsm *RSM) Submit(request any) (rpc.Err, any) {
	op, results := Op{rand.Int63(), request}, make(chan any, 1)
	rsm.mu.Lock()
	_, _, isLeader := rsm.rf.Start(op)
	if isLeader {
		rsm.waiting[op.ID] = results
	}
	rsm.mu.Unlock()
	if !isLeader {
		return rpc.ErrWrongLeader, nil
	}
	select {
	case result := <-results:
		return rpc.OK, result
	case <-time.After(commitTimeout):
		return rpc.ErrWrongLeader, nil
	}
}

// Reply submits a request whose result is an rpc.Reply.
func (rsm *RSM) Reply(request any) rpc.Reply {
	err, result := rsm.Submit(request)
	if err != rpc.OK {
		return rpc.Reply{Err: err}
	}
	return result.(rpc.Reply)
}

func (rsm *RSM) apply(message raftapi.ApplyMsg) {
	rsm.mu.Lock()
	defer rsm.mu.Unlock()
	if message.SnapshotValid {
		rsm.machine.Restore(message.Snapshot)
		return
	}
	op := message.Command.(Op)
	result := rsm.machine.DoOp(op.Request)
	if results := rsm.waiting[op.ID]; results != nil {
		delete(rsm.waiting, op.ID)
		results <- result
	}
	rsm.compact(message.CommandIndex)
}

func (rsm *RSM) compact(index int) {
	if rsm.maxRaftState > 0 && rsm.rf.PersistBytes() > rsm.maxRaftState {
		rsm.rf.Snapshot(index, rsm.machine.Snapshot())
	}
}
