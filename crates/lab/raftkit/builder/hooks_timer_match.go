package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// A clue is a statement that is a bug only at certain moments: it updates a follower's match index
// or resets a timer. The kit decides at run time whether it matters.

var (
	matchName = regexp.MustCompile("(?i)match|replicated|acked")
	// Assigning one of these resets a timer.
	timeSources = []string{"time.Now()", "time.NewTimer(", "time.After("}
)

// hookMatchOrTimer inserts a call after statement if it is a clue.
func (h *assignmentHooks) hookMatchOrTimer(f *sourceFile, statement ast.Stmt) {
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
			if h.isMatchIndex(target) {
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

// isMatchIndex reports whether an expression is an element of the server's matchIndex.
func (h *assignmentHooks) isMatchIndex(target ast.Expr) bool {
	element, ok := target.(*ast.IndexExpr)
	if !ok {
		return false
	}
	all, ok := element.X.(*ast.SelectorExpr)
	return ok && matchName.MatchString(all.Sel.Name) && h.field(all.Sel) != nil
}

// hookTimer instruments the reset of a timer or time field that the code waits on.
func (h *assignmentHooks) hookTimer(f *sourceFile, statement ast.Stmt, timer ast.Expr) {
	field, ok := timer.(*ast.SelectorExpr)
	if !ok || !h.isAwaited[h.field(field.Sel)] || h.isRead[h.field(field.Sel)] {
		return // GetState may also reach helpers that measure how long a lock is held
	}
	found := &assignment{to: "nil"}
	h.addTarget(timer, found)
	if len(found.fields) > 0 && found.to != "nil" {
		f.insert(statement.End(), fmt.Sprintf("; raftkit.TimerRestarted(%s, %q)", found.to,
			found.fields[0]))
	}
}

// timeComparisonName matches the functions of package time that compare two times.
var timeComparisonName = regexp.MustCompile("^(Since|Until|Sub|After|Before|Compare)$")

// findAwaited returns the server fields that are used in a comparison or a channel receive. Other
// time fields merely record when something happened.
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
				if method, ok := node.Fun.(*ast.SelectorExpr); ok &&
					timeComparisonName.MatchString(method.Sel.Name) {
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
