package shardkv

import (
	"testing"

	"lab/shardkv1/shardcfg"
	"lab/shardkv1/shardctrler"
	tester "lab/tester1"
)

const (
	key  = "x"
	gid2 = shardcfg.Gid1 + 1
)

// setUp starts the first group, writes the key, and returns the client.
func setUp(t *testing.T) (*tester.Config, *Clerk) {
	cfg := makeTest(t)
	startGroup(cfg, shardcfg.Gid1)
	sck := &shardctrler.ShardCtrler{Clnt: cfg.MakeClient()}
	sck.InitConfig(&shardcfg.ShardConfig{
		Num:    1,
		Shards: [shardcfg.NShards]tester.Tgid{shardcfg.Gid1, shardcfg.Gid1},
		Groups: map[tester.Tgid][]string{shardcfg.Gid1: cfg.Group(shardcfg.Gid1).SrvNames()},
	})
	ck := &Clerk{sck, sck.Query()}
	ck.Put(key, "a", 0)
	return cfg, ck
}

// move assigns the key's shard to a group, without informing the client.
func move(cfg *tester.Config, ck *Clerk, gid tester.Tgid) {
	next := ck.sck.Query()
	next.Num++
	next.Shards[shardcfg.Key2Shard(key)] = gid
	next.Groups[gid] = cfg.Group(gid).SrvNames()
	ck.sck.ChangeConfigTo(next)
}

func check(t *testing.T, ck *Clerk) {
	if value, _, _ := ck.Get(key); value != "a" {
		t.Fatalf("got %q", value)
	}
}

// TestRejoin5A creates the second group twice, each time with empty disks.
func TestRejoin5A(t *testing.T) {
	cfg, ck := setUp(t)
	for range 2 {
		startGroup(cfg, gid2)
		move(cfg, ck, gid2)
		check(t, ck)
		check(t, ck)
		move(cfg, ck, shardcfg.Gid1)
		check(t, ck)
		cfg.Group(gid2).Shutdown()
	}
}

// TestStaleClient5A reads with the first configuration after the shard has left and returned. No
// Query has revealed the configuration in which it returned.
func TestStaleClient5A(t *testing.T) {
	cfg, ck := setUp(t)
	startGroup(cfg, gid2)
	move(cfg, ck, gid2)
	check(t, &Clerk{ck.sck, ck.sck.Query()})
	move(cfg, ck, shardcfg.Gid1)
	check(t, ck)
	ck.Put(key, "b", 7)
}
