//! Finds the expressions of a file whose places suggest a secret. These are the places that a diff of Terraform hides.
//!
//! ```hcl
//! resource "a_task" "web" {
//!   password = var.given != "" ? var.given : a_random.it.result   # both branches
//!   env      = [{ name = "API_TOKEN", value = var.token }]        # by the name beside it
//!   labels   = { team = var.team }                                # no suspect
//! }
//! ```

use std::borrow::Cow;

use strata_eval::static_analysis::{list, map, variables};
use strata_site::secrets::{Names, is_secret_of_provider, lines_of_kubernetes_secrets};
use strata_syntax::schema::Expression;
use strata_syntax::{ast, parse_template};
use strata_value::secret_content::url_passwords;

/// Functions whose results have whole arguments. Others, such as `format`, may also join the name of a secret.
const PASSING: [&str; 7] =
    ["base64encode", "coalesce", "concat", "jsonencode", "merge", "try", "yamlencode"];

/// Names with these endings often say where a secret is kept, as `secret_id` does.
const ENDINGS_OF_ADDRESSES: [&str; 7] =
    ["alias", "arn", "id", "prefix", "ref", "secret", "secrets"];

/// An expression whose result may be a secret.
pub(super) struct Suspect<'t> {
    pub expression: Expression<'t>,
    /// Whether its place may as well hold the address of one.
    pub may_be_address: bool,
}

/// An attribute of a block, or an entry of an object.
type Entry<'t> = (Cow<'t, str>, Expression<'t>);

/// The suspects of one file. The parsers limit its nesting, and so the recursion here.
pub(super) struct Suspects<'n, 't> {
    names: &'n Names,
    /// The types and the labels of the blocks, and the names of the entries, around the current place.
    above: Vec<Cow<'t, str>>,
    pub found: Vec<Suspect<'t>>,
}

impl<'n, 't> Suspects<'n, 't> {
    pub(super) const fn new(names: &'n Names) -> Self {
        Self { names, above: Vec::new(), found: Vec::new() }
    }

