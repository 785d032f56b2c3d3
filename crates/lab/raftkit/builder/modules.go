package main

import (
	"os/exec"
	"strings"
)

// Third-party modules may fail to compile for WebAssembly because they depend on the operating
// system. Two workarounds fix most of them: build tags that exclude such code, and upgrading to the
// latest version.

// withoutSystem lists the conventional build tags that exclude OS-specific code.
const withoutSystem = "appengine,purego"

// A goModule is a package's module as reported by "go list".
type goModule struct {
	Path string
	Main bool
}

// foreign returns the third-party module that failed to compile, or "". In GOPATH mode, it returns
// the package instead.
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

// adapt applies the next workaround for a third-party module, and reports whether the build should
// be retried.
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

// tagsIn returns the student's own build tags, each preceded by a comma.
func tagsIn(flags string) (tags string) {
	for _, flag := range strings.Fields(flags) {
		if name := strings.TrimLeft(flag, "-"); strings.HasPrefix(name, "tags=") {
			tags += "," + strings.TrimPrefix(name, "tags=")
		}
	}
	return tags
}
