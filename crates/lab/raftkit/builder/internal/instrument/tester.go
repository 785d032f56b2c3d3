package instrument

import (
	"go/ast"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// InteractiveTestFile is the overlay file name of the interactive test.
const InteractiveTestFile = "raftkit_interactive_test.go"

// hookTesterSleeps inserts a call after each time.Sleep in the tester, which blocks the tester once
// the user has taken control of the cluster. Tester files are recognized by their import of package
// testing, which students' files lack.
func hookTesterSleeps(f *source.File, call string) {
	if !project.FileImports(f.Syntax, "testing") {
		return
	}
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		if statement, ok := node.(*ast.ExprStmt); ok &&
			strings.HasPrefix(f.TextOf(statement), "time.Sleep(") {
			f.Insert(statement.End(), "; "+call)
		}
		return true
	})
}
