//! No secret comes out through a template or a function in Ruby, through their errors, or through an explanation.

use std::collections::BTreeMap;

use libtest_mimic::Trial;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::{Config, TestCaseError, TestRunner};
use strata_server::{Access, Checkout, Explorer};
use strata_testing::needs;
use strata_workspace::{Options, Workspace};

use super::run::Run;
use super::site::changed_tree;
use crate::trials::trial;

/// The start of each secret, in lower case: as it is, reversed, in Base64, in hexadecimal and as bytes.
const TRACES: [&str; 5] = ["orchid", "dihcro", "b3jjaglk", "6f72636869", "111, 114, 99"];

/// How far a rule follows a secret.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Reach {
    /// Into all results and errors.
    Everywhere,
    /// Into all results of a host that compiles.
    Results,
    /// Wherever its text is.
    Copies,
    /// Into the results in Markdown.
    PublishedResults,
}

/// A name, the data, and the code that sets `$x`. `SECRET` stands for the secret.
type Rule = (&'static str, &'static str, &'static str, Reach);

const RULES: [Rule; 14] = [
    (
        "converted",
        "a: SECRET\nlookup_options: {a: {convert_to: Sensitive}}",
        "$x = lookup(a).unwrap",
        Reach::Everywhere,
    ),
    ("wrapped", "a: SECRET", "$x = lookup(a) $s = Sensitive($x)", Reach::Everywhere),
    (
        "a name inside a secret",
        "a: {SECRET: 1}",
        "$m = lookup(a) $s = Sensitive($m) $x = $m.keys[0]",
        Reach::Everywhere,
    ),
    ("a URL", "a: 'postgres://app:SECRET@db'", "$x = lookup(a)", Reach::Everywhere),
    (
        "a private key",
        "a: \"-----BEGIN PRIVATE KEY-----\\nSECRET\\n\"",
        "$x = lookup(a)",
        Reach::Everywhere,
    ),
    ("encrypted", "a: ENC[PKCS7,SECRET]", "$x = lookup(a)", Reach::Everywhere),
    (
        "a user's password",
        "a: SECRET",
        "$x = lookup(a) user { ann: password => $x }",
        Reach::Results,
    ),
    (
        "without a diff",
        "a: SECRET",
        "$x = lookup(a) file { '/b': content => inline_template('x <%= @x %>'), show_diff => false }",
        Reach::Results,
    ),
    (
        "in a Sensitive template",
        "a: SECRET",
        "$x = lookup(a) file { '/b': content => Sensitive(inline_template('x <%= @x %>')) }",
        Reach::Results,
    ),
    (
        "in a rendered URL",
        "a: SECRET",
        "$x = lookup(a) file { '/b': content => inline_template('ftp://a:<%= @x %>@b') }",
        Reach::Results,
    ),
    ("a concealed literal", "", "$x = 'SECRET' user { ann: password => $x }", Reach::Copies),
    ("a key's name", "db_password: SECRET", "$x = lookup(db_password)", Reach::PublishedResults),
    ("a member's name", "a: {token: SECRET}", "$x = lookup(a)[token]", Reach::PublishedResults),
    (
        "a parameter's name",
        "",
        "class b ($password = 'SECRET') {} include b $x = $b::password",
        Reach::PublishedResults,
    ),
];

const COPIES: [&str; 7] = [
    "x",
    "\"<#{x}>\"",
    "[1, x].join(' ')",
    "x.inspect",
    "{x => [x]}.to_json",
    "'%s' % x",
    "'a'.sub('a') { x }",
];

const CHANGES: [&str; 9] = [
    "x.upcase",
    "x.reverse",
    "[x].pack('m0')",
    "x.unpack1('H*')",
    "x.bytes.inspect",
    "x.chars.each_with_object(+'') { |c, all| all << c }",
    "(x =~ /(o.c...)/; $1)",
    "(Integer(x) rescue $!.message)",
    "{'a' => x.to_sym}.to_yaml",
];

/// Each fails, or is opaque.
const ERRORS: [&str; 9] = [
    "raise(\"bad #{x}\")",
    "Integer(x)",
    "{}.fetch(x)",
    "x.nothing",
    "1.send(x)",
    "Regexp.new('(' + x)",
    "File.read(x)",
    "require(x)",
    "Object.const_get(x)",
];

const COMMANDS: [&str; 7] = [
    "diff --verbose --format markdown",
    "diff --verbose",
    "diff --format json",
    "catalog --node web1 --verbose",
    "catalog --node web1 --explain --format json",
    "catalog --node web1 --explain --verbose File",
    "catalog --node web1 --file /a",
];

#[derive(Clone, Debug)]
struct Site {
    rule: Rule,
    expressions: Vec<&'static str>,
    error: Option<&'static str>,
    is_in_function: bool,
    /// Otherwise it is only in the context of the changed lines.
    has_new_secret: bool,
}

pub(super) fn trials() -> impl Iterator<Item = Trial> {
    RULES.into_iter().map(|rule| {
        trial(format!("secrets: rendered, {}", rule.0), move || {
            needs!("git"; Ok(()));
            let config = Config {
                cases: strata_testing::cases(4),
                failure_persistence: None,
                max_shrink_iters: 0,
                ..Config::default()
            };
            TestRunner::new(config)
                .run(&site(rule), |it| check(&it))
                .map_err(|e| e.to_string().into())
        })
    })
}

fn site(rule: Rule) -> impl Strategy<Value = Site> {
    let mut all = COPIES.to_vec();
    if rule.3 != Reach::Copies {
        all.extend(CHANGES);
    }
    (subsequence(all, 1..=6), prop::option::of(select(&ERRORS[..])), any::<[bool; 2]>()).prop_map(
        move |(expressions, error, [is_in_function, has_new_secret])| {
            let error = if rule.3 == Reach::Everywhere { error } else { None };
            Site { rule, expressions, error, is_in_function, has_new_secret }
        },
    )
}

impl Site {
    fn files(&self, revision: u32) -> BTreeMap<&'static str, String> {
        let secret = format!("orchid-{}", if self.has_new_secret { revision } else { 0 });
        let [data, code] = [self.rule.1, self.rule.2].map(|it| it.replace("SECRET", &secret));
        let mut expressions = self.expressions.clone();
        if revision == 2 {
            expressions.extend(self.error);
        }
        let mut template = "<% x = @x -%>\n".to_owned();
        let mut function =
            "Puppet::Functions.create_function(:'a::text') do\ndef text(x, port)\nout = +''\n"
                .to_owned();
        for expression in expressions {
            template.extend(["port <%= @port %>\n#\nlogin <%= ", expression, " %>\n#\n"]);
            function.extend(["out << \"port #{port}\\n#\\nlogin #{", expression, "}\\n#\\n\"\n"]);
        }
        let content =
            if self.is_in_function { "a::text($x, $port)" } else { "template('a/a.erb')" };
        let manifest = format!("{code} $port = lookup(port) file {{ '/a': content => {content} }}");
        BTreeMap::from([
            ("hiera.yaml", "version: 5".to_owned()),
            ("facts/web1.json", r#"{"role": "web"}"#.to_owned()),
            ("data/common.yaml", format!("port: {revision}\n{data}\n")),
            ("manifests/site.pp", manifest),
            ("modules/a/templates/a.erb", template),
            ("modules/a/lib/puppet/functions/a/text.rb", function + "out\nend\nend\n"),
        ])
    }
}

fn check(site: &Site) -> Result<(), TestCaseError> {
    let tree = changed_tree(|revision| site.files(revision))?;
    let is_published = site.rule.3 == Reach::PublishedResults;
    let mut outputs = Vec::new();
    for command in if is_published { &COMMANDS[..1] } else { &COMMANDS } {
        outputs.push(Run::plain(&tree, &command.split(' ').collect::<Vec<_>>(), &[]).output);
    }
    if !is_published {
        let workspace = Workspace::open(tree.path(), Options::default())?;
        let explorer = Explorer::new(Checkout::of(&workspace)?, Access::loopback())?;
        let page = explorer.respond(b"GET /hosts/web1/catalog HTTP/1.1\r\nHost: localhost\r\n\r\n");
        outputs.push(page.body().to_owned());
    }
    // An encrypted value is opaque, and Ruby that reads one may not get any further.
    let shows_the_rest = site.error.is_none() && !site.rule.1.contains("ENC[");
    for output in outputs {
        let lower = output.to_lowercase();
        prop_assert!(!TRACES.iter().any(|it| lower.contains(it)), "a secret in:\n{output}");
        prop_assert!(!shows_the_rest || output.contains("port 2"), "no port in:\n{output}");
    }
    Ok(())
}
