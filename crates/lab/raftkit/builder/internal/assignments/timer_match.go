package assignments

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
)

// Updating a follower's match index or resetting a timer is a bug only in certain situations, such
// as after a stale reply. The builder instruments all such statements, and the kit decides at run
// time which ones to trace.

var (
	matchName = regexp.MustCompile("(?i)match|replicated|acked")
	// timeSources lists the expressions that count as a timer reset when assigned to a field.
	timeSources = []string{"time.Now()", "time.NewTimer(", "time.After("}
)

// hookMatchIndexOrTimer inserts a hook call after a statement that updates a match index or resets
// a timer.
func (h *assignmentHooks) hookMatchIndexOrTimer(f *source.File, statement ast.Stmt) {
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
				f.Insert(statement.End(), "; raftkitMIT.MatchSet()")
				return
			}
			for _, timeSource := range timeSources {
				if strings.Contains(f.TextOf(value), timeSource) {
					h.hookTimer(f, statement, target)
					return
				}
			}
		}
	case *ast.ExprStmt:
		if source.CalledMethod(statement) == "Reset" {
			h.hookTimer(f, statement, source.CallIn(statement).Fun.(*ast.SelectorExpr).X)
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
	return ok && matchName.MatchString(all.Sel.Name) && h.serverField(all.Sel) != nil
}

// hookTimer instruments the reset of a timer or time field that the code waits on.
func (h *assignmentHooks) hookTimer(f *source.File, statement ast.Stmt, timer ast.Expr) {
	field, ok := timer.(*ast.SelectorExpr)
	if !ok || !h.isAwaited[h.serverField(field.Sel)] || h.isRead[h.serverField(field.Sel)] {
		return // GetState may also reach helpers that measure how long a lock is held
	}
	found := &assignment{to: "nil"}
	h.addAssignmentTarget(timer, found)
	if len(found.fields) > 0 && found.to != "nil" {
		f.Insert(statement.End(), fmt.Sprintf("; raftkitMIT.TimerRestarted(%s, %q)", found.to,
			found.fields[0]))
	}
}

// timeComparisonName matches the functions of package time that compare two times.
var timeComparisonName = regexp.MustCompile("^(Since|Until|Sub|After|Before|Compare)$")

// findAwaitedFields returns the server fields that are used in a comparison or a channel receive.
// Other time fields merely record when something happened.
func (h *assignmentHooks) findAwaitedFields(syntax []*ast.File) map[types.Object]bool {
	found := map[types.Object]bool{}
	addFields := func(in ast.Node) {
		ast.Inspect(in, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && h.serverField(name) != nil {
				found[h.serverField(name)] = true
			}
			return true
		})
	}
	for _, file := range syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.CallExpr:
				if timeComparisonName.MatchString(source.MethodName(node)) {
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
