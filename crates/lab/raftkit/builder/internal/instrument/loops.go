package instrument

import (
	"go/ast"

	"raftkit/builder/internal/source"
)

// hookLoopsAndGoroutines counts the iterations of loops that may busy-wait, and lets the kit delay
// the start of goroutines.
func hookLoopsAndGoroutines(f *source.File) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.ForStmt:
			if node.Post == nil {
				f.Insert(node.Body.Lbrace+1, " raftkit.OnLoopIteration(); ")
			}
			if !f.IsTest() && hasChannelReceive(node.Body) {
				f.Insert(node.Body.Lbrace+1, " raftkitMIT.OnEventLoopIteration(); ")
			}
		case *ast.GoStmt:
			if function, ok := node.Call.Fun.(*ast.FuncLit); ok {
				f.Insert(function.Body.Lbrace+1, " raftkit.GoroutineStarted(); ")
			}
		}
		return true
	})
}

// hasChannelReceive reports whether a loop body directly receives from a channel.
func hasChannelReceive(body *ast.BlockStmt) bool {
	for _, statement := range body.List {
		if from, _ := source.ReceiveOperands(statement); from != nil {
			return true
		}
		if _, ok := statement.(*ast.SelectStmt); ok {
			return true
		}
	}
	return false
}
