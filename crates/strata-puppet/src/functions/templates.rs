//! Functions that read the files and templates of modules.

use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_files::path;
use strata_value::{Key, Map, Origin, Value};

use super::Effect::{ReadsFile, RendersText};
use super::FileUse::{Plain, Rendered};
use super::Flow::{Names, Own};
use super::encoding::RawFile;
use super::erb::ErbFile;
use super::{Builtin, Call, MANY, builtin};
use crate::ast::Callable;
use crate::bridge::{Unfinished, server_paths};
use crate::eval::Evaluator;
use crate::eval::budget::check_length;
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::{Text, shown};
use crate::value::{View, flattened, secrecy, text_of, view};
use crate::{Language, SECRET, opaque};

pub(super) const ALL: &[Builtin] = &[
    builtin("epp", 1..=2, Own, epp).with(ReadsFile(Rendered(Language::Epp))),
    builtin("inline_epp", 1..=2, Own, inline_epp).with(RendersText(Language::Epp)),
    builtin("template", 1..=MANY, Own, |call| render_all(call, render_file))
        .with(ReadsFile(Rendered(Language::Erb))),
    builtin("inline_template", 1..=MANY, Own, |call| render_all(call, render_text))
        .with(RendersText(Language::Erb)),
    builtin("file", 1..=MANY, Own, |call| file(call, false)).with(ReadsFile(Plain("files"))),
    builtin("binary_file", 1..=1, Own, binary_file).with(ReadsFile(Plain("files"))),
    builtin("find_file", 1..=MANY, Names, |call| find(call, "files"))
        .with(ReadsFile(Plain("files"))),
    builtin("find_template", 1..=MANY, Names, |call| find(call, "templates"))
        .with(ReadsFile(Plain("templates"))),
    builtin("module_directory", 0..=MANY, Names, module_directory),
];

/// What a name such as `web/site.conf` leads to.
pub(super) enum Source {
    File(Arc<SourceFile>),
    NotUtf8(RawFile),
    /// An opaque string that stands for the content.
    Unseen(Value),
    Missing,
}

fn source(call: &mut Call<'_, '_>, kind: &str, name: &Value) -> Outcome<Source> {
    if let Some(path) = server_paths::made_up(name).and_then(|it| call.evaluator.path_in_site(&it))
    {
        return call.evaluator.source_at(&path::clean(&path));
    }
    match view(name) {
        View::String(text) if !name.marks().contains(SECRET) => {
            call.evaluator.source(kind, name, text)
        }
        View::String(_) | View::Opaque => {
            let mut inputs = vec![name.clone()];
            if kind == "templates" {
                inputs
                    .extend([call.evaluator.whole_scope(), call.evaluator.variables_of_classes()]);
            }
            let content = opaque::derived_string(kind, &Vec::from_iter(&inputs));
            call.evaluator.add_unseen_file(content.clone(), call.span);
            // A template may read more.
            if kind == "files" {
                call.evaluator.narrow_blind_spot(name);
            }
            call.evaluator.log.unseen_paths.push(name.clone());
            Ok(Source::Unseen(content))
        }
        _ => Err(call.error("expects the name of a file")),
    }
}

impl Evaluator<'_> {
    /// `kind` is `files` or `templates`, and `text` is that of `name`.
    pub(super) fn source(&mut self, kind: &str, name: &Value, text: &str) -> Outcome<Source> {
        if let Some(cause) = self.missing_module(text) {
            return Ok(Source::Unseen(opaque::derived_string(kind, &[&cause])));
        }
        // `find_file` returns paths in modules, and only those are Strata's to read.
        let in_module = self.environment.name_in_module(kind, text);
        if in_module.is_none() && path::is_absolute(text) {
            self.log.unseen_paths.push(name.clone());
            return Ok(Source::Unseen(opaque::string(
                "it is a file on the Puppet server",
                &[name],
            )));
        }
        let environment = self.environment;
        let name = in_module.as_deref().unwrap_or(text);
        let Some(path) = environment.module_path_of(kind, name, &mut self.log.reads) else {
            return Ok(Source::Missing);
        };
        self.source_at(&path)
    }

    fn source_at(&mut self, path: &str) -> Outcome<Source> {
        let environment = self.environment;
        let error = match environment.text(path, &mut self.log.reads) {
            Ok(file) => return Ok(file.map_or(Source::Missing, Source::File)),
            Err(error) => error,
        };
        // If the file can be read, the error was about its encoding.
        let Ok(Some(file)) = environment.file(path) else {
            return Err(error.into());
        };
        let name = environment.files.display(path);
        Ok(Source::NotUtf8(RawFile { name, bytes: file.bytes().to_vec() }))
    }
}

