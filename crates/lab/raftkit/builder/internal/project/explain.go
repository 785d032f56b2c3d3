package project

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
)

// Patterns for the go command's errors about modules that it cannot fetch or find.
var (
	networkErrorPattern = regexp.MustCompile(`dial tcp|no such host|i/o timeout|connection refused|` +
		`network is unreachable|proxyconnect|module lookup disabled|TLS handshake`)
	fetchedModulePattern  = regexp.MustCompile(`\b([a-z0-9.-]+\.[a-z]+/[^\s@:"]+)(?:@v|: module lookup)`)
	missingPackagePattern = regexp.MustCompile(`no required module provides package (\S+?)[;:\s]`)
	missingSumPattern     = regexp.MustCompile(`missing go\.sum entry[^\n]*?package (\S+)`)
)

// maxErrorLines is the maximum number of compiler output lines shown.
const maxErrorLines = 20

// explainBuildError turns the output of a failed "go test -c" into an actionable message. module is
// the name of the student's module, or empty.
func explainBuildError(dir, module, out string) string {
	out = strings.TrimSpace(source.NormalizeNewlines(out))
	if networkErrorPattern.MatchString(out) {
		needed := "a module"
		if name := fetchedModulePattern.FindStringSubmatch(out); name != nil {
			needed = "the module " + name[1]
		}
		return fmt.Sprintf("The lab needs %s, but Go cannot download it. Connect to the internet and "+
			"try again. The download is needed only once.", needed)
	}
	for _, pattern := range []*regexp.Regexp{missingPackagePattern, missingSumPattern} {
		if name := pattern.FindStringSubmatch(out); name != nil {
			if own := strings.TrimPrefix(name[1], module+"/"); own != name[1] {
				return fmt.Sprintf("The directory %s is missing next to go.mod. Copy it from the "+
					"course's code and try again.", own)
			}
			return fmt.Sprintf("The lab needs the package %s, which is not listed in go.mod. Run "+
				"`go mod tidy` in the module's directory and try again.", name[1])
		}
	}
	return fmt.Sprintf("The code in %s does not compile. Fix these errors and try again:\n%s",
		dir, formatCompilerErrors(dir, out))
}

// formatCompilerErrors formats compiler errors with clickable paths: ./raft.go:12 becomes
// ./raft/raft.go:12.
func formatCompilerErrors(dir, out string) string {
	var lines []string
	for _, line := range strings.Split(out, "\n") {
		for _, here := range []string{"./", `.\`} {
			if strings.HasPrefix(line, here) {
				line = dir + string(filepath.Separator) + line[len(here):]
			}
		}
		if !strings.HasPrefix(line, "# ") {
			lines = append(lines, line)
		}
	}
	if len(lines) > maxErrorLines {
		more := fmt.Sprintf("and %d more lines", len(lines)-maxErrorLines)
		lines = append(lines[:maxErrorLines], more)
	}
	return strings.Join(lines, "\n")
}

// ExplainGoCommandFailure returns an actionable error for a failed go command.
//
// Errors in the student's code are taken from a native build without the kit, so that they have the
// original paths and columns.
func (l *Lab) ExplainGoCommandFailure(stderr string) error {
	command := exec.Command("go", "test", "-c", "-vet=off", "-o", os.DevNull, ".")
	command.Dir, command.Env = l.Dir, append(os.Environ(), l.mode...)
	if out, err := command.CombinedOutput(); err != nil {
		list := exec.Command("go", "list", "-m")
		list.Dir, list.Env = command.Dir, command.Env
		module, _ := list.Output() // empty in GOPATH mode
		return errors.New(explainBuildError(DisplayPath(l.Dir), strings.TrimSpace(string(module)),
			string(out)))
	}
	if module := l.FindFailedDependency(stderr); module != "" {
		return fmt.Errorf("Your code uses %s, which does not compile for WebAssembly. Remove it "+
			"from a copy of your code and build the copy. Compiler output:\n%s", module,
			strings.TrimSpace(stderr))
	}
	return fmt.Errorf("%s compiles for this machine, but not for WebAssembly. Compiler output:\n%s",
		DisplayPath(l.Dir), strings.TrimSpace(stderr))
}
