package mit

import (
	"raftkit/internal/callstack"
	"raftkit/internal/trace"
)

// packagePrefix returns the path of the student's package, followed by a dot.
func (s *Server) packagePrefix() string { return s.layout.GoType.PkgPath() + "." }

// appendLocation appends to l the source location and function that are currently executing in the
// student's code.
func (s *Server) appendLocation(l trace.Line) trace.Line {
	if s.layout == nil {
		return l
	}
	for _, pc := range callstack.Capture(2).PCs {
		if code := callstack.ResolvePC(s.packagePrefix(), pc); code.Line != "" {
			return l.AddText("at", code.Line).AddText("in", code.Function)
		}
	}
	return l
}

// appendSendLocation appends to l the source location that sends a request, and its callers. The
// callers are included because one of them usually built the request.
func (s *Server) appendSendLocation(l trace.Line) trace.Line {
	if s.layout == nil {
		return l
	}
	via := trace.Line{}
	if callers := callstack.Capture(2).CallSites(s.packagePrefix()); callers != "" {
		via = via.AddText("at", callers)
	}
	return s.appendLocation(l).AddObject("via", via)
}
