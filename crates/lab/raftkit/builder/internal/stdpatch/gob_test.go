package stdpatch

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// encoderProgram is a program that prints the gob encoding of various commands.
const encoderProgram = `package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math"
	"strings"
)

type Named int
type Put struct{ Key, Value any }

func main() {
	gob.Register(Named(0))
	gob.Register(Put{})
	text := func(length int) string { return strings.Repeat("x", length) }
	var buffer bytes.Buffer
	encoder := gob.NewEncoder(&buffer)
	for range 2 {
		err := encoder.Encode([]any{0, 1, -1, 63, 64, 1 << 40, math.MaxInt, math.MinInt, "", "a",
			text(100), text(101), text(300), int64(7), Named(7), Put{"a", 5}, Put{}, []byte("a")})
		fmt.Printf("%v %x\n", err, buffer.Bytes())
	}
	encoder.Encode(7)
	encoder.Encode("a")
	fmt.Printf("%x\n", buffer.Bytes())
}
`

// This test also fails if the patch no longer applies to the current Go version. That would
// otherwise go unnoticed, because it only slows programs down.
func TestPatchedGobEncodesIdentically(t *testing.T) {
	tools, err := project.FindToolchain(".")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0666); err != nil {
			t.Fatal(err)
		}
		return path
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for name, change := range gobPatches {
		path := filepath.Join(tools.GOROOT, "src", "encoding", "gob", name)
		text, _ := os.ReadFile(path)
		changed, ok := change(source.NormalizeNewlines(string(text)))
		if !ok {
			t.Fatalf("%s: the patch for %s does not apply", tools.Version, name)
		}
		overlay.Replace[path] = write(name, changed)
	}
	text, _ := json.Marshal(overlay)
	changes := write("overlay.json", string(text))
	main := write("main.go", encoderProgram)
	run := func(arguments ...string) string {
		command := exec.Command(tools.Command, append([]string{"run"}, arguments...)...)
		command.Env = append(os.Environ(), "GO111MODULE=off")
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	if plain, changed := run(main), run("-overlay="+changes, main); plain != changed {
		t.Errorf("got:\n%s\nwant:\n%s", changed, plain)
	}
}
