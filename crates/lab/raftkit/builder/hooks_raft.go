package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// hookImports replaces package sync with the kit's version, whose mutexes trace their server's
// state on unlock.
func (h *hooks) hookImports(f *sourceFile) {
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if relative := h.normalizeImport(path); relative != path {
			f.replace(spec.Path, strconv.Quote(relative))
		}
		switch {
		case h.disabled.locks:
		case path == "sync":
			f.replace(spec.Path, `"raftkit/sync"`)
		case path == "github.com/sasha-s/go-deadlock":
			name := "deadlock "
			if spec.Name != nil {
				name = ""
			}
			f.replace(spec.Path, name+`"raftkit/sync"`)
		}
	}
}

// normalizeImport normalizes an import path. Some solutions mix "labrpc" and "../labrpc", which
// would be two distinct packages.
func (l *lab) normalizeImport(path string) string {
	if l.isRelative && !strings.ContainsAny(path, "./") {
		if _, err := os.Stat(filepath.Join(l.dir, "..", path)); err == nil {
			return "../" + path
		}
	}
	return path
}

// hookFunctions wraps the functions that the tests call.
func (h *hooks) hookFunctions(f *sourceFile, server string, all map[string]*ast.FuncDecl) {
	for _, function := range f.functions() {
		name := function.Name.Name
		switch {
		case function.Recv == nil && name == "Make":
			f.wrapMake(function)
		case receiverType(function) == server:
			if body, ok := wrappers[name]; ok {
				f.wrapMethod(function, body)
			}
			canCallGetState := !h.disabled.locks &&
				!mayBlock(function, all, map[*ast.FuncDecl]bool{})
			if name == "GetState" && canCallGetState {
				f.copyGetState(function, h.lockFunctions)
			}
		}
	}
}

func (f *sourceFile) wrapMake(function *ast.FuncDecl) {
	s := f.signature(function)
	persister, applyCh := "nil", "nil"
	for i, typ := range s.types {
		switch {
		case strings.HasSuffix(typ, "Persister"):
			persister = generatedParamName(i)
		case strings.Contains(typ, "chan "):
			applyCh = generatedParamName(i)
		}
	}
	f.replace(function.Name, "raftkitMake")
	f.appendWrapper(function, fmt.Sprintf(`func Make(%s) %s {
	raftkitServer := raftkit.MakeCalled(p0, p1, %s, %s)
	raftkitRaft := raftkitMake(%s)
	raftkitServer.MakeReturned(raftkitRaft)
	return raftkitRaft
}`, s.parameters, s.results, persister, applyCh, s.arguments))
}

// wrappers holds the wrapper bodies for the methods that the tests call. CALL stands for the
// student's method, and ARGUMENTS for its arguments. In some solutions, Kill and Snapshot return a
// value.
var wrappers = map[string]string{
	"Start": `raftkit.StartCalled(p0)
	index, term, leads := CALL
	raftkit.StartReturned(raftkitSelf, p0, int(index), int(term), leads)
	return index, term, leads`,
	"GetState": `term, leads := CALL
	raftkit.GetStateReturned(raftkitSelf, leads)
	return term, leads`,
	"Kill": `defer raftkit.KillReturned(raftkitSelf)
	RETURN CALL`,
	"Snapshot": `raftkit.SnapshotCalled(raftkitSelf, int(p0), ARGUMENTS)
	defer raftkit.SnapshotReturned(raftkitSelf, int(p0))
	RETURN CALL`,
}

func (f *sourceFile) wrapMethod(function *ast.FuncDecl, body string) {
	s := f.signature(function)
	name := function.Name.Name
	f.replace(function.Name, "raftkit"+name)
	call := fmt.Sprintf("raftkit%s(%s)", name, s.arguments)
	receiver := ""
	if function.Recv != nil {
		call = "raftkitSelf." + call
		receiver = "(raftkitSelf " + f.source(function.Recv.List[0].Type) + ") "
	}
	isReturned := ""
	if s.results != "" {
		isReturned = "return "
	}
	body = strings.NewReplacer("RETURN ", isReturned, "ARGUMENTS", s.arguments).Replace(body)
	f.appendWrapper(function, fmt.Sprintf("func %s%s(%s) %s {\n\t%s\n}",
		receiver, name, s.parameters, s.results, strings.Replace(body, "CALL", call, 1)))
}

var loggingFuncName = regexp.MustCompile(`(?i)print|debug|log|trace|dump|info`)

