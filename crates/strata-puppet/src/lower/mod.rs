//! Turns the syntax tree into the [form that runs](crate::ast).

pub(crate) mod constants;
mod definitions;
mod refusals;

pub(crate) use refusals::repeated_key;

use std::sync::OnceLock;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_value::{Key, Origin, Value};

use crate::ast::{
    Arm, Arrow, Call, Callable, Choice, Collector, Declaration, Expr, Form, Manifest, Operator,
    Setting, Variable, WrittenType,
};
use crate::functions::Effect;
use crate::tree::{Expr as Node, Kind, nodes};
use crate::{Language, parser, validate, value};
use constants::string;

/// Reads a `.pp` file of the main manifest, or of a module.
pub(crate) fn manifest(
    file: &SourceFile,
    module: Option<Key>,
) -> Result<Manifest, Box<Diagnostic>> {
    Ok(manifest_of_tree(file, &parse(file, Language::Manifest)?, module))
}

pub(crate) fn manifest_of_tree(
    file: &SourceFile,
    root: &Node<'_>,
    module: Option<Key>,
) -> Manifest {
    let mut lowering = Lowering { file, module, manifest: Manifest::default() };
    let statements = lowering.statements(&root.children);
    Manifest { statements, ..lowering.manifest }
}

/// Reads an EPP template.
pub(crate) fn template(file: &SourceFile) -> Result<Callable, Box<Diagnostic>> {
    Ok(template_of_tree(file, &parse(file, Language::Epp)?))
}

pub(crate) fn template_of_tree(file: &SourceFile, root: &Node<'_>) -> Callable {
    Lowering { file, module: None, manifest: Manifest::default() }.callable(root)
}

fn parse(file: &SourceFile, language: Language) -> Result<Node<'_>, Box<Diagnostic>> {
    let root = parser::parse(file.text(), language).map_err(|error| error.locate(file))?;
    match validate::refusals(file, &root, language).first() {
        Some(refusal) => Err(refusals::error(refusal).into()),
        None => Ok(root),
    }
}

struct Lowering<'f> {
    file: &'f SourceFile,
    module: Option<Key>,
    /// The definitions so far.
    manifest: Manifest,
}

