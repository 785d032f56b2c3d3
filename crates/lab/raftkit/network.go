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

	forVote = regexp.MustCompile("(?i)vote|election")
)

// EndMade is called for each new endpoint.
func EndMade(network, end, name any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if links[name] == nil {
		links[name] = &link{network: network, name: name}
	}
	links[end] = links[name]
}

// EndConnected is called when an endpoint is connected to a server.
func EndConnected(name, server any) {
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
	if l == nil || l.owner == nil || l.isUp == isUp || l.owner.isKilled || hand != nil {
		return
	}
	l.isUp = isUp
	showLink(l.from, l.to, isUp)
}

func showLink(from, to int, isUp bool) {
	line := newLine().key("link")
	line = append(pair(line, from, to), ',')
	line.boolean("up", isUp).testLine().write()
}

// NetworkSet is called when a network setting, such as Reliable or LongDelays, changes.
func NetworkSet(setting string, isOn bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	newLine().text("net", setting).boolean("on", isOn).testLine().write()
}

// RequestLeaves is called before a request is encoded. On a busy machine, the sender's log may have
// changed by then.
func RequestLeaves(end, args any) {
	sender := senderAt(end)
	if sender == nil {
		waitForTurn()
		return
	}
	Shuffle()
	if late <= 0 {
		return
	}
	delaySome(late / 8)
	if !sender.isKilled {
		sender.leaveLate(args)
	}
}

// senderAt returns the server that owns an endpoint, or nil for a client.
func senderAt(end any) *Server {
	kitLock.Lock()
	defer kitLock.Unlock()
	if l := links[end]; l != nil {
		return l.owner
	}
	return nil
}

// CallBegins is called when a request is sent. It returns the request's ID, or 0 if the sender is
// not a running server.
func CallBegins(end any, method string, args any) int {
	kitLock.Lock()
	defer kitLock.Unlock()
	l := links[end]
	if l == nil || l.owner == nil || l.owner.isKilled {
		return 0
	}
	l.owner.reportUnlocked()
	forgetOutdated()
	lastCall++
	method = method[strings.LastIndexByte(method, '.')+1:]
	now := &l.owner.reported.numbers
	r := &request{sender: l.owner, to: l.to, term: now[termPart], vote: now[votePart]}
	r.isForVote = forVote.MatchString(method)
	calls[lastCall], handlers[method] = r, r.isForVote
	line := newLine().number("rpc", lastCall).number("from", l.from).number("to", l.to)
	l.owner.sendingLines(line.text("call", method).value("args", args)).write()
	return lastCall
}

// RequestArrives is called when a request reaches its server. It returns false if the user has
// dropped the request or cut the link.
func RequestArrives(call int) bool {
	if call == 0 {
		return true
	}
	travel(call)
	if !hand.arrives(call, false) {
		return false
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	callIs(call, "there")
	if r := calls[call]; r != nil && r.isForVote {
		openVotes[call] = true
	}
	return true
}

// ReplyLeaves is called when a server has replied. It returns false if the user has dropped the
// reply or cut the link. The network may still lose the reply.
func ReplyLeaves(call int) bool {
	if call == 0 {
		return true
	}
	kitLock.Lock()
	delete(openVotes, call)
	callIs(call, "answered")
	kitLock.Unlock()
	travel(call)
	return hand.arrives(call, true)
}

func callIs(call int, where string) {
	if r := calls[call]; r != nil && !r.sender.isKilled {
		newLine().number("rpc", call).text("is", where).write()
	}
}

// CallEnds is called when the sender receives the reply or the call fails.
func CallEnds(call int, hasReply bool, reply any) {
	kitLock.Lock()
	r := calls[call]
	kitLock.Unlock()
	if r == nil {
		return
	}
	if hasReply {
		// The network has already dropped replies on links that were cut in the meantime.
		r.returnLate(reply)
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	delete(calls, call)
	switch {
	case r.sender.isKilled:
	case hasReply:
		newLine().number("rpc", call).text("is", "back").value("reply", reply).write()
		r.handlesOutdated()
	default:
		newLine().number("rpc", call).text("is", "lost").write()
	}
}
