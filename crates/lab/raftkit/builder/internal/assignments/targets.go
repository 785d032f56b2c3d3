package assignments

import (
	"go/ast"
	"go/token"
	"go/types"

	"raftkit/builder/internal/source"
)

// addReachableFields records the fields reachable from a type, including those of nested types.
func (h *assignmentHooks) addReachableFields(typ types.Type) {
	if h.seen[typ] {
		return
	}
	h.seen[typ] = true
	switch typ := unalias(typ).(type) {
	case *types.Pointer:
		h.addReachableFields(typ.Elem())
	case *types.Slice, *types.Array, *types.Map:
		h.addReachableFields(elementTypeOf(typ))
	case *types.Named:
		inner, ok := typ.Underlying().(*types.Struct)
		switch name := typ.Obj().Name(); {
		case name == "Persister":
		case ok:
			h.addStructFields(inner, name)
		case types.IsInterface(typ):
			h.addImplementations(typ.Underlying().(*types.Interface))
		default:
			h.addReachableFields(typ.Underlying())
		}
	case *types.Struct:
		h.addStructFields(typ, "struct")
	}
}

// addImplementations adds the student's types that implement a non-empty interface.
func (h *assignmentHooks) addImplementations(iface *types.Interface) {
	scope := h.types.pkg.Scope()
	for _, name := range scope.Names() {
		named, ok := scope.Lookup(name).(*types.TypeName)
		if ok && iface.NumMethods() > 0 && types.Implements(types.NewPointer(named.Type()), iface) {
			h.addReachableFields(named.Type())
		}
	}
}

func (h *assignmentHooks) addStructFields(typ *types.Struct, owner string) {
	for i := 0; i < typ.NumFields(); i++ {
		if field := genericOrigin(typ.Field(i)); h.owners[field] == "" {
			h.owners[field] = owner
			h.addReachableFields(typ.Field(i).Type())
		}
	}
}

// unalias resolves type aliases. This file must compile with Go 1.16, which has no types.Alias.
func unalias(typ types.Type) types.Type {
	for {
		alias, ok := typ.(interface{ Rhs() types.Type })
		if !ok {
			return typ
		}
		typ = alias.Rhs()
	}
}

// genericOrigin maps a field of an instantiated type, such as Log[Entry], to its generic
// declaration.
func genericOrigin(field *types.Var) types.Object {
	if generic, ok := interface{}(field).(interface{ Origin() *types.Var }); ok {
		return generic.Origin()
	}
	return field
}

// serverField returns the server field that name refers to, or nil.
func (h *assignmentHooks) serverField(name *ast.Ident) types.Object {
	if used, ok := h.types.Uses[name].(*types.Var); ok && h.owners[genericOrigin(used)] != "" {
		return genericOrigin(used)
	}
	return nil
}

// fieldsReadByGetState returns the fields that GetState reads, directly or through other methods.
// These fields determine the term and the role.
func (h *assignmentHooks) fieldsReadByGetState(syntax []*ast.File,
	server string) map[types.Object]bool {
	bodies := map[types.Object]*ast.BlockStmt{}
	var todo []types.Object
	for _, function := range source.FunctionsOf(syntax...) {
		defined := h.types.Defs[function.Name]
		bodies[defined] = function.Body
		if function.Name.Name == "GetState" && source.ReceiverType(function) == server {
			todo = append(todo, defined)
		}
	}
	read := map[types.Object]bool{}
	for len(todo) > 0 {
		body := bodies[todo[0]]
		delete(bodies, todo[0])
		todo = todo[1:]
		if body == nil {
			continue
		}
		ast.Inspect(body, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok {
				if field := h.serverField(name); field != nil {
					read[field] = true
				} else if used := h.types.Uses[name]; used != nil {
					todo = append(todo, used)
				}
			}
			return true
		})
	}
	return read
}

// addAssignmentTarget resolves target, the left-hand side of an assignment. If it refers to a
// server field, the field is added to found.
func (h *assignmentHooks) addAssignmentTarget(target ast.Expr, found *assignment) {
	name := ""
	isElement := false
	for at := target; at != nil; {
		switch inner := at.(type) {
		case *ast.ParenExpr:
			at = inner.X
		case *ast.IndexExpr:
			at, isElement = inner.X, true
		case *ast.SliceExpr:
			at, isElement = inner.X, true
		case *ast.StarExpr:
			if name == "" {
				name = h.replacedStructName(inner)
			}
			at = h.pointee(inner.X)
			if at == nil {
				at = inner.X
			}
		case *ast.SelectorExpr:
			if field := h.serverField(inner.Sel); name == "" && field != nil {
				if isElement && !canHoldEntries(field.Type()) {
					return // as in rf.nextIndex[i]++
				}
				name = h.owners[field] + "." + field.Name()
				if h.isRead[field] {
					name += " GetState"
				}
			}
			at = inner.X
		case *ast.CallExpr:
			// The target is reached through a method call, as in "*rf.log.entry(i) = e".
			method, ok := inner.Fun.(*ast.SelectorExpr)
			at = nil
			if ok && name != "" {
				at = method.X
			}
		case *ast.Ident:
			if name == "" || h.isInLocalCopy(inner, target) {
				return
			}
			if h.isPointer(inner) {
				found.to = inner.Name
			}
			at = nil
		default:
			at = nil
		}
	}
	if name != "" {
		found.fields = append(found.fields, name)
	}
}

