// Package signal is a no-op replacement for os/signal. With the real package, the program would
// never be idle, so the host could not detect that all goroutines are asleep.
package signal

import "os"

func Notify(chan<- os.Signal, ...os.Signal) {}
func Stop(chan<- os.Signal)                 {}
