package mit

import (
	"fmt"
	"os"

	"raftkit/internal/sched"
)

// Since the 2026 edition of the labs, the tester runs each server in its own process. The kit
// simulates these processes with goroutines.

// Programs maps the name of each server program to its entry point. It is populated by the builder.
var Programs = map[string]func(args []string){}

// IsEndpoint reports whether the tester has created an RPC endpoint with this name.
func IsEndpoint(name string) bool {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	return links[name] != nil
}

// SkipTest ends a test that the kit cannot run faithfully. The reason completes a sentence that
// starts with "Test".
func SkipTest(reason string) {
	// The runner matches this line, in lab/src/go_output.rs.
	fmt.Println("--- SKIP: Test", reason)
	os.Exit(0)
}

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
