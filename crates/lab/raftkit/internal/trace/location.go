package trace

import (
	"runtime"
	"strconv"
	"strings"

	"raftkit/internal/callstack"
)

// generatedTestFile is the kit's test for fault plans. It is not student code.
const generatedTestFile = "raftkit_generated_test.go"

// AddCallers appends the callers of the line's location, nearest first. Unlike AddText, it never
// truncates, which would change a line number.
func (l Line) AddCallers(callers []string) Line {
	if len(callers) == 0 {
		return l
	}
	via := strconv.AppendQuote(Line{}.AddKey("at"), strings.Join(callers, " "))
	return l.AddObject("via", append(via, ','))
}

// AddTestLine appends to l the source location that is currently executing in the test.
func (l Line) AddTestLine() Line {
	var stack [24]uintptr
	for _, pc := range stack[:runtime.Callers(3, stack[:])] {
		site := callstack.ResolveCallSite(pc)
		if site.IsTest && !strings.HasPrefix(site.Line, generatedTestFile) {
			return l.AddText("at", site.Line)
		}
	}
	return l
}

// WriteLink traces that the link from one server or store to another is up or down.
func WriteLink(from, to int, isUp bool) {
	NewLine().AddPair("link", from, to).AddBool("up", isUp).AddTestLine().Write()
}
