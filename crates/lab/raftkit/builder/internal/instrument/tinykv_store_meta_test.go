package instrument

import (
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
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
		text := "package p\nfunc (d *" + test.receiver + ") f() { " + test.statement + " }\n"
		file := labtest.ParseSource(t, "peer.go", text)
		hookStoreMetaWrites(file)
		_, rest, _ := strings.Cut(file.EditedText(), "BeforeStoreMetaWrite(")
		if meta, _, _ := strings.Cut(rest, ")"); meta != test.meta {
			t.Errorf("%s: got a hook on %q, want %q", test.statement, meta, test.meta)
		}
	}
}
