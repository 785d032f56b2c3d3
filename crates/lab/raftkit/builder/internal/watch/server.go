package watch

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// longPollTimeout is the maximum time that a status request waits for a change.
	longPollTimeout = 25 * time.Second
	secretBytes     = 16
	openLinkMessage = "Open the link that raftkit printed."
)

var errNoPageURL = errors.New("-watch needs the page: download raftkit.go with the button " +
	"on the page, run the raftkit.go in an unpacked release, or add `-page` with the page's URL " +
	"or the release's directory")

// defaultPorts maps the supported URL schemes to the port that an origin omits.
var defaultPorts = map[string]string{"http": ":80", "https": ":443"}

// A watchStatus is the JSON response to /raftkit/status.
type watchStatus struct {
	Version    int64         `json:"version"` // increases with each change
	IsBuilding bool          `json:"building"`
	Error      string        `json:"error,omitempty"`   // why the latest build failed
	Program    *builtProgram `json:"program,omitempty"` // the latest successful build
}

type builtProgram struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Time    string `json:"time"`
	content []byte
}

// A watchServer serves builds, which contain the student's code, to one origin.
type watchServer struct {
	host, origin, secret string
	// link connects the page to this server. The port and the token are in its fragment,
	// which browsers do not send.
	link      string
	isResumed bool         // an earlier run had the same link, so a page may be waiting
	release   *releaseSite // nil if the page is hosted elsewhere

	mutex   sync.Mutex
	status  watchStatus
	changed chan struct{} // closed and replaced when the status changes
	hasPage bool          // a page has sent the token
	ticket  string        // see openPage; empty once it is used
}

// startWatchServer starts the server for the lab in dir. page is a URL, or a release to serve.
func startWatchServer(page, dir string) (*watchServer, error) {
	// Starting at the current time keeps versions unique across restarts.
	status := watchStatus{Version: time.Now().UnixNano() / 1e6, IsBuilding: true}
	s := &watchServer{status: status, changed: make(chan struct{}), release: openRelease(page)}
	address := &url.URL{Scheme: "http", Path: "/" + labDir}
	if s.release == nil {
		var err error
		address, err = url.Parse(page)
		if err != nil || address.Host == "" || defaultPorts[address.Scheme] == "" {
			return nil, errNoPageURL
		}
		s.origin = originOf(address)
	}
	path := savedLinkPath(s.origin, dir)
	saved, _ := os.ReadFile(path)
	listener, secret, err := listenOnLoopback(path)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on 127.0.0.1: %w", err)
	}
	s.host, s.secret = listener.Addr().String(), secret
	s.isResumed = strings.Contains(string(saved), secret)
	if s.release != nil {
		address.Host = s.host
		s.origin = originOf(address)
	}
	address.Fragment = fmt.Sprintf("kit=%d-%s", listener.Addr().(*net.TCPAddr).Port, secret)
	s.link = address.String()
	go (&http.Server{Handler: s, ReadHeaderTimeout: longPollTimeout}).Serve(listener)
	return s, nil
}

// originOf returns the Origin header that a page at this address sends.
func originOf(address *url.URL) string {
	host := strings.TrimSuffix(strings.ToLower(address.Host), defaultPorts[address.Scheme])
	return address.Scheme + "://" + host
}

func newSecret() (string, error) {
	random := make([]byte, secretBytes)
	if _, err := rand.Read(random); err != nil {
		return "", fmt.Errorf("cannot generate a token: %w", err)
	}
	return fmt.Sprintf("%x", random), nil
}

// savedLinkPath returns the file that stores the port and the token for one page and lab, or
// "" if the user has no cache directory.
func savedLinkPath(origin, dir string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(cache, "raftkit", fmt.Sprintf("%.8x", sha256.Sum256([]byte(origin+dir))))
}

// listenOnLoopback reuses the port and the token that are saved in path, so that an open page
// reconnects after a restart. If another program has that port, the page may have sent it the
// token, so both are replaced.
func listenOnLoopback(path string) (listener net.Listener, secret string, err error) {
	saved, _ := os.ReadFile(path)
	var port uint16
	if _, err := fmt.Sscan(string(saved), &port, &secret); err == nil && len(secret) == 2*secretBytes {
		if listener, err := net.Listen("tcp4", fmt.Sprint("127.0.0.1:", port)); err == nil {
			return listener, secret, nil
		}
	}
	if secret, err = newSecret(); err != nil {
		return nil, "", err
	}
	if listener, err = net.Listen("tcp4", "127.0.0.1:0"); err != nil {
		return nil, "", err
	}
	text := fmt.Sprintln(listener.Addr().(*net.TCPAddr).Port, secret)
	if os.MkdirAll(filepath.Dir(path), 0700) != nil || os.WriteFile(path, []byte(text), 0600) != nil {
		fmt.Fprintln(os.Stderr, "Note: the link cannot be saved, so it changes after a restart.")
	}
	return listener, secret, nil
}

// update changes the status and answers the waiting requests.
func (s *watchServer) update(change func(*watchStatus)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.status)
	s.status.Version++
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *watchServer) current() (watchStatus, <-chan struct{}) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.status, s.changed
}

func (s *watchServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	switch {
	case r.Host != s.host:
		// With DNS rebinding, another site is same-origin with this server, but sends its own Host.
		http.Error(w, openLinkMessage, http.StatusForbidden)
	case r.URL.Path == ticketPath:
		s.redeemTicket(w, r)
	case s.release != nil && !strings.HasPrefix(r.URL.Path, "/raftkit/"):
		s.release.ServeHTTP(w, r)
	case !s.isFromPage(r):
		http.Error(w, openLinkMessage, http.StatusForbidden)
	default:
		s.serveBuilds(w, r)
	}
}

// isFromPage reports whether the page's origin has sent a request.
func (s *watchServer) isFromPage(r *http.Request) bool {
	if origin := r.Header.Get("Origin"); origin != "" || s.release == nil {
		return origin == s.origin
	}
	// Browsers omit Origin from a GET request to the page's own server.
	return r.Header.Get("Sec-Fetch-Site") == "same-origin"
}

func (s *watchServer) serveBuilds(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Access-Control-Allow-Origin", s.origin)
	// Other sites can share the page's origin, so the token is required as well.
	given := []byte(r.Header.Get("Authorization"))
	status, changed := s.current()
	switch {
	case r.Method == http.MethodOptions:
		header.Set("Access-Control-Allow-Headers", "Authorization")
		header.Set("Access-Control-Allow-Private-Network", "true")
		w.WriteHeader(http.StatusNoContent)
	case subtle.ConstantTimeCompare(given, []byte("Bearer "+s.secret)) != 1:
		http.Error(w, openLinkMessage, http.StatusUnauthorized)
	case r.URL.Path == "/raftkit/status":
		s.recordPage()
		if r.URL.Query().Get("after") == strconv.FormatInt(status.Version, 10) {
			select {
			case <-changed:
			case <-r.Context().Done():
			case <-time.After(longPollTimeout):
			}
			status, _ = s.current()
		}
		header.Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(status) // fails only if the page has disconnected
	case r.URL.Path == "/raftkit/program" && status.Program != nil:
		header.Set("Content-Type", "application/wasm")
		_, _ = w.Write(status.Program.content)
	default:
		http.NotFound(w, r)
	}
}
