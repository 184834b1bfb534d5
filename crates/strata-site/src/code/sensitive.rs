//! Finds the keys that code treats as `Sensitive`.

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_hiera::types::Aliases;
use strata_puppet::{Lookup, Parameter};

use super::{Code, CodeFile, Precision, Wildcard};

/// The keys whose values code wraps in `Sensitive(…)`.
///
/// These all count, as do `Sensitive.new(…)` and `Sensitive[String](…)`:
///
/// ```puppet
/// Sensitive(lookup('db::password'))
/// $token = lookup('api::token')
/// Sensitive($token)
/// class db (Hash $login = lookup('vault::db')) { notice(Sensitive($login['password'])) }
/// class api (Sensitive[String] $key = lookup('vault::api')) { }
/// lookup('ldap::bind', Sensitive[String])
/// ```
#[derive(Default)]
pub(super) struct Wrapped {
    keys: HashSet<String>,
    computed: Vec<Wildcard>,
}

impl Code {
    /// Whether code treats a root key as `Sensitive`, or may do so in a file that has a syntax error.
    pub(crate) fn is_sensitive(&self, key: &str) -> bool {
        let wrapped = self.wrapped.get_or_init(|| Wrapped::new(&self.files, &self.aliases));
        if wrapped.keys.contains(key) || wrapped.computed.iter().any(|it| it.matches(key)) {
            return true;
        }
        let mut broken = self.unparsed().filter(|file| file.words.contains("Sensitive"));
        let Some((class, name)) = key.rsplit_once("::") else {
            return broken.any(|file| file.words.contains(key));
        };
        let class = class.to_lowercase();
        if let Some(parameter) = self.parameter(&format!("{class}::{name}"))
            && let Some(ty) = &parameter.ty
            && self.aliases.is_sensitive(&ty.text)
        {
            return true;
        }
        // A broken file may look up the key, or define its class and parameter.
        broken.any(|file| {
            let has = |word: &str| file.words.contains(word);
            has(key) || (has(&class) && has(name))
        })
    }
}

impl Wrapped {
    fn new(files: &[CodeFile], aliases: &Aliases) -> Self {
        let mut wrapped = Self::default();
        for file in files {
            let Some(source) = &file.source else { continue };
            let text = source.text();
            let address_of = |rest: &str| source.base() as usize + text.len() - rest.len();
            // The addresses at which a wrapped value starts.
            let mut starts = Vec::new();
            let mut variables = HashSet::new();
            for (at, name) in text.match_indices("Sensitive") {
                let Some(argument) = argument(&text[at + name.len()..]) else { continue };
                starts.push(address_of(argument));
                variables.extend(variable(argument));
            }
            for assignment in &file.found.assignments {
                if variables.contains(assignment.name.as_str()) {
                    let rest = text.get((assignment.span.end - source.base()) as usize..);
                    let value = rest.and_then(|rest| rest.trim_start().strip_prefix('='));
                    starts.extend(value.map(|value| address_of(value.trim_start())));
                }
            }
            let is_secret = |parameter: &Parameter| {
                variables.contains(parameter.name.as_str())
                    || parameter.ty.as_ref().is_some_and(|ty| aliases.is_sensitive(&ty.text))
            };
            for call in &file.found.lookups {
                let after_name = text.get((call.span.end - source.base()) as usize..);
                if starts.contains(&(call.span.start as usize))
                    || after_name.is_some_and(|rest| arguments(rest).contains("Sensitive"))
                    || parameter_around(file, call.span).is_some_and(is_secret)
                {
                    wrapped.add_call(call);
                }
            }
            for class in &file.found.classes {
                let parameters = class.parameters.iter().map(|parameter| &parameter.name);
                for name in parameters.filter(|name| variables.contains(name.as_str())) {
                    wrapped.keys.insert(format!("{}::{name}", class.name.to_lowercase()));
                }
            }
            // Such as `$db::login`, the parameter of another class.
            let qualified = variables.iter().map(|name| name.trim_start_matches("::"));
            wrapped.keys.extend(qualified.filter(|name| name.contains("::")).map(str::to_owned));
        }
        wrapped
    }

    fn add_call(&mut self, call: &Lookup) {
        let key = Wildcard::new(&call.key).root();
        // A call that could read any key would hide the whole site.
        if key.precision() != Precision::Nothing {
            self.computed.push(key);
        }
    }
}

/// Returns the parameter whose default contains a place.
fn parameter_around(file: &CodeFile, place: Span) -> Option<&Parameter> {
    let definitions = file.found.classes.iter().chain(&file.found.defined_types);
    definitions.flat_map(|definition| &definition.parameters).find(|parameter| {
        let default = parameter.default.as_ref();
        default.is_some_and(|it| (it.span.start..it.span.end).contains(&place.start))
    })
}

/// Takes the text after the name of a function. Returns that of its arguments.
fn arguments(after: &str) -> &str {
    if !after.starts_with('(') {
        return "";
    }
    &after[..closing(after, b'(', b')').unwrap_or(0)]
}

/// Finds the bracket that closes the one at the start.
fn closing(text: &str, open: u8, close: u8) -> Option<usize> {
    let mut depth = 0;
    text.bytes().position(|byte| {
        depth += i32::from(byte == open) - i32::from(byte == close);
        depth == 0
    })
}

/// Takes the text after the word `Sensitive`. Returns the text from its argument on, if it is a call.
fn argument(after: &str) -> Option<&str> {
    let mut rest = after;
    // Skip the type's parameters, as in `Sensitive[Array[String]](…)`.
    if rest.starts_with('[') {
        rest = &rest[closing(rest, b'[', b']')? + 1..];
    }
    let argument = rest.trim_start_matches(".new").strip_prefix('(')?.trim_start();
    Some(argument.strip_prefix("\"${").unwrap_or(argument))
}

/// Returns the name of the variable that is a whole argument, or that the argument is a part of.
fn variable(argument: &str) -> Option<&str> {
    let name = argument.strip_prefix('$').unwrap_or(argument);
    let end = name.find(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '_' | ':'))?;
    let is_whole = name[end..].trim_start().starts_with([')', '}', '[', '.']);
    (is_whole && end > 0).then(|| &name[..end])
}
