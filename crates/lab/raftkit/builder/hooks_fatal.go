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
		if call == nil {
			return
		}
		// In a test file, os.Exit is how TestMain runs the tests.
		isExit := f.source(call.Fun) == "os.Exit" && !f.isTest()
		if isExit || strings.HasPrefix(methodName(call), "Fatal") {
			f.insert(statement.Pos(), "raftkit.BeforeFatal(); ")
		}
	})
}
