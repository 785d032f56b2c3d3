package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Portable path handling. Platform differences are passed as parameters, so that all platforms can
// be tested on one.

// lineDirective returns a directive that sets the position of the next line. Windows paths contain
// a colon too, but only the last one is significant.
func lineDirective(path string, line int) string { return fmt.Sprintf("//line %s:%d", path, line) }

// replacement returns a replace directive for go.mod. The path is quoted to allow spaces, so
// backslashes are escaped.
func replacement(module, folder string) string {
	return fmt.Sprintf("replace %s => %s", module, strconv.Quote(folder))
}

// joinGOPATH joins directories into a GOPATH. A directory that contains the separator is quoted on
// Windows, and is an error elsewhere.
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

// shown formats a directory as the student would type it: relative to the working directory if it
// is inside it.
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

// plainLines converts CRLF line endings to LF.
func plainLines(text string) string { return strings.Replace(text, "\r\n", "\n", -1) }
