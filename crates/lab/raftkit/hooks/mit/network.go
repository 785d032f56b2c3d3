package mit

import (
	"regexp"
	"strings"
	"time"

	"raftkit/hooks/clients"
	"raftkit/internal/changes"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A link is one direction of a connection between two servers. The tester creates all endpoints
// before it starts the server that uses them.
type link struct {
	from, to     int
	owner        *Server // the sending server, or nil for a client
	isUp         bool
	name, server any // the names of the endpoint and of the receiving server
	network      any
}

var (
	// links indexes each link both by its endpoint and by the endpoint's name.
	links = map[any]*link{}
	// calls holds the servers' in-flight requests by ID.
	calls = map[int]*request{}

	voteMethodName = regexp.MustCompile("(?i)vote|election")
)

// hasRunningOwner reports whether the link exists and belongs to a server that has not crashed.
func (l *link) hasRunningOwner() bool { return l != nil && l.owner != nil && !l.owner.isKilled }

// EndpointCreated is called for each new endpoint.
func EndpointCreated(network, end, name any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	// Since 2026, each server's process repeats the tester's endpoints in a network of its own.
	if len(Programs) == 0 {
		skipIfSecondCluster(network)
	}
	if links[name] == nil {
		links[name] = &link{network: network, name: name}
	}
	links[end] = links[name]
}

// EndpointConnected is called when an endpoint is connected to a server.
func EndpointConnected(name, server any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if l := links[name]; l != nil {
		l.server = server
	}
}

// LinkEnabled is called when a link is enabled or disabled.
func LinkEnabled(name any, isUp bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	l := links[name]
	if !l.hasRunningOwner() || l.isUp == isUp || session != nil {
		return
	}
	if isSharded {
		return // these tests cut only the links of a server that they crash
	}
	l.isUp = isUp
	trace.WriteLink(l.from, l.to, isUp)
}

// NetworkSet is called when a network setting, such as Reliable or LongDelays, changes.
func NetworkSet(setting string, isOn bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	trace.NewLine().AddText("net", setting).AddBool("on", isOn).AddTestLine().Write()
}

// BeforeRequest is called before a request is encoded. It throttles clients, and may delay a server
// to simulate a busy machine, on which the log can change before the request is encoded.
func BeforeRequest(end, args any) {
	sender := endpointOwner(end)
	if sender == nil {
		if !isSharded || recordContact(end, args) {
			clients.Throttle()
		} else {
			sched.SleepMicros(shardRequestMicros)
		}
		return
	}
	sched.MaybeYield()
	if sched.MaxExtraDelay <= 0 {
		return
	}
	if limit := sched.MaxExtraDelay / 8; limit > 0 && sched.RandomBelow(8) == 0 {
		sched.SleepMicros(sched.RandomBelow(limit))
	}
	if !sender.isKilled {
		sender.delayRequest(args)
	}
}

// endpointOwner returns the server that owns an endpoint, or nil for a client.
func endpointOwner(end any) *Server {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if l := links[end]; l != nil {
		return l.owner
	}
	return nil
}

// CallStarted is called when a request is sent. It returns the request's ID, or 0 if the sender is
// not a running server.
func CallStarted(end any, method string, args any) int {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	l := links[end]
	if !l.hasRunningOwner() {
		return 0
	}
	l.owner.traceStateIfUnlocked()
	untrackOutdatedReply()
	trace.LastCall++
	method = method[strings.LastIndexByte(method, '.')+1:]
	now := &l.owner.reported.numbers
	r := &request{sender: l.owner, to: l.to, term: now[changes.TermPart], vote: now[changes.VotePart]}
	r.isVoteRequest = voteMethodName.MatchString(method)
	calls[trace.LastCall] = r
	handlers[method] = r.isVoteRequest
	line := l.owner.newLine().AddInt("rpc", trace.LastCall).AddInt("from", l.from).AddInt("to", l.to)
	l.owner.appendSendLocation(addValue(line.AddText("call", method), "args", args)).Write()
	return trace.LastCall
}

// DeliverRequest is called when a request reaches its server. It returns false if the plan has
// dropped the request or cut the link.
func DeliverRequest(call int) bool {
	if call == 0 {
		return true
	}
	simulateLatency()
	if !session.awaitDelivery(call, false) {
		return false
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	traceCallStatus(call, "there")
	if r := calls[call]; r != nil {
		r.isInHandler = true
		if r.isVoteRequest {
			pendingVoteRequests[call] = true
		}
	}
	return true
}

// DeliverReply is called when a server has replied. It returns false if the plan has dropped the
// reply or cut the link. The network may still lose the reply.
func DeliverReply(call int) bool {
	if call == 0 {
		return true
	}
	sched.KitLock.Lock()
	delete(pendingVoteRequests, call)
	if r := calls[call]; r != nil {
		r.isInHandler = false
	}
	traceCallStatus(call, "answered")
	sched.KitLock.Unlock()
	simulateLatency()
	return session.awaitDelivery(call, true)
}

func traceCallStatus(call int, status string) {
	if r := calls[call]; r != nil && !r.sender.isKilled {
		r.sender.newLine().AddInt("rpc", call).AddText("is", status).Write()
	}
}

// CallFinished is called when the sender receives the reply or the call fails.
func CallFinished(call int, hasReply bool, reply any) {
	sched.KitLock.Lock()
	r := calls[call]
	if isSharded && r == nil && hasReply {
		recordConfigNumbers(reply)
	}
	sched.KitLock.Unlock()
	if r == nil {
		return
	}
	if hasReply {
		// Delay the reply after it has left the network, so that cutting the link cannot drop it.
		r.delayReply(reply)
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	delete(calls, call)
	switch {
	case r.sender.isKilled:
	case hasReply:
		line := r.sender.newLine().AddInt("rpc", call).AddText("is", "back")
		addValue(line, "reply", reply).Write()
		r.trackOutdatedReply()
	default:
		r.sender.newLine().AddInt("rpc", call).AddText("is", "lost").Write()
	}
}

// simulateLatency sleeps for a random network latency.
func simulateLatency() {
	if sched.MaxLatency > 0 {
		time.Sleep(sched.RandomLatency())
	}
}
