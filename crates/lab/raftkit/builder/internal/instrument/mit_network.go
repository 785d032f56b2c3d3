package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"

	"raftkit/builder/internal/source"
)

// hookNetworkPackage instruments package labrpc, unless a hook is missing. With only some of them,
// the trace would show messages that never arrive, or links that never fail.
func (h *hooks) hookNetworkPackage(files []*source.File) {
	for _, file := range files {
		for _, feature := range hookNetwork(file) {
			h.found[feature] = true
		}
	}
	if len(h.missingFeatures(networkFeatures)) > 0 {
		for _, file := range files {
			file.Edits, file.Footer = nil, ""
		}
	}
}

// hookNetwork instruments a file of package labrpc to trace requests, their delivery and the state
// of network links. Each request is assigned an ID. It returns the features that the file has.
func hookNetwork(f *source.File) (found []testerFeature) {
	f.AddField("reqMsg", "raftkitID int")
	for _, function := range f.Functions() {
		if source.ReceiverType(function) == "ClientEnd" && wrapCall(f, function) {
			found = append(found, featureCall)
		}
		switch source.ReceiverType(function) + "." + function.Name.Name {
		case "Server.dispatch":
			found = append(found, featureDispatch)
			wrapDispatch(f, function)
		case "Network.LookupEnd":
			found = append(found, featureLookupEnd)
		case "Network.MakeEnd":
			found = append(found, featureMakeEnd)
			f.WrapMethod(function, `end := CALL
	raftkitMIT.EndpointCreated(raftkitSelf, end, p0)
	return end`)
		case "Network.Connect":
			found = append(found, featureConnect)
			f.Insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkitMIT.EndpointConnected(%s, %s); ",
				source.ParamName(function, 0), source.ParamName(function, 1)))
		case "Network.Enable":
			found = append(found, featureEnable)
			f.Insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkitMIT.LinkEnabled(%s, %s); ",
				source.ParamName(function, 0), source.ParamName(function, 1)))
		case "Network.Reliable", "Network.LongReordering", "Network.LongDelays":
			f.Insert(function.Body.Lbrace+1, fmt.Sprintf(" raftkitMIT.NetworkSet(%q, %s); ",
				function.Name.Name, source.ParamName(function, 0)))
		}
	}
	return found
}

// wrapCall wraps a method that sends a request: Call, or a student's variant with extra parameters.
// The last three parameters are the handler name, the arguments and the reply. It reports whether
// function is such a method.
func wrapCall(f *source.File, function *ast.FuncDecl) bool {
	s := f.Signature(function)
	request := findRequestInit(f, function)
	handler := len(s.Types) - 3
	if request == nil || handler < 0 || s.Types[handler] != "string" {
		return false
	}
	name := function.Name.Name
	f.Replace(function.Name, "raftkit"+name)
	f.Insert(function.Type.Params.Opening+1, "raftkitID int, ")
	f.Insert(request.End(), fmt.Sprintf("; %s.raftkitID = raftkitID", f.TextOf(request.Lhs[0])))
	f.AppendWrapper(function, fmt.Sprintf(`func (raftkitSelf %[1]s) %[2]s(%[3]s) %[4]s {
	raftkitMIT.BeforeRequest(raftkitSelf, %[7]s)
	call := raftkitMIT.CallStarted(raftkitSelf, %[6]s, %[7]s)
	ok := raftkitSelf.raftkit%[2]s(call, %[5]s)
	raftkitMIT.CallFinished(call, ok, %[8]s)
	return ok
}`, f.TextOf(function.Recv.List[0].Type), name, s.Parameters, s.Results, s.Arguments,
		source.GeneratedParamName(handler), source.GeneratedParamName(handler+1),
		source.GeneratedParamName(handler+2)))
	return true
}

// findRequestInit returns the statement "req := reqMsg{}", or nil.
func findRequestInit(f *source.File, function *ast.FuncDecl) *ast.AssignStmt {
	for _, statement := range function.Body.List {
		set, ok := statement.(*ast.AssignStmt)
		if ok && set.Tok == token.DEFINE && strings.Contains(f.TextOf(set.Rhs[0]), "reqMsg") {
			return set
		}
	}
	return nil
}

func wrapDispatch(f *source.File, function *ast.FuncDecl) {
	s := f.Signature(function)
	request := ""
	for i, goType := range s.Types {
		if strings.HasSuffix(goType, "reqMsg") {
			request = source.GeneratedParamName(i)
		}
	}
	f.Replace(function.Name, "raftkitDispatch")
	f.AppendWrapper(function, fmt.Sprintf(`func (raftkitSelf %s) dispatch(%s) (raftkitLost %s) {
	if raftkitMIT.DeliverRequest(%s.raftkitID) {
		reply := raftkitSelf.raftkitDispatch(%s)
		if raftkitMIT.DeliverReply(%s.raftkitID) {
			return reply
		}
	}
	return raftkitLost
}`, f.TextOf(function.Recv.List[0].Type), s.Parameters, strings.Trim(s.Results, "()"), request,
		s.Arguments, request))
}
