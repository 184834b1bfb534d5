//! Evaluates Jinja in values, exactly as ansible-core 2.19 does, or says that it cannot.
//!
//! `minijinja` only parses. Ansible's values are lazy, and its failures are values that filters pass on, so this module
//! walks the syntax tree itself. Its data is [`Value`], with capsules for the [`special`] objects.
//! A function that returns `None` does not know the result, which becomes [`Failure::Unknown`].

mod access;
mod arguments;
mod expression;
mod filters;
mod format;
mod functions;
mod guesses;
mod lazy;
mod limits;
mod loops;
mod methods;
mod modules;
mod operators;
mod page;
mod parse;
mod predicates;
mod python;
mod record;
mod regex;
mod render;
mod sketch;
mod special;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::sync::Arc;

use strata_value::{Origin, Value};

use crate::cache::Cache;
use crate::search::Touched;
use crate::shape::HOLE;
pub(crate) use guesses::record_pieces;
pub(crate) use page::{Page, Piece, PieceKind, add_new};
pub(crate) use parse::Syntax;
use parse::{Body, Escapes, Template};
pub(crate) use record::{Peers, Question, Record, Recorder, Results};
pub(crate) use sketch::{Sketch, digest, digest_of_value};
pub(crate) use special::shape as shape_of;

/// Says why there is no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// Ansible fails, because this name or attribute is not defined. `default` and `is defined` catch it.
    Undefined(String),
    /// Ansible fails in the template that is written at this origin. The message quotes no value.
    Error(String, Origin),
    /// Strata cannot tell. The reason reads like "`ansible_fqdn` is a fact", and quotes no value.
    Unknown(String),
}

impl Failure {
    /// The template that is being evaluated adds its origin later.
    fn error(message: impl Into<String>) -> Self {
        Self::Error(message.into(), Origin::NONE)
    }

    pub(crate) fn reason(&self) -> String {
        match self {
            Self::Undefined(name) => format!("`{name}` is not defined"),
            Self::Error(reason, _) | Self::Unknown(reason) => reason.clone(),
        }
    }

    /// For an evaluation that has used a secret. The missing key of a map may be that secret.
    pub(crate) fn without_names(self) -> Self {
        match self {
            Self::Undefined(_) => Self::Unknown("it needs a name that is not defined".to_owned()),
            other => other,
        }
    }

    fn unsupported(name: &str) -> Self {
        Self::Unknown(format!("Strata does not evaluate this use of `{name}`"))
    }
}

/// The reason for a value that needs one of Vault.
pub(crate) const ENCRYPTED: &str = "it needs an encrypted value";

type Outcome<T = Value> = Result<T, Failure>;

/// What a name stands for.
#[derive(Clone, PartialEq)]
pub(crate) enum Binding {
    /// Its strings are templates. It may have [tagged](crate::tagged) parts.
    Written(Value),
    /// Its strings are no templates, as in `groups`.
    Final(Value),
    /// Like [`Self::Final`], and computed from a secret.
    Secret(Value),
    Unknown(Unknown),
    Undefined,
}

/// What is known of a variable whose value only a run has.
#[derive(Clone, PartialEq)]
pub(crate) struct Unknown {
    pub reason: String,
    pub shape: String,
    /// The written values that it may have, and the digests of the unseen things that may set it.
    pub candidates: Vec<Value>,
}

impl Binding {
    pub(crate) fn unknown(reason: String) -> Self {
        Self::Unknown(Unknown { reason, shape: HOLE.to_owned(), candidates: Vec::new() })
    }

    /// Lists the values that it has, or may have.
    pub(crate) fn values(&self) -> &[Value] {
        match self {
            Self::Written(value) | Self::Final(value) | Self::Secret(value) => {
                std::slice::from_ref(value)
            }
            Self::Unknown(unknown) => &unknown.candidates,
            Self::Undefined => &[],
        }
    }

