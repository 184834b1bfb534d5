//! Finds the names in code that lead nowhere, without running it.
//!
//! Only literal names count. One that the file tests with `defined` or `find_template` is left alone. So is one
//! that the lines around a syntax error may explain.

mod slips;

use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, did_you_mean};
use strata_value::{Key, Value};

use crate::agent::sources::name_in_module;
use crate::ast::{
    Call, Callable, Declaration, Definition, DefinitionKind, Expr, Form, Manifest, Place, Setting,
    Variable,
};
use crate::environment::Reads;
use crate::environment::loader::check_placement;
use crate::eval::Evaluator;
use crate::eval::resource_types::METAPARAMETERS;
use crate::eval::stop::Stop;
use crate::functions::{Effect, FileUse};
use crate::loading::module_of;
use crate::parser::{Recovered, parse_leniently};
use crate::ruby::nodes::word;
use crate::value::{flat, text_of};
use crate::{Environment, Found, Host, Language, Question, Variables, lower};

/// Classes that inherit from each other would otherwise be followed forever.
const MAX_PARENTS: usize = 16;

/// A name that Puppet would not find if it ran that code.
#[derive(Debug)]
pub struct UnknownName {
    /// What else decides whether it is an error.
    pub kind: NameKind,
    /// The name, if its kind needs it.
    pub name: String,
    /// The error at its use.
    pub error: Diagnostic,
    /// Whether it is the name of a resource type or a data type.
    pub is_type: bool,
}

/// The kinds of [`UnknownName`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NameKind {
    /// A class that its module lacks.
    Class,
    /// Anything else that only one installed module could have.
    OfModule,
    /// A type of a module that is neither installed nor listed. Only the server may have it.
    OfUnlistedModule,
    /// A function or a type that no installed module has. Any other module may.
    Global,
    /// A variable that its class does not set.
    ClassVariable,
    /// A variable that only the host or the main manifest could set.
    Variable,
    /// No name, but a file that Puppet refuses.
    Syntax,
    /// A parameter without a default, such as `web::site::port`, that a resource of a defined type lacks.
    Attribute,
    /// The same for a class that is declared like a resource. Hiera may have it.
    ClassParameter,
    /// No name, but a warning: the `content` of a resource is a URL that only `source` would fetch.
    UrlAsContent,
    /// No name, but a warning: a template computes a value in a tag that prints nothing.
    SilentTag,
}

/// Like a sample, it may have modules that the repository does not list.
struct AnyHost;

impl Host for AnyHost {
    fn name(&self) -> &'static str {
        ""
    }

    fn is_sample(&self) -> bool {
        true
    }

    fn variable(&self, _: Key, _: &[Key]) -> Option<Value> {
        None
    }

    fn lookup(&mut self, _: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        Ok(Found::default())
    }
}

struct Checker<'e> {
    /// It runs nothing, and finds names as it would for a host.
    evaluator: Evaluator<'e>,
    /// The literal arguments of `defined` and its kin, in lower case and without `$` or a leading `::`.
    tested: HashSet<String>,
    /// Those that the running definition may set. `None` if they are unknown.
    variables: Option<Arc<HashSet<Key>>>,
    module: Option<Key>,
    found: Vec<UnknownName>,
}

impl Environment {
    /// Checks one file. `name` is that by which Puppet loads a file of a module, such as `web::site`.
    pub fn unknown_names(
        &self,
        path: &str,
        name: Option<&str>,
        language: Language,
    ) -> Vec<UnknownName> {
        let Ok(Some(file)) = self.text_file(path, &mut Reads::new()) else { return Vec::new() };
        let mut host = AnyHost;
        let mut checker = Checker {
            evaluator: Evaluator::new(self, &mut host, false),
            tested: HashSet::new(),
            variables: None,
            module: None,
            found: Vec::new(),
        };
        let module = name.map(|it| Key::new(module_of(it)));
        match language {
            Language::Erb => {
                if let Some(error) = file.syntax_error(language) {
                    checker.add_refusal(error);
                }
                checker.check_erb_tags(&file);
            }
            Language::Epp => match file.template() {
                Ok(template) => {
                    let parts = parts_of(&template);
                    checker.check_all(&parts);
                    checker.check_epp_tags(file.source(), &parts);
                }
                Err(error) if crate::read(file.source(), language).is_ok() => {
                    checker.add_refusal(*error);
                }
                Err(_) => checker.check_broken(file.source(), language, None),
            },
            Language::Manifest => match file.manifest(module) {
                Ok(manifest) => {
                    // Puppet never loads a file such as `init-old.pp`.
                    if let Some(name) = name
                        && self.definition(Key::new(name), &mut Reads::new()).is_err()
                        && let Err(error) = check_placement(&manifest, name)
                    {
                        checker.add_refusal(*error);
                    }
                    if let Err(error) = self.check_strictly(&manifest) {
                        checker.add_refusal(*error);
                    }
                    checker.check_manifest(&manifest);
                }
                Err(error) if crate::read(file.source(), language).is_ok() => {
                    checker.add_refusal(*error);
                }
                Err(_) => checker.check_broken(file.source(), language, module),
            },
            Language::Plan | Language::Ruby => {}
        }
        checker.found
    }
}

