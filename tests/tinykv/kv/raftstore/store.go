package raftstore

import (
	"time"

	"tinykv/proto/pkg/raft_serverpb"
)

// A Request is a command of a client. If the store cannot tell an answer, it closes the channel.
type Request struct {
	Command string
	Answer  chan string
}

type Transport interface {
	Send(message *raft_serverpb.RaftMessage) error
}

// A Store has one goroutine, which changes its peer.
type Store struct {
	peer  *Peer
	inbox chan interface{}
	done  chan bool
}

const tickTime = 10 * time.Millisecond

func StartStore(peer *Peer, transport Transport) *Store {
	s := &Store{peer: peer, inbox: make(chan interface{}, 1000), done: make(chan bool)}
	go s.run(peer, transport)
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

func (s *Store) run(peer *Peer, transport Transport) {
	defer close(s.done)
	ticker := time.NewTicker(tickTime)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			peer.node.Tick()
		case what := <-s.inbox:
			switch what := what.(type) {
			case nil:
				return
			case Campaign:
				peer.node.Campaign()
			case Request:
				peer.propose(what)
			case *raft_serverpb.RaftMessage:
				peer.node.Step(*what.Message)
			}
		}
		if err := peer.handleReady(transport); err != nil {
			panic(err)
		}
	}
}
