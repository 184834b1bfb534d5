//! What Ruby mentions through Puppet's scope.
//!
//! Ruby reaches Puppet through a few names, such as `scope`, `call_function` and `eval`. Each use of
//! one has a form that this file knows, or else it reads everything:
//!
//! ```ruby
//! scope['web::port']                          # one variable
//! scope.call_function('lookup', ['web::tls']) # the effect of `lookup`: one key
//! Helper.render(scope)                        # any variable, key, file or resource
//! scope.send("function_#{name}", [])          # that, and it may run any code
//! ```

use super::Mentions;
use super::calls::Argument;
use crate::Language;
use crate::ast::Variable;
use crate::lexer::is_word;
use crate::pattern::HOLE;
use crate::ruby::{argument_tokens, code_of, tokenize};
use crate::tree::{Expr, Kind};

/// Most templates have none of these, and need no tokens.
const CLUES: [&str; 10] = [
    "scope",
    "self",
    "function",
    "lookupvar",
    "eval",
    "_exec",
    "send",
    "method",
    "binding",
    "_variable",
];

impl Mentions {
    pub(in crate::functions) fn add_ruby(&mut self, text: &str, language: Language) {
        if !CLUES.iter().any(|clue| text.contains(clue)) {
            return;
        }
        let code = code_of(text, language);
        let Ok(tokens) = tokenize(&code) else {
            // The code is nested too deeply to read.
            return self.add_computed_call();
        };
        let mut reader = RubyReader {
            mentions: self,
            code: &code,
            is_template: language == Language::Erb,
            self_is_scope: has_name(&tokens, "newfunction"),
            has_local_scope: binds(&tokens, "scope"),
            has_local_binding: binds(&tokens, "binding"),
            dispatches: has_name(&tokens, "dispatcher"),
        };
        reader.read(&tokens);

        // The function gets the scope as a parameter, under a name that the reader does not follow.
        let names_scope = has_name(&tokens, "scope") || has_name(&tokens, "_scope");
        if has_name(&tokens, "scope_param") && !names_scope {
            self.add_unknown_reads();
        }
    }
}

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
struct RubyReader<'r> {
    mentions: &'r mut Mentions,
    code: &'r str,
    is_template: bool,
    /// A function for Puppet 3 is a method of the scope.
    self_is_scope: bool,
    /// Whether the name is also that of a local variable, as in `@scopes.each do |scope|`.
    has_local_scope: bool,
    has_local_binding: bool,
    /// Whether the function passes the scope to its own methods, as the wrappers of stdlib do.
    dispatches: bool,
}

/// What stands before the name of a method.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Receiver {
    /// Nothing, or `self`.
    Own,
    /// The value of a Puppet variable, such as `@port`.
    Data,
    Other,
}

