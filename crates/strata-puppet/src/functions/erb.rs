//! ERB templates, which are opaque. Their text says what they read, and that gives them an identity.
//!
//! ```erb
//! Listen <%= @port %> on <%= @facts['networking']['ip'] %> as <%= scope['web::user'] %>
//! ```
//!
//! This one reads `$port`, one fact and `$web::user`. While those and the text stay the same, so does the
//! result. A template that computes a name, or lists its variables, reads the whole scope.

use std::sync::Arc;

use strata_value::{Key, Origin, Value};

use super::ruby::keys_in;
use super::templates::{Source, source};
use super::{Call, Callee};
use crate::ast::Variable;
use crate::eval::stop::Outcome;
use crate::lexer::{is_word, run};
use crate::{Language, opaque};

/// Templates that render each other in a loop would never end.
const MAX_TEMPLATES: usize = 64;

/// What the text of a template says about it.
#[derive(Default)]
pub(crate) struct Erb {
    /// It has the identity of the text. `None` if the template has no code.
    text: Option<Value>,
    variables: Vec<Variable>,
    functions: Vec<Key>,
    templates: Vec<Value>,
    keys: Vec<String>,
    reads_everything: bool,
    /// Whether it computes the name of a key, a function or a template.
    has_computed_call: bool,
    /// The variables whose arrays or hashes it may change.
    changed: Vec<Key>,
}

/// Returns the result of a template. `id` tells its text from all others, and `origins` gets those of its inputs.
pub(super) fn render(
    call: &mut Call<'_, '_>,
    name: &str,
    id: Key,
    text: &str,
    origins: &mut Vec<Origin>,
) -> Outcome<Value> {
    let environment = call.evaluator.environment;
    let mut templates = vec![environment.erb.get(id, || Arc::new(Erb::read(text)))];
    if templates[0].text.is_none() {
        return Ok(Value::string(text));
    }
    let mut inputs = Vec::new();
    let mut at = 0;
    while let Some(erb) = templates.get(at).cloned() {
        at += 1;
        add_inputs(call, &erb, &mut inputs)?;
        for name in &erb.templates {
            let Source::File(file) = source(call, "templates", name)? else { continue };
            let inner =
                environment.erb.get(Key::new(file.name()), || Arc::new(Erb::read(file.text())));
            inputs.push(Value::string(&**file.text()));
            if templates.len() < MAX_TEMPLATES
                && !templates.iter().any(|it| Arc::ptr_eq(it, &inner))
            {
                templates.push(inner);
            }
        }
    }
    if call.evaluator.provenance.is_kept() {
        origins.extend(inputs.iter().map(Value::origin));
    }
    let inputs = Value::list(inputs);
    call.spend(inputs.content_len() as usize)?;
    let result = opaque::string(&format!("{name} is ERB"), &[&inputs]);
    if templates.iter().any(|erb| erb.has_computed_call) {
        call.evaluator.add_unseen_code(result.clone(), call.span);
    }
    for name in templates.iter().flat_map(|erb| &erb.changed) {
        call.evaluator.blur_variable(*name, &result);
    }
    Ok(result)
}

fn add_inputs(call: &mut Call<'_, '_>, erb: &Erb, inputs: &mut Vec<Value>) -> Outcome<()> {
    let evaluator = &mut *call.evaluator;
    inputs.extend(erb.text.clone());
    for variable in &erb.variables {
        let mut value = evaluator.find_variable(variable).unwrap_or(Value::NULL);
        for key in &variable.path {
            let crate::value::View::Hash(map) = crate::value::view(&value) else { break };
            value = map.get(*key).cloned().unwrap_or(Value::NULL).marked(value.marks());
        }
        inputs.push(value);
    }
    for name in &erb.functions {
        match evaluator.function(*name)? {
            Some(Callee::Ruby(function)) => inputs.push(function.identity(evaluator)),
            Some(Callee::Written(function)) => {
                inputs.push(evaluator.identity_of_block(&function.code));
            }
            _ => {}
        }
    }
    inputs.extend(erb.keys.iter().map(|key| evaluator.read_by_ruby(key)));
    if erb.reads_everything || erb.has_computed_call {
        inputs.push(evaluator.whole_scope());
    }
    Ok(())
}

impl Erb {
    fn read(text: &str) -> Self {
        let mut erb = Self::default();
        if !text.contains("<%") {
            return erb;
        }
        erb.text = Some(opaque::string("", &[&Value::string(text)]).reveal(opaque::UNKNOWN));
        let tags = text.split("<%").skip(1).filter(|tag| !tag.starts_with(['#', '%']));
        let code: Vec<_> =
            tags.map(|tag| tag.split_once("%>").map_or(tag, |(code, _)| code)).collect();
        for tag in &code {
            erb.read_code(tag);
        }
        erb.changed = changed_variables(&code.join("\n"));
        let keys = keys_in(text, Language::Erb);
        erb.has_computed_call |= keys.is_none();
        erb.keys = keys.unwrap_or_default();
        erb
    }

