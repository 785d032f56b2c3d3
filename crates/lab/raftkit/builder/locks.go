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
	// locks matches names that can only mean locking or unlocking.
	locks           = regexp.MustCompile("(?i)^(r?w?_?un)?r?w?_?lock$")
	locksForWriting = regexp.MustCompile("(?i)^w?_?lock$")
	// mayLock matches names such as doLock, whose body must be inspected.
	mayLock = regexp.MustCompile("(?i)lock|acquire|release")
)

// helperStatementsMax is the maximum number of statements in a lock helper. Some helpers also log
// or record the lock's owner.
const helperStatementsMax = 8

func findLockFunctions(all map[string]*ast.FuncDecl) lockFunctions {
	found := lockFunctions{"Lock": true, "Unlock": false, "RLock": false, "RUnlock": false}
	for name, function := range all {
		if locks.MatchString(name) {
			found[name] = locksForWriting.MatchString(name)
		} else if method := onlyLockIn(function.Body); method != "" && mayLock.MatchString(name) {
			found[name] = locksForWriting.MatchString(method)
		}
	}
	return found
}

// onlyLockIn returns the lock or unlock method that a short function calls unconditionally. It
// returns "" unless there is exactly one such call.
func onlyLockIn(body *ast.BlockStmt) (method string) {
	count := 0
	ast.Inspect(body, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && locks.MatchString(methodOf(call)) {
			count++
		}
		return true
	})
	for _, statement := range body.List {
		if name := calledMethod(statement); locks.MatchString(name) {
			method = name
		}
	}
	if count != 1 || len(body.List) > helperStatementsMax {
		return ""
	}
	return method
}

// has reports whether name is a lock function. Helpers in other packages are recognized by name.
func (l lockFunctions) has(name string) bool {
	_, isKnown := l[name]
	return isKnown || locks.MatchString(name)
}

// table generates a source file for package raftkit that lists the lock functions.
func (l lockFunctions) table() string {
	var names []string
	for name := range l {
		names = append(names, name)
	}
	sort.Strings(names)
	text := " " + strings.Join(names, " ") + " "
	return fmt.Sprintf("package raftkit\n\nfunc init() { LockFunctions = %q }\n", text)
}

// hookLocks records the location of each locking statement. Helpers are skipped, because their call
// sites are more informative.
func (h *hooks) hookLocks(f *sourceFile) {
	for _, function := range f.functions() {
		if f.isTest() || h.lockFunctions.has(function.Name.Name) {
			continue
		}
		ast.Inspect(function.Body, func(node ast.Node) bool {
			for _, statement := range statementsOf(node) {
				if h.lockFunctions[calledMethod(statement)] {
					line := fmt.Sprintf("%s:%d", h.shownName(f.path), f.line(statement.Pos()))
					call := fmt.Sprintf("; raftkit.LockedAt(%q, %q)", line, function.Name.Name)
					f.insert(statement.End(), call)
				}
			}
			return true
		})
	}
}

// calledMethod returns the name of the method that a statement calls, or "".
func calledMethod(statement ast.Stmt) string {
	if expression, ok := statement.(*ast.ExprStmt); ok {
		if call, ok := expression.X.(*ast.CallExpr); ok {
			return methodOf(call)
		}
	}
	return ""
}

func methodOf(call *ast.CallExpr) string {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		return method.Sel.Name
	}
	return ""
}
