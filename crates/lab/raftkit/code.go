package raftkit

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// A codeLine is a source location in the student's code. The zero value stands for a location
// outside that code.
type codeLine struct {
	line     string // raft.go:123
	function string
	// isEntry is true if the function is an entry point into the student's code: a test, or a
	// function that tests call directly, such as Start.
	isEntry bool
}

// codeLines caches the result of resolvePC by program counter.
var codeLines = map[uintptr]codeLine{}

// maxCallersLen is the maximum length of a list of callers, in bytes.
const maxCallersLen = 40

// LockFunctions lists the helpers that only lock or unlock, delimited by spaces. They are never
// reported as a source location. The builder sets this variable.
var LockFunctions string

// packagePrefix returns the path of the student's package, followed by a dot.
func (s *Server) packagePrefix() string { return s.layout.goType.PkgPath() + "." }

// resolvePC returns the location of pc, or the zero value if it is outside the student's package.
func resolvePC(pkgPrefix string, pc uintptr) codeLine {
	code, isKnown := codeLines[pc]
	if isKnown {
		return code
	}
	site := resolveCallSite(pc)
	original := strings.TrimPrefix(site.function, "raftkit")
	isLock := strings.Contains(LockFunctions, " "+original+" ")
	if site.pkgPrefix == pkgPrefix && site.hasLine && !isLock {
		isEntry := site.isTest || slices.Contains(wrappers, site.function)
		code = codeLine{site.line, original, isEntry}
	}
	codeLines[pc] = code
	return code
}

// wrappers lists the kit's wrappers around the student's functions that tests call.
var wrappers = []string{"Make", "Start", "Kill", "GetState", "Snapshot"}

// A callSite is the source location of a program counter, in any package.
type callSite struct {
	line, function  string
	pkgPrefix       string // the package's path, followed by a dot
	hasLine, isTest bool
	isInRaftstore   bool
}

// knownCallSites caches the result of resolveCallSite by program counter.
var knownCallSites = map[uintptr]*callSite{}

// resolveCallSite resolves a result of runtime.Callers, which lists inlined calls separately. The
// caller must hold kitLock.
func resolveCallSite(pc uintptr) *callSite {
	site := knownCallSites[pc]
	if site == nil {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		_, name, _ := strings.Cut(stripDirs(frame.Function), ".")
		site = &callSite{
			line: formatLocation(frame), function: shortFunctionName(name),
			pkgPrefix: strings.TrimSuffix(frame.Function, name),
			hasLine:   frame.Line > 0, isTest: strings.HasSuffix(frame.File, "_test.go"),
			isInRaftstore: strings.Contains(frame.Function, "/kv/raftstore."),
		}
		knownCallSites[pc] = site
	}
	return site
}

// formatLocation formats the location of a frame, for example "raft.go:123".
func formatLocation(frame runtime.Frame) string {
	file := frame.File[strings.LastIndexAny(frame.File, "/\\")+1:]
	return file + ":" + strconv.Itoa(frame.Line)
}

// stripDirs strips the directories from a function name or file path.
func stripDirs(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// shortFunctionName returns the name of a function or method without its receiver type. For a
// closure, it returns the enclosing function: "(*Raft).startElection.func1" becomes
// "startElection".
func shortFunctionName(name string) string {
	if _, method, ok := strings.Cut(name, ")."); ok {
		name = method
	}
	parts := strings.Split(name, ".")
	if len(parts) > 1 && !closureName.MatchString(parts[1]) {
		return parts[1] // Log.last: a method with a value receiver
	}
	return parts[0]
}

// closureName matches the names that the compiler generates for anonymous functions.
var closureName = regexp.MustCompile("^(func|gowrap|deferwrap)[0-9]")

// appendLocation appends to l the source location and function that are currently executing in the
// student's code.
func (s *Server) appendLocation(l line) line {
	if s.layout == nil {
		return l
	}
	for _, pc := range captureStack(2).pcs {
		if code := resolvePC(s.packagePrefix(), pc); code.line != "" {
			return l.addText("at", code.line).addText("in", code.function)
		}
	}
	return l
}

// appendSendLocation appends to l the source location that sends a request, and its callers. The
// callers are included because one of them usually built the request.
func (s *Server) appendSendLocation(l line) line {
	if s.layout == nil {
		return l
	}
	via := line{}
	if callers := captureStack(2).callSites(s.packagePrefix()); callers != "" {
		via = via.addText("at", callers)
	}
	return s.appendLocation(l).addObject("via", via)
}

// addCallers appends the callers of the line's location, nearest first. Unlike addText, it never
// truncates, which would change a line number.
func (l line) addCallers(callers []string) line {
	if len(callers) == 0 {
		return l
	}
	via := strconv.AppendQuote(line{}.addKey("at"), strings.Join(callers, " "))
	return l.addObject("via", append(via, ','))
}

// formatCallers returns the call sites that led to the innermost student function, nearest first.
func formatCallers(pkgPrefix string, stack []uintptr) string {
	all := ""
	isCaller := false
	for _, pc := range stack {
		code := resolvePC(pkgPrefix, pc)
		if code.line == "" && !isCaller {
			continue
		}
		if code.line == "" || code.isEntry || len(all)+len(code.line) > maxCallersLen {
			break
		}
		if isCaller {
			all += " " + code.line
		}
		isCaller = true
	}
	return strings.TrimPrefix(all, " ")
}

// appendTestLine appends to l the source location that is currently executing in the test.
func (l line) appendTestLine() line {
	var stack [24]uintptr
	for _, pc := range stack[:runtime.Callers(3, stack[:])] {
		site := resolveCallSite(pc)
		if site.isTest && !strings.HasPrefix(site.line, interactiveTestFile) {
			return l.addText("at", site.line)
		}
	}
	return l
}
