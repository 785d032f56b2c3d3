package instrument

import (
	"fmt"
	"go/ast"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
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
func hookContracts(f *source.File) {
	edits := len(f.Edits)
	for _, function := range f.Functions() {
		s := f.Signature(function)
		name := function.Name.Name
		site := fmt.Sprintf(`raftkitContract.Site{Line: "%s:%d", Function: %q}`, f.Name(),
			f.Line(function.Pos()), name)
		begin := function.Body.Lbrace + 1
		switch name := source.ReceiverType(function) + "." + name; {
		case name == "Raft.tick":
			f.Insert(begin, " defer func() { raftkitContract.Ticked("+site+", len("+
				source.ReceiverName(function)+".msgs)) }(); ")
		case checkedFunction.MatchString(name) && !strings.Contains(s.Arguments+s.Results, ","):
			wrapInContract(f, function, site)
		}
		isHandler := !senderName.MatchString(name) && (s.Results == "" || s.Results == "(error)")
		for nth, typ := range s.Types {
			m := source.ParamName(function, nth)
			if isHandler && messageType.MatchString(typ) && m != "_" && m != "nil" {
				f.Insert(begin, " raftkitContract.Handles("+site+", uint64("+m+".MsgType)); ")
			}
		}
	}
	if len(f.Edits) > edits {
		f.Insert(f.Syntax.Name.End(), `; import raftkitContract "raftkit/contract"`)
	}
}

func wrapInContract(f *source.File, function *ast.FuncDecl, site string) {
	s := f.Signature(function)
	receiver := "nil"
	if function.Recv != nil {
		receiver = "raftkitSelf"
	}
	argument := "nil"
	if s.Arguments != "" {
		argument = s.Arguments
	}
	call := "CALL; check(nil)"
	if s.Results != "" {
		call = "result := CALL; check(result); return result"
	}
	f.WrapMethod(function, fmt.Sprintf("check := raftkitContract.Before(%s, %s, %s); %s", site,
		receiver, argument, call))
}
