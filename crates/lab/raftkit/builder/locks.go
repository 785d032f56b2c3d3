package main

import (
	"fmt"
	"go/ast"
	"regexp"
	"sort"
	"strings"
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
		if call, ok := node.(*ast.CallExpr); ok && lockFuncName.MatchString(methodName(call)) {
			count++
		}
		return true
	})
	for _, statement := range body.List {
		if name := calledMethod(statement); lockFuncName.MatchString(name) {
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
	return fmt.Sprintf("package raftkit\n\nfunc init() { LockFunctions = %q }\n", text)
}

// hookLocks inserts a call that records the source location after each statement that locks a
// mutex. The bodies of lock helpers are skipped, because their call sites are more informative.
func (h *hooks) hookLocks(f *sourceFile, locks lockFunctions) {
	for _, function := range f.functions() {
		if f.isTest() || locks.has(function.Name.Name) {
			continue
		}
		forEachStatement(function.Body, func(statement ast.Stmt) {
			if locks[calledMethod(statement)] {
				line := fmt.Sprintf("%s:%d", h.displayName(f.path), f.line(statement.Pos()))
				call := fmt.Sprintf("; raftkit.LockedAt(%q, %q)", line, function.Name.Name)
				f.insert(statement.End(), call)
			}
		})
	}
}

// calledMethod returns the name of the method that a statement calls, or "".
func calledMethod(statement ast.Stmt) string {
	if call := callIn(statement); call != nil {
		return methodName(call)
	}
	return ""
}

func methodName(call *ast.CallExpr) string {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		return method.Sel.Name
	}
	return ""
}
