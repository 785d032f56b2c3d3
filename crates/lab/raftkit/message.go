package raftkit

import (
	"errors"
	"time"
)

var errNoPower = errors.New("a store has no power")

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
	appendAnswer
	voteKind
	voteAnswer
	snapshotKind
	heartbeatKind
	heartbeatAnswer
)

// proposeKind is the message type of a proposal.
const proposeKind = 2

// A requestKind describes a message type that is traced as a request.
type requestKind struct {
	call   string
	answer int // the message type of the response, or 0
}

var requests = map[int]requestKind{
	appendKind:    {"MsgAppend", appendAnswer},
	voteKind:      {"MsgRequestVote", voteAnswer},
	snapshotKind:  {"MsgSnapshot", appendAnswer},
	heartbeatKind: {"MsgHeartbeat", heartbeatAnswer},
	11:            {"MsgTransferLeader", 0},
	12:            {"MsgTimeoutNow", 0},
}

// A sentMessage holds the data needed to trace a message when it arrives.
type sentMessage struct {
	call      int // the request ID, or 0 if the request was not traced
	life      int // the sender's incarnation
	endsBurst bool
	// In interactive mode only: when the message was traced, and whether the request had no
	// entries.
	since       time.Time
	isHeartbeat bool
}

// A peer sleeps for burstTime microseconds after every burstSize messages between two ticks.
// Otherwise a message flood would stop the clock. After the first burst, heartbeats are also
// traced.
const burstSize, burstTime = 500, 2_000

// inFlightMax bounds the number of tracked messages, since some never arrive.
const inFlightMax = 10_000

var (
	// inFlight holds the messages that have been sent. Equal messages are interchangeable.
	inFlight = map[Message][]sentMessage{}
	// answers holds the responses that peers have queued but not yet sent.
	answers = map[Message][]sentMessage{}
)

func take(from map[Message][]sentMessage, m Message) (found sentMessage, ok bool) {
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

func keep(in map[Message][]sentMessage, m Message, one sentMessage) {
	if len(in) >= inFlightMax {
		clear(in)
	}
	in[m] = append(in[m], one)
}

// Deliver sends a message from one store to another.
func Deliver(m Message, termOf func(nth int) uint64, send func() error) error {
	one := leaves(m, termOf)
	if one.endsBurst {
		sleep(burstTime)
	}
	var deliver func() error
	deliver = func() error {
		if storeHand.setAside(m, one, deliver) {
			return nil
		}
		err := errNoPower
		if hasPower(m.From) && hasPower(m.To) && !storeHand.drops(one.call) {
			err = send()
		}
		if err != nil {
			isLost(m)
		}
		return err
	}
	switch {
	case storeHand != nil && m.Kind == snapshotKind:
		deliverSnapshot(m, one, deliver)
	case delay > 0:
		deliverLater(m, one, deliver)
	default:
		return deliver()
	}
	return nil
}

// A delayedMessage arrives at a given time, but never before earlier messages, because each pair of
// stores shares one connection.
type delayedMessage struct {
	arrival time.Time
	deliver func() error
}

// delayed holds the undelivered messages for each sender and receiver. A goroutine per pair
// delivers them until the queue is empty.
var delayed = map[[2]uint64][]delayedMessage{}

// lastArrival holds the arrival time of the latest message for each sender and receiver.
var lastArrival = map[[2]uint64]time.Time{}

func deliverLater(m Message, one sentMessage, deliver func() error) {
	kitLock.Lock()
	defer kitLock.Unlock()
	ends, arrival := [2]uint64{m.From, m.To}, time.Now().Add(delayNow())
	if arrival.After(lastArrival[ends]) {
		lastArrival[ends] = arrival
	}
	one.tellArrival(m, lastArrival[ends])
	_, isBusy := delayed[ends]
	delayed[ends] = append(delayed[ends], delayedMessage{arrival, deliver})
	if !isBusy {
		go func() {
			for next := nextDelayed(ends); next != nil; next = nextDelayed(ends) {
				time.Sleep(time.Until(next.arrival))
				_ = next.deliver() // as on a real network, the sender gets no result
			}
		}()
	}
}

func nextDelayed(ends [2]uint64) *delayedMessage {
	kitLock.Lock()
	defer kitLock.Unlock()
	all := delayed[ends]
	if len(all) == 0 {
		delete(delayed, ends)
		return nil
	}
	delayed[ends] = all[1:]
	return &all[0]
}

// HasDelays reports whether delivery may be delayed. If so, a message must not change once sent.
func HasDelays() bool { return delay > 0 || storeHand != nil }

func leaves(m Message, termOf func(nth int) uint64) (one sentMessage) {
	kitLock.Lock()
	defer kitLock.Unlock()
	sender := replicas[m.From]
	if sender == nil {
		return one
	}
	one.life = sender.life
	switch request := requests[m.Kind]; {
	case request.call == "":
		one, _ = take(answers, m)
		if one.call > 0 && !one.isHeartbeat && !m.isSaved(sender) {
			m.is(one.call, "unsaved")
		}
	case storeHand != nil:
		one.call, one.since, one.isHeartbeat = m.tell(sender, termOf), time.Now(), m.isEmpty()
	case !m.isEmpty() || sender.sent > burstSize:
		one.call = m.tell(sender, termOf)
	}
	sender.sent++
	one.endsBurst = sender.sent%burstSize == 0
	keep(inFlight, m, one)
	return one
}

// isEmpty reports whether m is a heartbeat or an append without entries. Outside interactive mode,
// such a message is traced only if it changes the receiver.
func (m Message) isEmpty() bool {
	return m.Kind == heartbeatKind || m.Kind == appendKind && m.Entries == 0
}

// isSaved reports whether a peer has persisted the vote or entries that m acknowledges.
func (m Message) isSaved(by *replica) bool {
	disk := &by.disk
	switch {
	case !disk.hasRaft || m.Reject:
	case m.Kind == voteAnswer:
		// The winner's append may have cleared the vote before either was persisted. This is
		// harmless unless the peer votes for another candidate.
		isCleared := by.peer != nil && by.peer.told.Vote != m.To && by.peer.told.Vote == disk.vote
		return disk.term > m.Term || disk.term == m.Term && (disk.vote == m.To || isCleared)
	case m.Kind == appendAnswer && by.peer != nil && !by.peer.awaitsSnapshot:
		return disk.last >= min(m.Index, by.peer.told.Last)
	}
	return true
}

// tell traces an outgoing request and returns its ID.
func (m Message) tell(sender *replica, termOf func(nth int) uint64) int {
	lastCall++
	l := newLine().number("group", sender.region).number("rpc", lastCall)
	l = l.number("from", sender.number).number("to", numberOf(m.To))
	l = l.text("call", requests[m.Kind].call)
	fields := make(line, 0, 128).number("Term", int(m.Term))
	switch m.Kind {
	case voteKind:
		fields = fields.number("LastLogIndex", int(m.Index)).number("LastLogTerm", int(m.LogTerm))
	case appendKind:
		fields = fields.number("PrevLogIndex", int(m.Index)).number("PrevLogTerm", int(m.LogTerm))
		fields = append(pairs(fields.key("Entries"), m.runs(termOf)), ',')
		fields = fields.number("LeaderCommit", int(m.Commit))
	case heartbeatKind:
		fields = fields.number("LeaderCommit", int(m.Commit))
	}
	l.object("args", fields).write()
	return lastCall
}

// runs returns the message's entries as pairs of count and term.
func (m Message) runs(termOf func(nth int) uint64) (all [][2]int) {
	for i := range m.Entries {
		all = addToRuns(all, int(termOf(i)))
	}
	return all
}

func isLost(m Message) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if one, ok := take(inFlight, m); ok {
		m.is(one.call, "lost")
	}
}

