//! Finds code that Puppet accepts, but that hardly does what its author means.

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_ruby::syntax::{Kind, Node};

use super::{Checker, NameKind};
use crate::ast::{Declaration, Expr, Form};
use crate::ruby::nodes::word;
use crate::{Language, ParsedFile};

/// The methods and functions that templates call for their result alone.
const READERS: &str = "[] capitalize dig downcase fetch first join last length lookup lookupvar size sort strip \
    to_i to_json to_s to_yaml upcase";

impl Checker<'_> {
    /// Finds `content => 'puppet:///…'`, which writes the URL into the file.
    pub(super) fn check_contents(&mut self, declaration: &Declaration) {
        for setting in declaration.bodies.iter().flat_map(|(_, settings)| settings) {
            if setting.name.map(word) == Some("content") && is_puppet_url(&setting.value) {
                let warning =
                    Diagnostic::warning("puppet-error", "the `content` is a `puppet://` URL")
                        .at(setting.value.span, "")
                        .note("the file gets the URL itself as its text")
                        .hint("write `source` instead of `content`");
                self.add_without_name(NameKind::UrlAsContent, warning);
            }
        }
    }

    /// Finds `<% @name %>`.
    pub(super) fn check_erb_tags(&mut self, file: &ParsedFile) {
        let Ok(program) = file.program(Language::Erb) else { return };
        let skipped = crate::ruby::start_of(&program, file.text());
        // The target of an assignment comes right after it, and has the same span.
        let mut assignment = None;
        for node in program.code.body.descendants() {
            if matches!(node.kind, Kind::Assign { .. } | Kind::Update { .. }) {
                assignment = Some(node.span);
            } else if assignment != Some(node.span) && is_ruby_value(node) {
                let range = node.span.start as usize + skipped..node.span.end as usize + skipped;
                self.check_tag(file.source(), file.source().span(range));
            }
        }
    }

    /// Finds `<% $name %>`.
    pub(super) fn check_epp_tags(&mut self, file: &SourceFile, parts: &[&Expr]) {
        for part in parts {
            let is_value = match &part.kind {
                Form::Variable(_) | Form::Access(..) => true,
                Form::Call(call) => call.block.is_none() && is_reader(word(call.name)),
                _ => false,
            };
            if is_value {
                self.check_tag(file, part.span);
            }
        }
    }

    /// Warns of a value that is all the code of a tag without `=`.
    fn check_tag(&mut self, file: &SourceFile, value: Span) {
        let offset = |address: u32| address.saturating_sub(file.base()) as usize;
        let Some(before) = file.text().get(..offset(value.start)) else { return };
        let Some(after) = file.text().get(offset(value.end)..) else { return };
        let opens = ["<%", "<%-"].iter().any(|opener| before.trim_end().ends_with(opener));
        let closes = ["%>", "-%>"].iter().any(|closer| after.trim_start().starts_with(closer));
        if opens && closes {
            let warning = Diagnostic::warning("puppet-error", "the tag does not print this value")
                .at(value, "")
                .hint("open the tag with `<%=`");
            self.add_without_name(NameKind::SilentTag, warning);
        }
    }
}

/// Whether a string is one word that starts with `puppet://`.
fn is_puppet_url(value: &Expr) -> bool {
    let parts = match &value.kind {
        Form::Interpolated(parts) => parts,
        _ => std::slice::from_ref(value),
    };
    let start = parts.first().and_then(Expr::literal_text);
    start.is_some_and(|text| text.starts_with("puppet://"))
        && !parts.iter().filter_map(Expr::literal_text).any(|text| text.contains([' ', '\n']))
}

fn is_ruby_value(node: &Node) -> bool {
    match &node.kind {
        Kind::InstanceVariable { .. } | Kind::Local(_) => true,
        Kind::Call(call) => call.arguments.block.is_none() && is_reader(word(call.name)),
        _ => false,
    }
}

fn is_reader(name: &str) -> bool {
    READERS.split(' ').any(|reader| reader == name)
}
