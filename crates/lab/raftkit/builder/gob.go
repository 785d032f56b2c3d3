package main

import (
	"os"
	"path/filepath"
	"strings"
)

// The lab encodes each message on its own. So Go's decoder would compile the types of each message
// again, which takes a quarter of all time. Here all servers are one process, in which the number
// of a type always means the same, so one decoder can use what another one has compiled.

// The places in encoding/gob/decode.go.
const (
	compiles     = "*enginePtr, err = dec.compileDec(remoteId, ut)\n"
	usesDecoder  = "\t\t\t\tdec.decodeStruct(*enginePtr, value)\n"
	compilesOnce = `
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

// Many solutions save their whole log after each entry. Its commands are interfaces, and for each
// of them Go's encoder looks up the type several times, which takes half of the time of some tests.
// The commands of the tests are numbers and short texts, so their bytes are written at once.

// The begin of the function in encoding/gob/encode.go, and what comes before it. In the bytes, the
// name of the type comes first, then its number, the length of the rest, and the number of a field.
const (
	encodesInterface = "func (enc *Encoder) encodeInterface(b *encBuffer, iv reflect.Value) {\n"
	encodesCommand   = `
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

// gobChanges has the files of Go's package gob that change. Another version of Go may have other
// ones. Then the program is slower, and works.
var gobChanges = map[string]func(text string) (changed string, ok bool){
	"decode.go": changeDecoder,
	"encode.go": changeEncoder,
}

func (h *hooks) writeGob() error {
	for name, change := range gobChanges {
		path := filepath.Join(h.root, "src", "encoding", "gob", name)
		text, _ := os.ReadFile(path)
		changed, ok := change(plainLines(string(text)))
		if h.missing.gob || !ok {
			continue
		}
		if err := h.copyAs(path, changed); err != nil {
			return err
		}
	}
	return nil
}

func changeEncoder(text string) (changed string, ok bool) {
	if strings.Count(text, encodesInterface) != 1 {
		return "", false
	}
	asks := encodesInterface + "\tif enc.raftkitCommand(b, iv) {\n\t\treturn\n\t}\n"
	return strings.Replace(text, encodesInterface, asks, 1) + encodesCommand, true
}

func changeDecoder(text string) (changed string, ok bool) {
	if strings.Count(text, compiles) != 1 || strings.Count(text, usesDecoder) != 1 {
		return "", false
	}
	text = strings.Replace(text, compiles, strings.Replace(compiles, "compileDec",
		"raftkitCompile", 1), 1)
	return strings.Replace(text, usesDecoder, "\t\t\t\tstate."+usesDecoder[4:], 1) + compilesOnce, true
}
