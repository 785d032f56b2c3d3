// Package contract checks each call that TinyKV's unit tests make into the student's Raft against
// the rules of the course. A test reports only that some final state is wrong. The first broken
// rule shows which call went wrong, and in which function.
//
// A broken rule only explains a test that fails, or that would never end.
package contract

import (
	"fmt"
	"os"
	"raftkit"
	"reflect"
	"slices"
	"strings"
)

// maxTicks is the number of ticks without a message after which a test is ended. Several tests tick
// until a peer requests votes, which should take at most 20.
const maxTicks = 10_000

// A Site is a function of the student's code.
type Site struct{ Line, Function string }

// A call is a call into the student's Raft.
type call struct {
	site          Site // the latest function that has received the message
	name          string
	raft          any
	message       message
	before, after state
	sent          []message
}

var (
	// active is the innermost call in progress.
	active *call
	ticks  int
	// report traces a broken rule.
	report = raftkit.TraceBrokenRule
	// checksLog is false in part 2AA, in which the log need not be implemented yet.
	checksLog = !strings.Contains(strings.Join(os.Args, " "), "2AA")
)

// Before is called on entry to a checked function. The caller passes that function's result, or
// nil, to the returned function.
func Before(site Site, receiver, argument any) (after func(result any)) {
	c, outer := &call{site: site, name: site.Function, raft: receiver}, active
	self := reflect.ValueOf(receiver)
	isRead := site.Function == "newRaft" || strings.HasSuffix(self.Type().String(), "Log") ||
		succeeds(func() { c.read(self, reflect.ValueOf(argument)) })
	active = c
	return func(result any) {
		active = outer
		_ = isRead && succeeds(func() {
			c.check(site.Function, self, reflect.ValueOf(argument), reflect.ValueOf(result))
		})
	}
}

// Handles is called on entry to each function that is passed a message.
func Handles(site Site, kind uint64) {
	if active != nil && active.message.kind == kind {
		active.site = site
	}
}

// Ticked is called after each tick, with the number of queued messages.
func Ticked(site Site, messages int) {
	if ticks++; messages > 0 {
		ticks = 0
	} else if ticks == maxTicks {
		report("timer-fires", site.Function, site.Line, site.Function)
		fmt.Printf("%s: the test is still waiting after %d ticks\n", site.Line, ticks)
		os.Exit(1)
	}
}

// succeeds runs f. If the student's accessors panic in it, the call is not checked.
func succeeds(f func()) (ok bool) {
	defer func() { ok = recover() == nil }()
	f()
	return
}

func (c *call) read(raft, message reflect.Value) {
	c.before = readState(raft)
	if message.IsValid() {
		c.message = readMessage(message)
		c.name = fmt.Sprintf("%v, %v", field(message, "MsgType"), field(raft, "State"))
	}
}

func (c *call) require(rule string, holds bool) {
	if !holds {
		report(rule, c.name, c.site.Line, c.site.Function)
	}
}

// requireForLog is like require, for a rule about the log.
func (c *call) requireForLog(rule string, holds bool) { c.require(rule, holds || !checksLog) }

func (c *call) check(function string, self, argument, result reflect.Value) {
	switch function {
	case "newRaft":
		c.checkNewRaft(argument, result)
		return
	case "nextEnts":
		c.checkEntries("log-next", self, result, number(self, "applied"), number(self, "committed"))
		return
	case "unstableEntries":
		c.checkEntries("log-unstable", self, result, number(self, "stabled"), ^uint64(0))
		return
	}
	c.after = readState(self)
	c.sent = c.after.sent[len(c.before.sent):]
	c.checkLog()
	switch function {
	case "becomeCandidate":
		c.require("campaigns-start", c.after.term == c.before.term+1 && c.after.role != follower)
	case "becomeLeader":
		c.checkAppended("campaigns-no-op", 1)
	case "handleAppendEntries":
		if c.message.term >= c.before.term {
			c.checkAppend()
		}
	case "handleSnapshot":
		c.name = function // a test calls it with a message that has no type
		c.checkSnapshot(field(argument, "Snapshot", "Metadata", "ConfState", "Nodes"))
	default:
		c.checkStep()
	}
}

// checkNewRaft checks that a peer starts with the configured members and the stored state.
func (c *call) checkNewRaft(config, raft reflect.Value) {
	s, storage := readState(raft), field(config, "Storage").Elem()
	// Some solutions keep their own list, and fill Prs only as the leader.
	hasOwnPeers := field(raft, "peers").IsValid() || field(raft, "Peers").IsValid()
	for _, id := range readSlice(field(config, "peers"), reflect.Value.Uint) {
		_, isMember := s.peers[id]
		c.require("restart-peers", isMember || id == s.id || hasOwnPeers)
	}
	stored, hard := readSlice(field(storage, "ents"), readPosition), field(storage, "hardState")
	first, last := stored[0].index, stored[len(stored)-1].index
	c.requireForLog("restart-state", s.term >= number(hard, "Term") &&
		s.vote == number(hard, "Vote") && s.commit == max(first, number(hard, "Commit")) &&
		s.applied == first && s.stabled == last &&
		(first == last || slices.Contains(s.entries, stored[len(stored)-1])))
}

// checkEntries checks that result has the entries of log from after+1 to last.
func (c *call) checkEntries(rule string, log, result reflect.Value, after, last uint64) {
	want := slices.DeleteFunc(readSlice(field(log, "entries"), readPosition),
		func(entry position) bool { return entry.index <= after || entry.index > last })
	c.requireForLog(rule, slices.Equal(readSlice(result, readPosition), want))
}
