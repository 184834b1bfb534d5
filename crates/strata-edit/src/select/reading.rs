//! Reads a value whose quotes a shell may have removed.
//!
//! Text is code if it has the syntax of code, or is a literal that readers print back as it was typed.
//! All other text is a string. So `80` and `[1]` are code, but `eu-west-1`, `2027-03-01`, `0644` and `1.10` are not.

use strata_diagnostics::SourceFile;
use strata_syntax::ast::Expression;
use strata_syntax::{is_identifier, parse_expression};

use super::change::{Kind, NewValue};
use super::encrypted::has_eyaml;
use super::outline::{Form, Language, Outline};
use super::yaml::{is_plain_string, is_string_tag};
use crate::convert::Dialect;

/// What a new value is, whichever place it goes to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    /// The content of a string.
    Text,
    /// Text that some reader would take for a number, a boolean or a date: `1.10`, `0644`, `no`.
    Lookalike,
    /// Null, a boolean or a number, on which all readers agree.
    Literal,
    /// Text that is a string in place of a string, and may be meant as code elsewhere: `60 * 60`.
    Unclear,
    /// Something that is not a string, such as "a list".
    Code(&'static str),
    /// A collection with a value that would not be read as typed: `[1.10]`, or `[web]` in HCL.
    Lossy,
    /// A string in the file's syntax, or raw source. If it is invalid, that is reported when it is written.
    AsWritten,
}

pub(super) const REFERENCE: Reading = Reading::Code("a reference");

impl Outline {
    pub(super) fn reading(&self, value: &NewValue) -> Reading {
        let text = value.text.trim();
        let reading = match value.kind {
            Kind::String => return Reading::Text,
            Kind::Source => return Reading::AsWritten,
            Kind::Block => Reading::AsWritten,
            Kind::Typed if text.is_empty() => return Reading::AsWritten,
            Kind::Typed if self.is_literal(text) => return Reading::Literal,
            Kind::Typed => match self.language {
                Language::Hcl => self.read_as_hcl(text),
                Language::Json => self.read_as_json(text),
                Language::Yaml => read_as_yaml(value),
            },
        };
        let may_have_parts = matches!(reading, Reading::Code(_) | Reading::AsWritten);
        if may_have_parts && self.has_lossy_part(value) { Reading::Lossy } else { reading }
    }

    /// Whether all readers take a text for null, a boolean, or a number that they print in the same way.
    pub(super) fn is_literal(&self, text: &str) -> bool {
        let is_integer = |text: &str| text.parse::<i64>().is_ok_and(|it| it.to_string() == text);
        let is_fraction =
            text.contains('.') && text.parse::<f64>().is_ok_and(|it| it.to_string() == text);
        // HCL has one type of number, also in its JSON syntax, so `8.0` becomes `8`.
        let has_floats = self.language != Language::Hcl && self.dialect().is_none();
        let is_whole_float = has_floats && text.strip_suffix(".0").is_some_and(is_integer);
        let is_keyword = match text {
            "null" | "true" | "false" => true,
            "~" | "Null" | "NULL" | "True" | "TRUE" | "False" | "FALSE" => self.is_yaml(),
            _ => false,
        };
        is_keyword || is_integer(text) || is_fraction || is_whole_float
    }

    pub(super) fn dialect(&self) -> Option<Dialect> {
        Dialect::of_file(self.file.name())
    }

