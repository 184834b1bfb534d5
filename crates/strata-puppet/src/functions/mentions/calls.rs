//! What a call mentions. That is the same in Puppet and in Ruby.

use strata_value::{Key, Value};

use super::Mentions;
use crate::ast::{Expr, Form, Place, Variable};
use crate::functions::{Effect, FileUse, LookupForm, template_arguments};
use crate::value::{View, view};

/// What the text of a call shows of one argument.
pub(super) enum Argument<'a> {
    Literal(&'a str),
    List(Vec<Self>),
    /// Any other value. If it is a string, it has this start.
    Computed(&'a str),
    /// A data type, or a reference to a resource.
    Type,
}

impl<'a> Argument<'a> {
    fn of(expr: &'a Expr) -> Self {
        match &expr.kind {
            Form::Literal(value) => Self::of_constant(value),
            Form::Array(elements) => Self::List(elements.iter().map(Self::of).collect()),
            Form::Interpolated(parts) => {
                Self::Computed(parts.first().and_then(super::literal).unwrap_or_default())
            }
            _ if is_type(expr) => Self::Type,
            _ => Self::Computed(""),
        }
    }

    fn of_constant(value: &'a Value) -> Self {
        match view(value) {
            View::String(text) => Self::Literal(text),
            View::Array(elements) => Self::List(elements.iter().map(Self::of_constant).collect()),
            _ => Self::Computed(""),
        }
    }
}

fn is_type(expr: &Expr) -> bool {
    match &expr.kind {
        Form::Type(_) => true,
        Form::Access(target, _) => is_type(target),
        _ => false,
    }
}

/// Lists the strings in the arguments and their lists, with `None` for each that is computed.
fn names<'a>(arguments: &[Argument<'a>]) -> Vec<Option<&'a str>> {
    let mut all = Vec::new();
    for argument in arguments {
        match argument {
            Argument::Literal(name) => all.push(Some(*name)),
            Argument::List(elements) => all.extend(names(elements)),
            Argument::Computed(_) | Argument::Type => all.push(None),
        }
    }
    all
}

impl Mentions {
    pub(super) fn add_puppet_call(&mut self, function: &str, arguments: &[Expr]) {
        // The variable of a class has one value wherever the call runs, so its template can be read.
        if let Some(Effect::RendersText(language)) = Effect::of(function)
            && let [template] = template_arguments(language, arguments)
            && let Form::Variable(variable) = &template.kind
            && matches!(variable.place, Place::Class(_))
        {
            self.rendered_variables.push((language, variable.clone()));
            return;
        }
        let arguments: Vec<_> = arguments.iter().map(Argument::of).collect();
        self.add_call(function, &arguments);
    }

    pub(super) fn add_call(&mut self, function: &str, arguments: &[Argument<'_>]) {
        // A module may have code for the name even if it has an entry.
        let function = function.trim_start_matches("::");
        self.add_function(function);
        let Some(effect) = Effect::of(function) else { return };

        self.may_declare_code |= effect.may_declare_class();
        let first = arguments.first().unwrap_or(&Argument::Computed(""));
        match (effect, first) {
            (
                Effect::Pure
                | Effect::JoinsLists
                | Effect::Digs
                | Effect::DigsDotted
                | Effect::ParsesData
                | Effect::Leaves,
                _,
            ) => {}
            (Effect::LooksUp(form), _) => self.add_lookup(form, first),
            (Effect::ReadsVariable, Argument::Literal(path)) => {
                self.add_variable(Variable::named(path.split('.').next().unwrap_or(path)));
            }
            (Effect::ReadsVariable, Argument::Computed(start)) => self.add_computed_variable(start),
            (Effect::ReadsVariable, _) => self.add_computed_variable(""),
            (Effect::ReadsNamedFact, _) => self.reads_everything = true,
            (Effect::ReadsFacts(paths), _) => paths.iter().for_each(|path| self.add_fact(path)),
            (Effect::ReadsCatalog, _) => self.reads_catalog = true,
            (Effect::TestsDefinition, _) => arguments.iter().for_each(|it| self.add_test(it)),
            (Effect::TestsFunction, Argument::Literal(name)) => self.add_function(name),
            (Effect::ReadsFile(usage), _) => self.add_files(usage, arguments),
            (Effect::LoadsData | Effect::RunsProgram, _) => {
                self.disk_reads.extend(names(arguments).into_iter().flatten().map(Value::string));
            }
            (Effect::RendersText(language), _) => {
                for text in names(template_arguments(language, arguments)) {
                    match text {
                        Some(text) => self.inline_templates.push((language, text.to_owned())),
                        None => self.add_unknown_reads(),
                    }
                }
            }
            (Effect::Includes, _) => names(arguments).into_iter().for_each(|it| self.add_class(it)),
            (Effect::ChangesCatalog, _) => self.may_change_catalog = true,
            (Effect::DeclaresTitles | Effect::DeclaresHash, Argument::Literal(ty))
                if !ty.eq_ignore_ascii_case("class") =>
            {
                self.types.push(Key::new(ty.trim_start_matches('@')));
            }
            (
                Effect::DeclaresTitles
                | Effect::DeclaresHash
                | Effect::TestsFunction
                | Effect::CallsByName,
                _,
            ) => self.add_computed_call(),
        }
    }

    fn add_function(&mut self, name: &str) {
        let name = Key::new(name);
        if !self.functions.contains(&name) {
            self.functions.push(name);
        }
    }

    fn add_lookup(&mut self, form: LookupForm, keys: &Argument<'_>) {
        match form {
            LookupForm::Classes => self.add_computed_call(),
            LookupForm::OfDefinedType => self.may_read_any_key = true,
            LookupForm::Full | LookupForm::Fixed(_) | LookupForm::WithOptions => {
                for key in names(std::slice::from_ref(keys)) {
                    match key {
                        Some(key) => self.keys.push(key.to_owned()),
                        None => self.may_read_any_key = true,
                    }
                }
            }
        }
    }

    fn add_fact(&mut self, path: &str) {
        let mut variable = Variable::named("::facts");
        for key in path.split('.') {
            variable.follow(key);
        }
        self.add_variable(variable);
    }

    /// Notes an argument of `defined`.
    fn add_test(&mut self, subject: &Argument<'_>) {
        match subject {
            // A variable may exist and be undef, so its value does not tell.
            Argument::Literal(name) if name.starts_with('$') => self.add_scope_of(&name[1..]),
            Argument::Literal(name) => self.add_class(Some(name)),
            Argument::Type => self.reads_catalog = true,
            Argument::List(_) | Argument::Computed(_) => {
                self.reads_catalog = true;
                self.reads_all_classes = true;
            }
        }
    }

    fn add_files(&mut self, usage: FileUse, arguments: &[Argument<'_>]) {
        let files = match usage {
            FileUse::Plain(_) => arguments,
            FileUse::Rendered(language) => template_arguments(language, arguments),
            FileUse::Metadata => &arguments[..arguments.len().min(1)],
        };
        for name in names(files) {
            if let Some(name) = name {
                self.files.push((usage, Value::string(name)));
            } else {
                self.may_read_any_file = true;
                self.reads_all_classes |= matches!(usage, FileUse::Rendered(_));
            }
        }
    }
}
