//! Compares every module with Go itself, on edge cases and seeded random input.

mod oracle;

use std::convert::Infallible;

use oracle::Oracle;
use strata_go::calendar::Date;
use strata_go::json::{self, Compact, Indented, Layout};
use strata_go::strconv::{self, FloatFormat, Unquoted};
use strata_go::{fmt, path, time, unicode, url};

const ROUNDS: usize = 4000;

#[test]
fn agrees_with_go() {
    let (mut go, mut random) = (Oracle::default(), Random(1));
    for group in [format_floats, parse_numbers, strings, paths, times, collections] {
        group(&mut go, &mut random);
    }
    characters(&mut go);
    #[cfg(feature = "regexp")]
    patterns(&mut go, &mut random);
    go.verify();
}

#[expect(clippy::cast_precision_loss, reason = "the integers have 53 bits")]
fn format_floats(go: &mut Oracle, random: &mut Random) {
    let mut floats = vec![0.0, -0.0, f64::MAX, f64::INFINITY, f64::NEG_INFINITY, f64::NAN];
    for exponent in -323..=308 {
        let n: f64 = format!("1e{exponent}").parse().unwrap();
        floats.extend([n.next_down(), n, n.next_up()]);
    }
    floats.extend((-70..70).map(|exponent| 2f64.powi(exponent)));
    for _ in 0..ROUNDS {
        floats.push(f64::from_bits(random.bits()));
        // Short binary fractions are often halfway between two shortest forms.
        floats.push(
            (random.bits() >> (11 + random.below(50))) as f64 / f64::from(1 << random.below(30)),
        );
    }
    for n in floats {
        let bits = &[&*n.to_bits().to_string()];
        go.check("fmt.float", bits, fmt::float(n));
        go.check("strconv.FormatFloat", bits, strconv::format_float(n, FloatFormat::Fixed));
        let mut out = String::new();
        go.check_fallible("json.float", bits, json::write_float(n, &mut out).ok().map(|()| out));
    }
}

fn parse_numbers(go: &mut Oracle, random: &mut Random) {
    let mut inputs = random.strings("0 1 9 17 . e E - + _ 0x p f inf Infinity NaN é", 5);
    let edges = "1e308 2e308 1e-400 0x_1p1 0x1p1_0 0x1p-1074 0x1p-1075 0x1.1p-1075 0x1p1024 0x.p1 \
        0x1.fffffffffffff7p1023 0x1.fffffffffffff8p1023 0x1.00000000000008p0 0x1.00000000000018p0 \
        0x1.00000000000008000001p0 0x0p99999999999 0x1p99999999999 0X1P-99999999999 \
        9223372036854775807 9223372036854775808 -9223372036854775808";
    inputs.extend(edges.split(' ').map(str::to_owned));
    for digits in random.strings("0 1 8 f 0000000 ffffff a5c3 . _", 7) {
        inputs.push(format!("0x{digits}p{}", random.below(2400).cast_signed() - 1200));
    }
    for text in &inputs {
        go.check_fallible(
            "strconv.ParseFloat",
            &[text],
            strconv::parse_float(text).map(fmt::float),
        );
        go.check_fallible("strconv.Atoi", &[text], text.parse().ok().map(|n: i64| n.to_string()));
    }
}

fn strings(go: &mut Oracle, random: &mut Random) {
    let escapes = r#"\a \b \f \n \r \t \v \\ \" \' \q \x \u \U00 \3 \4 00 10 11 77 d8 fF + é"#;
    for text in random.strings(escapes, 4).iter().map(String::as_str).chain(["\\"]) {
        go.check_fallible("strconv.Unquote", &[text], strconv::unquote(text).ok());
        let first = strconv::unquote_char(text, '\'').map(|(first, rest)| match first {
            Unquoted::Char(c) => format!("{c}{rest}"),
            Unquoted::Byte(byte) => format!("{}{rest}", char::from(byte)),
        });
        go.check_fallible("strconv.UnquoteChar", &[text], first.ok());
    }
    let mut inputs = random.strings("a 4 F % %c3 + < \" \\ \n é \u{2028} \u{2029} 😀", 5);
    inputs.extend(('\0'..='ÿ').map(String::from));
    for text in &inputs {
        let mut out = String::new();
        json::write_string(text, &mut out);
        go.check("json.string", &[text], out);
        go.check("url.QueryEscape", &[text], url::query_escape(text));
        go.check_fallible("url.QueryUnescape", &[text], url::query_unescape(text));
        go.check_fallible("url.PathUnescape", &[text], url::path_unescape(text));
    }
}

fn paths(go: &mut Oracle, random: &mut Random) {
    for a in &random.strings("/ / . .. ../ a é/", 7) {
        go.check("path.Clean", &[a], path::clean(a));
        go.check("path.Base", &[a], path::base(a));
        go.check("path.Dir", &[a], path::dir(a));
    }
}

