// Package facts describes the functions and fields of a lab. The checker uses this to choose among
// the lines of a traced call stack, so it never has to search the source text.
package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/assignments"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// maxAccessorStatements is the size limit of a function that only looks up a value.
const maxAccessorStatements = 5

// A FileOutline describes one file. It matches FileOutline in crates/lab/trace-check.
type FileOutline struct {
	// IsTester is true for the tester's files, which have been next to raft.go since 2025.
	IsTester  bool              `json:"tester,omitempty"`
	Functions []FunctionOutline `json:"functions,omitempty"`
	// Fields has the line of each unexported struct field, by a name such as "Entry.term".
	Fields map[string]int `json:"fields,omitempty"`
}

// A FunctionOutline describes a function, including its closures. All numbers are lines.
type FunctionOutline struct {
	Name        string `json:"name"`
	First       int    `json:"first"`
	Last        int    `json:"last"`
	Conditions  []int  `json:"conditions,omitempty"`
	Assignments []int  `json:"assignments,omitempty"`
	// Forwards assign a parameter unchanged, or pass it as the first argument of a call.
	Forwards []int `json:"forwards,omitempty"`
	// Lookups use a parameter in a short function that returns a value.
	Lookups []int `json:"lookups,omitempty"`
	// Defers are the defer statements, except those that unlock a mutex.
	Defers []int `json:"defers,omitempty"`
	// Returns are the return statements without a value.
	Returns []int `json:"returns,omitempty"`
}

// OutlineFiles returns the outline of each of the Go files, by path. It omits a file that does not
// parse, which build constraints must have excluded from the program.
func OutlineFiles(paths []string) map[string]FileOutline {
	set := token.NewFileSet()
	packages := map[string][]*source.File{}
	for _, path := range paths {
		file, err := source.ParseFile(set, path)
		if err != nil {
			continue
		}
		key := filepath.Join(filepath.Dir(path), file.Syntax.Name.Name)
		packages[key] = append(packages[key], file)
	}
	all := map[string]FileOutline{}
	for _, files := range packages {
		var syntax []*ast.File
		for _, file := range files {
			syntax = append(syntax, file.Syntax)
		}
		info := &types.Info{}
		if checked := assignments.CheckTypes(set, syntax); checked != nil {
			info = &checked.Info
		}
		for _, file := range files {
			all[file.Path] = outlineFile(file, info)
		}
	}
	return all
}

func outlineFile(f *source.File, info *types.Info) FileOutline {
	described := FileOutline{IsTester: project.IsTesterFile(f.Syntax), Fields: map[string]int{}}
	for _, function := range f.Functions() {
		described.Functions = append(described.Functions, outlineFunction(f, function, info))
	}
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		spec, ok := node.(*ast.TypeSpec)
		if !ok || info.Defs[spec.Name] == nil {
			return true
		}
		_, isDeclared := spec.Type.(*ast.StructType)
		fields, ok := info.Defs[spec.Name].Type().Underlying().(*types.Struct)
		for i := 0; isDeclared && ok && i < fields.NumFields(); i++ {
			if field := fields.Field(i); !field.Exported() {
				described.Fields[spec.Name.Name+"."+field.Name()] = f.Line(field.Pos())
			}
		}
		return true
	})
	return described
}

func outlineFunction(f *source.File, function *ast.FuncDecl, info *types.Info) FunctionOutline {
	described := FunctionOutline{Name: function.Name.Name,
		First: f.Line(function.Pos()), Last: f.Line(function.End())}
	isParameter := func(node ast.Node) bool {
		name, _ := node.(*ast.Ident)
		used, list := info.Uses[name], function.Type.Params
		return used != nil && list.Pos() <= used.Pos() && used.Pos() < list.End()
	}
	statements := 0
	source.ForEachStatement(function.Body, func(ast.Stmt) { statements++ })
	isAccessor := function.Type.Results != nil && statements <= maxAccessorStatements
	ast.Inspect(function.Body, func(node ast.Node) bool {
		add := func(lines *[]int, isMatch bool) {
			if isMatch {
				*lines = append(*lines, f.Line(node.Pos()))
			}
		}
		switch node := node.(type) {
		case *ast.IfStmt, *ast.CaseClause, *ast.CommClause:
			add(&described.Conditions, true)
		case *ast.AssignStmt:
			add(&described.Assignments, node.Tok != token.DEFINE)
			add(&described.Forwards, node.Tok == token.ASSIGN && isParameter(node.Rhs[0]))
		case *ast.IncDecStmt:
			add(&described.Assignments, true)
		case *ast.ExprStmt:
			call := source.CallIn(node)
			add(&described.Forwards, call != nil && len(call.Args) > 0 && isParameter(call.Args[0]))
		case *ast.Ident:
			add(&described.Lookups, isAccessor && isParameter(node))
		case *ast.DeferStmt:
			add(&described.Defers, !strings.HasSuffix(source.MethodName(node.Call), "Unlock"))
		case *ast.ReturnStmt:
			add(&described.Returns, len(node.Results) == 0)
		}
		return true
	})
	return described
}
