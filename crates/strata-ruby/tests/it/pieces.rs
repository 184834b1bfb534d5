//! Methods of strings keep a secret or an opaque piece to itself.

use std::sync::Arc;

use strata_ruby::syntax::Form;
use strata_ruby::{Alone, OBJECT, Program, Result, Ruby};
use strata_value::Origin;

/// Shows each secret byte of the result as `*`, and each opaque piece as `?`.
fn masked(code: &str) -> Result<String> {
    let code = format!(r#"->(secret, unknown) {{ text = "a: 1\nb: #{{secret}}\n"; {code} }}"#);
    let program = Program::parse("(eval)".into(), code.into(), Form::Ruby, Origin::at(1));
    let ruby = Ruby::default();
    let mut host = Alone;
    let vm = ruby.with(&mut host);
    let lambda = vm.run(&Arc::new(program.ok().unwrap()), vm.object(&OBJECT), &[])?;
    let inputs = [vm.string("x-y").secret(), vm.opaque(strata_value::Value::NULL)];
    let (text, pieces) = vm.pieces(vm.call_block(lambda, &inputs)?)?;
    let mut out = String::new();
    for piece in pieces {
        if piece.opaque.is_some() {
            out.push('?');
        } else if piece.is_secret {
            out.push_str(&"*".repeat(piece.range.len()));
        } else {
            out.push_str(&text.valid().unwrap()[piece.range]);
        }
    }
    Ok(out)
}

fn check(cases: &[(&str, &str)]) {
    for (code, expected) in cases {
        assert_eq!(masked(code).ok().as_deref(), Some(*expected), "{code}");
    }
}

#[test]
fn the_rest_of_a_text_stays_visible() {
    check(&[
        ("text.gsub(/^/, '  ')", "  a: 1\n  b: ***\n"),
        (r"text.sub(/^a.*\n/, '').chomp", "b: ***"),
        (r"text.gsub(/(.): (.*)/, '\2\1')", "1a\n***b\n"),
        ("text.strip!; text.force_encoding('UTF-8')", "a: 1\nb: ***"),
        ("text.lines.map(&:chomp).join(',')", "a: 1,b: ***"),
        (r#"text.split("\n").reverse.join(',')"#, "b: ***,a: 1"),
        ("format('%s %-4s %s', 1, secret, unknown)", "1 **** ?"),
        ("(('<' + secret << unknown) * 2).prepend('>')", "><***?<***?"),
        ("('a' + unknown).empty?.to_s", "false"),
    ]);
}

#[test]
fn whatever_stands_for_secret_bytes_is_secret() {
    check(&[
        ("text.gsub('x', 'x')", "a: 1\nb: ***\n"),
        ("text.gsub(/[xy]/, 'x' => 'x', 'y' => 'y')", "a: 1\nb: ***\n"),
        ("text.gsub(/(?=x)/, 'x')", "a: 1\nb: ****\n"),
        ("text.sub('1', secret)", "a: ***\nb: ***\n"),
        (r"text.sub(/a/, ''); $'[-4, 3]", "***"),
        ("text.split('-').join('-')", "************"),
        ("text.partition('-')[1]", "*"),
        ("('' + secret).split(',').size.to_s", "*"),
    ]);
}
