package main

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// TinyKV prescribes the names of types and fields, and each store drives its peers from one
// goroutine. Hooking a few functions therefore reveals the whole state, and locks need no hooks.

// storageReplacements maps the storage packages that TinyKV imports to the kit's replacements.
var storageReplacements = map[string]string{
	"github.com/Connor1996/badger":         "raftkit/badger",
	"github.com/Connor1996/badger/options": "raftkit/badger/options",
	"github.com/Connor1996/badger/table":   "raftkit/badger/table",
	"github.com/Connor1996/badger/y":       "raftkit/badger/y",
	"github.com/shirou/gopsutil/disk":      "raftkit/gopsutil/disk",
	"github.com/shirou/gopsutil/v3/disk":   "raftkit/gopsutil/disk",
}

// hookTinyKVPackages instruments the packages of the TinyKV module.
func (h *hooks) hookTinyKVPackages() error {
	if h.disabled.peers {
		h.notes = append(h.notes, "peer states are not shown because a hook failed to compile.")
	}
	if h.disabled.callbacks {
		h.notes = append(h.notes,
			"responses are not checked because your Callback differs from the course's.")
	}
	for _, pkg := range h.packages {
		if h.packagePath(pkg) == "" {
			continue
		}
		hook := func(files []*sourceFile) { h.hookTinyKVPackage(pkg, files) }
		if err := h.hookPackage(pkg, hook); err != nil {
			return err
		}
	}
	return nil
}

func (h *hooks) hookTinyKVPackage(pkg goPackage, files []*sourceFile) {
	path := h.packagePath(pkg)
	if path == raftTestPackage && h.hasStoreTests() && !h.disabled.peers &&
		!h.disabled.assignments {
		h.assignments = hookAssignments(files, "Raft")
	}
	hasEntries := hasEntriesField(files)
	for _, file := range files {
		file.replaceStorageImports()
		if h.isStudentPackage(pkg) {
			hookLoopsAndGoroutines(file)
		}
		h.hookTinyKV(path, file, hasEntries)
	}
	if pkg.Dir == h.dir && len(files) > 0 {
		files[0].footer += "\nfunc init() { raftkit.InitStores() }\n"
		h.addStoreTests()
	}
}

const (
	// powerFailureTestName is the name of the test that the kit adds to the store tests.
	powerFailureTestName = "TestPowerFails"
	// powerFailureTestFile is the name of the overlay file that contains the power failure test.
	powerFailureTestFile = "raftkit_power_test.go"
)

// addStoreTests adds the kit's own tests: one in which clients write while stores lose power, and
// the interactive test, which needs the peer hooks to find leaders.
func (h *hooks) addStoreTests() {
	add := func(name, template string) {
		text := strings.ReplaceAll(kitFiles[template], "MODULE", h.tinykvModule())
		h.overlay(filepath.Join(h.dir, name), strings.TrimPrefix(text, "//go:build ignore\n"))
	}
	h.added = nil
	if h.hasStoreTests() && !h.disabled.power {
		h.added = []string{powerFailureTestName}
		add(powerFailureTestFile, "power/power.go")
	}
	h.isInteractive = h.hasStoreTests() && !h.disabled.interactive && !h.disabled.peers
	if h.isInteractive {
		add(interactiveTestFile, "interactive/stores.go")
	}
}

func (f *sourceFile) replaceStorageImports() {
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if substitute := storageReplacements[path]; substitute != "" {
			f.replace(spec.Path, strconv.Quote(substitute))
		}
	}
}

func (h *hooks) hasStoreTests() bool {
	return h.packagePath(goPackage{Dir: h.dir}) == storeTestPackage
}

// hookTinyKV instruments a file of the package at path. The 2A and 3A tests run each Raft in
// isolation, so peer states are not traced there.
func (h *hooks) hookTinyKV(path string, f *sourceFile, hasEntries bool) {
	switch path {
	case raftTestPackage:
		if h.hasStoreTests() && !h.disabled.peers {
			f.hookTinyKVRaft(hasEntries)
		} else if !h.disabled.peers && !f.isTest() {
			f.hookContracts()
		}
	case "log":
		f.disableLogging()
	case "kv/raftstore", "kv/raftstore/message":
		f.hookNewPeer()
		f.hookStoreMetaWrites()
		if !h.disabled.callbacks {
			f.hookCallbacks()
		}
	case storeTestPackage:
		f.hookTesterTakeover()
		f.hookStores()
	}
}

// mutatingMethods maps each method that can change a peer to the selector expression that leads
// from the method's receiver to its Raft struct.
var mutatingMethods = map[string]string{
	"Raft.Step": "", "Raft.tick": "", "Raft.addNode": "", "Raft.removeNode": "",
	"RawNode.Ready": ".Raft", "RawNode.Advance": ".Raft",
}