fn times(go: &mut Oracle, random: &mut Random) {
    let mut inputs = random.strings("0 1 2562047 . - + 5ns us 2\u{b5}s 3\u{3bc}s ms 1s 30m h d", 5);
    inputs.extend(["9223372036854775808ns", "99999999999999999999h"].map(str::to_owned));
    inputs.extend(
        random.strings("0 3 7 25 999999999", 6).iter().map(|digits| format!("1.{digits}h")),
    );
    let mut durations = vec![0, i64::MIN, i64::MAX];
    durations.extend((0..17).flat_map(|zeros| [1, 6, 36].map(|n| n * 10i64.pow(zeros))));
    durations.extend((0..ROUNDS).map(|_| random.bits().cast_signed() >> random.below(64)));
    for n in durations {
        go.check("time.Duration", &[&n.to_string()], time::format_duration(n));
        inputs.push(time::format_duration(n));
        let days = n % 10_000_000;
        let date = Date::of_days(days);
        let ours =
            format!("{} {} {} {}", date.weekday_name(), date.day, date.month_name(), date.year);
        go.check("time.Date", &[&days.to_string()], ours);
    }
    for text in &inputs {
        let ours = time::parse_duration(text).ok().map(|n| n.to_string());
        go.check_fallible("time.ParseDuration", &[text], ours);
    }
}

/// Covers the Basic Multilingual Plane, every cased letter and a sample of the rest.
fn characters(go: &mut Oracle) {
    let letters = ('\u{10000}'..'\u{20000}').filter(|c| c.is_lowercase() || c.is_uppercase());
    for c in ('\0'..'\u{10000}').chain(letters).chain(('\u{10000}'..=char::MAX).step_by(251)) {
        let cases =
            String::from_iter([unicode::to_upper(c), unicode::to_lower(c), unicode::to_title(c)]);
        go.check("unicode", &[&c.to_string(), &cases], format!("{cases}{}", unicode::is_print(c)));
    }
}

#[cfg(feature = "regexp")]
fn patterns(go: &mut Oracle, random: &mut Random) {
    let pieces = r"a b é . ^ $ | * + ? {2} {1,} {,2} {2,1} ( ) (a|B) (?:b) (?i) [ ] [^ - && [a-c] [[:digit:]] \d \w \S \b \1 \x41 \Q*\E \p{Greek} \z \y";
    let subjects = random.strings("a aa b A B é λ 1 ٣ * - & \n", 8);
    for (pattern, subject) in random.strings(pieces, 5).iter().zip(&subjects) {
        let ours = strata_go::regexp::translate(pattern).ok().and_then(|translated| {
            let found = regex::Regex::new(&translated.pattern).ok()?.find(subject);
            let range = found.map(|found| format!("{} {}", found.start(), found.end()));
            Some(format!("{} [{}]", translated.groups.len(), range.unwrap_or_default()))
        });
        go.check_fallible("regexp.Find", &[pattern, subject], ours);
    }
}

fn collections(go: &mut Oracle, random: &mut Random) {
    for _ in 0..ROUNDS / 10 {
        let tree = Tree::random(random, 3);
        let [mut compact, mut indented, mut printed] = [const { String::new() }; 3];
        let Ok(()) = tree.marshal(Compact, &mut compact);
        let Ok(()) = tree.marshal(Indented::by(2), &mut indented);
        let Ok(()) = tree.print(&mut printed);
        go.check("json.Marshal", &[&indented], &compact);
        go.check("json.MarshalIndent", &[&compact], indented);
        go.check("fmt.value", &[&compact], printed);
    }
}

enum Tree {
    Nil,
    List(Vec<Tree>),
    /// The values of the first few `KEYS`.
    Map(Vec<Tree>),
}

const KEYS: [&str; 3] = ["", "<a>", "b c"];

impl Tree {
    fn random(random: &mut Random, depth: u32) -> Self {
        if depth == 0 {
            return Self::Nil;
        }
        let children = (0..random.below(4)).map(|_| Self::random(random, depth - 1)).collect();
        if random.below(2) == 0 { Self::List(children) } else { Self::Map(children) }
    }

    fn marshal(&self, layout: impl Layout, out: &mut String) -> Result<(), Infallible> {
        match self {
            Self::Nil => put("null", out),
            Self::List(list) => {
                layout.write_array(list, out, |tree, out| tree.marshal(layout.nested(), out))
            }
            Self::Map(values) => {
                layout.write_object(KEYS.iter().zip(values), out, |(key, tree), out| {
                    layout.write_key(key, out);
                    tree.marshal(layout.nested(), out)
                })
            }
        }
    }

    fn print(&self, out: &mut String) -> Result<(), Infallible> {
        match self {
            Self::Nil => put(fmt::NIL, out),
            Self::List(list) => fmt::write_list(list, out, Self::print),
            Self::Map(values) => {
                fmt::write_map(KEYS.into_iter().zip(values), out, put, Self::print)
            }
        }
    }
}

#[expect(clippy::unnecessary_wraps, reason = "used as a callback")]
fn put(text: &str, out: &mut String) -> Result<(), Infallible> {
    out.push_str(text);
    Ok(())
}

/// A xorshift generator, so that every run checks the same inputs.
struct Random(u64);

impl Random {
    fn bits(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0
    }

    fn below(&mut self, limit: usize) -> usize {
        (self.bits() >> 32) as usize % limit
    }

    /// Builds strings from up to `max` of the space-separated `pieces`.
    fn strings(&mut self, pieces: &str, max: usize) -> Vec<String> {
        let pieces: Vec<_> = pieces.split(' ').collect();
        let string =
            |_| (0..self.below(max + 1)).map(|_| pieces[self.below(pieces.len())]).collect();
        (0..ROUNDS).map(string).collect()
    }
}
