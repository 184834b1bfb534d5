//! Finds the literals that a manifest makes secret, without evaluating it.
//!
//! The search starts at the *places* for secrets, such as the argument of `Sensitive`. It then follows each variable
//! in those back to its assignment:
//!
//! ```puppet
//! $country = 'DE'
//! $pin = 'orchid'                                             # concealed, through `$pin`
//! file { '/a': content => "${pin}\n", show_diff => false }    # concealed, because of `show_diff`
//! ```
//!
//! It ignores scopes, so a variable counts in all classes of the file.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::Language;
use crate::tree::nodes::{
    Access, Assignment, Attribute, Body, Call, Definition, Pair, Parameter, Resource,
};
use crate::tree::{Expr, Kind};

/// The first argument of these functions is a name, and not the secret itself.
const READERS: [&str; 6] = ["binary_file", "epp", "file", "hiera", "lookup", "template"];

/// These declare resources of the type in their first argument, with the attributes of a hash.
const DECLARERS: [&str; 3] = ["create_resources", "ensure_resource", "ensure_resources"];

/// These can read any variable of their class.
const RENDERERS: [&str; 3] = ["inline_epp", "inline_template", "template"];

/// Says which inputs the code outside of one file keeps secret.
#[derive(Clone, Copy)]
pub struct SecretPlaces<'p> {
    /// Whether an attribute is a secret for a type or a class. The type is `None` if it is computed.
    pub is_secret_attribute: &'p dyn Fn(Option<&str>, &str) -> bool,
    /// Whether a variable such as `db::pin` is a secret.
    pub is_secret_variable: &'p dyn Fn(&str) -> bool,
    /// Whether an attribute says what goes into a file.
    pub is_content: fn(&str) -> bool,
}

/// The secret parts of one manifest.
#[derive(Debug, Default)]
pub struct ConcealedCode {
    /// The bytes of each secret literal. Those of a heredoc include its body.
    pub literals: Vec<Range<usize>>,
    /// The text of each secret literal.
    pub texts: Vec<String>,
    /// The strings that may name a secret file or template. An interpolation is `$` and its variable.
    pub file_names: Vec<String>,
    /// The names of the variables and parameters whose values are secret.
    pub variables: BTreeSet<String>,
    /// Whether a default or a collector turns off `show_diff` for files.
    pub hides_all_files: bool,
    /// Whether a `concat` has no diff. Its fragments can be in any manifest.
    pub hides_fragments: bool,
}

/// Gives a variable its value, as an assignment, a default or the call around a lambda does.
struct Binding<'e, 'a> {
    name: &'e str,
    value: &'e Expr<'a>,
}

struct Search<'s, 'e, 'a> {
    code: &'s str,
    places: SecretPlaces<'s>,
    /// The secret expressions that are still to be searched.
    pending: Vec<&'e Expr<'a>>,
    /// Those whose variables are not known to be secret.
    bindings: Vec<Binding<'e, 'a>>,
    /// The values of all attributes that say what goes into a file.
    contents: Vec<&'e Expr<'a>>,
    /// The types that get their attributes from a hash, through `*` or `create_resources`.
    types_of_hashes: Vec<&'e str>,
    /// Whether `show_diff` is turned off apart from the resource that it is for.
    hides_all_contents: bool,
    found: ConcealedCode,
}

impl<'p> SecretPlaces<'p> {
    /// Takes the rules in the order of the fields.
    pub fn new(
        is_secret_attribute: &'p dyn Fn(Option<&str>, &str) -> bool,
        is_secret_variable: &'p dyn Fn(&str) -> bool,
        is_content: fn(&str) -> bool,
    ) -> Self {
        Self { is_secret_attribute, is_secret_variable, is_content }
    }

    /// Searches a manifest. Returns `None` if its syntax is invalid.
    pub fn search(self, code: &str) -> Option<ConcealedCode> {
        let root = crate::parse(code, Language::Manifest).ok()?;
        let mut search = Search {
            code,
            places: self,
            pending: Vec::new(),
            bindings: Vec::new(),
            contents: Vec::new(),
            types_of_hashes: Vec::new(),
            hides_all_contents: false,
            found: ConcealedCode::default(),
        };
        search.find_places(&root, "");
        search.add_attributes_in_hashes(&root);
        if search.hides_all_contents {
            search.pending.append(&mut search.contents);
        }
        if root.descendants().any(wraps_in_sensitive) {
            search.add_calls_of_own_functions(&root);
        }
        while let Some(secret) = search.pending.pop() {
            search.conceal(secret);
        }
        Some(search.found)
    }
}

