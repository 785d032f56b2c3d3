package instrument

import (
	"go/ast"
	"go/types"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

// The kit calls GetState while a server holds its lock, so GetState must not wait for another
// goroutine.
func TestDetectsBlockingGetState(t *testing.T) {
	file := labtest.ParseSource(t, "raft.go", `package raft

type Raft struct{ events chan func() }

func (rf *Raft) GetState() (int, bool) { return rf.ask() }
func (rf *Raft) ask() (int, bool)      { rf.log("?"); rf.events <- nil; return 0, false }
func (rf *Raft) log(text string)       { rf.events <- nil }
func (rf *Raft) Term() int             { rf.log("!"); return 1 }
`)
	functions := map[string]*ast.FuncDecl{}
	for _, function := range file.Functions() {
		functions[function.Name.Name] = function
	}
	for name, want := range map[string]bool{"GetState": true, "Term": false} {
		if mayBlock(functions[name], functions, map[*ast.FuncDecl]bool{}) != want {
			t.Errorf("%s", name)
		}
	}
}

// Some lock helpers take a name, or return a token that must be passed to unlock.
func TestGetStateCopiesHaveNoUnusedVariables(t *testing.T) {
	for _, locking := range []string{
		"ticket := rf.lock(0); defer rf.unlock(ticket)",
		"name := 1; rf.lock(name); defer rf.unlock(name)",
	} {
		file := labtest.ParseSource(t, "raft.go", `package raft

type Raft struct{}

func (rf *Raft) GetState() (int, bool) { `+locking+`; return 0, false }
func (rf *Raft) lock(name int) int     { return name }
func (rf *Raft) unlock(ticket int)     {}
`)
		copyGetState(file, file.Functions()[0], nil)
		edited := labtest.ParseSource(t, "raft.go", file.EditedText())
		_, err := new(types.Config).Check("raft", edited.Set, []*ast.File{edited.Syntax}, nil)
		if err != nil {
			t.Errorf("%s: %v", locking, err)
		}
	}
}

// The kit calls a copy of GetState while the server holds its lock. The copy must not call the
// student's lock helpers, which would wrongly record the lock as released.
func TestDetectsLockHelpersByBody(t *testing.T) {
	file := labtest.ParseSource(t, "raft.go", `package raft

func (rf *Raft) GetState() (int, bool) { rf.doLock(); defer rf.release(); return rf.termLocked() }
func (rf *Raft) doLock()               { rf.mu.Lock(); rf.isLocked = true }
func (rf *Raft) release()              { rf.isLocked = false; rf.mu.Unlock() }
func (rf *Raft) termLocked()           { rf.mu.Lock(); defer rf.mu.Unlock() }
func (rf *Raft) forgets()              { rf.mu.Lock() }
`)
	functions := map[string]*ast.FuncDecl{}
	for _, function := range file.Functions() {
		functions[function.Name.Name] = function
	}
	locks := findLockFunctions(functions)
	if !locks["doLock"] || locks["release"] || locks.has("termLocked") || locks.has("forgets") {
		t.Error(locks)
	}
	copyGetState(file, functions["GetState"], locks)
	if !strings.Contains(file.Footer, "_ = func() { rf.release() }") {
		t.Error(file.Footer)
	}
}