fn not_found(call: &Call<'_, '_>, name: &Value) -> Stop {
    call.error(&format!("cannot find `{}`", shown(name)))
}

fn refused(call: &Call<'_, '_>, file: &RawFile) -> Stop {
    call.error(&format!("cannot read `{}`, which is not UTF-8", file.name)).hint("save it as UTF-8")
}

fn file(call: &mut Call<'_, '_>, is_binary: bool) -> Outcome<Value> {
    for (at, name) in call.arguments.iter().enumerate() {
        // Puppet passes undef to `file` as an empty string, which names no file.
        if matches!(view(name), View::Undef) {
            continue;
        }
        match source(call, "files", name)? {
            Source::File(file) => {
                let text = if is_binary { &**file.text() } else { file.content() };
                let content = Value::string(text).at(Origin::at(file.base()));
                let is_secret = call.evaluator.host.is_secret(file.text());
                return Ok(if is_secret { content.marked(SECRET) } else { content });
            }
            Source::NotUtf8(file) if file.is_wide() && !is_binary => {
                return Err(refused(call, &file));
            }
            Source::NotUtf8(file) => return Ok(file.content()),
            Source::Unseen(content) if at + 1 == call.arguments.len() => return Ok(content),
            Source::Unseen(content) => {
                return Ok(opaque::derived_string(
                    "file",
                    &[&content, &Value::list(call.arguments.to_vec())],
                ));
            }
            Source::Missing => {}
        }
    }
    Err(not_found(call, call.get(0)))
}

fn binary_file(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let content = file(call, true)?;
    let binary = call.evaluator.type_named("Binary", call.span)?.value.clone();
    call.evaluator.call_function(
        "new".into(),
        &[binary, content, Value::string("%r")],
        None,
        call.span,
    )
}

fn find(call: &mut Call<'_, '_>, kind: &str) -> Outcome<Value> {
    let evaluator = &mut *call.evaluator;
    for name in flattened(call.arguments) {
        let name = text_of(&name)
            .filter(|it| !path::is_absolute(it) && evaluator.missing_module(it).is_none());
        let path = evaluator.environment.module_path_of(
            kind,
            name.ok_or(Stop::Unsupported)?,
            &mut evaluator.log.reads,
        );
        if let Some(path) = path {
            evaluator.log.reads.insert(Key::new(&path));
            if evaluator.environment.files.exists(&path) {
                return Ok(Value::string(&*path));
            }
        }
    }
    Ok(Value::NULL)
}

fn module_directory(call: &mut Call<'_, '_>) -> Outcome<Value> {
    for name in flattened(call.arguments) {
        let name = text_of(&name).ok_or_else(|| call.error("expects the names of modules"))?;
        let evaluator = &mut *call.evaluator;
        if let Some(cause) = evaluator.missing_module(name) {
            return Ok(opaque::derived_string(call.name, &[&cause]));
        }
        if let Some(directory) = evaluator.environment.module(name, &mut evaluator.log.reads) {
            evaluator.log.reads.insert(Key::new(&directory));
            return Ok(server_paths::of_module(name));
        }
    }
    Ok(Value::NULL)
}

fn epp(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let name = call.get(0);
    let mut found = source(call, "templates", name)?;
    if let Source::Missing = found {
        let mut longer = Text::of(name);
        longer.text.push_str(".epp");
        found = source(call, "templates", &longer.into_value())?;
    }
    let file = match found {
        Source::File(file) => file,
        Source::NotUtf8(file) => return Err(refused(call, &file)),
        Source::Unseen(content) => {
            return Ok(opaque::derived_string("epp", &[&content, call.get(1)]));
        }
        Source::Missing => return Err(not_found(call, name)),
    };
    let template =
        call.evaluator.environment.template(Key::new(file.name()), || Arc::clone(&file))?;
    let global = call.evaluator.scopes.current().global;
    let (arguments, span) = (arguments(call, &template)?, call.span);
    let text =
        call.evaluator.in_bare_scope(global, |it| it.call_template(&template, &arguments, span));
    text.map_err(|stop| stop.via(span, "rendered here"))
}

