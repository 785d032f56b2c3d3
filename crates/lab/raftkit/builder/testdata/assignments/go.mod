module assignments

go 1.22
