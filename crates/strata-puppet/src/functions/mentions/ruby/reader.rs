//! Reads the calls in Ruby that reach Puppet or the disk.

use strata_ruby::syntax::{Block, Call, Code, Kind, Node};
use strata_value::{Key, Value};

use super::file::RubyFile;
use super::{Mentions, variable, words};
use crate::ast::{Place, Variable};
use crate::functions::Effect;
use crate::functions::mentions::calls::Argument;
use crate::lexer::is_word;
use crate::pattern::HOLE;
use crate::ruby::calls::with_holes;
use crate::ruby::nodes::{call_of, called_function, is_own, literal, name_of, source, word};

/// The methods without a receiver that do nothing to Puppet.
const HARMLESS: &str = "Array Complex Float Hash Integer Rational String URI __dir__ __method__ \
    file format loop p pp print printf puts sleep sprintf warn";

/// The instance variables of a scope, which a function for Puppet 3 can read.
const OF_SCOPE: [&str; 6] =
    ["compiler", "class_scopes", "ephemeral", "parent", "resource", "symtable"];

pub(super) struct Reader<'r, 'p> {
    file: &'r RubyFile<'p>,
    mentions: Mentions,
    /// The expressions that may name a file on the server.
    paths: Vec<&'p Node>,
    /// Those that name a variable which the code sets.
    assigned: Vec<&'p Node>,
    /// The variables outside of classes whose existence the code tests.
    tested: Vec<Key>,
    /// The calls such as `include`, with their arguments. They are added last, as only their classes read anything.
    includes: Vec<(String, Vec<Argument<'p>>)>,
}

impl<'r, 'p> Reader<'r, 'p> {
    pub(super) fn read(file: &'r RubyFile<'p>, node: &'p Node) -> Mentions {
        let mut reader = Self {
            file,
            mentions: Mentions::default(),
            paths: Vec::new(),
            assigned: Vec::new(),
            tested: Vec::new(),
            includes: Vec::new(),
        };
        if file.hides_scope {
            reader.lose_scope();
        }
        reader.visit(node);

        let Self { mut mentions, paths, assigned, tested, includes, .. } = reader;
        if !paths.is_empty() {
            // It reads some file even if no string names one.
            mentions.disk_reads.push(Value::NULL);
            for string in file.flows().strings_behind(paths) {
                let text = literal(string).unwrap_or_else(|| source(file.program, string));
                mentions.disk_reads.push(Value::string(text));
            }
        }
        if !assigned.is_empty() {
            mentions.may_set = true;
            let symbols = assigned.iter().copied().filter(|it| matches!(it.kind, Kind::Symbol(_)));
            let strings = file.flows().strings_behind(assigned.iter().copied().rev().collect());
            let names = symbols.chain(strings).filter_map(literal);
            mentions.sets.extend(names.flat_map(words).map(Key::new));
        }
        if !mentions.may_read_other_than_variables() {
            let read = mentions.variables.iter().map(|variable| variable.name);
            mentions.only_reads = Some(read.chain(tested.iter().copied()).collect());
        }
        for (function, arguments) in &includes {
            mentions.add_call(function, arguments);
        }
        mentions.reads_everything |= !tested.is_empty();
        // A function may see the top scope or that of its caller, so a short name is ambiguous.
        mentions.reads_everything |= !file.is_template && mentions.has_short_name();
        mentions
    }

    /// Notes that the scope goes where the reader does not follow.
    const fn lose_scope(&mut self) {
        self.mentions.add_unknown_reads();
        self.mentions.calls_unknown_method = true;
    }

    fn visit(&mut self, node: &'p Node) {
        let mut children = node.children();
        match &node.kind {
            _ if self.file.is_scope(node) && !self.file.dispatches => self.lose_scope(),
            Kind::This if self.file.is_template => self.lose_scope(),
            Kind::InstanceVariable { name, .. }
                if self.file.is_legacy && OF_SCOPE.contains(&word(*name)) =>
            {
                self.lose_scope();
            }
            Kind::Alias { old, .. } if is_way_to_puppet(word(*old)) => self.lose_scope(),
            // `Puppet.lookup(:global_scope)`
            Kind::Symbol(name) if word(*name) == "global_scope" => self.lose_scope(),
            Kind::Sequence(_) => {
                // The value of the last statement goes on.
                let last = children.pop();
                children.retain(|it| !self.file.renames_scope(it));
                children.extend(last);
            }
            Kind::Assign { target, .. } | Kind::Update { target, .. } => self.target(target),
            Kind::Call(call) => children = self.call(node, call),
            _ => {}
        }
        children.extend(node.code().map_or_default(Code::children));
        for child in children {
            self.visit(child);
        }
    }