    fn read_code(&mut self, code: &str) {
        let after = |word: &'static str| {
            code.match_indices(word).map(move |(at, _)| &code[at + word.len()..])
        };
        for rest in after("@") {
            let (name, rest) = rest.split_at(run(rest.as_bytes(), is_word));
            self.add_variable(name, rest);
        }
        for rest in after("scope[").chain(after("lookupvar")) {
            match literal(rest.trim_start_matches([' ', '('])) {
                Some((name, rest)) => self.add_variable(name, rest.get(1..).unwrap_or_default()),
                None => self.reads_everything = true,
            }
        }
        for rest in after("call_function") {
            match literal(rest.trim_start_matches([' ', '('])) {
                Some((name, rest)) => self.add_call(name, rest),
                None => self.has_computed_call = true,
            }
        }
        for rest in after(".function_") {
            let (name, rest) = rest.split_at(run(rest.as_bytes(), is_word));
            self.add_call(name, rest);
        }
        let lists_variables = ["instance_variable", "scope.to_hash", "has_variable?", "binding"];
        self.reads_everything |= lists_variables.iter().any(|word| code.contains(word));
    }

    /// `rest` may start with keys, as in `['os']['family']`.
    fn add_variable(&mut self, name: &str, mut rest: &str) {
        if name.is_empty() {
            return;
        }
        let mut variable = Variable::named(name);
        while let Some((key, after)) = rest.strip_prefix('[').and_then(literal)
            && let Some(after) = after.strip_prefix(']')
        {
            variable.follow(key);
            rest = after;
        }
        if self.variables.iter().all(|it| it.id != variable.id || it.place != variable.place) {
            self.variables.push(variable);
        }
    }

    fn add_call(&mut self, name: &str, arguments: &str) {
        if name != "template" && name != "epp" {
            return self.functions.push(Key::new(name));
        }
        match literal(arguments.trim_start_matches([' ', '(', '[', ','])) {
            Some((template, _)) if name == "template" => {
                self.templates.push(Value::string(template));
            }
            _ => self.has_computed_call = true,
        }
    }
}

/// Finds the variables that Ruby changes in place, as in `@list << 1`, or in `own = @list` and `own.push(1)`.
fn changed_variables(code: &str) -> Vec<Key> {
    const CHANGES: [&str; 8] =
        ["<<", ".push", ".concat", ".unshift", ".shift", ".pop", ".delete", ".store"];
    let is_name = |it: char| it.is_ascii_alphanumeric() || matches!(it, '_' | '@');
    let is_change = |rest: &str| {
        let method = rest.strip_prefix('.').map(|it| it.trim_start_matches(is_name));
        let element =
            rest.strip_prefix('[').and_then(|it| it.split_once(']')).map(|it| it.1.trim_start());
        let sets_element = element.is_some_and(|it| {
            it.starts_with("||=") || it.starts_with('=') && !it[1..].starts_with(['=', '~', '>'])
        });
        CHANGES.iter().any(|it| rest.trim_start().starts_with(it))
            || method.is_some_and(|it| it.starts_with('!') && !it.starts_with("!="))
            || sets_element
    };
    let is_changed = |name: &str| {
        code.match_indices(name)
            .any(|(at, _)| !code[..at].ends_with(is_name) && is_change(&code[at + name.len()..]))
    };
    let mut changed = Vec::new();
    for (at, _) in code.match_indices('@') {
        let (name, rest) = code[at..].split_at(1 + run(&code.as_bytes()[at + 1..], is_word));
        let assigned =
            code[..at].trim_end().strip_suffix('=').filter(|_| !rest.starts_with(['.', '[']));
        let alias = assigned.and_then(|it| it.trim_end().rsplit(|it| !is_name(it)).next());
        if is_change(rest) || alias.is_some_and(|alias| !alias.is_empty() && is_changed(alias)) {
            changed.push(Key::new(&name[1..]));
        }
    }
    changed
}

/// Reads a quoted string without interpolation. Returns it and the text after it.
fn literal(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|it| matches!(it, '\'' | '"'))?;
    let (content, rest) = text[1..].split_once(quote)?;
    let is_whole = !content.contains("#{") && !rest.trim_start().starts_with('+');
    is_whole.then_some((content, rest))
}
