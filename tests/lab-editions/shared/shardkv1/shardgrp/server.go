// Package shardgrp is a replica group that serves some of the shards.
package shardgrp

import (
	"encoding/gob"
	"encoding/json"

	"lab/kvraft1/rsm"
	kvsrv "lab/kvsrv1"
	"lab/kvsrv1/rpc"
	"lab/labrpc"
	"lab/shardkv1/shardcfg"
	tester "lab/tester1"
)

// A Move installs a shard for configuration Num. Without data, it freezes and returns the shard.
type Move struct {
	Shard shardcfg.Tshid
	Num   int
	Data  string
}

type shard struct {
	Store    kvsrv.Store
	IsServed bool
	Num      int // the configuration of the last move
}

// A KVServer is one replica.
type KVServer struct {
	rsm    *rsm.RSM
	shards [shardcfg.NShards]shard
}

// StartServerShardGrp starts a replica, and returns its services.
func StartServerShardGrp(ends []*labrpc.ClientEnd, gid tester.Tgid, me int,
	disk *tester.Persister) []any {
	gob.Register(rpc.Args{})
	gob.Register(Move{})
	kv := &KVServer{}
	for i := range kv.shards {
		kv.shards[i] = shard{Store: kvsrv.Store{}, IsServed: gid == shardcfg.Gid1}
	}
	kv.rsm = rsm.MakeRSM(ends, me, disk, tester.NoSnapshots, kv)
	return []any{kv, kv.rsm.Raft()}
}

// Execute handles a client's request.
func (kv *KVServer) Execute(args *rpc.Args, reply *rpc.Reply) { *reply = kv.rsm.Reply(*args) }

// Move handles the controller's request.
func (kv *KVServer) Move(args *Move, reply *rpc.Reply) { *reply = kv.rsm.Reply(*args) }

func (kv *KVServer) DoOp(request any) any {
	if move, ok := request.(Move); ok {
		return kv.shards[move.Shard].apply(move)
	}
	args := request.(rpc.Args)
	if shard := kv.shards[shardcfg.Key2Shard(args.Key)]; shard.IsServed {
		return shard.Store.Apply(args)
	}
	return rpc.Reply{Err: rpc.ErrWrongGroup}
}

func (s *shard) apply(move Move) rpc.Reply {
	if move.Num > s.Num {
		s.Num, s.IsServed = move.Num, move.Data != ""
		if s.IsServed {
			decode([]byte(move.Data), &s.Store)
		}
	}
	return rpc.Reply{Value: string(encode(s.Store)), Err: rpc.OK}
}

func (kv *KVServer) Snapshot() []byte { return encode(kv.shards) }

func (kv *KVServer) Restore(snapshot []byte) { decode(snapshot, &kv.shards) }

func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}

func decode(data []byte, into any) {
	if err := json.Unmarshal(data, into); err != nil {
		panic(err)
	}
}
