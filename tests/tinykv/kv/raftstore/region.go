package raftstore

import (
	"bytes"
	"encoding/json"

	"github.com/Connor1996/badger"

	"tinykv/kv/raftstore/meta"
	"tinykv/kv/util/engine_util"
	"tinykv/proto/pkg/metapb"
	"tinykv/proto/pkg/raft_cmdpb"
	"tinykv/proto/pkg/raft_serverpb"
)

// changePrefix marks a log entry as a split or a membership change. No user key starts with it.
const changePrefix = "\x00"

// Change encodes a command that sets a region's metadata to regions[0]. A split creates regions[1].
func Change(regions ...*metapb.Region) string {
	data, _ := json.Marshal(regions)
	return changePrefix + string(data)
}

func decodeChange(data []byte) (regions []*metapb.Region) {
	if bytes.HasPrefix(data, []byte(changePrefix)) {
		_ = json.Unmarshal(data[len(changePrefix):], &regions)
	}
	return regions
}

// splitCommand returns the command that splits a region.
func splitCommand(region *metapb.Region, request *raft_cmdpb.SplitRequest) string {
	epoch := *region.RegionEpoch
	epoch.Version++
	left := *region
	left.EndKey, left.RegionEpoch = request.SplitKey, &epoch
	right := metapb.Region{Id: request.NewRegionId, StartKey: request.SplitKey,
		EndKey: region.EndKey, RegionEpoch: &epoch}
	for i, peer := range region.Peers {
		right.Peers = append(right.Peers, &metapb.Peer{Id: request.NewPeerIds[i], StoreId: peer.StoreId})
	}
	return Change(&left, &right)
}

// applyChange applies a region change. There are no snapshots, so a new peer replays the whole log
// and must skip the changes made before it was added.
func (s *Store) applyChange(p *Peer, regions []*metapb.Region, batch *engine_util.WriteBatch) error {
	if regions[0].Changes() != p.region.Changes()+1 {
		return batch.WriteToDB(s.engines.Kv)
	}
	for _, region := range regions {
		if err := s.adopt(region, batch); err != nil {
			return err
		}
	}
	err := batch.WriteToDB(s.engines.Kv)
	for _, region := range regions {
		s.scheduler.RegionChanged(region)
	}
	return err
}

// adopt creates, updates or destroys the local peer to match region, and adds its state to batch.
func (s *Store) adopt(region *metapb.Region, batch *engine_util.WriteBatch) error {
	state := &raft_serverpb.RegionLocalState{Region: region}
	switch self, p := region.PeerOn(s.id), s.peerOf(region.Id); {
	case self == nil && p == nil:
		return nil
	case p == nil:
		s.peers = append(s.peers, NewPeer(s.engines, region, self))
	case self != nil:
		p.region = region
		p.node.SetMembers(members(region))
	default:
		state.State = raft_serverpb.Tombstone
		batch.DeleteMeta(meta.ApplyStateKey(region.Id))
		if err := s.destroy(p); err != nil {
			return err
		}
	}
	return batch.SetMeta(meta.RegionStateKey(region.Id), state)
}

func (s *Store) destroy(p *Peer) error {
	var others []*Peer
	for _, other := range s.peers {
		if other != p {
			others = append(others, other)
		}
	}
	s.peers = others
	batch := &engine_util.WriteBatch{}
	batch.DeleteMeta(stateKey(p.region.Id))
	return batch.WriteToDB(s.engines.Raft)
}

// savedRegions returns the regions persisted in db, or only the initial region if there are none.
func savedRegions(db *badger.DB, first *metapb.Region) (regions []*metapb.Region) {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	it := txn.NewIterator(badger.DefaultIteratorOptions)
	defer it.Close()
	if it.Seek(meta.RegionPrefix); !it.ValidForPrefix(meta.RegionPrefix) {
		return []*metapb.Region{first}
	}
	for ; it.ValidForPrefix(meta.RegionPrefix); it.Next() {
		var state raft_serverpb.RegionLocalState
		value, _ := it.Item().ValueCopy(nil)
		if state.Unmarshal(value); state.State != raft_serverpb.Tombstone {
			regions = append(regions, state.Region)
		}
	}
	return regions
}
