//! Messages for code that Puppet cannot parse.

use strata_diagnostics::SourceFile;
use strata_puppet::{Language, read};

#[test]
fn errors_point_at_the_cause() {
    for (code, message, hint) in [
        ("class a ($b = 1 ^$c) {}", "expected `,` or `)`, found a variable", ""),
        ("class a {^\n", "expected `}`, found the end of the file", ""),
        (
            "class a (Array ^[A] $b) {}",
            "expected a parameter, found `[`",
            "remove the space before `[`",
        ),
        ("class a (Enum[b^,] $c) {}", "a trailing comma is not allowed here", "remove it"),
        (
            "if $a {} else ^if $b {}",
            "expected `{`, found the keyword `if`",
            "did you mean `elsif`?",
        ),
        (
            "$a = { ^class => 1 }",
            "expected a key, found the keyword `class`",
            "quote it: `'class'`",
        ),
        ("user { a: password ^'secret' }", "expected `=>`, found a string", ""),
        ("$a = ^'secret", "unclosed string", "end it with `'`"),
        ("$a = ^@(END)\nb\n", "unclosed heredoc", "end it with `END`"),
        ("$a = ^‘b’", "unexpected character `‘`", "use straight quotes"),
    ] {
        let file = SourceFile::new("init.pp", code.replace('^', ""));
        let error = read(&file, Language::Manifest).unwrap_err().into_iter().next().unwrap();
        assert_eq!((error.code, &*error.message), ("puppet-syntax", message));
        assert_eq!(error.hint.unwrap_or_default(), hint);
        let offset = error.primary.unwrap().span.start - file.base();
        assert_eq!(code.find('^'), Some(offset as usize), "{code}");
    }
}