// hookTinyKVRaft traces a peer's state whenever one of the mutatingMethods returns.
func (f *sourceFile) hookTinyKVRaft(hasEntries bool) {
	for _, function := range f.functions() {
		name := receiverType(function) + "." + function.Name.Name
		selector, ok := mutatingMethods[name]
		receiver := receiverName(function)
		if receiverType(function) == "Raft" && receiver != "" {
			f.hookQueuedMessages(function, receiver)
		}
		if !ok || receiver == "" {
			continue
		}
		raft := receiver + selector
		text := fmt.Sprintf(" %s.raftkitEnter(); defer %s.raftkitPeer.Leave(); ", raft, raft)
		switch name {
		case "Raft.Step":
			text += fmt.Sprintf("%s.raftkitPeer.OnMessage(%s, len(%s.msgs)); ", raft,
				messageLiteral(paramName(function, 0)), raft)
		case "Raft.addNode", "Raft.removeNode":
			text += raft + ".raftkitPeer.OnConfChange(); "
		case "Raft.tick":
			text += raft + ".raftkitPeer.OnTick(); "
		case "RawNode.Ready":
			text += raft + ".raftkitPeer.OnReady(); "
		case "RawNode.Advance":
			text += "defer " + raft + ".raftkitPeer.OnAdvance()(); "
		}
		f.insert(function.Body.Lbrace+1, text)
	}
	if f.addField("Raft", "raftkitPeer raftkit.Peer") {
		terms := ""
		if hasEntries {
			terms = inMemoryTermSource
		}
		parts := strings.NewReplacer("MESSAGE", messageLiteral("r.msgs[nth]"), "TERMS", terms)
		f.footer += parts.Replace(enterRaftSource)
	}
}

// hookQueuedMessages records the call stack of each statement that queues a message. The store
// sends the message later, when the code that decided to send it is no longer on the stack.
func (f *sourceFile) hookQueuedMessages(function *ast.FuncDecl, raft string) {
	queue := raft + ".msgs"
	forEachStatement(function.Body, func(statement ast.Stmt) {
		text := f.source(statement)
		if strings.HasPrefix(text, queue+" = append("+queue+",") {
			f.insert(statement.End(), fmt.Sprintf("; %s.raftkitPeer.OnQueued(len(%s))",
				raft, queue))
		}
	})
}

// messageLiteral returns an expression that converts the named message to a raftkit.Message.
func messageLiteral(name string) string {
	return strings.Replace("raftkit.Message{Kind: int(M.MsgType), Entries: len(M.Entries), "+
		"From: M.From, To: M.To, Term: M.Term, LogTerm: M.LogTerm, Index: M.Index, "+
		"Commit: M.Commit, Reject: M.Reject}", "M.", name+".", -1)
}

// entriesField matches the course's declaration of RaftLog.entries.
var entriesField = regexp.MustCompile(`(?s)type RaftLog struct \{[^}]*\n\s*entries\s+\[\]pb\.Entry`)

