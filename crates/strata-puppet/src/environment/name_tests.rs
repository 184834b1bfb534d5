//! Finds the places where a manifest compares the host's name with something, without running it.

use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_ruby_text::Pattern;
use strata_value::{Key, Value};

use super::{Environment, Reads};
use crate::ast::{Expr, Form, Operator};
use crate::ruby::nodes::word;
use crate::value::{View, flat, view};

/// One comparison, such as `$facts['networking']['hostname'] =~ /^test/`, or one option of a `case`.
#[derive(Clone, Debug)]
pub struct NameTest {
    /// What the name is compared with.
    pub operand: NameOperand,
    /// Whether the name has its domain.
    pub has_domain: bool,
    /// The location of the operand.
    pub span: Span,
}

/// The other side of a [`NameTest`].
#[derive(Clone, Debug)]
pub enum NameOperand {
    /// A regular expression. A literal name is one too.
    Pattern(String),
    /// A parameter of the class around the test, which has a name or a list of names.
    Parameter {
        /// In lower case.
        class: Key,
        /// Without `$`.
        name: Key,
    },
}

/// The part of the host's name that an expression has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NamePart {
    Short,
    Whole,
    Domain,
}

/// Collects the tests of one definition, or of the top scope.
#[derive(Default)]
struct TestFinder {
    class: Option<Key>,
    /// The variables that hold the host's name, or a part of it.
    copies: HashMap<Key, NamePart>,
    /// The variables that hold a literal.
    literals: HashMap<Key, Value>,
    found: Vec<NameTest>,
}

impl Environment {
    /// Lists the tests of the host's name in a manifest. A file with an error has none.
    pub fn name_tests(&self, path: &str, module: Option<&str>) -> Vec<NameTest> {
        let Ok(Some(manifest)) = self.manifest(path, module.map(Key::new), &mut Reads::new())
        else {
            return Vec::new();
        };
        let mut top = TestFinder::default();
        for statement in &manifest.statements {
            top.visit(statement);
        }
        for definition in &manifest.definitions {
            let copies = top.copies.clone();
            let mut finder =
                TestFinder { class: Some(definition.name), copies, ..TestFinder::default() };
            for parameter in definition.code.parameters() {
                if let Some(default) = &parameter.default {
                    finder.visit(default);
                    finder.note_copy(parameter.name, default);
                }
            }
            finder.visit(&definition.code.body);
            top.found.extend(finder.found);
        }
        top.found
    }
}

impl TestFinder {
    fn visit(&mut self, expr: &Expr) {
        match &expr.kind {
            Form::Assign(sides) => {
                if let Form::Variable(variable) = &sides[0].kind {
                    self.note_copy(variable.name, &sides[1]);
                    if let Form::Literal(value) = &sides[1].kind {
                        self.literals.insert(variable.name, value.clone());
                    }
                }
            }
            Form::Case(choice) | Form::Selector(choice) => {
                for option in choice.arms.iter().flat_map(|arm| &arm.options) {
                    self.add(&choice.subject, option, whole_name);
                }
            }
            Form::Binary(operator, operands) => {
                if let [left, right] = &operands[..] {
                    self.add_comparison(*operator, left, right);
                }
            }
            _ => {}
        }
        expr.for_each_child(&mut |child| self.visit(child));
    }

    fn note_copy(&mut self, variable: Key, value: &Expr) {
        if let Some(part) = self.name_in(value) {
            self.copies.insert(variable, part);
        }
    }

    fn add_comparison(&mut self, operator: Operator, left: &Expr, right: &Expr) {
        match operator {
            Operator::Equal | Operator::NotEqual => {
                self.add(left, right, whole_name);
                self.add(right, left, whole_name);
            }
            Operator::Match | Operator::NoMatch => self.add(left, right, str::to_owned),
            Operator::In => {
                self.add(left, right, whole_name);
                self.add(right, left, Pattern::escape);
            }
            _ => {}
        }
    }

    /// Adds the tests if `subject` is the host's name. `pattern_of` says how a string is compared with it.
    fn add(&mut self, subject: &Expr, operand: &Expr, pattern_of: fn(&str) -> String) {
        let Some(part) = self.name_in(subject) else { return };
        let has_domain = part != NamePart::Short;
        let span = operand.span;
        let literal = match &operand.kind {
            Form::Literal(value) => value.clone(),
            Form::Variable(variable) => {
                let Some(value) = self.literals.get(&variable.name) else {
                    if let Some(class) = self.class
                        && part != NamePart::Domain
                    {
                        let operand = NameOperand::Parameter { class, name: variable.name };
                        self.found.push(NameTest { operand, has_domain, span });
                    }
                    return;
                };
                value.clone()
            }
            Form::Array(elements) => {
                for element in elements {
                    self.add(subject, element, pattern_of);
                }
                return;
            }
            _ => return,
        };
        for value in flat(&literal).iter() {
            let mut pattern = match view(value) {
                View::Regexp(source) => source.to_string(),
                View::String(text) => pattern_of(text),
                _ => continue,
            };
            if part == NamePart::Domain {
                pattern = with_short_name(&pattern);
            }
            self.found.push(NameTest { operand: NameOperand::Pattern(pattern), has_domain, span });
        }
    }

    /// Returns the part of the host's name that an expression has, if any.
    ///
    /// A piece of the name counts as all of it: the name `qa` also fits `$hostname.split('-')[0] == 'qa'`.
    fn name_in(&self, expr: &Expr) -> Option<NamePart> {
        match &expr.kind {
            // The variable has the keys of the access in its id.
            Form::Access(target, _) => self.name_in(target),
            Form::Interpolated(parts) if parts.len() == 1 => self.name_in(&parts[0]),
            Form::Call(call) if matches!(word(call.name), "downcase" | "regsubst" | "split") => {
                self.name_in(call.arguments.first()?)
            }
            Form::Variable(variable) => {
                self.copies.get(&variable.id).copied().or(part_in_fact(word(variable.id)))
            }
            _ => None,
        }
    }
}

fn part_in_fact(variable: &str) -> Option<NamePart> {
    match variable.trim_prefix("facts.") {
        "hostname" | "networking.hostname" | "trusted.hostname" => Some(NamePart::Short),
        "clientcert" | "fqdn" | "networking.fqdn" | "trusted.certname" => Some(NamePart::Whole),
        "domain" | "networking.domain" | "trusted.domain" => Some(NamePart::Domain),
        _ => None,
    }
}

/// Turns a pattern for a domain into one for a whole name.
fn with_short_name(domain: &str) -> String {
    match domain.strip_prefix('^').or(domain.strip_prefix(r"\A")) {
        Some(rest) => format!(r"^[^.]+\.{rest}"),
        None => format!(r"^[^.]+\..*(?:{domain})"),
    }
}

fn whole_name(name: &str) -> String {
    format!("^{}$", Pattern::escape(&name.to_lowercase()))
}
