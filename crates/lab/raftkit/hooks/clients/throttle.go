package clients

import (
	"time"

	"raftkit/internal/host"
	"raftkit/internal/sched"
)

// requestIntervals lists the possible intervals between client requests, in microseconds. Each run
// picks one. Without this throttle, a client that finds no leader would retry a million times a
// second, and a test with many clients would never finish. Some runs use a shorter interval because
// some bugs only appear under load.
var requestIntervals = []int{10_000, 10_000, 10_000, 1_000}

// maxLockPause is the maximum time that a goroutine pauses at a mutex operation, in microseconds.
// Half of the runs add such pauses even if no faults are configured. Without a pause, no message
// could arrive between two critical sections.
const maxLockPause = 500

// RequestInterval is the interval between client requests in microseconds, or 0 if the tests have
// no clients.
var (
	RequestInterval int
	nextRequestTime time.Time
)

// Init is called at the start of a program that runs the service tests.
func Init() {
	randomInterval := requestIntervals[sched.RandomBelow(len(requestIntervals))]
	RequestInterval = host.IntFromEnv("RAFTKIT_REQUEST_INTERVAL", randomInterval)
	if sched.YieldPercent == 0 && sched.RandomBelow(2) == 0 {
		sched.YieldPercent = 10
		sched.MaxPause = maxLockPause
	}
}

// maxQueueTime is the maximum time that a request is queued. Some clients send to all servers at
// once or retry after a timeout. Their queue would otherwise grow until every request timed out.
const maxQueueTime = 250 * time.Millisecond

// Throttle blocks a client until the requests queued before it have been sent. The servers
// keep running in the meantime.
func Throttle() {
	if RequestInterval <= 0 {
		return
	}
	now := time.Now()
	if nextRequestTime.Before(now) {
		nextRequestTime = now
	}
	if nextRequestTime.Sub(now) > maxQueueTime {
		sched.SleepMicros(RequestInterval)
		return
	}
	nextRequestTime = nextRequestTime.Add(time.Duration(RequestInterval) * time.Microsecond)
	time.Sleep(nextRequestTime.Sub(now))
}
