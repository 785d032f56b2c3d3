package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Paths of all systems. These functions get what differs as a parameter, so that one system can
// test all of them.

// lineDirective says that the next line has this place. A path of Windows has a colon, too, but
// only the last one counts.
func lineDirective(path string, line int) string { return fmt.Sprintf("//line %s:%d", path, line) }

// replacement is a line of go.mod. The quotes allow spaces, and need two backslashes for one.
func replacement(module, folder string) string {
	return fmt.Sprintf("replace %s => %s", module, strconv.Quote(folder))
}

// joinGOPATH joins folders. On Windows, quotes protect a folder with the separator in its name;
// elsewhere nothing does.
func joinGOPATH(separator rune, folders ...string) (string, error) {
	var all []string
	for _, folder := range folders {
		if strings.ContainsRune(folder, separator) {
			if separator != ';' {
				return "", fmt.Errorf("Go cannot build in %s: rename the folder so that it has "+
					"no %q", folder, separator)
			}
			folder = `"` + folder + `"`
		}
		all = append(all, folder)
	}
	return strings.Join(all, string(separator)), nil
}

// shown gives a folder as the student would type it. It is relative to where he is, if it lies
// below.
func shown(folder string) string {
	here, err := os.Getwd()
	if err != nil {
		return folder
	}
	if resolved, err := filepath.EvalSymlinks(here); err == nil {
		here = resolved
	}
	relative, err := filepath.Rel(here, folder)
	if err != nil || strings.HasPrefix(relative, "..") {
		return folder
	}
	if relative == "." {
		return relative
	}
	return "." + string(filepath.Separator) + relative
}

// plainLines replaces the line ends of Windows.
func plainLines(text string) string { return strings.Replace(text, "\r\n", "\n", -1) }
