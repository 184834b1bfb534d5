//! Fits the [reading](Reading) of a new value to its place.
//!
//! | the text is | in place of a string | of a number or a boolean | elsewhere |
//! | --- | --- | --- | --- |
//! | `eu-west-1` | a string | a string | a string |
//! | `1.10` | a string | an error | a string |
//! | `80` | a string | code | code |
//! | `60 * 60` | a string | an error | an error |
//! | `[1]` | an error | code | code |

use strata_diagnostics::Diagnostics;
use strata_syntax::ast::Expression;

use super::change::NewValue;
use super::encrypted::has_eyaml;
use super::outline::{Form, Language, Node, Outline};
use super::reading::{REFERENCE, Reading, is_number, loses_zero};
use super::references::may_be_name;
use super::selector::Segment;
use super::yaml::{is_plain_string, is_same_notation, is_string_tag, yaml_string};
use crate::convert::Dialect;

const RAW_OR_STRING: &str = "add `--raw` to write it as it is, or `--string` to quote it";

impl Outline {
    /// Returns the value that replaces a node.
    pub(super) fn in_place_of(
        &self,
        id: usize,
        value: &NewValue,
        reading: Reading,
    ) -> Result<NewValue, Diagnostics> {
        let old = self.resolved(id);
        let replaces_tag = self.nodes[old].tag.is_some() && Self::has_own_tag(value);
        if self.is_string(old) && !replaces_tag {
            return self.in_place_of_string(id, value, reading);
        }
        if reading == Reading::Lookalike && self.is_number_or_boolean(old) {
            let old_text = &self.text()[self.nodes[old].value.clone()];
            let text = value.text.trim();
            // `no` for `yes`, or `0755` for `0644`, means to the file's reader what the old value did.
            if self.is_yaml()
                && !self.is_literal(old_text)
                && !loses_zero(text)
                && is_same_notation(old_text, text)
            {
                return Ok(value.clone());
            }
            return Err(self.type_error(id, "the new value may or may not be meant as a string"));
        }
        if !value.is_string() && self.is_name_for_name(id, &value.text) {
            return Ok(value.clone());
        }
        self.where_no_string_is(id, &[], value, reading)
    }

    /// Returns the value for a node that is not a string, or for the `missing` steps below a node.
    pub(super) fn where_no_string_is(
        &self,
        id: usize,
        missing: &[Segment],
        value: &NewValue,
        reading: Reading,
    ) -> Result<NewValue, Diagnostics> {
        if !value.is_string() && self.takes_keyword(id, missing) {
            return Ok(value.clone());
        }
        match reading {
            Reading::Text | Reading::Lookalike if self.is_yaml() && !value.is_string() => {
                let node = &self.nodes[id];
                let is_bracketed = self.nodes[node.parent].is_bracketed()
                    || !missing.is_empty() && node.is_bracketed();
                Ok(yaml_string(&self.content(value), is_bracketed))
            }
            Reading::Text | Reading::Lookalike => Ok(NewValue::string(&value.text)),
            Reading::Unclear if self.language == Language::Json => {
                let error = self.error("edit-type", id, "the new value may be a string or code");
                Err(error.hint("write an expression as `${…}`, or add `--string`").into())
            }
            Reading::Unclear => Err(self.type_error(id, "the new value may be a string or code")),
            Reading::Lossy => Err(self.lossy_error(id)),
            REFERENCE if self.dialect() == Some(Dialect::Variables) => {
                Err(self.type_error(id, "a variable file cannot have a reference"))
            }
            REFERENCE if may_be_name(value.text.trim()) => {
                Err(self.type_error(id, "the new value may be a name or a reference"))
            }
            Reading::Literal | Reading::Code(_) | Reading::AsWritten => Ok(value.clone()),
        }
    }

    /// A string stays a string, in the form that it has.
    fn in_place_of_string(
        &self,
        id: usize,
        value: &NewValue,
        reading: Reading,
    ) -> Result<NewValue, Diagnostics> {
        let text = match reading {
            Reading::AsWritten => return Ok(value.clone()),
            Reading::Lossy => return Err(self.lossy_error(id)),
            Reading::Code(kind) => {
                return Err(self.type_error(id, &format!("{kind} would replace a string")));
            }
            Reading::Text | Reading::Lookalike | Reading::Literal | Reading::Unclear => {
                self.content(value)
            }
        };
        Ok(match self.language {
            Language::Yaml if self.resolved(id) == id => {
                self.yaml_string_like(&self.nodes[id], &text)
            }
            Language::Hcl => self.heredoc_like(id, &text).unwrap_or_else(|| NewValue::string(text)),
            _ => NewValue::string(text),
        })
    }

    /// Returns the string that a text stands for. Puppet decrypts a block of eyaml only if its lines are folded into one.
    fn content(&self, value: &NewValue) -> String {
        if self.is_yaml()
            && !value.is_string()
            && has_eyaml(&value.text)
            && let Ok(new) = Self::yaml_value(value)
            && let Form::Scalar(folded) = &new.nodes[0].form
            && let Some(folded) = folded.as_str()
        {
            return folded.to_owned();
        }
        value.text.clone()
    }

    fn type_error(&self, id: usize, message: &str) -> Diagnostics {
        self.error("edit-type", id, message).hint(RAW_OR_STRING).into()
    }

    fn lossy_error(&self, id: usize) -> Diagnostics {
        self.error("edit-type", id, "a part of the new value would not be read as you typed it")
            .hint("quote each word, version, date, range and number with a leading zero")
            .into()
    }

    fn is_string(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        match self.language {
            Language::Hcl => matches!(self.expression_at(id), Some(Expression::Template(_))),
            Language::Json => matches!(&node.form, Form::Scalar(value) if value.as_str().is_some()),
            Language::Yaml => self.is_yaml_string(node),
        }
    }

    pub(super) fn is_yaml_string(&self, node: &Node) -> bool {
        let Form::Scalar(value) = &node.form else { return false };
        node.tag.as_deref().is_some_and(is_string_tag)
            || self.text()[node.value.clone()].starts_with(['"', '\'', '|', '>'])
            // `yes` and `0644` are strings only in YAML 1.2.
            || value.as_str().is_some_and(is_plain_string)
    }

    /// For a node that is not a string. In YAML, a date counts too.
    fn is_number_or_boolean(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        let text = &self.text()[node.value.clone()];
        match &node.form {
            Form::Scalar(value) => !value.is_null(),
            _ => is_number(text) || matches!(text, "true" | "false"),
        }
    }
}
