//! `Gem::Version` and `Gem::Requirement`.

use std::cmp::Ordering;
use std::rc::Rc;

use crate::core::comparable::COMPARABLE;
use crate::errors::{ARGUMENT_ERROR, error};
use crate::{Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Type, Value, Vm, method};

pub(super) static ALL: &[&Builtin] = &[&GEM, &VERSION, &REQUIREMENT, &BAD_REQUIREMENT];

static GEM: Builtin = Builtin::module("Gem");
static BAD_REQUIREMENT: Builtin = error("Gem::Requirement::BadRequirementError", &ARGUMENT_ERROR);

static VERSION: Builtin = Builtin::class("Gem::Version", &OBJECT)
    .includes(&[&COMPARABLE])
    .methods(&[OF_VERSION])
    .class_methods(&[&[
        method("new", 1..=1, new_version),
        method("create", 1..=1, |vm, call| {
            if vm.is_nil(call.get(0))? { Ok(Value::NIL) } else { new_version(vm, call) }
        }),
        method("correct?", 1..=1, |vm, call| {
            Ok(Version::parse(vm, &vm.str(vm.to_s(call.get(0))?)?)?.is_some().into())
        }),
    ]]);

const OF_VERSION: &[Method] = &[
    method("to_s version", 0..=0, |vm, call| Ok(vm.string(&*version(vm, call.this)?.text))),
    method("inspect", 0..=0, |vm, call| {
        Ok(vm.string(format!("#<Gem::Version \"{}\">", version(vm, call.this)?.text)))
    }),
    method("freeze", 0..=0, |vm, call| Ok(vm.freeze(call.this))),
    method("<=>", 1..=1, compare),
    method("eql?", 1..=1, |vm, call| {
        Ok((vm.hash_key(call.this)? == vm.hash_key(call.get(0))?).into())
    }),
    method("prerelease?", 0..=0, |vm, call| {
        Ok((!version(vm, call.this)?.prerelease.is_empty()).into())
    }),
    method("segments", 0..=0, |vm, call| {
        let version = version(vm, call.this)?;
        Ok(array_of(vm, version.release.iter().chain(&version.prerelease)))
    }),
    method("canonical_segments", 0..=0, |vm, call| {
        Ok(array_of(vm, version(vm, call.this)?.canonical()))
    }),
    method("bump", 0..=0, |vm, call| Ok(vm.wrap(&VERSION, version(vm, call.this)?.bumped()))),
    method("release", 0..=0, |vm, call| {
        let version = version(vm, call.this)?;
        Ok(if version.prerelease.is_empty() {
            call.this
        } else {
            vm.wrap(&VERSION, Version::of(version.release.clone()))
        })
    }),
];

static REQUIREMENT: Builtin = Builtin::class("Gem::Requirement", &OBJECT)
    .class_methods(&[&[
        method("new create", 0..=MANY, new_requirement),
        method("default", 0..=0, new_requirement),
    ]])
    .methods(&[&[
        method("satisfied_by? === =~", 1..=1, is_satisfied),
        method("to_s", 0..=0, |vm, call| {
            let bounds = &vm.native::<Requirement>(call.this)?.0;
            vm.spend(bounds.len())?;
            let bounds: Vec<_> =
                bounds.iter().map(|(operator, it)| format!("{operator} {}", it.text)).collect();
            Ok(vm.string(bounds.join(", ")))
        }),
    ]]);

/// A word comes before any number.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Segment {
    Word(String),
    Number(i64),
}

static ZERO: Segment = Segment::Number(0);

struct Version {
    text: String,
    /// The numbers before the first word.
    release: Vec<Segment>,
    prerelease: Vec<Segment>,
}

impl Native for Version {
    fn parts(&self, ruby: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![ruby.string(&*self.text)]))
    }
}

fn trim(text: &str) -> &str {
    text.trim_matches(|it| matches!(it, ' ' | '\t'..='\r'))
}

