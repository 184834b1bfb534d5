//! What the vectors cannot say about Ruby that runs: secrets, identities, limits and reads.

use strata_puppet::{Body, SECRET, opaque};
use strata_value::Value;

use crate::effects::{OneKey, compile, environment, result};

const FUNCTION: &str = "modules/m/lib/puppet/functions/f.rb";
const TEMPLATE: &str = "modules/m/templates/t";

fn function(body: &str) -> String {
    format!("Puppet::Functions.create_function(:f) do\ndef f(x = nil)\n{body}\nend\nend")
}

fn called(main: &str, body: &str) -> Value {
    result(&compile(main, &[(FUNCTION, function(body).as_bytes())]).unwrap())
}

fn rendered(before: &str, template: &str) -> Value {
    result(
        &compile(&format!("{before} $r = template('m/t')"), &[(TEMPLATE, template.as_bytes())])
            .unwrap(),
    )
}

fn failure(before: &str, template: &str) -> String {
    let main = format!("{before} $r = template('m/t')");
    let Err(errors) = compile(&main, &[(TEMPLATE, template.as_bytes())]) else {
        panic!("{template} compiles")
    };
    let error = errors.iter().next().unwrap();
    format!("{}: {}", error.code, error.message)
}

#[test]
fn a_secret_stays_one_on_each_way_out() {
    for body in [
        "x.unwrap",
        "x.unwrap.upcase",
        "x.unwrap.chars",
        "{ x.unwrap => 1 }",
        "call_function('upcase', x.unwrap)",
        "call_function('with', x.unwrap.reverse) { |it| it + '!' }",
        "call_function('unwrap', x).size",
    ] {
        let value = called("$r = f(Sensitive('orchid'))", body);
        let is_hidden = value.all_marks().contains(SECRET);
        assert!(is_hidden, "{body}");
    }
    let changed = called("$r = [] f(Sensitive('orchid'))", "closure_scope['r'] << x.unwrap");
    assert!(changed.all_marks().contains(SECRET));
}

