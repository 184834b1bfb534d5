// Records what Go renders for each line of cases.tsv: `go run -mod=mod .` in this directory.
//
// A line holds a template, in which ␤ is a newline, and after a tab the output as a JSON string, or
// `error`. A third column, written by hand, says where Strata differs: `error`, or its output.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Replaces each json.Number with an int or a float64.
func withNumbers(value any) any {
	switch value := value.(type) {
	case json.Number:
		if n, err := value.Int64(); err == nil {
			return int(n)
		}
		return must(value.Float64())
	case []any:
		for at, element := range value {
			value[at] = withNumbers(element)
		}
	case map[string]any:
		for key, element := range value {
			value[key] = withNumbers(element)
		}
	}
	return value
}

// Decodes the data for each template, because Sprig's functions may change it.
func render(text string, source []byte) string {
	decoder := json.NewDecoder(bytes.NewReader(source))
	decoder.UseNumber()
	var data any
	must(0, decoder.Decode(&data))
	root := map[string]any{
		"data":    withNumbers(data),
		"facts":   map[string]any{"os": "linux"},
		"environ": map[string]string{"SITE": "north"},
	}
	root["Data"], root["Facts"], root["Environ"] = root["data"], root["facts"], root["environ"]

	var output, quoted strings.Builder
	parsed, err := template.New("case").Funcs(sprig.FuncMap()).Parse(text)
	if err != nil || parsed.Execute(&output, root) != nil {
		return "error"
	}
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	must(0, encoder.Encode(output.String()))
	return strings.TrimSpace(quoted.String())
}

func main() {
	must(0, os.Setenv("SITE", "north"))
	data := must(os.ReadFile("data.json"))
	var out bytes.Buffer
	for line := range strings.Lines(string(must(os.ReadFile("cases.tsv")))) {
		columns := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(columns) == 1 {
			columns = append(columns, "")
		}
		columns[1] = render(strings.ReplaceAll(columns[0], "␤", "\n"), data)
		fmt.Fprintln(&out, strings.Join(columns, "\t"))
	}
	must(0, os.WriteFile("cases.tsv", out.Bytes(), 0o644))
}
