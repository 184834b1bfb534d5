//! The message for each kind of syntax error.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use strata_diagnostics::{Format, SourceMap};
use strata_syntax::{
    ErrorKind, Tree, parse_body, parse_expression, parse_template, parse_traversal_abs,
};

/// Formats each error as `line:column: code: message [related location] -> help`.
fn reported(source: &str, parse: fn(&str) -> Tree) -> Vec<String> {
    let sources = SourceMap::default();
    let file = sources.add("f", source.into());
    let tree = parse(source);
    let position = |span| {
        sources.locate(span).map_or_else(String::new, |p| format!("{}:{}", p.line, p.column))
    };
    let diagnostics = tree.diagnostics(&file);
    let mut rendered = String::new();
    diagnostics.render(&sources, Format::Terminal, false, &mut rendered);
    diagnostics
        .iter()
        .map(|d| {
            let at =
                d.primary.as_ref().map_or_else(String::new, |label| position(label.span.start));
            let mut others = String::new();
            for label in &d.labels {
                let _ = write!(others, " [{} {}]", position(label.span.start), label.message);
            }
            let hint = d.hint.as_deref().unwrap_or_default();
            format!("{at}: {}: {}{others} -> {hint}", d.code, d.message)
        })
        .collect()
}

/// Common errors, each with its first message.
const FILES: &[(&str, &str)] = &[
    (
        "a = 'x'\n",
        "1:5: hcl-single-quote: strings cannot use single quotes -> enclose the string in `\"`",
    ),
    ("a = “x”\n", "1:5: hcl-curly-quote: `“` is a typographic quote -> write `\"`"),
    (
        "a = `x`\n",
        "1:5: hcl-backtick: strings cannot use backticks -> use double quotes, or a heredoc (`<<EOT` … `EOT`) for multiple lines",
    ),
    (
        "a = 1;\n",
        "1:6: hcl-semicolon: HCL does not use `;` as a separator -> separate attributes and blocks with newlines, and list or object items with commas",
    ),
    (
        "a = b & c\n",
        "1:7: hcl-bitwise-operator: unsupported operator `&` -> write `&&` for \"and\"",
    ),
    ("a = b ^ c\n", "1:7: hcl-bitwise-operator: unsupported operator `^` -> use a function"),
    ("a = ~b\n", "1:5: hcl-bitwise-operator: unsupported operator `~` -> write `!` for \"not\""),
    (
        "a = $b\n",
        "1:5: hcl-invalid-character: `$` is not allowed outside a string -> write `var.name` in an expression, or `${var.name}` inside a string",
    ),
    (
        "a = \u{a0}1\n",
        "1:5: hcl-invalid-character: the invisible character U+00A0 is not allowed -> remove it or use a regular space",
    ),
    (
        "a = \"x\ny\"\n",
        "1:7: hcl-newline-in-quotes: a quoted string cannot span multiple lines -> close it with `\"`, write `\\n` for a line break, or use a heredoc",
    ),
    (
        "a = \"\\d\"\n",
        "1:6: hcl-escape: `\\d` is not a valid escape -> write `\\\\` for a backslash",
    ),
    (
        "a = \"\\${b}\"\n",
        "1:6: hcl-escape: `\\$` is not a valid escape -> write `$${` for a literal `${`; a lone `$` needs no escape",
    ),
    (
        "a = \"\\u12\"\n",
        "1:6: hcl-escape: `\\u` needs four hexadecimal digits -> pad it with zeros, as in `\\u00e9`",
    ),
    (
        "a = \"\\U12\"\n",
        "1:6: hcl-escape: `\\U` needs eight hexadecimal digits -> pad it with zeros, as in `\\U0001f600`",
    ),
    (
        "a = \"\\ud800\"\n",
        "1:6: hcl-escape: `\\ud800` is not a valid character -> write the character itself, or `\\U` with its code point",
    ),
    (
        "a = 1.2.3\n",
        "1:5: hcl-number: invalid number -> if it is a version or an address, put it in quotes",
    ),
    (
        "a 1\n",
        "1:1: hcl-equals-expected: expected `=` or a block after `a`, found a number -> write `a = value` for an attribute, or `a {` for a block",
    ),
    (
        "a == 1\n",
        "1:1: hcl-equals-expected: expected `=` or a block after `a`, found `==` [1:3 this is a comparison] -> write `a =` to set it",
    ),
    (
        "a: 1\n",
        "1:1: hcl-colon-in-body: expected `=` after `a`, found `:` [1:2 write `=` here] -> write `a = value`",
    ),
    (
        "a.b = 1\n",
        "1:1: hcl-equals-expected: expected `=` or a block after `a`, found `.` -> attribute names cannot contain dots; use an object with a quoted key",
    ),
    (
        "\"a\" = 1\n",
        "1:1: hcl-quoted-name: an attribute name cannot be quoted -> write `a` without the quotes",
    ),
    (
        "5 = a\n",
        "1:1: hcl-item-expected: expected an attribute or a block, found a number -> begin with a name: `name = value` or `type \"label\" {`",
    ),
    (
        "{\"a\": 1}\n",
        "1:1: hcl-item-expected: expected an attribute or a block, found `{` -> remove the outer braces, or use the `.json` extension if the file is JSON",
    ),
    (
        "a = 0x1F\n",
        "1:6: hcl-newline-expected: expected a newline after the attribute, found `x1F` [1:1 the attribute begins here] -> use only decimal digits in a number, or quote it to make it a string",
    ),
    (
        "a = \"say \"b\"\"\n",
        "1:11: hcl-newline-expected: expected a newline after the attribute, found `b` [1:1 the attribute begins here] -> escape a quote inside a string as `\\\"`",
    ),
    (
        "a = if b then c\n",
        "1:8: hcl-newline-expected: expected a newline after the attribute, found `b` [1:1 the attribute begins here] -> write a conditional as `condition ? value : other`",
    ),
    (
        "a = not b\n",
        "1:9: hcl-newline-expected: expected a newline after the attribute, found `b` [1:1 the attribute begins here] -> write `!` for \"not\"",
    ),
    (
        "a = b <> c\n",
        "1:8: hcl-expression-expected: expected a value, found `>` -> write `!=` to compare",
    ),
    (
        "b {}\n}\n",
        "2:1: hcl-stray-brace: unmatched closing brace -> remove it, or check whether a block above closes too early",
    ),
    (
        "a = 1 b = 2\n",
        "1:7: hcl-newline-expected: expected a newline after the attribute, found `b` [1:1 the attribute begins here] -> move the rest to a new line, or add an operator",
    ),
    (
        "a = 1 = 2\n",
        "1:7: hcl-newline-expected: expected a newline after the attribute, found `=` [1:1 the attribute begins here] -> write `==` to compare; assignments cannot be chained",
    ),
    (
        "a = b !c\n",
        "1:7: hcl-newline-expected: expected a newline after the attribute, found `!` [1:1 the attribute begins here] -> write `!=` to compare, or put `!` before its operand",
    ),
    (
        "a = 1,\n",
        "1:6: hcl-comma-after-attribute: attributes are separated by newlines, not by commas [1:1 after this attribute] -> remove the comma and put each attribute on its own line",
    ),
    (
        "b {} c {}\n",
        "1:6: hcl-newline-expected: expected a newline after the block, found `c` [1:1 the block begins here] -> move the rest to a new line",
    ),
    (
        "a = 1\na = 2\n",
        "2:1: hcl-duplicate-attribute: `a` is set twice [1:1 first set here] -> remove one of them",
    ),
    (
        "b \"l\" = {}\n",
        "1:7: hcl-block-header: unexpected `=` in a block header [1:1 the labels make this a block] -> remove the `=` for a block, or the labels for an attribute",
    ),
    (
        "b \"l\"\n{\n}\n",
        "1:6: hcl-block-header: `b` is neither an attribute nor a block [1:1 this looks like a block type] -> put `{` on the same line as the block type, or write `name = value`",
    ),
    (
        "b \"l\" 5 {}\n",
        "1:7: hcl-block-header: expected a label or `{`, found a number [1:1 the block begins here] -> quote each label, then open the block with `{`",
    ),
    ("b {\n  a = 1\n", "1:3: hcl-unclosed-block: this block is not closed -> close it with `}`"),
    (
        "b { c {} }\n",
        "1:5: hcl-one-line-block: a single-line block cannot contain another block -> put each item and the closing `}` on separate lines",
    ),
    (
        "b { a = 1, c = 2 }\n",
        "1:10: hcl-one-line-block: a single-line block can contain only one attribute [1:3 the block begins here] -> put each attribute and the closing `}` on separate lines, without commas",
    ),
    (
        "b { a = 1\n}\n",
        "1:10: hcl-one-line-block: a single-line block must close on the same line [1:3 the block begins here] -> add a newline after `{`, or close the block with `}` on the same line",
    ),
    (
        "b { a = 1 c = 2 }\n",
        "1:11: hcl-one-line-block: expected `}`, found `c` [1:3 the single-line block begins here] -> put each item and the closing `}` on separate lines",
    ),
    (
        "b \"${c}\" {}\n",
        "1:4: hcl-template-in-label: a label must be a literal string [1:3 the label begins here] -> use a fixed string, or escape `${` as `$${`",
    ),
    (
        "a = <<EOT \nx\nEOT\n",
        "1:5: hcl-heredoc-marker: invalid heredoc marker -> remove the spaces after the marker",
    ),
    (
        "a = <<\"EOT\"\nx\nEOT\n",
        "1:5: hcl-heredoc-marker: invalid heredoc marker -> write the marker without quotes, as in `<<EOT`",
    ),
    (
        "a = <<EOT\nx\n",
        "3:1: hcl-unclosed-heredoc: this heredoc is not closed [1:5 it begins here] -> close it with `EOT` on its own line",
    ),
    (
        "a = <<EOT\nx\nEOT",
        "3:4: hcl-unclosed-heredoc: this heredoc is not closed [1:5 it begins here] -> add a newline after `EOT`",
    ),
    (
        "a = [<<EOT\nx\nEOT, 1]\n",
        "4:1: hcl-unclosed-heredoc: this heredoc is not closed [1:6 it begins here] -> move everything after `EOT` to the next line",
    ),
    (
        "/* a\nb = 1\n",
        "1:1: hcl-unclosed-comment: this comment is not closed -> close it with `*/`",
    ),
    (
        "a = \"x",
        "1:7: hcl-unclosed-quote: this string is not closed [1:5 it begins here] -> close it with `\"`",
    ),
    (
        "a = \"${b\"\n",
        "1:6: hcl-unclosed-interpolation: an interpolation is not closed [1:6 opened here] -> close it with `}`, or write `$${` for a literal `${`",
    ),
    (
        "a = \"${b:-c}\"\n",
        "1:9: hcl-interpolation: unexpected `:` in an interpolation [1:6 the interpolation begins here] -> write `$${` to keep it as plain text",
    ),
    (
        "a = \"${",
        "1:8: hcl-expression-expected: expected a value, found the end of the file [1:6 opened here, but not closed] -> add a value, for example `name = \"text\"`",
    ),
    (
        "a = [f(1, [",
        "1:12: hcl-expression-expected: expected a value, found the end of the file [1:11 opened here, but not closed] -> add a value, for example `name = \"text\"`",
    ),
    (
        "a = [1, 2\n",
        "1:5: hcl-unclosed-bracket: this list is not closed [2:1 the file ends here] -> close it with `]`",
    ),
    (
        "a = [1 2]\n",
        "1:8: hcl-comma-expected: expected `,` or `]`, found a number [1:5 the list begins here] -> separate elements with commas and close the list with `]`",
    ),
    (
        "a = { b = 1\n",
        "2:1: hcl-expression-expected: expected a value, found the end of the file [1:5 opened here, but not closed] -> add a value, for example `name = \"text\"`",
    ),
    (
        "a = { b = 1 c = 2 }\n",
        "1:13: hcl-comma-expected: expected a newline, `,` or `}`, found `c` [1:5 the object begins here] -> separate items with newlines or commas",
    ),
    (
        "a = { b.c 1 }\n",
        "1:11: hcl-object-item: expected `=` after the key, found a number [1:5 the object begins here] -> write `key = value`, or `\"any key\" = value`",
    ),
    (
        "a = { b }\n",
        "1:9: hcl-object-item: expected `=` after the key, found `}` [1:5 the object begins here] -> write `key = value`, or `\"any key\" = value`",
    ),
    (
        "a = { b, c }\n",
        "1:8: hcl-object-item: this key has no value [1:5 the object begins here] -> write `key = value`",
    ),
    (
        "a = f(1\n",
        "1:5: hcl-unclosed-bracket: this call is not closed [2:1 the file ends here] -> close it with `)`",
    ),
    (
        "a = (1\n",
        "2:1: hcl-unclosed-bracket: expected `)`, found the end of the file [1:5 the parenthesis is opened here] -> close it with `)`, or add an operator",
    ),
    (
        "a = \"%{ if b }x\"\n",
        "1:16: hcl-unclosed-directive: a directive is not closed [1:6 it begins here] -> close `if` with `%{ endif }` and `for` with `%{ endfor }`",
    ),
    (
        "a = \"%{ endif }\"\n",
        "1:6: hcl-stray-directive: this directive has no matching `if` or `for` -> remove it, or add `%{ if … }` or `%{ for … }` before it",
    ),
    ("a = \"%{ esle }\"\n", "1:9: hcl-directive: unknown directive `esle` -> did you mean `else`?"),
];

