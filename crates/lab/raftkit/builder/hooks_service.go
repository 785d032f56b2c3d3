package main

import (
	"fmt"
	"go/ast"
	"strings"
)

// clerkMethods is the set of Clerk methods that the tests call in all editions.
var clerkMethods = map[string]bool{"Get": true, "Put": true, "Append": true}

// hookService instruments a service package. The student's Raft is in a different package.
func (h *hooks) hookService(files []*sourceFile) {
	locks := findLockFunctions(functionsByName(files))
	for _, file := range files {
		h.hookHelperFile(file)
		h.hookLocks(file, locks)
		h.hookServerProgram(file)
		if !h.disabled.clients {
			file.hookClerk()
		}
	}
	if h.disabled.clients {
		h.notes = append(h.notes, "client responses are not checked because a hook failed to compile.")
	}
	if len(files) > 0 {
		files[0].footer += "\nfunc init() { raftkit.InitClients() }\n"
		if h.isSharded() {
			h.hookShards(files)
		}
	}
}

// hookHelperFile instruments a file in one of the student's other packages, which may lock Raft's
// mutexes or receive from its apply channel.
func (h *hooks) hookHelperFile(f *sourceFile) {
	h.hookImports(f)
	hookApplyChannels(f)
	hookLoopsAndGoroutines(f)
	if !h.disabled.clients {
		f.hookQuery()
	}
}

// hookClerk traces client requests and their results.
func (f *sourceFile) hookClerk() {
	for _, function := range f.functions() {
		if receiverType(function) != "Clerk" {
			continue
		}
		if _, isPointer := function.Recv.List[0].Type.(*ast.StarExpr); !isPointer {
			continue // clients are identified by their address
		}
		f.bypassWrappers(function)
		if clerkMethods[function.Name.Name] && function.Type.Params.NumFields() > 0 {
			f.wrapClerkMethod(function)
		}
	}
}

func (f *sourceFile) wrapClerkMethod(function *ast.FuncDecl) {
	var results []string
	for i := 0; i < function.Type.Results.NumFields(); i++ {
		results = append(results, fmt.Sprintf("r%d", i))
	}
	all := strings.Join(results, ", ")
	var set, returnStmt string
	if all != "" {
		set = all + " := "
		returnStmt = "\n\treturn " + all
	}
	const body = `raftkitCall := raftkit.ClientRequestStarted(raftkitSelf, %q, %s)
	%sCALL
	raftkit.ClientRequestFinished(raftkitCall, %s)%s`
	f.wrapMethod(function, fmt.Sprintf(body,
		function.Name.Name, f.signature(function).arguments, set, all, returnStmt))
}

// bypassWrappers makes a Clerk's calls to itself bypass the wrappers, so that each request from the
// tests is traced only once.
func (f *sourceFile) bypassWrappers(function *ast.FuncDecl) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if method, ok := node.(*ast.SelectorExpr); ok && clerkMethods[method.Sel.Name] {
			if recv, ok := method.X.(*ast.Ident); ok && recv.Name == receiverName(function) {
				f.replace(method.Sel, "raftkit"+method.Sel.Name)
			}
		}
		return true
	})
}
