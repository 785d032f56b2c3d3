//go:build ignore

package test_raftstore

import (
	"bytes"
	"context"
	"fmt"
	"raftkit"
	"raftkit/badger"
	"raftkit/hooks/tinykv"
	"testing"

	"MODULE/kv/config"
	"MODULE/kv/raftstore/message"
	"MODULE/proto/pkg/metapb"
	"MODULE/proto/pkg/raft_cmdpb"
	"MODULE/proto/pkg/raft_serverpb"
)

// TestFaultPlan lets a fault plan control the stores.
func TestFaultPlan(t *testing.T) {
	c := NewTestCluster(tinykv.RequestedStoreCount(), config.NewTestConfig())
	c.Start()
	tinykv.StartGeneratedRun(raftkitCluster{c, interface{}(c.simulator).(*NodeSimulator)})
	raftkit.AwaitVerdict(t)
}

// A raftkitCluster calls the stores' routers and the scheduler directly. It avoids the tests'
// client helpers, because students modify them and they panic on a timeout.
//
// It does not take the simulator's locks, which a store that fails to stop would hold forever. This
// is safe because only one goroutine runs at a time.
type raftkitCluster struct {
	cluster   *Cluster
	simulator *NodeSimulator
}

func (c raftkitCluster) Start(store uint64) { c.cluster.StartServer(store) }

func (c raftkitCluster) Disconnect(store uint64) func() {
	node := c.simulator.nodes[store]
	delete(c.simulator.nodes, store)
	delete(c.simulator.trans.routers, store)
	return func() { node.Stop() }
}

type raftkitFilter struct{}

func (raftkitFilter) Before(m *raft_serverpb.RaftMessage) bool {
	return tinykv.AllowMessage(m.FromPeer.GetStoreId(), m.ToPeer.GetStoreId())
}

func (raftkitFilter) After() {}

func (c raftkitCluster) ReplaceFilters() { c.simulator.trans.filters = []Filter{raftkitFilter{}} }

func (c raftkitCluster) RegionByKey(key []byte) *tinykv.Region {
	region, _, _ := c.cluster.schedulerClient.GetRegion(context.TODO(), key)
	return raftkitRegion(region)
}

func (c raftkitCluster) RegionByID(id uint64) *tinykv.Region {
	region, _, _ := c.cluster.schedulerClient.GetRegionByID(context.TODO(), id)
	if region == nil || region.Id != id {
		return nil // the scheduler returns its first region for an unknown ID
	}
	return raftkitRegion(region)
}

func raftkitRegion(region *metapb.Region) *tinykv.Region {
	if region == nil || region.RegionEpoch == nil {
		return nil
	}
	peers := map[uint64]uint64{}
	for _, peer := range region.Peers {
		peers[peer.StoreId] = peer.Id
	}
	return &tinykv.Region{ID: region.Id, Start: region.StartKey, End: region.EndKey, Peers: peers,
		Version: region.RegionEpoch.Version, ConfVer: region.RegionEpoch.ConfVer}
}

func (c raftkitCluster) AllocID() uint64 {
	id, _ := c.cluster.schedulerClient.AllocID(context.TODO())
	return id
}

func (c raftkitCluster) Schedule(verb string, region, store, id uint64) {
	scheduler, peer := c.cluster.schedulerClient, &metapb.Peer{Id: id, StoreId: store}
	switch verb {
	case "add":
		scheduler.AddPeer(region, peer)
	case "remove":
		scheduler.RemovePeer(region, peer)
	case "transfer":
		scheduler.TransferLeader(region, peer)
	}
}

func (c raftkitCluster) Send(r tinykv.StoreRequest) tinykv.StoreReply {
	router, request := c.simulator.trans.routers[r.Store], raftkitRequest(r)
	if router == nil {
		return tinykv.StoreReply{Outcome: tinykv.StoreDown}
	}
	callback := message.NewCallback()
	if router.SendRaftCommand(request, callback) != nil {
		return tinykv.StoreReply{Outcome: tinykv.NoPeer}
	}
	response := callback.WaitRespWithTimeout(r.Timeout)
	switch {
	case response == nil:
		return tinykv.StoreReply{Outcome: tinykv.Unknown}
	case response.Header != nil && response.Header.Error != nil:
		return tinykv.StoreReply{Outcome: tinykv.Refused, Error: fmt.Sprint(response.Header.Error),
			Details: response.Header.Error}
	case request.AdminRequest != nil:
		return tinykv.StoreReply{Outcome: tinykv.Done}
	case len(response.Responses) != 1 || response.Responses[0] == nil:
		return tinykv.StoreReply{Outcome: tinykv.Malformed}
	case r.Verb != "get":
		return tinykv.StoreReply{Outcome: tinykv.Done}
	}
	return raftkitReadReply(r, response.Responses[0], callback.Txn)
}

func raftkitRequest(r tinykv.StoreRequest) *raft_cmdpb.RaftCmdRequest {
	request := &raft_cmdpb.RaftCmdRequest{Header: &raft_cmdpb.RaftRequestHeader{
		RegionId:    r.Region.ID,
		Peer:        &metapb.Peer{Id: r.Region.Peers[r.Store], StoreId: r.Store},
		RegionEpoch: &metapb.RegionEpoch{Version: r.Region.Version, ConfVer: r.Region.ConfVer},
	}}
	switch r.Verb {
	case "put":
		request.Requests = []*raft_cmdpb.Request{{CmdType: raft_cmdpb.CmdType_Put,
			Put: &raft_cmdpb.PutRequest{Cf: r.Family, Key: r.Key, Value: r.Value}}}
	case "get":
		// The course neither defines nor tests Get for a missing key, so a solution may reject it
		// or panic. TinyKV's own server reads through Snap.
		request.Requests = []*raft_cmdpb.Request{{CmdType: raft_cmdpb.CmdType_Snap,
			Snap: &raft_cmdpb.SnapRequest{}}}
	case "delete":
		request.Requests = []*raft_cmdpb.Request{{CmdType: raft_cmdpb.CmdType_Delete,
			Delete: &raft_cmdpb.DeleteRequest{Cf: r.Family, Key: r.Key}}}
	case "split":
		request.AdminRequest = &raft_cmdpb.AdminRequest{CmdType: raft_cmdpb.AdminCmdType_Split,
			Split: &raft_cmdpb.SplitRequest{SplitKey: r.Key, NewRegionId: r.IDs[0],
				NewPeerIds: r.IDs[1:]}}
	case "compact":
		request.AdminRequest = &raft_cmdpb.AdminRequest{CmdType: raft_cmdpb.AdminCmdType_CompactLog,
			CompactLog: &raft_cmdpb.CompactLogRequest{CompactIndex: r.Index, CompactTerm: r.Term}}
	}
	return request
}

// raftkitReadReply reads the requested key from the response to a Snap request.
func raftkitReadReply(r tinykv.StoreRequest, response *raft_cmdpb.Response,
	txn *badger.Txn) tinykv.StoreReply {
	if response.Snap == nil || response.Snap.Region == nil || txn == nil {
		return tinykv.StoreReply{Outcome: tinykv.Malformed}
	}
	reply := tinykv.StoreReply{Outcome: tinykv.Done, End: response.Snap.Region.EndKey}
	key := append([]byte(r.Family+"_"), r.Key...)
	iterator := txn.NewIterator(badger.DefaultIteratorOptions)
	defer iterator.Close()
	if iterator.Seek(key); iterator.Valid() && bytes.Equal(iterator.Item().Key(), key) {
		reply.Value, _ = iterator.Item().Value()
	}
	return reply
}
