module raftkit

go 1.24
