package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// Skipping a part that the student has written would hide its bugs. Each rule therefore requires
// the skeleton's own function to be present and unimplemented, and unknown code counts as started.

// courseSupportFiles call Raft and the persister on behalf of the tests.
var courseSupportFiles = map[string]bool{"config.go": true, "persister.go": true, "test.go": true}

// An outline lists the functions that the student's code declares and calls.
type outline struct {
	functions map[string][]*ast.FuncDecl
	calls     map[string]bool
}

// newOutline parses sources, which maps file names to their text.
func newOutline(sources map[string]string) outline {
	o := outline{map[string][]*ast.FuncDecl{}, map[string]bool{}}
	for name, text := range sources {
		if strings.HasSuffix(name, "_test.go") || courseSupportFiles[name] {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, 0)
		if err != nil {
			continue
		}
		for _, function := range functionsOf(file) {
			o.functions[function.Name.Name] = append(o.functions[function.Name.Name], function)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok {
				o.calls[methodName(call)] = true
			}
			return true
		})
	}
	return o
}

// all reports whether the named function exists, and all its declarations satisfy isStub.
func (o outline) all(name string, isStub func(*ast.FuncDecl) bool) bool {
	for _, function := range o.functions[name] {
		if !isStub(function) {
			return false
		}
	}
	return len(o.functions[name]) > 0
}

// skeletonParts returns the lab parts that the student has not started, as suffixes of the parts'
// names. MIT renumbers its labs, so those parts are identified by their letter.
func (d metadata) skeletonParts(isService bool) (parts []string) {
	o := newOutline(d.Files)
	add := func(isSkeleton bool, part string) {
		if isSkeleton {
			parts = append(parts, part)
		}
	}
	if d.Course == "tinykv" {
		noRaft := o.all("tick", hasEmptyBody)
		noStore := noRaft || o.all("HandleRaftReady", makesNoCalls)
		isStore := len(o.functions["HandleRaftReady"]) > 0
		noMembers := noStore || o.all("addNode", hasEmptyBody) && o.all("removeNode", hasEmptyBody)
		add(noRaft, "2A")
		add(noStore, "2B")
		add(noStore || o.all("handleSnapshot", hasEmptyBody) ||
			isStore && len(o.functions["ApplySnapshot"]) > 0 && !o.calls["ApplySnapshot"], "2C")
		add(noMembers, "3A")
		add(noStore || isStore && !o.calls["ApplyConfChange"] && !o.calls["TransferLeader"], "3B")
		return parts
	}
	for _, test := range d.Tests {
		if strings.HasPrefix(test, "TestSnapshotRPC") {
			// This is the key/value service, whose last part adds snapshots.
			add(len(o.functions["Snapshot"]) > 0 && !o.calls["Snapshot"] &&
				!o.calls["RaftStateSize"] && !o.calls["PersistBytes"], test[len(test)-1:])
		}
	}
	if isService {
		return parts
	}
	// The tests of all later parts submit commands.
	noLog := o.all("Start", ignoresParameters)
	saves := o.calls["Save"] || o.calls["SaveRaftState"] || o.calls["SaveStateAndSnapshot"]
	add(noLog && o.all("RequestVote", hasEmptyBody), "A")
	add(noLog, "B")
	add(noLog || o.all("persist", hasEmptyBody) && !saves, "C")
	add(noLog || o.all("Snapshot", ignoresParameters), "D")
	return parts
}

func hasEmptyBody(function *ast.FuncDecl) bool { return len(function.Body.List) == 0 }

func makesNoCalls(function *ast.FuncDecl) bool {
	return !containsNode(function.Body, func(node ast.Node) bool {
		_, isCall := node.(*ast.CallExpr)
		return isCall
	})
}

// ignoresParameters reports whether a function has parameters and uses none of them.
func ignoresParameters(function *ast.FuncDecl) bool {
	names := map[string]bool{}
	for _, field := range function.Type.Params.List {
		for _, name := range field.Names {
			names[name.Name] = true
		}
	}
	return len(names) > 0 && !containsNode(function.Body, func(node ast.Node) bool {
		name, ok := node.(*ast.Ident)
		return ok && names[name.Name]
	})
}

func containsNode(root ast.Node, matches func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || matches(node)
		return !found
	})
	return found
}
