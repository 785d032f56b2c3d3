package instrument

import (
	"fmt"
	"go/ast"
	"strings"

	"raftkit/builder/internal/source"
)

// clerkMethods is the set of Clerk methods that the tests call in all editions.
var clerkMethods = map[string]bool{"Get": true, "Put": true, "Append": true}

// hookService instruments a service package. The student's Raft is in a different package.
func (h *hooks) hookService(files []*source.File) {
	locks := findLockFunctions(functionsByName(files))
	for _, file := range files {
		h.hookHelperFile(file)
		h.hookLocks(file, locks)
		if !h.disabled.clients {
			hookClerk(file)
		}
	}
	if h.disabled.clients {
		h.Notes = append(h.Notes, "client responses are not checked because a hook failed to compile.")
	}
	if len(files) > 0 {
		files[0].Footer += "\nfunc init() { raftkitClients.Init() }\n"
		if h.IsSharded() && !h.hasKeyToShard {
			h.Notes = append(h.Notes, "shard ownership is not checked because key2shard was not found.")
			files[0].Footer += "\nfunc init() { raftkitMIT.InitShards(nil) }\n"
		}
	}
}

// hookHelperFile instruments a file in one of the student's other packages, which may lock Raft's
// mutexes or receive from its apply channel.
func (h *hooks) hookHelperFile(f *source.File) {
	h.hookImports(f)
	hookApplyChannels(f)
	hookLoopsAndGoroutines(f)
	h.hookServerProgram(f)
	h.hookSharding(f)
}

// hookClerk traces client requests and their results.
func hookClerk(f *source.File) {
	for _, function := range f.Functions() {
		if source.ReceiverType(function) != "Clerk" {
			continue
		}
		if _, isPointer := function.Recv.List[0].Type.(*ast.StarExpr); !isPointer {
			continue // clients are identified by their address
		}
		bypassWrappers(f, function)
		if clerkMethods[function.Name.Name] && function.Type.Params.NumFields() > 0 {
			wrapClerkMethod(f, function)
		}
	}
}

func wrapClerkMethod(f *source.File, function *ast.FuncDecl) {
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
	const body = `raftkitCall := raftkitClients.RequestStarted(raftkitSelf, %q, %s)
	%sCALL
	raftkitClients.RequestFinished(raftkitCall, %s)%s`
	f.WrapMethod(function, fmt.Sprintf(body,
		function.Name.Name, f.Signature(function).Arguments, set, all, returnStmt))
}

// bypassWrappers makes a Clerk's calls to itself bypass the wrappers, so that each request from the
// tests is traced only once.
func bypassWrappers(f *source.File, function *ast.FuncDecl) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if method, ok := node.(*ast.SelectorExpr); ok && clerkMethods[method.Sel.Name] {
			if recv, ok := method.X.(*ast.Ident); ok && recv.Name == source.ReceiverName(function) {
				f.Replace(method.Sel, "raftkit"+method.Sel.Name)
			}
		}
		return true
	})
}
