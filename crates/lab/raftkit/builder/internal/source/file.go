package source

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

// A File is a Go file of the lab, together with the edits that produce its instrumented copy.
//
// Edits never add lines, so panics and test failures report the student's own line numbers. New
// functions are appended after the last line.
type File struct {
	Path   string
	Text   string
	Set    *token.FileSet
	Syntax *ast.File
	Edits  []Edit
	Footer string
}

// An Edit replaces the text between two offsets.
type Edit struct {
	From, To int
	Text     string
}

// ParseFile reads and parses a Go file.
func ParseFile(set *token.FileSet, path string) (*File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(set, path, text, 0)
	if err != nil {
		return nil, err
	}
	return &File{Path: path, Text: string(text), Set: set, Syntax: syntax}, nil
}

// IsTest reports whether the file is compiled only for tests.
func (f *File) IsTest() bool { return strings.HasSuffix(f.Path, "_test.go") }

// Name returns the file's name without its directory.
func (f *File) Name() string { return filepath.Base(f.Path) }

// Offset returns the byte offset of a position in the original text.
func (f *File) Offset(at token.Pos) int { return f.Set.Position(at).Offset }

// Line returns the line number of a position.
func (f *File) Line(at token.Pos) int { return f.Set.Position(at).Line }

// TextOf returns the original text of a node.
func (f *File) TextOf(node ast.Node) string {
	return f.Text[f.Offset(node.Pos()):f.Offset(node.End())]
}

// Insert inserts text, which must not contain a line break.
func (f *File) Insert(at token.Pos, text string) {
	f.Edits = append(f.Edits, Edit{f.Offset(at), f.Offset(at), text})
}

// Replace replaces a node with text.
func (f *File) Replace(node ast.Node, text string) {
	f.Edits = append(f.Edits, Edit{f.Offset(node.Pos()), f.Offset(node.End()), text})
}

// AppendWrapper appends the source of a wrapper to the file. A line directive attributes it to the
// line of the wrapped function.
func (f *File) AppendWrapper(function *ast.FuncDecl, text string) {
	f.Footer += "\n" + LineDirective(f.Path, f.Line(function.Pos())) + "\n" + text + "\n"
}

// SetReportedName makes panics and stack traces report the file under another name.
func (f *File) SetReportedName(name string) {
	f.Edits = append(f.Edits, Edit{0, 0, LineDirective(name, 1) + "\n"})
}

// IsEdited reports whether the instrumented copy differs from the original.
func (f *File) IsEdited() bool { return len(f.Edits) > 0 || f.Footer != "" }

// EditedText returns the text with all edits applied and the required imports added.
func (f *File) EditedText() string {
	text := f.Footer
	for _, edit := range f.Edits {
		text += edit.Text
	}
	if imports := hookImportsFor(text); imports != "" {
		f.Insert(f.Syntax.Name.End(), imports)
	}
	return ApplyEdits(f.Text, f.Edits) + "\n" + f.Footer
}

// ApplyEdits applies edits, preserving the order of those at the same offset. Edits inside replaced
// text are discarded.
func ApplyEdits(text string, edits []Edit) string {
	edits = append([]Edit{}, edits...)
	sort.SliceStable(edits, func(i, j int) bool { return edits[i].From < edits[j].From })
	var result strings.Builder
	at := 0
	for _, edit := range edits {
		if edit.From < at {
			continue
		}
		result.WriteString(text[at:edit.From])
		result.WriteString(edit.Text)
		at = edit.To
	}
	result.WriteString(text[at:])
	return result.String()
}

// Functions returns all functions and methods that have a body.
func (f *File) Functions() []*ast.FuncDecl { return FunctionsOf(f.Syntax) }

// AddField adds a field to the named struct, and reports whether the file declares that struct.
func (f *File) AddField(name, field string) (found bool) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == name {
			if fields, ok := spec.Type.(*ast.StructType); ok {
				f.Insert(fields.Fields.Opening+1, " "+field+"; ")
				found = true
			}
		}
		return !found
	})
	return found
}

// LineDirective returns a //line directive that sets the position of the next line. The colon in a
// Windows path needs no escaping, because the compiler parses the directive from the right.
func LineDirective(path string, line int) string { return fmt.Sprintf("//line %s:%d", path, line) }

// NormalizeNewlines converts CRLF line endings to LF.
func NormalizeNewlines(text string) string { return strings.ReplaceAll(text, "\r\n", "\n") }
