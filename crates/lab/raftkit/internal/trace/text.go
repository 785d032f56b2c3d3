package trace

import "encoding/hex"

// AppendPercentEncoded appends text, percent-encoding the bytes that JSON would have to escape. The
// encoding is injective and preserves prefixes.
func AppendPercentEncoded(l Line, text string) Line {
	const digits = "0123456789abcdef"
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '%' {
			l = append(l, '%', digits[c>>4], digits[c&15])
		} else {
			l = append(l, c)
		}
	}
	return l
}

// AppendHex appends a JSON string with the bytes in hexadecimal.
func AppendHex(l Line, data []byte) Line {
	return append(hex.AppendEncode(append(l, '"'), data), '"')
}

// AddHex appends a field that holds hex-encoded bytes.
func (l Line) AddHex(name string, data []byte) Line {
	return append(AppendHex(l.AddKey(name), data), ',')
}
