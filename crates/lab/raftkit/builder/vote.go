package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

var (
	// Functions that handle votes.
	voting = regexp.MustCompile(`(?i)vot|ballot|elect|candidate`)
	// The sender of a request.
	sender = regexp.MustCompile(`(?i)candidate|^(me|my|from|who|id|sender|server|node|peer)(id)?$`)
)

// findVote names the field that keeps a vote. It gets the id of a candidate where votes are
// handled, and that of the server itself. The kit needs it if the name of the field does not tell.
func (h *assignmentHooks) findVote(syntax []*ast.File) string {
	var ofOthers []types.Object
	ofItself := map[types.Object]bool{}
	for _, file := range syntax {
		for _, function := range functionsOf(file) {
			ast.Inspect(function, func(node ast.Node) bool {
				set, ok := node.(*ast.AssignStmt)
				if !ok || set.Tok != token.ASSIGN || len(set.Lhs) != len(set.Rhs) {
					return true
				}
				for i, target := range set.Lhs {
					to, isField := target.(*ast.SelectorExpr)
					from, isPart := set.Rhs[i].(*ast.SelectorExpr)
					if !isField || !isPart || !sender.MatchString(from.Sel.Name) {
						continue
					}
					switch field := h.field(to.Sel); {
					case field == nil:
					case h.field(from.Sel) != nil:
						ofItself[field] = true
					case voting.MatchString(function.Name.Name):
						ofOthers = append(ofOthers, field)
					}
				}
				return true
			})
		}
	}
	for _, field := range ofOthers {
		if ofItself[field] {
			return h.owners[field] + "." + field.Name()
		}
	}
	return ""
}
