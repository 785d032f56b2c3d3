package watch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// startReleaseServer serves a release that shares its directory with the student's code.
func startReleaseServer(t *testing.T) *watchServer {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, labDir), 0777); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"lab/index.html": "page", "app.js": "script", "lab/raftkit.go": "kit", "raft.go": "private code",
		checksumFile: "0  lab/index.html\n0  app.js\n0  lab/raftkit.go\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0666); err != nil {
			t.Fatal(err)
		}
	}
	return startServerFor(t, dir)
}

func TestKitServesOnlyFilesOfRelease(t *testing.T) {
	server := startReleaseServer(t)
	if !strings.HasPrefix(server.link, "http://"+server.host+"/lab/#kit=") {
		t.Error(server.link)
	}
	for path, want := range map[string]string{
		"/lab/": "page", "/app.js": "script", "/lab/raftkit.go": "kit\nfunc init() { releaseDir = ",
		"/raft.go": "404", "/../raft.go": "404", "/index.html/../raft.go": "404",
	} {
		_, body := server.request(t, "GET", path, "Origin", "", "Authorization", "")
		if !strings.HasPrefix(body, want) {
			t.Errorf("%s: %q", path, body)
		}
	}
	if _, body := server.request(t, "GET", "/lab/", "Host", "evil.example"); body == "page" {
		t.Error("another host name was accepted")
	}
}

func TestServedPageNeedsItsOriginAndToken(t *testing.T) {
	server := startReleaseServer(t)
	fetch := func(changes ...string) string {
		asPage := []string{"Origin", "", "Sec-Fetch-Site", "same-origin"}
		_, body := server.request(t, "GET", "program", append(asPage, changes...)...)
		return body
	}
	if body := fetch(); body != "private code" {
		t.Fatalf("the page gets %q", body)
	}
	for _, change := range [][]string{
		{"Origin", testOrigin},
		{"Origin", "http://127.0.0.1:1"},
		{"Sec-Fetch-Site", "same-site"},
		{"Sec-Fetch-Site", ""},
		{"Host", "evil.example"},
		{"Authorization", ""},
	} {
		if body := fetch(change...); !strings.HasPrefix(body, openLinkMessage) {
			t.Errorf("with %q: %s", change, body)
		}
	}
}
