// Package shardkv is a minimal sharded service. Each group is a key/value service from ../kvraft,
// and the tests migrate the shards.
package shardkv

import (
	"lab/kvraft"
	"lab/shardctrler"
)

// moved replaces the value of a key in a group that no longer owns it.
const moved = "(moved)"

func key2shard(key string) int { return int(key[0]) % shardctrler.NShards }

// A Clerk caches the configuration until a group reports that a key has moved.
type Clerk struct {
	controller *shardctrler.Clerk
	config     shardctrler.Config
	groups     map[int]*kvraft.Clerk
}

func (ck *Clerk) Get(key string) string {
	for ; ; ck.config = ck.controller.Query() {
		if group := ck.groups[ck.config.Shards[key2shard(key)]]; group != nil {
			if value := group.Get(key); value != moved {
				return value
			}
		}
	}
}

func (ck *Clerk) Put(key, value string) {
	ck.Get(key) // refreshes the configuration
	ck.groups[ck.config.Shards[key2shard(key)]].Put(key, value)
}
