package instrument

import (
	"strings"

	"raftkit/builder/internal/source"
)

// tinykvModule returns the module path of the student's TinyKV.
func (h *hooks) tinykvModule() string {
	for _, pkg := range h.Packages {
		if h.PackagePath(pkg) == "kv/config" {
			return strings.TrimSuffix(pkg.ImportPath, "/kv/config")
		}
	}
	return ""
}

// hookTesterTakeover makes the TinyKV tester block once the user has taken control of the cluster.
// The tester checks for this after each wait, and before and after each change to the cluster.
func hookTesterTakeover(f *source.File) {
	hookTesterSleeps(f, "raftkitTinyKV.BlockIfTakenOver()")
	for _, function := range f.Functions() {
		begin := function.Body.Lbrace + 1
		switch source.ReceiverType(function) + "." + function.Name.Name {
		case "Cluster.Start":
			if cluster := source.ReceiverName(function); cluster != "" {
				f.Insert(begin, " raftkitTinyKV.ClusterStarting("+cluster+"); ")
			}
		case "Cluster.StopServer", "Cluster.Shutdown", "Cluster.AddFilter", "Cluster.ClearFilters":
			f.Insert(begin, " raftkitTinyKV.BlockIfTakenOver(); "+
				"defer raftkitTinyKV.BlockIfTakenOver(); ")
		case ".SleepMS", "NodeSimulator.CallCommandOnStore":
			f.Insert(begin, " defer raftkitTinyKV.BlockIfTakenOver(); ")
		}
	}
}
