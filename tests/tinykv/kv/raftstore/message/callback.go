// Package message provides the callback through which a store responds to a client.
package message

import (
	"time"

	"github.com/Connor1996/badger"

	"tinykv/proto/pkg/raft_cmdpb"
)

type Callback struct {
	Resp *raft_cmdpb.RaftCmdResponse
	Txn  *badger.Txn // for a scan
	done chan bool
}

func NewCallback() *Callback { return &Callback{done: make(chan bool, 1)} }

func (cb *Callback) Done(response *raft_cmdpb.RaftCmdResponse) {
	cb.Resp = response
	cb.done <- true
}

func (cb *Callback) WaitRespWithTimeout(timeout time.Duration) *raft_cmdpb.RaftCmdResponse {
	select {
	case <-cb.done:
		return cb.Resp
	case <-time.After(timeout):
		return nil
	}
}
