package main

import (
	"fmt"
	"go/ast"
	"regexp"
	"strings"
)

var (
	// checkedFunction matches the functions of the skeleton that package contract has rules for.
	checkedFunction = regexp.MustCompile(`^(\.newRaft|RaftLog\.(nextEnts|unstableEntries)|` +
		`Raft\.(Step|becomeCandidate|becomeLeader|handleAppendEntries|handleSnapshot))$`)
	messageType = regexp.MustCompile(`^(pb|eraftpb)\.Message$`)
	// senderName matches functions that are passed a message to send, not one to handle.
	senderName = regexp.MustCompile(`(?i)^(send|push|append|add|enqueue)(msg|message)?$`)
)

// hookContracts instruments a file of the raft package for its unit tests.
func (f *sourceFile) hookContracts() {
	edits := len(f.edits)
	for _, function := range f.functions() {
		s := f.signature(function)
		name := function.Name.Name
		site := fmt.Sprintf(`raftkitContract.Site{Line: "%s:%d", Function: %q}`, f.name(),
			f.line(function.Pos()), name)
		begin := function.Body.Lbrace + 1
		switch name := receiverType(function) + "." + name; {
		case name == "Raft.tick":
			f.insert(begin, " defer func() { raftkitContract.Ticked("+site+", len("+
				receiverName(function)+".msgs)) }(); ")
		case checkedFunction.MatchString(name) && !strings.Contains(s.arguments+s.results, ","):
			f.wrapInContract(function, site)
		}
		isHandler := !senderName.MatchString(name) && (s.results == "" || s.results == "(error)")
		for nth, typ := range s.types {
			m := paramName(function, nth)
			if isHandler && messageType.MatchString(typ) && m != "_" && m != "nil" {
				f.insert(begin, " raftkitContract.Handles("+site+", uint64("+m+".MsgType)); ")
			}
		}
	}
	if len(f.edits) > edits {
		f.insert(f.syntax.Name.End(), `; import raftkitContract "raftkit/contract"`)
	}
}

func (f *sourceFile) wrapInContract(function *ast.FuncDecl, site string) {
	s := f.signature(function)
	receiver := "nil"
	if function.Recv != nil {
		receiver = "raftkitSelf"
	}
	argument := "nil"
	if s.arguments != "" {
		argument = s.arguments
	}
	call := "CALL; check(nil)"
	if s.results != "" {
		call = "result := CALL; check(result); return result"
	}
	f.wrapMethod(function, fmt.Sprintf("check := raftkitContract.Before(%s, %s, %s); %s", site,
		receiver, argument, call))
}
