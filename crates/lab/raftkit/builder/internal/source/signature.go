package source

import (
	"fmt"
	"go/ast"
	"strconv"
	"strings"
)

// A signature is a function signature with generated parameter names.
type signature struct {
	Types      []string
	Parameters string // p0 []*labrpc.ClientEnd, p1 int
	Arguments  string // p0, p1
	Results    string // (int, int, bool)
}

// Signature returns the signature of a function in the file.
func (f *File) Signature(function *ast.FuncDecl) signature {
	var s signature
	var parameters, arguments, results []string
	for _, field := range function.Type.Params.List {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			name := GeneratedParamName(len(s.Types))
			s.Types = append(s.Types, f.TextOf(field.Type))
			parameters = append(parameters, name+" "+f.TextOf(field.Type))
			if _, isVariadic := field.Type.(*ast.Ellipsis); isVariadic {
				name += "..."
			}
			arguments = append(arguments, name)
		}
	}
	if function.Type.Results != nil {
		for _, field := range function.Type.Results.List {
			for i := 0; i == 0 || i < len(field.Names); i++ {
				results = append(results, f.TextOf(field.Type))
			}
		}
	}
	s.Parameters = strings.Join(parameters, ", ")
	s.Arguments = strings.Join(arguments, ", ")
	if len(results) > 0 {
		s.Results = "(" + strings.Join(results, ", ") + ")"
	}
	return s
}

// GeneratedParamName returns the generated name of parameter i.
func GeneratedParamName(i int) string { return "p" + strconv.Itoa(i) }

// WrapMethod renames a function and adds a wrapper with the original name. In body, CALL stands for
// the call of the original, ARGUMENTS for its arguments, and RETURN for "return" if it has results.
func (f *File) WrapMethod(function *ast.FuncDecl, body string) {
	s := f.Signature(function)
	name := function.Name.Name
	f.Replace(function.Name, "raftkit"+name)
	call := fmt.Sprintf("raftkit%s(%s)", name, s.Arguments)
	receiver := ""
	if function.Recv != nil {
		call = "raftkitSelf." + call
		receiver = "(raftkitSelf " + f.TextOf(function.Recv.List[0].Type) + ") "
	}
	isReturned := ""
	if s.Results != "" {
		isReturned = "return "
	}
	body = strings.NewReplacer("RETURN ", isReturned, "ARGUMENTS", s.Arguments).Replace(body)
	f.AppendWrapper(function, fmt.Sprintf("func %s%s(%s) %s {\n\t%s\n}",
		receiver, name, s.Parameters, s.Results, strings.Replace(body, "CALL", call, 1)))
}
