package raft

import (
	"testing"

	pb "tinykv/proto/pkg/eraftpb"
)

type emptyStorage struct{}

func (emptyStorage) InitialState() (term, vote uint64, entries []pb.Entry) { return 0, 0, nil }
func (emptyStorage) FirstIndex() (uint64, error)                           { return 1, nil }

func TestLeaderElection2AA(t *testing.T) {
	peers := []uint64{1, 2, 3}
	rafts := map[uint64]*Raft{}
	for _, id := range peers {
		rafts[id] = newRaft(id, peers, emptyStorage{})
	}
	rafts[2].campaign()
	for isBusy := true; isBusy; {
		isBusy = false
		for _, id := range peers {
			messages := rafts[id].msgs
			rafts[id].msgs = nil
			for _, m := range messages {
				isBusy = true
				rafts[m.To].Step(m)
			}
		}
	}
	if rafts[2].State != StateLeader || rafts[1].Term != 1 || rafts[3].Vote != 2 {
		t.Fatalf("peer 2 should be the leader: %+v", rafts[2])
	}
}
