package tinykv

import (
	"errors"
	"time"

	"raftkit/internal/control"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

var errNoPower = errors.New("store is powered off")

// A Message is a one-way TinyKV message. The trace shows requests and responses, as in the MIT
// labs, so the kit pairs them up: the response is the message that a peer queues while it handles
// the request.
type Message struct {
	// Kind is the message type in TinyKV's protocol.
	Kind, Entries                          int
	From, To, Term, LogTerm, Index, Commit uint64
	Reject                                 bool
}

const (
	appendKind = 3 + iota
	appendResponseKind
	voteKind
	voteResponseKind
	snapshotKind
	heartbeatKind
	heartbeatResponseKind
)

const (
	proposeKind        = 2
	transferLeaderKind = 11
	timeoutNowKind     = 12
)

// A requestKind describes a message type that is traced as a request.
type requestKind struct {
	call         string
	responseKind int // the message type of the response, or 0
}

var requestKinds = map[int]requestKind{
	appendKind:         {"MsgAppend", appendResponseKind},
	voteKind:           {"MsgRequestVote", voteResponseKind},
	snapshotKind:       {"MsgSnapshot", appendResponseKind},
	heartbeatKind:      {"MsgHeartbeat", heartbeatResponseKind},
	transferLeaderKind: {"MsgTransferLeader", 0},
	timeoutNowKind:     {"MsgTimeoutNow", 0},
}

// A sentMessage holds the data needed to trace a message when it arrives.
type sentMessage struct {
	call        int // the request ID, or 0 if the request was not traced
	incarnation int // the sender's incarnation
	endsBurst   bool
	// isHeartbeat is true if the request had no entries. It is set only in a generated run.
	isHeartbeat bool
}

// A peer that sends many messages between two ticks sleeps for burstPause microseconds after every
// burstSize messages. Otherwise a message flood would keep virtual time from advancing. After the
// first burst, heartbeats are also traced.
const burstSize, burstPause = 500, 2_000

// maxInFlight bounds the number of tracked messages, since some never arrive.
const maxInFlight = 10_000

var (
	// inFlight holds the messages that have been sent but not yet received. Messages with identical
	// fields share one queue, because it does not matter which of them arrives.
	inFlight = map[Message][]sentMessage{}
	// queuedResponses holds the responses that peers have queued but not yet sent.
	queuedResponses = map[Message][]sentMessage{}
)

func popMessage(from map[Message][]sentMessage, m Message) (found sentMessage, ok bool) {
	all := from[m]
	if len(all) == 0 {
		return found, false
	}
	if len(all) == 1 {
		delete(from, m)
	} else {
		from[m] = all[1:]
	}
	return all[0], true
}

func pushMessage(in map[Message][]sentMessage, m Message, sent sentMessage) {
	if len(in) >= maxInFlight {
		clear(in)
	}
	in[m] = append(in[m], sent)
}

// Deliver sends a message from one store to another.
func Deliver(m Message, termOf func(nth int) uint64, send func() error) error {
	sent := recordSend(m, termOf)
	if sent.endsBurst {
		sched.SleepMicros(burstPause)
	}
	deliver := func() error {
		err := errNoPower
		isLost := m.isKindDropped() || m.isResponse() && control.IsReplyLost()
		if hasPower(m.From) && hasPower(m.To) && !isLost {
			err = send()
		}
		if err != nil {
			traceLostMessage(m)
		}
		return err
	}
	switch {
	case activeStoreSession != nil && m.Kind == snapshotKind:
		deliverSnapshot(deliver)
	case sched.MaxLatency > 0:
		deliverAfterLatency(m, deliver)
	default:
		return deliver()
	}
	return nil
}

// A delayedMessage is a message that is scheduled to arrive at a given time. It never overtakes
// earlier messages, because each pair of stores shares one connection.
type delayedMessage struct {
	arrival time.Time
	deliver func() error
}

// A connection carries the messages from one peer to another.
type connection struct{ from, to uint64 }

// delayed holds the undelivered messages for each sender and receiver. A goroutine per pair
// delivers them until the queue is empty.
var delayed = map[connection][]delayedMessage{}

func deliverAfterLatency(m Message, deliver func() error) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	ends := connection{m.From, m.To}
	arrival := time.Now().Add(sched.RandomLatency())
	earlier := delayed[ends]
	if n := len(earlier); n > 0 && earlier[n-1].arrival.After(arrival) {
		arrival = earlier[n-1].arrival
	}
	delayed[ends] = append(earlier, delayedMessage{arrival, deliver})
	if len(earlier) == 0 {
		go deliverDelayed(ends, delayed[ends])
	}
}

