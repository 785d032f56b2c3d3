// Package signal has no signals. With Go's own, the program would never be idle, and the host could
// not see that everybody sleeps.
package signal

import "os"

func Notify(chan<- os.Signal, ...os.Signal) {}
func Stop(chan<- os.Signal)                 {}
