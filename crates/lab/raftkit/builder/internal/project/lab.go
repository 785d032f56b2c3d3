package project

import (
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A Lab is the student's directory and everything that the go command needs to build it.
type Lab struct {
	Dir        string // the directory with the tests
	RaftDir    string // the directory with the student's Raft; see findRaftPackageDir
	TinyKVRoot string // the module root, if this is TinyKV
	TempDir    string // holds the kit's packages and the instrumented copies
	toolchain
	environment []string
	// mode holds the environment variables that select module mode or GOPATH mode.
	mode      []string
	arguments []string // extra arguments for "go test"
	modfile   string   // the copy of go.mod, or "" in GOPATH mode
	// isRelative is true if the lab uses relative imports such as "../labrpc".
	isRelative  bool
	Packages    []GoPackage
	AddedTests  []string // tests that the kit adds
	CanGenerate bool     // whether generated faults are available; see addGeneratedTest
	// These fields record the workarounds applied to third-party modules; see ApplyNextWorkaround.
	usesPortableTags bool
	isUpgraded       map[string]bool
}

// A GoPackage is a package as reported by "go list".
type GoPackage struct {
	Dir, ImportPath, ForTest           string
	Standard, Incomplete               bool
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports                            []string
	Module                             *goModule
}

// OpenLab loads the lab in dir. It determines whether the lab builds as a module or, like the labs
// before 2021, in GOPATH mode.
func OpenLab(dir, temp string, tools toolchain) (*Lab, error) {
	l := &Lab{Dir: dir, TinyKVRoot: FindTinyKVRoot(dir), TempDir: temp, toolchain: tools,
		isRelative: hasRelativeImports(dir), isUpgraded: map[string]bool{}}
	module := findModuleRoot(dir)
	if module == "" || l.isRelative {
		return l, l.loadPackages("")
	}
	if err := l.loadPackages(module); err != nil {
		return nil, err
	}
	// Missing packages are not a problem for TinyKV, because the kit replaces some of its
	// dependencies.
	if l.HasAllPackages() || l.TinyKVRoot != "" {
		return l, nil
	}
	// Some labs have a go.mod but only build in GOPATH mode.
	l.toolchain = tools
	if err := l.loadPackages(""); err == nil && l.HasAllPackages() {
		return l, nil
	}
	// Neither mode works. Return to module mode, whose errors are more useful.
	l.toolchain = tools
	return l, l.loadPackages(module)
}

// loadPackages loads the packages using the go.mod in directory module, or GOPATH if module is
// empty.
func (l *Lab) loadPackages(module string) error {
	l.modfile, l.arguments = "", nil
	use := l.useGOPATH
	if module != "" {
		use = func() error { return l.useModule(module) }
	}
	if err := use(); err != nil {
		return err
	}
	// A higher GOGC speeds up the compiler and the linker.
	l.environment = append(append(os.Environ(), l.mode...), "GOGC=400",
		"GOOS=wasip1", "GOARCH=wasm", "GOWORK=off", "GOFLAGS="+supportedGoFlags(l.flags))
	l.environment = append(l.environment, l.symlinkCachedGOROOT(l.TempDir)...)
	return l.listPackages()
}

// HasAllPackages reports whether Go finds all packages that the tests need.
func (l *Lab) HasAllPackages() bool {
	for _, pkg := range l.Packages {
		if pkg.Incomplete {
			return false
		}
	}
	return true
}

// KitDir returns the directory to which the kit's packages are written.
func (l *Lab) KitDir() string { return filepath.Join(l.TempDir, "src", "raftkit") }

// findModuleRoot returns the nearest enclosing directory with a go.mod, or "".
func findModuleRoot(dir string) string {
	for _, root := range Ancestors(dir) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			return root
		}
	}
	return ""
}

// kitGoMod is the kit's go.mod. It must not require a newer Go than the student's go.mod.
const kitGoMod = "module raftkit\n\ngo 1.18\n"

