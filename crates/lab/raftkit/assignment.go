package raftkit

import (
	"unsafe"

	"raftkit/hooks/mit"
	"raftkit/hooks/tinykv"
	"raftkit/internal/changes"
	"raftkit/internal/sched"
)

// Assigned is called after an assignment, with a pointer to the server or to one of its fields. No
// other goroutine may run between the assignment and this call, so the function omits the stack
// check, which is a preemption point.
//
//go:nosplit
func Assigned(to any, assignment int) {
	if assignment >= len(changes.PartsOf) || changes.PartsOf[assignment] == 0 || changes.IsInspecting {
		return
	}
	sched.PreemptionDisabled = 1
	detectChanges((*[2]unsafe.Pointer)(unsafe.Pointer(&to))[1], assignment)
}

// AssignedIn is like Assigned, for an assignment in a condition. It returns condition.
//
//go:nosplit
func AssignedIn(condition bool, to any, assignment int) bool {
	Assigned(to, assignment)
	return condition
}

func detectChanges(to unsafe.Pointer, assignment int) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	tinykv.DetectChanges(assignment)
	mit.DetectChanges(to, assignment)
}