    fn origin(&self) -> Origin {
        self.values().first().map_or(Origin::NONE, Value::origin)
    }
}

/// The variables of one host, in one play or role. The evaluator supplies only `hostvars`, `vars` and the functions.
///
/// Each name is a [shape](crate::shape), and each error is the reason why the answer is unknown. By default, there are
/// no other hosts and no files.
pub(crate) trait Variables {
    /// For a name with a hole, the answer is the list of the names that fit.
    fn find(&self, name: &str) -> Binding;

    /// Whether the repository has plug-ins, which may be any filter or test that Ansible lacks.
    fn has_plugins(&self) -> bool;

    /// Finds `hostvars[host][name]`. Its templates see the other `hostvars` of that host.
    fn find_of_host(&self, _host: &str, _name: &str) -> Binding {
        Binding::unknown(String::new())
    }

    /// Finds a variable of `host`, or of the current host for `None`.
    fn find_in(&self, host: Option<&str>, name: &str) -> Binding {
        host.map_or_else(|| self.find(name), |host| self.find_of_host(host, name))
    }

    /// Whether `hostvars` has a host.
    fn has_host(&self, _host: &str) -> Result<bool, String> {
        Err(String::new())
    }

    /// Lists the hosts that `hostvars` may have.
    fn hosts(&self) -> Vec<String> {
        Vec::new()
    }

    /// Identifies its answers about other hosts.
    fn peers(&self) -> Option<Peers> {
        None
    }

    /// Reads a file for a lookup. `folder` is `files` or `templates`.
    fn read(&self, _folder: &'static str, _name: &str) -> Result<Arc<str>, String> {
        Err(String::new())
    }

    /// Finds the file for `include` or `import`, if there is one.
    fn include(&self, _name: &str) -> Result<Option<TemplateFile>, String> {
        Err(String::new())
    }

    /// Finds the changed files that a name may lead to.
    fn changes_at(&self, _folder: &'static str, _name: &str) -> Arc<Touched> {
        Arc::default()
    }

    /// Reads the templates that a name may lead to.
    fn templates_at(&self, _name: &str) -> Vec<Arc<str>> {
        Vec::new()
    }

    /// Lists the files of `fileglob`.
    fn glob(&self, _glob: &str) -> Vec<String> {
        Vec::new()
    }

    /// Returns the plain text of a value of Vault, if it is wanted and a password fits.
    fn decrypt(&self, _text: &str) -> Option<Value> {
        None
    }
}

pub(crate) struct TemplateFile {
    pub path: Arc<str>,
    pub text: Arc<str>,
}

/// The variables that a template names, in any of its branches.
#[derive(Default)]
pub(crate) struct Mentions {
    /// Those that it does not set itself.
    pub variables: BTreeSet<String>,
    /// Whether it has `vars`, a lookup or another template, and so may read more.
    pub is_open: bool,
}

impl Mentions {
    /// Whether it may read other hosts.
    pub(crate) fn has_peers(&self) -> bool {
        self.variables.contains("groups") || self.variables.contains("hostvars")
    }

    fn add_variable(&mut self, name: &str) {
        self.variables.insert(name.to_owned());
        self.is_open |= matches!(name, "lookup" | "q" | "query" | "vars");
    }
}

/// Parses each text once, for all threads.
#[derive(Default)]
pub(crate) struct Templates {
    by_syntax: [Cache<String, Arc<Template>>; Syntax::COUNT],
    regexes: Cache<String, Option<Arc<fancy_regex::Regex>>>,
    /// Large written collections by address, each with its lazy form. Keeping the collection reserves the address.
    collections: Cache<usize, (Value, Value)>,
    shared: record::SharedResults,
    /// Follows the guessed secrets.
    pub trail: Option<strata_value::SecretTrail>,
}

/// Whether a string has Jinja. Any other string is its own value.
pub(crate) fn is_template(text: &str) -> bool {
    text.contains("{{")
        || text.contains("{%")
        || text.contains("{#")
        || text.starts_with(parse::HEADER)
}

