package raftkit

import (
	"regexp"
	"strings"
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
	calls    = map[int]*request{}
	lastCall int

	voteMethodName = regexp.MustCompile("(?i)vote|election")
)

// hasRunningOwner reports whether the link exists and belongs to a server that has not crashed.
func (l *link) hasRunningOwner() bool { return l != nil && l.owner != nil && !l.owner.isKilled }

// EndpointCreated is called for each new endpoint.
func EndpointCreated(network, end, name any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	skipIfSecondCluster(network)
	if links[name] == nil {
		links[name] = &link{network: network, name: name}
	}
	links[end] = links[name]
}

// EndpointConnected is called when an endpoint is connected to a server.
func EndpointConnected(name, server any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if l := links[name]; l != nil {
		l.server = server
	}
}

// LinkEnabled is called when a link is enabled or disabled.
func LinkEnabled(name any, isUp bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	l := links[name]
	if !l.hasRunningOwner() || l.isUp == isUp || session != nil {
		return
	}
	if isSharded {
		return // these tests cut only the links of a server that they crash
	}
	l.isUp = isUp
	traceLink(l.from, l.to, isUp)
}

func traceLink(from, to int, isUp bool) {
	newLine().addPair("link", from, to).addBool("up", isUp).appendTestLine().write()
}

// NetworkSet is called when a network setting, such as Reliable or LongDelays, changes.
func NetworkSet(setting string, isOn bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	newLine().addText("net", setting).addBool("on", isOn).appendTestLine().write()
}

// BeforeRequest is called before a request is encoded. It throttles clients, and may delay a server
// to simulate a busy machine, on which the log can change before the request is encoded.
func BeforeRequest(end, args any) {
	sender := endpointOwner(end)
	if sender == nil {
		if !isSharded || recordContact(end, args) {
			throttleClient()
		} else {
			sleepMicros(shardRequestMicros)
		}
		return
	}
	MaybeYield()
	if maxExtraDelay <= 0 {
		return
	}
	if limit := maxExtraDelay / 8; limit > 0 && randomBelow(8) == 0 {
		sleepMicros(randomBelow(limit))
	}
	if !sender.isKilled {
		sender.delayRequest(args)
	}
}

// endpointOwner returns the server that owns an endpoint, or nil for a client.
func endpointOwner(end any) *Server {
	kitLock.Lock()
	defer kitLock.Unlock()
	if l := links[end]; l != nil {
		return l.owner
	}
	return nil
}

// CallStarted is called when a request is sent. It returns the request's ID, or 0 if the sender is
// not a running server.
func CallStarted(end any, method string, args any) int {
	kitLock.Lock()
	defer kitLock.Unlock()
	l := links[end]
	if !l.hasRunningOwner() {
		return 0
	}
	l.owner.traceStateIfUnlocked()
	untrackOutdatedReply()
	lastCall++
	method = method[strings.LastIndexByte(method, '.')+1:]
	now := &l.owner.reported.numbers
	r := &request{sender: l.owner, to: l.to, term: now[termPart], vote: now[votePart]}
	r.isVoteRequest = voteMethodName.MatchString(method)
	calls[lastCall] = r
	handlers[method] = r.isVoteRequest
	line := l.owner.newLine().addInt("rpc", lastCall).addInt("from", l.from).addInt("to", l.to)
	l.owner.appendSendLocation(line.addText("call", method).addValue("args", args)).write()
	return lastCall
}

// DeliverRequest is called when a request reaches its server. It returns false if the user has
// dropped the request or cut the link.
func DeliverRequest(call int) bool {
	if call == 0 {
		return true
	}
	simulateLatency(call)
	if !session.awaitDelivery(call, false) {
		return false
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	traceCallStatus(call, "there")
	if r := calls[call]; r != nil {
		r.isInHandler = true
		if r.isVoteRequest {
			pendingVoteRequests[call] = true
		}
	}
	return true
}

// DeliverReply is called when a server has replied. It returns false if the user has dropped the
// reply or cut the link. The network may still lose the reply.
func DeliverReply(call int) bool {
	if call == 0 {
		return true
	}
	kitLock.Lock()
	delete(pendingVoteRequests, call)
	if r := calls[call]; r != nil {
		r.isInHandler = false
	}
	traceCallStatus(call, "answered")
	kitLock.Unlock()
	simulateLatency(call)
	return session.awaitDelivery(call, true)
}

func traceCallStatus(call int, status string) {
	if r := calls[call]; r != nil && !r.sender.isKilled {
		r.sender.newLine().addInt("rpc", call).addText("is", status).write()
	}
}

// CallFinished is called when the sender receives the reply or the call fails.
func CallFinished(call int, hasReply bool, reply any) {
	kitLock.Lock()
	r := calls[call]
	if isSharded && r == nil && hasReply {
		recordConfigNumbers(reply)
	}
	kitLock.Unlock()
	if r == nil {
		return
	}
	if hasReply {
		// Delay the reply after it has left the network, so that cutting the link cannot drop it.
		r.delayReply(reply)
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	delete(calls, call)
	switch {
	case r.sender.isKilled:
	case hasReply:
		r.sender.newLine().addInt("rpc", call).addText("is", "back").addValue("reply", reply).write()
		r.trackOutdatedReply()
	default:
		r.sender.newLine().addInt("rpc", call).addText("is", "lost").write()
	}
}
