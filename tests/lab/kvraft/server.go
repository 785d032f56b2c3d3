// Package kvraft is a key/value service built on the Raft in ../mutex.
package kvraft

import (
	"bytes"
	"encoding/gob"
	"sync"
	"time"

	"lab/labrpc"
	raft "lab/mutex"
)

// commitTimeout is how long a request waits for its command to be applied.
const commitTimeout = time.Second

// Args is both a client's request and the command stored in the log.
type Args struct {
	Call, Key, Value string
	Client           int64
	Request          int
}

// A Reply is the result of a request. If IsDone is false, the client tries another server.
type Reply struct {
	IsDone bool
	Value  string
}

// state is the replicated state machine, which is also the content of a snapshot.
type state struct {
	Values map[string]string
	Done   map[int64]int // the last request of each client
}

// A KVServer applies the commands that its Raft commits.
type KVServer struct {
	mu           sync.Mutex
	rf           *raft.Raft
	disk         *raft.Persister
	applyCh      chan raft.ApplyMsg
	maxRaftState int // snapshot threshold in bytes, or 0 to disable snapshots
	state        state
	waiting      map[int]chan result // keyed by log index
}

// A result is an applied command and its return value.
type result struct {
	args  Args
	value string
}

// Execute proposes a client's request and replies once it is applied.
func (kv *KVServer) Execute(args *Args, reply *Reply) {
	kv.mu.Lock()
	index, _, isLeader := kv.rf.Start(*args)
	if !isLeader {
		kv.mu.Unlock()
		return
	}
	done := make(chan result, 1)
	kv.waiting[index] = done
	kv.mu.Unlock()
	select {
	case got := <-done:
		if got.args == *args {
			reply.IsDone, reply.Value = true, got.value
		}
	case <-time.After(commitTimeout):
	}
}

func (kv *KVServer) applier() {
	for message := range kv.applyCh {
		kv.mu.Lock()
		if message.SnapshotValid {
			kv.restore(message.Snapshot)
		} else if args, ok := message.Command.(Args); ok {
			value := kv.apply(args)
			if done := kv.waiting[message.CommandIndex]; done != nil {
				delete(kv.waiting, message.CommandIndex)
				done <- result{args, value}
			}
			if kv.maxRaftState > 0 && kv.disk.RaftStateSize() > kv.maxRaftState {
				kv.rf.Snapshot(message.CommandIndex, kv.snapshot())
			}
		}
		kv.mu.Unlock()
	}
}

func (kv *KVServer) apply(args Args) string {
	if args.Request > kv.state.Done[args.Client] {
		kv.state.Done[args.Client] = args.Request
		switch args.Call {
		case "Put":
			kv.state.Values[args.Key] = args.Value
		case "Append":
			kv.state.Values[args.Key] += args.Value
		}
	}
	return kv.state.Values[args.Key]
}

func (kv *KVServer) snapshot() []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(kv.state); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func (kv *KVServer) restore(data []byte) {
	kv.state = state{map[string]string{}, map[int64]int{}}
	if len(data) == 0 {
		return
	}
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&kv.state); err != nil {
		panic(err)
	}
}

func (kv *KVServer) Kill() { kv.rf.Kill() }

func (kv *KVServer) Raft() *raft.Raft { return kv.rf }

func StartKVServer(servers []*labrpc.ClientEnd, me int, disk *raft.Persister,
	maxRaftState int) *KVServer {
	gob.Register(Args{})
	kv := &KVServer{disk: disk, applyCh: make(chan raft.ApplyMsg), maxRaftState: maxRaftState,
		waiting: map[int]chan result{}}
	kv.restore(disk.ReadSnapshot())
	kv.rf = raft.Make(servers, me, disk, kv.applyCh)
	go kv.applier()
	return kv
}
