package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// hookNetwork instruments a file of package labrpc to trace requests, their delivery and the state
// of network links. Each request is assigned an ID.
func hookNetwork(f *sourceFile) {
	f.addField("reqMsg", "raftkitID int")
	for _, function := range f.functions() {
		if receiverType(function) == "ClientEnd" {
			f.wrapCall(function)
		}
		switch receiverType(function) + "." + function.Name.Name {
		case "Server.dispatch":
			f.wrapDispatch(function)
		case "Network.MakeEnd":
			f.wrapMethod(function, `end := CALL
	raftkit.EndpointCreated(raftkitSelf, end, p0)
	return end`)
		case "Network.Connect":
			f.insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkit.EndpointConnected(%s, %s); ",
				paramName(function, 0), paramName(function, 1)))
		case "Network.Enable":
			f.insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkit.LinkEnabled(%s, %s); ",
				paramName(function, 0), paramName(function, 1)))
		case "Network.Reliable", "Network.LongReordering", "Network.LongDelays":
			f.insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkit.NetworkSet(%q, %s); ",
				function.Name.Name, paramName(function, 0)))
		}
	}
}

// wrapCall wraps a method that sends a request: Call, or a student's variant with extra parameters.
// The last three parameters are the handler name, the arguments and the reply.
func (f *sourceFile) wrapCall(function *ast.FuncDecl) {
	s := f.signature(function)
	request := f.findRequestInit(function)
	handler := len(s.types) - 3
	if request == nil || handler < 0 || s.types[handler] != "string" {
		return
	}
	name := function.Name.Name
	f.replace(function.Name, "raftkit"+name)
	f.insert(function.Type.Params.Opening+1, "raftkitID int, ")
	f.insert(request.End(), fmt.Sprintf("; %s.raftkitID = raftkitID", f.source(request.Lhs[0])))
	f.appendWrapper(function, fmt.Sprintf(`func (raftkitSelf %[1]s) %[2]s(%[3]s) %[4]s {
	raftkit.BeforeRequest(raftkitSelf, %[7]s)
	call := raftkit.CallStarted(raftkitSelf, %[6]s, %[7]s)
	ok := raftkitSelf.raftkit%[2]s(call, %[5]s)
	raftkit.CallFinished(call, ok, %[8]s)
	return ok
}`, f.source(function.Recv.List[0].Type), name, s.parameters, s.results, s.arguments,
		generatedParamName(handler), generatedParamName(handler+1), generatedParamName(handler+2)))
}

// findRequestInit returns the statement "req := reqMsg{}", or nil.
func (f *sourceFile) findRequestInit(function *ast.FuncDecl) *ast.AssignStmt {
	for _, statement := range function.Body.List {
		set, ok := statement.(*ast.AssignStmt)
		if ok && set.Tok == token.DEFINE && strings.Contains(f.source(set.Rhs[0]), "reqMsg") {
			return set
		}
	}
	return nil
}

func (f *sourceFile) wrapDispatch(function *ast.FuncDecl) {
	s := f.signature(function)
	request := ""
	for i, goType := range s.types {
		if strings.HasSuffix(goType, "reqMsg") {
			request = generatedParamName(i)
		}
	}
	f.replace(function.Name, "raftkitDispatch")
	f.appendWrapper(function, fmt.Sprintf(`func (raftkitSelf %s) dispatch(%s) (raftkitLost %s) {
	if raftkit.DeliverRequest(%s.raftkitID) {
		reply := raftkitSelf.raftkitDispatch(%s)
		if raftkit.DeliverReply(%s.raftkitID) {
			return reply
		}
	}
	return raftkitLost
}`, f.source(function.Recv.List[0].Type), s.parameters, strings.Trim(s.results, "()"), request,
		s.arguments, request))
}

// paramName returns the name of the parameter at the given position, or "nil" if there is none.
func paramName(function *ast.FuncDecl, number int) string {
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
