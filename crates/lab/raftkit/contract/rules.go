package contract

import (
	"reflect"
	"slices"
)

type election struct {
	candidate any
	term      uint64
}

// ballots holds the vote responses that a candidate has received, by voter.
var ballots = map[election]map[uint64]bool{}

// checkStep checks a call of Step against Figure 2 of the Raft paper.
func (c *call) checkStep() {
	m, b, a := &c.message, c.before, c.after
	if hasTerm(*m) && m.term != 0 && m.term < b.term {
		c.require("terms-old", a.term == b.term && a.role == b.role && a.vote == b.vote &&
			a.last == b.last && a.commit == b.commit)
		return
	}
	isFromLeader := m.kind == msgAppend || m.kind == msgHeartbeat || m.kind == msgSnapshot
	if hasTerm(*m) && m.term > b.term || isFromLeader && m.term == b.term && b.role == candidate {
		c.require("terms-step-down", a.term == m.term && a.role == follower)
		// The tests tolerate a stale leader after a vote request or a heartbeat.
		isStale := a.lead == b.lead && b.lead != 0 || m.kind == msgHeartbeat
		c.requireForLog("terms-lead", (a.lead == m.from) == isFromLeader || isStale)
	}
	_, isMember := b.peers[b.id]
	switch {
	case m.kind == msgHup && b.role == leader, m.kind == msgTimeoutNow && !isMember:
		c.require("campaigns-needless", a.term == b.term && a.role == b.role)
	case m.kind == msgHup && isMember, m.kind == msgTimeoutNow && b.role == follower:
		c.require("campaigns-start", a.term > b.term && c.sendsToAll())
		c.checkElection()
	case m.kind == msgBeat:
		c.require("heartbeats-sent", b.role == leader && c.sendsToAll() ||
			b.role != leader && len(c.sent) == 0)
	case m.kind == msgRequestVote:
		c.checkVote()
	case m.kind == msgRequestVoteResponse && b.role == candidate && a.term == b.term && isMember:
		c.checkElection()
	case m.kind == msgAppend && a.role == follower:
		c.checkAppend()
	case m.kind == msgHeartbeat:
		c.requireForLog("commits-heartbeat", a.commit == b.commit || a.terms[a.commit] == m.term)
	case m.kind == msgTransferLeader && m.from != b.id && b.peers[m.from] != progress{}:
		c.require("transfer-started", len(c.sent) > 0)
	case b.role == leader && a.role == leader:
		c.checkLeader()
	}
	c.checkSent()
}

func hasTerm(m message) bool { return msgAppend <= m.kind && m.kind <= msgHeartbeatResponse }

func (c *call) sendsTo(id uint64) bool {
	return slices.ContainsFunc(c.sent, func(m message) bool { return m.to == id })
}

func (c *call) sendsToAll() bool {
	for id := range c.after.peers {
		if id != c.after.id && !c.sendsTo(id) {
			return false
		}
	}
	return true
}

// response returns the first message of a type that the call has sent.
func (c *call) response(kind uint64) (m message, ok bool) {
	nth := slices.IndexFunc(c.sent, func(m message) bool { return m.kind == kind })
	if nth < 0 {
		return m, false
	}
	return c.sent[nth], true
}

func (c *call) checkElection() {
	a, key := c.after, election{c.raft, c.after.term}
	if ballots[key] == nil {
		ballots[key] = map[uint64]bool{a.id: true}
	}
	votes := ballots[key]
	if c.message.kind == msgRequestVoteResponse {
		votes[c.message.from] = !c.message.reject
	}
	hasWon := a.hasMajority(func(id uint64) bool { return votes[id] })
	hasLost := a.hasMajority(func(id uint64) bool { yes, ok := votes[id]; return ok && !yes })
	c.require("campaigns-count", hasWon == (a.role == leader))
	c.requireForLog("campaigns-count", !hasLost || a.role == follower)
	c.requireForLog("replication-broadcast", a.role != leader || c.sendsToAll())
}

func (c *call) checkVote() {
	m, b := c.message, c.before
	response, ok := c.response(msgRequestVoteResponse)
	isFree := m.term > b.term || b.vote == 0 || b.vote == m.from
	isUpToDate := m.previous.isAsNewAs(position{b.last, b.terms[b.last]})
	// A peer that knows the leader of this term may refuse.
	mustGrant := isFree && isUpToDate && (m.term > b.term || b.lead == 0 && b.role == follower)
	c.require("votes-response", ok)
	c.require("votes-refuse", isFree && (isUpToDate || !checksLog) || response.reject)
	c.require("votes-grant", !mustGrant || !response.reject && c.after.vote == m.from)
}

