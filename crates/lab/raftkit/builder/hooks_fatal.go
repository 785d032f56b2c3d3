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
	forEachStatement(f.syntax, func(statement ast.Stmt) {
		call := callIn(statement)
		// In a test file, os.Exit is how TestMain runs the tests.
		if call != nil && (strings.HasPrefix(methodName(call), "Fatal") ||
			f.source(call.Fun) == "os.Exit" && !f.isTest()) {
			f.insert(statement.Pos(), "raftkit.BeforeFatal(); ")
		}
	})
}
