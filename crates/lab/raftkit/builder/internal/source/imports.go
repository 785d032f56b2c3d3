package source

import (
	"fmt"
	"strings"
)

// hookPackages lists the packages below raftkit/hooks, with the names by which inserted code refers
// to them. The prefix avoids conflicts with the student's identifiers.
var hookPackages = []struct{ name, path string }{
	{"raftkitClients", "raftkit/hooks/clients"},
	{"raftkitMIT", "raftkit/hooks/mit"},
	{"raftkitTinyKV", "raftkit/hooks/tinykv"},
}

// hookImportsFor returns the import declarations that inserted code needs, each after a semicolon.
func hookImportsFor(code string) (imports string) {
	for _, pkg := range hookPackages {
		if strings.Contains(code, pkg.name+".") {
			imports += fmt.Sprintf("; import %s %q", pkg.name, pkg.path)
		}
	}
	switch {
	case strings.Contains(code, "raftkit."):
		imports += `; import "raftkit"`
	case imports != "":
		// Package raftkit exports the functions that the host calls, and must be initialized first.
		imports += `; import _ "raftkit"`
	}
	return imports
}

// MentionsHook reports whether text, such as a compiler error, refers to a hook.
func MentionsHook(text string) bool { return hookImportsFor(text) != "" }
