// A minimal Raft on a network that drops, delays and duplicates messages. It represents a student
// implementation that prints state lines with the rf.unlock() helper from
// docs/reference/log-formats.md.
//
// Time is a counter and the RNG is seeded, so runs are reproducible. A message from a server to
// itself models a goroutine: it reacquires the lock, and the state may have changed by then.
package main

import (
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"sync"
)

const (
	servers = 3
	ticks   = 3000
	// The heartbeat interval and the maximum message delay, in ticks.
	heartbeat, delayMax = 10, 40
)

// Roles of a server.
const (
	Follower = iota
	Candidate
	Leader
)

// Kinds of messages.
const (
	requestVote = iota
	vote
	send // from a server to itself: send entries to server `index`
	appendEntries
	appended
)

// The injected bugs.
const (
	// A candidate becomes leader with votes from an earlier term.
	oldVotesWin = "old-votes-win"
	// A deposed leader sends entries with the current term.
	oldLeaderSends = "old-leader-sends"
)

type Entry struct{ Term, Command int }

type Message struct {
	kind, from, to, term int
	// The last entry (vote request), previous entry (append) or last stored entry (append reply).
	index, indexTerm int
	entries          []Entry
	commit           int
	yes              bool
}

type Raft struct {
	mu          sync.Mutex
	me          int
	state       int
	currentTerm int
	votedFor    int
	log         []Entry // log[0] is a sentinel
	commitIndex int
	votes       map[int]bool
	next, match [servers]int
	electionAt  int
	net         *Network
}

type Network struct {
	*rand.Rand
	now     int
	arrives map[int][]Message
	cutOff  int // the partitioned server, or -1 if all are connected
	bug     string
}

func (net *Network) send(m Message) {
	if m.from == m.to {
		net.deliverAt(net.now+1+net.Intn(delayMax), m)
		return
	}
	if m.from == net.cutOff || m.to == net.cutOff || net.Intn(10) == 0 {
		return
	}
	for copies := 1 + net.Intn(10)/9; copies > 0; copies-- {
		// Most messages have a short delay.
		net.deliverAt(net.now+1+net.Intn(1+net.Intn(delayMax)), m)
	}
}

func (net *Network) deliverAt(tick int, m Message) {
	net.arrives[tick] = append(net.arrives[tick], m)
}

func newRaft(me int, net *Network) *Raft {
	rf := &Raft{me: me, votedFor: -1, log: []Entry{{}}, net: net}
	rf.resetTimer()
	return rf
}

// restart creates a new server from the persisted state of the old one.
func (rf *Raft) restart() *Raft {
	again := newRaft(rf.me, rf.net)
	again.currentTerm, again.votedFor = rf.currentTerm, rf.votedFor
	again.log = append([]Entry{}, rf.log...)
	return again
}

func (rf *Raft) resetTimer() {
	rf.electionAt = rf.net.now + 60 + rf.net.Intn(60)
}

func (rf *Raft) lastIndex() int { return len(rf.log) - 1 }

func (rf *Raft) sendTo(to int, m Message) {
	m.from, m.to, m.term = rf.me, to, rf.currentTerm
	rf.net.send(m)
}

func (rf *Raft) broadcast(m Message) {
	for to := 0; to < servers; to++ {
		if to != rf.me {
			rf.sendTo(to, m)
		}
	}
}

func (rf *Raft) tick() {
	rf.mu.Lock()
	defer rf.unlock()
	if rf.state == Leader {
		if rf.net.Intn(20) == 0 {
			rf.log = append(rf.log, Entry{rf.currentTerm, rf.net.now})
		}
		if rf.net.now%heartbeat == 0 {
			for to := 0; to < servers; to++ {
				if to != rf.me {
					rf.sendTo(rf.me, Message{kind: send, index: to})
				}
			}
		}
	} else if rf.net.now >= rf.electionAt {
		rf.state = Candidate
		rf.currentTerm++
		rf.votedFor = rf.me
		rf.votes = map[int]bool{rf.me: true}
		rf.resetTimer()
		last := rf.lastIndex()
		rf.broadcast(Message{kind: requestVote, index: last, indexTerm: rf.log[last].Term})
	}
}

