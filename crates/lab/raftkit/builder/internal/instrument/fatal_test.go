package instrument

import (
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

func TestFatalCallsAreHooked(t *testing.T) {
	for _, test := range []struct {
		file, pkg, statement string
		isHooked             bool
	}{
		{"raft.go", "raft", `log.Fatalf("no")`, true},
		{"raft.go", "raft", `switch { default: os.Exit(1) }`, true},
		{"raft.go", "raft", `log.Printf("Fatal")`, false},
		{"raft_test.go", "raft", `t.Fatal()`, true},
		{"raft_test.go", "raft", `os.Exit(m.Run())`, false},
		{"log.go", "log", `os.Exit(-1)`, false},
	} {
		text := "package " + test.pkg + "\n\nfunc f() { " + test.statement + " }\n"
		file := labtest.ParseSource(t, test.file, text)
		hookFatalCalls(file)
		if edited := file.EditedText(); strings.Contains(edited, "BeforeFatal") != test.isHooked {
			t.Errorf("hooked should be %t in %s: %s", test.isHooked, test.file, edited)
		}
	}
}
