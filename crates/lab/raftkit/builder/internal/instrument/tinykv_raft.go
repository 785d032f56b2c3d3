package instrument

import (
	"fmt"
	"go/ast"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
)

// mutatingMethods maps each method that can change a peer to the selector expression that leads
// from the method's receiver to its Raft struct.
var mutatingMethods = map[string]string{
	"Raft.Step": "", "Raft.tick": "", "Raft.addNode": "", "Raft.removeNode": "",
	"RawNode.Ready": ".Raft", "RawNode.Advance": ".Raft",
}

// hookTinyKVRaft traces a peer's state whenever one of the mutatingMethods returns.
func hookTinyKVRaft(f *source.File, hasEntries bool) {
	for _, function := range f.Functions() {
		name := source.ReceiverType(function) + "." + function.Name.Name
		selector, ok := mutatingMethods[name]
		receiver := source.ReceiverName(function)
		if source.ReceiverType(function) == "Raft" && receiver != "" {
			hookQueuedMessages(f, function, receiver)
		}
		if !ok || receiver == "" {
			continue
		}
		raft := receiver + selector
		text := fmt.Sprintf(" %s.raftkitEnter(); defer %s.raftkitPeer.Leave(); ", raft, raft)
		switch name {
		case "Raft.Step":
			text += fmt.Sprintf("%s.raftkitPeer.OnMessage(%s, len(%s.msgs)); ", raft,
				messageLiteral(source.ParamName(function, 0)), raft)
		case "Raft.addNode", "Raft.removeNode":
			text += raft + ".raftkitPeer.OnConfChange(); "
		case "Raft.tick":
			text += raft + ".raftkitPeer.OnTick(); "
		case "RawNode.Ready":
			text += raft + ".raftkitPeer.OnReady(); "
		case "RawNode.Advance":
			text += "defer " + raft + ".raftkitPeer.OnAdvance()(); "
		}
		f.Insert(function.Body.Lbrace+1, text)
	}
	if f.AddField("Raft", "raftkitPeer raftkitTinyKV.Peer") {
		terms := ""
		if hasEntries {
			terms = inMemoryTermSource
		}
		parts := strings.NewReplacer("MESSAGE", messageLiteral("r.msgs[nth]"), "TERMS", terms)
		f.Footer += parts.Replace(enterRaftSource)
	}
}

// hookQueuedMessages records the call stack of each statement that queues a message. The store
// sends the message later, when the code that decided to send it is no longer on the stack.
func hookQueuedMessages(f *source.File, function *ast.FuncDecl, raft string) {
	queue := raft + ".msgs"
	source.ForEachStatement(function.Body, func(statement ast.Stmt) {
		text := f.TextOf(statement)
		if strings.HasPrefix(text, queue+" = append("+queue+",") {
			f.Insert(statement.End(), fmt.Sprintf("; %s.raftkitPeer.OnQueued(len(%s))",
				raft, queue))
		}
	})
}

// messageLiteral returns an expression that converts the named message to a raftkitTinyKV.Message.
func messageLiteral(name string) string {
	return strings.Replace("raftkitTinyKV.Message{Kind: int(M.MsgType), Entries: len(M.Entries), "+
		"From: M.From, To: M.To, Term: M.Term, LogTerm: M.LogTerm, Index: M.Index, "+
		"Commit: M.Commit, Reject: M.Reject}", "M.", name+".", -1)
}

// entriesField matches the course's declaration of RaftLog.entries.
var entriesField = regexp.MustCompile(`(?s)type RaftLog struct \{[^}]*\n\s*entries\s+\[\]pb\.Entry`)

// hasEntriesField reports whether RaftLog still has the course's entries field.
func hasEntriesField(files []*source.File) bool {
	for _, f := range files {
		if entriesField.MatchString(f.Text) {
			return true
		}
	}
	return false
}

// inMemoryTermSource is code that looks up a term in RaftLog.entries, before falling back to the
// student's Term method. In some solutions, Term queries storage first, which still holds
// overwritten entries until the next Ready is persisted.
const inMemoryTermSource = `if all := r.RaftLog.entries; len(all) > 0 {
				at := index - all[0].Index
				if at < uint64(len(all)) && all[at].Index == index && all[at].Term > 0 {
					return all[at].Term, nil
				}
			}`

const enterRaftSource = `
func (r *Raft) raftkitEnter() {
	p := &r.raftkitPeer
	if p.Read == nil {
		p.First = func() (first uint64) {
			if r.RaftLog.storage != nil {
				first, _ = r.RaftLog.storage.FirstIndex()
			}
			return first
		}
		p.Commit = func() uint64 { return r.RaftLog.committed }
		p.Applied = func() uint64 { return r.RaftLog.applied }
		p.Read = func() raftkitTinyKV.PeerState {
			return raftkitTinyKV.PeerState{ID: r.id, Term: r.Term, Vote: r.Vote,
				IsLeader: r.State == StateLeader, Commit: r.RaftLog.committed,
				Applied: r.RaftLog.applied, Last: r.RaftLog.LastIndex(), Messages: len(r.msgs)}
		}
		p.TermOf = func(index uint64) (uint64, error) {
			TERMS
			return r.RaftLog.Term(index)
		}
		p.Members = func() []uint64 { return nodes(r) }
		p.QueuedMessage = func(nth int) raftkitTinyKV.Message { return MESSAGE }
		// Trace the restored state before the first message changes it.
		p.Enter()
		p.Leave()
	}
	p.Enter()
}
`
