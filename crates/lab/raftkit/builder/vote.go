package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

var (
	// Names of functions that handle votes.
	voting = regexp.MustCompile(`(?i)vot|ballot|elect|candidate`)
	// Names of fields that identify the sender of a request.
	sender = regexp.MustCompile(`(?i)candidate|^(me|my|from|who|id|sender|server|node|peer)(id)?$`)
)

// findVote returns the field that stores the vote, for solutions where its name is not recognized.
// It is the field that is assigned both a candidate's ID, in a vote handler, and the server's own
// ID.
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
