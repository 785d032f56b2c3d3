package mit

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"raftkit/internal/control"
)

// agreementTimeout is how long a command may take before it is resubmitted, as in the labs.
const agreementTimeout = 2 * time.Second

// firstFinalCommand is greater than all commands of a plan.
const firstFinalCommand = 1_000

// snapshotInterval is the number of entries between the service's snapshots, or 0 for none.
var snapshotInterval int

// HasUnobservedServers reports whether the session has servers whose state the kit cannot read.
func HasUnobservedServers() bool { return session != nil && len(Running) < len(session.servers) }

// awaitAgreement waits until there is a leader and, if hasLog, all servers apply a new command.
func awaitAgreement(hasLog bool) (failure string) {
	time.Sleep(control.SettleTime)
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
		return isLeader && control.Poll(agreementTimeout,
			func() bool { return !slices.ContainsFunc(Running, lags) })
	}
	isOver := func() bool { return serviceFailure != "" || slices.ContainsFunc(Running, makesProgress) }
	switch {
	case control.Poll(control.RecoveryTimeout, isOver):
		return serviceFailure
	case hasLog:
		return fmt.Sprintf("no command was applied on all servers within %v of the last fault",
			control.RecoveryTimeout)
	}
	return fmt.Sprintf("no leader was elected within %v of the last fault", control.RecoveryTimeout)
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
		if serviceFailure == "" {
			serviceFailure = fmt.Sprintf("server %d ", s.id) + fmt.Sprintf(format, args...)
			control.EndRun(func() string { return serviceFailure })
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
