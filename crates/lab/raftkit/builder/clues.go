package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// A clue is a statement that shows a mistake at certain moments: it writes down which entries a
// follower has, or restarts a timer. The kit knows when it matters.

var (
	matchName = regexp.MustCompile("(?i)match|replicated|acked")
	// Where one of these is assigned, a timer restarts.
	timeSources = []string{"time.Now()", "time.NewTimer(", "time.After("}
)

// hookClue puts a call after a statement that is a clue.
func (h *assignmentHooks) hookClue(f *sourceFile, statement ast.Stmt) {
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		if statement.Tok == token.DEFINE {
			return
		}
		for i, target := range statement.Lhs {
			value := statement.Rhs[0]
			if i < len(statement.Rhs) {
				value = statement.Rhs[i]
			}
			if h.isMatch(target) {
				f.insert(statement.End(), "; raftkit.MatchSet()")
				return
			}
			for _, source := range timeSources {
				if strings.Contains(f.source(value), source) {
					h.hookTimer(f, statement, target)
					return
				}
			}
		}
	case *ast.ExprStmt:
		if call, ok := statement.X.(*ast.CallExpr); ok {
			method, ok := call.Fun.(*ast.SelectorExpr)
			if ok && method.Sel.Name == "Reset" {
				h.hookTimer(f, statement, method.X)
			}
		}
	}
}

// isMatch tells whether an expression is an element of a server's matchIndex.
func (h *assignmentHooks) isMatch(target ast.Expr) bool {
	element, ok := target.(*ast.IndexExpr)
	if !ok {
		return false
	}
	all, ok := element.X.(*ast.SelectorExpr)
	return ok && matchName.MatchString(all.Sel.Name) && h.field(all.Sel) != nil
}

// hookTimer shows when a field restarts that holds a timer or a time, and for which somebody waits.
func (h *assignmentHooks) hookTimer(f *sourceFile, statement ast.Stmt, timer ast.Expr) {
	field, ok := timer.(*ast.SelectorExpr)
	if !ok || !h.isAwaited[h.field(field.Sel)] || h.isRead[h.field(field.Sel)] {
		return // GetState also reaches helpers that note how long a lock is held
	}
	found := &assignment{to: "nil"}
	h.addTarget(timer, found)
	if len(found.fields) > 0 && found.to != "nil" {
		f.insert(statement.End(), fmt.Sprintf("; raftkit.TimerRestarted(%s, %q)", found.to,
			found.fields[0]))
	}
}

// compares matches the functions of the package time that compare two times.
var compares = regexp.MustCompile("^(Since|Until|Sub|After|Before|Compare)$")

// findAwaited finds the fields of a server that somebody compares with a time, and the timers for
// which somebody waits. Others only tell when something happened.
func (h *assignmentHooks) findAwaited(syntax []*ast.File) map[types.Object]bool {
	found := map[types.Object]bool{}
	addFields := func(in ast.Node) {
		ast.Inspect(in, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && h.field(name) != nil {
				found[h.field(name)] = true
			}
			return true
		})
	}
	for _, file := range syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.CallExpr:
				if method, ok := node.Fun.(*ast.SelectorExpr); ok && compares.MatchString(method.Sel.Name) {
					addFields(node)
				}
			case *ast.BinaryExpr:
				switch node.Op {
				case token.LSS, token.GTR, token.LEQ, token.GEQ:
					addFields(node)
				}
			case *ast.UnaryExpr:
				if node.Op == token.ARROW {
					addFields(node)
				}
			}
			return true
		})
	}
	return found
}
