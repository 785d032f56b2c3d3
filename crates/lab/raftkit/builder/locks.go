package main

import (
	"fmt"
	"go/ast"
	"regexp"
	"sort"
	"strings"
)

// lockFunctions are the methods of a mutex, and the student's helpers that only lock or unlock. The
// value tells whether a function locks for writing.
type lockFunctions map[string]bool

var (
	// locks matches names that say nothing else.
	locks           = regexp.MustCompile("(?i)^(r?w?_?un)?r?w?_?lock$")
	locksForWriting = regexp.MustCompile("(?i)^w?_?lock$")
	// mayLock matches names such as doLock. The body decides.
	mayLock = regexp.MustCompile("(?i)lock|acquire|release")
)

// helperStatementsMax is how long a helper is at most. Some log, or note who has the lock.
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

// onlyLockIn gives the method with which a short function always locks or unlocks. It gives "" if
// the function does both, or neither.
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

// has also knows helpers in other packages, if their names say it.
func (l lockFunctions) has(name string) bool {
	_, isKnown := l[name]
	return isKnown || locks.MatchString(name)
}

// table is a file of the package raftkit.
func (l lockFunctions) table() string {
	var names []string
	for name := range l {
		names = append(names, name)
	}
	sort.Strings(names)
	text := " " + strings.Join(names, " ") + " "
	return fmt.Sprintf("package raftkit\n\nfunc init() { LockFunctions = %q }\n", text)
}

// hookLocks tells the line of each statement that locks. A helper's caller says more than the
// helper.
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

// calledMethod gives the name of the method that a statement calls, or "".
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
