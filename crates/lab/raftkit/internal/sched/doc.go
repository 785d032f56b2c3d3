// Package sched controls preemption and provides the random delays that make up a schedule.
package sched
