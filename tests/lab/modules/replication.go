package raft

import "time"

const heartbeatInterval = 90 * time.Millisecond

type AppendRequest struct {
	Term, Leader, Index, LogTerm, Commit int
	Entries                              []logEntry
}

type AppendReply struct {
	Term, Next int
	IsMatched  bool
}

type SnapshotRequest struct {
	Term, Leader, Index, LogTerm int
	Data                         []byte
}

func (rf *Raft) HandleAppend(request *AppendRequest, reply *AppendReply) {
	rf.Lock()
	defer rf.Unlock()
	if !rf.follow(request.Term, request.Leader) {
		reply.Term = rf.hard.Term
		return
	}
	reply.Term = request.Term
	log := rf.raftLog
	if request.Index > log.snapshotIndex && log.term(request.Index) != request.LogTerm {
		reply.Next = min(request.Index, log.lastIndex()+1)
		for reply.Next > log.committed+1 && log.term(reply.Next-1) > request.LogTerm {
			reply.Next--
		}
		return
	}
	if log.merge(request.Entries) {
		rf.save()
	}
	reply.IsMatched = true
	if log.commit(min(request.Commit, request.Index+len(request.Entries))) {
		signal(rf.applied)
	}
}

func (rf *Raft) HandleSnapshot(request *SnapshotRequest, reply *AppendReply) {
	rf.Lock()
	defer rf.Unlock()
	reply.IsMatched = rf.follow(request.Term, request.Leader)
	reply.Term = rf.hard.Term
	if reply.IsMatched && request.Index > rf.raftLog.committed {
		rf.raftLog.install(request.Index, request.LogTerm)
		rf.saveWith(request.Data)
		signal(rf.applied)
	}
}

// follow records the leader and resets the election timer. It returns false if term is stale.
func (rf *Raft) follow(term, leader int) bool {
	if !rf.observe(term) {
		return false
	}
	rf.leader = leader
	rf.elections.postpone()
	return true
}

func (rf *Raft) wakeAll() {
	for i := range rf.progress {
		signal(rf.progress[i].wake)
	}
}

// replicate keeps one follower up to date until the server is killed.
func (rf *Raft) replicate(to int) {
	for !rf.stopped.Load() {
		waitFor(rf.progress[to].wake, heartbeatInterval)
		rf.Lock()
		isLeader, next := rf.isLeader(), rf.progress[to].next
		log, disk := rf.raftLog, rf.disk
		if !isLeader {
			rf.Unlock()
			continue
		}
		if next <= log.snapshotIndex {
			request := SnapshotRequest{rf.hard.Term, rf.me, log.snapshotIndex, log.snapshotTerm,
				disk.ReadSnapshot()}
			rf.Unlock()
			go rf.send(to, "Raft.HandleSnapshot", &request, request.Term, request.Index)
			continue
		}
		request := AppendRequest{rf.hard.Term, rf.me, next - 1, log.term(next - 1), log.committed,
			append([]logEntry{}, log.after(next-1)...)}
		rf.Unlock()
		go rf.send(to, "Raft.HandleAppend", &request, request.Term, next-1+len(request.Entries))
	}
}

// send sends one RPC to a follower. On success, it advances the follower's match index to match.
func (rf *Raft) send(to int, method string, request interface{}, term, match int) {
	reply := AppendReply{}
	if !rf.peers[to].Call(method, request, &reply) {
		return
	}
	rf.Lock()
	defer rf.Unlock()
	rf.observe(reply.Term)
	if !rf.isLeader() || rf.hard.Term != term {
		return
	}
	progress := &rf.progress[to]
	if !reply.IsMatched {
		progress.next = max(progress.match+1, min(progress.next, reply.Next))
		signal(progress.wake)
		return
	}
	if match > progress.match {
		progress.match, progress.next = match, max(progress.next, match+1)
		rf.countReplicas(match)
	}
}

// countReplicas commits the entry at index if it is from the current term and a majority has it.
func (rf *Raft) countReplicas(index int) {
	count := 1
	for i := range rf.progress {
		if i != rf.me && rf.progress[i].match >= index {
			count++
		}
	}
	isCommitted := count > len(rf.peers)/2 && rf.raftLog.term(index) == rf.hard.Term
	if isCommitted && rf.raftLog.commit(index) {
		signal(rf.applied)
	}
}
