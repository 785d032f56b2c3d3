package instrument

import (
	"errors"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// ErrShardsNeedNetwork is returned if shardkv does not use the course's labrpc.
var ErrShardsNeedNetwork = errors.New("the kit cannot distinguish the Raft groups of shardkv " +
	"without the course's labrpc: restore that package")

// hookQuery traces the configurations that the controller's client returns.
func hookQuery(f *source.File) {
	for _, function := range f.Functions() {
		if project.IsQuery(function) && function.Type.Results.NumFields() == 1 {
			f.WrapMethod(function, "config := CALL\n\traftkitMIT.ConfigReturned(config)\n\treturn config")
		}
	}
}

// hookShards enables the kit's support for several groups in the files of shardkv.
func (h *hooks) hookShards(files []*source.File) {
	name := "nil"
	for _, file := range files {
		for _, function := range file.Functions() {
			s := file.Signature(function)
			if function.Recv == nil && strings.EqualFold(function.Name.Name, "key2shard") &&
				s.Parameters == "p0 string" && s.Results == "(int)" {
				name = function.Name.Name
			}
		}
	}
	if name == "nil" {
		h.Notes = append(h.Notes, "shard ownership is not checked because key2shard was not found.")
	}
	files[0].Footer += "\nfunc init() { raftkitMIT.InitShards(" + name + ") }\n"
}