// deliverDelayed removes each message only after its delivery, so that a queue is empty only if no
// goroutine serves it.
func deliverDelayed(ends connection, queue []delayedMessage) {
	for len(queue) > 0 {
		time.Sleep(time.Until(queue[0].arrival))
		_ = queue[0].deliver() // as on a real network, the sender gets no result
		sched.KitLock.Lock()
		queue = delayed[ends][1:]
		delayed[ends] = queue
		sched.KitLock.Unlock()
	}
}

// HasDelays reports whether delivery may be delayed. If so, a message must not change once sent.
func HasDelays() bool { return sched.MaxLatency > 0 || activeStoreSession != nil }

func recordSend(m Message, termOf func(nth int) uint64) (sent sentMessage) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	sender := replicas[m.From]
	if sender == nil {
		return sent
	}
	sent.incarnation = sender.incarnation
	switch request := requestKinds[m.Kind]; {
	case request.call == "":
		sent, _ = popMessage(queuedResponses, m)
		if sent.call > 0 && !sent.isHeartbeat && !m.isPersisted(sender) {
			m.traceStatus(sent.call, "unsaved")
		}
	case activeStoreSession != nil:
		sent.call = m.traceRequest(sender, termOf)
		sent.isHeartbeat = m.isHeartbeatLike()
	case !m.isHeartbeatLike() || sender.sent > burstSize:
		sent.call = m.traceRequest(sender, termOf)
	}
	sender.sent++
	sent.endsBurst = sender.sent%burstSize == 0
	pushMessage(inFlight, m, sent)
	return sent
}

// isHeartbeatLike reports whether m is a heartbeat or an append without entries. Outside
// a generated run, such a message is traced only if it changes the receiver.
func (m Message) isHeartbeatLike() bool {
	return m.Kind == heartbeatKind || m.Kind == appendKind && m.Entries == 0
}

func (m Message) isResponse() bool {
	return m.Kind == appendResponseKind || m.Kind == voteResponseKind ||
		m.Kind == heartbeatResponseKind
}

// isPersisted reports whether a peer has persisted the vote or entries that m acknowledges.
func (m Message) isPersisted(by *replica) bool {
	disk := &by.disk
	switch {
	case !disk.hasRaft || m.Reject:
	case m.Kind == voteResponseKind:
		// An append from the new leader may have cleared the vote before the vote was persisted.
		// This is harmless unless the peer votes for another candidate.
		isCleared := by.peer != nil && by.peer.traced.Vote != m.To &&
			by.peer.traced.Vote == disk.vote
		return disk.term > m.Term || disk.term == m.Term && (disk.vote == m.To || isCleared)
	case m.Kind == appendResponseKind && by.peer != nil && !by.peer.awaitsSnapshot:
		return disk.last >= min(m.Index, by.peer.traced.Last)
	}
	return true
}

// traceRequest traces an outgoing request and returns its ID.
func (m Message) traceRequest(sender *replica, termOf func(nth int) uint64) int {
	trace.LastCall++
	l := trace.NewLine().AddInt("group", sender.region).AddInt("rpc", trace.LastCall)
	l = l.AddInt("from", sender.number).AddInt("to", replicaNumber(m.To))
	l = l.AddText("call", requestKinds[m.Kind].call)
	fields := make(trace.Line, 0, 128).AddInt("Term", int(m.Term))
	switch m.Kind {
	case voteKind:
		fields = fields.AddInt("LastLogIndex", int(m.Index)).AddInt("LastLogTerm", int(m.LogTerm))
	case appendKind:
		fields = fields.AddInt("PrevLogIndex", int(m.Index)).AddInt("PrevLogTerm", int(m.LogTerm))
		fields = fields.AddPairs("Entries", m.entryRuns(termOf))
		fields = fields.AddInt("LeaderCommit", int(m.Commit))
	case heartbeatKind:
		fields = fields.AddInt("LeaderCommit", int(m.Commit))
	}
	sender.peer.appendSender(l.AddObject("args", fields), m).Write()
	return trace.LastCall
}

