package main

import (
	"errors"
	"go/ast"
	"strings"
)

var errShardsNeedNetwork = errors.New("the kit cannot distinguish the Raft groups of shardkv " +
	"without the course's labrpc: restore that package")

// isQuery reports whether a function is the Query method of the controller's client.
func isQuery(function *ast.FuncDecl) bool {
	return receiverType(function) == "Clerk" && function.Name.Name == "Query"
}

// isSharded reports whether the service uses a shard controller, and so has several Raft groups.
func (l *lab) isSharded() bool {
	if !l.isServiceLab() {
		return false
	}
	own := l.studentPackages()
	for _, pkg := range l.packages {
		if !own[pkg.ImportPath] {
			continue
		}
		for _, function := range functionsOf(parseDir(pkg.Dir)...) {
			if isQuery(function) {
				return true
			}
		}
	}
	return false
}

// hookQuery traces the configurations that the controller's client returns.
func (f *sourceFile) hookQuery() {
	for _, function := range f.functions() {
		if isQuery(function) && function.Type.Results.NumFields() == 1 {
			f.wrapMethod(function, "config := CALL\n\traftkit.ConfigReturned(config)\n\treturn config")
		}
	}
}

// hookShards enables the kit's support for several groups in the files of shardkv.
func (h *hooks) hookShards(files []*sourceFile) {
	name := "nil"
	for _, file := range files {
		for _, function := range file.functions() {
			s := file.signature(function)
			if function.Recv == nil && strings.EqualFold(function.Name.Name, "key2shard") &&
				s.parameters == "p0 string" && s.results == "(int)" {
				name = function.Name.Name
			}
		}
	}
	if name == "nil" {
		h.notes = append(h.notes, "shard ownership is not checked because key2shard was not found.")
	}
	files[0].footer += "\nfunc init() { raftkit.InitShards(" + name + ") }\n"
}
