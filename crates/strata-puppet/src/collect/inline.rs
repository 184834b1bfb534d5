//! Templates that are written as strings. Templates inside those are not read.

use strata_diagnostics::SourceFile;

use super::Collector;
use crate::functions::{Effect, clues, template_arguments};
use crate::pattern::HOLE;
use crate::tree::{Expr, Kind};
use crate::{Language, Lookup, Merge, Owner, Part};

impl<'a> Collector<'a> {
    pub(super) fn template_call(&mut self, function: &str, arguments: &'a [Expr<'a>]) {
        let Some(Effect::RendersText(language)) = Effect::of(function) else { return };
        for argument in template_arguments(language, arguments) {
            let template = self.scopes.take(argument).map_or(argument, |(value, _)| value);
            self.inline_templates.push((template, language));
        }
    }

    /// Runs after the walk, so that the nesting of a template does not add to that of its call.
    pub(super) fn read_inline_templates(&mut self) {
        for (template, language) in std::mem::take(&mut self.inline_templates) {
            let text = match template.kind {
                Kind::String => template.text.to_string(),
                Kind::Interpolated => {
                    let pieces = template.children.iter().step_by(2);
                    pieces.map(|piece| &*piece.text).collect::<Vec<_>>().join(HOLE)
                }
                _ => continue,
            };
            let span = self.span(template);
            for lookup in self.read_template(&text, language) {
                self.found.lookups.push(Lookup { span, inline: true, ..lookup });
            }
        }
    }

    fn read_template(&mut self, text: &str, language: Language) -> Vec<Lookup> {
        let file = SourceFile::without_place("", text.into());
        match crate::parse(text, language) {
            Ok(root) => {
                let inner = Collector::run(&file, &root, Owner::Other);
                self.variables.extend(inner.variables);
                self.modules.extend(inner.modules);
                inner.found.lookups
            }
            // The manifest is valid, and interpolation may complete the template. It may then read
            // any key.
            Err(_) if clues::may_look_up(text) => vec![Lookup {
                function: "lookup".to_owned(),
                key: Part::Computed.into(),
                span: file.span(0..0),
                merge: Merge::Computed,
                ty: None,
                must_find: false,
                inline: true,
                included: None,
            }],
            Err(_) => Vec::new(),
        }
    }
}
