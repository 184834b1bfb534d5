//! Evaluates Jinja in values, exactly as ansible-core 2.19 does, or says that it cannot.
//!
//! `minijinja` only parses. Ansible's values are lazy, and its failures are values that filters pass on, so this module
//! walks the syntax tree itself. Its data is [`Value`], with capsules for the [`special`] objects.
//! A function that returns `None` does not know the result, which becomes [`Failure::Unknown`].

mod access;
mod arguments;
mod cache;
mod expression;
mod filters;
mod format;
mod functions;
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
mod regex;
mod render;
mod sharing;
mod special;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::sync::Arc;

use strata_value::{Origin, Value};

use cache::Cache;
pub(crate) use page::{Page, Piece, PieceKind};
pub(crate) use parse::Syntax;
use parse::{Body, Escapes, Template};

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

pub(crate) use sharing::Peers;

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
    /// With the reason.
    Unknown(String),
    Undefined,
}

/// The variables of one host, in one play or role. The evaluator supplies only `hostvars`, `vars` and the functions.
pub(crate) trait Variables {
    fn find(&self, name: &str) -> Binding;

    /// Finds `hostvars[host][name]`. Its templates see the other `hostvars` of that host.
    fn find_of_host(&self, host: &str, name: &str) -> Binding;

    /// Whether `hostvars` has a host. If Strata cannot tell, the error is the reason.
    fn has_host(&self, host: &str) -> Result<bool, String>;

    /// Reads a file for a lookup. `folder` is `files` or `templates`. The error is the reason why it is unknown.
    fn read(&self, folder: &str, name: &str) -> Result<Arc<str>, String>;

    /// Finds the file for `include` or `import`, if there is one. The error is the reason why it is unknown.
    fn include(&self, _name: &str) -> Result<Option<TemplateFile>, String> {
        Err("Strata follows `include` and `import` only in the template of a task".to_owned())
    }

    /// Whether the repository has plug-ins, which may be any filter or test that Ansible lacks.
    fn has_plugins(&self) -> bool;

    /// Identifies its answers about other hosts. With `None`, it shares no results.
    fn peers(&self) -> Option<Peers> {
        None
    }
}

pub(crate) struct TemplateFile {
    pub path: Arc<str>,
    pub text: Arc<str>,
}

/// What a template may read, in any of its branches.
#[derive(Default)]
pub(crate) struct Mentions {
    /// The variables that it does not set itself. For `groups.web` and `groups['web']`, see `groups`.
    pub variables: BTreeSet<String>,
    /// The groups that it names after `groups`. With any other use, `groups` is among the variables.
    /// Going through `hostvars` counts as naming `all`.
    pub groups: BTreeSet<String>,
    /// Its attributes and its string constants. They may be names in `hostvars` or `vars`, or the starts of those.
    pub words: BTreeSet<String>,
    /// The parts of its string constants that a lookup may take for a file or a directory.
    pub paths: BTreeSet<String>,
    /// Whether it has `vars`, or a lookup of variables or of a template, and so may read other variables.
    pub reads_by_name: bool,
    pub has_lookup: bool,
    /// What it takes from the `hostvars` of other hosts.
    pub of_peers: PeerUse,
}

/// How much a template reads of the *peers*, the other hosts of its inventory.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PeerUse {
    #[default]
    Nothing,
    /// The variables among its words.
    Named,
    /// Its result has all their variables, as that of `hostvars[peer]` does.
    All,
}

impl Mentions {
    pub(crate) fn add(&mut self, other: &Self) {
        self.variables.extend(other.variables.iter().cloned());
        self.groups.extend(other.groups.iter().cloned());
        self.words.extend(other.words.iter().cloned());
        self.paths.extend(other.paths.iter().cloned());
        self.reads_by_name |= other.reads_by_name;
        self.has_lookup |= other.has_lookup;
        self.of_peers = self.of_peers.max(other.of_peers);
    }

    fn add_string(&mut self, text: &str) {
        self.words.insert(text.to_owned());
        // A path may be part of a command, or of an argument such as `file=a.csv`.
        for part in text.split([' ', '=']).chain([text]) {
            if part.contains(['.', '/']) {
                self.paths.insert(part.to_owned());
            }
        }
    }

    /// Adds a variable that is used as a whole.
    fn add_variable(&mut self, name: &str) {
        self.variables.insert(name.to_owned());
        self.reads_by_name |= name == "vars";
        if name == "hostvars" {
            self.add_peer_use(PeerUse::Named);
            self.groups.insert("all".to_owned());
        }
    }

    /// Adds `hostvars`, from which the template takes one host at a time.
    fn add_peer_use(&mut self, used: PeerUse) {
        self.variables.insert("hostvars".to_owned());
        self.of_peers = self.of_peers.max(used);
    }
}

/// Parses each text once, for all threads.
#[derive(Default)]
pub(crate) struct Templates {
    by_syntax: [Cache<String, Arc<Template>>; Syntax::COUNT],
    regexes: Cache<String, Option<Arc<fancy_regex::Regex>>>,
    /// Large written collections by address, each with its lazy form. Keeping the collection reserves the address.
    collections: Cache<usize, (Value, Value)>,
    shared: sharing::SharedResults,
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
}

impl<'e> Evaluator<'e> {
    pub(crate) fn new(variables: &'e dyn Variables, templates: &'e Templates) -> Self {
        Self {
            variables,
            templates,
            memory: RefCell::default(),
            budget: limits::Budget::default(),
            secrets_read: Cell::new(0),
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
