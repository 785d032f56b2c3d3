// Package sync wraps the standard sync package with mutexes that trace their server's state on
// unlock.
package sync

import (
	"io"
	"raftkit/hooks/mit"
	"raftkit/internal/sched"
	"sync"
	"time"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

func NewCond(l Locker) *Cond                             { return sync.NewCond(l) }
func OnceFunc(f func()) func()                           { return sync.OnceFunc(f) }
func OnceValue[T any](f func() T) func() T               { return sync.OnceValue(f) }
func OnceValues[A, B any](f func() (A, B)) func() (A, B) { return sync.OnceValues(f) }

type Mutex struct {
	hook  mit.MutexHook
	mutex sync.Mutex
}

func (m *Mutex) Lock()         { lock(&m.hook, &m.mutex) }
func (m *Mutex) TryLock() bool { return tryLock(&m.hook, &m.mutex) }
func (m *Mutex) Unlock()       { unlock(&m.hook, &m.mutex) }

type RWMutex struct {
	hook  mit.MutexHook
	mutex sync.RWMutex
}

func (m *RWMutex) Lock()         { lock(&m.hook, &m.mutex) }
func (m *RWMutex) TryLock() bool { return tryLock(&m.hook, &m.mutex) }
func (m *RWMutex) Unlock()       { unlock(&m.hook, &m.mutex) }

func (m *RWMutex) RLock() {
	if !m.hook.ShouldSkip() {
		m.hook.BeforeLock()
		m.mutex.RLock()
	}
}

func (m *RWMutex) TryRLock() bool { return m.hook.ShouldSkip() || m.mutex.TryRLock() }

func (m *RWMutex) RUnlock() {
	if !m.hook.ShouldSkip() {
		m.mutex.RUnlock()
	}
}

func (m *RWMutex) RLocker() Locker { return (*reader)(m) }

type reader RWMutex

func (r *reader) Lock()   { (*RWMutex)(r).RLock() }
func (r *reader) Unlock() { (*RWMutex)(r).RUnlock() }

func lock(hook *mit.MutexHook, mutex Locker) {
	if !hook.ShouldSkip() {
		sched.MaybeYield()
		hook.BeforeLock()
		mutex.Lock()
		hook.Locked()
	}
}

func tryLock(hook *mit.MutexHook, mutex interface{ TryLock() bool }) bool {
	if hook.ShouldSkip() {
		return true
	}
	isLocked := mutex.TryLock()
	if isLocked {
		hook.Locked()
	}
	return isLocked
}

func unlock(hook *mit.MutexHook, mutex Locker) {
	if !hook.ShouldSkip() {
		hook.BeforeUnlock()
		hook.IsHeld = false
		mutex.Unlock()
	}
}

// Opts mirrors the options of github.com/sasha-s/go-deadlock, which this package also replaces.
var Opts struct {
	Disable                   bool
	DisableLockOrderDetection bool
	DeadlockTimeout           time.Duration
	OnPotentialDeadlock       func()
	MaxMapSize                int
	PrintAllCurrentGoroutines bool
	LogBuf                    io.Writer
}
