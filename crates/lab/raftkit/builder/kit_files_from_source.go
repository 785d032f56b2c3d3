package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// The bundled raftkit.go embeds these files as strings. When run from source, the builder reads
// them from its parent directory.
func init() {
	_, here, _, _ := runtime.Caller(0)
	module := filepath.Dir(filepath.Dir(here))
	for _, pattern := range []string{"*.go", "*/*.go", "*/*/*.go"} {
		paths, _ := filepath.Glob(filepath.Join(module, pattern))
		for _, path := range paths {
			name, _ := filepath.Rel(module, path)
			if strings.HasPrefix(name, "builder") || strings.HasSuffix(name, "_test.go") {
				continue
			}
			text, err := os.ReadFile(path)
			if err != nil {
				panic(err)
			}
			kitFiles[filepath.ToSlash(name)] = string(text)
		}
	}
}