impl<'e, 'a> Search<'_, 'e, 'a> {
    /// Collects the secret places and the bindings. `owner` is the class or the defined type around the node.
    fn find_places(&mut self, node: &'e Expr<'a>, owner: &'e str) {
        let is_definition = matches!(node.kind, Kind::Class | Kind::Define);
        let owner = if is_definition { node.name() } else { owner };
        match node.kind {
            Kind::Call if wraps_in_sensitive(node) => self.pending.push(node),
            Kind::Call => {
                if let (function, [ty, ..]) = Call(node).resolved()
                    && DECLARERS.contains(&function)
                {
                    self.types_of_hashes.extend(ty.string());
                }
                self.bind_lambda(Call(node), owner);
            }
            Kind::Assignment => {
                for variable in Assignment(node).target().descendants() {
                    if variable.kind == Kind::Variable {
                        self.bind(owner, variable.name(), Assignment(node).value());
                    }
                }
            }
            Kind::Parameter => {
                self.bind(owner, node.name(), Parameter(node).default());
                if Parameter(node).ty().descendants().any(is_sensitive_type) {
                    self.found.variables.insert(node.name().to_owned());
                    self.pending.push(Parameter(node).default());
                }
            }
            Kind::Resource => self.add_resource(Resource(node)),
            Kind::Defaults | Kind::Override | Kind::Collector => {
                let ty = node.children[0].type_name();
                self.add_attributes(ty, &node.children, false);
                if node.children.iter().any(turns_off_diff) {
                    self.hides_all_contents = true;
                    self.found.hides_all_files |= ty == Some("File") && node.kind != Kind::Override;
                }
            }
            Kind::Pair => {
                let name = Pair(node).key().string().unwrap_or_default();
                self.hides_all_contents |= name == "show_diff" && !is_true(Pair(node).value());
                if self.is_content(name) {
                    self.contents.push(Pair(node).value());
                }
            }
            _ => {}
        }
        for child in &node.children {
            self.find_places(child, owner);
        }
    }

    fn bind(&mut self, owner: &str, name: &'e str, value: &'e Expr<'a>) {
        let full_name = if owner.is_empty() { name.to_owned() } else { format!("{owner}::{name}") };
        if (self.places.is_secret_variable)(&full_name) {
            self.found.variables.insert(name.to_owned());
            self.pending.push(value);
        } else {
            self.bindings.push(Binding { name, value });
        }
    }

    /// The parameters of a lambda get their values from the arguments of its call.
    fn bind_lambda(&mut self, call: Call<'e, 'a>, owner: &str) {
        let Some(lambda) = call.lambda() else { return };
        for parameter in Definition(lambda).parameters() {
            for argument in call.arguments() {
                self.bind(owner, parameter.name(), argument);
            }
        }
    }

    fn add_resource(&mut self, resource: Resource<'e, 'a>) {
        let is_default = |body: &Expr<'_>| Body(body).title().is(Kind::Keyword, "default");
        let has_no_diff = |body: &Expr<'_>| Body(body).attributes().iter().any(turns_off_diff);
        let bodies = resource.bodies();
        let has_no_diff_by_default =
            bodies.iter().any(|body| is_default(body) && has_no_diff(body));
        for body in bodies {
            // In `class { 'db': … }`, the title says who gets the attributes.
            let is_class = resource.ty().text == "class";
            let ty = if is_class { Body(body).title().string() } else { resource.ty().string() };
            let attributes = Body(body).attributes();
            if attributes.iter().any(|attribute| attribute.text == "*") {
                self.types_of_hashes.extend(ty);
            }
            self.found.hides_fragments |= ty == Some("concat") && has_no_diff(body);
            self.add_attributes(ty, attributes, has_no_diff_by_default || has_no_diff(body));
        }
    }

    fn add_attributes(&mut self, ty: Option<&str>, nodes: &'e [Expr<'a>], has_no_diff: bool) {
        for node in nodes {
            if !matches!(node.kind, Kind::Attribute | Kind::Append) {
                continue;
            }
            let is_content = self.is_content(&node.text) || node.text == "*";
            if is_content && has_no_diff || (self.places.is_secret_attribute)(ty, &node.text) {
                self.pending.push(Attribute(node).value());
            } else if is_content {
                self.contents.push(Attribute(node).value());
            }
        }
    }

    /// Takes each entry of each hash for an attribute of the types that get a hash.
    fn add_attributes_in_hashes(&mut self, root: &'e Expr<'a>) {
        for ty in std::mem::take(&mut self.types_of_hashes) {
            for (key, value) in root.descendants().flat_map(Expr::pairs) {
                if (self.places.is_secret_attribute)(Some(ty), key.string().unwrap_or_default()) {
                    self.pending.push(value);
                }
            }
        }
    }

    fn is_content(&self, attribute: &str) -> bool {
        attribute == "source" || (self.places.is_content)(attribute)
    }

    /// A manifest that has secrets may leave the wrapping to a function of its module.
    fn add_calls_of_own_functions(&mut self, root: &'e Expr<'a>) {
        for node in root.descendants() {
            if node.kind == Kind::Call && Call(node).resolved().0.contains("::") {
                self.pending.extend(Call(node).arguments());
            }
        }
    }

    /// Records the literals of a secret expression, and follows its variables.
    fn conceal(&mut self, node: &'e Expr<'a>) {
        match node.kind {
            Kind::String | Kind::Word | Kind::Name | Kind::Number => {
                self.add_file_name(node);
                self.add_literal(node);
            }
            Kind::Interpolated => {
                self.add_file_name(node);
                for part in &node.children {
                    if part.kind == Kind::String {
                        self.add_literal(part);
                    } else {
                        self.conceal(part);
                    }
                }
            }
            Kind::Variable => {
                self.found.variables.insert(node.name().to_owned());
                let own_name = node.name().rsplit("::").next().unwrap_or_default();
                let own = self.bindings.extract_if(.., |binding| binding.name == own_name);
                self.pending.extend(own.map(|binding| binding.value));
            }
            Kind::Call => self.conceal_call(Call(node)),
            // A key only selects the secret.
            Kind::Access => self.pending.push(Access(node).target()),
            Kind::Pair => self.pending.push(Pair(node).value()),
            _ => self.pending.extend(&node.children),
        }
    }

    fn conceal_call(&mut self, call: Call<'e, 'a>) {
        let (function, mut arguments) = call.resolved();
        if RENDERERS.contains(&function) {
            for binding in self.bindings.drain(..) {
                self.found.variables.insert(binding.name.to_owned());
                self.pending.push(binding.value);
            }
        }
        if let [name, rest @ ..] = arguments
            && READERS.contains(&function)
            && matches!(name.kind, Kind::String | Kind::Interpolated)
        {
            self.add_file_name(name);
            arguments = rest;
        }
        self.pending.extend(arguments.iter().chain(call.lambda()));
    }

    fn add_literal(&mut self, node: &Expr<'_>) {
        if !node.text.trim().is_empty() {
            self.found.texts.push(node.text.to_string());
            self.found.literals.push(node.range.start..end_with_heredoc(self.code, &node.range));
        }
    }

    fn add_file_name(&mut self, node: &Expr<'_>) {
        let mut name = String::new();
        for part in node.descendants() {
            match part.kind {
                Kind::String => name.push_str(&part.text),
                Kind::Interpolated => {}
                _ => name.extend(["$", part.name()]),
            }
        }
        self.found.file_names.push(name);
    }
}

