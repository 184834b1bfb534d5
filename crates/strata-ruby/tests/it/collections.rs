//! A secret or opaque element spoils no more of a collection than it must, and only real changes reach the host.

use strata_ruby::syntax::Form;
use strata_ruby::{Alone, OBJECT, Ruby};

use crate::laws::run::{Inputs, parse, run};
use crate::laws::shape::Shape;

fn shape(code: &str, inputs: Inputs) -> Shape {
    run(&parse(code, Form::Ruby).unwrap(), inputs, 0)
}

/// Writes `…` for each hidden piece.
fn shown(shape: &Shape) -> String {
    match shape {
        Shape::Bytes(text) => text.clone(),
        Shape::String(pieces) => pieces.iter().map(shown).collect(),
        _ => "…".to_owned(),
    }
}

#[test]
fn an_element_hides_only_its_own_piece() {
    for (code, expected) in [
        ("[1, @string, [2, [@string]]].join(',')", "1,…,2,…"),
        ("[1, {2 => @count}].inspect", "[1, {2=>…}]"),
        ("{'b' => 1, 'a' => @string}.sort.map { |k, v| \"#{k}=#{v}\" }.join(' ')", "a=… b=1"),
        ("{b: 1, a: @string}.sort_by { |k, _| k }.to_h.values.join", "…1"),
        ("{a: @string}.merge({b: 1}).select { |k, _| k }.values.join", "…1"),
        ("{a: @string, b: 1}.transform_values(&:to_s).values.join", "…1"),
        ("[[\"a#{@string}\"], nil, 'b'].flatten.compact.join", "a…b"),
        ("([@string] + ['b']).each_with_index.map { |x, i| [i, x] }.join", "0…1b"),
    ] {
        for inputs in [Inputs::Secret, Inputs::Opaque] {
            assert_eq!(shown(&shape(code, inputs)), expected, "{code}");
        }
    }
}

#[test]
fn an_opaque_element_may_be_an_array_and_so_have_the_separator() {
    assert_ne!(
        shape("[@string].join(',')", Inputs::Opaque),
        shape("[@string].join(';')", Inputs::Opaque)
    );
}

#[test]
fn a_change_behind_a_harmless_name_is_not_skipped() {
    for code in [
        "s = Set[]; s.merge([1]) if @string; s.size",
        "h = {}; [@string].tally(h); h.size",
        "a = []; [a, @string].inject(:concat); a.size",
        "e = [1, 2].each; e.next if @string; e.next",
    ] {
        assert!(
            matches!(shape(code, Inputs::Opaque), Shape::Stopped(_) | Shape::Opaque(_)),
            "{code}"
        );
    }
}

#[test]
fn a_method_that_changes_nothing_does_not_write() {
    let ruby = Ruby::default();
    let mut host = Alone;
    let vm = ruby.with(&mut host);
    let this = vm.object(&OBJECT);
    let evaluate = |code| vm.run(&parse(code, Form::Ruby).unwrap(), this, &[]).ok().unwrap();
    vm.watch(evaluate("@a = ['a', 'b']"));
    vm.watch(evaluate("@h = {a: 1}"));
    evaluate(
        "@a.sort!; @a.uniq!; @a.flatten!; @a.compact!; @a.delete('c'); @a.concat([]).keep_if { true }",
    );
    evaluate("@h.delete(:b); @h.compact!; @h.merge!({}).delete_if { false }");
    assert_eq!(vm.take_changed().len(), 0);
    evaluate("@a.reverse!; @h.delete(:a)");
    assert_eq!(vm.take_changed().len(), 2);
}