impl Version {
    /// Returns `None` if the text is malformed.
    fn parse(ruby: &Ruby, text: &str) -> Result<Option<Self>> {
        ruby.spend(4 + text.len())?;
        let text = if trim(text).is_empty() { "0" } else { trim(text) };
        let is_part = |part: &str| {
            !part.is_empty() && part.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
        };
        let starts_with_number =
            text.bytes().take_while(|it| !b".-".contains(it)).all(|it| it.is_ascii_digit());
        if !starts_with_number || !text.splitn(2, '-').flat_map(|it| it.split('.')).all(is_part) {
            return Ok(None);
        }
        let mut version =
            Self { text: text.replace('-', ".pre."), release: Vec::new(), prerelease: Vec::new() };
        for part in version.text.split('.') {
            for run in
                part.as_bytes().chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit())
            {
                let run = String::from_utf8_lossy(run);
                if run.starts_with(char::is_alphabetic) {
                    version.prerelease.push(Segment::Word(run.into_owned()));
                    continue;
                }
                let number = run.parse().ok().filter(|it| *it < i64::MAX / 2);
                let number =
                    number.ok_or_else(|| ruby.unsupported("a huge number in a version"))?;
                let list = if version.prerelease.is_empty() {
                    &mut version.release
                } else {
                    &mut version.prerelease
                };
                list.push(Segment::Number(number));
            }
        }
        Ok(Some(version))
    }

    fn of(release: Vec<Segment>) -> Self {
        let parts = release.iter().map(|it| match it {
            Segment::Word(word) => word.clone(),
            Segment::Number(number) => number.to_string(),
        });
        Self { text: parts.collect::<Vec<_>>().join("."), release, prerelease: Vec::new() }
    }

    /// The upper bound of `~>`: `1.2.3` gives `1.3`.
    fn bumped(&self) -> Self {
        let mut release = self.release.clone();
        release.truncate((release.len() - 1).max(1));
        if let Some(Segment::Number(last)) = release.last_mut() {
            *last += 1;
        }
        Self::of(release)
    }

    /// Both halves without the zeros at their ends.
    fn canonical(&self) -> impl Iterator<Item = &Segment> {
        [&self.release, &self.prerelease].into_iter().flat_map(|half| {
            &half[..half.iter().rposition(|it| *it != ZERO).map_or(0, |at| at + 1)]
        })
    }

    fn order(&self, other: &Self) -> Ordering {
        let length = self.canonical().count().max(other.canonical().count());
        let [one, other] =
            [self, other].map(|it| it.canonical().chain(std::iter::repeat(&ZERO)).take(length));
        one.cmp(other)
    }
}

/// Reads a version, and pays for a pass over it.
fn version(ruby: &Ruby, value: Value) -> Result<Rc<Version>> {
    let version = ruby.native::<Version>(value)?;
    ruby.spend(version.text.len() / 2)?;
    Ok(version)
}

fn array_of<'a>(ruby: &Ruby, segments: impl Iterator<Item = &'a Segment>) -> Value {
    let values = segments.map(|it| match it {
        Segment::Word(word) => ruby.string(&**word),
        Segment::Number(number) => (*number).into(),
    });
    ruby.array(values.collect::<Vec<_>>())
}

fn new_version(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.str(vm.to_s(call.get(0))?)?;
    let Some(mut version) = Version::parse(vm, &text)? else {
        return Err(
            vm.error(&ARGUMENT_ERROR, format!("Malformed version number string {}", &*text))
        );
    };
    if vm.is_nil(call.get(0))? {
        version.text.clear();
    }
    Ok(vm.wrap(&VERSION, version))
}

fn compare(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let this = version(vm, call.this)?;
    let other = match vm.type_of(call.get(0))? {
        Type::String => Version::parse(vm, &vm.str(call.get(0))?)?.map(Rc::new),
        _ if vm.is_a(call.get(0), &VERSION)? => Some(version(vm, call.get(0))?),
        _ => None,
    };
    Ok(other.map(|it| this.order(&it) as i64).into())
}

/// Operators with their versions, all of which must hold.
struct Requirement(Vec<(&'static str, Version)>);

impl Native for Requirement {}

fn new_requirement(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut given = vm.array(call.arguments);
    for step in ["flatten", "compact", "uniq"] {
        given = vm.send(given, step, &[])?;
    }
    let mut bounds = Vec::new();
    for value in vm.items(given)?.iter() {
        if vm.type_of(*value)? != Type::String && !vm.is_a(*value, &VERSION)? {
            return Err(vm.unsupported("this kind of requirement"));
        }
        let text = vm.str(vm.to_s(*value)?)?;
        let text = trim(&text);
        let operator = ["!=", ">=", "<=", "~>", ">", "<"]
            .into_iter()
            .find(|it| text.starts_with(it))
            .unwrap_or("=");
        let rest = text.trim_prefix(operator);
        match Version::parse(vm, rest)? {
            Some(version) if !rest.is_empty() => bounds.push((operator, version)),
            _ => {
                return Err(vm.error(
                    &BAD_REQUIREMENT,
                    format!("Illformed requirement [{}]", vm.shown(*value)?),
                ));
            }
        }
    }
    if bounds.is_empty() {
        bounds.push((">=", Version::of(vec![ZERO.clone()])));
    }
    Ok(vm.wrap(&REQUIREMENT, Requirement(bounds)))
}

fn is_satisfied(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !vm.is_a(call.get(0), &VERSION)? {
        return Err(
            vm.error(&ARGUMENT_ERROR, format!("Need a Gem::Version: {}", vm.shown(call.get(0))?))
        );
    }
    for (operator, bound) in &vm.native::<Requirement>(call.this)?.0 {
        vm.spend(bound.text.len())?;
        let version = version(vm, call.get(0))?;
        let order = version.order(bound);
        let holds = match *operator {
            "=" => order.is_eq(),
            "!=" => order.is_ne(),
            ">" => order.is_gt(),
            "<" => order.is_lt(),
            ">=" => order.is_ge(),
            "<=" => order.is_le(),
            _ => {
                order.is_ge() && Version::of(version.release.clone()).order(&bound.bumped()).is_lt()
            }
        };
        if !holds {
            return Ok(false.into());
        }
    }
    Ok(true.into())
}
