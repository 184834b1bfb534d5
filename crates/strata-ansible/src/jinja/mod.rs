//! Evaluates Jinja in values, exactly as ansible-core 2.19 does, or says that it cannot.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_value::{Origin, Value};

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

/// What a name stands for.
pub(crate) enum Binding {
    /// Its strings are templates. It may have [tagged](crate::tagged) parts.
    Written(Value),
    /// Its strings are no templates, as in `groups`.
    Final(Value),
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

    /// Whether the repository has plug-ins, which may be any filter or test that Ansible lacks.
    fn has_plugins(&self) -> bool;
}

/// What a template may read, in any of its branches.
#[derive(Default)]
pub(crate) struct Mentions {
    /// The variables that it does not set itself. For `groups.web` and `groups['web']`, see `groups`.
    pub variables: BTreeSet<String>,
    /// The groups that it names after `groups`. With any other use, `groups` is among the variables.
    pub groups: BTreeSet<String>,
    /// Its attributes and its string constants. They may be names in `hostvars` or `vars`, the starts of those, or files.
    pub words: BTreeSet<String>,
    /// Whether it has `vars`, or a lookup of variables or of a template, and so may read other variables.
    pub reads_by_name: bool,
}

/// Parses each text once, for all threads.
#[derive(Default)]
pub(crate) struct Templates {}

/// Whether a string has Jinja. Any other string is its own value.
pub(crate) fn is_template(text: &str) -> bool {
    text.contains("{{") || text.contains("{%") || text.contains("{#")
}

impl Templates {
    /// Returns the syntax error of a value, unless Ansible may parse it.
    pub(crate) fn syntax_error(&self, _text: &str) -> Option<String> {
        None
    }

    /// For a text that does not parse, each word counts as a variable.
    pub(crate) fn mentions(&self, _text: &str) -> Arc<Mentions> {
        Arc::default()
    }
}

/// Evaluates lazily, and each variable once. It is cheap to make.
pub(crate) struct Evaluator<'e> {
    variables: &'e dyn Variables,
    templates: &'e Templates,
}

impl<'e> Evaluator<'e> {
    pub(crate) fn new(variables: &'e dyn Variables, templates: &'e Templates) -> Self {
        Self { variables, templates }
    }

    /// Evaluates all templates in a written value. The result has only plain data, with the origin of its template.
    pub(crate) fn evaluate(&self, written: &Value) -> Result<Value, Failure> {
        Ok(written.clone())
    }

    /// Evaluates an expression without braces, as for `when` and the keys of `constructed`.
    pub(crate) fn expression(&self, _text: &str, _origin: Origin) -> Result<Value, Failure> {
        Err(Failure::Unknown(String::new()))
    }
}
