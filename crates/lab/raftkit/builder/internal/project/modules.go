package project

import (
	"os/exec"
	"strings"
)

// Third-party modules may fail to compile for WebAssembly because they depend on the operating
// system. Two workarounds fix most of them: build tags that exclude such code, and upgrading to the
// latest version.

// portableTags lists the conventional build tags that exclude OS-specific code.
const portableTags = "appengine,purego"

// A goModule is a package's module as reported by "go list".
type goModule struct {
	Path string
	Main bool
}

// FindFailedDependency returns the third-party module that failed to compile, or "". In GOPATH
// mode, it returns the package instead.
func (l *Lab) FindFailedDependency(stderr string) string {
	for _, pkg := range l.Packages {
		isNamed := strings.Contains(stderr, "# "+pkg.ImportPath+"\n") ||
			strings.Contains(stderr, "exclude all Go files in "+pkg.Dir)
		first := strings.Split(pkg.ImportPath, "/")[0]
		isInMainModule := pkg.Module != nil && pkg.Module.Main
		isThirdParty := !isInMainModule && strings.Contains(first, ".")
		switch {
		case !isNamed || !isThirdParty:
		case pkg.Module != nil:
			return pkg.Module.Path
		default:
			return pkg.ImportPath
		}
	}
	return ""
}

// ApplyNextWorkaround applies the next workaround for a third-party module, and reports whether the
// build should be retried.
func (l *Lab) ApplyNextWorkaround(module string) bool {
	switch {
	case module == "":
		return false
	case !l.usesPortableTags:
		l.usesPortableTags = true
		tags := append([]string{portableTags}, goFlagValues(l.flags, "tags")...)
		l.arguments = append(l.arguments, "-tags="+strings.Join(tags, ","))
	case l.modfile != "" && !l.isUpgraded[module]:
		l.isUpgraded[module] = true
		command := exec.Command(l.Command, "get", "-modfile="+l.modfile, module+"@latest")
		command.Dir, command.Env = l.Dir, append(l.environment, "GOTOOLCHAIN=local")
		if command.Run() != nil {
			return false
		}
	default:
		return false
	}
	return l.listPackages() == nil
}
