package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// disabledHooks records which hooks do not compile with this version of Go or the student's code.
type disabledHooks struct {
	scheduler   bool
	stackHash   bool
	gob         bool
	assignments bool
	network     bool
	locks       bool
	peers       bool
	callbacks   bool
	clients     bool
	power       bool
	interactive bool
}

// disableFailedHook disables the hook that the compiler's output refers to. It reports whether
// there was such a hook that was still enabled.
func (d *disabledHooks) disableFailedHook(l *lab, stderr string) bool {
	mentions := func(text string) bool { return strings.Contains(stderr, text) }
	switch {
	case !d.power && mentions(powerFailureTestFile):
		d.power = true
	case !d.interactive && mentions(interactiveTestFile):
		d.interactive = true
	case !d.stackHash && mentions(stackHashFile):
		d.stackHash = true
	case !d.scheduler && (mentions("proc.go") || mentions("preempt.go")):
		d.scheduler = true
	case !d.gob && mentions("encoding/gob"):
		d.gob = true
	case !d.callbacks && l.tinykv != "" && (mentions("callback.go") || mentions("router.go")):
		d.callbacks = true
	case !d.assignments && mentions("raftkit."):
		d.assignments = true
	case !d.network && mentions("raftkitID"):
		d.network = true
	case !d.locks && mentions("raftkit/sync"):
		d.locks = true
	case !d.clients && l.isServiceLab() && mentions("raftkit"):
		d.clients = true
	default:
		return false
	}
	return true
}

// An instrumented value describes the instrumented copies of a lab's files.
type instrumented struct {
	copies map[string]string // maps the path of a file to the path of its copy
	notes  []string          // tell the student which data is unavailable
}

// The hooks type creates the instrumented copies of the lab's files.
type hooks struct {
	*lab
	instrumented
	disabled      disabledHooks
	texts         map[string]string // the content of each copy and of each of the kit's files
	assignments   assignments
	lockFunctions lockFunctions
}

// instrumentLab writes the instrumented copies of the lab's files, and the kit's packages, to the
// lab's temporary directory.
func instrumentLab(l *lab, disabled disabledHooks) (*instrumented, error) {
	h := &hooks{lab: l, disabled: disabled, texts: map[string]string{}}
	h.copies = map[string]string{}
	h.patchStandardLibrary()
	hookPackages := h.hookMITPackages
	if h.tinykv != "" {
		hookPackages = h.hookTinyKVPackages
	}
	if err := hookPackages(); err != nil {
		return nil, err
	}
	h.addKitPackages()
	for path, text := range h.texts {
		if err := os.MkdirAll(filepath.Dir(path), 0777); err != nil {
			return nil, fmt.Errorf("cannot create a temporary directory: %w", err)
		}
		if err := os.WriteFile(path, []byte(text), 0666); err != nil {
			return nil, fmt.Errorf("cannot write an instrumented file: %w", err)
		}
	}
	return &h.instrumented, nil
}

// patchStandardLibrary adds the enabled patches of Go's own packages to the overlay.
func (h *hooks) patchStandardLibrary() {
	if scheduler := patchScheduler(h.root); scheduler != nil && !h.disabled.scheduler {
		h.overlayAll(scheduler)
	} else {
		h.notes = append(h.notes, "the scheduler of this Go version cannot be patched. "+
			"Fewer interleavings are tested, and some solutions may never elect a leader.")
	}
	if !h.disabled.stackHash {
		h.overlayAll(addStackHash(h.root))
	}
	if !h.disabled.gob {
		h.overlayAll(patchGob(h.root))
	}
}

func (h *hooks) overlayAll(files patchedFiles) {
	for path, text := range files {
		h.overlay(path, text)
	}
}

// hookMITPackages instruments the packages of an MIT lab.
func (h *hooks) hookMITPackages() error {
	hasNetwork := false
	own := h.studentPackages()
	for _, pkg := range h.packages {
		var hook func([]*sourceFile)
		switch name := filepath.Base(pkg.Dir); {
		case pkg.Dir == h.raft:
			hook = h.hookRaftPackage
		case pkg.Dir == h.dir:
			hook = h.hookService
		case strings.HasSuffix(pkg.ImportPath, "labrpc") && !h.disabled.network:
			hook = forEachFile(hookNetwork)
			hasNetwork = true
		case name == "tester1" || name == "sockrpc":
			hook = forEachFile(hookTester)
		case own[pkg.ImportPath]:
			hook = forEachFile(h.hookHelperFile)
		default:
			continue
		}
		if err := h.hookPackage(pkg, hook); err != nil {
			return err
		}
	}
	if !hasNetwork && h.isSharded() {
		return errShardsNeedNetwork
	}
	if !hasNetwork {
		h.notes = append(h.notes,
			"messages are not shown because the tests do not use the standard labrpc.")
	}
	return nil
}

