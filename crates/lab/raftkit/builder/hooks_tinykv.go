package main

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// The course fixes names, and one goroutine of each store changes its peers. So a few functions
// show the whole state, and no lock needs a hook.

// databases are the packages that the kit replaces: what a store uses of its disk.
var databases = map[string]string{
	"github.com/Connor1996/badger":         "raftkit/badger",
	"github.com/Connor1996/badger/options": "raftkit/badger/options",
	"github.com/Connor1996/badger/table":   "raftkit/badger/table",
	"github.com/Connor1996/badger/y":       "raftkit/badger/y",
	"github.com/shirou/gopsutil/disk":      "raftkit/gopsutil/disk",
	"github.com/shirou/gopsutil/v3/disk":   "raftkit/gopsutil/disk",
}

// writeTinyKV changes copies of the files of a TinyKV.
func (h *hooks) writeTinyKV() error {
	if h.missing.peers {
		h.notes = append(h.notes, "the state of peers is not shown: a hook does not compile here.")
	}
	if h.missing.callbacks {
		h.notes = append(h.notes, "responses are not checked: your Callback is not that of the course.")
	}
	for _, one := range h.packages {
		path := h.pathIn(one)
		if path == "" {
			continue
		}
		files, err := h.parse(one, one.Dir == h.folder)
		if err != nil {
			return err
		}
		if path == raftTests && h.hasStores() && !h.missing.peers && !h.missing.assignments {
			h.assignments = hookAssignments(files, "Raft")
		}
		hasEntries := keepsEntries(files)
		for _, file := range files {
			file.hookDatabases()
			if h.isOfStudent(one) {
				hookTurns(file)
			}
			h.hookTinyKV(path, file, hasEntries)
		}
		if one.Dir == h.folder && len(files) > 0 {
			files[0].footer += "\nfunc init() { raftkit.BeginStores() }\n"
			if err := h.addPowerTest(); err != nil {
				return err
			}
			if err := h.addStoresByHand(); err != nil {
				return err
			}
		}
		if err := h.copy(files); err != nil {
			return err
		}
	}
	return h.writeKit()
}

const (
	// powerTest is a test that the kit adds to those of the stores.
	powerTest = "TestPowerFails"
	// powerFile is where Go believes it to be.
	powerFile = "raftkit_power_test.go"
)

// addPowerTest lets clients write while the power of stores fails.
func (h *hooks) addPowerTest() error {
	h.added = nil
	if !h.hasStores() || h.missing.power {
		return nil
	}
	h.added = []string{powerTest}
	text := strings.Replace(kitFiles["power/power.go"], "MODULE", h.tinykvModule(), 1)
	text = strings.TrimPrefix(text, "//go:build ignore\n")
	return h.copyAs(filepath.Join(h.folder, powerFile), text)
}

func (f *sourceFile) hookDatabases() {
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if ours := databases[path]; ours != "" {
			f.replace(spec.Path, strconv.Quote(ours))
		}
	}
}

func (h *hooks) hasStores() bool { return h.pathIn(goPackage{Dir: h.folder}) == storeTests }

// hookTinyKV changes a file of the package with this path. In the tests of 2A and 3A, each Raft is
// alone, so nothing follows from their states.
func (h *hooks) hookTinyKV(path string, f *sourceFile, hasEntries bool) {
	switch path {
	case raftTests:
		if h.hasStores() && !h.missing.peers {
			f.hookRaft(hasEntries)
		}
	case "log":
		f.hookLog()
	case "kv/raftstore", "kv/raftstore/message":
		f.hookNewPeer()
		if !h.missing.callbacks {
			f.hookCallbacks()
		}
	case storeTests:
		f.hookTakeOver()
		f.hookStores()
	}
}

// changing are the functions that can change a peer, with the way from their receiver to the Raft.
var changing = map[string]string{
	"Raft.Step": "", "Raft.tick": "", "Raft.addNode": "", "Raft.removeNode": "",
	"RawNode.Ready": ".Raft", "RawNode.Advance": ".Raft",
}

// hookRaft shows the state of a peer whenever one of these functions ends.
func (f *sourceFile) hookRaft(hasEntries bool) {
	for _, function := range f.functions() {
		name := receiver(function) + "." + function.Name.Name
		way, ok := changing[name]
		names := receiverNames(function)
		if !ok || len(names) == 0 {
			continue
		}
		raft := names[0].Name + way
		text := fmt.Sprintf(" %s.raftkitEnter(); defer %s.raftkitPeer.Leave(); ", raft, raft)
		switch name {
		case "Raft.Step":
			text += fmt.Sprintf("%s.raftkitPeer.Handles(%s, len(%s.msgs)); ", raft,
				messageIn(nameOf(function, 0)), raft)
		case "Raft.addNode", "Raft.removeNode":
			text += raft + ".raftkitPeer.ChangesMembers(); "
		case "Raft.tick":
			text += raft + ".raftkitPeer.Ticks(); "
		case "RawNode.Advance":
			text += raft + ".raftkitPeer.Advances(); "
		}
		f.insert(function.Body.Lbrace+1, text)
	}
	if f.addField("Raft", "raftkitPeer raftkit.Peer") {
		terms := ""
		if hasEntries {
			terms = termInMemory
		}
		parts := strings.NewReplacer("MESSAGE", messageIn("r.msgs[nth]"), "TERMS", terms)
		f.footer += parts.Replace(enterRaft)
	}
}

