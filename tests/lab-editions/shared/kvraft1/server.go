// Package kvraft is a replicated key/value service.
package kvraft

import (
	"encoding/gob"
	"encoding/json"

	"lab/kvraft1/rsm"
	kvsrv "lab/kvsrv1"
	"lab/kvsrv1/rpc"
	"lab/labrpc"
	tester "lab/tester1"
)

// A KVServer is one replica.
type KVServer struct {
	rsm   *rsm.RSM
	store kvsrv.Store
}

// StartKVServer starts a replica, and returns its services.
func StartKVServer(ends []*labrpc.ClientEnd, me int, disk *tester.Persister, maxRaftState int) []any {
	gob.Register(rpc.Args{})
	kv := &KVServer{store: kvsrv.Store{}}
	kv.rsm = rsm.MakeRSM(ends, me, disk, maxRaftState, kv)
	return []any{kv, kv.rsm.Raft()}
}

// Execute handles a client's request.
func (kv *KVServer) Execute(args *rpc.Args, reply *rpc.Reply) { *reply = kv.rsm.Reply(*args) }

func (kv *KVServer) DoOp(request any) any {
	return kv.store.Apply(request.(rpc.Args))
}

func (kv *KVServer) Snapshot() []byte {
	snapshot, err := json.Marshal(kv.store)
	if err != nil {
		panic(err)
	}
	return snapshot
}

func (kv *KVServer) Restore(snapshot []byte) {
	if err := json.Unmarshal(snapshot, &kv.store); err != nil {
		panic(err)
	}
}