    pub(super) fn search_body(&mut self, body: ast::Body<'t>) {
        let entry = |it: ast::Attribute<'t>| {
            Some((Cow::Borrowed(it.name()), Expression::Native(it.expression()?)))
        };
        self.search_entries(&body.attributes().filter_map(entry).collect::<Vec<_>>());
        for block in body.blocks() {
            let Some(inner) = block.body() else { continue };
            let depth = self.above.len();
            // A word that is typed in front of a block turns its type into a label.
            self.above.push(block.block_type().into());
            self.above.extend(block.labels().map(ast::Label::value));
            self.search_body(inner);
            self.above.truncate(depth);
        }
    }

    /// Searches the objects anywhere in an expression.
    pub(super) fn search(&mut self, expression: Expression<'t>) {
        if let Ok(pairs) = map(expression) {
            let entries = pairs.iter().map(|it| (it.key.text().unwrap_or_default(), it.value));
            return self.search_entries(&entries.collect::<Vec<_>>());
        }
        for pair in list(expression).unwrap_or_default().windows(2) {
            if string(pair[0]).is_some_and(|it| self.names.is_secret_option(&it)) {
                self.add(pair[1], false);
            }
        }
        if let Expression::Native(ast::Expression::Call(call)) = expression
            && call.name() == "format"
        {
            self.search_format(&call.arguments().map(Expression::Native).collect::<Vec<_>>());
        }
        match expression {
            Expression::Native(native) => self.search_below(native.node()),
            Expression::Json(value) => {
                for element in value.elements() {
                    self.search(Expression::Json(element));
                }
            }
        }
    }

    /// Finds `var.b` in `format("user=%s password=%s", var.a, var.b)`.
    fn search_format(&mut self, arguments: &[Expression<'t>]) {
        let format = arguments.first().and_then(|it| string(*it));
        let format = format.unwrap_or_default().replace("%%", "");
        let mut position = 0;
        for (at, _) in format.match_indices('%') {
            let (before, after) = format.split_at(at);
            position = chosen_position(after).unwrap_or(position + 1);
            let Some(&argument) = arguments.get(position) else { break };
            let as_template = format!("{before}${{argument}}{after}");
            if self.names.awaits_secret(before) || is_in_kubernetes_data(&as_template, "argument") {
                self.add(argument, false);
            }
        }
    }

    fn search_below(&mut self, node: strata_syntax::NodeRef<'t>) {
        for child in node.children() {
            match ast::Expression::cast(child) {
                Some(inner) => self.search(Expression::Native(inner)),
                None => self.search_below(child),
            }
        }
    }

    fn search_entries(&mut self, entries: &[Entry<'t>]) {
        let string_of = |name: &str| string(entries.iter().find(|(own, _)| own == name)?.1);
        for (name, value) in entries {
            let above: Vec<_> = self.above.iter().map(|it| &**it).collect();
            let is_secret = self.names.is_secret(name)
                || self.names.is_named_beside(name, string_of)
                || is_secret_of_provider(&above, name, string_of);
            if is_secret {
                let name = name.to_ascii_lowercase();
                self.add(*value, ENDINGS_OF_ADDRESSES.iter().any(|it| name.ends_with(it)));
            }
            self.above.push(name.clone());
            self.search(*value);
            self.above.pop();
        }
    }

    /// Adds the pieces of an expression that may be in its result unchanged.
    pub(super) fn add(&mut self, expression: Expression<'t>, may_be_address: bool) {
        let pieces = match expression {
            Expression::Native(ast::Expression::Conditional(it)) => [it.if_true(), it.if_false()]
                .into_iter()
                .flatten()
                .map(Expression::Native)
                .collect(),
            Expression::Native(ast::Expression::Parenthesised(it)) => {
                it.expression().into_iter().map(Expression::Native).collect()
            }
            Expression::Native(ast::Expression::Template(it)) if it.wrapped().is_some() => {
                it.wrapped().into_iter().map(Expression::Native).collect()
            }
            Expression::Native(ast::Expression::Call(it)) if PASSING.contains(&&*it.name()) => {
                it.arguments().map(Expression::Native).collect()
            }
            _ => match (list(expression), map(expression)) {
                (Ok(elements), _) => elements,
                (_, Ok(pairs)) => pairs.iter().map(|it| it.value).collect(),
                _ => return self.found.push(Suspect { expression, may_be_address }),
            },
        };
        for piece in pieces {
            self.add(piece, may_be_address);
        }
    }
}

/// Returns 2 for a text that starts with a verb of `format` such as `%[2]s`.
fn chosen_position(verb: &str) -> Option<usize> {
    let options = verb.split(char::is_alphabetic).next()?;
    options.split(['[', ']']).nth(1)?.parse().ok()
}

/// Whether code or a template wraps a name, assigns it to a secret name in a string, or makes it the password of a URL
/// or the data of a secret of Kubernetes.
pub(super) fn conceals_in_text(text: &str, name: &str, names: &Names) -> bool {
    let is_password = |it: &str| it == "%s" || interpolations_of(it, name).next().is_some();
    text.contains(&format!("sensitive({name})"))
        || is_in_kubernetes_data(text, name)
        // In a quoted string, line breaks are escaped.
        || is_in_kubernetes_data(&text.replace("\\n", "\n"), name)
        || interpolations_of(text, name).any(|at| names.awaits_secret(&text[..at]))
        || url_passwords(text).any(is_password)
        // The start of the URL may be elsewhere.
        || url_passwords(&text.replace("}?", "}https://x/?")).any(is_password)
}

/// Whether a template of YAML puts a name into the data of a secret of Kubernetes.
fn is_in_kubernetes_data(yaml: &str, name: &str) -> bool {
    // A directive such as `%{ for … in name }` reads it too.
    let data = lines_of_kubernetes_secrets(yaml).join("\n").replace("%{", "${");
    interpolations_of(&data, name).next().is_some()
}

/// Whether an expression in a template has only that name at a suspect place, as `${jsonencode({ password = pin })}` does.
pub(super) fn is_suspect_in_template(template: &str, name: &str, names: &Names) -> bool {
    let tree = parse_template(template);
    let mut suspects = Suspects::new(names);
    suspects.search_below(tree.root());
    suspects.found.iter().any(|suspect| match &variables(suspect.expression)[..] {
        [only] => template.get(only.range.clone()).is_some_and(|code| reads(code, name)),
        _ => false,
    })
}

/// Locates each `${…}` that reads a name.
fn interpolations_of(text: &str, name: &str) -> impl Iterator<Item = usize> {
    text.match_indices("${").map(|(at, _)| at).filter(move |at| {
        let inside = text[at + 2..].split(['}', '$']).next().unwrap_or_default();
        reads(inside, name)
    })
}

/// Whether code has a name such as `db.pin`, a member of it, or the whole `db`.
fn reads(code: &str, name: &str) -> bool {
    let is_in_reference = |c: char| c.is_alphanumeric() || matches!(c, '_' | '-' | '.');
    let mut references = code.split(|c| !is_in_reference(c));
    references.any(|it| it.split('.').zip(name.split('.')).all(|(read, named)| read == named))
}

/// Returns a string that is written without interpolation.
fn string(expression: Expression<'_>) -> Option<Cow<'_, str>> {
    match expression {
        Expression::Native(ast::Expression::Template(template)) => template.literal(),
        Expression::Native(_) => None,
        Expression::Json(value) => value.as_str(),
    }
}
