package main

import (
	"go/ast"
	"strings"
)

// hookFatalCalls traces the call stack before each statement that ends the program or the test.
func hookFatalCalls(f *sourceFile) {
	if f.syntax.Name.Name == "log" {
		return // TinyKV's logger, whose callers are hooked
	}
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		for _, statement := range statementsOf(node) {
			if f.isFatalCall(statement) {
				f.insert(statement.Pos(), "raftkit.BeforeFatal(); ")
			}
		}
		return true
	})
}

func (f *sourceFile) isFatalCall(statement ast.Stmt) bool {
	expression, ok := statement.(*ast.ExprStmt)
	if !ok {
		return false
	}
	call, ok := expression.X.(*ast.CallExpr)
	// In a test file, os.Exit is how TestMain runs the tests.
	return ok && (strings.HasPrefix(methodName(call), "Fatal") ||
		f.source(call.Fun) == "os.Exit" && !f.isTest())
}
