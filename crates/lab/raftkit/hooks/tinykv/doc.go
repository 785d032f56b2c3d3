// Package tinykv observes the stores and peers of TinyKV: their state, messages and databases. It
// also simulates power failures, and lets a fault plan control the stores.
package tinykv
