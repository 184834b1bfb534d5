//! What Ruby mentions.
//!
//! Ruby reaches Puppet through a few names, such as `scope`, `call_function` and `eval`. Each use of
//! one has a form that [`reader`] knows, or else it reads everything:
//!
//! ```ruby
//! @facts['os']['family']                      # in a template: one fact
//! scope['web::port']                          # one variable
//! scope.call_function('lookup', ['web::tls']) # the effect of `lookup`: one key
//! Helper.render(scope)                        # any variable, key, file or resource
//! scope.send("function_#{name}", [])          # that, and it may run any code
//! ```

mod changes;
mod file;
mod flows;
mod helpers;
mod reader;
#[cfg(test)]
mod tests;

use strata_ruby::Program;
use strata_ruby::syntax::{Kind, Node};
use strata_value::{Key, Value};

use super::Mentions;
use crate::ast::{Place, Variable};
use crate::ruby::Parsed;
use crate::ruby::nodes::word;
use file::RubyFile;
pub(crate) use helpers::Helper;
use reader::Reader;

/// Code without any of these words can declare nothing.
const DECLARING: [&str; 8] =
    ["function", "eval", "_exec", "send", "method", "compiler", "catalog", "require"];

impl Mentions {
    /// Reads an ERB template. It calls `parse` only if the text has a tag.
    pub(crate) fn of_erb(text: &str, parse: impl FnOnce() -> Parsed) -> Self {
        if !text.contains("<%") {
            return Self::default();
        }
        Self::of_ruby(text, &parse(), Self::identity_of(text))
    }

    /// Reads a whole file: a function, a helper or a template. `identity` becomes [`Self::text`].
    pub(crate) fn of_ruby(text: &str, parsed: &Parsed, identity: Value) -> Self {
        let mentions = match parsed {
            Ok(program) => Self::of_program(program),
            Err(_) => Self::without_tree(text),
        };
        Self { text: Some(identity), ..mentions }
    }

    /// Reads what one expression asks of the scope and the outside. Ruby's own variables, such as `@port`, do not count.
    ///
    /// This walks the whole program, so keep the result. See also [`Self::has_effects`] and [`Self::may_raise`].
    pub(crate) fn of_node(program: &Program, node: &Node) -> Self {
        Reader::read(&RubyFile::new(program), node)
    }

    /// Whether the code itself may declare or set anything, or calls a method that might.
    pub(crate) const fn has_effects(&self) -> bool {
        self.may_declare_code
            || self.may_change_catalog
            || self.may_set
            || self.calls_unknown_method
    }

    /// Whether the code may read more of Puppet than the variables outside of classes that it names.
    fn may_read_other_than_variables(&self) -> bool {
        self.reads_everything
            || self.reads_all_classes
            || self.reads_catalog
            || !self.scopes.is_empty()
            || self.variables.iter().any(|variable| matches!(variable.place, Place::Class(_)))
            || !self.functions.is_empty()
    }

    fn of_program(program: &Program) -> Self {
        let file = RubyFile::new(program);
        let mut mentions = Reader::read(&file, &program.code.body);
        if file.is_template {
            for node in program.code.body.descendants() {
                if let Kind::InstanceVariable { name, path } = &node.kind {
                    mentions.add_variable(variable(word(*name), path));
                }
            }
        }
        mentions.add_changes(&file);
        mentions.helpers = Helper::all_in(program);
        mentions
    }

    fn without_tree(text: &str) -> Self {
        let mut mentions = Self { may_raise: true, ..Self::default() };
        mentions.add_unknown_reads();
        if DECLARING.iter().any(|it| text.contains(it)) {
            mentions.add_computed_call();
        }
        mentions
    }

    /// Lists the variables that may come from the host. For `@facts['os']`, that is `os`.
    pub(crate) fn names_of_host(&self) -> Vec<String> {
        let mut names = Vec::new();
        for variable in self.variables.iter().filter(|it| !matches!(it.place, Place::Class(_))) {
            match variable.path.first() {
                Some(fact) if word(variable.name) == "facts" => names.push(fact.to_string()),
                _ => names.push(variable.name.to_string()),
            }
        }
        names
    }

    pub(crate) fn has_short_name(&self) -> bool {
        self.variables.iter().any(|it| it.place == Place::Nearest)
    }
}

fn variable(name: &str, path: &[Key]) -> Variable {
    let mut variable = Variable::named(name);
    for key in path {
        variable.follow(word(*key));
    }
    variable
}

pub(crate) fn variables_set(text: &str, parse: impl FnOnce() -> Parsed) -> Vec<String> {
    let may_set = ["setvar", "scope[", "closure_scope"].iter().any(|it| text.contains(it))
        || text.contains("newfunction") && text.contains("self[");
    if !may_set {
        return Vec::new();
    }
    let Ok(program) = parse() else { return words(text).map(str::to_owned).collect() };
    Mentions::of_node(&program, &program.code.body).sets.iter().map(Key::to_string).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_ascii_alphanumeric() && it != '_').filter(|it| !it.is_empty())
}