// findPointerVariables finds variables that point to a basic value, as in "role :=
// (*uint32)(&rf.role)".
func (h *assignmentHooks) findPointerVariables(syntax []*ast.File) map[types.Object]ast.Expr {
	found := map[types.Object]ast.Expr{}
	for _, file := range syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			set, ok := node.(*ast.AssignStmt)
			if !ok || set.Tok != token.DEFINE || len(set.Lhs) != len(set.Rhs) {
				return true
			}
			for i, left := range set.Lhs {
				name, _ := left.(*ast.Ident)
				target := h.pointee(set.Rhs[i])
				if variable := h.types.Defs[name]; variable != nil && h.hasBasicType(target) {
					found[variable] = target
				}
			}
			return true
		})
	}
	return found
}

func (h *assignmentHooks) hasBasicType(value ast.Expr) bool {
	if value == nil || h.types.TypeOf(value) == nil {
		return false
	}
	_, ok := h.types.TypeOf(value).Underlying().(*types.Basic)
	return ok
}

// pointee returns rf.role for &rf.role, looking through conversions and pointer variables. It
// returns nil for any other expression.
func (h *assignmentHooks) pointee(pointer ast.Expr) ast.Expr {
	switch pointer := pointer.(type) {
	case *ast.UnaryExpr:
		if pointer.Op == token.AND {
			return pointer.X
		}
	case *ast.CallExpr:
		if h.isConversion(pointer) {
			return h.pointee(pointer.Args[0])
		}
	case *ast.Ident:
		return h.pointers[h.types.Uses[pointer]]
	}
	return nil
}

func (h *assignmentHooks) isConversion(call *ast.CallExpr) bool {
	return len(call.Args) == 1 && h.types.Types[call.Fun].IsType()
}

// replacedStructName returns the name of a nested struct that an assignment replaces as a whole,
// for example "Log." for "*l = Log{}".
func (h *assignmentHooks) replacedStructName(star *ast.StarExpr) string {
	named, ok := h.types.TypeOf(star).(*types.Named)
	if !ok {
		return ""
	}
	for _, owner := range h.owners {
		if owner == named.Obj().Name() {
			return owner + "."
		}
	}
	return ""
}

func (h *assignmentHooks) isPointer(name *ast.Ident) bool {
	used, ok := h.types.Uses[name].(*types.Var)
	if !ok {
		return false
	}
	_, ok = used.Type().Underlying().(*types.Pointer)
	return ok
}

// isInLocalCopy reports whether target is part of a local variable that holds a struct by value.
func (h *assignmentHooks) isInLocalCopy(name *ast.Ident, target ast.Expr) bool {
	used, ok := h.types.Uses[name].(*types.Var)
	if !ok || target == ast.Expr(name) || used.Parent() == used.Pkg().Scope() {
		return false
	}
	_, ok = used.Type().Underlying().(*types.Struct)
	return ok && !h.hasIndirection(target)
}

// hasIndirection reports whether an expression involves a dereference, an index or a slice.
func (h *assignmentHooks) hasIndirection(target ast.Expr) bool {
	for {
		switch at := target.(type) {
		case *ast.ParenExpr:
			target = at.X
		case *ast.SelectorExpr:
			if typ := h.types.TypeOf(at.X); typ != nil {
				if _, ok := typ.Underlying().(*types.Pointer); ok {
					return true
				}
			}
			target = at.X
		case *ast.IndexExpr, *ast.SliceExpr, *ast.StarExpr:
			return true
		default:
			return false
		}
	}
}

// canHoldEntries reports whether the elements of a type could be log entries or per-term votes.
func canHoldEntries(typ types.Type) bool {
	switch typ := typ.Underlying().(type) {
	case *types.Pointer:
		return canHoldEntries(typ.Elem())
	case *types.Slice, *types.Array:
		_, isBasic := elementTypeOf(typ).Underlying().(*types.Basic)
		return !isBasic
	}
	return true
}
