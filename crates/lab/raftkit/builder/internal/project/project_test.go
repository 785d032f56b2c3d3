package project

import (
	"strings"
	"testing"

	"raftkit/builder/internal/source"
)

func TestHandlesWindowsPaths(t *testing.T) {
	if got := source.LineDirective(`C:\my lab\raft.go`, 12); got != `//line C:\my lab\raft.go:12` {
		t.Error(got)
	}
	want := `replace raftkit => "C:\\Users\\Li Wei\\kit"`
	if got := replaceDirective("raftkit", `C:\Users\Li Wei\kit`); got != want {
		t.Error(got)
	}
	if got, err := joinGOPATH(';', `C:\a;b`, `D:\go`); err != nil || got != `"C:\a;b";D:\go` {
		t.Error(got, err)
	}
	if got, err := joinGOPATH(':', "/a", "/b c"); err != nil || got != "/a:/b c" {
		t.Error(got, err)
	}
	if _, err := joinGOPATH(':', "/a:b"); err == nil || !strings.Contains(err.Error(), "rename") {
		t.Error(err)
	}
	got := formatCompilerErrors(`.\raft`, ".\\raft.go:3:4: undefined: x")
	if !strings.HasPrefix(got, `.\raft`) || !strings.HasSuffix(got, `raft.go:3:4: undefined: x`) {
		t.Error(got)
	}
}

func TestParsesGoVersionAndFiltersFlags(t *testing.T) {
	for version, want := range map[string]int{"go1.26.8": 26, "go1.24": 24, "go1.9rc1": 9,
		"devel go1.28-abc": 28, "unknown": 1 << 30} {
		if got := minorVersion(version); got != want {
			t.Errorf("%s: %d", version, got)
		}
	}
	if got := supportedGoFlags("-race -mod=mod --tags=a -count=1"); got != "-mod=mod --tags=a" {
		t.Error(got)
	}
}

func TestBuildErrorsAreActionable(t *testing.T) {
	for _, test := range []struct{ output, want string }{
		{`raft1/test.go:9:2: github.com/anishathalye/porcupine@v1.0.3: ` +
			`Get "https://proxy.golang.org/x.zip": dial tcp: no such host`,
			"The lab needs the module github.com/anishathalye/porcupine, but Go cannot download it. "},
		{"a.go:3:8: no required module provides package example.com/x; to add it:\n\tgo get …",
			"The lab needs the package example.com/x, which is not listed in go.mod. Run `go mod "},
		{"a.go:3:8: no required module provides package example.com/lab/log; to add it:",
			"The directory log is missing next to go.mod. "},
		{"# lab/raft\n./raft.go:3:4: undefined: x\n",
			"The code in ./raft does not compile. Fix these errors and try again:\n" +
				"./raft/raft.go:3:4: "},
	} {
		got := explainBuildError("./raft", "example.com/lab", test.output)
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("got:\n%s\nwant:\n%s", got, test.want)
		}
	}
}
