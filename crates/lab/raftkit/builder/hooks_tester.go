package main

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Since 2026, the tester runs each server in its own process and communicates with it over sockets.
// The kit uses goroutines and pipes instead. Functions are matched by name, so a new edition of the
// lab may require changes here.

// hookTester instruments a file of the tester or its socket package.
func hookTester(f *sourceFile) {
	hookPersister(f)
	for _, spec := range f.syntax.Imports {
		switch path, _ := strconv.Unquote(spec.Path.Value); path {
		case "net":
			f.replace(spec.Path, `"raftkit/net"`)
		case "os/exec", "os/signal":
			f.replace(spec.Path, strconv.Quote("raftkit/"+strings.TrimPrefix(path, "os/")))
		}
	}
	for _, function := range f.functions() {
		switch function.Name.Name {
		case "runDaemon":
			f.hookRunDaemon(function)
		case "InitDaemon":
			f.hookInitDaemon(function)
		}
	}
}

// hookRunDaemon instruments the tester's runDaemon to save its network in a global variable and to
// use a fixed working directory.
func (f *sourceFile) hookRunDaemon(function *ast.FuncDecl) {
	f.insert(function.Body.Lbrace+1, " raftkitNet = "+paramName(function, 0)+"; ")
	f.footer += "\nvar raftkitNet *labrpc.Network\n\n" +
		"func raftkitWorkingDir() (string, error) { return \"/src\", nil }\n"
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && f.source(call) == "os.Getwd()" {
			f.replace(call, "raftkitWorkingDir()")
		}
		return true
	})
}

// hookInitDaemon makes a server use its own arguments instead of os.Args, and connects it directly
// to the tester's network.
func (f *sourceFile) hookInitDaemon(function *ast.FuncDecl) {
	arguments := paramName(function, 0)
	ast.Inspect(function.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if f.source(node) == "os.Args" {
				f.replace(node, "append([]string{\"\"}, "+arguments+"...)")
			}
		case *ast.ExprStmt:
			const forward = ".SetCall(ds.forward)"
			switch text := f.source(node); {
			case text == "flag.Parse()":
				f.replace(node, "flag.CommandLine.Parse(append([]string{\"--max-raft-state=-1\"}, "+
					arguments+"...))")
			case strings.HasSuffix(text, forward):
				f.replace(node, strings.TrimSuffix(text, forward)+" = raftkitNet.LookupEnd(e)")
			}
		}
		return true
	})
}

// hookServerProgram registers the entry point of each server program. The programs are in a
// directory named main.
func (h *hooks) hookServerProgram(f *sourceFile) {
	for _, function := range f.functions() {
		if function.Recv != nil || !strings.Contains(f.source(function.Type), "tester.TesterClnt") {
			continue
		}
		name := function.Name.Name
		call := fmt.Sprintf("InitDaemon(os.Args[1:], %s.%s)", f.syntax.Name.Name, name)
		for _, program := range findMainPrograms(h.dir) {
			if text, _ := os.ReadFile(program); !strings.Contains(string(text), call) {
				continue
			}
			f.footer += fmt.Sprintf(`
func init() {
	raftkit.Programs[%q] = func(args []string) { tester.InitDaemon(args, %s) }
}
`, strings.TrimSuffix(filepath.Base(program), ".go"), name)
		}
	}
}

// findMainPrograms lists the Go files in every directory named main in dir or one of its ancestors.
func findMainPrograms(dir string) []string {
	var all []string
	for _, parent := range ancestors(dir) {
		all = append(all, goFilesIn(filepath.Join(parent, "main"))...)
	}
	return all
}
