package instrument

import (
	"go/ast"
	"regexp"

	"raftkit/builder/internal/source"
)

// storeMetaWrite matches a statement that modifies the course's storeMeta. One of its groups is the
// expression for the struct.
var storeMetaWrite = regexp.MustCompile(`^(?:delete\(([\w.]+)\.regions,|([\w.]+)\.` +
	`(?:regions\[[^\]]*\] = |regionRanges\.(?:ReplaceOrInsert|Delete)\(|setRegion\())`)

// hookStoreMetaWrites checks that peers hold the lock of storeMeta when they modify it. Other
// types may do so before the store's workers start.
func hookStoreMetaWrites(f *source.File) {
	for _, function := range f.Functions() {
		if source.ReceiverType(function) != "peerMsgHandler" {
			continue
		}
		source.ForEachStatement(function.Body, func(statement ast.Stmt) {
			if found := storeMetaWrite.FindStringSubmatch(f.TextOf(statement)); found != nil {
				meta := found[1] + found[2]
				f.Insert(statement.Pos(), "raftkitTinyKV.BeforeStoreMetaWrite("+meta+"); ")
			}
		})
	}
}
