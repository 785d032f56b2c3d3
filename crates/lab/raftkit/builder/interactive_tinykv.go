package main

import "strings"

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
			if cluster := receiverName(function); cluster != "" {
				f.insert(begin, " raftkit.ClusterStarting("+cluster+"); ")
			}
		case "Cluster.StopServer", "Cluster.Shutdown", "Cluster.AddFilter", "Cluster.ClearFilters":
			f.insert(begin, " raftkit.BlockIfTakenOver(); defer raftkit.BlockIfTakenOver(); ")
		case ".SleepMS", "NodeSimulator.CallCommandOnStore":
			f.insert(begin, " defer raftkit.BlockIfTakenOver(); ")
		}
	}
}