// entryRuns returns the message's entries as pairs of count and term.
func (m Message) entryRuns(termOf func(nth int) uint64) (all [][2]int) {
	for i := range m.Entries {
		all = trace.AddEntryToRuns(all, int(termOf(i)))
	}
	return all
}

func traceLostMessage(m Message) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if sent, ok := popMessage(inFlight, m); ok {
		m.traceStatus(sent.call, "lost")
	}
}

// traceStatus traces the delivery status of a request.
func (m Message) traceStatus(call int, status string) {
	if sender := replicas[m.From]; call > 0 && sender != nil {
		trace.NewLine().AddInt("group", sender.region).AddInt("rpc", call).AddText("is", status).Write()
	}
}

// A handledMessage is the message that a peer is currently handling.
type handledMessage struct {
	Message
	sentMessage
	before int // the number of outgoing messages already queued
}

// OnMessage is called when a peer starts handling a message.
func (p *Peer) OnMessage(m Message, messages int) {
	if p.depth > 1 {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	p.awaitsSnapshot = p.awaitsSnapshot || m.Kind == snapshotKind
	sent, ok := popMessage(inFlight, m)
	p.handled = handledMessage{m, sent, messages}
	if !ok && m.Kind != proposeKind {
		p.handled = handledMessage{}
		return
	}
	if requestKinds[m.Kind].call != "" {
		m.traceStatus(sent.call, "there")
	} else if sender := replicas[m.From]; sent.call > 0 && sender != nil {
		reply := make(trace.Line, 0, 64).AddInt("Term", int(m.Term))
		switch m.Kind {
		case voteResponseKind:
			reply = reply.AddBool("VoteGranted", !m.Reject)
		case appendResponseKind:
			reply = reply.AddBool("Success", !m.Reject).AddInt("Index", int(m.Index))
		}
		l := trace.NewLine().AddInt("group", sender.region).AddInt("rpc", sent.call).AddText("is", "back")
		l.AddObject("reply", reply).Write()
	}
}

// traceHeartbeat traces the heartbeat being handled. Heartbeats are not traced when sent, but only
// once they change the receiver's state.
func (p *Peer) traceHeartbeat() {
	h := &p.handled
	sender := replicas[h.From]
	if h.isHeartbeatLike() && h.call == 0 && sender != nil && h.incarnation == sender.incarnation {
		h.call = h.traceRequest(sender, nil)
		h.traceStatus(h.call, "there")
	}
}

// pairRequestWithResponse pairs the request that the peer just handled with the response that it
// queued. If there is no response, the request is traced as lost.
func (p *Peer) pairRequestWithResponse(messages int) {
	h := p.handled
	p.handled = handledMessage{}
	if h.Kind == proposeKind {
		p.traceProposal()
		return
	}
	request := requestKinds[h.Kind]
	if h.call == 0 || request.call == "" {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	for i := h.before; i < messages; i++ {
		if m := p.QueuedMessage(i); m.Kind == request.responseKind && m.To == h.From {
			h.traceStatus(h.call, "answered")
			if h.isHeartbeat || !h.isHeartbeatLike() {
				pushMessage(queuedResponses, m, h.sentMessage)
			}
			return
		}
	}
	h.traceStatus(h.call, "lost")
}

// traceProposal traces a proposal that a leader has accepted.
func (p *Peer) traceProposal() {
	if p.replica == nil || !p.traced.IsLeader || p.traced.LastTerm != p.traced.Term {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	l := trace.NewLine().AddInt("group", p.replica.region).AddInt("command", int(p.traced.Last))
	l.AddInt("to", p.replica.number).AddInt("in", int(p.traced.Term)).Write()
}
