//! The spelling of code does not decide what is secret.
//!
//! A case is a class that gets some keys and wraps a part of them. It is written twice: plainly, and
//! with other blanks, comments, commas, aliases, copies and forms of calls.

use std::fmt::Write as _;
use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Facts, LookupKey, Tree};
use strata_kind_puppet::Fleet;

const KEYS: usize = 6;

// In all of these, `~` is a place for blanks and comments, and `^` one for a trailing comma.
const BLANKS: &[&str] =
    &["", " ", "\n  ", "\r\n\t", " # Sensitive($p0) )\n", " /* ( ] Sensitive */ "];
const SENSITIVE_TYPES: &[&str] = &[
    "Sensitive",
    "Sensitive[~String~]",
    "App::Wrapped",
    "Lib::Deep::Twice",
    "Wrapped",
    "::App::Wrapped",
];
const PLAIN_TYPES: &[&str] = &["String", "App::Plain", "Enum[~'Sensitive',~'b'~]", "Lib::Cycle"];
const CONTAINERS: &[&str] = &["TYPE", "Optional[~TYPE~]", "Variant[~String,~TYPE~]"];
const CONVERSIONS: &[&str] = &[
    "TYPE(~VALUE~^)",
    "TYPE (~VALUE~^)",
    "TYPE~.~new(~VALUE~)",
    "new(~TYPE~,~VALUE~^)",
    "VALUE~.convert_to(~TYPE~)",
    "VALUE.then |$it| {~TYPE($it)~}",
];
const COPIES: &[&str] = &[
    "VALUE",
    "(~VALUE~)",
    "\"${VALUE}\"",
    "String(~VALUE^)",
    "pick(~undef,~VALUE~^)",
    "(lookup('condition') ? {~true => 'a',~default => VALUE^})",
];
const LOOKUPS: &[&str] =
    &["lookup(~'KEY'~^)", "'KEY'.lookup", "hiera(~\"KEY\"^)", "lookup({~name => 'KEY'^})"];
const TYPED_LOOKUPS: &[&str] = &[
    "lookup(~'KEY',~TYPE~^)",
    "lookup ('KEY',~(TYPE),~'first',~')'^)",
    "'KEY'.lookup(~TYPE~)",
    "lookup('KEY',~{~'value_type'~=>~TYPE^}^)",
    "lookup(~name => 'KEY',~value_type => TYPE^)",
    "$KEY_type = TYPE\nlookup('KEY', $KEY_type)",
];

const OTHER_FILES: [(&str, &str); 6] = [
    ("hiera.yaml", "version: 5"),
    ("manifests/types.pp", "type Wrapped = Lib::Deep::Twice"),
    ("modules/app/types/wrapped.pp", "type App::Wrapped = Sensitive[String]"),
    ("modules/app/types/plain.pp", "type App::Plain = String[ # not Sensitive\n1]"),
    ("modules/lib/types/deep/twice.pp", "type Lib::Deep::Twice = App::Wrapped"),
    ("modules/lib/types/cycle.pp", "type Lib::Cycle = Variant[String, Array[Lib::Cycle]]"),
];

/// Exactly the wrapped keys are secret, in any spelling. After a syntax error they still are.
pub(crate) fn spelling_keeps_secrets(choices: &[u8]) {
    let (meaning, spelling) = choices.split_at(choices.len().min(KEYS));
    for spelling in [&[][..], spelling] {
        let mut case = Case { choices: spelling.iter(), ..Case::default() };
        let mut keys = vec![("condition".to_owned(), false)];
        for (number, choice) in meaning.iter().enumerate() {
            let is_secret = choice % 2 == 0;
            keys.push((case.add_key(number, choice / 2, is_secret), is_secret));
        }
        let class = case.filled(&format!(
            "class app (~{}) inherits app::base {{\n{}}}",
            case.parameters, case.body
        ));
        let parent = case.filled(&format!("class app::base ({}) {{ }}", case.inherited));
        let whole = fleet(&class, &parent);
        let broken = fleet(&format!("{class} }}"), &parent);
        for (name, is_secret) in keys {
            let key = LookupKey::root_only(&name);
            assert_eq!(whole.is_secret(&key), is_secret, "{name} in\n{class}\n{parent}");
            assert!(
                broken.is_secret(&key) || !is_secret,
                "{name} after an error in\n{class}\n{parent}"
            );
        }
    }
}

fn fleet(class: &str, parent: &str) -> Fleet {
    let code =
        [("modules/app/manifests/init.pp", class), ("modules/app/manifests/base.pp", parent)];
    let files: Memory = OTHER_FILES.into_iter().chain(code).collect();
    let tree = Tree::open_in(".", Arc::new(files)).expect("there is a hiera.yaml");
    Fleet::new(tree, &[Facts::default().with_name("a")].into())
}

#[derive(Default)]
struct Case<'c> {
    choices: std::slice::Iter<'c, u8>,
    parameters: String,
    /// The parameters of the parent class.
    inherited: String,
    body: String,
}

impl Case<'_> {
    /// Writes code that reads a key in one of several ways, and returns that key.
    fn add_key(&mut self, number: usize, way: u8, is_secret: bool) -> String {
        let ty = self.pick(if is_secret { SENSITIVE_TYPES } else { PLAIN_TYPES });
        let container = self.pick(CONTAINERS).replace("TYPE", ty);
        let name = format!("p{number}");
        let lookup = self.pick(LOOKUPS).replace("KEY", &name);
        match way % 6 {
            0 => {
                write!(self.parameters, "{container} ~${name}~,~").unwrap();
                return format!("app::{name}");
            }
            1 => {
                write!(self.parameters, "${name},~").unwrap();
                let scope = self.pick(&["", "app::", "::app::"]);
                self.convert(&format!("${scope}{name}"), ty, number);
                return format!("app::{name}");
            }
            2 => {
                write!(self.inherited, "${name} = {lookup},~").unwrap();
                let scope = self.pick(&["", "app::base::", "app::"]);
                self.convert(&format!("${scope}{name}"), ty, number);
            }
            3 => write!(self.parameters, "{container} ${name}~= ~{lookup},~").unwrap(),
            4 => self.convert(&lookup, ty, number),
            _ => {
                let call =
                    self.pick(TYPED_LOOKUPS).replace("KEY", &name).replace("TYPE", &container);
                writeln!(self.body, "{call}").unwrap();
            }
        }
        name
    }

    fn convert(&mut self, source: &str, ty: &str, number: usize) {
        let mut value = source.to_owned();
        for step in 0..self.pick(&[0, 1, 2]) {
            let copy = self.pick(COPIES).replace("VALUE", &value);
            value = format!("$copy{number}_{step}");
            writeln!(self.body, "{value}~= ~{copy}").unwrap();
        }
        let value = self.pick(COPIES).replace("VALUE", &value);
        let conversion = self.pick(CONVERSIONS).replace("TYPE", ty).replace("VALUE", &value);
        writeln!(self.body, "notify {{ 'n{number}': message => {conversion} }}").unwrap();
    }

    fn filled(&mut self, code: &str) -> String {
        let mut text = String::new();
        for character in code.chars() {
            match character {
                '~' => text.push_str(self.pick(BLANKS)),
                '^' => text.push_str(self.pick(&["", ","])),
                other => text.push(other),
            }
        }
        text
    }

    /// Without a choice left, this is the first and plainest option.
    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[usize::from(self.choices.next().copied().unwrap_or(0)) % options.len()]
    }
}
