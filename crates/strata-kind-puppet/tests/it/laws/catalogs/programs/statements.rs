//! Writes blocks, definitions and resources, and remembers what later code may refer to.

use super::Generator;
use super::expressions::Variable;

/// How deep the expressions of a statement nest.
const DEPTH: usize = 2;
const MAX_NESTING: usize = 2;

/// The names that code can rely on at one place in the program.
#[derive(Clone, Default)]
pub(super) struct Scope {
    pub variables: Vec<Variable>,
    resources: Vec<Resource>,
    virtual_resources: Vec<Resource>,
    /// The resources of this class that have no override yet.
    overridable: Vec<Resource>,
    /// Keeps titles unique in code that runs more than once, for example `-${title}-${n4}`.
    title_suffix: String,
    nesting: usize,
}

#[derive(Clone)]
pub(super) struct ResourceType {
    name: String,
    /// Templates, for example ``owner => `?str` ``.
    attributes: Vec<String>,
}

#[derive(Clone)]
struct Resource {
    of_type: ResourceType,
    title: String,
}

#[derive(Clone)]
pub(super) struct Class {
    /// The parameters, as the attributes of a resource-like declaration.
    signature: ResourceType,
    body: Scope,
    /// Puppet rejects a resource-like declaration after any other declaration.
    declared: bool,
}

impl ResourceType {
    pub(super) fn built_in() -> Vec<Self> {
        let types = [
            ("notify", ["message => `?any`", "withpath => `bool`", "tag => `?tags`"]),
            ("file", ["content => `?str`", "mode => `mode`", "owner => `any`"]),
            ("package", ["ensure => `?version`", "install_options => `array`", "tag => `tags`"]),
            ("user", ["uid => `?int`", "groups => `strs`", "comment => `str`"]),
        ];
        let build = |(name, attributes): (&str, [&str; 3])| Self {
            name: name.to_owned(),
            attributes: attributes.map(str::to_owned).to_vec(),
        };
        types.map(build).to_vec()
    }

    fn capitalized(&self) -> String {
        self.name[..1].to_uppercase() + &self.name[1..]
    }
}

impl Resource {
    fn reference(&self) -> String {
        format!("{}[{}]", self.of_type.capitalized(), self.title)
    }
}

