package test_raftstore

import (
	"testing"
	"time"

	"tinykv/kv/config"
	"tinykv/kv/raftstore"
	"tinykv/proto/pkg/metapb"
)

// TestOneSplit3B splits the region, and then puts a key in the new region. Only the tests of splits
// copy it to kv/test_raftstore, because it adds a part to every search.
func TestOneSplit3B(t *testing.T) {
	c := NewTestCluster(3, config.NewTestConfig())
	c.Start()
	defer c.Shutdown()
	c.MustPut([]byte("a"), []byte("1"))
	epoch := &metapb.RegionEpoch{ConfVer: 1, Version: 2}
	left := &metapb.Region{Id: 1, EndKey: []byte("m"), RegionEpoch: epoch, Peers: c.region.Peers}
	right := &metapb.Region{Id: 4, StartKey: []byte("m"), RegionEpoch: epoch,
		Peers: []*metapb.Peer{{Id: 5, StoreId: 1}, {Id: 6, StoreId: 2}, {Id: 7, StoreId: 3}}}
	propose := func(region uint64, command string) {
		for store := uint64(1); store <= 3; store++ {
			c.schedulerClient.send(store,
				raftstore.Request{Region: region, Command: command, Answer: make(chan string, 1)})
		}
		time.Sleep(2 * time.Second)
	}
	propose(left.Id, raftstore.Change(left, right))
	propose(right.Id, "x=1")
}
