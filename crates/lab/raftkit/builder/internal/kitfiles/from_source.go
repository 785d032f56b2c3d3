package kitfiles

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// The bundled raftkit.go embeds these files as strings. When run from source, the builder reads
// them from its module.
func init() {
	_, here, _, _ := runtime.Caller(0)
	module := os.DirFS(filepath.Join(filepath.Dir(here), "..", "..", ".."))
	err := fs.WalkDir(module, ".", func(name string, _ fs.DirEntry, err error) error {
		if name == "builder" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(module, name)
		Sources[name] = string(text)
		return err
	})
	if err != nil {
		panic(err)
	}
}