// copyGetState adds two copies of GetState with logging removed, so that the kit can query the role
// of a server in any solution. The kit calls the first copy to find out which mutex guards the
// state. The second copy has its lock calls removed, because the kit calls it while the server
// holds the mutex, and the student's lock helpers may track the mutex's owner.
func (f *sourceFile) copyGetState(function *ast.FuncDecl, locks lockFunctions) {
	from := f.offset(function.Recv.Pos())
	replaced := func(node ast.Node, text string) edit {
		return edit{from: f.offset(node.Pos()) - from, to: f.offset(node.End()) - from, text: text}
	}
	quiet := []edit{replaced(function.Name, "RaftkitGetState")}
	locked := []edit{replaced(function.Name, "RaftkitGetLockedState")}
	hasTicket := false
	ast.Inspect(function.Body, func(node ast.Node) bool {
		var call *ast.CallExpr
		switch node := node.(type) {
		case *ast.AssignStmt:
			call, ok := node.Rhs[0].(*ast.CallExpr)
			hasTicket = hasTicket || ok && locks.has(methodName(call))
		case *ast.ExprStmt:
			call, _ = node.X.(*ast.CallExpr)
		case *ast.DeferStmt:
			call = node.Call
		}
		if call == nil {
			return true
		}
		_, isDeferred := node.(*ast.DeferStmt)
		if !isDeferred && loggingFuncName.MatchString(f.source(call.Fun)) {
			quiet = append(quiet, replaced(call.Fun, "raftkit.Discard"))
			locked = append(locked, replaced(call.Fun, "raftkit.Discard"))
		} else if locks.has(methodName(call)) {
			// Move the lock call into a closure that never runs. Deleting the call could leave
			// unused variables, which do not compile.
			locked = append(locked, replaced(node, "_ = func() { "+f.source(call)+" }"))
			return false
		}
		return true
	})
	if hasTicket {
		// A lock call whose result is used cannot be removed, so keep all lock and unlock calls.
		locked = append(locked[:1], quiet[1:]...)
	}
	text := f.text[from:f.offset(function.Body.End())]
	f.appendWrapper(function, "func "+applyEdits(text, quiet))
	f.appendWrapper(function, "func "+applyEdits(text, locked))
}

// mayBlock reports whether a function, or any function that it calls, may block on something other
// than a mutex. A server that guards its state with a channel cannot be queried at arbitrary times.
func mayBlock(function *ast.FuncDecl, all map[string]*ast.FuncDecl,
	seen map[*ast.FuncDecl]bool) bool {
	seen[function] = true
	return containsNode(function.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectStmt, *ast.SendStmt, *ast.GoStmt:
			return true
		case *ast.UnaryExpr:
			return node.Op == token.ARROW
		case *ast.CallExpr:
			name := lastName(node.Fun).Name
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
func hookApplyChannels(f *sourceFile) {
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.RangeStmt:
			if node.Value == nil && node.Key != nil {
				f.hookApplyReceive(node.X, node.Key, node.Body.Lbrace+1, " ", "; ")
			}
		case *ast.BlockStmt:
			for _, statement := range node.List {
				if from, message := receiveOperands(statement); from != nil {
					f.hookApplyReceive(from, message, statement.End(), "; ", "")
				}
				if send, ok := statement.(*ast.SendStmt); ok && isApplyChannel(send.Chan) {
					f.insert(send.Pos(), "raftkit.BeforeApplySend("+f.source(send.Chan)+"); ")
				}
			}
		case *ast.CommClause:
			if from, message := receiveOperands(node.Comm); from != nil {
				f.hookApplyReceive(from, message, node.Colon+1, " ", "; ")
			}
		}
		return true
	})
}

// receiveOperands returns the operands of "message := <-channel", or nil for other statements.
func receiveOperands(statement ast.Stmt) (from, message ast.Expr) {
	if set, ok := statement.(*ast.AssignStmt); ok && len(set.Rhs) == 1 {
		if arrow, ok := set.Rhs[0].(*ast.UnaryExpr); ok && arrow.Op == token.ARROW {
			return arrow.X, set.Lhs[0]
		}
	}
	return nil, nil
}

// isApplyChannel reports whether a variable or field is named like an apply channel.
func isApplyChannel(channel ast.Expr) bool {
	return applyChannelName.MatchString(lastName(channel).Name)
}

func (f *sourceFile) hookApplyReceive(from, message ast.Expr, at token.Pos, before, after string) {
	to, isNamed := message.(*ast.Ident)
	if isNamed && to.Name != "_" && isApplyChannel(from) {
		call := fmt.Sprintf("raftkit.Applied(%s, %s)", f.source(from), to.Name)
		f.insert(at, before+call+after)
	}
}

// hookLoopsAndGoroutines counts the iterations of loops that may busy-wait, and lets the kit delay
// the start of goroutines.
func hookLoopsAndGoroutines(f *sourceFile) {
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.ForStmt:
			if node.Post == nil {
				f.insert(node.Body.Lbrace+1, " raftkit.OnLoopIteration(); ")
			}
			if !f.isTest() && hasChannelReceive(node.Body) {
				f.insert(node.Body.Lbrace+1, " raftkit.OnEventLoopIteration(); ")
			}
		case *ast.GoStmt:
			if function, ok := node.Call.Fun.(*ast.FuncLit); ok {
				f.insert(function.Body.Lbrace+1, " raftkit.GoroutineStarted(); ")
			}
		}
		return true
	})
}

// hasChannelReceive reports whether a loop body directly receives from a channel.
func hasChannelReceive(body *ast.BlockStmt) bool {
	for _, statement := range body.List {
		if from, _ := receiveOperands(statement); from != nil {
			return true
		}
		if _, ok := statement.(*ast.SelectStmt); ok {
			return true
		}
	}
	return false
}

// hookPersister traces what a server persists, and its size.
func hookPersister(f *sourceFile) {
	for _, function := range f.functions() {
		if receiverType(function) != "Persister" || !strings.HasPrefix(function.Name.Name, "Save") {
			continue
		}
		saved := []string{"nil"}
		if name := receiverName(function); name != "" && name != "_" {
			saved[0] = name
		}
		for _, field := range function.Type.Params.List {
			for _, name := range field.Names {
				if f.source(field.Type) == "[]byte" && name.Name != "_" {
					saved = append(saved, name.Name)
				}
			}
		}
		f.insert(function.Body.Lbrace+1, " raftkit.Saved("+strings.Join(saved, ", ")+"); ")
	}
}

// generatedParamName returns the generated name of parameter i.
func generatedParamName(i int) string { return "p" + strconv.Itoa(i) }
