package instrument

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// Since 2026, the tester runs each server in its own process and communicates with it over sockets.
// The kit uses goroutines and pipes instead. Functions are matched by name, so a new edition of the
// lab may require changes here. Until then, checkTester rejects it.

// hookTester instruments a file of the tester or one of its subpackages.
func (h *hooks) hookTester(f *source.File) {
	h.hasTesterPackage = true
	h.hookPersister(f)
	for _, spec := range f.Syntax.Imports {
		switch path, _ := strconv.Unquote(spec.Path.Value); path {
		case "net":
			h.found[featureSockets] = true
			f.Replace(spec.Path, `"raftkit/net"`)
		case "os/exec":
			h.startsProcesses = true
			f.Replace(spec.Path, `"raftkit/exec"`)
		case "os/signal":
			f.Replace(spec.Path, `"raftkit/signal"`)
		}
	}
	for _, function := range f.Functions() {
		switch function.Name.Name {
		case "runDaemon":
			h.hookRunDaemon(f, function)
		case "InitDaemon":
			h.hookInitDaemon(f, function)
		case "MakeGroup":
			h.hookMakeGroup(f, function)
		case "ServerName":
			h.found[featureServerNames] = strings.Contains(f.TextOf(function.Body), `"server-`)
		}
	}
}

// hookRunDaemon instruments the tester's runDaemon to save its network in a global variable and to
// use a fixed working directory.
func (h *hooks) hookRunDaemon(f *source.File, function *ast.FuncDecl) {
	if types := f.Signature(function).Types; len(types) == 0 || types[0] != "*labrpc.Network" {
		return
	}
	h.found[featureRunDaemon] = true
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
func (h *hooks) hookInitDaemon(f *source.File, function *ast.FuncDecl) {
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
				h.found[featureFlags] = true
				f.Replace(node, "flag.CommandLine.Parse(append([]string{\"--max-raft-state=-1\"}, "+
					arguments+"...))")
			case strings.HasSuffix(text, forward):
				h.found[featureSetCall] = true
				f.Replace(node, strings.TrimSuffix(text, forward)+" = raftkitNet.LookupEnd(e)")
			}
		}
		return true
	})
}

// programInit registers the entry point of a server program.
const programInit = `
func init() {
	raftkitMIT.Programs[%q] = func(args []string) { %s.InitDaemon(args, %s) }
}
`

// hookServerProgram registers the server programs whose entry point is in this file, and records
// the programs that the file starts.
func (h *hooks) hookServerProgram(f *source.File) {
	if filepath.Dir(f.Path) == h.Dir {
		h.recordStartedPrograms(f)
	}
	for _, function := range f.Functions() {
		types := f.Signature(function).Types
		if function.Recv != nil || len(types) == 0 || !strings.HasSuffix(types[0], ".TesterClnt") {
			continue
		}
		tester := strings.TrimSuffix(strings.TrimPrefix(types[0], "*"), ".TesterClnt")
		for _, program := range findMainPrograms(f.Path, function.Name.Name) {
			h.found[programFeature(program)] = true
			f.Footer += fmt.Sprintf(programInit, program, tester, function.Name.Name)
		}
	}
}

// recordStartedPrograms records the program names that a file passes to the tester.
func (h *hooks) recordStartedPrograms(f *source.File) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		if !ok || source.MethodName(call) != "MakeConfig" && source.MethodName(call) != "MakeGroupStart" {
			return true
		}
		for _, argument := range call.Args {
			if name, err := strconv.Unquote(f.TextOf(argument)); err == nil {
				h.programs = append(h.programs, programFeature(name))
			}
		}
		return true
	})
}

// findMainPrograms returns the names of the programs that pass a function of the file at path to
// InitDaemon. Each program is one file in a directory named main, next to the labs.
func findMainPrograms(path, function string) (names []string) {
	dir := filepath.Dir(path)
	for _, parent := range project.Ancestors(dir) {
		for _, program := range project.GoFilesIn(filepath.Join(parent, "main")) {
			file, err := parser.ParseFile(token.NewFileSet(), program, nil, 0)
			if err == nil && importsDir(file, dir) && startsDaemon(file, function) {
				names = append(names, strings.TrimSuffix(filepath.Base(program), ".go"))
			}
		}
	}
	return names
}

func importsDir(file *ast.File, dir string) bool {
	for _, spec := range file.Imports {
		if strings.HasSuffix(spec.Path.Value, "/"+filepath.Base(dir)+`"`) {
			return true
		}
	}
	return false
}

func startsDaemon(file *ast.File, function string) bool {
	return source.ContainsNode(file, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		return ok && source.MethodName(call) == "InitDaemon" && len(call.Args) == 2 &&
			source.LastName(call.Args[1]).Name == function
	})
}
