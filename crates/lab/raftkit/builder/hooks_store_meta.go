package main

import (
	"go/ast"
	"regexp"
)

// storeMetaWrite matches a statement that modifies the course's storeMeta. One of its groups is the
// expression for the struct.
var storeMetaWrite = regexp.MustCompile(`^(?:delete\(([\w.]+)\.regions,|([\w.]+)\.` +
	`(?:regions\[[^\]]*\] = |regionRanges\.(?:ReplaceOrInsert|Delete)\(|setRegion\())`)

// hookStoreMetaWrites checks that peers hold the lock of storeMeta when they modify it. Other
// types may do so before the store's workers start.
func (f *sourceFile) hookStoreMetaWrites() {
	for _, function := range f.functions() {
		if receiverType(function) != "peerMsgHandler" {
			continue
		}
		forEachStatement(function.Body, func(statement ast.Stmt) {
			if found := storeMetaWrite.FindStringSubmatch(f.source(statement)); found != nil {
				meta := found[1] + found[2]
				f.insert(statement.Pos(), "raftkit.BeforeStoreMetaWrite("+meta+"); ")
			}
		})
	}
}
