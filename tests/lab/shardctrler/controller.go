// Package shardctrler is a minimal shard controller, built on the key/value service in ../kvraft.
package shardctrler

import (
	"fmt"
	"strings"

	"lab/kvraft"
)

const NShards = 2

// A Config assigns each shard to a group.
type Config struct {
	Num    int
	Shards [NShards]int
}

// A Clerk stores all moves in one key, and derives the configurations from them.
type Clerk struct{ Store *kvraft.Clerk }

func (ck *Clerk) Move(shard, gid int) { ck.Store.Append("moves", fmt.Sprintln(shard, gid)) }

// Query returns the latest configuration.
func (ck *Clerk) Query() (config Config) {
	for _, move := range strings.Split(ck.Store.Get("moves"), "\n") {
		var shard, gid int
		if _, err := fmt.Sscan(move, &shard, &gid); err == nil {
			config.Num++
			config.Shards[shard] = gid
		}
	}
	return config
}