func (c *call) checkAppend() {
	m, b, a := c.message, c.before, c.after
	response, ok := c.response(msgAppendResponse)
	c.requireForLog("appends-response", ok)
	// etcd accepts an append below the commit index without looking at its entries. The term of a
	// snapshot is unknown here, and one test gives index 0 a term.
	term, isKnown := b.terms[m.previous.index]
	isInLog := m.previous.index <= b.last
	if m.previous.index < b.commit || isInLog && !isKnown && m.previous.term > 0 {
		return
	}
	matches := isInLog && term == m.previous.term
	c.requireForLog("appends-match", matches != response.reject)
	if !matches {
		return
	}
	end, last := m.previous.index+uint64(len(m.entries)), b.last
	for _, entry := range m.entries {
		c.requireForLog("appends-store", slices.Contains(a.entries, entry))
		if !slices.Contains(b.entries, entry) {
			last = end
			c.requireForLog("appends-stabled", a.stabled < entry.index)
		}
	}
	c.requireForLog("appends-store", a.last == last)
	c.requireForLog("appends-commit", a.commit == max(b.commit, min(m.commit, end)))
}

func (c *call) checkSnapshot(nodes reflect.Value) {
	snapshot, a := c.message.snapshot, c.after
	if snapshot.index <= c.before.commit {
		c.require("snapshots-installed", a.commit == c.before.commit)
	} else if !slices.Contains(c.before.entries, snapshot) {
		c.require("snapshots-installed", a.last == snapshot.index && len(a.peers) == nodes.Len())
		c.require("log-term", a.terms[a.last] == snapshot.term)
	}
}

// checkLeader checks a step in which the peer is and stays the leader.
func (c *call) checkLeader() {
	m, b, a := c.message, c.before, c.after
	isBehind := a.peers[m.from].match < a.last
	switch {
	case m.kind == msgPropose && b.transferee == 0:
		c.checkAppended("replication-propose", uint64(len(m.entries)))
	case m.kind == msgAppendResponse && m.reject, m.kind == msgHeartbeatResponse:
		c.requireForLog("replication-retry", !isBehind || c.sendsTo(m.from))
		return
	case m.kind == msgAppendResponse:
		c.requireForLog("replication-progress", a.peers[m.from].match >= m.previous.index &&
			a.peers[m.from].next > m.previous.index)
		hasCaughtUp := !isBehind && b.peers[m.from].match < b.last
		_, hasSentTimeoutNow := c.response(msgTimeoutNow)
		c.require("transfer-started", m.from != b.transferee || !hasCaughtUp || hasSentTimeoutNow)
	default:
		return
	}
	commit := b.commit
	for _, entry := range a.entries {
		isStored := func(id uint64) bool { return a.peers[id].match >= entry.index }
		if entry.term == a.term && a.hasMajority(isStored) {
			commit = max(commit, entry.index)
		}
	}
	c.requireForLog("commits-majority", a.commit == commit)
	c.requireForLog("replication-broadcast", c.sendsToAll() ||
		a.commit == b.commit && a.last == b.last)
}

// checkAppended checks that a leader has added count entries to its log.
func (c *call) checkAppended(rule string, count uint64) {
	a, last := c.after, c.before.last+count
	c.requireForLog(rule, slices.Contains(a.entries, position{last, a.term}) && a.last == last)
	c.requireForLog("replication-progress", a.peers[a.id] == progress{last, last + 1})
}

// checkLog checks that LastIndex and Term agree with the entries, on which the other rules rely.
func (c *call) checkLog() {
	if a := c.after; len(a.entries) > 0 && c.message.snapshot.index == 0 {
		last := a.entries[len(a.entries)-1]
		isDummy := last.index == 0 || last.term == 0
		c.requireForLog("log-last-index", isDummy || a.last == last.index)
		c.requireForLog("log-term", isDummy || a.terms[last.index] == last.term)
	}
}

func (c *call) checkSent() {
	a := c.after
	for _, m := range c.sent {
		c.require("terms-header", !hasTerm(m) || m.from == a.id && m.term == a.term || m.to == 0)
		c.requireForLog("campaigns-request",
			m.kind != msgRequestVote || m.previous == position{a.last, a.terms[a.last]})
		if m.kind == msgAppend {
			term, isKnown := a.terms[m.previous.index]
			isValid := m.commit >= c.before.commit && (!isKnown || term == m.previous.term)
			for nth, entry := range m.entries {
				index := m.previous.index + 1 + uint64(nth)
				isValid = isValid && entry == position{index, a.terms[index]}
			}
			c.requireForLog("replication-request", isValid)
		}
	}
}