// is traces the delivery status of a request.
func (m Message) is(call int, where string) {
	if sender := replicas[m.From]; call > 0 && sender != nil {
		newLine().number("group", sender.region).number("rpc", call).text("is", where).write()
	}
}

// A handledMessage is the message that a peer is currently handling.
type handledMessage struct {
	Message
	sentMessage
	before int // the number of outgoing messages already queued
}

// Handles is called when a peer starts handling a message.
func (p *Peer) Handles(m Message, messages int) {
	if p.depth > 1 {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	p.awaitsSnapshot = p.awaitsSnapshot || m.Kind == snapshotKind
	one, ok := take(inFlight, m)
	p.handled = handledMessage{m, one, messages}
	if !ok && m.Kind != proposeKind {
		p.handled = handledMessage{}
		return
	}
	if requests[m.Kind].call != "" {
		m.is(one.call, "there")
	} else if sender := replicas[m.From]; one.call > 0 && sender != nil {
		reply := make(line, 0, 64).number("Term", int(m.Term))
		switch m.Kind {
		case voteAnswer:
			reply = reply.boolean("VoteGranted", !m.Reject)
		case appendAnswer:
			reply = reply.boolean("Success", !m.Reject).number("Index", int(m.Index))
		}
		l := newLine().number("group", sender.region).number("rpc", one.call).text("is", "back")
		l.object("reply", reply).write()
	}
}

// tellHeartbeat traces the heartbeat being handled, now that it has changed this peer.
func (p *Peer) tellHeartbeat() {
	h := &p.handled
	sender := replicas[h.From]
	if h.isEmpty() && h.call == 0 && sender != nil && h.life == sender.life {
		h.call = h.tell(sender, nil)
		h.is(h.call, "there")
	}
}

// answer finds the response to the handled message among those that the peer has queued.
func (p *Peer) answer(messages int) {
	h := p.handled
	p.handled = handledMessage{}
	if h.Kind == proposeKind {
		p.accepts(h)
		return
	}
	request := requests[h.Kind]
	if h.call == 0 || request.call == "" {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	for i := h.before; i < messages; i++ {
		if m := p.Sends(i); m.Kind == request.answer && m.To == h.From {
			h.is(h.call, "answered")
			isWatched := !h.since.IsZero()
			if isWatched {
				h.since = time.Now()
			}
			if isWatched || !h.isEmpty() {
				keep(answers, m, h.sentMessage)
			}
			return
		}
	}
	h.is(h.call, "lost")
}

// accepts traces a proposal that a leader has accepted.
func (p *Peer) accepts(h handledMessage) {
	if p.replica == nil || !p.told.Leads || p.told.LastTerm != p.told.Term {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	l := newLine().number("group", p.replica.region).number("command", int(p.told.Last))
	l.number("to", p.replica.number).number("in", int(p.told.Term)).write()
}
