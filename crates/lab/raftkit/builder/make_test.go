package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// parseSourceText parses a single-file package.
func parseSourceText(t *testing.T, text string) *sourceFile {
	t.Helper()
	path := filepath.Join(t.TempDir(), "raft.go")
	if err := os.WriteFile(path, []byte(text), 0666); err != nil {
		t.Fatal(err)
	}
	file, err := parseFile(token.NewFileSet(), path)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// The course's starter code declares fields that many students assign only in Make. The kit must
// not treat such fields as Raft state.
func TestDetectsAssignmentsThatRunOnlyInMake(t *testing.T) {
	const text = `package raft

type Raft struct{ a, b, c, d, e, f int }

func Make() *Raft {
	rf := &Raft{}
	rf.a = 1       // first
	rf.begin()
	go rf.run()
	after(rf.late)
	go func() { rf.b = 1 }()
	return rf
}

func (rf *Raft) begin() { rf.begin2() }
func (rf *Raft) begin2() { rf.c = 1 } // first
func (rf *Raft) run()    { rf.d = 1 }
func (rf *Raft) late()   { rf.e = 1 }
func (rf *Raft) Call()   { rf.f = 1 }
`
	file := parseSourceText(t, text)
	lines := strings.Split(text, "\n")
	all := hookAssignments([]*sourceFile{file}, "Raft").all
	if len(all) != 6 {
		t.Fatalf("%d assignments", len(all))
	}
	for _, item := range all {
		number, err := strconv.Atoi(strings.TrimPrefix(item.line, "raft.go:"))
		if err != nil {
			t.Fatal(err)
		}
		if line := lines[number-1]; item.onlyInMake != strings.HasSuffix(line, "// first") {
			t.Errorf("%s: %t", line, item.onlyInMake)
		}
	}
}

func TestFindsVoteFieldByUsage(t *testing.T) {
	file := parseSourceText(t, `package raft

type Raft struct{ me, choice, leader int }
type Request struct{ Term, Me int }

func (rf *Raft) RequestVote(args *Request) { rf.leader = args.Me; rf.choice = args.Me }
func (rf *Raft) campaign()                 { rf.choice = rf.me }
`)
	if vote := hookAssignments([]*sourceFile{file}, "Raft").vote; vote != "Raft.choice" {
		t.Error(vote)
	}
}

// The kit calls GetState while a server holds its lock, so GetState must not wait for another
// goroutine.
func TestDetectsBlockingGetState(t *testing.T) {
	file := parseSourceText(t, `package raft

type Raft struct{ events chan func() }

func (rf *Raft) GetState() (int, bool) { return rf.ask() }
func (rf *Raft) ask() (int, bool)      { rf.log("?"); rf.events <- nil; return 0, false }
func (rf *Raft) log(text string)       { rf.events <- nil }
func (rf *Raft) Term() int             { rf.log("!"); return 1 }
`)
	functions := map[string]*ast.FuncDecl{}
	for _, function := range file.functions() {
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
		file := parseSourceText(t, `package raft

type Raft struct{}

func (rf *Raft) GetState() (int, bool) { `+locking+`; return 0, false }
func (rf *Raft) lock(name int) int     { return name }
func (rf *Raft) unlock(ticket int)     {}
`)
		file.copyGetState(file.functions()[0], nil)
		edited := parseSourceText(t, file.editedText())
		_, err := new(types.Config).Check("raft", edited.set, []*ast.File{edited.syntax}, nil)
		if err != nil {
			t.Errorf("%s: %v", locking, err)
		}
	}
}

// The kit calls a copy of GetState while the server holds its lock. The copy must not call the
// student's lock helpers, which would wrongly record the lock as released.
func TestDetectsLockHelpersByBody(t *testing.T) {
	file := parseSourceText(t, `package raft

func (rf *Raft) GetState() (int, bool) { rf.doLock(); defer rf.release(); return rf.termLocked() }
func (rf *Raft) doLock()               { rf.mu.Lock(); rf.isLocked = true }
func (rf *Raft) release()              { rf.isLocked = false; rf.mu.Unlock() }
func (rf *Raft) termLocked()           { rf.mu.Lock(); defer rf.mu.Unlock() }
func (rf *Raft) forgets()              { rf.mu.Lock() }
`)
	functions := map[string]*ast.FuncDecl{}
	for _, function := range file.functions() {
		functions[function.Name.Name] = function
	}
	locks := findLockFunctions(functions)
	if !locks["doLock"] || locks["release"] || locks.has("termLocked") || locks.has("forgets") {
		t.Error(locks)
	}
	file.copyGetState(functions["GetState"], locks)
	if !strings.Contains(file.footer, "_ = func() { rf.release() }") {
		t.Error(file.footer)
	}
}

// Many solutions record times for other purposes, such as measuring how long a lock is held.
func TestUnrelatedTimestampsAreNotHookedAsTimers(t *testing.T) {
	file := parseSourceText(t, `package raft

import "time"

type Raft struct{ heard, locked, saved time.Time; timer *time.Timer }

func (rf *Raft) GetState() { rf.lock() }
func (rf *Raft) lock()     { rf.locked = time.Now(); print(time.Since(rf.locked)) }
func (rf *Raft) run()      { <-rf.timer.C; print(time.Since(rf.heard)) }
func (rf *Raft) vote()     { rf.heard = time.Now(); rf.saved = time.Now(); rf.timer.Reset(1) }
`)
	hookAssignments([]*sourceFile{file}, "Raft")
	text := file.editedText()
	timers := map[string]bool{"heard": true, "timer": true, "locked": false, "saved": false}
	for field, isTimer := range timers {
		if strings.Contains(text, `raftkit.TimerRestarted(rf, "Raft.`+field) != isTimer {
			t.Errorf("%s: %s", field, text)
		}
	}
}
