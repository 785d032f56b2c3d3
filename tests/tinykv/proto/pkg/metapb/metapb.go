// Package metapb defines regions, their key ranges and their peers.
package metapb

import "tinykv/proto/wire"

type RegionEpoch struct{ ConfVer, Version uint64 }

type Region struct {
	Id               uint64
	StartKey, EndKey []byte
	RegionEpoch      *RegionEpoch
	Peers            []*Peer
}

func (r *Region) GetId() uint64     { return r.Id }
func (r *Region) GetPeers() []*Peer { return r.Peers }

func (r *Region) Marshal() ([]byte, error) {
	data := wire.Bytes(wire.Bytes(wire.Number(nil, 1, r.Id), 2, r.StartKey), 3, r.EndKey)
	epoch := wire.Number(wire.Number(nil, 1, r.RegionEpoch.ConfVer), 2, r.RegionEpoch.Version)
	data = wire.Bytes(data, 4, epoch)
	for _, peer := range r.Peers {
		data = wire.Bytes(data, 5, wire.Number(wire.Number(nil, 1, peer.Id), 2, peer.StoreId))
	}
	return data, nil
}

func (r *Region) Unmarshal(data []byte) {
	wire.Fields(data, func(field int, number uint64, bytes []byte) {
		switch field {
		case 1:
			r.Id = number
		case 2:
			r.StartKey = bytes
		case 3:
			r.EndKey = bytes
		case 4:
			conf, version := pair(bytes)
			r.RegionEpoch = &RegionEpoch{ConfVer: conf, Version: version}
		case 5:
			id, store := pair(bytes)
			r.Peers = append(r.Peers, &Peer{Id: id, StoreId: store})
		}
	})
}

// pair decodes a message with two integer fields.
func pair(data []byte) (first, second uint64) {
	var numbers [3]uint64
	wire.Fields(data, func(field int, number uint64, _ []byte) { numbers[field] = number })
	return numbers[1], numbers[2]
}

// Has reports whether a key is in the region.
func (r *Region) Has(key string) bool {
	return string(r.StartKey) <= key && (len(r.EndKey) == 0 || key < string(r.EndKey))
}

// PeerOn returns the peer on a store, or nil.
func (r *Region) PeerOn(store uint64) *Peer {
	for _, peer := range r.Peers {
		if peer.StoreId == store {
			return peer
		}
	}
	return nil
}

// Changes returns a counter that increases by one with each split or membership change.
func (r *Region) Changes() uint64 { return r.RegionEpoch.ConfVer + r.RegionEpoch.Version }

type Peer struct{ Id, StoreId uint64 }

func (p *Peer) GetId() uint64      { return p.Id }
func (p *Peer) GetStoreId() uint64 { return p.StoreId }
