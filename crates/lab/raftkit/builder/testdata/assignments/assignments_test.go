package raft

import "testing"

func TestAssignments(t *testing.T) { Make(make([]int, 3), 0, nil, make(chan int)).changeAll() }
