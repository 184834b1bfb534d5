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
use crate::ast::Variable;
use crate::environment::loader::module_of;
use crate::environment::{Environment, Reads};
use crate::eval::stop::Outcome;
use crate::lexer::{is_word, run};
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
        let mentions = environment.mentions.get(id, || Arc::new(Mentions::of_erb(text)));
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

impl Mentions {
    pub(super) fn of_erb(text: &str) -> Self {
        let mut erb = Self::default();
        if text.contains("<%") {
            erb.text = Some(Self::identity_of(text));
            erb.add_erb(text);
        }
        erb
    }

    fn add_erb(&mut self, text: &str) {
        let tags = text.split("<%").skip(1).filter(|tag| !tag.starts_with(['#', '%']));
        let code: Vec<_> =
            tags.map(|tag| &tag[..positions(tag, "%>").next().unwrap_or(tag.len())]).collect();
        for tag in &code {
            for rest in after(tag, "@") {
                let (name, rest) = rest.split_at(run(rest.as_bytes(), is_word));
                self.add_ruby_variable(name, rest);
            }
        }
        let code = code.join("\n");
        self.reads_tags |=
            ["classes", "tags", "all_tags"].into_iter().any(|name| is_called(&code, name));
        self.add_disk_reads(&code);
        self.changed.extend(changed_variables(&code));
        self.add_ruby(text, Language::Erb);
    }

    pub(super) fn add_disk_reads(&mut self, code: &str) {
        let readers = ["File.", "IO.", "Dir.", "Dir[", "load_file", "ERB.new", "`", "%x"];
        if has_any(code, &readers) {
            let lines = code.lines().filter(|line| has_any(line, &readers));
            self.disk_reads.extend(lines.map(Value::string));
        }
    }

    /// `rest` may start with keys, as in `['os']['family']`.
    fn add_ruby_variable(&mut self, name: &str, mut rest: &str) {
        if name.is_empty() {
            return;
        }
        let mut variable = Variable::named(name);
        while let Some((key, after)) = rest.strip_prefix('[').and_then(literal)
            && let Some(after) = after.strip_prefix(']')
        {
            variable.follow(key);
            rest = after;
        }
        self.add_variable(variable);
    }
}

/// Lists the rest of the code after each occurrence of a word.
fn after<'c>(code: &'c str, word: &'static str) -> impl Iterator<Item = &'c str> {
    positions(code, word).map(move |at| &code[at + word.len()..])
}

/// Finds a word that is not empty. Tags are so short that `match_indices` would take longer to set up.
fn positions(code: &str, word: &str) -> impl Iterator<Item = usize> {
    let starts = memchr::memchr_iter(word.as_bytes()[0], code.as_bytes());
    starts.filter(move |at| code[*at..].starts_with(word))
}

fn has_any(code: &str, words: &[&str]) -> bool {
    words.iter().any(|word| code.contains(word))
}

/// Whether the code has a bare name that it does not assign.
fn is_called(code: &str, name: &'static str) -> bool {
    positions(code, name).any(|at| {
        let rest = &code[at + name.len()..];
        let is_start = |byte: u8| !is_word(byte) && !b".@:'\"|".contains(&byte);
        code[..at].bytes().next_back().is_none_or(is_start)
            && !rest.bytes().next().is_some_and(is_word)
            && !rest.starts_with(" = ")
    })
}

/// Finds the variables that Ruby changes in place, as in `@list << 1`, or in `own = @list` and `own.push(1)`.
fn changed_variables(code: &str) -> Vec<Key> {
    const CHANGES: [&str; 8] =
        ["<<", ".push", ".concat", ".unshift", ".shift", ".pop", ".delete", ".store"];
    let is_name = |it: char| it.is_ascii_alphanumeric() || matches!(it, '_' | '@');
    let is_change = |rest: &str| {
        let method = rest.strip_prefix('.').map(|it| it.trim_start_matches(is_name));
        let element =
            rest.strip_prefix('[').and_then(|it| it.split_once(']')).map(|it| it.1.trim_start());
        let sets_element = element.is_some_and(|it| {
            it.starts_with("||=") || it.starts_with('=') && !it[1..].starts_with(['=', '~', '>'])
        });
        CHANGES.iter().any(|it| rest.trim_start().starts_with(it))
            || method.is_some_and(|it| it.starts_with('!') && !it.starts_with("!="))
            || sets_element
    };
    let is_changed = |name: &str| {
        code.match_indices(name)
            .any(|(at, _)| !code[..at].ends_with(is_name) && is_change(&code[at + name.len()..]))
    };
    let mut changed = Vec::new();
    for (at, _) in code.match_indices('@') {
        let (name, rest) = code[at..].split_at(1 + run(&code.as_bytes()[at + 1..], is_word));
        let assigned =
            code[..at].trim_end().strip_suffix('=').filter(|_| !rest.starts_with(['.', '[']));
        let alias = assigned.and_then(|it| it.trim_end().rsplit(|it| !is_name(it)).next());
        if is_change(rest) || alias.is_some_and(|alias| !alias.is_empty() && is_changed(alias)) {
            changed.push(Key::new(&name[1..]));
        }
    }
    changed
}

/// Reads a quoted string without interpolation. Returns it and the text after it.
fn literal(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|it| matches!(it, '\'' | '"'))?;
    let (content, rest) = text[1..].split_once(quote)?;
    let is_whole = !content.contains("#{") && !rest.trim_start().starts_with('+');
    is_whole.then_some((content, rest))
}