fn inline_epp(call: &mut Call<'_, '_>) -> Outcome<Value> {
    // The text of a template is quoted in its errors.
    if call.get(0).marks().contains(SECRET) {
        return Err(Stop::Unsupported);
    }
    let text = call.string(0)?;
    let environment = call.evaluator.environment;
    let add = || environment.sources.add("(inline template)", text.into());
    let template = environment
        .template(Key::new(&format!("\0{text}")), add)
        .map_err(|it| Stop::from(it).via(call.span, "rendered here"))?;
    let arguments = arguments(call, &template)?;
    call.evaluator
        .call_template(&template, &arguments, call.span)
        .map_err(|stop| stop.via(call.span, "rendered here"))
}

fn arguments(call: &mut Call<'_, '_>, template: &Callable) -> Outcome<Map> {
    let hash = call.get(1);
    match view(hash) {
        View::Undef => Ok(Map::default()),
        View::Opaque if template.parameters.is_some() => {
            let unknown = |name: Key| (name, opaque::derived("[]", &[hash, &name.to_value()]));
            Ok(template.parameters().iter().map(|it| unknown(it.name)).collect())
        }
        View::Hash(map) if hash.marks().is_empty() => Ok(map.clone()),
        _ => Ok(call
            .hash(1)?
            .map_values(|_, entry| entry.value.clone().marked(secrecy(hash.marks())))),
    }
}

/// Joins the results of all arguments.
fn render_all(
    call: &mut Call<'_, '_>,
    render: fn(&mut Call<'_, '_>, &Value) -> Outcome<Value>,
) -> Outcome<Value> {
    if let [only] = call.arguments {
        let text = render(call, only)?;
        let origins = [text.origin(), only.origin()];
        return Ok(call.evaluator.provenance.computed(text, call.span, origins));
    }
    let mut text = Text::default();
    let mut origins = Vec::new();
    for argument in call.arguments {
        let part = render(call, argument)?;
        call.evaluator.texts.push(&mut text, &part);
        check_length(text.text.len(), call.span)?;
        origins.push(part.origin());
    }
    let text = call.evaluator.texts.finish(&mut text);
    Ok(call.evaluator.provenance.computed(text, call.span, origins))
}

fn render_file(call: &mut Call<'_, '_>, name: &Value) -> Outcome<Value> {
    let environment = call.evaluator.environment;
    if let Some(template) =
        name.as_str().and_then(|name| environment.erb_file(name, &mut call.evaluator.log.reads))
    {
        return call.evaluator.render_erb(&template, call.span);
    }
    match source(call, "templates", name)? {
        Source::File(file) => {
            call.evaluator.render_erb(&ErbFile::of_file(environment, &file), call.span)
        }
        Source::NotUtf8(file) if file.is_refused_as_erb() => Err(refused(call, &file)),
        Source::NotUtf8(file) => without_running(call, &file.lossy_text(), file.content()),
        Source::Unseen(content) => Ok(content),
        Source::Missing => Err(not_found(call, name)),
    }
}

fn render_text(call: &mut Call<'_, '_>, given: &Value) -> Outcome<Value> {
    let template = Text::of(given);
    if !template.text.contains("<%") {
        return Ok(template.into_value());
    }
    if opaque::is_in(given) {
        return without_running(call, &template.text, given.clone());
    }
    // Errors, keys and paths would show parts of the code.
    if template.marks.contains(SECRET) {
        return without_running(
            call,
            &template.text,
            opaque::value("Strata does not run a secret as a template", &[given]),
        );
    }
    let inline = call.evaluator.environment.inline_erb(&template.text, call.span);
    call.evaluator.render_erb(&inline, call.span)
}

fn without_running(call: &mut Call<'_, '_>, text: &str, cause: Value) -> Outcome<Value> {
    let template = call.evaluator.environment.inline_erb(text, call.span);
    call.evaluator.opaque_rendering(&template, Unfinished { cause, inputs: Vec::new() }, call.span)
}
