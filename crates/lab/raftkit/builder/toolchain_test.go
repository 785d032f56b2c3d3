package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestToolchainInModuleCacheIsSymlinked(t *testing.T) {
	modules, temp := evalSymlinks(t, t.TempDir()), t.TempDir()
	root := filepath.Join(modules, "golang.org", "toolchain")
	if err := os.MkdirAll(filepath.Join(root, "src"), 0777); err != nil {
		t.Fatal(err)
	}
	own := toolchain{command: "go", root: "/usr/local/go", modules: modules}
	if environment := own.symlinkCachedGOROOT(temp); environment != nil || own.command != "go" {
		t.Errorf("%v, %v", environment, own)
	}
	chosen := toolchain{command: "go", root: root, modules: modules}
	environment := strings.Join(chosen.symlinkCachedGOROOT(temp), " ")
	if environment != "GOROOT="+chosen.root+" GOTOOLCHAIN=local" ||
		evalSymlinks(t, chosen.root) != root || strings.HasPrefix(chosen.root, modules) ||
		chosen.command != filepath.Join(root, "bin", "go") {
		t.Errorf("%s, %v", environment, chosen)
	}
}
