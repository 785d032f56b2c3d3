package instrument

import (
	"fmt"
	"go/ast"
	"strings"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// keyToShardInit enables the kit's support for several groups, given the name of key2shard.
const keyToShardInit = `
func init() { raftkitMIT.InitShards(func(key string) int { return int(%s(key)) }) }
`

// hookSharding instruments the controller and key2shard, if they are in this file.
func (h *hooks) hookSharding(f *source.File) {
	for _, function := range f.Functions() {
		name := function.Name.Name
		switch {
		case project.IsQuery(function) && !h.disabled.clients:
			wrapQuery(f, function)
		case name == "ChangeConfigTo" && source.ReceiverType(function) == "ShardCtrler":
			h.found[featureChange] = true
			f.Insert(function.Body.Lbrace+1,
				" raftkitMIT.ConfigProposed("+source.ParamName(function, 0)+"); ")
		case isKeyToShard(f, function) && !h.hasKeyToShard && h.IsSharded():
			h.hasKeyToShard = true
			f.Footer += fmt.Sprintf(keyToShardInit, name)
		}
	}
}

// isKeyToShard reports whether a function is the course's key2shard. Its result is a Tshid since
// 2025.
func isKeyToShard(f *source.File, function *ast.FuncDecl) bool {
	s := f.Signature(function)
	return function.Recv == nil && strings.EqualFold(function.Name.Name, "key2shard") &&
		s.Parameters == "p0 string" && (s.Results == "(int)" || s.Results == "(Tshid)")
}

// wrapQuery traces the configurations that Query returns. An early version of the 2025 lab also
// returns their version.
func wrapQuery(f *source.File, function *ast.FuncDecl) {
	const body = "%s := CALL\n\traftkitMIT.ConfigReturned(config)\n\treturn %[1]s"
	switch function.Type.Results.NumFields() {
	case 1:
		f.WrapMethod(function, fmt.Sprintf(body, "config"))
	case 2:
		f.WrapMethod(function, fmt.Sprintf(body, "config, version"))
	}
}

// hookMakeGroup reports each group that the tester creates with empty disks.
func (h *hooks) hookMakeGroup(f *source.File, function *ast.FuncDecl) {
	for i, typ := range f.Signature(function).Types {
		if typ == "Tgid" {
			h.found[featureMakeGroup] = true
			f.Insert(function.Body.Lbrace+1,
				" raftkitMIT.GroupCreated(int("+source.ParamName(function, i)+")); ")
			return
		}
	}
}
