//! The parser.

use strata_ruby::syntax::{Form, Kind, Node, ParseError, Span, parse};

const ERB: Form = Form::Erb { trims: true };

fn source(text: &str, span: Span) -> &str {
    &text[span.start as usize..span.end as usize]
}

#[test]
fn spans_are_those_of_the_template() {
    let text = "é<%% a\n  <%- if @b -%>\n<%= '%%>' + c %><%# one\ntwo %><% end %>";
    let code = parse(text, ERB).unwrap();
    let sources: Vec<_> = code.body.descendants().map(|it| source(text, it.span)).collect();
    for expected in ["é<%% a\n", "@b", "<%= '%%>' + c %>", "'%%>'", "c"] {
        assert!(sources.contains(&expected), "{expected} in {sources:?}");
    }
}

#[test]
fn an_error_is_on_its_line_and_quotes_no_literal() {
    for tag in ["1 'orchid'", "/orchid\\xff/", "/(orchid/", "/\\p{orchid}/n )", "\"\\u{orchid}\""] {
        let text = format!("<%# one\ntwo %>\n<% {tag} %>\nfour\n");
        let Err(ParseError::Syntax { message, span }) = parse(&text, ERB) else { panic!("{tag}") };
        assert_eq!(text[..span.start as usize].lines().count(), 3, "{tag}");
        assert!(!message.contains("orchid"), "{message}");
    }
}

#[test]
fn a_path_has_only_keys_that_are_read() {
    for (text, expected) in [
        ("@a['b'].dig('c', 'd').size['e']", "b c d"),
        ("@a['b'][c]['d']", "b"),
        ("@a['b']['c'] = 1", ""),
        ("@a['b']['c'] ||= 1", ""),
        ("@a['b'].first << 1", ""),
        ("@a['b'].each(&:strip!)", ""),
    ] {
        for node in parse(text, Form::Ruby).unwrap().body.descendants() {
            if let Kind::InstanceVariable { path, .. } = &node.kind {
                let keys: Vec<_> = path.iter().map(ToString::to_string).collect();
                assert_eq!(keys.join(" "), expected, "{text}");
            }
        }
    }
}

#[test]
fn magic_comments_freeze_strings() {
    for (text, form, expected) in [
        ("'a' 'b'", Form::Ruby, false),
        ("# frozen_string_literal: false\n'ab'", Form::Ruby, false),
        ("# frozen_string_literal: true\n'a' 'b'", Form::Ruby, true),
        ("<%# frozen_string_literal: true %><% 'ab' %>", ERB, true),
        ("<% # frozen_string_literal: true\n'ab' %>", ERB, false),
    ] {
        let is_expected = |it: &Node| matches!(&it.kind, Kind::String { text, is_frozen } if text == "ab" && *is_frozen == expected);
        assert!(parse(text, form).unwrap().body.descendants().any(is_expected), "{text}");
    }
}

/// A test's thread has a stack of 2 MiB.
#[test]
fn deep_code_is_refused_and_long_code_is_not() {
    for (open, close) in
        [("(", ")"), ("[", "]"), ("~", ""), ("->{", "}"), ("\"#{", "}\""), ("", "+1"), ("", ".a")]
    {
        let nested = |depth| format!("{}1{}", open.repeat(depth), close.repeat(depth));
        assert!(parse(&nested(490), Form::Ruby).is_ok(), "{open}{close}");
        for depth in [600, 12_000] {
            let result = parse(&nested(depth), Form::Ruby);
            assert!(matches!(result, Err(ParseError::TooDeep(_))), "{open}{close}");
        }
    }
    let long = format!("<% if a %>{}<% end %>", "b<%= c %>\n<% elsif d %>".repeat(3000));
    assert!(parse(&long, ERB).is_ok());
}
