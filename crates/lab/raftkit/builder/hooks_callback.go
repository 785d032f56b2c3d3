package main

import (
	"fmt"
	"strings"
)

// A TinyKV store receives each request with a Callback, and responds by calling its Done method.

// requestSentHook is inserted at the start of SendRaftCommand.
const requestSentHook = " if CALLBACK != nil && len(REQUEST.Requests) == 1 { CALLBACK.Raftkit.Sent(" +
	"REQUEST.Header.Peer.GetStoreId(), REQUEST.Header.RegionId, int(REQUEST.Requests[0].CmdType)) }; "

// describeResponseSource is the source of a method that summarizes a response. If Done was called
// with nil, the method uses the response already stored in the callback.
const describeResponseSource = `
func (cb *Callback) raftkitResponse(given *raft_cmdpb.RaftCmdResponse) (r raftkit.Response) {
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
func (f *sourceFile) hookCallbacks() {
	if f.addField("Callback", "Raftkit raftkit.Callback") {
		f.footer += describeResponseSource
	}
	for _, function := range f.functions() {
		begin := function.Body.Lbrace + 1
		switch name := function.Name.Name; {
		case name == "SendRaftCommand":
			names := strings.NewReplacer("REQUEST", paramName(function, 0), "CALLBACK",
				paramName(function, 1))
			f.insert(begin, names.Replace(requestSentHook))
		case name == "Done" && receiverType(function) == "Callback" && receiverName(function) != "":
			f.insert(begin, fmt.Sprintf(" if %[1]s != nil { %[1]s.Raftkit.Done(%[1]s.raftkitResponse(%[2]s)) }; ",
				receiverName(function), paramName(function, 0)))
		}
	}
}
