package metadata

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// Skipping a part that the student has written would hide its bugs. Each rule therefore requires
// the skeleton's own function to be present and unimplemented, and unknown code counts as started.

// An outline lists the functions that the student's code declares and calls.
type outline struct {
	functions map[string][]*ast.FuncDecl
	calls     map[string]bool
}

// newOutline parses sources, which maps file names to their text.
func newOutline(sources map[string]string) outline {
	o := outline{map[string][]*ast.FuncDecl{}, map[string]bool{}}
	for name, text := range sources {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, 0)
		if err != nil || project.IsTesterFile(file) {
			continue
		}
		for _, function := range source.FunctionsOf(file) {
			o.functions[function.Name.Name] = append(o.functions[function.Name.Name], function)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok {
				o.calls[source.MethodName(call)] = true
			}
			// The skeleton's PersistBytes already reads the size of Raft's state.
			function, ok := node.(*ast.FuncDecl)
			return !ok || function.Name.Name != "PersistBytes"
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
	return o.declares(name)
}

// skeletonParts returns the lab parts that the student has not started, as suffixes of the parts'
// names. MIT renumbers its labs, so those parts are identified by their letter.
func (d Program) skeletonParts(isService bool) []string {
	o := newOutline(d.Files)
	if d.Course == "tinykv" {
		return o.tinyKVSkeletonParts()
	}
	if isService {
		return o.serviceSkeletonParts(d.Tests)
	}
	return o.raftSkeletonParts()
}

// A labPart is a part of a lab, and whether the student has yet to start it.
type labPart struct {
	name       string
	isSkeleton bool
}

func skeletonNames(parts []labPart) (names []string) {
	for _, part := range parts {
		if part.isSkeleton {
			names = append(names, part.name)
		}
	}
	return names
}

func (o outline) declares(name string) bool { return len(o.functions[name]) > 0 }

func (o outline) tinyKVSkeletonParts() []string {
	noRaft := o.all("tick", hasEmptyBody)
	noStore := noRaft || o.all("HandleRaftReady", makesNoCalls)
	isStore := o.declares("HandleRaftReady")
	noMembers := o.all("addNode", hasEmptyBody) && o.all("removeNode", hasEmptyBody)
	ignoresSnapshots := isStore && o.declares("ApplySnapshot") && !o.calls["ApplySnapshot"]
	ignoresAdminCommands := isStore && !o.calls["ApplyConfChange"] && !o.calls["TransferLeader"]
	return skeletonNames([]labPart{
		{"2A", noRaft},
		{"2B", noStore},
		{"2C", noStore || o.all("handleSnapshot", hasEmptyBody) || ignoresSnapshots},
		{"3A", noStore || noMembers},
		{"3B", noStore || ignoresAdminCommands},
	})
}

// serviceSkeletonParts checks the labs that build on Raft. Their parts have had fixed numbers since
// 2025, and the last part of the key/value service has always added snapshots.
func (o outline) serviceSkeletonParts(tests []string) []string {
	if o.declares("ChangeConfigTo") {
		noController := o.all("InitConfig", ignoresParameters)
		noRecovery := noController || o.all("InitController", hasEmptyBody)
		return skeletonNames([]labPart{{"5A", noController}, {"5B", noRecovery}, {"5C", noRecovery}})
	}
	noRSM := o.all("Submit", ignoresParameters)
	noService := noRSM || o.all("DoOp", ignoresParameters)
	parts := []labPart{{"4A", noRSM}, {"4B", noService}}
	takesSnapshots := o.calls["Snapshot"] || o.calls["RaftStateSize"] || o.calls["PersistBytes"]
	noSnapshots := noService || o.declares("Snapshot") && !takesSnapshots
	for _, test := range tests {
		if strings.HasPrefix(test, "TestSnapshotRPC") || test == "TestSnapshot4C" {
			parts = append(parts, labPart{test[len(test)-1:], noSnapshots})
		}
	}
	return skeletonNames(parts)
}

func (o outline) raftSkeletonParts() []string {
	// The tests of all later parts submit commands.
	noLog := o.all("Start", ignoresParameters)
	saves := o.calls["Save"] || o.calls["SaveRaftState"] || o.calls["SaveStateAndSnapshot"]
	return skeletonNames([]labPart{
		{"A", noLog && o.all("RequestVote", hasEmptyBody)},
		{"B", noLog},
		{"C", noLog || o.all("persist", hasEmptyBody) && !saves},
		{"D", noLog || o.all("Snapshot", ignoresParameters)},
	})
}

func hasEmptyBody(function *ast.FuncDecl) bool { return len(function.Body.List) == 0 }

func makesNoCalls(function *ast.FuncDecl) bool {
	return !source.ContainsNode(function.Body, func(node ast.Node) bool {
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
	return len(names) > 0 && !source.ContainsNode(function.Body, func(node ast.Node) bool {
		name, ok := node.(*ast.Ident)
		return ok && names[name.Name]
	})
}
