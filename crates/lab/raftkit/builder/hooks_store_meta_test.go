package main

import (
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyPeersWritesToStoreMetaAreHooked(t *testing.T) {
	for _, test := range []struct{ receiver, statement, meta string }{
		{"peerMsgHandler", `d.ctx.storeMeta.regions[d.regionId] = region`, "d.ctx.storeMeta"},
		{"peerMsgHandler", `if ok { delete(meta.regions, id) }`, "meta"},
		{"peerMsgHandler", `m.regionRanges.ReplaceOrInsert(item)`, "m"},
		{"peerMsgHandler", `m.setRegion(region, d.peer)`, "m"},
		{"peerMsgHandler", `region = m.regions[id]`, ""},
		{"Raftstore", `m.regions[id] = region`, ""},
	} {
		path := filepath.Join(t.TempDir(), "peer.go")
		text := "package p\nfunc (d *" + test.receiver + ") f() { " + test.statement + " }\n"
		if err := os.WriteFile(path, []byte(text), 0666); err != nil {
			t.Fatal(err)
		}
		file, err := parseFile(token.NewFileSet(), path)
		if err != nil {
			t.Fatal(err)
		}
		file.hookStoreMetaWrites()
		_, rest, _ := strings.Cut(file.editedText(), "BeforeStoreMetaWrite(")
		if meta, _, _ := strings.Cut(rest, ")"); meta != test.meta {
			t.Errorf("%s: got a hook on %q, want %q", test.statement, meta, test.meta)
		}
	}
}
