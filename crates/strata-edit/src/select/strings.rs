//! Keeps a string a string, in the form that it has.
//!
//! A shell removes quotes, so `1.10` in place of `"1.9"` means the string, and not the number 1.1.

use strata_diagnostics::Diagnostics;
use strata_syntax::ast::Expression;
use strata_syntax::{parse_expression, parse_traversal_abs};

use super::change::{Kind, NewValue};
use super::encrypted::has_eyaml;
use super::outline::{Form, Language, Node, Outline};
use super::yaml::is_plain_string;

/// The names that references start with, and their usual misspellings. A resource's type has a `_` instead.
const ROOTS: [&str; 24] = [
    "var",
    "vars",
    "local",
    "locals",
    "data",
    "module",
    "each",
    "count",
    "self",
    "path",
    "terraform",
    "ephemeral",
    "resource",
    "facts",
    "dependency",
    "include",
    "feature",
    "values",
    "source",
    "build",
    "meta",
    "attr",
    "node",
    "env",
];

/// The arguments of Terraform that take a keyword or the name of a provider, without quotes. So does the `type` of a variable.
const TAKE_KEYWORDS: [&str; 7] = [
    "provider",
    "providers",
    "configuration_aliases",
    "iterator",
    "ignore_changes",
    "when",
    "on_failure",
];

/// What some text is in the place of a string.
enum Reading {
    /// It is the content of a string.
    Plain(String),
    /// It is a string in the file's syntax already, or it is invalid and is reported when it is written.
    AsWritten,
    /// It is something else, such as "a list".
    Other(&'static str),
}

impl Outline {
    /// Returns the value that replaces a node.
    pub(super) fn in_place_of_string(
        &self,
        id: usize,
        value: &NewValue,
    ) -> Result<NewValue, Diagnostics> {
        let old = self.resolved(id);
        if !self.is_string(old) {
            return Ok(self.with_word_quoted(&self.path(id), value));
        }
        let reading = match self.language {
            _ if value.kind == Kind::String => Reading::Plain(value.text.clone()),
            _ if !value.keeps_strings || value.text.trim().is_empty() => Reading::AsWritten,
            Language::Hcl => read_as_hcl(value.text.trim()),
            Language::Json => read_as_json(value.text.trim()),
            Language::Yaml => read_as_yaml(value),
        };
        match reading {
            Reading::Plain(text) => Ok(match self.language {
                Language::Yaml if old == id => self.yaml_string_like(&self.nodes[id], &text),
                Language::Hcl => {
                    self.heredoc_like(id, &text).unwrap_or_else(|| NewValue::string(text))
                }
                _ => NewValue::string(text),
            }),
            Reading::AsWritten => Ok(value.clone()),
            Reading::Other(kind) => {
                let error = self.error("edit-type", id, format!("{kind} would replace a string"));
                Err(error
                    .hint("add `--raw` to write it as it is, or `--string` to quote it")
                    .into())
            }
        }
    }

    /// Quotes a word such as `eu-west-1` or `t3.large`, which Terraform and Terragrunt would refuse as a reference.
    ///
    /// Any other HCL may have variables of any name.
    pub(super) fn with_word_quoted(&self, path: &str, value: &NewValue) -> NewValue {
        let name = self.file.name();
        let is_terraform =
            [".tf", ".tofu", ".tfvars", "terragrunt.hcl"].iter().any(|end| name.ends_with(end));
        let steps: Vec<_> = path.split(['.', '[']).collect();
        let takes_keyword = matches!(steps[..], ["variable", _, "type"])
            || steps.iter().skip(1).any(|step| TAKE_KEYWORDS.contains(step));
        let text = value.text.trim();
        if is_terraform && value.keeps_strings && !takes_keyword && is_word(text) {
            NewValue::string(text)
        } else {
            value.clone()
        }
    }

    fn is_string(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        match self.language {
            Language::Hcl => matches!(self.expression_at(id), Some(Expression::Template(_))),
            Language::Json => matches!(&node.form, Form::Scalar(value) if value.as_str().is_some()),
            Language::Yaml => self.is_yaml_string(node),
        }
    }