impl RubyReader<'_> {
    fn read(&mut self, tokens: &[Expr<'_>]) {
        for (at, token) in tokens.iter().enumerate() {
            let before = &tokens[..at];
            let after = &tokens[at + 1..];
            match (token.kind, &*token.text) {
                _ if is_in_signature(before, token) => continue,
                (Kind::Name, name) if !is_label(token, after) => {
                    self.name(name, receiver(before), after);
                }
                (Kind::Variable, "@__scope__") => self.scope(after),
                // `Puppet.lookup(:global_scope)`
                (Kind::String, "global_scope") => self.mentions.add_unknown_reads(),
                _ => {}
            }
            // The scope that this call takes first goes only to the named function.
            let passes_scope =
                before.last().is_some_and(|it| it.is(Kind::Name, "call_function_with_scope"));
            self.read(token.children.get(usize::from(passes_scope)..).unwrap_or_default());
        }
    }

    fn name(&mut self, name: &str, receiver: Receiver, after: &[Expr<'_>]) {
        let is_own = receiver == Receiver::Own;
        match name {
            "scope" | "_scope" if is_own => self.scope(after),
            "closure_scope" | "find_global_scope" => self.scope(after),
            // `self.name` is read like `name`.
            "self" if method_after(after).is_some() => {}
            "self" if self.self_is_scope || self.is_template => self.scope(after),
            "lookupvar" => {
                self.variable(argument_tokens(after), after.get(1..).unwrap_or_default());
            }
            "call_function" => {
                self.call_by_name(argument_tokens(after), self.self_is_scope || !is_own);
            }
            "call_function_with_scope" => {
                self.call_by_name(split_first(argument_tokens(after)).1, false);
            }
            "send" | "__send__" | "public_send" if receiver != Receiver::Data => {
                self.send(argument_tokens(after));
            }
            "method" if after.first().is_some_and(|it| it.kind == Kind::Parentheses) => {
                self.method_object(argument_tokens(after));
            }
            "eval" | "instance_eval" | "class_eval" | "module_eval" | "instance_exec" => {
                self.eval(argument_tokens(after));
            }
            "binding" if !self.has_local_binding => self.mentions.add_unknown_reads(),
            "has_variable?" => self.test_of_variable(after),
            "evaluate_classes" => self.mentions.add_computed_call(),
            "add_resource" => self.mentions.may_change_catalog = true,
            _ if name.starts_with("instance_variable") => self.mentions.reads_everything = true,
            _ => {
                if let Some(function) = called_function(name) {
                    self.call(function, argument_tokens(after), true);
                } else if self.self_is_scope && is_own {
                    // A name that the scope does not have is a local variable or Ruby's own method.
                    self.method_of_scope(name, after);
                }
            }
        }
    }

    /// Takes the tokens after an expression whose value is a scope.
    fn scope(&mut self, mut after: &[Expr<'_>]) {
        if after.first().is_some_and(|it| it.kind == Kind::Parentheses && it.children.is_empty()) {
            after = &after[1..];
        }
        if let Some(index) = after.first().filter(|it| it.kind == Kind::List) {
            return self.variable(&index.children, &after[1..]);
        }
        let is_understood = match method_after(after) {
            Some((method, rest)) => self.method_of_scope(method, rest),
            None => self.dispatches,
        };
        if is_understood {
            return;
        }
        if self.has_local_scope && self.is_template {
            // This is most likely the local variable. In case it is not, the variables count.
            self.mentions.reads_all_classes = true;
        } else {
            self.mentions.add_unknown_reads();
        }
    }

    /// Returns whether it knows this method of `Puppet::Parser::Scope`.
    fn method_of_scope(&mut self, method: &str, after: &[Expr<'_>]) -> bool {
        match method {
            "exist?" | "include?" | "bound?" => self.test_of_variable(after),
            "to_hash" => self.mentions.reads_everything = true,
            "catalog" | "findresource" | "resource" | "tags" => self.mentions.reads_catalog = true,
            "compiler" if matches!(method_after(after), Some(("environment", _))) => {}
            "compiler"
            | "class_scope"
            | "enclosing_scope"
            | "inherited_scope"
            | "qualified_scope"
            | "lookup_qualified_variable"
            | "lookupdefaults"
            | "with_global_scope" => self.mentions.add_unknown_reads(),
            // `Self::name` reads the first three on any receiver, and the others read no input.
            "lookupvar" | "call_function" | "send" | "setvar" | "environment" | "source"
            | "respond_to?" | "debug" | "info" | "notice" | "warning" => {}
            _ => return called_function(method).is_some(),
        }
        true
    }

    /// `after` may start with keys, as in `['os']['family']`.
    fn variable(&mut self, arguments: &[Expr<'_>], after: &[Expr<'_>]) {
        let mut variable = match argument(split_first(arguments).0) {
            Argument::Literal(name) => Variable::named(name),
            Argument::Computed(start) => return self.mentions.add_computed_variable(start),
            _ => return self.mentions.add_computed_variable(""),
        };
        for index in after.iter().take_while(|it| it.kind == Kind::List) {
            let Argument::Literal(key) = argument(&index.children) else { break };
            variable.follow(key);
        }
        self.mentions.add_variable(variable);
    }

    fn test_of_variable(&mut self, after: &[Expr<'_>]) {
        match argument(argument_tokens(after)) {
            Argument::Literal(name) => self.mentions.add_scope_of(name),
            _ => self.mentions.add_computed_variable(""),
        }
    }

    /// Reads the arguments of `call_function`.
    fn call_by_name(&mut self, tokens: &[Expr<'_>], is_packed: bool) {
        let (name, arguments) = split_first(tokens);
        match (argument(name), name) {
            (Argument::Literal(function), _) => self.call(function, arguments, is_packed),
            (_, [variable]) if is_chosen_locally(self.code, variable) => {
                for function in self.code.split(['\'', '"']).filter(|it| is_function_name(it)) {
                    self.call(function, arguments, is_packed);
                }
            }
            _ => self.mentions.add_computed_call(),
        }
    }

    /// With `is_packed`, the arguments come as one array. A scope takes them so.
    fn call(&mut self, function: &str, tokens: &[Expr<'_>], is_packed: bool) {
        match &arguments(tokens)[..] {
            [Argument::List(packed), ..] if is_packed => self.mentions.add_call(function, packed),
            // The arguments may have a form that `argument_tokens` does not see, such as `f *list`.
            [] => self.mentions.add_call(function, &[Argument::Computed("")]),
            all => self.mentions.add_call(function, all),
        }
    }

    fn send(&mut self, tokens: &[Expr<'_>]) {
        let (name, arguments) = split_first(tokens);
        match argument(name) {
            // Without arguments, it is a local variable.
            _ if tokens.is_empty() => {}
            Argument::Literal("call_function") => self.call_by_name(arguments, true),
            Argument::Literal("lookupvar" | "[]") => self.variable(arguments, &[]),
            Argument::Literal(method) => match called_function(method) {
                Some(function) => self.call(function, arguments, true),
                None => self.mentions.add_unknown_reads(),
            },
            _ => self.mentions.add_computed_call(),
        }
    }

    /// Reads `method(:name)`, which other code calls with any arguments.
    fn method_object(&mut self, tokens: &[Expr<'_>]) {
        match argument(tokens) {
            Argument::Literal(method) => self.name(method, Receiver::Own, &[]),
            _ => self.mentions.add_computed_call(),
        }
    }

    fn eval(&mut self, tokens: &[Expr<'_>]) {
        let code = split_first(tokens).0;
        let is_variable = |text: &str| text.starts_with('@') && text[1..].bytes().all(is_word);
        match code {
            // `eval("@#{name}")` is a common spelling of `instance_variable_get`.
            [only] if only.kind == Kind::String && is_variable(&only.text) => {
                self.mentions.reads_everything = true;
            }
            // The start of the code is written here, and calls no function.
            [first, ..]
                if first.kind == Kind::String
                    && !first.text.starts_with(HOLE)
                    && !code.iter().any(|it| it.text.contains("function")) =>
            {
                self.mentions.add_unknown_reads();
            }
            _ => self.mentions.add_computed_call(),
        }
    }
}

/// Returns `template` for `function_template`.
fn called_function(method: &str) -> Option<&str> {
    method.strip_prefix("real_").unwrap_or(method).strip_prefix("function_")
}

fn receiver(before: &[Expr<'_>]) -> Receiver {
    match before {
        [.., object, dot] if dot.symbol() == "." => match (object.kind, &*object.text) {
            // Two dots make a range, as in `1..scope['count']`.
            (Kind::Name, "self") | (Kind::Symbol, ".") => Receiver::Own,
            (Kind::Variable, name) if !name.contains("scope") => Receiver::Data,
            _ => Receiver::Other,
        },
        _ => Receiver::Own,
    }
}

/// Reads `.name`, and returns the name and the tokens after it.
fn method_after<'t>(tokens: &'t [Expr<'t>]) -> Option<(&'t str, &'t [Expr<'t>])> {
    match tokens {
        [dot, name, rest @ ..] if dot.symbol() == "." && name.kind == Kind::Name => {
            Some((&name.text, rest))
        }
        _ => None,
    }
}

/// Whether a token is the name in `def name(a, b)`, or its parameters if they have no defaults.
fn is_in_signature(before: &[Expr<'_>], token: &Expr<'_>) -> bool {
    match before {
        [.., last] if last.is(Kind::Name, "def") => true,
        [.., keyword, _] if keyword.is(Kind::Name, "def") && token.kind == Kind::Parentheses => {
            !token.children.iter().any(|it| matches!(it.symbol(), "=" | ":"))
        }
        _ => false,
    }
}

/// Whether a name is the key in `{scope: 'link'}`.
fn is_label(name: &Expr<'_>, after: &[Expr<'_>]) -> bool {
    after.first().is_some_and(|next| next.symbol() == ":" && next.range.start == name.range.end)
}

fn has_name(tokens: &[Expr<'_>], name: &str) -> bool {
    tokens.iter().any(|it| it.is(Kind::Name, name) || has_name(&it.children, name))
}

/// Whether code assigns to a name, or has it as the first or last parameter of a block.
fn binds(tokens: &[Expr<'_>], name: &str) -> bool {
    let symbol = |at: usize| tokens.get(at).map_or("", Expr::symbol);
    tokens.iter().enumerate().any(|(at, token)| {
        if !token.is(Kind::Name, name) {
            return binds(&token.children, name);
        }
        match (symbol(at.wrapping_sub(1)), symbol(at + 1)) {
            ("|", "|" | ",") | (",", "|") => true,
            (before, "=") => before != "." && !matches!(symbol(at + 2), "=" | "~"),
            _ => false,
        }
    })
}

/// Returns the tokens of the first argument, and those of the others.
fn split_first<'t>(tokens: &'t [Expr<'t>]) -> (&'t [Expr<'t>], &'t [Expr<'t>]) {
    match tokens.iter().position(|token| token.symbol() == ",") {
        Some(comma) => (&tokens[..comma], &tokens[comma + 1..]),
        None => (tokens, &[]),
    }
}

fn arguments<'t>(tokens: &'t [Expr<'t>]) -> Vec<Argument<'t>> {
    let items = tokens.split(|token| token.symbol() == ",");
    items.filter(|item| !item.is_empty()).map(argument).collect()
}

fn argument<'t>(tokens: &'t [Expr<'t>]) -> Argument<'t> {
    let [first, rest @ ..] = tokens else { return Argument::Computed("") };
    let start = first.text.split(HOLE).next().unwrap_or_default();
    match (first.kind, rest) {
        (Kind::List, []) => Argument::List(arguments(&first.children)),
        (Kind::String, []) if start == first.text => Argument::Literal(start),
        (Kind::String, []) => Argument::Computed(start),
        (Kind::String, [plus, _]) if plus.symbol() == "+" => Argument::Computed(start),
        _ => Argument::Computed(""),
    }
}

/// Whether a variable only gets literals, as in `name = windows ? 'a' : 'b'`.
/// Any string in the code may then be the name of the function.
fn is_chosen_locally(code: &str, variable: &Expr<'_>) -> bool {
    let assignment = format!("{} = ", variable.text);
    let chooses = |(at, _): (usize, &str)| {
        let value = code[at + assignment.len()..].lines().next().unwrap_or_default();
        let is_choice =
            value.starts_with("if ") || value.starts_with("case ") || value.contains(" ? ");
        !value.contains(['#', '+']) && (is_choice || value.starts_with(['\'', '"']))
    };
    variable.kind == Kind::Name
        && code.contains(&assignment)
        && code.match_indices(&assignment).all(chooses)
}

fn is_function_name(text: &str) -> bool {
    text.split("::").all(|part| {
        part.starts_with(|it: char| it.is_ascii_lowercase()) && part.bytes().all(is_word)
    })
}
