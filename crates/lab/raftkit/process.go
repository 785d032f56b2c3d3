package raftkit

// Since 2026, the tester starts each server as a process. Here it is a goroutine.

// Programs are the servers' programs by their names. The builder fills it.
var Programs = map[string]func(args []string){}

// HaltProcess ends the process of the server that has this end of a connection. From now on, its
// goroutines wait forever at the next lock.
func HaltProcess(end string) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if l := links[end]; l != nil && l.owner != nil && !l.owner.isKilled {
		l.owner.isHalted = true
		l.owner.kill()
	}
}
