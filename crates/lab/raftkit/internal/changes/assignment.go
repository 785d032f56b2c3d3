package changes

import (
	"slices"
	"strings"

	"raftkit/internal/callstack"
	"raftkit/internal/trace"
)

// An Assignment is a statement in the student's code that can change a server's state.
type Assignment struct {
	Line string // raft.go:202
	// Fields lists the fields that the statement can change, each qualified by its type and
	// delimited by spaces, as in " Raft.votedFor ". A statement that replaces a whole struct has no
	// field name, as in " Log. ". The list includes GetState if that method reads one of the
	// fields.
	Fields string
	// OnlyInMake is true if the statement runs only in Make, before the server is shared.
	OnlyInMake bool
}

// ChangesAny reports whether the statement can change a field with one of these qualified names.
func (a Assignment) ChangesAny(names []string) bool {
	isChanged := func(name string) bool { return strings.Contains(a.Fields, name) }
	return slices.ContainsFunc(names, isChanged)
}

// Assignments lists all instrumented assignments. It is populated by the builder.
var Assignments []Assignment

// PartsOf holds, for each assignment, a bitmask of the parts of the server state (term,
// vote, log and so on) that the assignment can change.
var PartsOf []uint8

// IsInspecting is true while the kit calls a server's GetState or reads a peer.
var IsInspecting bool

// A Cause is an assignment that changed a part of a server's state, with its call stack.
type Cause struct {
	Assignment int // index into Assignments plus one, or 0 for none
	stack      *callstack.Stack
}

// RecordAssignment makes an assignment the cause, with the current call stack.
func (c *Cause) RecordAssignment(assignment int) {
	*c = Cause{assignment + 1, callstack.Capture(4)} // skip the kit's own frames
}

// AddCauses appends the source line of each assignment ("by") and its callers ("via").
func AddCauses(l trace.Line, pkgPrefix string, all *[PartCount]Cause) trace.Line {
	by, via := make(trace.Line, 0, 256), make(trace.Line, 0, 256)
	for i := range all {
		cause := &all[i]
		if cause.Assignment == 0 {
			continue
		}
		by = by.AddText(partNames[i], Assignments[cause.Assignment-1].Line)
		if callers := cause.stack.CallSites(pkgPrefix); callers != "" {
			via = via.AddText(partNames[i], callers)
		}
	}
	return l.AddObject("by", by).AddObject("via", via)
}
