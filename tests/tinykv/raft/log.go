package raft

import (
	"errors"

	pb "tinykv/proto/pkg/eraftpb"
)

// A Storage provides a peer's persisted state.
type Storage interface {
	InitialState() (term, vote uint64, entries []pb.Entry)
	FirstIndex() (uint64, error)
}

var ErrUnavailable = errors.New("entry is unavailable")

type RaftLog struct {
	storage Storage
	entries []pb.Entry // from index 1
	// stabled is the index of the last entry that has been persisted.
	committed, applied, stabled uint64
}

func (l *RaftLog) LastIndex() uint64 { return uint64(len(l.entries)) }

func (l *RaftLog) Term(index uint64) (uint64, error) {
	if index == 0 {
		return 0, nil
	}
	if index > l.LastIndex() {
		return 0, ErrUnavailable
	}
	return l.entries[index-1].Term, nil
}

func (l *RaftLog) matches(index, term uint64) bool {
	own, err := l.Term(index)
	return err == nil && own == term
}

// after returns copies of the entries that follow index.
func (l *RaftLog) after(index uint64) (all []*pb.Entry) {
	for _, entry := range l.entries[index:] {
		entry := entry
		all = append(all, &entry)
	}
	return all
}

// accept appends entries, truncating the log at the first conflict.
func (l *RaftLog) accept(entries []*pb.Entry) {
	for _, entry := range entries {
		if l.matches(entry.Index, entry.Term) {
			continue
		}
		before := entry.Index - 1
		l.entries = append(l.entries[:before:before], *entry)
		if l.stabled > before {
			l.stabled = before
		}
	}
}
