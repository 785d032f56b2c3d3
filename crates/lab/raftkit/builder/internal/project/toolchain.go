package project

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/source"
)

// MinGoMinorVersion is the oldest supported minor version of Go.
const MinGoMinorVersion = 27

// A toolchain is the Go installation that builds the lab. The lab's go.mod can select it.
type toolchain struct {
	Version string // go1.26.8
	Command string // the go executable
	GOROOT  string // GOROOT
	path    string // GOPATH
	flags   string // GOFLAGS
	modules string // GOMODCACHE
}

// FindToolchain returns the Go installation that the go command selects in dir.
func FindToolchain(dir string) (toolchain, error) {
	command := exec.Command("go", "env", "GOVERSION", "GOROOT", "GOPATH", "GOFLAGS", "GOMODCACHE")
	command.Dir = dir
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		return toolchain{}, fmt.Errorf("cannot run the go command in this directory: %w\n%s",
			err, strings.TrimSpace(stderr.String()))
	}
	lines := append(strings.Split(source.NormalizeNewlines(string(output)), "\n"), "", "", "", "", "")
	found := toolchain{Version: lines[0], Command: "go", GOROOT: lines[1], path: lines[2],
		flags: lines[3], modules: lines[4]}
	if minor := minorVersion(found.Version); minor < MinGoMinorVersion {
		return found, fmt.Errorf("raftkit needs Go 1.%d or newer, and this is %s: "+
			"install the latest version from https://go.dev/dl and try again",
			MinGoMinorVersion, strings.Replace(found.Version, "go", "Go ", 1))
	}
	if root, err := filepath.EvalSymlinks(found.GOROOT); err == nil {
		found.GOROOT = root
	}
	return found, nil
}

// symlinkCachedGOROOT points GOROOT at a symlink if the toolchain is in the module cache, as it is
// when go.mod selects it. Go does not allow overlays for files in the module cache.
func (t *toolchain) symlinkCachedGOROOT(temp string) (environment []string) {
	modules, err := filepath.EvalSymlinks(t.modules)
	if err != nil || !strings.HasPrefix(t.GOROOT, modules+string(filepath.Separator)) {
		return nil
	}
	link := filepath.Join(temp, "go")
	if err := os.Symlink(t.GOROOT, link); err != nil && !os.IsExist(err) {
		return nil // on Windows, creating symlinks requires privileges
	}
	t.Command = filepath.Join(t.GOROOT, "bin", "go")
	t.GOROOT = link
	return []string{"GOROOT=" + link, "GOTOOLCHAIN=local"}
}

// minorVersion returns 26 for go1.26.8. An unrecognized version is treated as newer than any other.
func minorVersion(version string) int {
	at := strings.Index(version, "go1.")
	if at < 0 {
		return 1 << 30
	}
	minor := 0
	_, _ = fmt.Sscanf(version[at:], "go1.%d", &minor)
	return minor
}

// supportedGoFlags keeps the GOFLAGS that affect package resolution. Others, such as -race, are not
// supported for WebAssembly.
func supportedGoFlags(flags string) string {
	var kept []string
	for _, flag := range strings.Fields(flags) {
		name := strings.TrimLeft(flag, "-")
		if strings.HasPrefix(name, "mod") || strings.HasPrefix(name, "tags") {
			kept = append(kept, flag)
		}
	}
	return strings.Join(kept, " ")
}

// goFlagValues returns the value of each occurrence of the named flag in GOFLAGS.
func goFlagValues(flags, name string) (values []string) {
	for _, flag := range strings.Fields(flags) {
		flag = strings.TrimLeft(flag, "-")
		if strings.HasPrefix(flag, name+"=") {
			values = append(values, flag[len(name)+1:])
		}
	}
	return values
}
