package raftkit

import (
	"syscall"
	"time"
	"unsafe"
)

// hostTrace hands over a line of the trace. The host adds the time: a look at the clock here would
// change the run.
//
//go:wasmimport raftkit trace
//go:noescape
func hostTrace(line unsafe.Pointer, length int32)

// hostSpin says that a loop has made 256 turns without a sleep.
//
//go:wasmimport raftkit spin
func hostSpin()

// hostSave says that a server saved so many bytes.
//
//go:wasmimport raftkit save
func hostSave(bytes int32)

// runTests is the program that "go test" generates. A program that its host calls has no main.
//
//go:linkname runTests main.main
func runTests()

//go:wasmexport raftkit_begin
func begin() { go runTests() }

// step lets the tests run for so many microseconds of virtual time.
//
//go:wasmexport raftkit_step
func step(microseconds int32) { time.Sleep(time.Duration(microseconds) * time.Microsecond) }

// ordersMax is how many bytes of orders are read at once.
const ordersMax = 4096

// takeOrders reads orders of a person from standard input. They are carried out when the tests go on.
//
//go:wasmexport raftkit_take_orders
func takeOrders() {
	buffer := make([]byte, ordersMax)
	if size, _ := syscall.Read(0, buffer); size > 0 {
		go executeOrders(string(buffer[:size]))
	}
}
