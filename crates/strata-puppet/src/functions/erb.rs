//! ERB templates, which are opaque. Their text says what they read, and that gives them an identity.
//!
//! ```erb
//! Listen <%= @port %> on <%= @facts['networking']['ip'] %> as <%= scope['web::user'] %>
//! ```
//!
//! This one reads `$port`, one fact and `$web::user`. While those and the text stay the same, so does the
//! result. A template that computes a name, or lists its variables, reads the whole scope.

use std::sync::Arc;

use smallvec::SmallVec;
use strata_diagnostics::SourceFile;
use strata_value::{Key, Origin, Value};

use super::Call;
use super::encoding::without_bom;
use super::mentions::Mentions;
use crate::environment::loader::module_of;
use crate::environment::{Environment, Reads};
use crate::eval::stop::Outcome;
use crate::{Language, opaque};

/// A template, as all hosts share it.
pub(crate) struct ErbFile {
    mentions: Arc<Mentions>,
    reason: String,
    /// The result, if it has no code.
    plain: Option<Value>,
    origin: Origin,
}

impl ErbFile {
    /// `id` tells its text from all others.
    pub(super) fn new(environment: &Environment, name: &str, id: Key, text: &str) -> Self {
        let mentions = environment.mentions.get(id, || {
            Arc::new(Mentions::of_erb(text, || crate::ruby::parse_text(text, Language::Erb)))
        });
        let plain = mentions.text.is_none().then(|| Value::string(text));
        Self { mentions, reason: format!("{name} is ERB"), plain, origin: Origin::NONE }
    }

    pub(super) fn of_file(environment: &Environment, name: &str, file: &SourceFile) -> Self {
        Self {
            origin: Origin::at(file.base()),
            ..Self::new(environment, name, Key::new(file.name()), without_bom(file.text()))
        }
    }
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
            let file = self.text(&path, reads).ok()??;
            Some(Arc::new(ErbFile::of_file(self, name, &file)))
        })
    }
}

/// Returns the result of a template. `origins` gets those of its inputs.
pub(super) fn render(
    call: &mut Call<'_, '_>,
    template: &ErbFile,
    origins: &mut Vec<Origin>,
) -> Outcome<Value> {
    if call.evaluator.provenance.is_kept() {
        origins.push(template.origin);
    }
    if let Some(text) = &template.plain {
        return Ok(text.clone());
    }
    let reach = call.evaluator.reach(&template.mentions)?;
    if call.evaluator.provenance.is_kept() {
        origins.extend(reach.inputs.iter().map(Value::origin));
    }
    call.spend(reach.inputs.iter().map(|it| 1 + it.content_len() as usize).sum())?;
    let inputs: SmallVec<[_; 16]> = reach.inputs.iter().collect();
    let result = opaque::string(&template.reason, &inputs);
    call.evaluator.add_effects_of_ruby(&reach, &result, call.span);
    for name in reach.visited.iter().flat_map(|it| &it.changed) {
        call.evaluator.blur_variable(*name, &result);
    }
    Ok(result)
}
