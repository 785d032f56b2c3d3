package shardkv

import (
	"fmt"
	"testing"

	"lab/kvraft"
	"lab/labrpc"
	raft "lab/mutex"
	"lab/shardctrler"
)

const controllerName = "ctrler"

// A cluster has a controller and the groups 100 and 101, with the course's server names.
type cluster struct {
	net  *labrpc.Network
	ends int
}

func groupName(gid int) string { return fmt.Sprintf("server-%d-", gid) }

func startCluster() *cluster {
	c := &cluster{net: labrpc.MakeNetwork()}
	for _, group := range []string{controllerName, groupName(100), groupName(101)} {
		for i := range 3 {
			kv := kvraft.StartKVServer(c.connect(group), i, raft.MakePersister(), 0)
			server := labrpc.MakeServer()
			server.AddService(labrpc.MakeService(kv))
			server.AddService(labrpc.MakeService(kv.Raft()))
			c.net.AddServer(fmt.Sprint(group, i), server)
		}
	}
	return c
}

// connect returns a new endpoint for each server of a group.
func (c *cluster) connect(group string) (ends []*labrpc.ClientEnd) {
	for i := range 3 {
		c.ends++
		ends = append(ends, c.net.MakeEnd(c.ends))
		c.net.Connect(c.ends, fmt.Sprint(group, i))
		c.net.Enable(c.ends, true)
	}
	return ends
}

func (c *cluster) makeClient() *Clerk {
	client := func(group string) *kvraft.Clerk { return kvraft.MakeClerk(c.connect(group)) }
	return &Clerk{controller: &shardctrler.Clerk{Store: client(controllerName)},
		groups: map[int]*kvraft.Clerk{100: client(groupName(100)), 101: client(groupName(101))}}
}

func TestMove(t *testing.T) {
	c := startCluster()
	admin, ck := c.makeClient(), c.makeClient()
	admin.controller.Move(key2shard("x"), 100)
	ck.Put("x", "a")
	ck.Get("x")
	for _, move := range [][2]int{{100, 101}, {101, 100}} {
		from, to := admin.groups[move[0]], admin.groups[move[1]]
		to.Put("x", from.Get("x"))
		from.Put("x", moved)
		admin.controller.Move(key2shard("x"), move[1])
		if first, second := ck.Get("x"), ck.Get("x"); first != "a" || second != "a" {
			t.Fatalf("got %q and %q", first, second)
		}
	}
}

// TestForgottenHandover has a deliberate bug: group 100 keeps serving the shard. The test passes,
// because both groups have the same value.
func TestForgottenHandover(t *testing.T) {
	c := startCluster()
	stale, fresh := c.makeClient(), c.makeClient()
	stale.controller.Move(key2shard("x"), 100)
	stale.Get("x")
	fresh.controller.Move(key2shard("x"), 101)
	fresh.Get("x")
	stale.Get("x")
}

func TestTwoClusters(t *testing.T) {
	for gid := 100; gid <= 101; gid++ {
		startCluster().makeClient().controller.Move(key2shard("x"), gid)
	}
}
