// Package shardkv is a sharded key/value service.
package shardkv

import (
	"time"

	kvsrv "lab/kvsrv1"
	"lab/kvsrv1/rpc"
	"lab/shardkv1/shardcfg"
	"lab/shardkv1/shardctrler"
)

// A Clerk is a client of the service. It keeps a configuration until a group rejects a request.
type Clerk struct {
	sck    *shardctrler.ShardCtrler
	config *shardcfg.ShardConfig
}

func (ck *Clerk) execute(args rpc.Args) rpc.Reply {
	for {
		servers := ck.config.Groups[ck.config.Shards[shardcfg.Key2Shard(args.Key)]]
		if reply := kvsrv.Execute(ck.sck.Clnt, servers, args); reply.Err != rpc.ErrWrongGroup {
			return reply
		}
		time.Sleep(10 * time.Millisecond)
		ck.config = ck.sck.Query()
	}
}

// Get returns the value and the version of a key.
func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	reply := ck.execute(rpc.Args{Key: key})
	return reply.Value, reply.Version, reply.Err
}

// Put writes a key if it has this version.
func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	return ck.execute(rpc.Args{IsPut: true, Key: key, Value: value, Version: version}).Err
}
