package callstack

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// A Location is a source location in the student's code. The zero value stands for a location
// outside that code.
type Location struct {
	Line     string // raft.go:123
	Function string
	// isEntry is true if the function is an entry point into the student's code: a test, or a
	// function that tests call directly, such as Start.
	isEntry bool
}

// locations caches the result of ResolvePC by program counter.
var locations = map[uintptr]Location{}

// maxCallersLen is the maximum length of a list of callers, in bytes.
const maxCallersLen = 40

// LockFunctions lists the helpers that only lock or unlock, delimited by spaces. They are never
// reported as a source location. The builder sets this variable.
var LockFunctions string

// ResolvePC returns the location of pc, or the zero value if it is outside the student's package.
func ResolvePC(pkgPrefix string, pc uintptr) Location {
	code, isKnown := locations[pc]
	if isKnown {
		return code
	}
	site := ResolveCallSite(pc)
	original := strings.TrimPrefix(site.Function, "raftkit")
	isLock := strings.Contains(LockFunctions, " "+original+" ")
	if site.PkgPrefix == pkgPrefix && site.hasLine && !isLock {
		isEntry := site.IsTest || slices.Contains(wrappers, site.Function)
		code = Location{site.Line, original, isEntry}
	}
	locations[pc] = code
	return code
}

// wrappers lists the kit's wrappers around the student's functions that tests call.
var wrappers = []string{"Make", "Start", "Kill", "GetState", "Snapshot"}

// A callSite is the source location of a program counter, in any package.
type callSite struct {
	Line, Function  string
	PkgPrefix       string // the package's path, followed by a dot
	hasLine, IsTest bool
	IsInRaftstore   bool
}

// knownCallSites caches the result of ResolveCallSite by program counter.
var knownCallSites = map[uintptr]*callSite{}

// ResolveCallSite resolves a result of runtime.Callers, which lists inlined calls separately. The
// caller must hold sched.KitLock.
func ResolveCallSite(pc uintptr) *callSite {
	site := knownCallSites[pc]
	if site == nil {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		_, name, _ := strings.Cut(StripDirs(frame.Function), ".")
		site = &callSite{
			Line: FormatLocation(frame), Function: ShortFunctionName(name),
			PkgPrefix: strings.TrimSuffix(frame.Function, name),
			hasLine:   frame.Line > 0, IsTest: strings.HasSuffix(frame.File, "_test.go"),
			IsInRaftstore: strings.Contains(frame.Function, "/kv/raftstore."),
		}
		knownCallSites[pc] = site
	}
	return site
}

// FormatLocation formats the location of a frame, for example "raft.go:123".
func FormatLocation(frame runtime.Frame) string {
	file := frame.File[strings.LastIndexAny(frame.File, "/\\")+1:]
	return file + ":" + strconv.Itoa(frame.Line)
}

// StripDirs strips the directories from a function name or file path.
func StripDirs(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// ShortFunctionName returns the name of a function or method without its receiver type. For a
// closure, it returns the enclosing function: "(*Raft).startElection.func1" becomes
// "startElection".
func ShortFunctionName(name string) string {
	if _, method, ok := strings.Cut(name, ")."); ok {
		name = method
	}
	parts := strings.Split(name, ".")
	if len(parts) > 1 && !closureName.MatchString(parts[1]) {
		return parts[1] // Log.last: a method with a value receiver
	}
	return parts[0]
}

// OriginalName returns the name that the student gave a function, without its package, its receiver
// type and the prefix of a wrapped function.
func OriginalName(function string) string {
	return strings.TrimPrefix(ShortFunctionName(StripDirs(function)), "raftkit")
}

// closureName matches the names that the compiler generates for anonymous functions.
var closureName = regexp.MustCompile("^(func|gowrap|deferwrap)[0-9]")

// formatCallers returns the call sites that led to the innermost student function, nearest first.
func formatCallers(pkgPrefix string, stack []uintptr) string {
	all := ""
	isCaller := false
	for _, pc := range stack {
		code := ResolvePC(pkgPrefix, pc)
		if code.Line == "" && !isCaller {
			continue
		}
		if code.Line == "" || code.isEntry || len(all)+len(code.Line) > maxCallersLen {
			break
		}
		if isCaller {
			all += " " + code.Line
		}
		isCaller = true
	}
	return strings.TrimPrefix(all, " ")
}
