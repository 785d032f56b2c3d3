package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
)

// Patterns for the go command's errors about modules that it cannot fetch or find.
var (
	offline = regexp.MustCompile(`dial tcp|no such host|i/o timeout|connection refused|` +
		`network is unreachable|proxyconnect|module lookup disabled|TLS handshake`)
	fetched = regexp.MustCompile(`\b([a-z0-9.-]+\.[a-z]+/[^\s@:"]+)(?:@v|: module lookup)`)
	missed  = regexp.MustCompile(`no required module provides package (\S+?)[;:\s]`)
	unknown = regexp.MustCompile(`missing go\.sum entry[^\n]*?package (\S+)`)
)

// linesMax is the maximum number of compiler output lines shown.
const linesMax = 20

// explain turns the output of a failed "go test -c" into an actionable message. module is the name
// of the student's module, or empty.
func explain(folder, module, said string) string {
	said = strings.TrimSpace(plainLines(said))
	if offline.MatchString(said) {
		needed := "a module"
		if name := fetched.FindStringSubmatch(said); name != nil {
			needed = "the module " + name[1]
		}
		return fmt.Sprintf("The lab needs %s, and Go cannot fetch it: connect to the internet and "+
			"run this again. It is needed only once.", needed)
	}
	for _, pattern := range []*regexp.Regexp{missed, unknown} {
		if name := pattern.FindStringSubmatch(said); name != nil {
			if own, isOwn := strings.CutPrefix(name[1], module+"/"); isOwn {
				return fmt.Sprintf("The folder %s is missing next to go.mod: copy it from the "+
					"course's code, then run this again.", own)
			}
			return fmt.Sprintf("The lab needs the package %s, which go.mod does not name: run "+
				"`go mod tidy` in its folder, then this again.", name[1])
		}
	}
	return fmt.Sprintf("The code in %s does not compile yet. Correct this, then run it again:\n%s",
		folder, compilerLines(folder, said))
}

// compilerLines formats compiler errors with clickable paths: ./raft.go:12 becomes
// ./raft/raft.go:12.
func compilerLines(folder, said string) string {
	var lines []string
	for _, line := range strings.Split(said, "\n") {
		for _, here := range []string{"./", `.\`} {
			if strings.HasPrefix(line, here) {
				line = folder + string(filepath.Separator) + line[len(here):]
			}
		}
		if !strings.HasPrefix(line, "# ") {
			lines = append(lines, line)
		}
	}
	if len(lines) > linesMax {
		more := fmt.Sprintf("and %d more lines", len(lines)-linesMax)
		lines = append(lines[:linesMax], more)
	}
	return strings.Join(lines, "\n")
}