// useModule writes a copy of go.mod that also requires the kit's module.
func (l *Lab) useModule(module string) error {
	if err := os.MkdirAll(l.KitDir(), 0777); err != nil {
		return fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	err := os.WriteFile(filepath.Join(l.KitDir(), "go.mod"), []byte(kitGoMod), 0666)
	if err != nil {
		return fmt.Errorf("cannot write the kit's go.mod: %w", err)
	}
	original := filepath.Join(module, "go.mod")
	for _, path := range goFlagValues(l.flags, "modfile") {
		original = path
	}
	text, err := os.ReadFile(original)
	if err != nil {
		return fmt.Errorf("cannot read your go.mod: %w", err)
	}
	copied := filepath.Join(l.TempDir, "go.mod")
	added := "\nrequire raftkit v0.0.0\n\n" + replaceDirective("raftkit", l.KitDir()) + "\n"
	if err := os.WriteFile(copied, append(text, added...), 0666); err != nil {
		return fmt.Errorf("cannot copy go.mod: %w", err)
	}
	// Copy go.sum if it exists. A module without dependencies has none.
	sums, sumsErr := os.ReadFile(strings.TrimSuffix(original, ".mod") + ".sum")
	if sumsErr == nil {
		if err := os.WriteFile(filepath.Join(l.TempDir, "go.sum"), sums, 0666); err != nil {
			return fmt.Errorf("cannot copy go.sum: %w", err)
		}
	}
	l.mode = []string{"GO111MODULE=on"}
	l.modfile = copied
	l.arguments = []string{"-modfile=" + copied}
	lacksSums := sumsErr != nil && strings.Contains(string(text), "require")
	if _, statErr := os.Stat(filepath.Join(module, "vendor")); statErr == nil || lacksSums {
		// Ignore the vendor directory, because it does not contain the kit. Let Go create the copy
		// of go.sum if the student's repository omits that file.
		l.arguments = append(l.arguments, "-mod=mod")
	}
	return nil
}

func (l *Lab) useGOPATH() error {
	dirs := []string{l.TempDir}
	// Go allows relative imports only outside GOPATH.
	if !l.isRelative {
		if parent := filepath.Dir(l.Dir); filepath.Base(parent) == "src" {
			dirs = append(dirs, filepath.Dir(parent))
		}
		dirs = append(dirs, filepath.SplitList(l.path)...)
	}
	path, err := joinGOPATH(filepath.ListSeparator, dirs...)
	l.mode = []string{"GO111MODULE=off", "GOPATH=" + path}
	return err
}

func hasRelativeImports(dir string) bool {
	for _, path := range GoFilesIn(dir) {
		file, _ := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
		if file == nil {
			continue
		}
		for _, spec := range file.Imports {
			if strings.HasPrefix(spec.Path.Value, `"../`) {
				return true
			}
		}
	}
	return false
}

// listPackages loads the lab's packages, excluding the standard library.
func (l *Lab) listPackages() error {
	l.Packages = nil
	arguments := append([]string{"list", "-e", "-deps", "-test", "-json=Dir,ImportPath,ForTest," +
		"Standard,Incomplete,GoFiles,TestGoFiles,XTestGoFiles,Imports,Module"}, l.arguments...)
	command := exec.Command(l.Command, append(arguments, ".")...)
	command.Dir, command.Env = l.Dir, l.environment
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		return l.ExplainGoCommandFailure(stderr.String())
	}
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); {
		var pkg GoPackage
		if err := decoder.Decode(&pkg); err != nil {
			return fmt.Errorf("cannot parse the output of go list: %w", err)
		}
		isGenerated := pkg.ForTest != "" || strings.HasSuffix(pkg.ImportPath, ".test")
		if !pkg.Standard && !isGenerated && pkg.Dir != "" {
			l.Packages = append(l.Packages, pkg)
		}
	}
	l.RaftDir = l.findRaftPackageDir()
	return nil
}

// CompileTests runs "go test -c" with an overlay that replaces files with their instrumented
// copies.
func (l *Lab) CompileTests(copies map[string]string, output string) (stderr string, err error) {
	overlay := filepath.Join(l.TempDir, "overlay.json")
	text, err := json.Marshal(map[string]interface{}{"Replace": copies})
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(overlay, text, 0666); err != nil {
		return "", fmt.Errorf("cannot write the overlay: %w", err)
	}
	arguments := []string{"test", "-c", "-vet=off", "-buildmode=c-shared", "-trimpath",
		"-buildvcs=false", "-overlay=" + overlay, "-o", output}
	arguments = append(arguments, l.arguments...)
	command := exec.Command(l.Command, append(arguments, ".")...)
	command.Dir, command.Env = l.Dir, l.environment
	out, err := command.CombinedOutput()
	stderr = string(out)
	for path, copied := range copies {
		stderr = strings.ReplaceAll(stderr, copied, path)
	}
	return stderr, err
}
