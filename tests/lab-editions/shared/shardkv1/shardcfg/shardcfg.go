// Package shardcfg defines the assignment of shards to groups.
package shardcfg

import tester "lab/tester1"

// NShards is the number of shards.
const NShards = 2

// Gid1 is the group that initially owns all shards.
const Gid1 tester.Tgid = 1

// Tshid is the number of a shard.
type Tshid int

// Key2Shard returns the shard of a key.
func Key2Shard(key string) Tshid { return Tshid(len(key) % NShards) }

// A ShardConfig names the owner of each shard, and the servers of each group.
type ShardConfig struct {
	Num    int
	Shards [NShards]tester.Tgid
	Groups map[tester.Tgid][]string
}
