package raftstore

import (
	"errors"
	"fmt"

	"tinykv/kv/raftstore/message"
	"tinykv/proto/pkg/raft_cmdpb"
)

// Campaign lets a store start an election.
type Campaign struct{}

// SendRaftCommand takes a request in the form of the course.
func (s *Store) SendRaftCommand(request *raft_cmdpb.RaftCmdRequest, cb *message.Callback) error {
	go func() {
		one, err := s.respond(request, cb)
		cb.Done(&raft_cmdpb.RaftCmdResponse{Header: &raft_cmdpb.RaftResponseHeader{Error: err},
			Responses: []*raft_cmdpb.Response{one}})
	}()
	return nil
}

func (s *Store) respond(request *raft_cmdpb.RaftCmdRequest,
	cb *message.Callback) (*raft_cmdpb.Response, error) {
	if admin := request.AdminRequest; admin != nil && admin.Split != nil {
		return nil, fmt.Errorf("no split at %s into region %d with peers %v",
			admin.Split.SplitKey, admin.Split.NewRegionId, admin.Split.NewPeerIds)
	} else if admin != nil {
		return nil, fmt.Errorf("no compaction up to %d", admin.CompactLog.CompactIndex)
	}
	asked := Request{Answer: make(chan string, 1)}
	switch one := request.Requests[0]; one.CmdType {
	case raft_cmdpb.CmdType_Put:
		asked.Command = string(one.Put.Key) + "=" + string(one.Put.Value)
	case raft_cmdpb.CmdType_Delete:
		asked.Command = string(one.Delete.Key) + "="
	case raft_cmdpb.CmdType_Get:
		asked.Command = string(one.Get.Key)
	}
	s.Receive(asked)
	value, ok := <-asked.Answer
	if !ok {
		return nil, errors.New("not leader")
	}
	cb.Txn = s.peer.engines.Kv.NewTransaction(false)
	return &raft_cmdpb.Response{Get: &raft_cmdpb.GetResponse{Value: []byte(value)},
		Snap: &raft_cmdpb.SnapResponse{Region: s.peer.region}}, nil
}
