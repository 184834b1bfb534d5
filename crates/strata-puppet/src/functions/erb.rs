//! ERB templates. If one cannot run to its end, its text says what it reads, and that gives the result an identity.
//!
//! ```erb
//! Listen <%= @port %> on <%= @facts['networking']['ip'] %> as <%= scope['web::user'] %>
//! ```
//!
//! This one reads `$port`, one fact and `$web::user`. While those and the text stay the same, so does the
//! result. A template that computes a name, or lists its variables, reads the whole scope.

use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;
use strata_diagnostics::{SourceFile, Span};
use strata_ruby::Program;
use strata_ruby::syntax::{Form, Kind};
use strata_value::{Key, Origin, Value};

use super::mentions::Mentions;
use crate::bridge::Unfinished;
use crate::bridge::changes::may_notice_frozen;
use crate::bridge::renderings::Renderings;
use crate::environment::loader::module_of;
use crate::environment::{Environment, Reads};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;
use crate::opaque;
use crate::ruby::Parsed;

/// A template, as all hosts share it.
pub(crate) struct ErbFile {
    pub text: ArcStr,
    pub program: Parsed,
    /// The start of its file. An inline template has none.
    pub origin: Origin,
    /// The methods, constants and variables that it defines for later templates too.
    pub lasting_names: Vec<Key>,
    pub may_notice_frozen: bool,
    /// `None` if each host must run it.
    pub renderings: Option<Renderings>,
    has_code: bool,
    mentions: OnceLock<Arc<Mentions>>,
}

impl ErbFile {
    fn new(text: &str, program: Parsed, origin: Origin) -> Arc<Self> {
        let lasting_names = program.as_deref().map_or_default(lasting_names);
        Arc::new(Self {
            text: text.into(),
            renderings: program.as_deref().ok().and_then(Renderings::of),
            program,
            origin,
            lasting_names,
            may_notice_frozen: may_notice_frozen(text),
            has_code: text.contains("<%"),
            mentions: OnceLock::new(),
        })
    }

    pub(super) fn of_file(environment: &Environment, file: &Arc<SourceFile>) -> Arc<Self> {
        Self::new(file.content(), environment.erb_program(file), Origin::at(file.base()))
    }

    pub(crate) fn mentions(&self) -> &Arc<Mentions> {
        self.mentions
            .get_or_init(|| Arc::new(Mentions::of_erb(&self.text, || self.program.clone())))
    }
}

fn lasting_names(program: &Program) -> Vec<Key> {
    let mut names = Vec::new();
    for node in program.code.body.descendants() {
        match &node.kind {
            Kind::Def { name, .. } => names.push(*name),
            Kind::Assign { target, .. } | Kind::Update { target, .. } => {
                if let Kind::Constant { name, .. }
                | Kind::Global(name)
                | Kind::ClassVariable(name) = target.kind
                {
                    names.push(name);
                }
            }
            _ => {}
        }
    }
    names
}

impl Environment {
    /// Finds a readable template in an installed module, by a name such as `web/site.erb`.
    pub(crate) fn erb_file(&self, name: &str, reads: &mut Reads) -> Option<Arc<ErbFile>> {
        self.erb_files.find(Key::new(name), reads, |reads| {
            if self.name_in_module("templates", name).is_some()
                || self.is_missing(module_of(name), reads)
            {
                return None;
            }
            let path = self.module_path_of("templates", name, reads)?;
            Some(ErbFile::of_file(self, &self.text(&path, reads).ok()??))
        })
    }

    /// Parses a template that is in no file. All of it has the place of its call.
    pub(super) fn inline_erb(&self, text: &str, span: Span) -> Arc<ErbFile> {
        self.inline_erbs.get(Key::new(&format!("{}\0{text}", span.start)), || {
            let parsed = Program::parse(
                "(erb)".into(),
                text.into(),
                Form::Erb { trims: true },
                Origin::at(span.start),
            );
            ErbFile::new(text, parsed.map(|it| Arc::new(it.computed())), Origin::NONE)
        })
    }
}

impl Evaluator<'_> {
    pub(super) fn render_erb(&mut self, template: &Arc<ErbFile>, span: Span) -> Outcome<Value> {
        // Only a run records the place of each line.
        if !template.has_code && (!self.provenance.is_kept() || template.program.is_err()) {
            return Ok(Value::string(template.text.as_str()).at(template.origin));
        }
        self.forget_facts();
        let attempt = self.run_template(template, span)?;
        self.place_facts_in(template, span);
        match attempt {
            Ok(text) => Ok(text),
            Err(unfinished) => self.opaque_rendering(template, unfinished, span),
        }
    }

    pub(super) fn opaque_rendering(
        &mut self,
        template: &Arc<ErbFile>,
        unfinished: Unfinished,
        span: Span,
    ) -> Outcome<Value> {
        let mut reach = self.reach(template.mentions())?;
        for earlier in self.templates_behind(template) {
            let more = self.reach(earlier.mentions())?;
            reach.inputs.extend(more.inputs);
            reach.visited.extend(more.visited);
        }
        reach.inputs.extend(unfinished.inputs);
        for input in &reach.inputs {
            self.spend_on(input, span)?;
        }
        let result = opaque::derived_string(
            "template",
            &[&unfinished.cause].into_iter().chain(&reach.inputs).collect::<Vec<_>>(),
        );
        self.add_effects_of_ruby(&reach, &result, span)?;
        let origins = [template.origin].into_iter().chain(reach.inputs.iter().map(Value::origin));
        Ok(self.provenance.computed(result, span, origins))
    }
}