fn is_sensitive_type(node: &Expr<'_>) -> bool {
    node.kind == Kind::Type && node.name() == "Sensitive"
}

/// Whether a node is a call such as `Sensitive($a)`, `Sensitive.new($a)` or `lookup('a', Sensitive[String])`.
fn wraps_in_sensitive(node: &Expr<'_>) -> bool {
    let names_it = |child: &Expr<'_>| {
        child.type_name().is_some() && child.descendants().any(is_sensitive_type)
    };
    node.kind == Kind::Call && node.children.iter().any(names_it)
}

fn turns_off_diff(node: &Expr<'_>) -> bool {
    node.is(Kind::Attribute, "show_diff") && !is_true(Attribute(node).value())
}

fn is_true(node: &Expr<'_>) -> bool {
    node.is(Kind::Boolean, "true")
}

/// Returns where a literal ends. The range of a heredoc has only its tag, and its body follows on later lines.
fn end_with_heredoc(code: &str, range: &Range<usize>) -> usize {
    let Some(header) = code[range.clone()].strip_prefix("@(") else { return range.end };
    let tag = header.split([':', '/', ')']).next().unwrap_or(header).trim().trim_matches('"');
    let mut end = range.end;
    for (number, line) in code[range.end..].split_inclusive('\n').enumerate() {
        end += line.len();
        if number > 0 && line.trim().trim_start_matches(['|', '-', ' ', '\t']) == tag {
            break;
        }
    }
    end
}