impl Lowering<'_> {
    fn span(&self, node: &Node<'_>) -> Span {
        self.file.span(node.range.clone())
    }

    fn source(&self, node: &Node<'_>) -> &str {
        &self.file.text()[node.range.clone()]
    }

    /// Definitions leave the statements, because they hold before any code runs.
    fn statements(&mut self, nodes: &[Node<'_>]) -> Vec<Expr> {
        let mut statements = Vec::with_capacity(nodes.len());
        for node in nodes {
            if !self.add_definition(node) {
                statements.push(self.expr(node));
            }
        }
        statements.iter_mut().rev().skip(1).for_each(discard);
        statements
    }

    fn all(&mut self, nodes: &[Node<'_>]) -> Vec<Expr> {
        nodes.iter().map(|node| self.expr(node)).collect()
    }

    fn operand(&mut self, node: &Node<'_>) -> Expr {
        self.expr(nodes::Unary(node).operand())
    }

    fn optional(&mut self, node: &Node<'_>) -> Option<Expr> {
        if node.kind == Kind::Absent { None } else { Some(self.expr(node)) }
    }

    fn expr(&mut self, node: &Node<'_>) -> Expr {
        let span = self.span(node);
        let literal = |value: Value| Form::Literal(value.at(Origin::at(span.start)));
        let text = &*node.text;
        let kind = match node.kind {
            Kind::Name | Kind::Word | Kind::String => literal(string(text)),
            Kind::Number => literal(number(text).unwrap_or(Value::NULL)),
            Kind::Boolean => literal(Value::bool(text == "true")),
            Kind::Regex => literal(value::capsule("regexp", text.replace("\\/", "/"))),
            Kind::Keyword if text == "default" => literal(value::default()),
            Kind::Variable => match text.parse() {
                Ok(group) => Form::MatchGroup(group),
                Err(_) => Form::Variable(Variable::named(text)),
            },
            Kind::Interpolated => {
                let parts = node.children.iter().filter(|part| !part.is(Kind::String, ""));
                Form::Interpolated(parts.map(|part| self.expr(part)).collect())
            }
            Kind::List => constants::array(self.all(&node.children), span),
            Kind::Hash => {
                let pairs = node.pairs().map(|(key, it)| (self.expr(key), self.expr(it)));
                let hash = constants::hash(pairs.collect(), span);
                if matches!(&hash, Form::Hash(pairs) if constants::repeats_key(pairs)) {
                    self.manifest.repeated_key.get_or_insert(span);
                }
                hash
            }
            Kind::Parentheses => return self.operand(node),
            Kind::Type => written_type(node.name()),
            Kind::Access => self.access(node),
            Kind::Unary if text == "!" => Form::Not(self.operand(node).into()),
            Kind::Unary if text == "-" => Form::Negate(self.operand(node).into()),
            Kind::Unary => Form::Splat(self.operand(node).into()),
            Kind::Binary if text == "and" => Form::And(self.all(&node.children)),
            Kind::Binary if text == "or" => Form::Or(self.all(&node.children)),
            Kind::Binary => Form::Binary(operator(text), self.all(&node.children)),
            Kind::Assignment => {
                let node = nodes::Assignment(node);
                Form::Assign(Box::new([self.expr(node.target()), self.expr(node.value())]))
            }
            Kind::Call => self.call(node),
            Kind::Block => Form::Block(self.statements(&node.children)),
            Kind::If => self.conditional(node),
            Kind::Case => Form::Case(self.choice(node).into()),
            Kind::Selector => Form::Selector(self.choice(node).into()),
            Kind::TemplateText => {
                Form::Render(Box::new(Expr { span, kind: literal(Value::string(text)) }))
            }
            Kind::Render => Form::Render(self.operand(node).into()),
            Kind::Resource => self.declaration(node),
            Kind::Defaults | Kind::Override => {
                let form =
                    if node.kind == Kind::Defaults { Form::Defaults } else { Form::Override };
                let node = nodes::Override(node);
                form(self.expr(node.target()).into(), self.settings(node.attributes()))
            }
            Kind::Collector => Form::Collector(Box::new(Collector {
                ty: nodes::Collector(node).ty().name().into(),
                is_exported: text == "<<|",
                query: self.optional(nodes::Collector(node).query()),
                settings: self.settings(nodes::Collector(node).attributes()),
            })),
            Kind::Relationship => {
                let arrow = |sign: &[u8]| Arrow {
                    notifies: sign.contains(&b'~'),
                    points_left: sign[0] == b'<',
                };
                Form::Arrows(
                    text.as_bytes().chunks(2).map(arrow).collect(),
                    self.all(&node.children),
                )
            }
            // Validation has refused the other kinds in this place, except for `undef`.
            _ => literal(Value::NULL),
        };
        Expr { span, kind }
    }

    fn access(&mut self, node: &Node<'_>) -> Form {
        let (target, keys) = (nodes::Access(node).target(), nodes::Access(node).keys());
        if target.kind == Kind::Type && is_data_type(target.name()) && keys.iter().all(is_constant)
        {
            return written_type(self.source(node));
        }
        let mut target = self.expr(target);
        if let [key] = keys
            && let Some(key) = key.string()
            && let Some(variable) = path_start(&mut target, 0)
        {
            variable.follow(key);
        }
        Form::Access(Box::new(target), self.all(keys))
    }

    fn call(&mut self, node: &Node<'_>) -> Form {
        let (name, written) = nodes::Call(node).resolved();
        let mut arguments = self.all(written);
        // `$facts.dig('os', …)` and `$facts.get('os.family')` read only that fact.
        if let Some(effect @ (Effect::Digs | Effect::DigsDotted)) = Effect::of(name)
            && let Some(key) = written.get(1).and_then(|it| it.string())
            && let Some(variable) = path_start(&mut arguments[0], 0)
        {
            let first = if effect == Effect::DigsDotted {
                key.split('.').next().unwrap_or(key)
            } else {
                key
            };
            if first.starts_with(|it: char| it.is_ascii_alphabetic())
                && first.bytes().all(crate::lexer::is_word)
            {
                variable.follow(first);
            }
        }
        Form::Call(Box::new(Call {
            name: Key::new(name),
            arguments,
            block: nodes::Call(node).lambda().map(|lambda| self.callable(lambda).into()),
        }))
    }

    fn conditional(&mut self, node: &Node<'_>) -> Form {
        let mut parts = self.all(&node.children);
        if self.source(node).starts_with("unless") && !parts.is_empty() {
            let test = parts.remove(0);
            parts.insert(0, Expr { span: test.span, kind: Form::Not(Box::new(test)) });
        }
        Form::If(parts)
    }

    fn choice(&mut self, node: &Node<'_>) -> Choice {
        let mut arms = Vec::new();
        for arm in nodes::Choice(node).branches().iter().map(nodes::Arm) {
            arms.push(Arm { options: self.all(arm.options()), result: self.expr(arm.result()) });
        }
        Choice { subject: self.expr(nodes::Choice(node).subject()), arms }
    }

    fn declaration(&mut self, node: &Node<'_>) -> Form {
        let mut bodies = Vec::new();
        let resource = nodes::Resource(node);
        for body in resource.bodies().iter().map(nodes::Body) {
            bodies.push((self.expr(body.title()), self.settings(body.attributes())));
        }
        let type_name = resource.ty().string().filter(|name| !name.eq_ignore_ascii_case("class"));
        Form::Resource(Box::new(Declaration {
            type_name: type_name.map(Key::new),
            ty: self.expr(resource.ty()),
            is_virtual: !node.text.is_empty(),
            is_exported: node.text == "@@",
            is_discarded: false,
            bodies,
        }))
    }

    fn settings(&mut self, nodes: &[Node<'_>]) -> Vec<Setting> {
        let setting = |node: &Node<'_>| Setting {
            name: if node.text == "*" { None } else { Some(Key::new(&node.text)) },
            is_append: node.kind == Kind::Append,
            value: self.expr(nodes::Attribute(node).value()),
            span: self.span(node),
        };
        nodes.iter().map(setting).collect()
    }
}

/// Notes that no code reads the value of a statement.
fn discard(statement: &mut Expr) {
    match &mut statement.kind {
        Form::Resource(declaration) => declaration.is_discarded = true,
        Form::Block(statements) => statements.last_mut().into_iter().for_each(discard),
        Form::If(parts) => parts.chunks_mut(2).filter_map(<[_]>::last_mut).for_each(discard),
        Form::Case(choice) => choice.arms.iter_mut().for_each(|arm| discard(&mut arm.result)),
        _ => {}
    }
}

/// Returns the variable in `$a['b']['c']`, if its path has all the keys so far.
fn path_start(expr: &mut Expr, keys: usize) -> Option<&mut Variable> {
    match &mut expr.kind {
        Form::Variable(variable) if variable.path.len() == keys => Some(variable),
        Form::Access(target, _) => path_start(target, keys + 1),
        _ => None,
    }
}

fn written_type(text: &str) -> Form {
    Form::Type(Box::new(WrittenType {
        text: text.into(),
        resolved: OnceLock::new(),
        reference: OnceLock::new(),
    }))
}

/// Whether a name with parameters is a type rather than a reference.
pub(crate) fn is_data_type(name: &str) -> bool {
    #[rustfmt::skip]
    const NAMES: [&str; 29] = [
        "Array", "Boolean", "Callable", "Collection", "Enum", "Error", "Float", "Hash", "Init", "Integer",
        "Iterable", "Iterator", "NotUndef", "Object", "Optional", "Pattern", "Regexp", "Runtime", "SemVer",
        "Sensitive", "String", "Struct", "Timespan", "Timestamp", "Tuple", "Type", "TypeSet", "URI", "Variant",
    ];
    NAMES.iter().any(|known| known.eq_ignore_ascii_case(name))
}

fn is_constant(node: &Node<'_>) -> bool {
    use Kind::{
        Access, Boolean, Hash, Keyword, List, Name, Number, Pair, Regex, String, Type, Unary, Word,
    };
    let is_literal =
        matches!(node.kind, Boolean | Keyword | Name | Number | Regex | String | Type | Word);
    let is_container = matches!(node.kind, Access | Hash | List | Pair) || node.is(Unary, "-");
    is_literal || is_container && node.children.iter().all(is_constant)
}

/// Reads a number without a sign: decimal, octal, hexadecimal or floating-point.
pub(crate) fn number(text: &str) -> Option<Value> {
    let radix = |digits: &str, radix| {
        let is_plain = digits.bytes().all(|byte| byte.is_ascii_hexdigit());
        i64::from_str_radix(digits, radix).ok().filter(|_| is_plain).map(Value::int)
    };
    match text.as_bytes() {
        [b'0', b'x' | b'X', ..] => radix(&text[2..], 16),
        [b'0'..=b'9', .., b'0'..=b'9'] if text.contains(['.', 'e', 'E']) => {
            text.parse().ok().map(Value::float)
        }
        [b'0', ..] => radix(text, 8),
        _ => radix(text, 10),
    }
}

fn operator(text: &str) -> Operator {
    match text {
        "+" => Operator::Add,
        "-" => Operator::Subtract,
        "*" => Operator::Multiply,
        "/" => Operator::Divide,
        "%" => Operator::Modulo,
        "<<" => Operator::ShiftLeft,
        ">>" => Operator::ShiftRight,
        "==" => Operator::Equal,
        "!=" => Operator::NotEqual,
        "<" => Operator::Less,
        "<=" => Operator::LessOrEqual,
        ">" => Operator::Greater,
        ">=" => Operator::GreaterOrEqual,
        "=~" => Operator::Match,
        "!~" => Operator::NoMatch,
        _ => Operator::In,
    }
}
