package instrument

import (
	"go/ast"
	"strings"

	"raftkit/builder/internal/assignments"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// hookMITPackages instruments the packages of an MIT lab.
func (h *hooks) hookMITPackages() error {
	own := h.StudentPackages()
	for _, pkg := range h.Packages {
		var hook func([]*source.File)
		switch {
		case pkg.Dir == h.RaftDir:
			hook = h.hookRaftPackage
		case pkg.Dir == h.Dir:
			hook = h.hookService
		case strings.HasSuffix(pkg.ImportPath, "labrpc") && !h.disabled.network:
			hook = h.hookNetworkPackage
		case h.IsTesterPackage(pkg):
			hook = forEachFile(h.hookTester)
		case own[pkg.ImportPath]:
			hook = forEachFile(h.hookHelperFile)
		default:
			continue
		}
		if err := h.hookPackage(pkg, hook); err != nil {
			return err
		}
	}
	if missing := h.missingFeatures(networkFeatures); len(missing) > 0 {
		h.Notes = append(h.Notes, "messages are not shown because the tests do not use the "+
			"standard labrpc. The kit cannot find or instrument:\n"+listFeatures(missing))
	}
	return h.checkTester()
}

func forEachFile(hook func(*source.File)) func([]*source.File) {
	return func(files []*source.File) {
		for _, file := range files {
			hook(file)
		}
	}
}

// hookRaftPackage instruments the student's Raft package.
func (h *hooks) hookRaftPackage(files []*source.File) {
	var syntax []*ast.File
	for _, file := range files {
		syntax = append(syntax, file.Syntax)
	}
	server := project.RaftTypeName(syntax)
	if h.disabled.assignments {
		h.Notes = append(h.Notes, "assignments are not traced because a hook failed to compile.")
	} else {
		h.assignments = assignments.Hook(files, server)
	}
	if h.disabled.Locks {
		h.Notes = append(h.Notes, "a third-party package uses your mutexes, "+
			"so the state is shown only at messages, commands and applied entries.")
	}
	functions := functionsByName(files)
	h.lockFunctions = findLockFunctions(functions)
	for _, file := range files {
		h.hookImports(file)
		hookApplyChannels(file)
		hookLoopsAndGoroutines(file)
		h.hookLocks(file, h.lockFunctions)
		h.hookPersister(file)
		h.hookFunctions(file, server, functions)
		h.hookServerProgram(file)
	}
	h.addGeneratedTest(files)
}

func functionsByName(files []*source.File) map[string]*ast.FuncDecl {
	functions := map[string]*ast.FuncDecl{}
	for _, file := range files {
		for _, function := range file.Functions() {
			functions[function.Name.Name] = function
		}
	}
	return functions
}