impl Checker<'_> {
    fn add(
        &mut self,
        kind: NameKind,
        name: &str,
        span: Span,
        message: String,
        hint: Option<String>,
    ) {
        if !self.tested.contains(&bare(name)) {
            let error =
                Diagnostic { hint, ..Diagnostic::error("puppet-error", message).at(span, "") };
            self.found.push(UnknownName { kind, name: name.to_owned(), error, is_type: false });
        }
    }

    fn add_type(&mut self, kind: NameKind, name: &str, span: Span, message: String) {
        let position = self.found.len();
        self.add(kind, name, span, message, None);
        if let Some(added) = self.found.get_mut(position) {
            added.is_type = true;
        }
    }

    fn add_without_name(&mut self, kind: NameKind, error: Diagnostic) {
        self.found.push(UnknownName { kind, name: String::new(), error, is_type: false });
    }

    fn add_refusal(&mut self, error: Diagnostic) {
        self.add_without_name(NameKind::Syntax, error);
    }

    fn check_manifest(&mut self, manifest: &Manifest) {
        self.check_all(&descendants(manifest.statements.iter().collect()));
        for definition in &manifest.definitions {
            self.check_definition(definition);
        }
    }

    /// Checks the parts of a file that its syntax errors leave intact.
    fn check_broken(&mut self, file: &SourceFile, language: Language, module: Option<Key>) {
        let Recovered { root, skipped, .. } = parse_leniently(file.text(), language);
        if language == Language::Epp {
            self.check_all(&parts_of(&lower::template_of_tree(file, &root)));
        } else {
            self.check_manifest(&lower::manifest_of_tree(file, &root, module));
        }
        self.found.retain(|UnknownName { kind, name, error, .. }| {
            // The skipped text may be a part of any resource.
            let is_lacking = matches!(kind, NameKind::Attribute | NameKind::ClassParameter);
            let Some(label) = error.primary.as_ref().filter(|_| !is_lacking) else { return false };
            let offset = label.span.start.saturating_sub(file.base()) as usize;
            // The skipped text may set the variable, or test the name.
            let explains = |text: &str| !name.is_empty() && text.contains(name);
            !skipped.iter().any(|range| {
                range.contains(&offset) || file.text().get(range.clone()).is_some_and(explains)
            })
        });
    }

    fn check_definition(&mut self, definition: &Arc<Definition>) {
        if let Some(parent) = definition.parent {
            self.class(word(parent), Span::at(definition.span.start));
        }
        self.variables = self.variables_of(definition);
        // In a function, `$module_name` is that of the top scope.
        self.module = definition.module.filter(|_| definition.kind != DefinitionKind::Function);
        self.check_all(&parts_of(&definition.code));
    }

    fn check_all(&mut self, parts: &[&Expr]) {
        for part in parts {
            let Form::Call(call) = &part.kind else { continue };
            let name = word(call.name);
            if matches!(Effect::of(name), Some(Effect::TestsDefinition | Effect::TestsFunction))
                || matches!(name, "find_file" | "find_template")
            {
                for argument in &call.arguments {
                    let names = strings_in(argument).into_iter().chain(self.fixed_text(argument));
                    self.tested.extend(names.map(|it| bare(&it)));
                }
            }
        }
        for part in parts {
            match &part.kind {
                Form::Call(call) => self.check_call(call, part.span),
                Form::Resource(declaration) => self.check_declaration(declaration),
                Form::Variable(variable) => self.check_variable(variable, part.span),
                Form::Type(written) => self.check_data_type(&written.text, part.span),
                _ => {}
            }
        }
    }

    /// Finds a class, and reports it if it is unknown.
    fn class(&mut self, written: &str, span: Span) -> Option<Arc<Definition>> {
        let name = bare(written);
        let found = self.evaluator.definition(Key::new(&name)).ok()?;
        let class = found.filter(|it| it.kind == DefinitionKind::Class);
        if class.is_none() && self.is_installed(&name) {
            self.add(NameKind::Class, &name, span, format!("there is no class `{name}`"), None);
        }
        class
    }

    fn is_installed(&self, name: &str) -> bool {
        self.evaluator.environment.module(module_of(name), &mut Reads::new()).is_some()
    }

    fn check_call(&mut self, call: &Call, span: Span) {
        let name = word(call.name);
        if matches!(self.evaluator.function(call.name), Ok(None)) {
            // `$uri.host` may read an attribute of an object.
            let may_be_attribute = !name.contains("::") && call.is_method(span);
            // Nearly every server has stdlib, and with it functions such as `loadyaml`.
            let may_be_of_stdlib = Effect::of(name).is_some() && !self.is_installed("stdlib");
            if !may_be_attribute && !may_be_of_stdlib {
                let hint = crate::functions::replacement(name).map(str::to_owned);
                self.add(kind_of(name), name, span, format!("unknown function `{name}`"), hint);
            }
            return;
        }
        match (Effect::of(name), &call.arguments[..]) {
            (Some(Effect::Includes), arguments) => {
                for argument in arguments {
                    for class in strings_in(argument) {
                        self.class(&class, argument.span);
                    }
                }
            }
            (Some(Effect::DeclaresHash | Effect::DeclaresTitles), [ty, ..]) => {
                if let Some(name) = ty.literal_text().filter(|it| !it.eq_ignore_ascii_case("class"))
                {
                    self.attributes_of(name.trim_start_matches('@'), ty.span);
                }
            }
            (Some(Effect::ReadsFile(FileUse::Rendered(Language::Epp))), [first, ..]) => {
                self.check_file("templates", first, &["", ".epp"]);
            }
            (Some(Effect::ReadsFile(FileUse::Rendered(_))), arguments) => {
                for argument in arguments {
                    self.check_file("templates", argument, &[""]);
                }
            }
            (_, [only]) if matches!(name, "file" | "binary_file") => {
                self.check_file("files", only, &[""]);
            }
            _ => {}
        }
    }

    fn check_file(&mut self, directory: &str, argument: &Expr, endings: &[&str]) {
        if let Some(name) = self.fixed_text(argument) {
            self.check_path(directory, &name, argument.span, endings);
        }
    }

    /// Returns a string whose only variable is `$module_name`.
    fn fixed_text(&self, expr: &Expr) -> Option<String> {
        match &expr.kind {
            Form::Interpolated(parts) => parts.iter().map(|it| self.fixed_text(it)).collect(),
            Form::Variable(it) if it.place == Place::Nearest && word(it.name) == "module_name" => {
                Some(self.module?.to_string())
            }
            _ => Some(expr.literal_text()?.to_string()),
        }
    }

    /// The agent looks for the source even of an absent file, unless it has the checksum.
    fn check_source(&mut self, settings: &[Setting]) {
        let setting = |name| settings.iter().find(|it| it.name.is_some_and(|it| word(it) == name));
        if setting("checksum_value").is_none()
            && let Some(source) = setting("source")
            && let Some(url) = self.fixed_text(&source.value)
            && let Some(name) = name_in_module(&url)
        {
            self.check_path("files", name, source.value.span, &[""]);
        }
    }

    fn check_path(&mut self, directory: &str, name: &str, span: Span, endings: &[&str]) {
        let environment = self.evaluator.environment;
        let Some(path) = environment.module_path_of(directory, name, &mut Reads::new()) else {
            return;
        };
        if endings.iter().all(|it| environment.lacks_file(&format!("{path}{it}"))) {
            let message = format!("there is no {} `{name}`", directory.trim_end_matches('s'));
            let hint = format!("correct the name, or add `{}`", environment.files.display(&path));
            self.add(NameKind::OfModule, name, span, message, Some(hint));
        }
    }

    fn check_declaration(&mut self, declaration: &Declaration) {
        self.check_contents(declaration);
        let Some(ty) = declaration.ty.literal_text() else { return };
        if let ("file", [(_, settings)]) = (ty.as_str(), &declaration.bodies[..]) {
            self.check_source(settings);
        }
        if ty != "class" {
            if let Some(known) = self.attributes_of(ty, declaration.ty.span) {
                for (_, settings) in &declaration.bodies {
                    self.check_settings(&format!("the type `{ty}`"), &known, settings);
                }
            }
            // A collector may complete a virtual resource.
            if !declaration.is_virtual
                && !declaration.is_exported
                && let Ok(Some(definition)) = self.evaluator.definition(Key::new(&bare(ty)))
                && definition.kind != DefinitionKind::Class
            {
                for body in &declaration.bodies {
                    self.check_required(&definition, declaration, body);
                }
            }
            return;
        }
        for body @ (title, settings) in &declaration.bodies {
            for name in strings_in(title) {
                if let Some(class) = self.class(&name, title.span) {
                    self.check_required(&class, declaration, body);
                    self.check_settings(
                        &format!("the class `{}`", class.name),
                        &parameters_of(&class),
                        settings,
                    );
                }
            }
        }
    }

    fn check_required(
        &mut self,
        definition: &Definition,
        declaration: &Declaration,
        (title, own): &(Expr, Vec<Setting>),
    ) {
        let shared = declaration.bodies.iter().filter(|it| it.0.is_default()).flat_map(|it| &it.1);
        let given: Vec<_> = shared.chain(own).map(|it| it.name).collect();
        if title.is_default() || given.contains(&None) {
            return;
        }
        let is_class = definition.kind == DefinitionKind::Class;
        let kind = if is_class { NameKind::ClassParameter } else { NameKind::Attribute };
        for name in
            definition.code.parameters().iter().filter(|it| it.default.is_none()).map(|it| it.name)
        {
            if !given.contains(&Some(name)) && !METAPARAMETERS.contains(&name) {
                let key = format!("{}::{name}", definition.name);
                let message = format!("`{}` needs a value for `{name}`", definition.name);
                self.add(kind, &key, title.span, message, Some(format!("add `{name} => …`")));
            }
        }
    }

    /// Lists the attributes of a type if they are certain, and reports the type if it is unknown.
    fn attributes_of(&mut self, written: &str, span: Span) -> Option<Vec<Key>> {
        let environment = self.evaluator.environment;
        let name = bare(written);
        let Some(ty) = environment.resource_type(Key::new(&name), &mut Reads::new()).ok()? else {
            if !name.contains("::") || self.is_installed(&name) {
                let message = format!("unknown resource type `{name}`");
                self.add_type(kind_of(&name), &name, span, message);
            } else {
                self.check_module_of_type(&name, span);
            }
            return None;
        };
        environment.attributes_of(&ty)
    }

    fn check_settings(&mut self, owner: &str, known: &[Key], settings: &[Setting]) {
        for setting in settings {
            let Some(name) = setting.name else { continue };
            if !known.contains(&name) && !METAPARAMETERS.contains(&name) {
                let hint = suggestion(name, known.iter().chain(&*METAPARAMETERS));
                let span = Span::at(setting.span.start);
                self.add(
                    NameKind::OfModule,
                    "",
                    span,
                    format!("{owner} has no attribute `{name}`"),
                    hint,
                );
            }
        }
    }

    fn check_data_type(&mut self, text: &str, span: Span) {
        let ty = self.evaluator.environment.type_info(text);
        let kind = if ty.other_names.iter().all(|it| it.contains("::")) {
            NameKind::OfModule
        } else {
            NameKind::Global
        };
        // An error elsewhere is that of another file.
        if let Err(Stop::Error(error)) = self.evaluator.type_named(text, span)
            && error.primary.as_ref().is_some_and(|it| it.span == span)
        {
            self.add_type(kind, text, span, error.message);
            return;
        }
        // The evaluator takes `Strng` for a defined type in a module that only the server has.
        let environment = self.evaluator.environment;
        for name in &ty.other_names {
            if name.contains("::") && !self.evaluator.is_of_pcore(name) {
                self.check_module_of_type(name, span);
            }
            let is_unknown = !name.contains("::")
                && name != "Node"
                && !self.evaluator.is_of_pcore(name)
                && matches!(environment.resource_type(Key::new(name), &mut Reads::new()), Ok(None));
            if is_unknown {
                self.add_type(NameKind::Global, name, span, format!("unknown type `{name}`"));
            }
        }
    }

    fn check_module_of_type(&mut self, name: &str, span: Span) {
        let lower = bare(name);
        let module = module_of(&lower);
        if self.evaluator.is_unlisted(module) {
            let message = format!("unknown type `{name}`: nothing lists the module `{module}`");
            self.add_type(NameKind::OfUnlistedModule, module, span, message);
        }
    }

    fn check_variable(&mut self, variable: &Variable, span: Span) {
        let name = variable.name;
        match variable.place {
            Place::Class(class) => {
                let qualified = format!("{class}::{name}");
                let (message, hint) = match self.evaluator.definition(class) {
                    Ok(Some(definition)) => match self.variables_of(&definition) {
                        Some(known) if !known.contains(&name) => (
                            format!("the class `{class}` sets no variable `{name}`"),
                            suggestion(name, &*known),
                        ),
                        _ => return,
                    },
                    Ok(None) if self.is_installed(word(class)) => {
                        (format!("there is no class `{class}` to set `${qualified}`"), None)
                    }
                    _ => return,
                };
                self.add(NameKind::ClassVariable, &qualified, span, message, hint);
            }
            Place::Nearest => {
                if let Some(known) = self.variables.as_ref().filter(|it| !it.contains(&name)) {
                    let hint = suggestion(name, &**known);
                    self.add(
                        NameKind::Variable,
                        word(name),
                        span,
                        format!("no code and no host sets `${name}`"),
                        hint,
                    );
                }
            }
            Place::Top => {}
        }
    }

    /// Lists all that a definition or its parents may set. It is `None` if one of those cannot be read.
    fn variables_of(&self, definition: &Arc<Definition>) -> Option<Arc<HashSet<Key>>> {
        let environment = self.evaluator.environment;
        environment.variable_names.get(Key::new(&definition.span.start.to_string()), || {
            let built_in = "caller_module_name facts module_name server_facts title trusted";
            let mut names: HashSet<_> = built_in.split(' ').map(Key::new).collect();
            names.extend(&*METAPARAMETERS);
            let mut current = Arc::clone(definition);
            for _ in 0..MAX_PARENTS {
                names.extend(parameters_of(&current));
                for part in parts_of(&current.code) {
                    add_bound_names(part, &mut names);
                }
                let Some(parent) = current.parent else { return Some(Arc::new(names)) };
                current = environment.definition(parent, &mut Reads::new()).ok()??;
            }
            None
        })
    }
}