func (rf *Raft) receive(m Message) {
	rf.mu.Lock()
	defer rf.unlock()
	if m.term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.state = m.term, -1, Follower
	}
	isOld := m.term < rf.currentTerm
	switch m.kind {
	case requestVote:
		last, lastTerm := rf.lastIndex(), rf.log[rf.lastIndex()].Term
		isCurrent := m.indexTerm > lastTerm || m.indexTerm == lastTerm && m.index >= last
		if !isOld && isCurrent && (rf.votedFor == -1 || rf.votedFor == m.from) {
			rf.votedFor = m.from
			rf.resetTimer()
			rf.sendTo(m.from, Message{kind: vote})
		}
	case vote:
		if (!isOld && rf.state == Candidate) || (rf.net.bug == oldVotesWin && rf.state != Leader) {
			rf.countVote(m.from)
		}
	case send:
		hasLed := rf.next[m.index] > 0
		if (!isOld && rf.state == Leader) || (rf.net.bug == oldLeaderSends && hasLed) {
			rf.sendEntries(m.index)
		}
	case appendEntries:
		if !isOld {
			rf.state = Follower
			rf.resetTimer()
			rf.handleAppendEntries(m)
		}
	case appended:
		if !isOld && rf.state == Leader {
			rf.handleAppendResponse(m)
		}
	}
}

func (rf *Raft) countVote(from int) {
	if rf.votes == nil {
		return
	}
	rf.votes[from] = true
	if len(rf.votes) > servers/2 {
		rf.state = Leader
		for to := range rf.next {
			rf.next[to], rf.match[to] = rf.lastIndex()+1, 0
		}
	}
}

func (rf *Raft) sendEntries(to int) {
	prev := rf.next[to] - 1
	if prev > rf.lastIndex() {
		prev = rf.lastIndex()
	}
	m := Message{kind: appendEntries, index: prev, indexTerm: rf.log[prev].Term}
	m.entries, m.commit = append([]Entry{}, rf.log[prev+1:]...), rf.commitIndex
	rf.sendTo(to, m)
}

func (rf *Raft) handleAppendEntries(m Message) {
	if m.index > rf.lastIndex() || rf.log[m.index].Term != m.indexTerm {
		rf.sendTo(m.from, Message{kind: appended, index: m.index})
		return
	}
	for i, entry := range m.entries {
		at := m.index + 1 + i
		if at > rf.lastIndex() || rf.log[at].Term != entry.Term {
			rf.log = append(append([]Entry{}, rf.log[:at]...), m.entries[i:]...)
			break
		}
	}
	stored := m.index + len(m.entries)
	if commit := min(m.commit, stored); commit > rf.commitIndex {
		rf.commitIndex = commit
	}
	rf.sendTo(m.from, Message{kind: appended, index: stored, yes: true})
}

func (rf *Raft) handleAppendResponse(m Message) {
	if !m.yes {
		if rf.next[m.from] == m.index+1 && m.index > 0 {
			rf.next[m.from] = m.index
		}
		return
	}
	if m.index > rf.match[m.from] {
		rf.match[m.from], rf.next[m.from] = m.index, m.index+1
	}
	for n := rf.lastIndex(); n > rf.commitIndex && rf.log[n].Term == rf.currentTerm; n-- {
		holds := 1
		for _, match := range rf.match {
			if match >= n {
				holds++
			}
		}
		if holds > servers/2 {
			rf.commitIndex = n
		}
	}
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func main() {
	seed, err := strconv.Atoi(os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "the seed is no number:", os.Args[1])
		os.Exit(2)
	}
	chance := rand.New(rand.NewSource(int64(seed)))
	net := &Network{Rand: chance, arrives: map[int][]Message{}, cutOff: -1}
	if len(os.Args) > 2 {
		net.bug = os.Args[2]
	}
	rafts := [servers]*Raft{}
	for me := range rafts {
		rafts[me] = newRaft(me, net)
	}
	for ; net.now < ticks; net.now++ {
		if net.now%200 == 0 {
			net.cutOff = net.Intn(servers+1) - 1
		}
		if net.Intn(500) == 0 {
			me := net.Intn(servers)
			rafts[me] = rafts[me].restart()
		}
		for _, rf := range rafts {
			rf.tick()
		}
		for _, m := range net.arrives[net.now] {
			rafts[m.to].receive(m)
		}
		delete(net.arrives, net.now)
	}
}
