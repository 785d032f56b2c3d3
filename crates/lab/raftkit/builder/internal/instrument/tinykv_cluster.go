package instrument

import (
	"fmt"
	"go/ast"
	"strings"

	"raftkit/builder/internal/source"
)

// hookStores instruments the test cluster. It adds latency to requests, messages and store startup,
// and traces store restarts and network faults.
func hookStores(f *source.File) {
	for _, function := range f.Functions() {
		begin := function.Body.Lbrace + 1
		switch source.ReceiverType(function) + "." + function.Name.Name {
		case "NodeSimulator.CallCommandOnStore":
			f.Insert(begin, fmt.Sprintf(" raftkitTinyKV.BeforeStoreRequest(); "+
				"if raftkitTinyKV.IsDown(%s) { return nil, nil }; ",
				source.ParamName(function, 0)))
			hookStoreResponses(f, function)
		case "Cluster.StartServer":
			f.Insert(begin, fmt.Sprintf(" defer raftkitTinyKV.StoreStarting(%s)(); ",
				source.ParamName(function, 0)))
		case "NodeSimulator.StopStore":
			store := source.ParamName(function, 0)
			f.Insert(begin, fmt.Sprintf(" raftkitTinyKV.StoreStopping(%s); "+
				"defer raftkitTinyKV.StoreStopped(%s); ", store, store))
		case "MockTransport.AddFilter":
			f.Insert(begin, strings.Replace(" if f, ok := FILTER.(*PartitionFilter); ok "+
				"{ raftkitTinyKV.Partition(f.s1, f.s2) } else { raftkitTinyKV.FilterAdded(FILTER) }; ",
				"FILTER", source.ParamName(function, 0), -1))
		case "MockTransport.ClearFilters":
			f.Insert(begin, " raftkitTinyKV.FiltersCleared(); ")
		case "Cluster.MustPutCF", "Cluster.MustDeleteCF", "Cluster.GetCF", "Cluster.Scan":
			hookClientMethod(f, function)
		case "MockTransport.Send":
			hookTransportSend(f, function)
		}
	}
}

// clientWrappers holds the wrapper bodies for the tests' client methods, keyed by signature.
var clientWrappers = map[string]string{
	"string, []byte, []byte": `q := raftkitTinyKV.StoreRequestStarted("Put", p0, p1, p2)
	CALL
	raftkitTinyKV.StoreRequestFinished(q)`,
	"string, []byte": `q := raftkitTinyKV.StoreRequestStarted("Delete", p0, p1)
	CALL
	raftkitTinyKV.StoreRequestFinished(q)`,
	"string, []byte ([]byte)": `q := raftkitTinyKV.StoreRequestStarted("Get", p0, p1)
	value := CALL
	raftkitTinyKV.StoreRequestFinished(q, value)
	return value`,
	"[]byte, []byte ([][]byte)": `ends := raftkitTinyKV.ScanStarted(p0, p1)
	values := CALL
	ends(values)
	return values`,
}

// hookClientMethod traces a client method's request and result, unless the student has changed its
// signature.
func hookClientMethod(f *source.File, function *ast.FuncDecl) {
	s := f.Signature(function)
	key := strings.TrimSpace(strings.Join(s.Types, ", ") + " " + s.Results)
	if body := clientWrappers[key]; body != "" {
		f.WrapMethod(function, body)
	}
}

// hookStoreResponses tracks store responses in order to report regions that are unavailable.
func hookStoreResponses(f *source.File, function *ast.FuncDecl) {
	s := f.Signature(function)
	if len(s.Types) < 2 || s.Types[1] != "*raft_cmdpb.RaftCmdRequest" ||
		s.Results != "(*raft_cmdpb.RaftCmdResponse, *badger.Txn)" {
		return
	}
	f.WrapMethod(function, `response, txn := CALL
	raftkitTinyKV.StoreReplied(p0, p1.GetHeader().GetRegionId(), response != nil,
		response.GetHeader().GetError())
	return response, txn`)
}

// skipMessageFormatting stops the transport from formatting each dropped message into an error.
// During a partition, that can take a third of the run time.
func skipMessageFormatting(f *source.File, function *ast.FuncDecl) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		if ok && (f.TextOf(call.Fun) == "fmt.Sprintf" || f.TextOf(call.Fun) == "fmt.Errorf") {
			for _, argument := range call.Args[1:] {
				if f.TextOf(argument) == source.ParamName(function, 0) {
					f.Replace(argument, `"of Raft"`)
				}
			}
		}
		return true
	})
}

// hookTransportSend instruments the transport to trace each message. If delivery may be delayed,
// the message is copied first, as it would be by serialization on a real network.
func hookTransportSend(f *source.File, function *ast.FuncDecl) {
	skipMessageFormatting(f, function)
	typ := f.Signature(function).Types[0]
	f.WrapMethod(function, fmt.Sprintf(`send := func() error { return CALL }
	if p0.Message == nil {
		return send() // a tombstone message for a removed peer
	}
	if raftkitTinyKV.HasDelays() {
		p0 = raftkitCopy(p0)
	}
	m := p0.Message
	raftkitTinyKV.RegisterPeer(p0.GetRegionId(), p0.GetToPeer().GetStoreId(), m.To)
	termOf := func(nth int) uint64 { return m.Entries[nth].Term }
	return raftkitTinyKV.Deliver(%s, termOf, send)`, messageLiteral("m")))
	f.Footer += fmt.Sprintf(`
func raftkitCopy(message %s) %s {
	copied := new(%s)
	if data, err := message.Marshal(); err != nil || copied.Unmarshal(data) != nil {
		return message
	}
	return copied
}
`, typ, typ, strings.TrimPrefix(typ, "*"))
}
