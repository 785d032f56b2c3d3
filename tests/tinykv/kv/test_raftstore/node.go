package test_raftstore

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"tinykv/kv/raftstore"
	"tinykv/log"
	"tinykv/proto/pkg/raft_serverpb"
)

// A Filter decides which messages are delivered.
type Filter interface {
	Before(message *raft_serverpb.RaftMessage) bool
}

// A PartitionFilter drops all messages between two groups of stores.
type PartitionFilter struct{ s1, s2 []uint64 }

func (f *PartitionFilter) Before(message *raft_serverpb.RaftMessage) bool {
	touches := func(group []uint64) bool {
		for _, id := range group {
			if id == message.FromPeer.StoreId || id == message.ToPeer.StoreId {
				return true
			}
		}
		return false
	}
	return !touches(f.s1) || !touches(f.s2)
}

type MockTransport struct {
	sync.RWMutex
	filters []Filter
	routers map[uint64]*raftstore.Store
}

func (t *MockTransport) AddFilter(filter Filter) {
	t.Lock()
	defer t.Unlock()
	t.filters = append(t.filters, filter)
}

func (t *MockTransport) ClearFilters() {
	t.Lock()
	defer t.Unlock()
	t.filters = nil
}

func (t *MockTransport) Send(message *raft_serverpb.RaftMessage) error {
	t.RLock()
	defer t.RUnlock()
	for _, filter := range t.filters {
		if !filter.Before(message) {
			log.Infof("message dropped by a filter")
			return fmt.Errorf("message %+v is dropped", message)
		}
	}
	store := t.routers[message.ToPeer.StoreId]
	if store == nil {
		return errors.New("the store is closed")
	}
	store.Receive(message)
	return nil
}

type NodeSimulator struct {
	trans *MockTransport
	nodes map[uint64]*raftstore.Store
}

func (c *NodeSimulator) RunStore(id uint64, store *raftstore.Store) {
	c.trans.Lock()
	defer c.trans.Unlock()
	c.trans.routers[id], c.nodes[id] = store, store
}

func (c *NodeSimulator) StopStore(id uint64) {
	c.trans.Lock()
	store := c.nodes[id]
	delete(c.nodes, id)
	delete(c.trans.routers, id)
	c.trans.Unlock()
	store.Stop()
}

var errNoResponse = errors.New("no response from the store")

func (c *NodeSimulator) CallCommandOnStore(store uint64, command string,
	timeout time.Duration) ([]byte, error) {
	c.trans.RLock()
	to := c.trans.routers[store]
	c.trans.RUnlock()
	if to == nil {
		return nil, errNoResponse
	}
	request := raftstore.Request{Region: 1, Command: command, Answer: make(chan string, 1)}
	to.Receive(request)
	select {
	case response, ok := <-request.Answer:
		if ok {
			return []byte(response), nil
		}
	case <-time.After(timeout):
	}
	return nil, errNoResponse
}
