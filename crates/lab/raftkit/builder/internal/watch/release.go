package watch

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// checksumFile lists the files of a release. See crates/dev/xtask/src/release.
const checksumFile = "SHA256SUMS"

// labDir is the directory of a release that has the lab's page and this kit.
const labDir = "lab/"

// contentTypes holds the types that browsers insist on. Go's defaults depend on the machine.
var contentTypes = map[string]string{
	".css":  "text/css; charset=utf-8",
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
	".wasm": "application/wasm",
}

// A releaseSite serves an unpacked release of Raft Playground. Its requests carry no token, so it
// serves only the release's own files: the student's code may be in the same directory.
type releaseSite struct {
	dir   string
	files map[string]bool
}

// IsRelease reports whether a directory contains an unpacked release of Raft Playground.
func IsRelease(dir string) bool { return openRelease(dir) != nil }

// openRelease returns the release in dir, or nil.
func openRelease(dir string) *releaseSite {
	absolute, err := filepath.Abs(dir)
	if err != nil || dir == "" {
		return nil
	}
	site := &releaseSite{dir: absolute, files: map[string]bool{}}
	checksums, _ := os.ReadFile(filepath.Join(dir, checksumFile))
	for _, line := range strings.Split(string(checksums), "\n") {
		if fields := strings.SplitN(line, "  ", 2); len(fields) == 2 {
			site.files[fields[1]] = true
		}
	}
	if !site.files[labDir+"index.html"] || !site.files[labDir+"raftkit.go"] {
		return nil
	}
	return site
}

func (site *releaseSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/")
	if strings.HasSuffix(r.URL.Path, "/") {
		name += "index.html"
	}
	if !site.files[name] {
		http.NotFound(w, r)
		return
	}
	content, err := os.ReadFile(filepath.Join(site.dir, filepath.FromSlash(name)))
	if err != nil {
		http.Error(w, "A file is missing. Unpack the release again.", http.StatusNotFound)
		return
	}
	if name == labDir+"raftkit.go" {
		content = append(content, fmt.Sprintf("\nfunc init() { releaseDir = %q }\n", site.dir)...)
	}
	if contentType := contentTypes[path.Ext(name)]; contentType != "" {
		w.Header().Set("Content-Type", contentType)
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}