    fn is_yaml_string(&self, node: &Node) -> bool {
        let Form::Scalar(value) = &node.form else { return false };
        let source = &self.text()[node.value.clone()];
        match node.tag.as_deref() {
            Some(tag) => matches!(tag, "!!str" | "tag:yaml.org,2002:str" | "!unsafe"),
            // `yes` and `0644` are strings only in YAML 1.2.
            None => {
                source.starts_with(['"', '\'', '|', '>'])
                    || value.as_str().is_some_and(is_plain_string)
            }
        }
    }
}

fn read_as_yaml(value: &NewValue) -> Reading {
    let text = value.text.trim();
    let Ok(new) = Outline::yaml_value(value) else {
        // `{{ home }}/bin` can only be a string. A broken quote is reported when it is written.
        let has_syntax = text.starts_with(['"', '\'', '|', '>']) || text.contains('\n');
        return if has_syntax { Reading::AsWritten } else { Reading::Plain(text.to_owned()) };
    };
    let root = &new.nodes[0];
    match &root.form {
        Form::Map(_) => Reading::Other("a map"),
        Form::List(_) => Reading::Other("a list"),
        Form::Scalar(_) if text.starts_with(['"', '\'', '|', '>']) => Reading::AsWritten,
        Form::Scalar(_) if text.starts_with(['&', '!']) => {
            let is_string = new.is_yaml_string(root) || new.is_encrypted(0);
            if is_string {
                Reading::AsWritten
            } else {
                Reading::Other("a value with a tag or an anchor")
            }
        }
        // Puppet decrypts a block of eyaml only if its lines are folded into one.
        Form::Scalar(folded) if has_eyaml(text) => {
            Reading::Plain(folded.as_str().unwrap_or(text).to_owned())
        }
        Form::Scalar(_) => Reading::Plain(text.to_owned()),
        // No anchor has a name such as that in `*.example.com`.
        _ if text.contains(['.', '/']) => Reading::Plain(text.to_owned()),
        _ => Reading::Other("an alias"),
    }
}

fn read_as_json(text: &str) -> Reading {
    match text.as_bytes() {
        [b'"', ..] => Reading::AsWritten,
        [b'[', ..] => Reading::Other("a list"),
        [b'{', ..] => Reading::Other("a map"),
        _ => Reading::Plain(text.to_owned()),
    }
}

/// HCL has no plain strings. So `t3.large` and `10.0.0.0/16` count as such, although they are valid expressions.
fn read_as_hcl(text: &str) -> Reading {
    let tree = parse_expression(format!("{text}\n"));
    let expression = tree.root().children().find_map(Expression::cast);
    let has_syntax = text.contains(['"', '(', '[', '{']) || text.starts_with("<<");
    let is_name = |c: char| c.is_alphanumeric() || "_-.".contains(c);
    let has_reference = text.split(|c| !is_name(c)).any(is_reference);
    match expression.filter(|_| tree.errors().is_empty()) {
        Some(Expression::Template(_)) => Reading::AsWritten,
        Some(Expression::Tuple(_)) => Reading::Other("a list"),
        Some(Expression::Object(_)) => Reading::Other("a map"),
        Some(Expression::Traversal(_)) if has_reference => Reading::Other("a reference"),
        Some(_) if has_syntax || has_reference => Reading::Other("an expression"),
        None if has_syntax => Reading::AsWritten,
        _ => Reading::Plain(text.to_owned()),
    }
}

/// Whether some text is neither a literal nor a reference, also to the iterator of a `dynamic` block.
fn is_word(text: &str) -> bool {
    let is_of_iterator = matches!(text.split('.').nth(1), Some("key" | "value"));
    text.starts_with(char::is_alphabetic)
        && text.chars().all(|c| c.is_alphanumeric() || "_-.".contains(c))
        && !matches!(text, "true" | "false" | "null")
        && !is_reference(text)
        && !is_of_iterator
}

fn is_reference(word: &str) -> bool {
    let Some((root, _)) = word.split_once('.') else { return false };
    (ROOTS.contains(&root) || root.contains('_')) && parse_traversal_abs(word).errors().is_empty()
}