#[test]
fn errors_have_a_location_and_help() {
    for (source, expected) in FILES {
        let reported = reported(source, |text| parse_body(text));
        assert_eq!(reported.first().map(String::as_str), Some(*expected), "{source:?}");
    }
}

#[test]
fn multiple_errors_are_reported_together() {
    let source = "a = 'x'\nb 1\nc = [1 2]\nd = 1\nblock {\n  e = \n  f = 1\n  f = 2\n}\ng = )\n";
    let codes: Vec<String> = reported(source, |text| parse_body(text))
        .iter()
        .map(|line| line.split(": ").take(2).collect::<Vec<_>>().join(" "))
        .collect();
    let expected = [
        "1:5 hcl-single-quote",
        "2:1 hcl-equals-expected",
        "3:8 hcl-comma-expected",
        "6:7 hcl-expression-expected",
        "8:3 hcl-duplicate-attribute",
        "10:5 hcl-expression-expected",
    ];
    assert_eq!(codes, expected);
}

#[test]
fn a_missing_delimiter_is_reported_once() {
    let rows: [(&str, &[&str]); 9] = [
        ("b \"l\"\n{\n  c = )\n}\na = 1\n", &["hcl-block-header", "hcl-expression-expected"]),
        (
            "a = <<E \nit's \"so\n  (x: 1\nE\nb = 1\nc = )\n",
            &["hcl-heredoc-marker", "hcl-expression-expected"],
        ),
        ("a = <<E \nx 1\n", &["hcl-heredoc-marker", "hcl-equals-expected"]),
        ("a = \"x\nb = 1\nc = )\n", &["hcl-newline-in-quotes", "hcl-expression-expected"]),
        ("a = \"${b\"\nc = )\n", &["hcl-unclosed-interpolation", "hcl-expression-expected"]),
        ("b \"l {\n  a = 1\n", &["hcl-newline-in-quotes"]),
        ("a = [1, 2\nb = 1\nc = )\n", &["hcl-comma-expected", "hcl-expression-expected"]),
        ("a = f(1, 2\nb = 1\nc = )\n", &["hcl-comma-expected", "hcl-expression-expected"]),
        ("a {\n  b {\n  c: 1\n}\n", &["hcl-colon-in-body", "hcl-unclosed-block"]),
    ];
    for (source, expected) in rows {
        let tree = parse_body(source);
        let codes: Vec<&str> = tree.errors().iter().map(|error| error.kind.code()).collect();
        assert_eq!(codes, expected, "{source:?}");
    }
}

