package watch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/project"
)

const testOrigin = "https://course.example"

// startTestServer starts a server that has published a program.
func startTestServer(t *testing.T) (*watchServer, string) {
	server := startServerFor(t, "https://Course.example:443/raft/?lang=zh")
	return server, server.link
}

func startServerFor(t *testing.T, page string) *watchServer {
	t.Helper()
	// The go command derives its own cache directory from the same variables.
	names := []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"}
	for _, name := range names {
		if old, isSet := os.LookupEnv(name); isSet {
			defer os.Setenv(name, old)
		} else {
			defer os.Unsetenv(name)
		}
		os.Setenv(name, t.TempDir())
	}
	server, err := startWatchServer(page, "/lab")
	if err != nil {
		t.Fatal(err)
	}
	server.update(func(status *watchStatus) {
		status.Program = &builtProgram{content: []byte("private code")}
	})
	return server
}

// request sends a request as the playground does, except for the headers in changes.
func (s *watchServer) request(t *testing.T, method, path string,
	changes ...string) (*http.Response, string) {
	t.Helper()
	if !strings.HasPrefix(path, "/") {
		path = "/raftkit/" + path
	}
	request, _ := http.NewRequest(method, "http://"+s.host+path, nil)
	request.Header.Set("Origin", testOrigin)
	request.Header.Set("Authorization", "Bearer "+s.secret)
	for i := 0; i < len(changes); i += 2 {
		request.Header.Set(changes[i], changes[i+1])
	}
	request.Host = request.Header.Get("Host")
	response, err := http.DefaultTransport.RoundTrip(request) // does not follow redirects
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	if response.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("%s %s can be cached", method, path)
	}
	return response, string(body)
}

func TestWatchLinkHasTokenOnlyInFragment(t *testing.T) {
	server, link := startTestServer(t)
	pattern := `^https://Course.example:443/raft/\?lang=zh#kit=(\d+)-[0-9a-f]{32}$`
	match := regexp.MustCompile(pattern).FindStringSubmatch(link)
	if match == nil || server.host != "127.0.0.1:"+match[1] {
		t.Errorf("link %s for %s", link, server.host)
	}
	for _, page := range []string{"", "course.example", "file:///index.html", "ftp://a/"} {
		if _, err := startWatchServer(page, "/lab"); !errors.Is(err, errNoPageURL) {
			t.Errorf("%q was accepted", page)
		}
	}
}

func TestWatchServerRejectsOtherWebsites(t *testing.T) {
	server, _ := startTestServer(t)
	if response, body := server.request(t, "GET", "program"); body != "private code" ||
		response.Header.Get("Access-Control-Allow-Origin") != testOrigin {
		t.Fatalf("the playground gets %v %s", response, body)
	}
	for _, change := range [][]string{
		{"Origin", "https://evil.example"},
		{"Origin", testOrigin + ".evil.example"},
		{"Origin", "http://course.example"},
		{"Origin", "null"},
		{"Origin", ""},
		{"Host", strings.Replace(server.host, "127.0.0.1", "course.example", 1)},
		{"Authorization", ""},
		{"Authorization", "Bearer "},
		{"Authorization", "Bearer " + strings.Repeat("0", 32)},
	} {
		for _, path := range []string{"program", "status"} {
			response, body := server.request(t, "GET", path, change...)
			isReadable := response.Header.Get("Access-Control-Allow-Origin") != ""
			if response.StatusCode < 400 || !strings.HasPrefix(body, "Open the link") ||
				isReadable && change[0] != "Authorization" {
				t.Errorf("%s with %q: %v %s", path, change, response, body)
			}
		}
	}
}

func TestPreflightAllowsOnlyThePlayground(t *testing.T) {
	server, _ := startTestServer(t)
	for origin, want := range map[string]string{
		testOrigin: "204 " + testOrigin + " Authorization true", "https://evil.example": "403   ",
	} {
		response, body := server.request(t, "OPTIONS", "program", "Origin", origin,
			"Authorization", "")
		allow := func(name string) string { return response.Header.Get("Access-Control-Allow-" + name) }
		got := fmt.Sprint(response.StatusCode, " ", allow("Origin"), " ", allow("Headers"), " ",
			allow("Private-Network"))
		if got != want || strings.Contains(body, "private") {
			t.Errorf("%s: got %q, want %q", origin, got, want)
		}
	}
}

