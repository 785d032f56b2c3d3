package main

import (
	"strings"
	"testing"
)

func TestWindowsPaths(t *testing.T) {
	if got := lineDirective(`C:\my lab\raft.go`, 12); got != `//line C:\my lab\raft.go:12` {
		t.Error(got)
	}
	want := `replace raftkit => "C:\\Users\\Li Wei\\kit"`
	if got := replacement("raftkit", `C:\Users\Li Wei\kit`); got != want {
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
	got := compilerLines(`.\raft`, ".\\raft.go:3:4: undefined: x")
	if !strings.HasPrefix(got, `.\raft`) || !strings.HasSuffix(got, `raft.go:3:4: undefined: x`) {
		t.Error(got)
	}
}

func TestVersionsAndFlags(t *testing.T) {
	for version, want := range map[string]int{"go1.26.8": 26, "go1.24": 24, "go1.9rc1": 9,
		"devel go1.28-abc": 28, "unknown": 1 << 30} {
		if got := minorVersion(version); got != want {
			t.Errorf("%s: %d", version, got)
		}
	}
	if got := usableFlags("-race -mod=mod --tags=a -count=1"); got != "-mod=mod --tags=a" {
		t.Error(got)
	}
}

func TestBuildErrorsAreActionable(t *testing.T) {
	for _, test := range []struct{ said, want string }{
		{`raft1/test.go:9:2: github.com/anishathalye/porcupine@v1.0.3: ` +
			`Get "https://proxy.golang.org/x.zip": dial tcp: no such host`,
			"The lab needs the module github.com/anishathalye/porcupine, and Go cannot fetch it: "},
		{"a.go:3:8: no required module provides package example.com/x; to add it:\n\tgo get …",
			"The lab needs the package example.com/x, which go.mod does not name: run `go mod "},
		{"a.go:3:8: no required module provides package example.com/lab/log; to add it:",
			"The folder log is missing next to go.mod: "},
		{"# lab/raft\n./raft.go:3:4: undefined: x\n",
			"The code in ./raft does not compile yet. Correct this, then run it again:\n" +
				"./raft/raft.go:3:4: "},
	} {
		if got := explain("./raft", "example.com/lab", test.said); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s\nand not\n%s", got, test.want)
		}
	}
}

func TestUnknownSchedulerIsNotPatched(t *testing.T) {
	text := "package runtime\n" + readyBegins + "\tx()\n" + readyEnds + "}\n"
	if changed, ok := changeReady(text); !ok || !strings.Contains(changed, "\tx()\n"+letOthersRun) {
		t.Error(changed)
	}
	if _, ok := changeReady(strings.Replace(text, "wakep", "wakeOne", 1)); ok {
		t.Error("changed")
	}
}
