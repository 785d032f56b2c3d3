// Package mit observes the servers of an MIT 6.824 lab: their state, locks, messages and persisted
// data. It also injects delays, and lets a fault plan control the servers.
package mit