func TestStatusRequestWaitsForChange(t *testing.T) {
	server, _ := startTestServer(t)
	before, _ := server.current()
	timer := time.AfterFunc(50*time.Millisecond, func() {
		server.update(func(status *watchStatus) { status.Error = "broken" })
	})
	defer timer.Stop()
	_, body := server.request(t, "GET", fmt.Sprint("status?after=", before.Version))
	var after watchStatus
	if err := json.Unmarshal([]byte(body), &after); err != nil || after.Error != "broken" {
		t.Errorf("%v in %s", err, body)
	}
}

func TestRestartKeepsLinkUnlessPortIsTaken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "raftkit", "link")
	listen := func() (string, string, io.Closer) {
		listener, secret, err := listenOnLoopback(path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { listener.Close() })
		return listener.Addr().String(), secret, listener
	}
	host, secret, listener := listen()
	listener.Close()
	if again, same, _ := listen(); again != host || same != secret {
		t.Errorf("%s %s became %s %s", host, secret, again, same)
	}
	if other, replaced, _ := listen(); other == host || replaced == secret {
		t.Errorf("%s %s was reused", other, replaced)
	}
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode() != 0600 {
		t.Errorf("%v %v", info, err)
	}
}

func TestWatcherWaitsUntilSavesStop(t *testing.T) {
	dir := t.TempDir()
	w := &watcher{dirs: []string{dir}}
	saves := []string{"raft.wasm", ".#raft.go", "notes.txt", "raft.go", "log.go", "go.mod"}
	pauses := 0
	w.waitForChange(func() {
		if pauses < len(saves) {
			if err := os.WriteFile(filepath.Join(dir, saves[pauses]), nil, 0666); err != nil {
				t.Fatal(err)
			}
		}
		pauses++
	})
	if files := sourceFilesIn(w.dirs); pauses != len(saves)+1 || len(files) != 3 {
		t.Errorf("returned after %d pauses, watching %v", pauses, files)
	}
}

func TestWatcherPublishesErrorsAndPrograms(t *testing.T) {
	root := t.TempDir()
	labtest.CopyLab(t, "mutex", root, labtest.Unchanged)
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(root, "go.mod"),
		labtest.Unchanged)
	dir, output, err := findTarget(filepath.Join(root, "mutex"), filepath.Join(root, "a.wasm"))
	if err != nil {
		t.Fatal(err)
	}
	server, _ := startTestServer(t)
	w := &watcher{dir: dir, output: output, server: server, dirs: []string{dir}}
	buildWith := func(old, replacement string) watchStatus {
		labtest.CopyFile(t, filepath.Join(labtest.Dir, "mutex", "raft.go"), filepath.Join(dir, "raft.go"),
			func(_, text string) string { return strings.Replace(text, old, replacement, 1) })
		w.build()
		status, _ := server.current()
		return status
	}
	good := buildWith("", "")
	if good.IsBuilding || good.Error != "" ||
		!strings.HasPrefix(string(good.Program.content), "\x00asm") {
		t.Fatal(good.Error)
	}
	if !strings.Contains(w.stamp, "labrpc.go") || !strings.Contains(w.stamp, "go.mod") {
		t.Errorf("dependencies are not watched:\n%s", w.stamp)
	}
	mistakes := [][2]string{{"votes := 1", "votes := one"}, {"startElection() {", "a() {{"}}
	for _, mistake := range mistakes {
		bad := buildWith(mistake[0], mistake[1])
		if bad.IsBuilding || !strings.Contains(bad.Error, "raft.go:") || bad.Program != good.Program {
			t.Errorf("%s: %+v", mistake[1], bad)
		}
	}
	if sourceHash(w.dirs) == good.Program.ID {
		t.Error("an edit does not change the ID")
	}
	if again := buildWith("", ""); again.Error != "" || again.Program.ID != good.Program.ID {
		t.Errorf("the same sources give %+v", again)
	}
}

func TestWatchingTinyKVSelectsOneProgram(t *testing.T) {
	root := filepath.Join(labtest.Dir, "..", "tinykv")
	if dir, _, err := findTarget(root, project.RaftOutputFile); filepath.Base(dir) != "raft" ||
		!strings.Contains(otherTargetsHint(dir), "kv to the command") {
		t.Error(dir, err)
	}
	dir, output, err := findTarget(filepath.Join(root, "kv"), "out/"+project.RaftOutputFile)
	if err != nil || filepath.Base(dir) != "test_raftstore" ||
		output != filepath.Join("out", project.StoreOutputFile) {
		t.Error(dir, output, err)
	}
}
