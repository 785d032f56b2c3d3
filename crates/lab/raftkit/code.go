package raftkit

import (
	"runtime"
	"strconv"
	"strings"
)

// A codeLine is a line of the student's code. It is empty for all other code.
type codeLine struct {
	line     string // raft.go:123
	function string
	// isEntry is true for functions that the tests call.
	isEntry bool
}

// codeLines has the line of each program counter that was asked for.
var codeLines = map[uintptr]codeLine{}

// callersMax is how many bytes the lines of callers have at most.
const callersMax = 40

// LockFunctions are the helpers that only lock or unlock, each between spaces. They are no place to
// name. The builder fills it.
var LockFunctions string

// home is the path of the student's package, and a dot.
func (s *Server) home() string { return s.layout.goType.PkgPath() + "." }

func codeOf(home string, pc uintptr) codeLine {
	if code, isKnown := codeLines[pc]; isKnown {
		return code
	}
	code := codeLine{}
	for frames, more := runtime.CallersFrames([]uintptr{pc}), true; more && code.line == ""; {
		var frame runtime.Frame
		frame, more = frames.Next()
		name, isHome := strings.CutPrefix(frame.Function, home)
		function := functionName(name)
		original := strings.TrimPrefix(function, "raftkit")
		if isHome && frame.Line > 0 && !strings.Contains(LockFunctions, " "+original+" ") {
			code = codeLine{place(frame), original, strings.HasSuffix(frame.File, "_test.go")}
			switch function {
			case "Make", "Start", "Kill", "GetState", "Snapshot":
				code.isEntry = true // the kit's function around the student's
			}
		}
	}
	codeLines[pc] = code
	return code
}

// place gives "raft.go:123".
func place(frame runtime.Frame) string {
	file := frame.File[strings.LastIndexAny(frame.File, "/\\")+1:]
	return file + ":" + strconv.Itoa(frame.Line)
}

// afterSlash removes the folders from the name of a function.
func afterSlash(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// functionName gives the name of a function or method without its type, and for a function inside
// another one the name of the outer one: "(*Raft).startElection.func1" is "startElection".
func functionName(name string) string {
	if _, method, ok := strings.Cut(name, ")."); ok {
		name = method
	}
	parts := strings.Split(name, ".")
	if len(parts) > 1 && !isInner(parts[1]) {
		return parts[1] // Log.last: a method of a value
	}
	return parts[0]
}

// isInner knows the names that Go gives to functions without a name.
func isInner(name string) bool {
	for _, start := range []string{"func", "gowrap", "deferwrap"} {
		if rest, ok := strings.CutPrefix(name, start); ok && rest != "" && rest[0] <= '9' {
			return true
		}
	}
	return false
}

// codeLine adds the line of the student's own code that runs now, and its function.
func (s *Server) codeLine(l line) line {
	if s.layout == nil {
		return l
	}
	for _, pc := range stackAbove(2).pcs {
		if code := codeOf(s.home(), pc); code.line != "" {
			return l.text("at", code.line).text("in", code.function)
		}
	}
	return l
}

// sendingLines adds the line that sends a request, and those that called its function. One of them
// has usually made the request.
func (s *Server) sendingLines(l line) line {
	if s.layout == nil {
		return l
	}
	via := line{}
	if callers := stackAbove(2).via(s.home()); callers != "" {
		via = via.text("at", callers)
	}
	return s.codeLine(l).object("via", via)
}

// callers names the lines from which the function of an assignment was called, the nearest first.
func callers(home string, stack []uintptr) string {
	all, isCaller := "", false
	for _, pc := range stack {
		code := codeOf(home, pc)
		if code.line == "" && !isCaller {
			continue
		}
		if code.line == "" || code.isEntry || len(all)+len(code.line) > callersMax {
			break
		}
		if isCaller {
			all += " " + code.line
		}
		isCaller = true
	}
	return strings.TrimPrefix(all, " ")
}

// testLine adds the line of the test that acts now.
func (l line) testLine() line {
	var stack [24]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(3, stack[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasSuffix(frame.File, "_test.go") && !strings.HasSuffix(frame.File, handFile) {
			return l.text("at", place(frame))
		}
	}
	return l
}