func forEachFile(hook func(*sourceFile)) func([]*sourceFile) {
	return func(files []*sourceFile) {
		for _, file := range files {
			hook(file)
		}
	}
}

// coursePackagePattern matches the packages provided by the course.
var coursePackagePattern = regexp.MustCompile(
	`(^|/)(labrpc|labgob|raftapi|tester\d*|sockrpc|porcupine|models\d*|kvtest\d*)$`)

// studentPackages returns the student's own packages, other than the one under test.
func (l *lab) studentPackages() map[string]bool {
	imports := map[string][]string{}
	own := map[string]bool{}
	var todo []string
	for _, pkg := range l.packages {
		if pkg.Dir == l.dir {
			todo = append(todo, pkg.Imports...)
		} else if pkg.Module == nil || pkg.Module.Main {
			imports[pkg.ImportPath] = pkg.Imports
		}
	}
	for len(todo) > 0 {
		path := todo[0]
		todo = todo[1:]
		first := strings.Split(path, "/")[0]
		isForeign := l.modfile == "" && strings.Contains(first, ".") && !l.isRelative
		if next, ok := imports[path]; ok && !own[path] && !isForeign &&
			!coursePackagePattern.MatchString(path) {
			own[path] = true
			todo = append(todo, next...)
		}
	}
	return own
}

// hookRaftPackage instruments the student's Raft package.
func (h *hooks) hookRaftPackage(files []*sourceFile) {
	var syntax []*ast.File
	for _, file := range files {
		syntax = append(syntax, file.syntax)
	}
	server := raftTypeName(syntax)
	if h.disabled.assignments {
		h.notes = append(h.notes, "assignments are not traced because a hook failed to compile.")
	} else {
		h.assignments = hookAssignments(files, server)
	}
	if h.disabled.locks {
		h.notes = append(h.notes, "a third-party package uses your mutexes, "+
			"so the state is shown only at messages, commands and applied entries.")
	}
	functions := functionsByName(files)
	h.lockFunctions = findLockFunctions(functions)
	for _, file := range files {
		h.hookImports(file)
		hookApplyChannels(file)
		hookLoopsAndGoroutines(file)
		h.hookLocks(file, h.lockFunctions)
		hookPersister(file)
		h.hookFunctions(file, server, functions)
		h.hookServerProgram(file)
		hookTesterSleeps(file)
	}
	h.addInteractiveTest(files)
}

func functionsByName(files []*sourceFile) map[string]*ast.FuncDecl {
	functions := map[string]*ast.FuncDecl{}
	for _, file := range files {
		for _, function := range file.functions() {
			functions[function.Name.Name] = function
		}
	}
	return functions
}

// hookPackage parses the files of a package that the go command builds, edits them with hook, and
// adds the changed ones to the overlay.
func (h *hooks) hookPackage(pkg goPackage, hook func([]*sourceFile)) error {
	names := pkg.GoFiles
	if pkg.Dir == h.dir {
		names = append(append([]string{}, names...), pkg.TestGoFiles...)
	}
	set := token.NewFileSet()
	var files []*sourceFile
	for _, name := range names {
		file, err := parseFile(set, filepath.Join(pkg.Dir, name))
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	hook(files)
	for _, file := range files {
		hookFatalCalls(file)
		if name := h.displayName(file.path); name != file.name() {
			file.setReportedName(name)
		}
		if file.isEdited() {
			h.overlay(file.path, file.editedText())
		}
	}
	return nil
}

// overlay makes the go command read text instead of the file at path, which need not exist.
func (h *hooks) overlay(path, text string) {
	copied := filepath.Join(h.temp, fmt.Sprintf("%d_%s", len(h.copies), filepath.Base(path)))
	h.copies[path] = copied
	h.texts[copied] = text
}

// addKitPackages adds the packages that the hooks call.
func (h *hooks) addKitPackages() {
	files := map[string]string{
		"assignments.go": h.assignments.generateSource(),
		"locks.go":       h.lockFunctions.generateSource(),
	}
	for path, text := range kitFiles {
		files[path] = text
	}
	for path, text := range files {
		// Add a build constraint that raises the file's language version above the old one that the
		// kit's go.mod declares.
		if !strings.HasPrefix(text, "//go:build") {
			text = "//go:build go1." + strconv.Itoa(minGoMinorVersion) + "\n\n" + text
		}
		h.texts[filepath.Join(h.kitDir(), filepath.FromSlash(path))] = text
	}
}
