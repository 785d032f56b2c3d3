package main

import (
	"errors"
	"go/ast"
	"os"
	"path/filepath"
	"strings"
)

// The labs that build on Raft test a key/value service: kvraft until 2024, then kvraft1 and
// kvraft1/rsm. Their tests are in the service's directory, and the student's Raft is in another.

var errShards = errors.New("tests with shards are not supported: " +
	"name the folder with your raft.go, or kvraft")

// isService reports whether a directory contains a service and its tests. The lab fixes the name of
// the client type and, since 2025, of the layer between the service and Raft.
func isService(folder string, files []*ast.File) bool {
	tests, _ := filepath.Glob(filepath.Join(folder, "*_test.go"))
	return len(tests) > 0 && (declaresType(files, "Clerk") || declaresType(files, "RSM"))
}

// hasShards reports whether a directory is one of the sharding labs: shardmaster, shardctrler,
// shardkv, shardgrp and so on.
func hasShards(folder string) bool { return strings.HasPrefix(filepath.Base(folder), "shard") }

func declaresType(files []*ast.File, name string) bool {
	for _, file := range files {
		for _, declared := range file.Decls {
			group, ok := declared.(*ast.GenDecl)
			for i := 0; ok && i < len(group.Specs); i++ {
				if one, isType := group.Specs[i].(*ast.TypeSpec); isType && one.Name.Name == name {
					return true
				}
			}
		}
	}
	return false
}

// findRaft returns the directory of the student's Raft among the packages that the tests use, or
// "".
func (l *lab) findRaft() string {
	if l.tinykv != "" || raftType(parseFolder(l.folder)) != "" {
		return l.folder
	}
	for _, one := range l.packages {
		if !notOfStudent.MatchString(one.ImportPath) && raftType(parseFolder(one.Dir)) != "" {
			return one.Dir
		}
	}
	return ""
}

// isOfService reports whether the tests are for a service built on Raft.
func (l *lab) isOfService() bool { return l.raft != l.folder }

// firstFolders returns the directories whose files keep their names on the page.
func (l *lab) firstFolders() []string {
	if l.tinykv == "" {
		return []string{l.folder, l.raft}
	}
	return []string{filepath.Join(l.tinykv, raftTests),
		filepath.Join(l.tinykv, filepath.FromSlash("kv/raftstore"))}
}

// sources lists the files that the page can display. The student's code can span several packages.
func (l *lab) sources() ([]string, error) {
	files, err := filepath.Glob(filepath.Join(l.folder, "*.go"))
	isOwn := l.isOfStudent
	switch {
	case l.tinykv != "":
		// The test package belongs to the course.
		files, err = filepath.Glob(filepath.Join(l.folder, "*_test.go"))
	case l.isOfService():
		own := l.ownPackages()
		isOwn = func(one goPackage) bool { return own[one.ImportPath] }
	default:
		return files, err
	}
	for _, one := range l.packages {
		for i := 0; isOwn(one) && i < len(one.GoFiles); i++ {
			files = append(files, filepath.Join(one.Dir, one.GoFiles[i]))
		}
	}
	return files, err
}

// shownName returns the name of a file in the trace, in panics and on the page. These names omit
// the directory, so a duplicate is prefixed with the name of its directory.
func (l *lab) shownName(path string) string {
	folder, name := filepath.Split(path)
	for _, first := range l.firstFolders() {
		if first == filepath.Clean(folder) {
			return name
		}
		if _, err := os.Stat(filepath.Join(first, name)); err == nil {
			return filepath.Base(folder) + "_" + name
		}
	}
	return name
}
