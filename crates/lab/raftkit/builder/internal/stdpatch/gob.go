package stdpatch

import (
	"os"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/source"
)

// The lab's RPC library encodes each message separately, so gob would recompile the decoder for
// every message, which takes a quarter of the run time. All servers run in one process, in which
// type IDs are stable, so the patch caches the compiled decoders (decEngine) and shares them.

// These constants make up the patch for encoding/gob/decode.go.
const (
	compileDecCall    = "*enginePtr, err = dec.compileDec(remoteId, ut)\n"
	decodeStructCall  = "\t\t\t\tdec.decodeStruct(*enginePtr, value)\n"
	engineCacheSource = `
type raftkitEngine struct {
	id typeId
	of reflect.Type
}

var raftkitEngines = map[raftkitEngine]*decEngine{}

func (dec *Decoder) raftkitCompile(id typeId, ut *userTypeInfo) (*decEngine, error) {
	key := raftkitEngine{id, ut.user}
	typeLock.Lock()
	engine := raftkitEngines[key]
	typeLock.Unlock()
	if engine != nil {
		return engine, nil
	}
	engine, err := dec.compileDec(id, ut)
	if err == nil {
		typeLock.Lock()
		raftkitEngines[key] = engine
		typeLock.Unlock()
	}
	return engine, err
}
`
)

// Many solutions persist their whole log after each entry. Commands are interfaces, and gob looks
// up the type of each several times, which takes half the run time of some tests. The tests'
// commands are integers and short strings, so the patch adds a fast path for them.

// The patch for encoding/gob/encode.go consists of the header of the function to patch, and a fast
// path to call at its start. The fast path writes what gob would: the type name, the type ID, the
// number of remaining bytes, a field number and the value.
const (
	encodeInterfaceHeader = "func (enc *Encoder) encodeInterface(b *encBuffer, iv reflect.Value) {\n"
	commandFastPathSource = `
func (enc *Encoder) raftkitCommand(b *encBuffer, iv reflect.Value) bool {
	if !iv.CanInterface() {
		return false
	}
	switch command := iv.Interface().(type) {
	case int:
		state := enc.newEncoderState(b)
		b.WriteString("\x03int\x04\x00\x00")
		begin := b.Len() - 1
		state.encodeInt(int64(command))
		b.data[begin-1] = byte(b.Len() - begin)
		enc.freeEncoderState(state)
		return true
	case string:
		length := len(command)
		if length > 100 {
			return false
		}
		b.WriteString("\x06string\x0c")
		b.Write([]byte{byte(length + 2), 0, byte(length)})
		b.WriteString(command)
		return true
	}
	return false
}
`
)

// gobPatches lists the patched files of encoding/gob. If a patch does not apply to this version of
// Go, the program is slower but still correct.
var gobPatches = map[string]func(text string) (changed string, ok bool){
	"decode.go": patchDecoder,
	"encode.go": patchEncoder,
}

// PatchGob returns the files of encoding/gob in goroot whose patch applies.
func PatchGob(goroot string) PatchedFiles {
	files := PatchedFiles{}
	for name, change := range gobPatches {
		path := filepath.Join(goroot, "src", "encoding", "gob", name)
		text, _ := os.ReadFile(path)
		if changed, ok := change(source.NormalizeNewlines(string(text))); ok {
			files[path] = changed
		}
	}
	return files
}

func patchEncoder(text string) (changed string, ok bool) {
	if strings.Count(text, encodeInterfaceHeader) != 1 {
		return "", false
	}
	fastPath := encodeInterfaceHeader + "\tif enc.raftkitCommand(b, iv) {\n\t\treturn\n\t}\n"
	return strings.Replace(text, encodeInterfaceHeader, fastPath, 1) + commandFastPathSource, true
}

func patchDecoder(text string) (changed string, ok bool) {
	if strings.Count(text, compileDecCall) != 1 || strings.Count(text, decodeStructCall) != 1 {
		return "", false
	}
	cachedCall := strings.Replace(compileDecCall, "compileDec", "raftkitCompile", 1)
	text = strings.Replace(text, compileDecCall, cachedCall, 1)
	// A shared engine must use the decoder that runs it, not the one that compiled it.
	ownDecoderCall := strings.Replace(decodeStructCall, "dec.", "state.dec.", 1)
	text = strings.Replace(text, decodeStructCall, ownDecoderCall, 1)
	return text + engineCacheSource, true
}
