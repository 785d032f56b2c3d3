module raftkit

go 1.27
