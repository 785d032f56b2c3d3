package test_raftstore

import (
	"context"
	"fmt"

	"tinykv/kv/raftstore"
	"tinykv/proto/pkg/metapb"
)

// A MockSchedulerClient knows the only region. Its members never change, so it only prints such
// operators.
type MockSchedulerClient struct {
	region    *metapb.Region
	transport *MockTransport
	lastID    uint64
}

func (m *MockSchedulerClient) AllocID(context.Context) (uint64, error) {
	m.lastID++
	return m.lastID, nil
}

func (m *MockSchedulerClient) GetRegion(context.Context,
	[]byte) (*metapb.Region, *metapb.Peer, error) {
	return m.region, nil, nil
}

func (m *MockSchedulerClient) GetRegionByID(context.Context,
	uint64) (*metapb.Region, *metapb.Peer, error) {
	return m.region, nil, nil
}

func (m *MockSchedulerClient) AddPeer(region uint64, peer *metapb.Peer) {
	fmt.Printf("add peer %d on store %d to region %d\n", peer.Id, peer.StoreId, region)
}

func (m *MockSchedulerClient) RemovePeer(region uint64, peer *metapb.Peer) {
	fmt.Printf("remove peer %d on store %d from region %d\n", peer.Id, peer.StoreId, region)
}

func (m *MockSchedulerClient) TransferLeader(_ uint64, peer *metapb.Peer) {
	if store := m.transport.routers[peer.StoreId]; store != nil {
		store.Receive(raftstore.Campaign{})
	}
}
