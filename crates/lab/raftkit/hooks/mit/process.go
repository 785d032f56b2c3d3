package mit

import "raftkit/internal/sched"

// Since the 2026 edition of the labs, the tester runs each server in its own process. The kit
// simulates these processes with goroutines.

// Programs maps the name of each server program to its entry point. It is populated by the builder.
var Programs = map[string]func(args []string){}

// HaltProcess simulates killing the process of the server that owns the given RPC endpoint. The
// server's goroutines block forever the next time they lock a mutex.
func HaltProcess(end string) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if l := links[end]; l.hasRunningOwner() {
		l.owner.isHalted = true
		l.owner.kill()
	}
}