impl Generator<'_> {
    /// Writes statements until there are enough or the input ends.
    pub(super) fn manifest(&mut self) -> String {
        let target = 10 + self.below(20);
        let mut lines = Vec::new();
        while self.statement_count < target && !self.bytes.is_empty() {
            lines.push(match self.below(16) {
                12 | 13 => self.class_definition(),
                14 => self.type_definition(),
                15 if self.one_in(12) => self.expand("failure", 1),
                _ => self.statement(),
            });
        }
        if self.one_in(3) {
            self.scope.overridable.clear();
            lines.push(self.expand("node", 0));
        }
        lines.join("\n") + "\n"
    }

    /// Fills the holes that depend on earlier declarations. Returns `None` for all other holes.
    pub(super) fn declaration_hole(&mut self, hole: &str) -> Option<String> {
        Some(match hole {
            "block" => self.block(Vec::new()).0,
            "loop" => self.loop_body(),
            "title" => self.title(),
            "resource" => self.resource(""),
            "number" => self.below(self.last_number + 2).to_string(),
            "ref" => {
                let resource = self.pick(&self.scope.resources.clone());
                resource.map_or("[]".to_owned(), |resource| resource.reference())
            }
            _ => return None,
        })
    }

    fn statement(&mut self) -> String {
        self.statement_count += 1;
        let may_nest = self.scope.nesting < MAX_NESTING && self.statement_count < 32;
        let code = match self.below(24) {
            0..=7 => None,
            8..=10 => Some(self.resource("")),
            11 => Some(self.resource("@")),
            12..=15 if may_nest => Some(self.expand("control", 1)),
            16 | 17 => self.class_declaration(),
            18 => self.amendment(),
            19 => self.collection(),
            _ => Some(self.expand("statement", DEPTH)),
        };
        code.unwrap_or_else(|| self.assignment())
    }

    fn assignment(&mut self) -> String {
        let name = self.fresh("$v");
        let kind = self.template("kind");
        let set = format!("{name} = `{kind}`");
        let code = if self.one_in(8) {
            let template = self.template("branches").replace("SET", &set);
            self.fill(&template, 1)
        } else {
            self.fill(&set, DEPTH)
        };
        self.bind(&name, kind);
        // Only the variables of the top scope can be observed directly.
        if self.scope.nesting > 0 { format!("{code}\nnotice({name})") } else { code }
    }

    /// Writes braces around `lines` and a few more statements. Also returns the scope at the end.
    fn block(&mut self, mut lines: Vec<String>) -> (String, Scope) {
        let outer = self.scope.clone();
        self.scope.nesting += 1;
        for _ in 0..=self.below(3) {
            lines.push(self.statement());
        }
        let code = format!("{{\n  {}\n}}", lines.join("\n").replace('\n', "\n  "));
        (code, std::mem::replace(&mut self.scope, outer))
    }

    /// Writes the lambda of an `each` over strings.
    fn loop_body(&mut self) -> String {
        let outer = self.scope.clone();
        let index = self.fresh("n");
        self.bind(&format!("${index}"), "int");
        self.bind("$s", "str");
        self.scope.title_suffix = format!("{}-${{{index}}}", outer.title_suffix);
        self.scope.overridable.clear();
        let mut lines = Vec::new();
        if self.one_in(3) {
            lines.push(self.expand("jump", 1));
        }
        let (body, _) = self.block(lines);
        self.scope = outer;
        format!("|${index}, $s| {body}")
    }

    /// Every title is an absolute path, which suits all resource types.
    fn title(&mut self) -> String {
        format!("\"{}{}\"", self.fresh("/t"), self.scope.title_suffix)
    }

    fn resource_type(&mut self) -> ResourceType {
        let index = self.below(self.types.len());
        self.types[index].clone()
    }

    /// Sets each attribute of the type or leaves it out, but sets at least `minimum`.
    fn attributes(&mut self, of_type: &ResourceType, minimum: usize) -> String {
        let mut attributes = Vec::new();
        for template in &of_type.attributes {
            if self.one_in(2) {
                attributes.push(self.fill(template, 1));
            }
        }
        if attributes.len() < minimum {
            attributes.push(self.fill(&of_type.attributes[0], 1));
        }
        attributes.join(", ")
    }

    /// Declares a resource, which is virtual if `sigil` is `@`.
    fn resource(&mut self, sigil: &str) -> String {
        let of_type = self.resource_type();
        let title = self.title();
        let mut attributes = self.attributes(&of_type, 1);
        if self.one_in(4) {
            attributes = format!("{attributes}, {}", self.expand("metaparameter", 0));
        }
        let written_title = self.maybe_pass(title.clone(), 10);
        let code = self
            .expand("resource body", 1)
            .replace("TYPE", &of_type.name)
            .replace("TITLE", &written_title)
            .replace("ATTRIBUTES", &attributes);
        let resource = Resource { of_type, title };
        if sigil.is_empty() {
            self.scope.overridable.push(resource.clone());
            self.scope.resources.push(resource);
        } else {
            self.scope.virtual_resources.push(resource);
        }
        format!("{sigil}{code}")
    }

    /// Writes an override or resource defaults.
    fn amendment(&mut self) -> Option<String> {
        if self.one_in(2) {
            let of_type = self.resource_type();
            return Some(format!(
                "{} {{ {} }}",
                of_type.capitalized(),
                self.attributes(&of_type, 1)
            ));
        }
        let reference = self.scope.overridable.pop()?.reference();
        Some(format!("{reference} {{ {} }}", self.expand("new attribute", 1)))
    }

    /// Writes a collector or a call of `realize`.
    fn collection(&mut self) -> Option<String> {
        let candidates = [&self.scope.virtual_resources[..], &self.scope.resources].concat();
        let resource = self.pick(&candidates)?;
        let mut code = self.expand("collection", 0);
        if code.contains("ATTRIBUTES") {
            code = code.replace("ATTRIBUTES", &self.attributes(&resource.of_type, 1));
        }
        Some(
            code.replace("TYPE", &resource.of_type.capitalized()).replace("TITLE", &resource.title),
        )
    }

    /// Writes a parameter list and binds its variables. A class may get values from the data.
    fn parameters(&mut self, name: &str, is_class: bool) -> (String, ResourceType) {
        let mut parameters = Vec::new();
        let mut attributes = Vec::new();
        for _ in 0..=self.below(3) {
            let parameter = self.fresh("p");
            let (kind, data_type) = self.template("parameter").split_once(' ').expect("two words");
            let mut code = format!("{data_type} ${parameter}");
            let in_data = is_class && self.data.is_some() && self.one_in(2);
            if in_data {
                self.add_key(&format!("{name}::{parameter}"), kind);
            }
            if !in_data || self.one_in(2) {
                code += &self.fill(&format!(" = `{kind}`"), 1);
            }
            parameters.push(code);
            attributes.push(format!("{parameter} => `?{kind}`"));
            self.bind(&format!("${parameter}"), kind);
        }
        (parameters.join(", "), ResourceType { name: name.to_owned(), attributes })
    }

    /// Defines a class and usually declares it. It uses only earlier classes, so there is no cycle.
    fn class_definition(&mut self) -> String {
        let outer = self.scope.clone();
        let name = self.fresh("c");
        self.scope.overridable.clear();
        let mut lines = Vec::new();
        let mut inherits = String::new();
        if !self.classes.is_empty() && self.one_in(2) {
            let index = self.below(self.classes.len());
            self.classes[index].declared = true;
            let parent = self.classes[index].clone();
            inherits = format!(" inherits {}", parent.signature.name);
            self.scope.variables = parent.body.variables;
            if let Some(resource) = self.pick(&parent.body.overridable) {
                let attributes = self.attributes(&resource.of_type, 1);
                let append = self.expand("appended attribute", 0);
                lines.push(format!("{} {{ {attributes}, {append} }}", resource.reference()));
            }
        }
        let first_own = self.scope.variables.len();
        let (parameters, signature) = self.parameters(&name, true);
        if self.one_in(3) {
            lines.push(self.expand("class opening", 1));
        }
        if self.one_in(3)
            && let Some(Variable { name, kind }) = self.pick(&outer.variables)
            && !name.contains("::")
        {
            lines.push(
                self.fill(&format!("{name} = `{kind}`\nnotice({name}, $::{})", &name[1..]), 1),
            );
        }
        let (block, body) = self.block(lines);
        self.scope = outer;
        // These are undef until the class is declared, so their kind is unknown.
        for variable in &body.variables[first_own..] {
            self.bind(&format!("${name}::{}", &variable.name[1..]), "any");
        }
        self.classes.push(Class { signature, body, declared: false });
        let mut code = format!("class {name} ({parameters}){inherits} {block}");
        if !self.one_in(4) {
            code = format!("{code}\n{}", self.declare_class(self.classes.len() - 1));
        }
        code
    }

    fn class_declaration(&mut self) -> Option<String> {
        let indexes: Vec<_> = (0..self.classes.len()).collect();
        let index = self.pick(&indexes)?;
        Some(self.declare_class(index))
    }

    fn declare_class(&mut self, index: usize) -> String {
        let Class { signature, declared, .. } = self.classes[index].clone();
        self.classes[index].declared = true;
        let name = self.maybe_pass(format!("'{}'", signature.name), 7);
        if !declared && self.scope.title_suffix.is_empty() && self.one_in(2) {
            return format!("class {{ {name}: {} }}", self.attributes(&signature, 0));
        }
        self.expand("include", 1).replace("NAME", &name)
    }

    /// Defines a resource type and declares one instance.
    fn type_definition(&mut self) -> String {
        let outer = self.scope.clone();
        let name = self.fresh("d");
        self.scope.overridable.clear();
        "-${title}".clone_into(&mut self.scope.title_suffix);
        self.bind("$title", "str");
        self.bind("$name", "str");
        let (parameters, signature) = self.parameters(&name, false);
        let (block, _) = self.block(Vec::new());
        self.scope = outer;
        let instance = format!("{name} {{ {}: {} }}", self.title(), self.attributes(&signature, 0));
        self.types.push(signature);
        format!("define {name} ({parameters}) {block}\n{instance}")
    }
}
