package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

func TestToolchainInModuleCacheIsSymlinked(t *testing.T) {
	modules, temp := labtest.EvalSymlinks(t, t.TempDir()), t.TempDir()
	root := filepath.Join(modules, "golang.org", "toolchain")
	if err := os.MkdirAll(filepath.Join(root, "src"), 0777); err != nil {
		t.Fatal(err)
	}
	own := toolchain{Command: "go", GOROOT: "/usr/local/go", modules: modules}
	if environment := own.symlinkCachedGOROOT(temp); environment != nil || own.Command != "go" {
		t.Errorf("%v, %v", environment, own)
	}
	chosen := toolchain{Command: "go", GOROOT: root, modules: modules}
	environment := strings.Join(chosen.symlinkCachedGOROOT(temp), " ")
	if environment != "GOROOT="+chosen.GOROOT+" GOTOOLCHAIN=local" ||
		labtest.EvalSymlinks(t, chosen.GOROOT) != root || strings.HasPrefix(chosen.GOROOT, modules) ||
		chosen.Command != filepath.Join(root, "bin", "go") {
		t.Errorf("%s, %v", environment, chosen)
	}
}
