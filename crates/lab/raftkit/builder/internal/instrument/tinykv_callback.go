package instrument

import (
	"fmt"
	"strings"

	"raftkit/builder/internal/source"
)

// A TinyKV store receives each request with a Callback, and responds by calling its Done method.

// requestSentHook is inserted at the start of SendRaftCommand.
const requestSentHook = " if CALLBACK != nil && len(REQUEST.Requests) == 1 { CALLBACK.Raftkit.Sent(" +
	"REQUEST.Header.Peer.GetStoreId(), REQUEST.Header.RegionId, int(REQUEST.Requests[0].CmdType)) }; "

// responseHook is inserted at the start of Done. Its arguments are the callback and the response.
const responseHook = " if %[1]s != nil { %[1]s.Raftkit.Done(%[1]s.raftkitResponse(%[2]s)) }; "

// describeResponseSource is the source of a method that summarizes a response. If Done was called
// with nil, the method uses the response already stored in the callback.
const describeResponseSource = `
func (cb *Callback) raftkitResponse(given *raft_cmdpb.RaftCmdResponse) (r raftkitTinyKV.Response) {
	if given == nil {
		given = cb.Resp
	}
	if given != nil {
		r.HasHeader, r.HasTxn, r.Results = given.Header != nil, cb.Txn != nil, len(given.Responses)
		r.IsSuccess = !r.HasHeader || given.Header.Error == nil
		if r.Results > 0 && given.Responses[r.Results-1] != nil {
			r.Command = int(given.Responses[r.Results-1].CmdType)
		}
	}
	return r
}
`

// hookCallbacks instruments Callback to detect responses that do not match their requests.
func hookCallbacks(f *source.File) {
	if f.AddField("Callback", "Raftkit raftkitTinyKV.Callback") {
		f.Footer += describeResponseSource
	}
	for _, function := range f.Functions() {
		begin := function.Body.Lbrace + 1
		receiver := source.ReceiverName(function)
		switch name := function.Name.Name; {
		case name == "SendRaftCommand":
			names := strings.NewReplacer("REQUEST", source.ParamName(function, 0), "CALLBACK",
				source.ParamName(function, 1))
			f.Insert(begin, names.Replace(requestSentHook))
		case name == "Done" && source.ReceiverType(function) == "Callback" && receiver != "":
			f.Insert(begin, fmt.Sprintf(responseHook, receiver, source.ParamName(function, 0)))
		}
	}
}
