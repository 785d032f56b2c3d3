package assignments

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"

	"raftkit/builder/internal/source"
)

var (
	// voteFuncName matches the names of functions that handle votes.
	voteFuncName = regexp.MustCompile(`(?i)vot|ballot|elect|candidate`)
	// senderFieldName matches the names of fields that identify the sender of a request.
	senderFieldName = regexp.MustCompile(
		`(?i)candidate|^(me|my|from|who|id|sender|server|node|peer)(id)?$`)
)

// findVoteField returns the field that stores the vote, for solutions that give it an
// unconventional name. A field qualifies if a vote handler assigns the candidate's ID to it, and
// the server also assigns its own ID to it.
func (h *assignmentHooks) findVoteField(syntax []*ast.File) string {
	var candidateFields []types.Object
	selfFields := map[types.Object]bool{}
	for _, function := range source.FunctionsOf(syntax...) {
		ast.Inspect(function, func(node ast.Node) bool {
			set, ok := node.(*ast.AssignStmt)
			if !ok || set.Tok != token.ASSIGN || len(set.Lhs) != len(set.Rhs) {
				return true
			}
			for i, target := range set.Lhs {
				to, isField := target.(*ast.SelectorExpr)
				from, isPart := set.Rhs[i].(*ast.SelectorExpr)
				if !isField || !isPart || !senderFieldName.MatchString(from.Sel.Name) {
					continue
				}
				switch field := h.serverField(to.Sel); {
				case field == nil:
				case h.serverField(from.Sel) != nil:
					selfFields[field] = true
				case voteFuncName.MatchString(function.Name.Name):
					candidateFields = append(candidateFields, field)
				}
			}
			return true
		})
	}
	for _, field := range candidateFields {
		if selfFields[field] {
			return h.owners[field] + "." + field.Name()
		}
	}
	return ""
}
