package mit

import (
	"fmt"
	"testing"
	"time"

	"raftkit/internal/sched"
)

// stalledServer registers a running server whose main mutex is held by goroutine 1.
func stalledServer(t *testing.T) *Server {
	s := &Server{main: &MutexHook{IsHeld: true, holder: holder{goroutine: 1}}, isMainKnown: true,
		links: []*link{{}}, applier: 2}
	oldRunning, oldCalls, oldID, oldSession := Running, calls, sched.GoroutineID, session
	t.Cleanup(func() {
		Running, calls, sched.GoroutineID, session = oldRunning, oldCalls, oldID, oldSession
	})
	Running, calls, session, relocked = []*Server{s}, map[int]*request{}, nil, nil
	sched.GoroutineID = func() uint64 { return 1 }
	return s
}

func TestProgressRestartsStall(t *testing.T) {
	for name, progress := range map[string]func(*Server){
		"applied entry":     func(s *Server) { s.delivered++ },
		"request in flight": func(s *Server) { calls[1] = &request{sender: s} },
		"delayed request":   func(s *Server) { s.hasLateRequest = true },
		"unknown network":   func(s *Server) { s.links = nil },
		"locked again":      func(s *Server) { s.main.Locked() },
	} {
		s := stalledServer(t)
		calls[2] = &request{sender: &Server{}}
		CheckDeadlocks(deadlockTimeout / 2)
		if s.main.stall.duration != deadlockTimeout/2 {
			t.Fatalf("the stall lasts %v", s.main.stall.duration)
		}
		progress(s)
		CheckDeadlocks(time.Second)
		if s.main.stall.duration > time.Second {
			t.Errorf("%s: the stall lasts %v", name, s.main.stall.duration)
		}
	}
}

func TestDeadlockRequiresBlockedServiceAndRunningServer(t *testing.T) {
	const lock, rpc, test = "sync.Mutex.Lock", "labrpc.(*ClientEnd).Call(0x1)", "\ttest_test.go:9"
	stack := func(state, frames string) string {
		return fmt.Sprintf("goroutine 1 [%s]:\n%s", state, frames)
	}
	send := stack("chan send", "")
	for name, c := range map[string]struct {
		holder, applier, other    string
		hasArrivals, isDeadlocked bool
	}{
		"test locks twice":      {stack(lock, test), "", "", false, true},
		"holder exited":         {"", "", "", true, true},
		"crashed server":        {"", stack(lock, ""), stack("sleep", test), false, false},
		"service needs a lock":  {send, stack(lock, ""), "", true, true},
		"other channel":         {send, stack("chan receive", ""), "", true, true},
		"service sleeps":        {send, stack("sleep", ""), "", true, false},
		"service awaits an RPC": {send, stack("chan receive", rpc), "", true, false},
	} {
		s := stalledServer(t)
		if s.main.stall.duration = deadlockTimeout; c.hasArrivals {
			s.main.BeforeLock()
		}
		if s.isDeadlocked(map[uint64]string{1: c.holder, 2: c.applier, 3: c.other}) != c.isDeadlocked {
			t.Errorf("%s: expected deadlocked = %t", name, c.isDeadlocked)
		}
	}
}

func TestRelockEndsWhenAnotherGoroutineUnlocks(t *testing.T) {
	stalledServer(t)
	Running = nil
	var mutex MutexHook
	mutex.Locked()
	mutex.BeforeLock()
	CheckDeadlocks(deadlockTimeout / 2)
	if relocked == nil || relocked.duration != deadlockTimeout/2 {
		t.Fatalf("the relock is not tracked: %v", relocked)
	}
	mutex.Locked()
	CheckDeadlocks(deadlockTimeout) // panics if the relock is still considered blocked
}

func TestServersThatCallEachOtherUnderLockAreStalled(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(other *Server)
		isStalled bool
	}{
		"cycle":             {func(*Server) {}, true},
		"request in flight": {func(*Server) { calls[1].isInHandler = false }, false},
		"receiver is free":  {func(other *Server) { other.main.IsHeld = false }, false},
		"receiver may resume": {
			func(other *Server) { calls[3] = &request{sender: other, to: 2} }, false},
	} {
		other, s := stalledServer(t), stalledServer(t)
		other.id, Running = 1, append(Running, other)
		calls[1] = &request{sender: s, to: 1, isInHandler: true}
		calls[2] = &request{sender: other, to: 0, isInHandler: true}
		c.change(other)
		if CheckDeadlocks(time.Second); (s.main.stall.duration > 0) != c.isStalled {
			t.Errorf("%s: stalled should be %t", name, c.isStalled)
		}
	}
}
