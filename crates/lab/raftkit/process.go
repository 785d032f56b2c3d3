package raftkit

// Since 2026, the tester runs each server in its own process. The kit uses goroutines instead.

// Programs maps the name of each server program to its entry point. It is populated by the builder.
var Programs = map[string]func(args []string){}

// HaltProcess kills the process of the server that owns an endpoint. The server's goroutines block
// forever the next time they lock a mutex.
func HaltProcess(end string) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if l := links[end]; l != nil && l.owner != nil && !l.owner.isKilled {
		l.owner.isHalted = true
		l.owner.kill()
	}
}
