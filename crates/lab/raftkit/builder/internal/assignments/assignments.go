// Package assignments finds the statements that change a server's state or reset its timers, and
// inserts hooks after them.
package assignments

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"raftkit/builder/internal/source"
)

// An assignment is a statement that can change fields of a server.
type assignment struct {
	line   string   // raft.go:202
	fields []string // Raft.votedFor
	to     string   // a variable that points to the server or into it, or "nil"
	// onlyInMake is true if the statement runs only in Make.
	onlyInMake bool
}

// A List holds all assignments in the student's package.
type List struct {
	all      []assignment
	vote     string   // the field that stores the vote, or ""
	elements []string // the element names of an entry that is not a struct
}

// GenerateSource generates a source file for package raftkit that lists the assignments.
func (a List) GenerateSource() string {
	var list strings.Builder
	for _, item := range a.all {
		fields := " " + strings.Join(item.fields, " ") + " "
		fmt.Fprintf(&list, "\t\t{%q, %q, %t},\n", item.line, fields, item.onlyInMake)
	}
	return fmt.Sprintf(assignmentListSource, " "+a.vote+" ", a.elements, list.String())
}

const assignmentListSource = `package raftkit

import (
	"raftkit/internal/changes"
	"raftkit/internal/inspect"
)

func init() {
	inspect.VoteField = %q
	inspect.EntryElements = %#v
	changes.Assignments = []changes.Assignment{
%s	}
}
`

// Hook inserts a hook call after each statement that can change a server's state. The
// call does not pass the assigned expression, which avoids evaluating it twice or taking its
// address. Instead, the kit compares the state before and after the statement.
func Hook(files []*source.File, server string) List {
	var syntax []*ast.File
	for _, f := range files {
		if !f.IsTest() {
			syntax = append(syntax, f.Syntax)
		}
	}
	h := &assignmentHooks{types: CheckTypes(files[0].Set, syntax),
		owners: map[types.Object]string{}, seen: map[types.Type]bool{}}
	if h.types == nil || h.types.pkg.Scope().Lookup(server) == nil {
		return List{}
	}
	h.addReachableFields(h.types.pkg.Scope().Lookup(server).Type())
	h.isRead = h.fieldsReadByGetState(syntax, server)
	h.isAwaited = h.findAwaitedFields(syntax)
	h.signals = h.findTimerSignals(files)
	h.makeOnly = findMakeOnlyCode(syntax)
	h.pointers = h.findPointerVariables(syntax)
	for _, f := range files {
		if !f.IsTest() {
			h.hookFile(f)
		}
	}
	return List{h.all, h.findVoteField(syntax), h.findEntryElements(syntax)}
}

type assignmentHooks struct {
	types  *typeInfo
	owners map[types.Object]string // the declaring type of each server field, including nested ones
	seen   map[types.Type]bool
	isRead map[types.Object]bool // the fields that GetState reads
	// isAwaited is the set of timer and timestamp fields that the student's code waits on or
	// compares.
	isAwaited map[types.Object]bool
	signals   *timerSignals
	makeOnly  *makeOnlyCode
	// pointers maps each variable that points to a basic value to its target.
	pointers map[types.Object]ast.Expr
	all      []assignment
}

// typeInfo holds the type checker's results for the student's package.
type typeInfo struct {
	types.Info
	pkg *types.Package
}

// CheckTypes type-checks a package without loading its imports. Imported declarations remain
// untyped, but all fields of the student's own types are resolved.
func CheckTypes(set *token.FileSet, syntax []*ast.File) *typeInfo {
	if len(syntax) == 0 {
		return nil
	}
	checked := &typeInfo{Info: types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Uses:  map[*ast.Ident]types.Object{},
		Defs:  map[*ast.Ident]types.Object{},
	}}
	config := types.Config{Importer: atomicImporter{}, Error: func(error) {}}
	checked.pkg, _ = config.Check(syntax[0].Name.Name, set, syntax, &checked.Info)
	if checked.pkg == nil {
		return nil
	}
	return checked
}

// atomicImporter is an importer that provides only the types of sync/atomic.
type atomicImporter struct{}

func (atomicImporter) Import(path string) (*types.Package, error) {
	if path != "sync/atomic" {
		return nil, errors.New("not read")
	}
	atomic := types.NewPackage(path, "atomic")
	names := []string{"Bool", "Int32", "Int64", "Uint32", "Uint64", "Uintptr", "Value"}
	for _, name := range names {
		typ := types.NewTypeName(token.NoPos, atomic, name, nil)
		types.NewNamed(typ, types.NewStruct(nil, nil), nil)
		atomic.Scope().Insert(typ)
	}
	atomic.MarkComplete()
	return atomic, nil
}