// hasEntriesField reports whether RaftLog still has the course's entries field.
func hasEntriesField(files []*sourceFile) bool {
	for _, f := range files {
		if entriesField.MatchString(f.text) {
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
		p.Read = func() raftkit.PeerState {
			return raftkit.PeerState{ID: r.id, Term: r.Term, Vote: r.Vote,
				IsLeader: r.State == StateLeader, Commit: r.RaftLog.committed,
				Applied: r.RaftLog.applied, Last: r.RaftLog.LastIndex(), Messages: len(r.msgs)}
		}
		p.TermOf = func(index uint64) (uint64, error) {
			TERMS
			return r.RaftLog.Term(index)
		}
		p.Members = func() []uint64 { return nodes(r) }
		p.QueuedMessage = func(nth int) raftkit.Message { return MESSAGE }
		// Trace the restored state before the first message changes it.
		p.Enter()
		p.Leave()
	}
	p.Enter()
}
`

// disableLogging forces TinyKV's log level to fatal. Some solutions log every message, which
// dominates the run time.
func (f *sourceFile) disableLogging() {
	for _, function := range f.functions() {
		level := ""
		switch receiverType(function) + "." + function.Name.Name {
		case "Logger.SetLevel":
			level = "LOG_LEVEL_FATAL"
		case "Logger.SetLevelByString":
			level = strconv.Quote("fatal")
		default:
			continue
		}
		f.insert(function.Body.Lbrace+1, fmt.Sprintf(" %s = %s; ", paramName(function, 0), level))
	}
}

// hookNewPeer instruments NewPeer to register each peer's region and store with the kit, because
// the Raft struct contains neither.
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
			text = " raftkit.RegisterDatabases(PEER.GetStoreId(), " +
				engines + ".Kv, " + engines + ".Raft);"
		}
		text += " for _, one := range REGION.GetPeers() " +
			"{ raftkit.RegisterPeer(REGION.GetId(), one.GetStoreId(), one.GetId()) }; " +
			"raftkitSaved, _ := REGION.Marshal(); raftkit.PeerCreated(REGION.GetId(), " +
			"PEER.GetStoreId(), PEER.GetId(), len(REGION.GetPeers()), raftkitSaved); "
		text = strings.ReplaceAll(text, "PEER", peer)
		f.insert(function.Body.Lbrace+1, strings.ReplaceAll(text, "REGION", region))
	}
}

// hookStores instruments the test cluster. It adds latency to requests, messages and store startup,
// and traces store restarts and network faults.
func (f *sourceFile) hookStores() {
	for _, function := range f.functions() {
		begin := function.Body.Lbrace + 1
		switch receiverType(function) + "." + function.Name.Name {
		case "NodeSimulator.CallCommandOnStore":
			f.insert(begin, fmt.Sprintf(" raftkit.BeforeStoreRequest(); "+
				"if raftkit.IsDown(%s) { return nil, nil }; ",
				paramName(function, 0)))
			f.hookStoreResponses(function)
		case "Cluster.StartServer":
			f.insert(begin, fmt.Sprintf(" defer raftkit.StoreStarting(%s)(); ",
				paramName(function, 0)))
		case "NodeSimulator.StopStore":
			store := paramName(function, 0)
			f.insert(begin, fmt.Sprintf(" raftkit.StoreStopping(%s); defer raftkit.StoreStopped(%s); ",
				store, store))
		case "MockTransport.AddFilter":
			f.insert(begin, strings.Replace(" if f, ok := FILTER.(*PartitionFilter); ok "+
				"{ raftkit.Partition(f.s1, f.s2) } else { raftkit.FilterAdded(FILTER) }; ",
				"FILTER", paramName(function, 0), -1))
		case "MockTransport.ClearFilters":
			f.insert(begin, " raftkit.FiltersCleared(); ")
		case "Cluster.MustPutCF", "Cluster.MustDeleteCF", "Cluster.GetCF", "Cluster.Scan":
			f.hookClientMethod(function)
		case "MockTransport.Send":
			f.hookTransportSend(function)
		}
	}
}

// clientWrappers holds the wrapper bodies for the tests' client methods, keyed by signature.
var clientWrappers = map[string]string{
	"string, []byte, []byte": `q := raftkit.StoreRequestStarted("Put", p0, p1, p2)
	CALL
	raftkit.StoreRequestFinished(q)`,
	"string, []byte": `q := raftkit.StoreRequestStarted("Delete", p0, p1)
	CALL
	raftkit.StoreRequestFinished(q)`,
	"string, []byte ([]byte)": `q := raftkit.StoreRequestStarted("Get", p0, p1)
	value := CALL
	raftkit.StoreRequestFinished(q, value)
	return value`,
	"[]byte, []byte ([][]byte)": `ends := raftkit.ScanStarted(p0, p1)
	values := CALL
	ends(values)
	return values`,
}

// hookClientMethod traces a client method's request and result, unless the student has changed its
// signature.
func (f *sourceFile) hookClientMethod(function *ast.FuncDecl) {
	s := f.signature(function)
	key := strings.TrimSpace(strings.Join(s.types, ", ") + " " + s.results)
	if body := clientWrappers[key]; body != "" {
		f.wrapMethod(function, body)
	}
}

// hookStoreResponses tracks store responses in order to report regions that are unavailable.
func (f *sourceFile) hookStoreResponses(function *ast.FuncDecl) {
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

// skipMessageFormatting stops the transport from formatting each dropped message into an error.
// During a partition, that can take a third of the run time.
func (f *sourceFile) skipMessageFormatting(function *ast.FuncDecl) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		if ok && (f.source(call.Fun) == "fmt.Sprintf" || f.source(call.Fun) == "fmt.Errorf") {
			for _, argument := range call.Args[1:] {
				if f.source(argument) == paramName(function, 0) {
					f.replace(argument, `"of Raft"`)
				}
			}
		}
		return true
	})
}

// hookTransportSend instruments the transport to trace each message. If delivery may be delayed,
// the message is copied first, as it would be by serialization on a real network.
func (f *sourceFile) hookTransportSend(function *ast.FuncDecl) {
	f.skipMessageFormatting(function)
	typ := f.signature(function).types[0]
	f.wrapMethod(function, fmt.Sprintf(`send := func() error { return CALL }
	if p0.Message == nil {
		return send() // a tombstone message for a removed peer
	}
	if raftkit.HasDelays() {
		p0 = raftkitCopy(p0)
	}
	m := p0.Message
	raftkit.RegisterPeer(p0.GetRegionId(), p0.GetToPeer().GetStoreId(), m.To)
	termOf := func(nth int) uint64 { return m.Entries[nth].Term }
	return raftkit.Deliver(%s, termOf, send)`, messageLiteral("m")))
	f.footer += fmt.Sprintf(`
func raftkitCopy(message %s) %s {
	copied := new(%s)
	if data, err := message.Marshal(); err != nil || copied.Unmarshal(data) != nil {
		return message
	}
	return copied
}
`, typ, typ, strings.TrimPrefix(typ, "*"))
}
