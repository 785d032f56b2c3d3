// Package raft_serverpb defines the messages between stores and their persisted state.
package raft_serverpb

import (
	"encoding/json"

	"tinykv/proto/pkg/eraftpb"
	"tinykv/proto/pkg/metapb"
	"tinykv/proto/wire"
)

type RaftMessage struct {
	RegionId         uint64
	FromPeer, ToPeer *metapb.Peer
	Message          *eraftpb.Message
}

func (m *RaftMessage) GetRegionId() uint64         { return m.RegionId }
func (m *RaftMessage) GetToPeer() *metapb.Peer     { return m.ToPeer }
func (m *RaftMessage) Marshal() ([]byte, error)    { return json.Marshal(m) }
func (m *RaftMessage) Unmarshal(data []byte) error { return json.Unmarshal(data, m) }

// A RaftLocalState is the Raft state that a peer restores after a restart.
type RaftLocalState struct {
	HardState           eraftpb.HardState
	LastIndex, LastTerm uint64
}

func (s *RaftLocalState) Marshal() ([]byte, error) {
	hard, err := s.HardState.Marshal()
	return wire.Number(wire.Number(wire.Bytes(nil, 1, hard), 2, s.LastIndex), 3, s.LastTerm), err
}

type RaftApplyState struct{ AppliedIndex uint64 }

func (s *RaftApplyState) Marshal() ([]byte, error) {
	return wire.Number(nil, 1, s.AppliedIndex), nil
}

// Tombstone is the state of a peer that was removed.
const Tombstone = 2

type RegionLocalState struct {
	State  uint64
	Region *metapb.Region
}

func (s *RegionLocalState) Marshal() ([]byte, error) {
	region, err := s.Region.Marshal()
	return wire.Bytes(wire.Number(nil, 1, s.State), 2, region), err
}

func (s *RegionLocalState) Unmarshal(data []byte) {
	s.Region = &metapb.Region{}
	wire.Fields(data, func(field int, number uint64, bytes []byte) {
		if field == 1 {
			s.State = number
		} else {
			s.Region.Unmarshal(bytes)
		}
	})
}