    /// HCL has no plain strings. So `t3.large` and `10.0.0.0/16` count as such, although they are valid expressions.
    fn read_as_hcl(&self, text: &str) -> Reading {
        let tree = parse_expression(format!("{text}\n"));
        let expression = tree.root().children().find_map(Expression::cast);
        let has_syntax = text.contains(['"', '(', '[', '{']) || text.starts_with("<<");
        let Some(expression) = expression.filter(|_| tree.errors().is_empty()) else {
            return if has_syntax { Reading::AsWritten } else { Reading::Text };
        };

        let is_word = text.chars().all(|c| c.is_alphanumeric() || "_-.+/".contains(c));
        let mut names = text.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c));
        // In a word such as `scripts/data.sh`, only the start can be a reference.
        let has_reference = if is_word {
            names.next().is_some_and(|name| self.is_reference(name))
        } else {
            names.any(|name| self.is_reference(name))
        };
        match expression {
            Expression::Template(_) => Reading::AsWritten,
            Expression::Tuple(_) => Reading::Code("a list"),
            Expression::Object(_) => Reading::Code("a map"),
            Expression::Traversal(_) if has_reference => REFERENCE,
            // `Production (EU)` is a call only by chance.
            Expression::Call(call) if text[call.name_range().end..].starts_with(' ') => {
                Reading::Unclear
            }
            _ if has_syntax || has_reference => Reading::Code("an expression"),
            _ if is_number(text) => Reading::Lookalike,
            _ if is_word => Reading::Text,
            _ => Reading::Unclear,
        }
    }

    fn read_as_json(&self, text: &str) -> Reading {
        // In `main.tf.json`, `var.size` may be meant as `"${var.size}"`.
        let may_be_expression = || {
            self.dialect().is_some_and(|dialect| dialect != Dialect::Variables)
                && matches!(self.read_as_hcl(text), Reading::Code(_))
        };
        match text.as_bytes() {
            [b'"', ..] => Reading::AsWritten,
            [b'[', ..] => Reading::Code("a list"),
            [b'{', ..] => Reading::Code("a map"),
            _ if is_number(text) => Reading::Lookalike,
            _ if may_be_expression() => Reading::Unclear,
            _ => Reading::Text,
        }
    }

    /// Whether a collection or a block lacks the quotes of `1.10` or `0644`, or in HCL of a date, a range or a word.
    fn has_lossy_part(&self, value: &NewValue) -> bool {
        let new = match self.language {
            Language::Hcl => {
                let sign = if value.is_block() { "" } else { "=" };
                Self::hcl(SourceFile::new("value", format!("a {sign} {}\n", value.text.trim())))
                    .ok()
            }
            Language::Json => Self::json_value(value).ok(),
            Language::Yaml => Self::yaml_value(value).ok(),
        };
        let Some(new) = new else { return false };
        new.nodes.iter().filter(|node| node.tag.is_none()).any(|node| {
            let text = &new.text()[node.value.clone()];
            let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
            let has_leading_zero = text.len() > 1 && text.starts_with('0') && is_digits(text);
            let is_difference = self.language == Language::Hcl
                && text.trim_start_matches('-').contains('-')
                && text.split('-').all(is_digits);
            // The attributes of a block may take keywords.
            let is_word = self.has_no_own_variables()
                && !value.is_block()
                && is_identifier(text)
                && !self.is_literal(text);
            has_leading_zero || is_difference || is_word || loses_zero(text)
        })
    }

    /// Whether it is HCL in which a name alone refers to nothing.
    fn has_no_own_variables(&self) -> bool {
        self.language == Language::Hcl
            && (matches!(self.dialect(), Some(Dialect::Terraform | Dialect::Variables))
                || self.file.name().ends_with("terragrunt.hcl"))
    }
}

fn read_as_yaml(value: &NewValue) -> Reading {
    let text = value.text.trim();
    // Without lines below it, a header such as `>1` is text.
    let is_block_scalar = text.starts_with(['|', '>']) && text.contains('\n');
    if is_block_scalar || text.starts_with(['"', '\'']) {
        return Reading::AsWritten;
    }
    let Ok(new) = Outline::yaml_value(value) else {
        // `[%d] %m` may be a broken list, but `{{ home }}/bin` can only be a string.
        let has_bracket = text.starts_with(['[', '{']) && !text.starts_with("{{");
        return match (text.contains('\n'), has_bracket) {
            (true, _) => Reading::AsWritten,
            (false, true) => Reading::Unclear,
            (false, false) => Reading::Text,
        };
    };
    let root = &new.nodes[0];
    match &root.form {
        Form::Map(_) => Reading::Code("a map"),
        Form::List(_) => Reading::Code("a list"),
        Form::Scalar(_) if text.starts_with(['&', '!']) => {
            let has_string_tag = root.tag.as_deref().is_none_or(is_string_tag);
            if has_string_tag && new.is_yaml_string(root) || new.is_encrypted(0) {
                Reading::AsWritten
            } else {
                Reading::Code("a value with a tag or an anchor")
            }
        }
        Form::Scalar(_) if has_eyaml(text) || text.contains('\n') => Reading::Text,
        Form::Scalar(_) if text.starts_with(['|', '>']) || is_plain_string(text) => Reading::Text,
        Form::Scalar(_) => Reading::Lookalike,
        // No anchor has a name such as that in `*.example.com`.
        _ if text.contains(['.', '/']) => Reading::Text,
        _ => Reading::Code("an alias"),
    }
}

/// Whether a text is a number such as `1.10`, which as a version is not `1.1`.
pub(super) fn loses_zero(text: &str) -> bool {
    let fraction = text.split_once('.').map_or("", |(_, fraction)| fraction);
    is_number(text)
        && fraction.len() > 1
        && fraction.ends_with('0')
        && fraction.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn is_number(text: &str) -> bool {
    // Rust also parses `inf` and `nan`.
    text.ends_with(|c: char| c.is_ascii_digit()) && text.parse::<f64>().is_ok()
}
