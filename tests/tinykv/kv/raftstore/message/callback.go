// Package message has the way back from a store to its client.
package message

import (
	"time"

	"github.com/Connor1996/badger"

	"tinykv/proto/pkg/raft_cmdpb"
)

type Callback struct {
	Txn  *badger.Txn // for a scan
	done chan *raft_cmdpb.RaftCmdResponse
}

func NewCallback() *Callback { return &Callback{done: make(chan *raft_cmdpb.RaftCmdResponse, 1)} }

func (cb *Callback) Done(response *raft_cmdpb.RaftCmdResponse) { cb.done <- response }

func (cb *Callback) WaitRespWithTimeout(timeout time.Duration) *raft_cmdpb.RaftCmdResponse {
	select {
	case response := <-cb.done:
		return response
	case <-time.After(timeout):
		return nil
	}
}
