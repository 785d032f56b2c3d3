module ways

go 1.22
