package raftstore

import (
	"time"

	"tinykv/kv/util/engine_util"
	"tinykv/proto/pkg/metapb"
	"tinykv/proto/pkg/raft_serverpb"
)

// A Request is a client command. The store closes Answer if the command fails.
type Request struct {
	Region  uint64
	Command string
	Answer  chan string
}

// Campaign is an event that makes the store's peer of Region start an election.
type Campaign struct{ Region uint64 }

// Membership is an event that notifies a store that its peer of Region was added or removed.
type Membership struct{ Region *metapb.Region }

type Transport interface {
	Send(message *raft_serverpb.RaftMessage) error
}

type Scheduler interface {
	RegionChanged(region *metapb.Region)
}

// A Store drives all its peers from one goroutine.
type Store struct {
	id        uint64
	engines   *engine_util.Engines
	transport Transport
	scheduler Scheduler
	peers     []*Peer
	inbox     chan interface{}
	done      chan bool
}

const tickInterval = 10 * time.Millisecond

// StartStore starts a store with its persisted peers. A new store gets a peer of the first region.
func StartStore(id uint64, engines *engine_util.Engines, first *metapb.Region,
	transport Transport, scheduler Scheduler) *Store {
	s := &Store{id: id, engines: engines, transport: transport, scheduler: scheduler,
		inbox: make(chan interface{}, 1000), done: make(chan bool)}
	for _, region := range savedRegions(engines.Kv, first) {
		s.peers = append(s.peers, NewPeer(engines, region, region.PeerOn(id)))
	}
	go s.run()
	return s
}

// Receive queues an event, or drops it if the inbox is full.
func (s *Store) Receive(event interface{}) {
	select {
	case s.inbox <- event:
	default:
	}
}

func (s *Store) Stop() {
	s.inbox <- nil
	<-s.done
}

func (s *Store) peerOf(region uint64) *Peer {
	for _, peer := range s.peers {
		if peer.region.Id == region {
			return peer
		}
	}
	return nil
}

func (s *Store) run() {
	defer close(s.done)
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			for _, peer := range s.peers {
				peer.node.Tick()
			}
		case event := <-s.inbox:
			if event == nil {
				return
			}
			s.handle(event)
		}
		for _, peer := range s.peers {
			must(peer.handleReady(s))
		}
	}
}

func (s *Store) handle(event interface{}) {
	switch event := event.(type) {
	case Campaign:
		if peer := s.peerOf(event.Region); peer != nil {
			peer.node.Campaign()
		}
	case Membership:
		batch := &engine_util.WriteBatch{}
		must(s.adopt(event.Region, batch))
		must(batch.WriteToDB(s.engines.Kv))
	case Request:
		if peer := s.peerOf(event.Region); peer != nil {
			peer.propose(event)
		} else {
			close(event.Answer)
		}
	case *raft_serverpb.RaftMessage:
		if peer := s.peerOf(event.RegionId); peer != nil {
			peer.step(event)
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
