package control

import (
	"time"

	"raftkit/internal/sched"
)

const (
	// SettleTime lets stale leaders step down and followers apply entries.
	SettleTime = 500 * time.Millisecond
	// RecoveryTimeout is how long the cluster may take to recover after the last fault. The
	// courses' own tests allow at most ten seconds.
	RecoveryTimeout = 30 * time.Second
	// PollInterval is the interval at which commands check whether they can proceed.
	PollInterval = 20 * time.Millisecond
)

var (
	// LostReplyPermille is the fraction of lost replies. The courses' networks never duplicate a
	// request, but a lost reply makes the sender repeat a request that was already handled.
	LostReplyPermille int
	// IsInconclusive is true if the plan may have done damage that no solution can prevent.
	IsInconclusive bool
	// FinalCheck receives the function that decides the run. It returns a failure message, or "".
	FinalCheck = make(chan func() string, 1)
)

// EndRun ends a generated run with the given check, unless it is already ending.
func EndRun(check func() string) {
	select {
	case FinalCheck <- check:
	default:
	}
}

// IsReplyLost randomly decides whether the plan loses a reply.
func IsReplyLost() bool {
	return LostReplyPermille > 0 && sched.RandomBelow(1_000) < LostReplyPermille
}

// Poll reports whether isDone returns true before the timeout.
func Poll(timeout time.Duration, isDone func() bool) bool {
	for end := time.Now().Add(timeout); time.Now().Before(end); {
		if isDone() {
			return true
		}
		time.Sleep(PollInterval)
	}
	return false
}