#[test]
fn an_unclosed_block_after_an_error_is_reported_at_the_end() {
    let reported = reported("a = )\nb {\n  c = 1\n", |text| parse_body(text));
    assert_eq!(reported.len(), 2, "{reported:?}");
    assert_eq!(
        reported[1],
        "4:1: hcl-unclosed-block: a block is not closed [2:3 the block is opened here] -> close it with `}`"
    );
}

type Parse = fn(&str) -> Tree;

/// Inputs for the error kinds that `FILES` does not cover.
const OTHERS: &[(&str, Parse)] = &[
    ("a b", |t| parse_expression(t)),
    ("a ? b", |t| parse_expression(t)),
    ("a.", |t| parse_expression(t)),
    ("a.0.1", |t| parse_expression(t)),
    ("a.*.*", |t| parse_expression(t)),
    ("a[*", |t| parse_expression(t)),
    ("a[1 2]", |t| parse_expression(t)),
    ("a::1", |t| parse_expression(t)),
    ("a::b", |t| parse_expression(t)),
    ("f(a..., b)", |t| parse_expression(t)),
    ("f(a b)", |t| parse_expression(t)),
    ("{a = 1,", |t| parse_expression(t)),
    ("{a", |t| parse_expression(t)),
    ("[for 1 in a : b]", |t| parse_expression(t)),
    ("[for x of a : b]", |t| parse_expression(t)),
    ("[for x in a b]", |t| parse_expression(t)),
    ("[for x in a : b c]", |t| parse_expression(t)),
    ("[for x in a : b => c]", |t| parse_expression(t)),
    ("[for x in a : b...]", |t| parse_expression(t)),
    ("{for x in a : b}", |t| parse_expression(t)),
    ("\"${a b}\"", |t| parse_expression(t)),
    ("a = )", |t| parse_body(t)),
    ("%{ 1 }", |t| parse_template(t)),
    ("%{ if a b }%{ endif }", |t| parse_template(t)),
    ("%{ if a }%{ endfor }", |t| parse_template(t)),
    ("1", |t| parse_traversal_abs(t)),
    ("a b", |t| parse_traversal_abs(t)),
    ("a[b]", |t| parse_traversal_abs(t)),
    ("a[*]", |t| parse_traversal_abs(t)),
];

