// Package y provides the Badger helpers that TinyKV uses.
package y

import "log"

type ValueStruct struct {
	Meta            byte
	UserMeta, Value []byte
	Version         uint64
}

func SafeCopy(to, from []byte) []byte { return append(to[:0], from...) }

func Copy(from []byte) []byte { return append([]byte{}, from...) }

func Check(err error) { AssertTruef(err == nil, "%+v", err) }

func Assert(yes bool) { AssertTruef(yes, "Assert failed") }

func AssertTruef(yes bool, format string, args ...any) {
	if !yes {
		log.Fatalf(format, args...)
	}
}
