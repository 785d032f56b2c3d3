package test_raftstore

import (
	"context"

	"tinykv/kv/raftstore"
	"tinykv/proto/pkg/metapb"
)

// A MockSchedulerClient tracks the latest state of each region. It never retries an operator.
type MockSchedulerClient struct {
	regions   []*metapb.Region
	transport *MockTransport
	lastID    uint64
}

func (m *MockSchedulerClient) AllocID(context.Context) (uint64, error) {
	m.lastID++
	return m.lastID, nil
}

func (m *MockSchedulerClient) GetRegion(_ context.Context,
	key []byte) (*metapb.Region, *metapb.Peer, error) {
	for _, region := range m.regions {
		if region.Has(string(key)) {
			return region, nil, nil
		}
	}
	return nil, nil, nil
}

func (m *MockSchedulerClient) GetRegionByID(_ context.Context,
	id uint64) (*metapb.Region, *metapb.Peer, error) {
	for _, region := range m.regions {
		if region.Id == id {
			return region, nil, nil
		}
	}
	return nil, nil, nil
}

// RegionChanged records a region's new metadata. Stores call it after a split or membership change.
func (m *MockSchedulerClient) RegionChanged(region *metapb.Region) {
	for i, old := range m.regions {
		if old.Id != region.Id {
			continue
		}
		if region.Changes() > old.Changes() {
			m.regions[i] = region
			m.notifyMissingStores(old, region, region)
			m.notifyMissingStores(region, old, region)
		}
		return
	}
	m.regions = append(m.regions, region)
}

// notifyMissingStores sends region to each store that has a peer in "one" but not in "other".
func (m *MockSchedulerClient) notifyMissingStores(one, other, region *metapb.Region) {
	for _, peer := range one.Peers {
		if other.PeerOn(peer.StoreId) == nil {
			m.send(peer.StoreId, raftstore.Membership{Region: region})
		}
	}
}

func (m *MockSchedulerClient) AddPeer(region uint64, peer *metapb.Peer) {
	m.changeMembers(region, peer.StoreId, peer)
}

func (m *MockSchedulerClient) RemovePeer(region uint64, peer *metapb.Peer) {
	m.changeMembers(region, peer.StoreId)
}

// changeMembers proposes to replace the peer on store with peers. An empty list removes the peer.
func (m *MockSchedulerClient) changeMembers(id, store uint64, peers ...*metapb.Peer) {
	old, _, _ := m.GetRegionByID(context.TODO(), id)
	if len(peers) == 0 && old.PeerOn(store) == nil {
		return
	}
	region, epoch := *old, *old.RegionEpoch
	epoch.ConfVer++
	region.Peers, region.RegionEpoch = peers, &epoch
	for _, peer := range old.Peers {
		if peer.StoreId != store {
			region.Peers = append(region.Peers, peer)
		}
	}
	for _, peer := range old.Peers {
		m.send(peer.StoreId, raftstore.Request{Region: id, Command: raftstore.Change(&region),
			Answer: make(chan string, 1)})
	}
}

func (m *MockSchedulerClient) TransferLeader(region uint64, peer *metapb.Peer) {
	m.send(peer.StoreId, raftstore.Campaign{Region: region})
}

func (m *MockSchedulerClient) send(to uint64, event interface{}) {
	if store := m.transport.routers[to]; store != nil {
		store.Receive(event)
	}
}