// messageIn copies what the trace tells of a message.
func messageIn(name string) string {
	return strings.Replace("raftkit.Message{Kind: int(M.MsgType), Entries: len(M.Entries), "+
		"From: M.From, To: M.To, Term: M.Term, LogTerm: M.LogTerm, Index: M.Index, "+
		"Commit: M.Commit, Reject: M.Reject}", "M.", name+".", -1)
}

// entriesField is how the course declares the entries of a RaftLog.
var entriesField = regexp.MustCompile(`(?s)type RaftLog struct \{[^}]*\n\s*entries\s+\[\]pb\.Entry`)

// keepsEntries tells whether the log has its entries where the course puts them.
func keepsEntries(files []*sourceFile) bool {
	for _, f := range files {
		if entriesField.MatchString(f.text) {
			return true
		}
	}
	return false
}

// termInMemory comes before the student's Term. Some ask their storage first, which has replaced
// entries until the next Ready is saved.
const termInMemory = `if all := r.RaftLog.entries; len(all) > 0 {
				at := index - all[0].Index
				if at < uint64(len(all)) && all[at].Index == index && all[at].Term > 0 {
					return all[at].Term, nil
				}
			}`

const enterRaft = `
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
		p.Read = func() raftkit.PeerNumbers {
			return raftkit.PeerNumbers{ID: r.id, Term: r.Term, Vote: r.Vote,
				Leads: r.State == StateLeader, Commit: r.RaftLog.committed,
				Applied: r.RaftLog.applied, Last: r.RaftLog.LastIndex(), Messages: len(r.msgs)}
		}
		p.TermOf = func(index uint64) (uint64, error) {
			TERMS
			return r.RaftLog.Term(index)
		}
		p.Members = func() []uint64 { return nodes(r) }
		p.Sends = func(nth int) raftkit.Message { return MESSAGE }
	}
	p.Enter()
}
`

func receiverNames(function *ast.FuncDecl) []*ast.Ident {
	if function.Recv == nil {
		return nil
	}
	return function.Recv.List[0].Names
}

// hookLog switches the log off. Some print each message, which costs more than all the rest.
func (f *sourceFile) hookLog() {
	for _, function := range f.functions() {
		level := ""
		switch receiver(function) + "." + function.Name.Name {
		case "Logger.SetLevel":
			level = "LOG_LEVEL_FATAL"
		case "Logger.SetLevelByString":
			level = strconv.Quote("fatal")
		default:
			continue
		}
		f.insert(function.Body.Lbrace+1, fmt.Sprintf(" %s = %s; ", nameOf(function, 0), level))
	}
}

// hookNewPeer tells the region and the store of each peer. Its Raft does not know them.
func (f *sourceFile) hookNewPeer() {
	for _, function := range f.functions() {
		if function.Recv != nil || function.Name.Name != "NewPeer" {
			continue
		}
		names := map[string]string{}
		for _, field := range function.Type.Params.List {
			for _, name := range field.Names {
				names[f.source(field.Type)] = name.Name
			}
		}
		region, peer := names["*metapb.Region"], names["*metapb.Peer"]
		if region == "" || peer == "" {
			continue
		}
		text := ""
		if engines := names["*engine_util.Engines"]; engines != "" {
			text = " raftkit.DisksOf(PEER.GetStoreId(), " + engines + ".Kv, " + engines + ".Raft);"
		}
		text += " for _, one := range REGION.GetPeers() " +
			"{ raftkit.PeerKnown(REGION.GetId(), one.GetStoreId(), one.GetId()) }; " +
			"raftkitSaved, _ := REGION.Marshal(); raftkit.PeerMade(REGION.GetId(), " +
			"PEER.GetStoreId(), PEER.GetId(), len(REGION.GetPeers()), raftkitSaved); "
		text = strings.Replace(text, "PEER", peer, -1)
		f.insert(function.Body.Lbrace+1, strings.Replace(text, "REGION", region, -1))
	}
}

