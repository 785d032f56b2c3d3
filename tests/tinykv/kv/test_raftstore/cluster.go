// Package test_raftstore runs a test cluster of several stores, with the same API as in TinyKV.
package test_raftstore

import (
	"fmt"
	"io/ioutil"
	"time"

	"github.com/Connor1996/badger"

	"tinykv/kv/config"
	"tinykv/kv/raftstore"
	"tinykv/kv/util/engine_util"
	"tinykv/log"
	"tinykv/proto/pkg/metapb"
)

type Cluster struct {
	simulator       *NodeSimulator
	schedulerClient *MockSchedulerClient
	region          *metapb.Region
	engines         map[uint64]*engine_util.Engines
}

// NewTestCluster creates a cluster of count stores with one region.
func NewTestCluster(count int, _ *config.Config) *Cluster {
	log.SetLevel(log.LOG_LEVEL_INFO)
	transport := &MockTransport{routers: map[uint64]*raftstore.Store{}}
	region := &metapb.Region{Id: 1, RegionEpoch: &metapb.RegionEpoch{ConfVer: 1, Version: 1}}
	simulator := &NodeSimulator{transport, map[uint64]*raftstore.Store{}}
	scheduler := &MockSchedulerClient{[]*metapb.Region{region}, transport, uint64(count)}
	c := &Cluster{simulator, scheduler, region, map[uint64]*engine_util.Engines{}}
	for id := uint64(1); id <= uint64(count); id++ {
		region.Peers = append(region.Peers, &metapb.Peer{Id: id, StoreId: id})
		c.engines[id] = &engine_util.Engines{Kv: openDB(), Raft: openDB()}
	}
	return c
}

func openDB() *badger.DB {
	options := badger.DefaultOptions
	dir, err := ioutil.TempDir("", "store")
	if err != nil {
		panic(err)
	}
	options.Dir, options.ValueDir = dir, dir
	db, err := badger.Open(options)
	if err != nil {
		panic(err)
	}
	return db
}

func (c *Cluster) Start() {
	for id := range c.engines {
		c.StartServer(id)
	}
}

func (c *Cluster) Shutdown() {
	for id := range c.engines {
		c.StopServer(id)
	}
}

func (c *Cluster) StartServer(id uint64) {
	store := raftstore.StartStore(id, c.engines[id], c.region, c.simulator.trans, c.schedulerClient)
	c.simulator.RunStore(id, store)
}

func (c *Cluster) StopServer(id uint64)    { c.simulator.StopStore(id) }
func (c *Cluster) AddFilter(filter Filter) { c.simulator.trans.AddFilter(filter) }
func (c *Cluster) ClearFilters()           { c.simulator.trans.ClearFilters() }

// Request sends command to each store in turn until one responds, and returns the response.
func (c *Cluster) Request(command string) string {
	for try := 0; try < 100; try++ {
		for id := range c.engines {
			response, _ := c.simulator.CallCommandOnStore(id, command, 500*time.Millisecond)
			if response != nil {
				return string(response)
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
	panic("request timeout")
}

func (c *Cluster) MustPut(key, value []byte) { c.MustPutCF("default", key, value) }

func (c *Cluster) MustPutCF(_ string, key []byte, value []byte) {
	c.Request(string(key) + "=" + string(value))
}

func (c *Cluster) Get(key []byte) []byte { return c.GetCF("default", key) }

func (c *Cluster) GetCF(_ string, key []byte) []byte { return []byte(c.Request(string(key))) }

// Scan reads the single-byte keys in [start, end).
func (c *Cluster) Scan(start, end []byte) [][]byte {
	var values [][]byte
	for key := start[0]; key < end[0]; key++ {
		if value := c.Request(string(key)); value != "" {
			values = append(values, []byte(value))
		}
	}
	return values
}

func (c *Cluster) MustGet(key, value []byte) {
	if got := c.Get(key); string(got) != string(value) {
		panic(fmt.Sprintf("%s: got %q, want %q", key, got, value))
	}
}
