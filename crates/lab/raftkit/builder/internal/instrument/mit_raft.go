package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"strconv"
	"strings"

	"raftkit/builder/internal/source"
)

// hookImports replaces package sync with the kit's version, whose mutexes trace their server's
// state on unlock.
func (h *hooks) hookImports(f *source.File) {
	for _, spec := range f.Syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if relative := h.NormalizeImport(path); relative != path {
			f.Replace(spec.Path, strconv.Quote(relative))
		}
		switch {
		case h.disabled.Locks:
		case path == "sync":
			f.Replace(spec.Path, `"raftkit/sync"`)
		case path == "github.com/sasha-s/go-deadlock":
			name := "deadlock "
			if spec.Name != nil {
				name = ""
			}
			f.Replace(spec.Path, name+`"raftkit/sync"`)
		}
	}
}

// hookFunctions wraps the functions that the tests call.
func (h *hooks) hookFunctions(f *source.File, server string, all map[string]*ast.FuncDecl) {
	for _, function := range f.Functions() {
		name := function.Name.Name
		switch {
		case function.Recv == nil && name == "Make":
			wrapMake(f, function)
		case source.ReceiverType(function) == server:
			if body, ok := wrappers[name]; ok {
				f.WrapMethod(function, body)
			}
			canCallGetState := !h.disabled.Locks &&
				!mayBlock(function, all, map[*ast.FuncDecl]bool{})
			if name == "GetState" && canCallGetState {
				copyGetState(f, function, h.lockFunctions)
			}
		}
	}
}

func wrapMake(f *source.File, function *ast.FuncDecl) {
	s := f.Signature(function)
	persister, applyCh := "nil", "nil"
	for i, typ := range s.Types {
		switch {
		case strings.HasSuffix(typ, "Persister"):
			persister = source.GeneratedParamName(i)
		case strings.Contains(typ, "chan "):
			applyCh = source.GeneratedParamName(i)
		}
	}
	f.Replace(function.Name, "raftkitMake")
	f.AppendWrapper(function, fmt.Sprintf(`func Make(%s) %s {
	raftkitServer := raftkitMIT.MakeCalled(p0, p1, %s, %s)
	raftkitRaft := raftkitMake(%s)
	raftkitServer.MakeReturned(raftkitRaft)
	return raftkitRaft
}`, s.Parameters, s.Results, persister, applyCh, s.Arguments))
}

// wrappers holds the wrapper bodies for the methods that the tests call. CALL stands for the
// student's method, and ARGUMENTS for its arguments. In some solutions, Kill and Snapshot return a
// value.
var wrappers = map[string]string{
	"Start": `raftkitMIT.StartCalled(p0)
	index, term, leads := CALL
	raftkitMIT.StartReturned(raftkitSelf, p0, int(index), int(term), leads)
	return index, term, leads`,
	"GetState": `term, leads := CALL
	raftkitMIT.GetStateReturned(raftkitSelf, leads)
	return term, leads`,
	"Kill": `defer raftkitMIT.KillReturned(raftkitSelf)
	RETURN CALL`,
	"Snapshot": `raftkitMIT.SnapshotCalled(raftkitSelf, int(p0), ARGUMENTS)
	defer raftkitMIT.SnapshotReturned(raftkitSelf, int(p0))
	RETURN CALL`,
}

var loggingFuncName = regexp.MustCompile(`(?i)print|debug|log|trace|dump|info`)

