package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/project"
)

// checkArgumentResolves verifies that arg names the same directory of root from each of workDirs.
func checkArgumentResolves(t *testing.T, root, arg string, workDirs ...string) {
	t.Helper()
	for _, from := range workDirs {
		t.Chdir(filepath.Join(root, from))
		dir, err := project.ResolveArgument(arg)
		if got, _ := filepath.Abs(dir); err != nil || got != filepath.Join(root, arg) {
			t.Errorf("%q in %s: got %s, %v", arg, from, got, err)
		}
	}
}

func TestLabArgumentWorksAnywhereInRepository(t *testing.T) {
	src := labtest.CopyEdition(t, "2026", t.TempDir())
	for _, arg := range []string{"./raft1", "./kvraft1", "./kvraft1/rsm", "./shardkv1"} {
		checkArgumentResolves(t, src, arg, "../..", "..", ".", "raft1", "kvraft1", "kvraft1/rsm",
			"shardkv1", "shardkv1/shardgrp")
	}
	for _, arg := range []string{"", "./missing"} {
		if got, err := project.ResolveArgument(arg); got != arg || err != nil {
			t.Errorf("%q: got %s, %v", arg, got, err)
		}
	}
}

func TestTinyKVArgumentWorksAnywhereInRepository(t *testing.T) {
	module := filepath.Join(labtest.EvalSymlinks(t, t.TempDir()), "tinykv")
	if err := os.CopyFS(module, os.DirFS(tinykvDir(t))); err != nil {
		t.Fatal(err)
	}
	checkArgumentResolves(t, module, "./kv", "..", ".", "raft", "kv", "kv/raftstore")
	checkArgumentResolves(t, module, "", "..", ".")
}

func TestAmbiguousLabArgumentListsCandidates(t *testing.T) {
	labtest.CopyEdition(t, "2025", t.TempDir())
	src := labtest.CopyEdition(t, "2026", t.TempDir())
	t.Chdir(filepath.Join(src, "..", ".."))
	_, err := project.ResolveArgument("./shardkv1")
	if err == nil || !strings.Contains(err.Error(), "more than one lab") {
		t.Error(err)
	}
}