// hookStores gives requests, starts and messages their time, and shows what the tests do to stores
// and to their network.
func (f *sourceFile) hookStores() {
	for _, function := range f.functions() {
		begin := function.Body.Lbrace + 1
		switch receiver(function) + "." + function.Name.Name {
		case "NodeSimulator.CallCommandOnStore":
			f.insert(begin, fmt.Sprintf(" raftkit.ClientAsks(); if raftkit.IsDown(%s) { return nil, nil }; ",
				nameOf(function, 0)))
			f.hookReplies(function)
		case "Cluster.StartServer":
			f.insert(begin, fmt.Sprintf(" defer raftkit.StoreStarts(%s)(); ", nameOf(function, 0)))
		case "NodeSimulator.StopStore":
			store := nameOf(function, 0)
			f.insert(begin, fmt.Sprintf(" raftkit.StoreStops(%s); defer raftkit.StoreStopped(%s); ",
				store, store))
		case "MockTransport.AddFilter":
			f.insert(begin, strings.Replace(" if f, ok := FILTER.(*PartitionFilter); ok "+
				"{ raftkit.Partition(f.s1, f.s2) } else { raftkit.FilterAdded(FILTER) }; ",
				"FILTER", nameOf(function, 0), -1))
		case "MockTransport.ClearFilters":
			f.insert(begin, " raftkit.FiltersCleared(); ")
		case "Cluster.MustPutCF", "Cluster.MustDeleteCF", "Cluster.GetCF", "Cluster.Scan":
			f.hookClient(function)
		case "MockTransport.Send":
			f.hookSend(function)
		}
	}
}

// clientCalls are the bodies of the methods with which the tests ask the stores.
var clientCalls = map[string]string{
	"string, []byte, []byte": `q := raftkit.StoreAsked("Put", p0, p1, p2)
	CALL
	raftkit.StoreAnswered(q)`,
	"string, []byte": `q := raftkit.StoreAsked("Delete", p0, p1)
	CALL
	raftkit.StoreAnswered(q)`,
	"string, []byte ([]byte)": `q := raftkit.StoreAsked("Get", p0, p1)
	value := CALL
	raftkit.StoreAnswered(q, value)
	return value`,
	"[]byte, []byte ([][]byte)": `ends := raftkit.ScanBegins(p0, p1)
	values := CALL
	ends(values)
	return values`,
}

// hookClient shows what clients ask and get. Some students have changed these methods.
func (f *sourceFile) hookClient(function *ast.FuncDecl) {
	s := f.signature(function)
	of := strings.TrimSpace(strings.Join(s.types, ", ") + " " + s.results)
	if body := clientCalls[of]; body != "" {
		f.wrapMethod(function, body)
	}
}

// hookReplies shows what a store answers when clients get nowhere.
func (f *sourceFile) hookReplies(function *ast.FuncDecl) {
	s := f.signature(function)
	if len(s.types) < 2 || s.types[1] != "*raft_cmdpb.RaftCmdRequest" ||
		s.results != "(*raft_cmdpb.RaftCmdResponse, *badger.Txn)" {
		return
	}
	f.wrapMethod(function, `response, txn := CALL
	raftkit.StoreReplied(p0, p1.GetHeader().GetRegionId(), response != nil,
		response.GetHeader().GetError())
	return response, txn`)
}

// omitMessageTexts keeps the transport from printing each message that it drops into an error.
// Behind a partition, that can take a third of a run.
func (f *sourceFile) omitMessageTexts(function *ast.FuncDecl) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		if ok && (f.source(call.Fun) == "fmt.Sprintf" || f.source(call.Fun) == "fmt.Errorf") {
			for _, argument := range call.Args[1:] {
				if f.source(argument) == nameOf(function, 0) {
					f.replace(argument, `"of Raft"`)
				}
			}
		}
		return true
	})
}

// hookSend shows each message. If it travels for some time, a copy of it does: real stores send
// bytes, too.
func (f *sourceFile) hookSend(function *ast.FuncDecl) {
	f.omitMessageTexts(function)
	of := f.signature(function).types[0]
	f.wrapMethod(function, fmt.Sprintf(`send := func() error { return CALL }
	if p0.Message == nil {
		return send() // it tells a peer that it was removed
	}
	if raftkit.HasDelays() {
		p0 = raftkitCopy(p0)
	}
	m := p0.Message
	raftkit.PeerKnown(p0.GetRegionId(), p0.GetToPeer().GetStoreId(), m.To)
	termOf := func(nth int) uint64 { return m.Entries[nth].Term }
	return raftkit.Deliver(%s, termOf, send)`, messageIn("m")))
	f.footer += fmt.Sprintf(`
func raftkitCopy(message %s) %s {
	copied := new(%s)
	if data, err := message.Marshal(); err != nil || copied.Unmarshal(data) != nil {
		return message
	}
	return copied
}
`, of, of, strings.TrimPrefix(of, "*"))
}
