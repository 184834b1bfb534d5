//! Reads `grammar.txt` and fills the holes of its templates.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::Generator;

/// The templates of each section of the grammar.
static SECTIONS: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
    let mut sections = BTreeMap::<_, Vec<_>>::new();
    for section in include_str!("grammar.txt").split("\n== ").skip(1) {
        let (name, body) = section.split_once(':').expect("a colon ends the name of a section");
        let lines = body.lines().filter(|line| !line.starts_with('#'));
        let templates = lines.flat_map(|line| line.split("  ")).map(str::trim);
        sections.insert(name, templates.filter(|template| !template.is_empty()).collect());
    }
    sections
});

#[derive(Clone)]
struct Function {
    name: &'static str,
    /// The section of the grammar for each argument.
    arguments: Vec<&'static str>,
}

/// The functions, by the kind of their result.
static FUNCTIONS: LazyLock<BTreeMap<&str, Vec<Function>>> = LazyLock::new(|| {
    let mut functions = BTreeMap::<_, Vec<_>>::new();
    for row in &SECTIONS["functions"] {
        let (names, signature) = row.split_once('(').expect("a function has arguments");
        let (arguments, result) = signature.split_once(") ").expect("a function has a result");
        for name in names.split(' ') {
            let function = Function { name, arguments: arguments.split(", ").collect() };
            functions.entry(result).or_default().push(function);
        }
    }
    functions
});

#[derive(Clone)]
pub(super) struct Variable {
    /// Includes the `$`.
    pub name: String,
    pub kind: String,
}

impl Generator<'_> {
    /// Fills the holes of `template` with expressions that nest at most `depth` deep.
    pub(super) fn fill(&mut self, template: &str, depth: usize) -> String {
        let mut text = String::new();
        for (position, piece) in template.split('`').enumerate() {
            if position % 2 == 0 {
                text += piece;
            } else {
                text += &self.hole(piece, depth);
            }
        }
        text
    }

    /// Fills one template of `section`. The lambda parameters that it binds end with it.
    pub(super) fn expand(&mut self, section: &str, depth: usize) -> String {
        let template = self.template(section);
        self.fill_scoped(template, depth)
    }

    pub(super) fn template(&mut self, section: &str) -> &'static str {
        let templates = SECTIONS.get(section).unwrap_or_else(|| panic!("no section `{section}`"));
        templates[self.below(templates.len())]
    }

    fn fill_scoped(&mut self, template: &str, depth: usize) -> String {
        let outer_variables = self.scope.variables.len();
        let text = self.fill(template, depth);
        self.scope.variables.truncate(outer_variables);
        text
    }

    pub(super) fn bind(&mut self, name: &str, kind: &str) {
        self.scope.variables.push(Variable { name: name.to_owned(), kind: kind.to_owned() });
    }

    fn hole(&mut self, hole: &str, depth: usize) -> String {
        if let Some((name, kind)) = hole.split_once(':') {
            self.bind(name, kind);
            return name.to_owned();
        }
        if let Some(inner) = hole.strip_prefix('?') {
            let code = self.hole(inner, depth);
            return self.maybe_pass(code, 7);
        }
        if FUNCTIONS.contains_key(hole) {
            let code = self.expression(hole, depth);
            return self.maybe_pass(code, 32);
        }
        match hole {
            "epp" if self.has_template => self.expand("epp-call", depth),
            "epp" => self.expand("inline-epp-call", depth),
            // The variable may be unset, set later, or set in a scope that is not visible here.
            "stray" => format!("v{}", self.below(self.last_number + 3)),
            _ => self.declaration_hole(hole).unwrap_or_else(|| self.expand(hole, depth)),
        }
    }

    pub(super) fn maybe_pass(&mut self, code: String, odds: usize) -> String {
        if self.one_in(odds) { format!("pass({code})") } else { code }
    }

    fn expression(&mut self, kind: &str, depth: usize) -> String {
        let Some(inner) = depth.checked_sub(1) else { return self.leaf(kind) };
        match self.below(12) {
            0..=2 => self.leaf(kind),
            3..=5 => self.call(kind, inner),
            6 => {
                let template = self.template("generic forms").replace("KIND", kind);
                self.fill_scoped(&template, inner)
            }
            7 if self.data.is_some() => self.expand(&format!("{kind} lookups"), inner),
            _ => self.expand(&format!("{kind} forms"), inner),
        }
    }

    fn leaf(&mut self, kind: &str) -> String {
        if self.one_in(2) {
            let mut candidates = self.scope.variables.clone();
            candidates.retain(|variable| kind == "any" || variable.kind == kind);
            if let Some(variable) = self.pick(&candidates) {
                return variable.name;
            }
        }
        self.expand(kind, 0)
    }

    fn call(&mut self, kind: &str, depth: usize) -> String {
        let functions = &FUNCTIONS[kind];
        let Function { name, arguments } = &functions[self.below(functions.len())];
        let arguments: Vec<_> = arguments.iter().map(|hole| self.hole(hole, depth)).collect();
        // A type such as `Integer` cannot be called as a method.
        if name.starts_with(char::is_lowercase) && self.one_in(3) {
            format!("{}.{name}({})", arguments[0], arguments[1..].join(", "))
        } else {
            format!("{name}({})", arguments.join(", "))
        }
    }
}