fn add_bound_names(expr: &Expr, names: &mut HashSet<Key>) {
    match &expr.kind {
        Form::Assign(sides) => {
            for target in descendants(vec![&sides[0]]) {
                if let Form::Variable(variable) = &target.kind {
                    names.insert(variable.name);
                }
            }
        }
        Form::Call(call) => {
            names.extend(call.block.iter().flat_map(|it| it.parameters()).map(|it| it.name));
        }
        _ => {}
    }
}

/// Lists all expressions of some code, with those in its parameters.
fn parts_of(code: &Callable) -> Vec<&Expr> {
    let of_parameters = code.parameters().iter().flat_map(|it| it.ty.iter().chain(&it.default));
    descendants(of_parameters.chain(&code.returns).chain([&code.body]).collect())
}

fn descendants(mut all: Vec<&Expr>) -> Vec<&Expr> {
    let mut visited = 0;
    while let Some(&expr) = all.get(visited) {
        expr.for_each_child(&mut |child| all.push(child));
        visited += 1;
    }
    all
}

fn strings_in(expr: &Expr) -> Vec<String> {
    match &expr.kind {
        Form::Literal(value) => {
            flat(value).iter().filter_map(text_of).map(ToString::to_string).collect()
        }
        Form::Array(elements) => elements.iter().flat_map(strings_in).collect(),
        _ => Vec::new(),
    }
}

fn parameters_of(definition: &Definition) -> Vec<Key> {
    definition.code.parameters().iter().map(|it| it.name).collect()
}

fn bare(name: &str) -> String {
    name.trim_start_matches(['$', ':']).to_lowercase()
}

fn kind_of(name: &str) -> NameKind {
    if name.contains("::") { NameKind::OfModule } else { NameKind::Global }
}

fn suggestion<'k>(name: Key, known: impl IntoIterator<Item = &'k Key>) -> Option<String> {
    let mut names: Vec<_> = known.into_iter().map(|it| word(*it)).collect();
    names.sort_unstable();
    did_you_mean(word(name), names).map(|it| format!("did you mean `{it}`?"))
}