// hookFile instruments the statements of a file.
func (h *assignmentHooks) hookFile(f *source.File) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.CommClause:
			if found := h.assignmentInStatement(node.Comm); found != nil {
				f.Insert(node.Colon+1, " raftkit.Assigned("+h.addAssignment(f, node, found)+"); ")
			}
			h.hookTimerSignal(f, node.Comm, node.Colon+1, " %s; ")
		case *ast.IfStmt:
			h.hookIfOrForHeader(f, node, node.Cond, node.Body, node.Init)
		case *ast.ForStmt:
			h.hookIfOrForHeader(f, node, node.Cond, node.Body, node.Init, node.Post)
		}
		h.hookStatements(f, source.StatementsOf(node))
		return true
	})
}

func (h *assignmentHooks) hookStatements(f *source.File, all []ast.Stmt) {
	for _, statement := range all {
		for {
			labeled, ok := statement.(*ast.LabeledStmt)
			if !ok {
				break
			}
			statement = labeled.Stmt
		}
		if found := h.assignmentInStatement(statement); found != nil {
			f.Insert(statement.End(),
				"; raftkit.Assigned("+h.addAssignment(f, statement, found)+")")
		}
		h.hookMatchIndexOrTimer(f, statement)
		h.hookTimerSignal(f, statement, statement.End(), "; %s")
	}
}

// hookIfOrForHeader instruments the assignments in the header of an if or for statement. This
// includes a condition that writes to a field, such as "d.Decode(&rf.log) != nil".
func (h *assignmentHooks) hookIfOrForHeader(f *source.File, at ast.Node, condition ast.Expr,
	body *ast.BlockStmt, parts ...ast.Stmt) {
	found := &assignment{to: "nil"}
	for _, part := range parts {
		if inPart := h.assignmentInStatement(part); inPart != nil {
			found.fields = append(found.fields, inPart.fields...)
			found.to = inPart.to
		}
	}
	if condition != nil {
		h.addCallTargets(condition, found)
	}
	switch {
	case len(found.fields) == 0:
	case condition == nil:
		f.Insert(body.Lbrace+1, " raftkit.Assigned("+h.addAssignment(f, at, found)+"); ")
	default:
		f.Insert(condition.Pos(), "raftkit.AssignedIn(")
		f.Insert(condition.End(), ", "+h.addAssignment(f, at, found)+")")
	}
}

// addAssignment registers an assignment and returns the arguments for its hook call.
func (h *assignmentHooks) addAssignment(f *source.File, at ast.Node, found *assignment) string {
	found.line = fmt.Sprintf("%s:%d", f.Name(), f.Line(at.Pos()))
	found.onlyInMake = h.makeOnly.contains(at.Pos())
	h.all = append(h.all, *found)
	return fmt.Sprintf("%s, %d", found.to, len(h.all)-1)
}

// assignmentInStatement returns the fields that a simple statement can change, or nil if there are
// none.
func (h *assignmentHooks) assignmentInStatement(statement ast.Stmt) *assignment {
	found := &assignment{to: "nil"}
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		if statement.Tok != token.DEFINE {
			for _, target := range statement.Lhs {
				h.addAssignmentTarget(target, found)
			}
		}
		for _, value := range statement.Rhs {
			h.addCallTargets(value, found)
		}
	case *ast.IncDecStmt:
		h.addAssignmentTarget(statement.X, found)
	case *ast.ExprStmt:
		if call := source.CallIn(statement); call != nil && types.ExprString(call.Fun) == "panic" {
			return nil // a panic must remain the terminating statement
		}
		h.addCallTargets(statement.X, found)
	}
	if len(found.fields) == 0 {
		return nil
	}
	return found
}

// addCallTargets finds the fields changed by calls such as copy(rf.log, entries),
// atomic.AddInt32(&rf.term, 1) and rf.term.Store(3).
func (h *assignmentHooks) addCallTargets(value ast.Expr, found *assignment) {
	ast.Inspect(value, func(node ast.Node) bool {
		if _, ok := node.(*ast.FuncLit); ok {
			return false // its statements are instrumented separately
		}
		call, ok := node.(*ast.CallExpr)
		if !ok || h.isConversion(call) {
			return true
		}
		switch function := call.Fun.(type) {
		case *ast.Ident:
			switch function.Name {
			case "copy", "delete", "clear":
				if len(call.Args) > 0 {
					h.addAssignmentTarget(call.Args[0], found)
				}
			}
		case *ast.SelectorExpr:
			if strings.HasPrefix(function.Sel.Name, "Load") {
				return true
			}
			if isAtomic(h.types.TypeOf(function.X)) {
				h.addAssignmentTarget(function.X, found)
			}
		}
		for _, argument := range call.Args {
			if target := h.pointee(argument); target != nil {
				h.addAssignmentTarget(target, found)
			}
		}
		return true
	})
}

func isAtomic(typ types.Type) bool {
	named, ok := typ.(*types.Named)
	return ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == "sync/atomic"
}
