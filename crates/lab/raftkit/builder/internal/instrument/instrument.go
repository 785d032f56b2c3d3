// Package instrument inserts calls to the kit's hooks into copies of a lab's files.
package instrument

import (
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"raftkit/builder/internal/assignments"
	"raftkit/builder/internal/kitfiles"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
	"raftkit/builder/internal/stdpatch"
)

// DisabledHooks records which hooks do not compile with this version of Go or the student's code.
type DisabledHooks struct {
	scheduler   bool
	stackHash   bool
	gob         bool
	assignments bool
	network     bool
	Locks       bool
	Peers       bool
	callbacks   bool
	clients     bool
	power       bool
	generated   bool
}

// DisableFailedHook disables the hook that the compiler's output refers to. It reports whether
// there was such a hook that was still enabled.
func (d *DisabledHooks) DisableFailedHook(l *project.Lab, stderr string) bool {
	mentions := func(text string) bool { return strings.Contains(stderr, text) }
	switch {
	case !d.power && mentions(powerFailureTestFile):
		d.power = true
	case !d.generated && mentions(GeneratedTestFile):
		d.generated = true
	case !d.stackHash && mentions(stdpatch.StackHashFile):
		d.stackHash = true
	case !d.scheduler && (mentions("proc.go") || mentions("preempt.go")):
		d.scheduler = true
	case !d.gob && mentions("encoding/gob"):
		d.gob = true
	case !d.callbacks && l.TinyKVRoot != "" && (mentions("callback.go") || mentions("router.go")):
		d.callbacks = true
	case !d.assignments && source.MentionsHook(stderr):
		d.assignments = true
	case !d.network && mentions("raftkitID"):
		d.network = true
	case !d.Locks && mentions("raftkit/sync"):
		d.Locks = true
	case !d.clients && l.IsServiceLab() && mentions("raftkit"):
		d.clients = true
	default:
		return false
	}
	return true
}

// An Overlay describes the instrumented copies of a lab's files.
type Overlay struct {
	Copies map[string]string // maps the path of a file to the path of its copy
	Notes  []string          // tell the student which data is unavailable
}

// The hooks type creates the instrumented copies of the lab's files.
type hooks struct {
	*project.Lab
	Overlay
	disabled      DisabledHooks
	texts         map[string]string // the content of each copy and of each of the kit's files
	assignments   assignments.List
	lockFunctions lockFunctions
	testerFacts
}

// WriteOverlay writes the instrumented copies of the lab's files, and the kit's packages, to the
// lab's temporary directory.
func WriteOverlay(l *project.Lab, disabled DisabledHooks) (*Overlay, error) {
	h := &hooks{Lab: l, disabled: disabled, texts: map[string]string{}}
	h.Copies = map[string]string{}
	h.found = map[testerFeature]bool{}
	h.patchStandardLibrary()
	hookCourse := h.hookMITPackages
	if h.TinyKVRoot != "" {
		hookCourse = h.hookTinyKVPackages
	}
	if err := hookCourse(); err != nil {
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
	return &h.Overlay, nil
}

// patchStandardLibrary adds the enabled patches of Go's own packages to the overlay.
func (h *hooks) patchStandardLibrary() {
	if scheduler := stdpatch.PatchScheduler(h.GOROOT); scheduler != nil && !h.disabled.scheduler {
		h.addFiles(scheduler)
	} else {
		h.Notes = append(h.Notes, "the scheduler of this Go version cannot be patched. "+
			"Fewer interleavings are tested, and some solutions may never elect a leader.")
	}
	if !h.disabled.stackHash {
		h.addFiles(stdpatch.AddStackHash(h.GOROOT))
	}
	if !h.disabled.gob {
		h.addFiles(stdpatch.PatchGob(h.GOROOT))
	}
}

func (h *hooks) addFiles(files stdpatch.PatchedFiles) {
	for path, text := range files {
		h.addFile(path, text)
	}
}

// hookPackage parses the files of a package that the go command builds, edits them with hook, and
// adds the changed ones to the overlay.
func (h *hooks) hookPackage(pkg project.GoPackage, hook func([]*source.File)) error {
	names := pkg.GoFiles
	if pkg.Dir == h.Dir {
		names = append(append([]string{}, names...), pkg.TestGoFiles...)
	}
	set := token.NewFileSet()
	var files []*source.File
	for _, name := range names {
		file, err := source.ParseFile(set, filepath.Join(pkg.Dir, name))
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	hook(files)
	for _, file := range files {
		hookFatalCalls(file)
		if name := h.DisplayName(file.Path); name != file.Name() {
			file.SetReportedName(name)
		}
		if file.IsEdited() {
			h.addFile(file.Path, file.EditedText())
		}
	}
	return nil
}

// addFile makes the go command read text instead of the file at path, which need not exist.
func (h *hooks) addFile(path, text string) {
	copied := filepath.Join(h.TempDir, fmt.Sprintf("%d_%s", len(h.Copies), filepath.Base(path)))
	h.Copies[path] = copied
	h.texts[copied] = text
}

// addKitPackages adds the packages that the hooks call.
func (h *hooks) addKitPackages() {
	files := map[string]string{
		"assignment_list.go": h.assignments.GenerateSource(),
		"lock_list.go":       h.lockFunctions.generateSource(),
	}
	for path, text := range kitfiles.Sources {
		files[path] = text
	}
	for path, text := range files {
		// Add a build constraint that raises the file's language version above the old one that the
		// kit's go.mod declares.
		if !strings.HasPrefix(text, "//go:build") {
			text = "//go:build go1." + strconv.Itoa(project.MinGoMinorVersion) + "\n\n" + text
		}
		h.texts[filepath.Join(h.KitDir(), filepath.FromSlash(path))] = text
	}
}
