package raftkit

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A generated run is an interactive session whose commands come from a fault plan. Unlike a user,
// the plan must stay within the course's fault model, and the run ends with a verdict.

const (
	// settleTime lets stale leaders step down and followers apply entries.
	settleTime = 500 * time.Millisecond
	// recoveryTimeout is how long the cluster may take to recover after the last fault. The
	// courses' own tests allow at most ten seconds.
	recoveryTimeout = 30 * time.Second
	// agreementTimeout is how long a command may take before it is resubmitted, as in the labs.
	agreementTimeout = 2 * time.Second
	// lateReplyDelay is the maximum extra delay of a reply in microseconds, as in labrpc.
	lateReplyDelay = 2_000_000
	// firstFinalCommand is greater than all commands of a plan.
	firstFinalCommand = 1_000
	// transferLifetime is how long the scheduler resends a leadership transfer. Like TinyKV's real
	// scheduler, it then gives up, so the leader must abort a failed transfer by itself.
	transferLifetime = 300 * time.Millisecond
	// commitKind stands for any message without entries that would advance a commit index.
	commitKind = 100
)

var (
	// isGenerated is true while a fault plan controls the cluster.
	isGenerated = intFromEnv("RAFTKIT_GENERATED", 0) != 0
	// lostReplyPermille is the fraction of lost replies. The courses' networks never duplicate a
	// request, but a lost reply makes the sender repeat a request that was already handled.
	lostReplyPermille int
	// droppedKind is the type of the TinyKV messages that are all lost, or 0 for none.
	droppedKind int
	// isInconclusive is true if the plan may have done damage that no solution can prevent.
	isInconclusive bool
	// snapshotInterval is the number of entries between the service's snapshots, or 0 for none.
	snapshotInterval int
	// shouldStop is the set of TinyKV stores that the plan has stopped.
	shouldStop = map[int]bool{}
	// finalCheck receives the function that decides the run. It returns a failure message, or "".
	finalCheck = make(chan func() string, 1)
)

// A Test is the subset of testing.T that reports the verdict of a generated run.
type Test interface {
	Fatal(args ...any)
	SkipNow()
}

// AwaitVerdict returns or fails the test once a generated run ends. It blocks forever if the user
// controls the cluster.
func AwaitVerdict(t Test) {
	check := <-finalCheck
	if session != nil && len(running) < len(session.servers) {
		t.SkipNow() // the kit cannot observe these servers
	}
	failure := check()
	if !isGenerated {
		select {}
	}
	if failure != "" && isInconclusive {
		t.SkipNow()
	}
	if failure != "" {
		traceBlockedGoroutines()
		t.Fatal(failure)
	}
}

// endRun ends a generated run with the given check, unless it is already ending.
func endRun(check func() string) {
	select {
	case finalCheck <- check:
	default:
	}
}

// executePlanCommand runs a command that only a fault plan can use, or that has a different effect
// in a generated run. It returns false for any other command.
func executePlanCommand(name, rest string) bool {
	number, _ := strconv.Atoi(rest)
	switch h := activeStoreSession; {
	case name == "lose-replies":
		lostReplyPermille = number
	case name == "drop-kind":
		droppedKind = number
	case name == "late-replies":
		setLateReplies(number > 0)
	case name == "snapshots":
		snapshotInterval = number
	case name == "take-over":
		isGenerated, lostReplyPermille, droppedKind = false, 0, 0
		setLateReplies(false)
	case name == "finish" && h != nil:
		endRun(func() string { return h.awaitService(strings.Fields(rest)) })
	case name == "finish":
		endRun(func() string { return awaitAgreement(rest != "") })
	case (name == "crash" || name == "restart") && h != nil:
		shouldStop[number] = name == "crash"
		go h.stopOrStart(number)
	default:
		return false
	}
	return true
}

// setLateReplies starts or stops delaying replies. Stopping releases the held replies.
func setLateReplies(isOn bool) {
	maxExtraDelay = 0
	if isOn {
		maxExtraDelay = lateReplyDelay
	}
	for _, s := range running {
		s.notifyRoleChange()
	}
}

func isReplyLost() bool { return lostReplyPermille > 0 && randomBelow(1_000) < lostReplyPermille }

// isKindDropped reports whether the plan currently drops all messages like m.
func (m Message) isKindDropped() bool {
	if droppedKind != commitKind {
		return droppedKind != 0 && m.Kind == droppedKind
	}
	to := replicas[m.To]
	return m.isHeartbeatLike() && to != nil && to.peer != nil && m.Commit > to.peer.traced.Commit
}

// poll reports whether isDone returns true before the timeout. It gives up if the user takes over.
func poll(timeout time.Duration, isDone func() bool) bool {
	for end := time.Now().Add(timeout); isGenerated && time.Now().Before(end); {
		if isDone() {
			return true
		}
		time.Sleep(leaderPollInterval)
	}
	return false
}

// awaitAgreement waits until there is a leader and, if hasLog, all servers apply a new command.
func awaitAgreement(hasLog bool) (failure string) {
	time.Sleep(settleTime)
	command := firstFinalCommand
	makesProgress := func(s *Server) bool {
		raft, ok := s.api.(interface {
			GetState() (int, bool)
			Start(any) (int, int, bool)
		})
		if !ok {
			return false // the server is restarting
		}
		if _, isLeader := raft.GetState(); !isLeader || !hasLog {
			return isLeader
		}
		command++
		index, _, isLeader := raft.Start(command)
		lags := func(s *Server) bool { return s.isKilled || s.delivered < index }
		return isLeader && poll(agreementTimeout,
			func() bool { return !slices.ContainsFunc(running, lags) })
	}
	isOver := func() bool { return serviceFailure != "" || slices.ContainsFunc(running, makesProgress) }
	switch {
	case poll(recoveryTimeout, isOver):
		return serviceFailure
	case hasLog:
		return fmt.Sprintf("no command was applied on all servers within %v of the last fault",
			recoveryTimeout)
	}
	return fmt.Sprintf("no leader was elected within %v of the last fault", recoveryTimeout)
}

