// Answers the queries of main.rs using Go's standard library. Requires Go 1.19 or later.
//
// Each input line is a function name and its hex-encoded arguments, separated by spaces. Each output
// line is the hex-encoded result, "error", or "skip" if this version of Go cannot answer.
package main

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/url"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

var errSkip = errors.New("skip")

func main() {
	out := bufio.NewWriter(os.Stdout)
	defer out.Flush()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		fields := strings.Split(in.Text(), " ")
		var args [2]string
		for i, field := range fields[1:] {
			args[i] = string(must(hex.DecodeString(field)))
		}
		switch result, err := call(fields[0], args[0], args[1]); err {
		case nil:
			fmt.Fprintf(out, "%x\n", result)
		case errSkip:
			fmt.Fprintln(out, "skip")
		default:
			fmt.Fprintln(out, "error")
		}
	}
}

func call(name, a, b string) (string, error) {
	switch name {
	case "fmt.float":
		return fmt.Sprint(float(a)), nil
	case "fmt.value":
		return fmt.Sprint(value(a)), nil
	case "json.float":
		return text(json.Marshal(float(a)))
	case "json.string":
		// Before Go 1.22, these two were written as \u0008 and \u000c.
		if strings.ContainsAny(a, "\b\f") && must(text(json.Marshal("\b"))) != `"\b"` {
			return "", errSkip
		}
		return text(json.Marshal(a))
	case "json.Marshal":
		return text(json.Marshal(value(a)))
	case "json.MarshalIndent":
		return text(json.MarshalIndent(value(a), "", "  "))
	case "path.Clean":
		return path.Clean(a), nil
	case "path.Base":
		return path.Base(a), nil
	case "path.Dir":
		return path.Dir(a), nil
	case "regexp.Find":
		pattern, err := regexp.Compile(a)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(pattern.NumSubexp(), pattern.FindStringIndex(b)), nil
	case "strconv.FormatFloat":
		return strconv.FormatFloat(float(a), 'f', -1, 64), nil
	case "strconv.ParseFloat":
		n, err := strconv.ParseFloat(a, 64)
		return fmt.Sprint(n), err
	case "strconv.Atoi":
		n, err := strconv.ParseInt(a, 10, 64)
		return fmt.Sprint(n), err
	case "strconv.Unquote":
		return strconv.Unquote(`"` + a + `"`)
	case "strconv.UnquoteChar":
		c, _, rest, err := strconv.UnquoteChar(a, '\'')
		return string(c) + rest, err
	case "time.ParseDuration":
		duration, err := time.ParseDuration(a)
		return fmt.Sprint(int64(duration)), err
	case "time.Duration":
		return time.Duration(integer(a)).String(), nil
	case "time.Date":
		t := time.Unix(integer(a)*86400, 0).UTC()
		return fmt.Sprint(t.Weekday(), t.Day(), t.Month(), t.Year()), nil
	case "unicode":
		// b holds our mappings of a. Skip characters that are newer than Go's tables.
		if strings.IndexFunc(a+b, unassigned) >= 0 {
			return "", errSkip
		}
		cases := strings.ToUpper(a) + strings.ToLower(a) + strings.ToTitle(a)
		return fmt.Sprint(cases, unicode.IsPrint([]rune(a)[0])), nil
	case "url.QueryEscape":
		return url.QueryEscape(a), nil
	case "url.QueryUnescape":
		return url.QueryUnescape(a)
	case "url.PathUnescape":
		return url.PathUnescape(a)
	}
	panic("unknown function " + name)
}

func unassigned(c rune) bool {
	return !unicode.IsGraphic(c) && !unicode.In(c, unicode.Z, unicode.Cc, unicode.Cf, unicode.Co)
}

func integer(digits string) int64 {
	return must(strconv.ParseInt(digits, 10, 64))
}

func float(bits string) float64 {
	return math.Float64frombits(must(strconv.ParseUint(bits, 10, 64)))
}

func value(source string) (decoded any) {
	must(0, json.Unmarshal([]byte(source), &decoded))
	return decoded
}

func text(bytes []byte, err error) (string, error) {
	return string(bytes), err
}

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}
