package raft

import (
	"math/rand"
	"time"
)

const heartbeat = 110 * time.Millisecond

type VoteArgs struct {
	Term, LastTerm  int64
	Candidate, Size int
}

type VoteReply struct {
	Term int64
	Yes  bool
}

func (r *Raft) Vote(args *VoteArgs, reply *VoteReply) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if args.Term > r.term {
		r.stepDown(args.Term)
	}
	reply.Term = r.term
	if args.Term < r.term || r.voteFor >= 0 && r.voteFor != args.Candidate {
		return
	}
	last := r.termAt(r.size() - 1)
	if args.LastTerm < last || args.LastTerm == last && args.Size < r.size() {
		return
	}
	r.voteFor = args.Candidate
	r.persist(r.persister.ReadSnapshot())
	reply.Yes = true
	r.resetTimer()
}

// resetTimer restarts the election timeout.
func (r *Raft) resetTimer() {
	select {
	case r.heard <- true:
	default:
	}
}

func (r *Raft) waitForElection() {
	for {
		timer := time.NewTimer(3*heartbeat + time.Duration(rand.Int63n(int64(3*heartbeat))))
		select {
		case <-r.heard:
			timer.Stop()
		case <-timer.C:
			r.lock.Lock()
			if r.isKilled {
				r.lock.Unlock()
				return
			}
			if r.state != "leader" {
				r.startElection()
			}
			r.lock.Unlock()
		}
	}
}

func (r *Raft) startElection() {
	r.term++
	r.voteFor = r.me
	r.state = "candidate"
	r.persist(r.persister.ReadSnapshot())
	args, votes := VoteArgs{r.term, r.termAt(r.size() - 1), r.me, r.size()}, 1
	for peer := range r.peers {
		if peer == r.me {
			continue
		}
		go func() {
			var reply VoteReply
			if !r.peers[peer].Call("Raft.Vote", &args, &reply) {
				return
			}
			r.lock.Lock()
			defer r.lock.Unlock()
			if reply.Term > r.term {
				r.stepDown(reply.Term)
			}
			if !reply.Yes || r.term != args.Term || r.state != "candidate" {
				return
			}
			if votes++; 2*votes > len(r.peers) {
				r.state = "leader"
				for i := range r.peers {
					r.next[i], r.match[i] = r.size(), 0
				}
				r.notifySenders()
			}
		}()
	}
}

// AppendArgs carries entries or a snapshot. Size is the log length before the first entry in Logs.
type AppendArgs struct {
	Term, SizeTerm int64
	Size, Commit   int
	Logs           []*Log
	Snapshot       []byte
}

type AppendReply struct {
	Term int64
	Yes  bool
	Size int // where the leader should retry
}

func (r *Raft) Append(args *AppendArgs, reply *AppendReply) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if args.Term > r.term {
		r.stepDown(args.Term)
	}
	reply.Term = r.term
	if args.Term < r.term {
		return
	}
	r.state = "follower"
	r.resetTimer()
	switch {
	case args.Snapshot != nil:
		r.install(args)
	case args.Size > r.size():
		reply.Size = r.size()
		return
	case args.Size > r.discarded && r.termAt(args.Size-1) != args.SizeTerm:
		// Back up past all entries of the conflicting term.
		reply.Size = args.Size - 1
		for reply.Size > r.discarded && r.termAt(reply.Size-1) == r.termAt(args.Size-1) {
			reply.Size--
		}
		return
	default:
		r.merge(args.Size, args.Logs)
	}
	reply.Yes = true
	if commit := min(args.Commit, args.Size+len(args.Logs)) - 1; commit > r.commitIdx {
		r.commitIdx = commit
		r.canApply.Broadcast()
	}
}

func (r *Raft) install(args *AppendArgs) {
	if args.Size-1 <= r.commitIdx {
		return
	}
	if args.Size < r.size() && r.termAt(args.Size-1) == args.SizeTerm {
		r.discard(args.Size)
	} else {
		r.logs, r.discarded, r.lastTerm = nil, args.Size, args.SizeTerm
	}
	r.commitIdx = args.Size - 1
	r.persist(args.Snapshot)
	r.canApply.Broadcast()
}

func (r *Raft) merge(size int, logs []*Log) {
	for i, log := range logs {
		at := size + i
		if at < r.discarded || at < r.size() && r.termAt(at) == log.Term {
			continue
		}
		r.logs = append(r.logs[:at-r.discarded:at-r.discarded], logs[i:]...)
		r.persist(r.persister.ReadSnapshot())
		return
	}
}

func (r *Raft) sendHeartbeats() {
	for isKilled := false; !isKilled; {
		time.Sleep(heartbeat)
		r.lock.Lock()
		if isKilled = r.isKilled; r.state == "leader" {
			r.notifySenders()
		}
		r.lock.Unlock()
	}
}

// replicate sends a request to peer after each call to notifySenders, while this server is leader.
func (r *Raft) replicate(peer int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	for sent := 0; !r.isKilled; {
		if r.state != "leader" || sent == r.sends {
			r.canSend.Wait()
			continue
		}
		sent = r.sends
		go r.send(peer, r.argsFor(peer))
	}
}

func (r *Raft) argsFor(peer int) *AppendArgs {
	size := r.next[peer]
	if size < r.discarded {
		snapshot := r.persister.ReadSnapshot()
		return &AppendArgs{r.term, r.lastTerm, r.discarded, r.commitIdx + 1, nil, snapshot}
	}
	logs := append([]*Log(nil), r.logs[size-r.discarded:]...)
	return &AppendArgs{r.term, r.termAt(size - 1), size, r.commitIdx + 1, logs, nil}
}

func (r *Raft) send(peer int, args *AppendArgs) {
	var reply AppendReply
	if !r.peers[peer].Call("Raft.Append", args, &reply) {
		return
	}
	r.lock.Lock()
	defer r.lock.Unlock()
	if reply.Term > r.term {
		r.stepDown(reply.Term)
	}
	if r.state != "leader" || r.term != args.Term {
		return
	}
	if !reply.Yes {
		if r.next[peer] == args.Size {
			r.next[peer] = max(r.match[peer], reply.Size)
			r.notifySenders()
		}
		return
	}
	r.match[peer] = max(r.match[peer], args.Size+len(args.Logs))
	r.next[peer] = max(r.next[peer], r.match[peer])
	for size := r.match[peer]; size-1 > r.commitIdx && r.termAt(size-1) == r.term; size-- {
		count := 1
		for i := range r.peers {
			if i != r.me && r.match[i] >= size {
				count++
			}
		}
		if 2*count > len(r.peers) {
			r.commitIdx = size - 1
			r.canApply.Broadcast()
			break
		}
	}
}
