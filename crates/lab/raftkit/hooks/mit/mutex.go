package mit

import (
	"reflect"
	"unsafe"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
)

// A MutexHook is the part of a mutex that links it to its server.
type MutexHook struct {
	server      *Server
	IsHeld      bool
	holder      holder
	stall       stall
	assignments int // the number of the server's assignments made while it was held
}

// maxMutexDepth is the maximum nesting depth of a mutex within a server.
const maxMutexDepth = 6

// hookMutexes associates every mutex reachable from value with the server.
func (s *Server) hookMutexes(value reflect.Value, depth int, seen map[unsafe.Pointer]bool) {
	if value.Kind() == reflect.Interface && value.Elem().Kind() == reflect.Pointer {
		value = value.Elem() // such as a sync.Locker
	}
	if value.Kind() == reflect.Pointer {
		if value.IsNil() || seen[value.UnsafePointer()] {
			return
		}
		seen[value.UnsafePointer()] = true
		value = value.Elem()
	}
	if value.Kind() != reflect.Struct || depth > maxMutexDepth || !inspect.IsStudentType(value.Type()) {
		return
	}
	for i := range value.NumField() {
		part := value.Field(i)
		if part.Type() == reflect.TypeFor[MutexHook]() {
			hook := (*MutexHook)(unsafe.Pointer(part.UnsafeAddr()))
			hook.server = s
			s.mutexes = append(s.mutexes, hook)
			continue
		}
		s.hookMutexes(part, depth+1, seen)
	}
}

func (s *Server) isMainHeld() bool { return s.main != nil && s.main.IsHeld }

// updateMainMutex updates the guess for the server's main mutex after an assignment.
func (s *Server) updateMainMutex() {
	if s.isMainKnown {
		return
	}
	for _, m := range s.mutexes {
		if m.IsHeld {
			m.assignments++
			if s.main == nil || m.assignments > s.main.assignments {
				s.main = m
			}
		}
	}
}

// ShouldSkip reports whether to skip a lock operation because the kit itself is the caller. Locking
// would deadlock if the server already holds the mutex, and is unnecessary otherwise.
func (m *MutexHook) ShouldSkip() bool {
	if m.server != nil && m.server.isHalted {
		select {}
	}
	if changes.IsInspecting && m.server != nil && m.server.main == nil {
		m.server.main = m
	}
	return changes.IsInspecting
}

// BeforeUnlock is called before a mutex is unlocked, which makes the server's changes visible to
// other goroutines. It traces the server's state.
func (m *MutexHook) BeforeUnlock() {
	s := m.server
	if s == nil || s.isKilled {
		return
	}
	if s.main != m && s.isMainHeld() {
		return // the state may be inconsistent until the main mutex is unlocked
	}
	sched.KitLock.Lock()
	s.traceState()
	sched.KitLock.Unlock()
}