// copyGetState adds two copies of GetState with logging removed, so that the kit can query the role
// of a server in any solution. The kit calls the first copy to find out which mutex guards the
// state. The second copy has its lock calls removed, because the kit calls it while the server
// holds the mutex, and the student's lock helpers may track the mutex's owner.
func copyGetState(f *source.File, function *ast.FuncDecl, locks lockFunctions) {
	from := f.Offset(function.Recv.Pos())
	replaced := func(node ast.Node, text string) source.Edit {
		return source.Edit{From: f.Offset(node.Pos()) - from, To: f.Offset(node.End()) - from, Text: text}
	}
	quiet := []source.Edit{replaced(function.Name, "RaftkitGetState")}
	locked := []source.Edit{replaced(function.Name, "RaftkitGetLockedState")}
	hasTicket := false
	ast.Inspect(function.Body, func(node ast.Node) bool {
		var call *ast.CallExpr
		switch node := node.(type) {
		case *ast.AssignStmt:
			call, ok := node.Rhs[0].(*ast.CallExpr)
			hasTicket = hasTicket || ok && locks.has(source.MethodName(call))
		case *ast.ExprStmt:
			call, _ = node.X.(*ast.CallExpr)
		case *ast.DeferStmt:
			call = node.Call
		}
		if call == nil {
			return true
		}
		_, isDeferred := node.(*ast.DeferStmt)
		if !isDeferred && loggingFuncName.MatchString(f.TextOf(call.Fun)) {
			quiet = append(quiet, replaced(call.Fun, "raftkitMIT.Discard"))
			locked = append(locked, replaced(call.Fun, "raftkitMIT.Discard"))
		} else if locks.has(source.MethodName(call)) {
			// Move the lock call into a closure that never runs. Deleting the call could leave
			// unused variables, which do not compile.
			locked = append(locked, replaced(node, "_ = func() { "+f.TextOf(call)+" }"))
			return false
		}
		return true
	})
	if hasTicket {
		// A lock call whose result is used cannot be removed, so keep all lock and unlock calls.
		locked = append(locked[:1], quiet[1:]...)
	}
	text := f.Text[from:f.Offset(function.Body.End())]
	f.AppendWrapper(function, "func "+source.ApplyEdits(text, quiet))
	f.AppendWrapper(function, "func "+source.ApplyEdits(text, locked))
}

// mayBlock reports whether a function, or any function that it calls, may block on something other
// than a mutex. A server that guards its state with a channel cannot be queried at arbitrary times.
func mayBlock(function *ast.FuncDecl, all map[string]*ast.FuncDecl,
	seen map[*ast.FuncDecl]bool) bool {
	seen[function] = true
	return source.ContainsNode(function.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectStmt, *ast.SendStmt, *ast.GoStmt:
			return true
		case *ast.UnaryExpr:
			return node.Op == token.ARROW
		case *ast.CallExpr:
			name := source.LastName(node.Fun).Name
			if name == "Wait" || name == "Sleep" {
				return true
			}
			callee := all[name]
			isUnvisited := callee != nil && !seen[callee]
			return isUnvisited && !loggingFuncName.MatchString(name) && mayBlock(callee, all, seen)
		}
		return false
	})
}

var applyChannelName = regexp.MustCompile(`(?i)apply`)

// hookApplyChannels traces what the tester receives from an apply channel, and lets the kit delay
// sends on it.
func hookApplyChannels(f *source.File) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.RangeStmt:
			if node.Value == nil && node.Key != nil {
				hookApplyReceive(f, node.X, node.Key, node.Body.Lbrace+1, " ", "; ")
			}
		case *ast.BlockStmt:
			for _, statement := range node.List {
				if from, message := source.ReceiveOperands(statement); from != nil {
					hookApplyReceive(f, from, message, statement.End(), "; ", "")
				}
				if send, ok := statement.(*ast.SendStmt); ok && isApplyChannel(send.Chan) {
					f.Insert(send.Pos(), "raftkitMIT.BeforeApplySend("+f.TextOf(send.Chan)+"); ")
				}
			}
		case *ast.CommClause:
			if from, message := source.ReceiveOperands(node.Comm); from != nil {
				hookApplyReceive(f, from, message, node.Colon+1, " ", "; ")
			}
		}
		return true
	})
}

// isApplyChannel reports whether a variable or field is named like an apply channel.
func isApplyChannel(channel ast.Expr) bool {
	return applyChannelName.MatchString(source.LastName(channel).Name)
}

func hookApplyReceive(f *source.File, from, message ast.Expr, at token.Pos, before, after string) {
	to, isNamed := message.(*ast.Ident)
	if isNamed && to.Name != "_" && isApplyChannel(from) {
		call := fmt.Sprintf("raftkitMIT.Applied(%s, %s)", f.TextOf(from), to.Name)
		f.Insert(at, before+call+after)
	}
}

// hookPersister traces what a server persists, and its size.
func (h *hooks) hookPersister(f *source.File) {
	for _, function := range f.Functions() {
		if source.ReceiverType(function) != "Persister" || !strings.HasPrefix(function.Name.Name, "Save") {
			continue
		}
		h.found[featureSave] = true
		saved := []string{"nil"}
		if name := source.ReceiverName(function); name != "" && name != "_" {
			saved[0] = name
		}
		for _, field := range function.Type.Params.List {
			for _, name := range field.Names {
				if f.TextOf(field.Type) == "[]byte" && name.Name != "_" {
					saved = append(saved, name.Name)
				}
			}
		}
		f.Insert(function.Body.Lbrace+1, " raftkitMIT.Saved("+strings.Join(saved, ", ")+"); ")
	}
}
