package main

import (
	"os/exec"
	"strings"
)

// Modules of other people may not compile for WebAssembly, because it has no system. Two things
// help with most of them: tags that leave out what needs a system, and the newest version.

// withoutSystem are the tags that such modules know.
const withoutSystem = "appengine,purego"

// A goModule is what `go list` says about the module of a package.
type goModule struct {
	Path string
	Main bool
}

// foreign finds the module of somebody else that the compiler complains about. Without go.mod it is
// the package.
func (l *lab) foreign(problem string) string {
	for _, one := range l.packages {
		isNamed := strings.Contains(problem, "# "+one.ImportPath+"\n") ||
			strings.Contains(problem, "exclude all Go files in "+one.Dir)
		first := strings.Split(one.ImportPath, "/")[0]
		switch {
		case !isNamed || one.Module != nil && one.Module.Main || !strings.Contains(first, "."):
		case one.Module != nil:
			return one.Module.Path
		default:
			return one.ImportPath
		}
	}
	return ""
}

// adapt changes how a module of somebody else is built. It tells whether there is a way that was
// not tried yet.
func (l *lab) adapt(module string) bool {
	switch {
	case module == "":
		return false
	case !l.isWithoutSystem:
		l.isWithoutSystem = true
		l.arguments = append(l.arguments, "-tags="+withoutSystem+tagsIn(l.flags))
	case l.modfile != "" && !l.isNewest[module]:
		l.isNewest[module] = true
		command := exec.Command(l.command, "get", "-modfile="+l.modfile, module+"@latest")
		command.Dir, command.Env = l.folder, append(l.environment, "GOTOOLCHAIN=local")
		if command.Run() != nil {
			return false
		}
	default:
		return false
	}
	return l.list() == nil
}

// tagsIn gives the student's own tags, each after a comma.
func tagsIn(flags string) (tags string) {
	for _, flag := range strings.Fields(flags) {
		if name := strings.TrimLeft(flag, "-"); strings.HasPrefix(name, "tags=") {
			tags += "," + strings.TrimPrefix(name, "tags=")
		}
	}
	return tags
}
