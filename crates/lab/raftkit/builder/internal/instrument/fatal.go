package instrument

import (
	"go/ast"
	"strings"

	"raftkit/builder/internal/source"
)

// hookFatalCalls traces the call stack before each statement that ends the program or the test.
func hookFatalCalls(f *source.File) {
	if f.Syntax.Name.Name == "log" {
		return // TinyKV's logger, whose callers are hooked
	}
	source.ForEachStatement(f.Syntax, func(statement ast.Stmt) {
		call := source.CallIn(statement)
		if call == nil {
			return
		}
		// In a test file, os.Exit is how main.TestMain runs the tests.
		isExit := f.TextOf(call.Fun) == "os.Exit" && !f.IsTest()
		if isExit || strings.HasPrefix(source.MethodName(call), "Fatal") {
			f.Insert(statement.Pos(), "raftkit.BeforeFatal(); ")
		}
	})
}
