package assignments

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

var endsWithTerm = regexp.MustCompile(`(?i)term$`)

// findEntryElements returns the element names of a log entry that is an array, slice or map of
// interfaces instead of a struct. The names come from a literal that constructs an entry, such as
// "[2]any{command, rf.currentTerm}".
func (h *assignmentHooks) findEntryElements(syntax []*ast.File) (found []string) {
	for _, file := range syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			literal, ok := node.(*ast.CompositeLit)
			if !ok || found != nil || !h.isTupleEntryType(h.types.TypeOf(literal)) {
				return found == nil
			}
			var names []string
			for _, element := range literal.Elts {
				if pair, ok := element.(*ast.KeyValueExpr); ok {
					element = pair.Key
				}
				names = append(names, strings.Trim(types.ExprString(element), `"()`))
			}
			for _, name := range names {
				if endsWithTerm.MatchString(name) {
					found = names
				}
			}
			return true
		})
	}
	return found
}

// isTupleEntryType reports whether typ could be a tuple-like log entry: typ is an array, slice or
// map of interfaces, and a server field holds a collection of typ.
func (h *assignmentHooks) isTupleEntryType(typ types.Type) bool {
	if typ == nil || elementTypeOf(typ) == nil || !types.IsInterface(elementTypeOf(typ)) {
		return false
	}
	for field := range h.owners {
		if element := elementTypeOf(field.Type()); element != nil && types.Identical(element, typ) {
			return true
		}
	}
	return false
}

// elementTypeOf returns the element type of an array, slice or map, and nil for other types.
func elementTypeOf(typ types.Type) types.Type {
	switch typ := typ.Underlying().(type) {
	case *types.Array:
		return typ.Elem()
	case *types.Slice:
		return typ.Elem()
	case *types.Map:
		return typ.Elem()
	}
	return nil
}
