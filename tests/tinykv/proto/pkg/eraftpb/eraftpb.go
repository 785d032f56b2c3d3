// Package eraftpb defines the Raft messages, with the same message type numbers as TinyKV.
package eraftpb

import "tinykv/proto/wire"

type MessageType int32

const (
	MessageType_MsgAppend              MessageType = 3
	MessageType_MsgAppendResponse      MessageType = 4
	MessageType_MsgRequestVote         MessageType = 5
	MessageType_MsgRequestVoteResponse MessageType = 6
)

type Entry struct {
	Term, Index uint64
	Data        []byte
}

// In a Message, Index and LogTerm identify the preceding entry, or a candidate's last entry.
type Message struct {
	MsgType        MessageType
	To, From, Term uint64
	LogTerm, Index uint64
	Entries        []*Entry
	Commit         uint64
	Reject         bool
}

type HardState struct{ Term, Vote, Commit uint64 }

func (h *HardState) Marshal() ([]byte, error) {
	return wire.Number(wire.Number(wire.Number(nil, 1, h.Term), 2, h.Vote), 3, h.Commit), nil
}
