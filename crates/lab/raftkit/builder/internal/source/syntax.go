package source

import (
	"go/ast"
	"go/token"
)

// ReceiverType returns the name of a method's receiver type, or "" for a function.
func ReceiverType(function *ast.FuncDecl) string {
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

// ReceiverName returns the name of a method's receiver, or "" if it has none.
func ReceiverName(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List[0].Names) == 0 {
		return ""
	}
	return function.Recv.List[0].Names[0].Name
}

// ParamName returns the name of the parameter at the given position, or "nil" if there is none.
func ParamName(function *ast.FuncDecl, number int) string {
	for _, field := range function.Type.Params.List {
		for _, name := range field.Names {
			if number == 0 {
				return name.Name
			}
			number--
		}
	}
	return "nil"
}

// FunctionsOf returns the functions and methods in the files that have a body.
func FunctionsOf(syntax ...*ast.File) []*ast.FuncDecl {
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

// ForEachStatement visits the statements of all blocks and cases below root.
func ForEachStatement(root ast.Node, visit func(ast.Stmt)) {
	ast.Inspect(root, func(node ast.Node) bool {
		for _, statement := range StatementsOf(node) {
			visit(statement)
		}
		return true
	})
}

// StatementsOf returns the statements of a block or case. It is safe to insert after each of them.
func StatementsOf(node ast.Node) []ast.Stmt {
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

// ContainsNode reports whether root or a node below it matches.
func ContainsNode(root ast.Node, matches func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || matches(node)
		return !found
	})
	return found
}

// CallIn returns the call that a statement consists of, or nil.
func CallIn(statement ast.Stmt) (call *ast.CallExpr) {
	if expression, ok := statement.(*ast.ExprStmt); ok {
		call, _ = expression.X.(*ast.CallExpr)
	}
	return call
}

// CalledMethod returns the name of the method that a statement calls, or "".
func CalledMethod(statement ast.Stmt) string {
	if call := CallIn(statement); call != nil {
		return MethodName(call)
	}
	return ""
}

// MethodName returns the name of the method or imported function that is called, or "".
func MethodName(call *ast.CallExpr) string {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		return method.Sel.Name
	}
	return ""
}

// LastName returns b for both "b" and "a.b", and an empty name for any other expression.
func LastName(expression ast.Expr) *ast.Ident {
	switch expression := expression.(type) {
	case *ast.Ident:
		return expression
	case *ast.SelectorExpr:
		return expression.Sel
	}
	return &ast.Ident{}
}

// ReceiveOperands returns the operands of "message := <-channel", or nil for other statements.
func ReceiveOperands(statement ast.Stmt) (from, message ast.Expr) {
	if set, ok := statement.(*ast.AssignStmt); ok && len(set.Rhs) == 1 {
		if arrow, ok := set.Rhs[0].(*ast.UnaryExpr); ok && arrow.Op == token.ARROW {
			return arrow.X, set.Lhs[0]
		}
	}
	return nil, nil
}
