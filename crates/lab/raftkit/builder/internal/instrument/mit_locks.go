package instrument

import (
	"fmt"
	"go/ast"
	"regexp"
	"sort"
	"strings"

	"raftkit/builder/internal/source"
)

// lockFunctions holds the mutex methods and the student's helpers that only lock or unlock. The
// value is true if the function acquires a write lock.
type lockFunctions map[string]bool

var (
	// lockFuncName matches names that can only mean locking or unlocking.
	lockFuncName      = regexp.MustCompile("(?i)^(r?w?_?un)?r?w?_?lock$")
	writeLockFuncName = regexp.MustCompile("(?i)^w?_?lock$")
	// possibleLockFuncName matches names such as doLock, whose body must be inspected.
	possibleLockFuncName = regexp.MustCompile("(?i)lock|acquire|release")
)

// maxHelperStatements is the maximum number of statements in a lock helper. Some helpers also log
// or record the lock's owner.
const maxHelperStatements = 8

func findLockFunctions(all map[string]*ast.FuncDecl) lockFunctions {
	found := lockFunctions{"Lock": true, "Unlock": false, "RLock": false, "RUnlock": false}
	for name, function := range all {
		if lockFuncName.MatchString(name) {
			found[name] = writeLockFuncName.MatchString(name)
		} else if method := soleLockCall(function.Body); method != "" &&
			possibleLockFuncName.MatchString(name) {
			found[name] = writeLockFuncName.MatchString(method)
		}
	}
	return found
}

// soleLockCall returns the lock or unlock method that a short function calls unconditionally. It
// returns "" unless there is exactly one such call.
func soleLockCall(body *ast.BlockStmt) (method string) {
	count := 0
	ast.Inspect(body, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && lockFuncName.MatchString(source.MethodName(call)) {
			count++
		}
		return true
	})
	for _, statement := range body.List {
		if name := source.CalledMethod(statement); lockFuncName.MatchString(name) {
			method = name
		}
	}
	if count != 1 || len(body.List) > maxHelperStatements {
		return ""
	}
	return method
}

// has reports whether name is a lock function. Helpers in other packages are recognized by name.
func (l lockFunctions) has(name string) bool {
	_, isKnown := l[name]
	return isKnown || lockFuncName.MatchString(name)
}

// generateSource generates a source file for package raftkit that lists the lock functions.
func (l lockFunctions) generateSource() string {
	var names []string
	for name := range l {
		names = append(names, name)
	}
	sort.Strings(names)
	text := " " + strings.Join(names, " ") + " "
	return fmt.Sprintf(lockListSource, text)
}

const lockListSource = `package raftkit

import "raftkit/internal/callstack"

func init() { callstack.LockFunctions = %q }
`

// hookLocks inserts a call that records the source location after each statement that locks a
// mutex. The bodies of lock helpers are skipped, because their call sites are more informative.
func (h *hooks) hookLocks(f *source.File, locks lockFunctions) {
	for _, function := range f.Functions() {
		if f.IsTest() || locks.has(function.Name.Name) {
			continue
		}
		source.ForEachStatement(function.Body, func(statement ast.Stmt) {
			if locks[source.CalledMethod(statement)] {
				line := fmt.Sprintf("%s:%d", h.DisplayName(f.Path), f.Line(statement.Pos()))
				call := fmt.Sprintf("; raftkitMIT.LockedAt(%q, %q)", line, function.Name.Name)
				f.Insert(statement.End(), call)
			}
		})
	}
}
