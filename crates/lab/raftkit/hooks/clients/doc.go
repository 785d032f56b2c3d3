// Package clients traces the requests of a key/value service's clients and their results, from which
// the checker verifies linearizability. It also limits the clients' request rate.
package clients
