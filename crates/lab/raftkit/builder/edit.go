package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

// A sourceFile is a Go file of the lab, together with the edits that produce its instrumented copy.
//
// Edits never add lines, so panics and test failures report the student's own line numbers. New
// functions are appended after the last line.
type sourceFile struct {
	path   string
	text   string
	set    *token.FileSet
	syntax *ast.File
	edits  []edit
	footer string
}

// An edit replaces the text between two offsets.
type edit struct {
	from, to int
	text     string
}

func parseFile(set *token.FileSet, path string) (*sourceFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(set, path, text, 0)
	if err != nil {
		return nil, err
	}
	return &sourceFile{path: path, text: string(text), set: set, syntax: syntax}, nil
}

func (f *sourceFile) isTest() bool            { return strings.HasSuffix(f.path, "_test.go") }
func (f *sourceFile) name() string            { return filepath.Base(f.path) }
func (f *sourceFile) offset(at token.Pos) int { return f.set.Position(at).Offset }
func (f *sourceFile) line(at token.Pos) int   { return f.set.Position(at).Line }

func (f *sourceFile) source(node ast.Node) string {
	return f.text[f.offset(node.Pos()):f.offset(node.End())]
}

func (f *sourceFile) insert(at token.Pos, text string) {
	f.edits = append(f.edits, edit{f.offset(at), f.offset(at), text})
}

func (f *sourceFile) replace(node ast.Node, text string) {
	f.edits = append(f.edits, edit{f.offset(node.Pos()), f.offset(node.End()), text})
}

// appendWrapper appends the source of a wrapper to the file. A line directive attributes it to the
// line of the wrapped function.
func (f *sourceFile) appendWrapper(function *ast.FuncDecl, text string) {
	f.footer += "\n" + lineDirective(f.path, f.line(function.Pos())) + "\n" + text + "\n"
}

// setReportedName makes panics and stack traces report the file under another name.
func (f *sourceFile) setReportedName(name string) {
	f.edits = append(f.edits, edit{0, 0, lineDirective(name, 1) + "\n"})
}

func (f *sourceFile) isEdited() bool { return len(f.edits) > 0 || f.footer != "" }

// editedText returns the text with all edits applied and the required import added.
func (f *sourceFile) editedText() string {
	text := f.footer
	for _, edit := range f.edits {
		text += edit.text
	}
	if strings.Contains(text, "raftkit.") {
		f.insert(f.syntax.Name.End(), `; import "raftkit"`)
	}
	return applyEdits(f.text, f.edits) + "\n" + f.footer
}

// applyEdits applies edits, preserving the order of those at the same offset. Edits inside replaced
// text are discarded.
func applyEdits(text string, edits []edit) string {
	edits = append([]edit{}, edits...)
	sort.SliceStable(edits, func(i, j int) bool { return edits[i].from < edits[j].from })
	var result strings.Builder
	at := 0
	for _, edit := range edits {
		if edit.from < at {
			continue
		}
		result.WriteString(text[at:edit.from])
		result.WriteString(edit.text)
		at = edit.to
	}
	result.WriteString(text[at:])
	return result.String()
}

// receiverType returns the name of a method's receiver type, or "" for a function.
func receiverType(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List) != 1 {
		return ""
	}
	typ := function.Recv.List[0].Type
	if pointer, ok := typ.(*ast.StarExpr); ok {
		typ = pointer.X
	}
	if name, ok := typ.(*ast.Ident); ok {
		return name.Name
	}
	return ""
}

// receiverName returns the name of a method's receiver, or "" if it has none.
func receiverName(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List[0].Names) == 0 {
		return ""
	}
	return function.Recv.List[0].Names[0].Name
}

// functions returns all functions and methods that have a body.
func (f *sourceFile) functions() []*ast.FuncDecl { return functionsOf(f.syntax) }

func functionsOf(syntax ...*ast.File) []*ast.FuncDecl {
	var all []*ast.FuncDecl
	for _, file := range syntax {
		for _, declared := range file.Decls {
			if function, ok := declared.(*ast.FuncDecl); ok && function.Body != nil {
				all = append(all, function)
			}
		}
	}
	return all
}

// forEachStatement visits the statements of all blocks and cases below root.
func forEachStatement(root ast.Node, visit func(ast.Stmt)) {
	ast.Inspect(root, func(node ast.Node) bool {
		for _, statement := range statementsOf(node) {
			visit(statement)
		}
		return true
	})
}

// callIn returns the call that a statement consists of, or nil.
func callIn(statement ast.Stmt) (call *ast.CallExpr) {
	if expression, ok := statement.(*ast.ExprStmt); ok {
		call, _ = expression.X.(*ast.CallExpr)
	}
	return call
}

// lastName returns b for both "b" and "a.b", and an empty name for any other expression.
func lastName(expression ast.Expr) *ast.Ident {
	switch expression := expression.(type) {
	case *ast.Ident:
		return expression
	case *ast.SelectorExpr:
		return expression.Sel
	}
	return &ast.Ident{}
}

// statementsOf returns the statements of a block or case. It is safe to insert after each of them.
func statementsOf(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	}
	return nil
}

// A signature is a function signature with generated parameter names.
type signature struct {
	types      []string
	parameters string // p0 []*labrpc.ClientEnd, p1 int
	arguments  string // p0, p1
	results    string // (int, int, bool)
}

func (f *sourceFile) signature(function *ast.FuncDecl) signature {
	var s signature
	var parameters, arguments, results []string
	for _, field := range function.Type.Params.List {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			name := generatedParamName(len(s.types))
			s.types = append(s.types, f.source(field.Type))
			parameters = append(parameters, name+" "+f.source(field.Type))
			if _, isVariadic := field.Type.(*ast.Ellipsis); isVariadic {
				name += "..."
			}
			arguments = append(arguments, name)
		}
	}
	if function.Type.Results != nil {
		for _, field := range function.Type.Results.List {
			for i := 0; i == 0 || i < len(field.Names); i++ {
				results = append(results, f.source(field.Type))
			}
		}
	}
	s.parameters = strings.Join(parameters, ", ")
	s.arguments = strings.Join(arguments, ", ")
	if len(results) > 0 {
		s.results = "(" + strings.Join(results, ", ") + ")"
	}
	return s
}

// addField adds a field to the named struct, and reports whether the file declares that struct.
func (f *sourceFile) addField(name, field string) (found bool) {
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == name {
			if fields, ok := spec.Type.(*ast.StructType); ok {
				f.insert(fields.Fields.Opening+1, " "+field+"; ")
				found = true
			}
		}
		return !found
	})
	return found
}