// serviceFailure describes the first invalid apply message, in the words of the labs' tester.
var serviceFailure string

// applyToService takes snapshots as the labs' tester does: on the goroutine that reads the apply
// channel, and only at the index that it has just received. With CondInstallSnapshot
// (isConditional), the service must tolerate old entries and snapshots.
func (s *Server) applyToService(message reflect.Value, isConditional bool) {
	raft, ok := s.api.(interface {
		Snapshot(index int, snapshot []byte)
	})
	if !ok || snapshotInterval <= 0 {
		return
	}
	fail := func(format string, args ...any) {
		if serviceFailure == "" && isGenerated {
			serviceFailure = fmt.Sprintf("server %d ", s.id) + fmt.Sprintf(format, args...)
			endRun(func() string { return serviceFailure })
		}
	}
	if index, isSnapshot := validIndex(message, "Snapshot"); isSnapshot {
		data := message.FieldByName("Snapshot")
		if !isConditional && index > 0 && data.Kind() == reflect.Slice &&
			string(data.Bytes()) != strconv.Itoa(index) {
			fail("snapshot doesn't match SnapshotIndex %d", index)
		}
		s.serviceIndex = index
		return
	}
	switch index, isCommand := validIndex(message, "Command"); {
	case !isCommand || isConditional && index <= s.serviceIndex:
	case s.serviceIndex > 0 && index != s.serviceIndex+1:
		fail("apply out of order, expected index %d, got %d", s.serviceIndex+1, index)
	default:
		s.serviceIndex = index
		if index > 0 && index%snapshotInterval == 0 {
			raft.Snapshot(index, []byte(strconv.Itoa(index)))
		}
	}
}

// validIndex returns the index of an apply message if its kind is "Command" or "Snapshot".
func validIndex(message reflect.Value, kind string) (int, bool) {
	if message.Kind() != reflect.Struct {
		return 0, false
	}
	isValid, index := message.FieldByName(kind+"Valid"), message.FieldByName(kind+"Index")
	if isValid.Kind() != reflect.Bool || !index.CanInt() {
		return 0, false
	}
	return int(index.Int()), isValid.Bool()
}

// stopOrStart brings a store into the state that the plan last asked for. It stops the store
// gracefully, as the course's tests do, rather than cutting its power.
func (h *storeSession) stopOrStart(store int) {
	for isChanging[store] {
		time.Sleep(pollInterval)
	}
	if !shouldStop[store] {
		h.startStore(store)
	} else if isRunning[store] {
		StoreStopping(uint64(store))
		h.cluster.Disconnect(uint64(store))()
		StoreStopped(uint64(store))
	}
}

// awaitTurn waits until the previous membership change has taken effect, and reports whether it
// has. The course's scheduler panics if two changes happen between two heartbeats.
func (h *storeSession) awaitTurn() bool {
	return poll(operationTimeout, func() bool { return h.isChangeDone == nil || h.isChangeDone() })
}

// expireTransfer cancels the region's latest operator soon, unless another one has replaced it.
func (o *operation) expireTransfer() {
	time.AfterFunc(transferLifetime, func() {
		if o.latestOperators[o.region] == o {
			// The course's scheduler cannot cancel an operator, but this one is already finished.
			o.cluster.Schedule("remove", o.region, 0, 0)
		}
	})
}

// monitorLastRemoval makes the run inconclusive if one of two peers is elected while its removal is
// pending. That peer may then commit its own removal without the other peer receiving it,
// whichever peer proposed the change.
func monitorLastRemoval(removed *replica) {
	if removed == nil || removed.peer == nil {
		return
	}
	term := removed.peer.traced.Term
	go poll(time.Hour, func() bool {
		if peer := removed.peer; peer != nil && peer.traced.IsLeader && peer.traced.Term > term {
			isInconclusive = true
		}
		return removed.isRemoved
	})
}

// isRemovedLeader reports whether a peer was removed while it was a partitioned leader. TinyKV's
// skeleton notifies a removed peer only if it campaigns, so this one keeps its key range forever.
func (h *storeSession) isRemovedLeader(r *replica) bool {
	region := h.cluster.RegionByID(uint64(r.region))
	return r.isLeader() && region != nil && replicas[region.Peers[uint64(r.store)]] != r
}

// awaitService waits until each key can be read and written.
func (h *storeSession) awaitService(keys []string) (failure string) {
	for _, key := range keys {
		for _, verb := range []string{"get", "put"} {
			var reply StoreReply
			succeeds := func() bool {
				checkStalledWorkers()
				o := operation{storeSession: h, verb: verb, family: defaultColumnFamily,
					key: []byte(key), value: []byte("final"),
					deadline: time.Now().Add(operationTimeout), isFinal: true}
				reply = o.execute()
				return reply.Outcome == Done
			}
			if !poll(recoveryTimeout, succeeds) {
				if slices.ContainsFunc(allReplicas, h.isRemovedLeader) {
					isInconclusive = true
				}
				return fmt.Sprintf("%s %q still fails %v after the last fault: %s %s", verb, key,
					recoveryTimeout, reply.Outcome, reply.Error)
			}
		}
	}
	time.Sleep(settleTime)
	return ""
}