    fn target(&mut self, target: &'p Node) {
        if let Kind::Targets(targets) = &target.kind {
            for inner in targets {
                self.target(inner);
            }
        } else if let Some(call) = call_of(target, "[]")
            && let Some(receiver) = &call.receiver
            && (self.file.is_scope(receiver) || name_of(receiver) == "topscope")
        {
            self.assigned.extend(call.arguments.values.first());
        }
    }

    /// Returns the parts of the call that are left to read.
    fn call(&mut self, node: &'p Node, call: &'p Call) -> Vec<&'p Node> {
        let method = word(call.name);
        let mut arguments = &call.arguments.values[..];
        if reads_disk(call) {
            self.paths.push(node);
        } else {
            self.method(call, method, arguments);
        }

        let mut rest = Vec::new();
        let mut receiver = call.receiver.as_ref();
        // `compiler.environment` leads to no input.
        if method == "environment"
            && let Some(compiler) = receiver.and_then(|it| call_of(it, "compiler"))
        {
            receiver = compiler.receiver.as_ref();
        }
        while let Some(inner) = receiver
            && (self.file.is_scope(inner) || matches!(inner.kind, Kind::This))
        {
            receiver = inner.children().first().copied();
        }
        rest.extend(receiver);
        // The scope that this call takes first goes only to the named function.
        if let ("call_function_with_scope", [scope, others @ ..]) = (method, arguments)
            && self.file.is_scope(scope)
        {
            arguments = others;
        }
        rest.extend(arguments);
        if let Some(Block::Passed(block)) = &call.arguments.block {
            rest.push(block);
        }
        rest
    }

    /// `method` and `arguments` are those of the call, or those that it sends.
    fn method(&mut self, call: &'p Call, method: &str, arguments: &'p [Node]) {
        let is_own = is_own(call);
        match (method, arguments) {
            ("lookupvar", _) => self.variable(arguments, &call.path),
            ("setvar", _) => self.assigned.extend(arguments.first()),
            ("call_function", _) => self.call_by_name(arguments, self.file.is_legacy || !is_own),
            ("call_function_with_scope", _) => {
                self.call_by_name(arguments.get(1..).unwrap_or_default(), false);
            }
            ("send" | "__send__" | "public_send", _) if self.is_on_data(call) => {}
            ("send" | "__send__" | "public_send" | "method", [name, rest @ ..]) => {
                self.send(call, name, rest);
            }
            ("eval" | "instance_eval" | "class_eval" | "module_eval" | "instance_exec", _) => {
                self.eval(arguments.first());
            }
            ("binding", _) => self.lose_scope(),
            ("alias_method", [_, old]) if literal(old).is_none_or(is_way_to_puppet) => {
                self.lose_scope();
            }
            ("has_variable?", _) => self.test_of_variable(arguments),
            ("evaluate_classes", _) => self.mentions.add_computed_call(),
            ("add_resource", _) => self.mentions.may_change_catalog = true,
            ("raise" | "fail" | "abort", _) => self.mentions.may_raise = true,
            ("classes" | "tags" | "all_tags", _) if is_own && self.file.is_template => {
                self.mentions.reads_tags = true;
            }
            _ if method.starts_with("instance_variable") => self.mentions.reads_everything = true,
            _ => self.other_method(call, method, arguments),
        }
    }

    fn other_method(&mut self, call: &'p Call, method: &str, arguments: &'p [Node]) {
        if let Some(function) = called_function(method) {
            return self.function(function, arguments, true);
        }
        let is_on_scope = self.file.is_on_scope(call);
        if is_on_scope && self.method_of_scope(method, arguments, &call.path) {
            return;
        }
        if is_own(call) {
            self.mentions.calls_unknown_method |= HARMLESS.split(' ').all(|it| it != method);
        } else if is_on_scope {
            self.lose_scope();
        }
    }

    /// Returns whether it knows this method of `Puppet::Parser::Scope`.
    fn method_of_scope(&mut self, method: &str, arguments: &'p [Node], path: &[Key]) -> bool {
        match method {
            "[]" => self.variable(arguments, path),
            "[]=" => self.assigned.extend(arguments.first()),
            "exist?" | "include?" | "bound?" => self.test_of_variable(arguments),
            "to_hash" => self.mentions.reads_everything = true,
            "catalog" | "findresource" | "resource" | "tags" => self.mentions.reads_catalog = true,
            "facts" => self.mentions.add_variable(variable("::facts", path)),
            "compiler"
            | "class_scope"
            | "enclosing_scope"
            | "inherited_scope"
            | "parent"
            | "qualified_scope"
            | "lookup_qualified_variable"
            | "lookupdefaults"
            | "with_global_scope" => self.lose_scope(),
            // These read no input.
            "environment" | "source" | "respond_to?" | "debug" | "info" | "notice" | "warning" => {}
            _ => return false,
        }
        true
    }

