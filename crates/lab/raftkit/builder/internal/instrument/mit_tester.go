package instrument

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// Since 2026, the tester runs each server in its own process and communicates with it over sockets.
// The kit uses goroutines and pipes instead. Functions are matched by name, so a new edition of the
// lab may require changes here.

// hookTester instruments a file of the tester or its socket package.
func hookTester(f *source.File) {
	hookPersister(f)
	for _, spec := range f.Syntax.Imports {
		switch path, _ := strconv.Unquote(spec.Path.Value); path {
		case "net":
			f.Replace(spec.Path, `"raftkit/net"`)
		case "os/exec", "os/signal":
			f.Replace(spec.Path, strconv.Quote("raftkit/"+strings.TrimPrefix(path, "os/")))
		}
	}
	for _, function := range f.Functions() {
		switch function.Name.Name {
		case "runDaemon":
			hookRunDaemon(f, function)
		case "InitDaemon":
			hookInitDaemon(f, function)
		}
	}
}

// hookRunDaemon instruments the tester's runDaemon to save its network in a global variable and to
// use a fixed working directory.
func hookRunDaemon(f *source.File, function *ast.FuncDecl) {
	f.Insert(function.Body.Lbrace+1, " raftkitNet = "+source.ParamName(function, 0)+"; ")
	f.Footer += "\nvar raftkitNet *labrpc.Network\n\n" +
		"func raftkitWorkingDir() (string, error) { return \"/src\", nil }\n"
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && f.TextOf(call) == "os.Getwd()" {
			f.Replace(call, "raftkitWorkingDir()")
		}
		return true
	})
}

// hookInitDaemon makes a server use its own arguments instead of os.Args, and connects it directly
// to the tester's network.
func hookInitDaemon(f *source.File, function *ast.FuncDecl) {
	arguments := source.ParamName(function, 0)
	ast.Inspect(function.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if f.TextOf(node) == "os.Args" {
				f.Replace(node, "append([]string{\"\"}, "+arguments+"...)")
			}
		case *ast.ExprStmt:
			const forward = ".SetCall(ds.forward)"
			switch text := f.TextOf(node); {
			case text == "flag.Parse()":
				f.Replace(node, "flag.CommandLine.Parse(append([]string{\"--max-raft-state=-1\"}, "+
					arguments+"...))")
			case strings.HasSuffix(text, forward):
				f.Replace(node, strings.TrimSuffix(text, forward)+" = raftkitNet.LookupEnd(e)")
			}
		}
		return true
	})
}

// hookServerProgram registers the entry point of each server program. The programs are in a
// directory named main.
func (h *hooks) hookServerProgram(f *source.File) {
	for _, function := range f.Functions() {
		if function.Recv != nil || !strings.Contains(f.TextOf(function.Type), "tester.TesterClnt") {
			continue
		}
		name := function.Name.Name
		call := fmt.Sprintf("InitDaemon(os.Args[1:], %s.%s)", f.Syntax.Name.Name, name)
		for _, program := range findMainPrograms(h.Dir) {
			if text, _ := os.ReadFile(program); !strings.Contains(string(text), call) {
				continue
			}
			f.Footer += fmt.Sprintf(`
func init() {
	raftkitMIT.Programs[%q] = func(args []string) { tester.InitDaemon(args, %s) }
}
`, strings.TrimSuffix(filepath.Base(program), ".go"), name)
		}
	}
}

// findMainPrograms lists the Go files in every directory named main in dir or one of its ancestors.
func findMainPrograms(dir string) []string {
	var all []string
	for _, parent := range project.Ancestors(dir) {
		all = append(all, project.GoFilesIn(filepath.Join(parent, "main"))...)
	}
	return all
}
