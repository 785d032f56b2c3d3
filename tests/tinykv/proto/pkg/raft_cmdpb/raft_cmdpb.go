// Package raft_cmdpb defines client requests and store responses.
package raft_cmdpb

import "tinykv/proto/pkg/metapb"

type CmdType int32
type AdminCmdType int32

const (
	CmdType_Get    CmdType = 1
	CmdType_Put    CmdType = 3
	CmdType_Delete CmdType = 4
	CmdType_Snap   CmdType = 5

	AdminCmdType_CompactLog AdminCmdType = 3
	AdminCmdType_Split      AdminCmdType = 10
)

type RaftCmdRequest struct {
	Header       *RaftRequestHeader
	Requests     []*Request
	AdminRequest *AdminRequest
}

type RaftRequestHeader struct {
	RegionId    uint64
	Peer        *metapb.Peer
	RegionEpoch *metapb.RegionEpoch
}

type Request struct {
	CmdType CmdType
	Get     *GetRequest
	Put     *PutRequest
	Delete  *DeleteRequest
	Snap    *SnapRequest
}

type GetRequest struct {
	Cf  string
	Key []byte
}

type PutRequest struct {
	Cf         string
	Key, Value []byte
}

type DeleteRequest GetRequest
type SnapRequest struct{}

type AdminRequest struct {
	CmdType    AdminCmdType
	CompactLog *CompactLogRequest
	Split      *SplitRequest
}

type CompactLogRequest struct{ CompactIndex, CompactTerm uint64 }

type SplitRequest struct {
	SplitKey    []byte
	NewRegionId uint64
	NewPeerIds  []uint64
}

type RaftCmdResponse struct {
	Header    *RaftResponseHeader
	Responses []*Response
}

type RaftResponseHeader struct{ Error error }

type Response struct {
	CmdType CmdType
	Get     *GetResponse
	Snap    *SnapResponse
}

type GetResponse struct{ Value []byte }
type SnapResponse struct{ Region *metapb.Region }