    /// Whether the receiver is the value of a Puppet variable, such as `@port`.
    fn is_on_data(&self, call: &Call) -> bool {
        call.receiver.as_ref().is_some_and(|it| {
            matches!(it.kind, Kind::InstanceVariable { .. })
                && self.file.is_template
                && !name_of(it).contains("scope")
        })
    }

    fn variable(&mut self, arguments: &[Node], path: &[Key]) {
        match arguments.first().map(argument) {
            Some(Argument::Literal(name)) => self.mentions.add_variable(variable(name, path)),
            Some(Argument::Computed(start)) => self.mentions.add_computed_variable(start),
            _ => self.mentions.add_computed_variable(""),
        }
    }

    fn test_of_variable(&mut self, arguments: &[Node]) {
        match arguments.first().and_then(literal) {
            Some(name) => match Variable::named(name) {
                Variable { place: Place::Class(class), .. } => self.mentions.scopes.push(class),
                variable => self.tested.push(variable.name),
            },
            None => self.mentions.add_computed_variable(""),
        }
    }

    /// Reads the arguments of `call_function`.
    fn call_by_name(&mut self, arguments: &'p [Node], is_packed: bool) {
        let Some(functions) = arguments.first().and_then(|it| self.file.flows().choices(it)) else {
            return self.mentions.add_computed_call();
        };
        for function in functions {
            self.function(function, &arguments[1..], is_packed);
        }
    }

    /// With `is_packed`, the arguments come as one array. A scope takes them so.
    fn function(&mut self, name: &str, arguments: &'p [Node], is_packed: bool) {
        self.mentions.may_raise |= name == "fail" || crate::functions::is_check(name);
        let arguments = match arguments.first().map(argument) {
            Some(Argument::List(packed)) if is_packed => packed,
            Some(_) => arguments.iter().map(argument).collect(),
            // The object from `method(:name)` gets its arguments elsewhere.
            None => vec![Argument::Computed("")],
        };
        if matches!(Effect::of(name), Some(Effect::Includes)) {
            self.includes.push((name.to_owned(), arguments));
        } else {
            self.mentions.add_call(name, &arguments);
        }
    }

    /// Reads `send(name, …)`, and `method(name)`, which other code calls with any arguments.
    fn send(&mut self, call: &'p Call, name: &Node, arguments: &'p [Node]) {
        match literal(name) {
            None | Some("send" | "__send__" | "public_send" | "method") => {
                self.mentions.add_computed_call();
            }
            Some(method) if method.ends_with("scope") => self.lose_scope(),
            Some(method) => {
                // The object of a method leads back to its receiver.
                if word(call.name) == "method" && self.file.is_on_scope(call) {
                    self.lose_scope();
                }
                self.method(call, method, arguments);
            }
        }
    }

    fn eval(&mut self, code: Option<&Node>) {
        let Some(code) = code else { return self.mentions.add_computed_call() };
        let has_start = matches!(argument(code), Argument::Literal(start) | Argument::Computed(start) if !start.is_empty());
        let calls_function =
            code.descendants().filter_map(literal).any(|it| it.contains("function"));
        let text = with_holes(code).replace(HOLE, "");
        if text.strip_prefix('@').is_some_and(|name| has_start && name.bytes().all(is_word)) {
            // `eval("@#{name}")` is a common spelling of `instance_variable_get`.
            self.mentions.reads_everything = true;
        } else if has_start && !calls_function {
            self.lose_scope();
        } else {
            self.mentions.add_computed_call();
        }
    }
}

fn is_way_to_puppet(method: &str) -> bool {
    method.ends_with("scope") || method.contains("function") || method == "lookupvar"
}

/// Whether a call may read a file, or runs a program that may.
fn reads_disk(call: &Call) -> bool {
    match (call.receiver.as_ref(), word(call.name)) {
        (_, "load_file" | "safe_load_file" | "unsafe_load_file")
        | (None, "`" | "open" | "system" | "Pathname") => true,
        (Some(class @ Node { kind: Kind::Constant { .. }, .. }), method) => match name_of(class) {
            "File" => !matches!(method, "basename" | "dirname" | "extname"),
            "Dir" | "Execution" | "FileSystem" | "FileTest" | "IO" | "Open3" | "Pathname" => true,
            "ERB" => method == "new",
            _ => false,
        },
        _ => false,
    }
}

fn argument(node: &Node) -> Argument<'_> {
    let first = match &node.kind {
        Kind::Array(elements) => return Argument::List(elements.iter().map(argument).collect()),
        Kind::Interpolation(parts) => parts.first(),
        Kind::Call(call) if word(call.name) == "+" => call.receiver.as_ref(),
        _ => return literal(node).map_or(Argument::Computed(""), Argument::Literal),
    };
    match first.map(argument) {
        Some(Argument::Literal(start) | Argument::Computed(start)) => Argument::Computed(start),
        _ => Argument::Computed(""),
    }
}