#[test]
fn an_error_hides_only_its_secrets() {
    let error = failure("$s = Sensitive('orchid')", r#"<% raise "bad #{@s.unwrap}!" %>"#);
    assert_eq!(error, "puppet-error: bad (sensitive)!");
}

#[test]
fn a_limit_has_its_name() {
    for (template, name) in
        [("<% def f() f end; f %>", "MAX_NESTING"), ("<%= 'a' * 2**30 %>", "MAX_STRING_BYTES")]
    {
        let error = failure("", template);
        assert!(error.starts_with("puppet-limit") && error.contains(name), "{error}");
    }
    assert!(failure("", "<% if %>").starts_with("puppet-syntax"));
}

#[test]
fn an_opaque_part_has_the_identity_of_its_own_inputs() {
    let template = "a <% if @u == 'x' %><%= @b %><%= scope['c'] %><% end %> z";
    let with = |[b, c, d]: [u8; 3]| {
        rendered(&format!("$u = generate('/bin/x') $b = {b} $c = {c} $d = {d}"), template)
    };
    let usual = with([0, 0, 0]);
    assert_eq!(opaque::filled(usual.unmark().0.as_str().unwrap(), "?"), "a ? z");
    assert!(usual != with([1, 0, 0]) && usual != with([0, 1, 0]) && usual == with([0, 0, 1]));
}

#[test]
fn an_opaque_result_depends_on_what_ruby_has_overwritten_or_kept() {
    let [one, other] = [1, 2].map(|n| rendered(&format!("$l = [{n}]"), "<%= @l.pop %><%= $0 %>"));
    assert_ne!(one, other);
    let [one, other] = [1, 2]
        .map(|n| rendered(&format!("inline_template('<% def g() {n} end %>')"), "<%= $0 * g %>"));
    assert_ne!(one, other);
    let [one, other] =
        [1, 2].map(|n| called(&format!("f({n}) $r = f()"), "x ? @kept = x : Time.at(@kept)"));
    assert_ne!(one, other);
}

#[test]
fn an_object_of_a_gem_may_keep_and_change_what_it_gets() {
    for template in [
        "<% table = Table.new; table.add_row(@x) %><%= table.string %>",
        "<% table = Table.new; table.add_row(@x) %><%= table %>",
        "<% table = Table.new; [@x].each { |it| table.first.add_cell(it) } %><%= table %>",
        "<% text = ''; Table.new(@x).write(text) %><%= text %>",
        "<% scanner = StringScanner.new('ab'); scanner.scan(@x) %><%= scanner.scan(/./) %>",
    ] {
        assert!(rendered("$x = 'a'", template) != rendered("$x = 'b'", template), "{template}");
    }
    let dated = rendered("", "a <%= Time.now.strftime('%Y') %> z");
    assert_eq!(opaque::filled(dated.unmark().0.as_str().unwrap(), "?"), "a ? z");
}

#[test]
fn a_second_rendering_is_what_a_first_one_would_be() {
    let ruby = |code: &str| format!("inline_template('<% {code} %>')");
    let nothing = String::new;
    for (template, first, between, second, wanted) in [
        ("@x", "1", nothing(), "1", "1"),
        ("@x", "1", nothing(), "1.0", "1.0"),
        ("@x.inspect", "1", nothing(), "'1'", "\"1\""),
        ("@x.inspect", "''", nothing(), "undef", "nil"),
        ("@x.size", "[[1], 2]", nothing(), "[[1, 2]]", "1"),
        ("scope['x'].keys.join", "{a => 1, b => 1}", nothing(), "{b => 1, a => 1}", "ba"),
        ("@x ? @y : 0", "false", "$y = 2".to_owned(), "true", "2"),
        ("has_variable?('y')", "1", "$y = 2".to_owned(), "1", "true"),
        ("scope.exist?('y')", "1", "$y = 2".to_owned(), "1", "true"),
        ("@x[0].equal?(@x[1])", "[[], []]", "$y = []".to_owned(), "[$y, $y]", "true"),
        ("@x['k']", "{}", format!("$y = {{}} {}", ruby("@y.default = 2")), "$y", "2"),
        ("format('a')", "1", ruby("def format(x) 2 end"), "1", "2"),
        ("Hash", "1", ruby("Hash = 2"), "1", "2"),
        ("@x.nil?", "1", ruby("Integer.class_eval { def nil?() 2 end }"), "1", "2"),
    ] {
        let render = |value| format!("with({value}) |$x| {{ template('m/t') }}");
        let main = format!("{}\n{between}\n$r = {}", render(first), render(second));
        let text = format!("<%= {template} %>");
        let catalog = compile(&main, &[(TEMPLATE, text.as_bytes())]).unwrap();
        assert_eq!(result(&catalog).as_str(), Some(wanted), "{template}");
    }
}

#[test]
fn a_second_rendering_defines_its_methods_again() {
    let main = "template('m/t') inline_template('<% def g() 2 end %>')
        $r = [template('m/t'), inline_template('<%= g %>')].join";
    for (template, wanted) in [
        ("a<% def g() 1 end %><%= g %>", "a11"),
        ("<%= defined?(g) %><% def g() 1 end %>", "method1"),
    ] {
        let catalog = compile(main, &[(TEMPLATE, template.as_bytes())]).unwrap();
        assert_eq!(result(&catalog).as_str(), Some(wanted), "{template}");
    }
}

#[test]
fn a_second_rendering_gets_the_results_of_its_functions() {
    let main = "$r = [1, 1, 2].map |$x| { template('m/t') }.join";
    let template = b"<%= scope.call_function('f', [@x]) %>";
    for (body, wanted, notices) in [
        ("x + 1", "223", 0),
        ("@sum = (@sum || 0) + x", "124", 0),
        ("call_function('notice', x); x", "112", 3),
    ] {
        let catalog =
            compile(main, &[(TEMPLATE, template), (FUNCTION, function(body).as_bytes())]).unwrap();
        assert_eq!(result(&catalog).as_str(), Some(wanted), "{body}");
        assert_eq!(catalog.notices.len(), notices, "{body}");
    }
}

#[test]
fn a_second_rendering_keeps_its_secrets_and_its_changes() {
    let twice = |values: &str, body: &str, template: &str| {
        let main = format!("$r = {values}.map |$x| {{ {body} }}[1]");
        result(&compile(&main, &[(TEMPLATE, template.as_bytes())]).unwrap())
    };
    let text = twice("['a', Sensitive('a').unwrap]", "template('m/t')", "<%= @x %>");
    assert!(text.marks().contains(SECRET));
    let sorted = twice("[[2, 1], [2, 1]]", "template('m/t') $x.join", "<% @x.sort! %>");
    assert_eq!(sorted.as_str(), Some("12"));
}

#[test]
fn a_value_that_contains_itself_is_opaque() {
    assert!(opaque::is_any(&called("$r = [1] $outer = [$r] f($outer)", "x[0] << x << x; 1")));
}

#[test]
fn a_reason_names_the_construct_and_its_line() {
    let reason = opaque::reason(&called("$r = f()", "Time.now")).unwrap();
    assert!(reason.contains("`Time`") && reason.contains("f.rb:3"), "{reason}");
}

#[test]
fn ruby_reads_only_the_files_of_modules() {
    for (path, is_known) in [("files/a", true), ("../../site.pp", false), (".git/config", false)] {
        let code = function(&format!("File.read(__dir__ + '/../../../{path}')"));
        let files = [
            (FUNCTION, code.as_bytes()),
            ("modules/m/files/a", b"a"),
            ("modules/m/.git/config", b"a"),
        ];
        assert_eq!(
            result(&compile("$r = f()", &files).unwrap()).as_str().is_some(),
            is_known,
            "{path}"
        );
    }
}

#[test]
fn a_function_that_chooses_a_role_runs_in_outline() {
    let code =
        function("closure_scope.setvar('role', x); call_function('include', \"role::#{x}\")");
    let main = "$tier = 'web' node default { f(inline_template('<%= @tier %>')) }";
    let environment = environment(main, &[(FUNCTION, code.as_bytes())]);
    let host = &mut OneKey(String::new());
    assert!(environment.may_set("role".into()));
    let (role, _) = environment.variable(host, "role".into(), true).unwrap().unwrap();
    assert_eq!(role.as_str(), Some("web"));
    assert_eq!(environment.classes_declared_by(Body::Main(Some(0)), host)[0].name, "role::web");
}
