package main

import (
	"fmt"
	"go/ast"
	"strings"
)

// asked is the set of Clerk methods that the tests call in all editions.
var asked = map[string]bool{"Get": true, "Put": true, "Append": true}

// hookService instruments a service package. Its Raft is in a different package.
func (h *hooks) hookService(own goPackage) error {
	files, err := h.parse(own, true)
	if err != nil {
		return err
	}
	for _, file := range files {
		h.hookLayer(file)
		h.hookProgram(file)
		if !h.missing.clients {
			file.hookClerk()
		}
	}
	if h.missing.clients {
		h.notes = append(h.notes, "answers to clients are not judged: a hook does not compile here.")
	}
	if len(files) > 0 {
		files[0].footer += "\nfunc init() { raftkit.BeginClients() }\n"
	}
	return h.copy(files)
}

// hookLayer instruments a file in one of the student's other packages, which may lock Raft's
// mutexes or receive from its apply channel.
func (h *hooks) hookLayer(f *sourceFile) {
	h.hookImports(f)
	hookApplyChannels(f)
	hookTurns(f)
}

// hookClerk traces client requests and their results.
func (f *sourceFile) hookClerk() {
	for _, function := range f.functions() {
		if receiver(function) != "Clerk" {
			continue
		}
		if _, isPointer := function.Recv.List[0].Type.(*ast.StarExpr); !isPointer {
			continue // clients are identified by their address
		}
		f.keepOwnCalls(function)
		if asked[function.Name.Name] && function.Type.Params.NumFields() > 0 {
			f.wrapAsked(function)
		}
	}
}

func (f *sourceFile) wrapAsked(function *ast.FuncDecl) {
	s, name := f.signature(function), function.Name.Name
	var answers []string
	for i := 0; i < function.Type.Results.NumFields(); i++ {
		answers = append(answers, fmt.Sprintf("r%d", i))
	}
	all, set, back := strings.Join(answers, ", "), "", ""
	if all != "" {
		set, back = all+" := ", "\n\treturn "+all
	}
	f.replace(function.Name, "raftkit"+name)
	f.after(function, fmt.Sprintf(`func (raftkitSelf %s) %s(%s) %s {
	raftkitAsk := raftkit.Asked(raftkitSelf, %q, %s)
	%sraftkitSelf.raftkit%s(%s)
	raftkit.Answered(raftkitAsk, %s)%s
}`, f.source(function.Recv.List[0].Type), name, s.parameters, s.results, name, s.arguments,
		set, name, s.arguments, all, back))
}

// keepOwnCalls makes a Clerk's calls to itself bypass the wrappers, so that each request from the
// tests is traced only once.
func (f *sourceFile) keepOwnCalls(function *ast.FuncDecl) {
	names := receiverNames(function)
	if len(names) == 0 {
		return
	}
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if method, ok := node.(*ast.SelectorExpr); ok && asked[method.Sel.Name] {
			if of, ok := method.X.(*ast.Ident); ok && of.Name == names[0].Name {
				f.replace(method.Sel, "raftkit"+method.Sel.Name)
			}
		}
		return true
	})
}
