package raftstore

import (
	"errors"
	"fmt"

	"tinykv/kv/raftstore/message"
	"tinykv/proto/pkg/raft_cmdpb"
)

// SendRaftCommand submits a TinyKV client request and reports the response through cb.
func (s *Store) SendRaftCommand(request *raft_cmdpb.RaftCmdRequest, cb *message.Callback) error {
	go func() {
		result, err := s.respond(request, cb)
		cb.Done(&raft_cmdpb.RaftCmdResponse{Header: &raft_cmdpb.RaftResponseHeader{Error: err},
			Responses: []*raft_cmdpb.Response{result}})
	}()
	return nil
}

func (s *Store) respond(request *raft_cmdpb.RaftCmdRequest,
	cb *message.Callback) (*raft_cmdpb.Response, error) {
	peer, admin := s.peerOf(request.Header.RegionId), request.AdminRequest
	proposal := Request{Region: request.Header.RegionId, Answer: make(chan string, 1)}
	switch {
	case peer == nil:
		return nil, errors.New("region not found")
	case admin == nil:
		proposal.Command = encodeCommand(request.Requests[0])
	case admin.Split != nil:
		proposal.Command = splitCommand(peer.region, admin.Split)
	default:
		return nil, fmt.Errorf("cannot compact up to %d: not supported", admin.CompactLog.CompactIndex)
	}
	s.Receive(proposal)
	value, ok := <-proposal.Answer
	if !ok {
		return nil, errors.New("not leader")
	}
	cb.Txn = s.engines.Kv.NewTransaction(false)
	response := &raft_cmdpb.Response{Get: &raft_cmdpb.GetResponse{Value: []byte(value)},
		Snap: &raft_cmdpb.SnapResponse{Region: peer.region}}
	if admin == nil {
		response.CmdType = request.Requests[0].CmdType
	}
	return response, nil
}

func encodeCommand(request *raft_cmdpb.Request) string {
	switch request.CmdType {
	case raft_cmdpb.CmdType_Put:
		return string(request.Put.Key) + "=" + string(request.Put.Value)
	case raft_cmdpb.CmdType_Delete:
		return string(request.Delete.Key) + "="
	case raft_cmdpb.CmdType_Get:
		return string(request.Get.Key)
	}
	return ""
}
