package main

import (
	"go/ast"
	"path/filepath"
	"strings"
)

// addInteractiveStoreTest adds the interactive test for TinyKV. It needs the peer hooks to find
// leaders.
func (h *hooks) addInteractiveStoreTest() error {
	h.isInteractive = h.hasStoreTests() && !h.disabledHooks.interactive && !h.disabledHooks.peers
	if !h.isInteractive {
		return nil
	}
	text := strings.Replace(kitFiles["interactive/stores.go"], "MODULE", h.tinykvModule(), -1)
	text = strings.TrimPrefix(text, "//go:build ignore\n")
	return h.writeOverlayFile(filepath.Join(h.dir, interactiveTestFile), text)
}

// tinykvModule returns the module path of the student's TinyKV.
func (h *hooks) tinykvModule() string {
	for _, pkg := range h.packages {
		if h.packagePath(pkg) == "kv/config" {
			return strings.TrimSuffix(pkg.ImportPath, "/kv/config")
		}
	}
	return ""
}

// hookTesterTakeover makes the TinyKV tester block once the user has taken control of the cluster.
// The tester checks for this after each wait, and before and after each change to the cluster.
func (f *sourceFile) hookTesterTakeover() {
	hookTesterSleeps(f)
	for _, function := range f.functions() {
		begin := function.Body.Lbrace + 1
		switch receiverType(function) + "." + function.Name.Name {
		case "Cluster.Start":
			f.insertAtMethodStart(function, " raftkit.ClusterStarting(RECEIVER); ")
		case "Cluster.StopServer", "Cluster.Shutdown", "Cluster.AddFilter", "Cluster.ClearFilters":
			f.insert(begin, " raftkit.BlockIfTakenOver(); defer raftkit.BlockIfTakenOver(); ")
		case ".SleepMS", "NodeSimulator.CallCommandOnStore":
			f.insert(begin, " defer raftkit.BlockIfTakenOver(); ")
		}
	}
}

func (f *sourceFile) insertAtMethodStart(function *ast.FuncDecl, text string) {
	if names := receiverNames(function); len(names) > 0 {
		f.insert(function.Body.Lbrace+1, strings.Replace(text, "RECEIVER", names[0].Name, 1))
	}
}