#[test]
fn every_error_kind_is_reachable_and_has_help() {
    let mut seen = BTreeSet::new();
    let mut see = |source: &str, parse: fn(&str) -> Tree| {
        let kinds =
            parse(source).errors().iter().map(|e| format!("{:?}", e.kind)).collect::<Vec<_>>();
        seen.extend(kinds);
        for line in reported(source, parse) {
            assert!(!line.contains("invalid syntax") && !line.ends_with("-> "), "{line}");
        }
    };
    for (source, _) in FILES {
        see(source, |text| parse_body(text));
    }
    for (source, parse) in OTHERS {
        see(source, *parse);
    }
    see(&"[".repeat(1000), |text| parse_expression(text));
    // A 4 GiB input is too large to test, and a bare template only lexes to literals and sequences.
    let out_of_reach =
        [ErrorKind::TooLarge, ErrorKind::UnexpectedInTemplate, ErrorKind::InvalidEncoding];
    let unseen: Vec<_> = ErrorKind::ALL
        .iter()
        .filter(|kind| !out_of_reach.contains(kind) && !seen.contains(&format!("{kind:?}")))
        .collect();
    assert!(unseen.is_empty(), "{unseen:?}");
}

#[test]
fn fixes_resolve_their_errors() {
    let rows = [
        ("a = 'x'\n", "a = \"x\"\n"),
        ("a: 1\n", "a = 1\n"),
        ("a := 1\n", "a = 1\n"),
        ("a == 1\n", "a = 1\n"),
        ("\"a\" = 1\n", "a = 1\n"),
        ("a = 1,\n", "a = 1\n"),
        ("a = b & c\n", "a = b && c\n"),
        ("a = b | c\n", "a = b || c\n"),
        ("a = ~b\n", "a = !b\n"),
    ];
    for (source, expected) in rows {
        let sources = SourceMap::default();
        let file = sources.add("f", source.into());
        let tree = parse_body(source);
        let first = tree.diagnostics(&file).into_iter().next().expect("an error");
        let mut edits = first.fix.expect("a fix").edits;
        edits.sort_by_key(|edit| std::cmp::Reverse(edit.span.start));
        let mut mended = source.to_owned();
        for edit in edits {
            let start = (edit.span.start - file.base()) as usize;
            mended.replace_range(start..(edit.span.end - file.base()) as usize, &edit.text);
        }
        assert_eq!(mended, expected);
        let kinds = |tree: Tree| tree.errors().iter().map(|e| e.kind).collect::<Vec<_>>();
        assert_eq!(kinds(parse_body(mended)), [], "{expected}");
    }
}
