//! The forms of a Puppetfile. `strata-cli` has the test that compares with r10k.

use proptest::prelude::*;
use strata_puppet::dependencies::{Dependencies, Reference, Release, Source};

fn read(text: &str) -> Vec<String> {
    let found = Dependencies::of_puppetfile(text);
    let mut lines = Vec::new();
    for module in &found.modules {
        let source = match &module.source {
            Source::Forge { forge, slug, release: Release::Exact(version) } => {
                format!("{forge:?} {slug} {version}")
            }
            Source::Forge { slug, .. } => format!("{slug} latest"),
            Source::Git { url, reference: Reference::Named(name), .. } => format!("{url} {name}"),
            Source::Git { url, fallback, .. } => format!("{url} or {fallback:?}"),
            Source::Local => "local".to_owned(),
        };
        lines.push(format!("{}: {}/{} {source}", module.line, module.directory, module.name));
    }
    for unread in &found.unread {
        let more = if unread.may_list_modules { " and more" } else { "" };
        lines.push(format!("{}: unread {:?}{more}", unread.line, unread.module));
    }
    lines
}

#[test]
fn layout_makes_no_difference() {
    for text in [
        "mod 'a', :git => 'u#1', :tag => 'v1'",
        "\u{feff}mod \"x/a\", git: \"u#1\", tag: 'v1' # mod 'b'\r\n",
        "mod('x-a',\r  # why\r  :git => 'u#1',\r  :ref =>\r 'v1',\r)",
        "u = 'u'; mod 'a', { git: u + '#' + \\\n'1', branch: 'no', commit: 'v1' }",
        "n = '1'; mod 'a', git: \"u##{n}\", tag: \"v#{ n }\"\n=begin\nmod 'b'\n=end\n__END__\nmod 'c'",
    ] {
        assert_eq!(read(text), ["1: modules/a u#1 v1"], "{text}");
    }
}

#[test]
fn settings_hold_for_the_modules_after_them() {
    let text =
        "forge 'http://forge.puppetlabs.com/'\nmod 'x/a', '1.0.0'\nforge 'mirror.example.com/forge'
        moduledir 'vendor'\nmod 'x/b', '2.0.0-rc1'\nmod 'x/c'\nmod 'd', :local => true
        mod 'e', git: 'u', branch: :control_branch, default_branch: 'main', install_path: 'data'";
    let expected = [
        "2: modules/a None x-a 1.0.0",
        "5: vendor/b Some(\"https://mirror.example.com/forge\") x-b 2.0.0-rc1",
        "6: vendor/c x-c latest",
        "7: vendor/d local",
        "8: data/e u or Some(\"main\")",
    ];
    assert_eq!(read(text), expected);
}

#[test]
fn what_only_ruby_knows_is_not_guessed() {
    for (text, expected) in [
        ("mod 'x/a', '>= 1.0.0'", &["1: unread Some(\"a\")"][..]),
        ("mod 'x/a', '1.0.0' if old", &["1: unread Some(\"a\")"]),
        ("mod 'a', :svn => 'u'", &["1: unread Some(\"a\")"]),
        ("mod \"x/#{name}\"", &["1: unread None and more"]),
        ("moduledir ENV['D']\nmod 'x/a'", &["1: unread None", "2: unread Some(\"a\")"]),
        ("mod 'x/a'\nmod 'y/a'", &["1: modules/a x-a latest", "2: unread Some(\"a\")"]),
        (
            "v = '1.0.0'\nif old\n v = '2.0.0'\nend\nmod 'x/a', v\nmod 'x/b'",
            &[
                "6: modules/b x-b latest",
                "2: unread None and more",
                "3: unread None",
                "4: unread None",
                "5: unread Some(\"a\")",
            ],
        ),
    ] {
        assert_eq!(read(text), expected, "{text}");
    }
}

#[test]
fn a_syntax_error_loses_no_module() {
    for (statement, expected, flaws) in [
        ("mod 'b',\n git: 'u', # why", "2: modules/b u or None", &["trailing comma"][..]),
        ("mod 'b',, git: 'u'", "2: modules/b u or None", &["stray comma"]),
        ("mod ('b',\n git: 'u')", "2: modules/b u or None", &["space before `(`"]),
        ("if old\n mod 'x/b',\nend", "3: unread Some(\"b\")", &["trailing comma"]),
        ("mod 'b',\n git: 'u' tag: 'v',\n ref: 'w'", "2: unread Some(\"b\")", &[]),
        ("mod 'x/b' mod 'x/d'", "2: unread None and more", &[]),
        (">>>>>>> main", "2: unread None and more", &[]),
        ("end", "2: unread None and more", &[]),
    ] {
        let text = format!("mod 'x/a'\n{statement}\nmod 'x/c'\n");
        let found = Dependencies::of_puppetfile(&text);
        assert!(read(&text).contains(&expected.to_owned()), "{text}: {:?}", read(&text));
        assert!(found.module("a").is_some() && found.module("c").is_some(), "{text}");
        assert_eq!(found.flaws.iter().map(|it| &it.reason).collect::<Vec<_>>(), flaws, "{text}");
    }
}

proptest! {
    #[test]
    fn no_name_can_leave_its_directory(text in r#"(mod |forge |'[a-b/.-]{0,5}'|"|#\{|\}|,|\n|\(|\)|git: |=>|\+|v|=| do|end|é){0,24}"#) {
        for module in Dependencies::of_puppetfile(&text).modules {
            prop_assert!(module.name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_'));
        }
    }
}
