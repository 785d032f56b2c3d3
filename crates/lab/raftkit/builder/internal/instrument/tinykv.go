package instrument

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"raftkit/builder/internal/assignments"
	"raftkit/builder/internal/kitfiles"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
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
	if h.disabled.Peers {
		h.Notes = append(h.Notes, "peer states are not shown because a hook failed to compile.")
	}
	if h.disabled.callbacks {
		h.Notes = append(h.Notes,
			"responses are not checked because your Callback differs from the course's.")
	}
	for _, pkg := range h.Packages {
		if h.PackagePath(pkg) == "" {
			continue
		}
		hook := func(files []*source.File) { h.hookTinyKVPackage(pkg, files) }
		if err := h.hookPackage(pkg, hook); err != nil {
			return err
		}
	}
	return nil
}

func (h *hooks) hookTinyKVPackage(pkg project.GoPackage, files []*source.File) {
	path := h.PackagePath(pkg)
	if path == project.RaftTestPackage && h.hasStoreTests() && !h.disabled.Peers &&
		!h.disabled.assignments {
		h.assignments = assignments.Hook(files, "Raft")
	}
	hasEntries := hasEntriesField(files)
	for _, file := range files {
		replaceStorageImports(file)
		if h.IsStudentPackage(pkg) {
			hookLoopsAndGoroutines(file)
		}
		h.hookTinyKV(path, file, hasEntries)
	}
	if pkg.Dir == h.Dir && len(files) > 0 {
		files[0].Footer += "\nfunc init() { raftkitTinyKV.Init() }\n"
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
// the generated test, which needs the peer hooks to find leaders.
func (h *hooks) addStoreTests() {
	add := func(name, template string) {
		text := strings.ReplaceAll(kitfiles.Sources[template], "MODULE", h.tinykvModule())
		h.addFile(filepath.Join(h.Dir, name), strings.TrimPrefix(text, "//go:build ignore\n"))
	}
	h.AddedTests = nil
	if h.hasStoreTests() && !h.disabled.power {
		h.AddedTests = []string{powerFailureTestName}
		add(powerFailureTestFile, "templates/power.go")
	}
	h.CanGenerate = h.hasStoreTests() && !h.disabled.generated && !h.disabled.Peers
	if h.CanGenerate {
		add(GeneratedTestFile, "templates/stores.go")
	}
}

func replaceStorageImports(f *source.File) {
	for _, spec := range f.Syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if substitute := storageReplacements[path]; substitute != "" {
			f.Replace(spec.Path, strconv.Quote(substitute))
		}
	}
}

func (h *hooks) hasStoreTests() bool {
	return h.PackagePath(project.GoPackage{Dir: h.Dir}) == project.StoreTestPackage
}

// hookTinyKV instruments a file of the package at path. The 2A and 3A tests run each Raft in
// isolation, so peer states are not traced there.
func (h *hooks) hookTinyKV(path string, f *source.File, hasEntries bool) {
	switch path {
	case project.RaftTestPackage:
		if h.hasStoreTests() && !h.disabled.Peers {
			hookTinyKVRaft(f, hasEntries)
		} else if !h.disabled.Peers && !f.IsTest() {
			hookContracts(f)
		}
	case "log":
		disableLogging(f)
	case "kv/raftstore", "kv/raftstore/message":
		hookNewPeer(f)
		hookStoreMetaWrites(f)
		if !h.disabled.callbacks {
			hookCallbacks(f)
		}
	case project.StoreTestPackage:
		hookStores(f)
	}
}

// disableLogging forces TinyKV's log level to fatal. Some solutions log every message, which
// dominates the run time.
func disableLogging(f *source.File) {
	for _, function := range f.Functions() {
		level := ""
		switch source.ReceiverType(function) + "." + function.Name.Name {
		case "Logger.SetLevel":
			level = "LOG_LEVEL_FATAL"
		case "Logger.SetLevelByString":
			level = strconv.Quote("fatal")
		default:
			continue
		}
		f.Insert(function.Body.Lbrace+1, fmt.Sprintf(" %s = %s; ", source.ParamName(function, 0), level))
	}
}

// hookNewPeer instruments NewPeer to register each peer's region and store with the kit, because
// the Raft struct contains neither.
func hookNewPeer(f *source.File) {
	for _, function := range f.Functions() {
		if function.Recv != nil || function.Name.Name != "NewPeer" {
			continue
		}
		names := map[string]string{}
		for _, field := range function.Type.Params.List {
			for _, name := range field.Names {
				names[f.TextOf(field.Type)] = name.Name
			}
		}
		region, peer := names["*metapb.Region"], names["*metapb.Peer"]
		if region == "" || peer == "" {
			continue
		}
		text := ""
		if engines := names["*engine_util.Engines"]; engines != "" {
			text = " raftkitTinyKV.RegisterDatabases(PEER.GetStoreId(), " +
				engines + ".Kv, " + engines + ".Raft);"
		}
		text += " for _, one := range REGION.GetPeers() " +
			"{ raftkitTinyKV.RegisterPeer(REGION.GetId(), one.GetStoreId(), one.GetId()) }; " +
			"raftkitSaved, _ := REGION.Marshal(); raftkitTinyKV.PeerCreated(REGION.GetId(), " +
			"PEER.GetStoreId(), PEER.GetId(), len(REGION.GetPeers()), raftkitSaved); "
		text = strings.ReplaceAll(text, "PEER", peer)
		f.Insert(function.Body.Lbrace+1, strings.ReplaceAll(text, "REGION", region))
	}
}

// tinykvModule returns the module path of the student's TinyKV.
func (h *hooks) tinykvModule() string {
	for _, pkg := range h.Packages {
		if h.PackagePath(pkg) == "kv/config" {
			return strings.TrimSuffix(pkg.ImportPath, "/kv/config")
		}
	}
	return ""
}
