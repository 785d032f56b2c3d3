package main

import (
	"go/ast"
	"path/filepath"
	"strings"
)

// addStoresByHand adds the interactive test for TinyKV. It needs the peer hooks to find leaders.
func (h *hooks) addStoresByHand() error {
	h.hasHand = h.hasStores() && !h.missing.hand && !h.missing.peers
	if !h.hasHand {
		return nil
	}
	text := strings.Replace(kitFiles["hand/stores.go"], "MODULE", h.tinykvModule(), -1)
	text = strings.TrimPrefix(text, "//go:build ignore\n")
	return h.copyAs(filepath.Join(h.folder, handFile), text)
}

// tinykvModule returns the module path of the student's TinyKV.
func (h *hooks) tinykvModule() string {
	for _, one := range h.packages {
		if h.pathIn(one) == "kv/config" {
			return strings.TrimSuffix(one.ImportPath, "/kv/config")
		}
	}
	return ""
}

// hookTakeOver makes the TinyKV tester block once the user has taken over: after each wait, and
// before each change to the cluster.
func (f *sourceFile) hookTakeOver() {
	hookTesterSleeps(f)
	for _, function := range f.functions() {
		begin := function.Body.Lbrace + 1
		switch receiver(function) + "." + function.Name.Name {
		case "Cluster.Start":
			f.insertAboutReceiver(function, " raftkit.ClusterStarts(RECEIVER); ")
		case "Cluster.StopServer", "Cluster.Shutdown", "Cluster.AddFilter", "Cluster.ClearFilters":
			f.insert(begin, " raftkit.TesterWakes(); defer raftkit.TesterWakes(); ")
		case ".SleepMS", "NodeSimulator.CallCommandOnStore":
			f.insert(begin, " defer raftkit.TesterWakes(); ")
		}
	}
}

func (f *sourceFile) insertAboutReceiver(function *ast.FuncDecl, text string) {
	if names := receiverNames(function); len(names) > 0 {
		f.insert(function.Body.Lbrace+1, strings.Replace(text, "RECEIVER", names[0].Name, 1))
	}
}
