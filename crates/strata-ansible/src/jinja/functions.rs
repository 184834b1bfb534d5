//! The global functions, and the lookups that stay in the repository.

use strata_value::Value;

use super::arguments::Arguments;
use super::parse::{Call, Escapes};
use super::render::Rendering;
use super::{Binding, Failure, Outcome, filters, is_template, python, special};

pub(super) const NAMES: [&str; 11] = [
    "cycler",
    "dict",
    "joiner",
    "lipsum",
    "lookup",
    "namespace",
    "now",
    "q",
    "query",
    "range",
    "undef",
];

impl<'r> Rendering<'r> {
    pub(super) fn function(&mut self, call: &Call, arguments: &Arguments<'_, 'r>) -> Outcome {
        let name = call.name.as_str();
        let binding = self.evaluator.variables.find_in(self.host, name);
        if !matches!(binding, Binding::Unknown(_) | Binding::Undefined) {
            return Err(Failure::Unknown(format!("it calls the variable `{name}`")));
        }
        if NAMES.contains(&name) {
            arguments.raise()?;
        }
        let result = match name {
            "lookup" | "query" | "q" => return self.lookup(call, arguments),
            "now" => return Err(Failure::Unknown("`now` depends on the time".to_owned())),
            "undef" if arguments.is_empty() => {
                return Err(Failure::Undefined("undef()".to_owned()));
            }
            "range" => range(arguments),
            "dict" => arguments
                .with_resolved(self.evaluator, &Value::NULL, &|_, arguments| dict(arguments))?,
            "namespace" if arguments.positional.is_empty() => {
                let made = &mut self.evaluator.memory.borrow_mut().namespaces_made;
                *made += 1;
                self.namespaces.insert(made.to_string(), arguments.named.iter().cloned().collect());
                Some(special::new(special::NAMESPACE, made.to_string()))
            }
            _ => None,
        };
        result.ok_or_else(|| Failure::unsupported(name))
    }

    fn lookup(&self, call: &Call, arguments: &Arguments<'_, '_>) -> Outcome {
        let unsupported = || Failure::unsupported("lookup");
        let (plugin, terms) = arguments.positional.split_first().ok_or_else(unsupported)?;
        let plugin = filters::short_name(plugin.as_str().ok_or_else(unsupported)?);
        if !matches!(plugin, "file" | "template" | "vars") {
            // A computed name is a value, which no reason may quote.
            let name = call.positional[0].as_str().unwrap_or("…");
            return Err(Failure::Unknown(format!("Strata does not run the lookup `{name}`")));
        }
        let [wantlist, default] =
            arguments.bind_named(["wantlist", "default"]).ok_or_else(unsupported)?;
        let wants_list =
            call.name != "lookup" || wantlist.flag_or(false).ok_or_else(unsupported)?;
        let mut results = Vec::new();
        for (term, written) in terms.iter().zip(&call.positional[1..]) {
            // Ansible evaluates the templates in a term that is a constant.
            let term = match written.as_str() {
                Some(text) if is_template(text) => {
                    self.evaluator.render(text, Escapes::OnlyInBlocks, self.host, self.origin)
                }
                _ => term.clone(),
            };
            special::raise(&term).map_err(special::doubt)?;
            let name = term.as_str().filter(|name| !is_template(name)).ok_or_else(unsupported)?;
            results.push(match (plugin, default.unless_null().0) {
                ("vars", default)
                    if self.host.is_none()
                        && !default.is_some_and(|value| {
                            special::is(special::RANGE, value)
                                || special::is(special::MARKUP, value)
                        }) =>
                {
                    let found = self.entry(&special::new(special::VARS, ""), &term)?;
                    found.or(default.cloned()).unwrap_or(special::new(special::UNDEFINED, name))
                }
                ("file" | "template", None) => self.read(plugin, name)?,
                _ => return Err(unsupported()),
            });
        }
        match &results[..] {
            _ if wants_list => Ok(Value::list(results)),
            [result] => Ok(result.clone()),
            _ => Err(unsupported()),
        }
    }

    fn read(&self, plugin: &str, name: &str) -> Outcome {
        let folder = if plugin == "file" { "files" } else { "templates" };
        let text = self.evaluator.variables.read(folder, name).map_err(Failure::Unknown)?;
        if text.starts_with("$ANSIBLE_VAULT") {
            return Err(Failure::Unknown("it reads an encrypted file".to_owned()));
        }
        let content = python::string(if plugin == "file" {
            text.trim_end_matches(python::is_space)
        } else {
            &text
        });
        self.evaluator.budget.spend_on(&content)?;
        if plugin == "file" || !is_template(&text) {
            return Ok(content);
        }
        Ok(self.evaluator.render(&text, Escapes::Everywhere, self.host, self.origin))
    }
}

fn range(arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [first, second, step] = arguments.bind([""; 3])?;
    let first = first.0?.as_int()?;
    let (start, end) = match second.0 {
        Some(end) => (first, end.as_int()?),
        None => (0, first),
    };
    let step = step.int_or(1).filter(|step| *step != 0)?;
    Some(special::new(special::RANGE, format!("{start} {end} {step}")))
}

fn dict(arguments: &Arguments<'_, '_>) -> Option<Value> {
    let mut pairs = Vec::new();
    match arguments.positional {
        [] => {}
        [source] => match source.as_map() {
            Some(map) => pairs.extend(python::pairs(map)),
            None => {
                for pair in python::sequence(source)? {
                    let [key, value] = python::sequence(pair)? else { return None };
                    pairs.push((key.clone(), value.clone()));
                }
            }
        },
        _ => return None,
    }
    for (name, value) in arguments.named {
        pairs.push((python::string(name), value.clone()));
    }
    python::map(pairs)
}
