//! What the libraries do with secrets, opaque values and files. The snippets compare all else with real Ruby.

use std::sync::Arc;

use strata_ruby::syntax::Form;
use strata_ruby::{Cause, Host, OBJECT, Options, Program, Result, Ruby, Skipped, Stop, Value};
use strata_value::{Key, Origin, Value as Data};

/// The origin of `@port`.
const PORT: u32 = 100_000;

struct Site;

impl Host for Site {
    fn instance_variable(
        &mut self,
        ruby: &Ruby,
        _: Value,
        name: Key,
        _: &[Key],
    ) -> Result<Option<Value>> {
        Ok(match name.as_str() {
            Some("secret") => Some(ruby.string("pw").secret()),
            Some("opaque") => Some(ruby.opaque(Data::NULL)),
            Some("port") => Some(ruby.at(80_i64.into(), Origin::at(PORT))),
            _ => None,
        })
    }

    fn read(&mut self, ruby: &Ruby, path: &str) -> Result<Option<Value>> {
        Ok((path == "/list").then(|| ruby.string("- a\n- b\n")))
    }

    fn stand_in(&mut self, _: &Ruby, skipped: &Skipped<'_>) -> Option<Data> {
        skipped.code.is_none().then_some(Data::NULL)
    }
}

/// Writes a run of secret pieces as `*`, an opaque piece as `?`, and one from `@port` in angle brackets.
fn shown(code: &str) -> String {
    let program = Program::parse("a.rb".into(), code.into(), Form::Ruby, Origin::at(1)).unwrap();
    let ruby = Ruby::new(Options { explains: true, ..Options::default() });
    let mut site = Site;
    let vm = ruby.with(&mut site);
    let result = vm.run(&Arc::new(program), vm.object(&OBJECT), &[]);
    let (text, pieces) = match result.and_then(|it| vm.pieces(vm.to_s(it)?)) {
        Ok(string) => string,
        Err(Stop::Opaque(it)) if matches!(it.cause, Cause::Outside(_)) => return "outside".into(),
        Err(Stop::Opaque(_)) => return "opaque".into(),
        Err(_) => return "error".into(),
    };
    let mut out = String::new();
    for piece in pieces {
        let part = String::from_utf8_lossy(&text.bytes()[piece.range]);
        match piece.opaque {
            Some(_) => out.push('?'),
            None if piece.is_secret && out.ends_with('*') => {}
            None if piece.is_secret => out.push('*'),
            None if piece.origins.contains(&Origin::at(PORT)) => out.extend(["<", &part, ">"]),
            None => out.push_str(&part),
        }
    }
    out
}

#[track_caller]
fn check(cases: &[(&str, &str)]) {
    let wrong = cases.iter().map(|it| (it, shown(it.0))).filter(|(case, text)| case.1 != text);
    assert_eq!(wrong.collect::<Vec<_>>(), []);
}

#[test]
fn a_value_marks_only_its_own_piece() {
    check(&[
        ("{ a: @secret, b: [@opaque, @port] }.to_json", r#"{"a":*,"b":[?,<80>]}"#),
        ("JSON.pretty_generate([@secret.chars, 1])", "[\n  *,\n  1\n]"),
        ("{ 'a' => @secret, 'b' => @opaque, 'c' => @port }.to_yaml", "---\na: *\nb:?\nc: <80>\n"),
        (r#"["a\n#{@secret}\n", "a#{@opaque}", 1].to_yaml"#, "---\n- *\n- ?\n- 1\n"),
        ("[@secret.chars, 1].to_yaml", "---\n-*\n- 1\n"),
        ("['a b', @secret, @opaque].shelljoin", r"a\ b * ?"),
        ("URI.encode_www_form(a: @secret, b: 1)", "a=*&b=1"),
        ("u = URI('db://me@h'); u.password = @secret; u", "db://me:*@h"),
        ("s = StringIO.new; s.puts 1, @secret, 2; s.string", "1\n*\n2\n"),
        ("Marshal.load(Marshal.dump([1, @secret, @opaque])).to_json", "[1,*,?]"),
    ]);
}

#[test]
fn what_comes_from_a_secret_is_one() {
    let codes = [
        "d = Digest::MD5.new; d << @secret; d.dup.hexdigest",
        "OpenSSL::HMAC.new(@secret, 'MD5').hexdigest",
        "Base64.urlsafe_encode64(@secret)",
        "JSON.parse([@secret].to_json)[0]",
        "YAML.load(@secret + ': 1').keys[0]",
        "u = URI('/'); u.query = @secret; u.query",
        "u = URI('/'); u.userinfo = @secret; u.user",
        "URI.join('http://h', @secret).path",
        "begin; URI(' ' + @secret); rescue => e; e.message; end",
        "a = IPAddr.new; a.prefix = @secret.size; a.instance_variable_get(:@mask_addr)",
        "Pathname(@secret).each_filename.first",
        "StringIO.new(@secret).gets",
        "Marshal.load(Marshal.dump(@secret.chars))[0]",
    ];
    check(&codes.map(|it| (it, "*")));
}

#[test]
fn a_key_derivation_in_ruby_is_opaque() {
    check(&[
        ("a = 'a'; 1000.times { a = OpenSSL::HMAC.digest('SHA1', 'k', a) }; a.size", "20"),
        ("a = 'a'; 50_000.times { a = OpenSSL::HMAC.digest('SHA1', 'k', a) }; a.size", "opaque"),
    ]);
}

#[test]
fn a_dump_is_a_deep_copy() {
    check(&[
        (
            "a = ['a']; b = Marshal.load(Marshal.dump([a, a])); b[0][0] << 'b'; [a, b].join(' ')",
            "a ab ab",
        ),
        ("Marshal.dump(1)", "?"),
    ]);
}

#[test]
fn files_come_from_the_host() {
    check(&[
        ("[File.exist?('/list'), File.file?('/none')]", "[true, false]"),
        ("IO.read('/list')", "- a\n- b\n"),
        ("File.readlines('/list', chomp: true).join", "- a- b"),
        ("File.open('/list', 'r') { |it| it.map(&:size) }", "[4, 4]"),
        ("YAML.load_file(Pathname('/list')).join", "ab"),
        ("begin; File.read('/none'); rescue Errno::EACCES; 1; rescue Errno::ENOENT; 2; end", "2"),
        ("File.read('/' + @secret)", "opaque"),
        ("File.open('/list', 'w')", "outside"),
        ("File.write('/list', '')", "outside"),
        ("File.read('list')", "outside"),
        ("File.expand_path('~/a', '/')", "outside"),
    ]);
}
