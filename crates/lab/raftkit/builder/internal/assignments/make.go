package assignments

import (
	"go/ast"
	"go/token"

	"raftkit/builder/internal/source"
)

// A span is a half-open range of source positions.
type span struct{ from, to token.Pos }

func (s span) contains(at token.Pos) bool { return s.from <= at && at < s.to }

// makeOnlyCode identifies the code that runs only before Make returns, including functions that
// only Make calls.
type makeOnlyCode struct {
	functions []span
	deferred  []span             // go statements and function literals
	isCall    map[token.Pos]bool // the uses of a function that are calls; others may call it later
}

func findMakeOnlyCode(syntax []*ast.File) *makeOnlyCode {
	only := &makeOnlyCode{isCall: map[token.Pos]bool{}}
	uses := map[string][]token.Pos{}
	for _, file := range syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.GoStmt, *ast.FuncLit:
				only.deferred = append(only.deferred, span{node.Pos(), node.End()})
			case *ast.CallExpr:
				only.isCall[node.Fun.Pos()] = true
				only.isCall[source.LastName(node.Fun).Pos()] = true
			case *ast.Ident:
				uses[node.Name] = append(uses[node.Name], node.Pos())
			}
			return true
		})
	}
	isAdded := map[*ast.FuncDecl]bool{}
	for hasMore := true; hasMore; {
		hasMore = false
		for _, function := range source.FunctionsOf(syntax...) {
			isMake := function.Recv == nil && function.Name.Name == "Make"
			if !isAdded[function] && (isMake ||
				only.isOnlyCalledFromMake(function, uses[function.Name.Name])) {
				only.functions = append(only.functions, span{function.Pos(), function.End()})
				isAdded[function] = true
				hasMore = true
			}
		}
	}
	return only
}

// isOnlyCalledFromMake reports whether function is used, and every use is a call from code that
// runs only in Make.
func (o *makeOnlyCode) isOnlyCalledFromMake(function *ast.FuncDecl, uses []token.Pos) bool {
	count := 0
	for _, at := range uses {
		if at == function.Name.Pos() {
			continue
		}
		count++
		if !o.isCall[at] || !o.contains(at) {
			return false
		}
	}
	return count > 0
}

func (o *makeOnlyCode) contains(at token.Pos) bool {
	for _, later := range o.deferred {
		if later.contains(at) {
			return false
		}
	}
	for _, function := range o.functions {
		if function.contains(at) {
			return true
		}
	}
	return false
}
