package raftstore

import (
	"time"

	"tinykv/kv/util/engine_util"
	"tinykv/proto/pkg/metapb"
	"tinykv/proto/pkg/raft_serverpb"
)

// A Request is a command of a client. If the store cannot tell an answer, it closes the channel.
type Request struct {
	Region  uint64
	Command string
	Answer  chan string
}

// Campaign lets the peer of a region start an election.
type Campaign struct{ Region uint64 }

// Membership tells a store that a region has got a peer on it, or has lost it.
type Membership struct{ Region *metapb.Region }

type Transport interface {
	Send(message *raft_serverpb.RaftMessage) error
}

type Scheduler interface {
	RegionChanged(region *metapb.Region)
}

// A Store has one goroutine, which changes its peers.
type Store struct {
	id        uint64
	engines   *engine_util.Engines
	transport Transport
	scheduler Scheduler
	peers     []*Peer
	inbox     chan interface{}
	done      chan bool
}

const tickTime = 10 * time.Millisecond

// StartStore starts the peers that a store has saved, or else that of the first region.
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

// Receive drops what does not fit.
func (s *Store) Receive(what interface{}) {
	select {
	case s.inbox <- what:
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
	ticker := time.NewTicker(tickTime)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			for _, peer := range s.peers {
				peer.node.Tick()
			}
		case what := <-s.inbox:
			if what == nil {
				return
			}
			s.handle(what)
		}
		for _, peer := range s.peers {
			must(peer.handleReady(s))
		}
	}
}

func (s *Store) handle(what interface{}) {
	switch what := what.(type) {
	case Campaign:
		if peer := s.peerOf(what.Region); peer != nil {
			peer.node.Campaign()
		}
	case Membership:
		batch := &engine_util.WriteBatch{}
		must(s.adopt(what.Region, batch))
		must(batch.WriteToDB(s.engines.Kv))
	case Request:
		if peer := s.peerOf(what.Region); peer != nil {
			peer.propose(what)
		} else {
			close(what.Answer)
		}
	case *raft_serverpb.RaftMessage:
		if peer := s.peerOf(what.RegionId); peer != nil {
			peer.step(what)
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
