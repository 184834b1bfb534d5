use strata_value::{Key, Origin, Value};

use super::{Helper, Mentions, variables_set};
use crate::Language::{self, Erb, Ruby};
use crate::ruby::{parse, parse_text};

fn read(text: &str, language: Language) -> Mentions {
    let parsed = parse("modules/m/lib/puppet/functions/f.rb", text, language, Origin::NONE);
    assert!(parsed.is_ok(), "{text}");
    Mentions::of_ruby(text, &parsed, Value::NULL)
}

fn summary(mentions: &Mentions) -> String {
    let mut words: Vec<_> = mentions.variables.iter().map(|it| format!("${}", it.name)).collect();
    words.extend(mentions.functions.iter().map(|it| format!("{it}()")));
    words.extend(mentions.disk_reads.iter().filter_map(Value::as_str).map(str::to_owned));
    for (is_set, word) in [
        (mentions.reads_tags, "tags"),
        (mentions.may_read_any_key, "everything"),
        (mentions.may_run_any_code, "code"),
        (mentions.may_raise, "raises"),
    ] {
        if is_set {
            words.push(word.to_owned());
        }
    }
    words.join(" ")
}

#[test]
fn only_code_mentions_anything() {
    for (template, expected) in [
        ("@a scope <%# @b %><%%= @c %><%= 'me@d File.read raise' %><% # tags\n %>", ""),
        ("<%= \"#@a #{@b}\" %>", "$a $b"),
        ("<% @a.each do |scope, tags| %><%= [scope, tags] %><% end %>", "$a"),
        ("<%= tags %>", "tags"),
        ("<% s = scope %><%= s['a::b'] %>", "$b"),
        ("<% Helper.run(s = scope) %>", "everything"),
        ("<% alias other scope %>", "everything"),
        ("<%= scope.compiler.environment.name %>", ""),
        ("<% case @a\nin [x] if scope['b::c'] then @d\nend %>", "$c $a $d"),
        ("<% path = '/a' %><% other = '/b' %><%= File.read(path) %>", "/a"),
        ("<% f = @a ? 'b' : 'c'; scope.call_function(f, []) %>", "$a b() c()"),
        ("<% f = @a ? 'b' : @a; scope.call_function(f, []) %>", "$a everything code"),
        ("<% f = 'b'; f << @a; scope.call_function(f, []) %>", "$a everything code"),
        ("<% scope.function_fail(['no']) %>", "fail() raises"),
    ] {
        assert_eq!(summary(&read(template, Erb)), expected, "{template}");
    }
}

#[test]
fn a_file_without_a_tree_reads_everything() {
    let mentions = Mentions::of_erb("<% ) %>", || parse_text("<% ) %>", Erb));
    assert_eq!(summary(&mentions), "everything raises");
}

#[test]
fn a_change_in_place_leads_back_to_its_variable() {
    for (ruby, expected) in [
        ("@a << @b", "a"),
        ("@a['k'] ||= 1", "a"),
        ("@a.fetch('k').first.clear", "a"),
        ("x = @a || []; y = x; y.sort!", "a"),
        ("x, y = @a; x.pop", "a"),
        ("@a.sort.each { |k, v| v.delete('k') }", "a"),
        ("@a.each(&:strip!)", "a"),
        ("x = {}; x[1] = @a; x[1] << 2", "a"),
        ("def add(to) = to.push(1); add(@a)", "a"),
        ("def own = @a; own.pop", "a"),
        ("add = ->(to) { to << 1 }; add.call(@a)", "a"),
        ("case @a\nin [x] then x << 1\nend", "a"),
        ("Array(@a) << 1", "a"),
        ("scope['b::c'].pop", "b::c"),
        ("x = @a.dup; x[0][0] = 1", "a"),
        ("x = @a.dup; x[0] = 1", ""),
        ("x = []; x += @a; x << @b; x.uniq!", ""),
        ("@a.each_with_object({}) { |(k, v), all| all[k] = v }", ""),
        ("@a.split.each { |it| it.strip! }", ""),
        ("@facts['id'].delete(':')", ""),
    ] {
        let changed = read(&format!("<% {ruby} %>"), Erb).changed;
        assert_eq!(changed.iter().map(Key::to_string).collect::<String>(), expected, "{ruby}");
    }
}

#[test]
fn a_modern_function_may_change_its_arguments() {
    for (ruby, expected) in [
        ("def f(a) a.shift end", true),
        ("def f(*a) a[0].shift end", true),
        ("def f(*a) a.shift end", false),
        ("def f(a) a.dup.shift end", false),
        ("newfunction(:f) { |a| a[0].shift }", false),
    ] {
        assert_eq!(read(ruby, Ruby).changes_arguments, expected, "{ruby}");
    }
}

#[test]
fn one_expression_tells_whether_it_has_effects() {
    for (ruby, expected) in [
        ("format('%s', scope['a'], Time.now, `date`)", false),
        ("scope.function_lookup(['a'])", false),
        ("scope.function_include(['a'])", true),
        ("scope.setvar(@a, 1)", true),
        ("Helper.run(scope)", true),
        ("unknown", true),
    ] {
        let program = parse_text(&format!("<%= {ruby} %>"), Erb).unwrap();
        let mentions = Mentions::of_node(&program, &program.code.body);
        assert_eq!(mentions.has_effects(), expected, "{ruby}");
    }
}

#[test]
fn a_function_sets_the_variables_that_it_names() {
    for (ruby, expected) in [
        ("scope.setvar('a', 'b') # setvar('c')", "a"),
        ("name = '::a'\ntop = closure_scope\ntop[name] ||= 'b'", "a"),
        ("%w[a].each { |name| compiler.topscope[name] = 1 }", "a"),
        ("scope['a'] == 'b'", ""),
        ("setvar('a'", "setvar a"),
    ] {
        let names = variables_set(ruby, || crate::ruby::parse_text(ruby, crate::Language::Ruby));
        assert_eq!(names.join(" "), expected, "{ruby}");
    }
}

#[test]
fn helpers_are_found_by_the_way_that_they_are_loaded() {
    for (ruby, expected) in [
        ("require 'puppet_x/a'; PuppetX::A", "lib/puppet_x/a.rb"),
        ("autoload :A, 'a'", "lib/a.rb"),
        ("require_relative '../../a'", "modules/m/lib/a.rb"),
        ("require_relative '../../../../../../a'", ""),
        ("require File.expand_path('../a.rb', __dir__)", "modules/m/lib/**/a.rb"),
        ("$LOAD_PATH << __dir__; require 'a'", "lib/a.rb modules/m/lib/**/a.rb"),
        ("require name", "modules/m/lib/**/*.rb"),
        ("PuppetX::A", "modules/m/lib/puppet_x/**/*.rb"),
    ] {
        let path = |(Helper::Plugin(path) | Helper::Glob(path))| path.to_string();
        let paths: Vec<_> = read(ruby, Ruby).helpers.into_iter().map(path).collect();
        assert_eq!(paths.join(" "), expected, "{ruby}");
    }
}
