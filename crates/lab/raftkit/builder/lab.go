package main

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A lab is the student's directory and everything that the go command needs to build it.
type lab struct {
	folder string // the directory with the tests
	raft   string // the directory with the student's Raft; see findRaft
	tinykv string // the module root, if this is TinyKV
	temp   string // holds the kit's packages and the instrumented copies
	toolchain
	environment []string
	// mode holds the environment variables that select module mode or GOPATH mode.
	mode      []string
	arguments []string // extra arguments for "go test"
	modfile   string   // the copy of go.mod, or "" in GOPATH mode
	// isRelative is true if the lab uses relative imports such as "../labrpc".
	isRelative bool
	packages   []goPackage
	added      []string // tests that the kit adds
	hasHand    bool     // whether interactive mode is available; see addHandTest
	// How third-party modules are built; see adapt.
	isWithoutSystem bool
	isNewest        map[string]bool
}

// A goPackage is a package as reported by "go list".
type goPackage struct {
	Dir, ImportPath, ForTest           string
	Standard, Incomplete               bool
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports                            []string
	Module                             *goModule
}

// openLab determines whether the lab builds as a module or, as before 2021, in GOPATH mode.
func openLab(folder, temp string, tools toolchain) (*lab, error) {
	l := &lab{folder: folder, tinykv: findTinyKV(folder), temp: temp, toolchain: tools,
		isNewest: map[string]bool{}}
	l.isRelative = importsRelative(folder)
	// Some labs have a go.mod but were built without it.
	module, root := moduleOf(folder), l.toolchain
	if module != "" && !l.isRelative {
		// TinyKV may lack packages that the kit replaces anyway.
		if err := l.open(module); err != nil || l.isComplete() || l.tinykv != "" {
			return l, err
		}
		l.toolchain = root
	}
	if err := l.open(""); err == nil && l.isComplete() || module == "" || l.isRelative {
		return l, err
	}
	l.toolchain = root
	return l, l.open(module)
}

// open loads the packages using the go.mod in directory module, or GOPATH if module is empty.
func (l *lab) open(module string) error {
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
		"GOOS=wasip1", "GOARCH=wasm", "GOWORK=off", "GOFLAGS="+usableFlags(l.flags))
	l.environment = append(l.environment, l.leaveModules(l.temp)...)
	return l.list()
}

// isComplete reports whether Go finds all packages that the tests need.
func (l *lab) isComplete() bool {
	for _, one := range l.packages {
		if one.Incomplete {
			return false
		}
	}
	return true
}

// kitFolder returns the directory to which the kit's packages are written.
func (l *lab) kitFolder() string { return filepath.Join(l.temp, "src", "raftkit") }

// moduleOf returns the nearest enclosing directory with a go.mod, or "".
func moduleOf(folder string) string {
	for {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil {
			return folder
		}
		if folder == filepath.Dir(folder) {
			return ""
		}
		folder = filepath.Dir(folder)
	}
}

// kitModule is the kit's go.mod. It must not require a newer Go than the student's go.mod.
const kitModule = "module raftkit\n\ngo 1.18\n"

// useModule writes a copy of go.mod that also requires the kit's module.
func (l *lab) useModule(module string) error {
	if err := os.MkdirAll(l.kitFolder(), 0777); err != nil {
		return err
	}
	err := os.WriteFile(filepath.Join(l.kitFolder(), "go.mod"), []byte(kitModule), 0666)
	if err != nil {
		return err
	}
	original := filepath.Join(module, "go.mod")
	for _, flag := range strings.Fields(l.flags) {
		if name := strings.TrimLeft(flag, "-"); strings.HasPrefix(name, "modfile=") {
			original = strings.TrimPrefix(name, "modfile=")
		}
	}
	text, err := os.ReadFile(original)
	if err != nil {
		return err
	}
	copied := filepath.Join(l.temp, "go.mod")
	added := "\nrequire raftkit v0.0.0\n\n" + replacement("raftkit", l.kitFolder()) + "\n"
	if err := os.WriteFile(copied, append(text, added...), 0666); err != nil {
		return err
	}
	// Without dependencies there is no go.sum.
	if sums, err := os.ReadFile(strings.TrimSuffix(original, ".mod") + ".sum"); err == nil {
		if err := os.WriteFile(filepath.Join(l.temp, "go.sum"), sums, 0666); err != nil {
			return err
		}
	}
	l.mode = []string{"GO111MODULE=on"}
	l.modfile, l.arguments = copied, []string{"-modfile=" + copied}
	if _, missing := os.Stat(filepath.Join(module, "vendor")); missing == nil {
		// The vendor directory does not contain the kit.
		l.arguments = append(l.arguments, "-mod=mod")
	}
	return nil
}

func (l *lab) useGOPATH() error {
	folders := []string{l.temp}
	// Go allows relative imports only outside GOPATH.
	if !l.isRelative {
		if parent := filepath.Dir(l.folder); filepath.Base(parent) == "src" {
			folders = append(folders, filepath.Dir(parent))
		}
		folders = append(folders, filepath.SplitList(l.path)...)
	}
	path, err := joinGOPATH(filepath.ListSeparator, folders...)
	l.mode = []string{"GO111MODULE=off", "GOPATH=" + path}
	return err
}

func importsRelative(folder string) bool {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".go") {
			continue
		}
		path := filepath.Join(folder, entry.Name())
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

// list loads the lab's packages, excluding the standard library.
func (l *lab) list() error {
	l.packages = nil
	arguments := append([]string{"list", "-e", "-deps", "-test", "-json=Dir,ImportPath,ForTest," +
		"Standard,Incomplete,GoFiles,TestGoFiles,XTestGoFiles,Imports,Module"}, l.arguments...)
	command := exec.Command(l.command, append(arguments, ".")...)
	command.Dir, command.Env = l.folder, l.environment
	var problem strings.Builder
	command.Stderr = &problem
	output, err := command.Output()
	if err != nil {
		return l.explain(problem.String())
	}
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); {
		var one goPackage
		if err := decoder.Decode(&one); err != nil {
			return err
		}
		isMade := one.ForTest != "" || strings.HasSuffix(one.ImportPath, ".test")
		if !one.Standard && !isMade && one.Dir != "" {
			l.packages = append(l.packages, one)
		}
	}
	l.raft = l.findRaft()
	return nil
}