impl Templates {
    /// Returns the syntax error of a text with its line, unless Ansible may parse it.
    pub(crate) fn syntax_error(&self, whole: &str, syntax: Syntax) -> Option<(String, usize)> {
        let (text, syntax) = parse::without_header(whole, syntax);
        match &self.parsed(text, syntax).body {
            Body::Invalid(message, line) => {
                Some((message.clone(), line + usize::from(text.len() < whole.len())))
            }
            Body::Statements(_) | Body::Unsupported(_) => None,
        }
    }

    /// For a text that does not parse, each name counts as a variable.
    pub(crate) fn mentions(&self, text: &str) -> Arc<Mentions> {
        Arc::clone(&self.parsed(text, Syntax::OF_VALUES).mentions)
    }

    /// Like [`Self::mentions`], for the text of a file.
    pub(crate) fn mentions_in_file(&self, text: &str) -> Arc<Mentions> {
        let (text, syntax) = parse::without_header(text, Syntax::OF_FILES);
        Arc::clone(&self.parsed(text, syntax).mentions)
    }

    fn parsed(&self, text: &str, syntax: Syntax) -> Arc<Template> {
        self.by_syntax[syntax.number()]
            .get_or_make(text, || Arc::new(parse::template(text, syntax)))
    }
}

/// Evaluates lazily, and each variable once. It is cheap to make.
pub(crate) struct Evaluator<'e> {
    variables: &'e dyn Variables,
    templates: &'e Templates,
    memory: RefCell<lazy::Memory>,
    budget: limits::Budget,
    /// Counts each use of a decrypted value, or of something that is computed from one.
    secrets_read: Cell<u64>,
    /// See [`guesses`].
    operands: RefCell<Vec<Value>>,
    /// The symbol of the present [sketch], so far.
    symbol: Cell<u64>,
    /// Whether its whole result is for other hosts too.
    is_shared: bool,
}

impl<'e> Evaluator<'e> {
    pub(crate) fn new(variables: &'e dyn Variables, templates: &'e Templates) -> Self {
        Self {
            variables,
            templates,
            memory: RefCell::default(),
            budget: limits::Budget::default(),
            secrets_read: Cell::new(0),
            operands: RefCell::default(),
            symbol: Cell::new(0),
            is_shared: false,
        }
    }

    /// Also returns whether `work` uses a secret. Its result is then one too, and so is the name in a failure.
    pub(crate) fn watching<T>(&self, work: impl FnOnce() -> T) -> (T, bool) {
        let before = self.secrets_read.get();
        let result = work();
        (result, self.secrets_read.get() > before)
    }

    fn count_secret(&self) {
        self.secrets_read.set(self.secrets_read.get() + 1);
    }

    /// Evaluates all templates in a written value. The result has only plain data, with the origin of its template.
    pub(crate) fn evaluate(&self, written: &Value) -> Result<Value, Failure> {
        self.budget.restart();
        self.operands.take();
        let lazy = self.defer(written, None);
        if !lazy.contains_capsule() {
            return Ok(lazy);
        }
        special::plain(&self.resolve(&lazy)?)
    }

    /// Evaluates an expression without braces, as for `when` and the keys of `constructed`.
    pub(crate) fn expression(&self, text: &str, origin: Origin) -> Result<Value, Failure> {
        // Ansible evaluates braces in a condition first, and their result again.
        if is_template(text) || text.trim().is_empty() {
            return Err(Failure::Unknown("the expression is empty or has braces".to_owned()));
        }
        self.budget.restart();
        // The parentheses keep a stray `}}` from ending the expression.
        let result = self.render(&format!("{{{{ ({text}) }}}}"), Escapes::Everywhere, None, origin);
        Ok(special::plain(&self.resolve(&result)?)?.at(origin))
    }
}
