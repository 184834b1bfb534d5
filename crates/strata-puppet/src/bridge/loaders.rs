//! The helpers of Puppet and of stdlib that read a file.

use strata_diagnostics::without_bom;
use strata_ruby::{Builtin, Call, Result, Stop, Type, Value, Vm, method};
use strata_value::Key;

use super::library::constant;
use super::{Data, Session, server_paths, unsupported};
use crate::functions::ruby::Script;

pub(super) static FILE_SYSTEM: Builtin = Builtin::module("Puppet::FileSystem").class_methods(&[&[
    method("exist? file? read binread", 1..=2, |vm, call| {
        let mut on_file = *call;
        on_file.this = constant(vm, "File")?;
        vm.call(&on_file)
    }),
    method("read_preserve_line_endings", 1..=1, read_without_mark),
]]);

pub(super) static FILES: Builtin =
    Builtin::module("Puppet::Parser::Files").class_methods(&[&[method(
        "find_file find_template",
        2..=2,
        |vm, call| {
            if vm.str(call.get(0))?.starts_with('/') {
                Ok(call.get(0))
            } else {
                Err(unsupported(vm, call))
            }
        },
    )]]);

fn read_without_mark(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.str(vm.send(constant(vm, "File")?, "read", call.arguments)?)?;
    Ok(vm.string(without_bom(&text)))
}

impl Session<'_, '_> {
    /// Stands in for `loadyaml` and `loadjson` of stdlib with the path of a module, and returns `None` for other calls.
    ///
    /// Their Ruby asks for the server's release to choose a parser. This reads what all of those parsers agree on.
    pub(super) fn load_data(
        &mut self,
        script: &Script,
        arguments: &[Data],
    ) -> Result<Option<Data>> {
        let ruby = self.ruby;
        let (module, method) = match script.name.as_str() {
            Some("loadyaml") => ("YAML", "safe_load"),
            Some("loadjson") => ("JSON", "parse"),
            _ => return Ok(None),
        };
        let path = arguments.first().and_then(server_paths::made_up);
        let Some(path) = path.filter(|_| script.is_of_stdlib()) else { return Ok(None) };
        let default = arguments.get(1).cloned().unwrap_or(Data::NULL);

        // Each call makes new objects, so a host can take the shared ones only once.
        let shared = &self.evaluator.environment.loaded_data;
        let name = Key::new(&format!("{} {path}", self.span.start));
        let may_share = !self.evaluator.provenance.is_kept()
            && self.evaluator.bridge.loaded_data.insert(path.clone());
        if may_share && let Some(data) = shared.known(name) {
            self.file_on_server(&path)?;
            return Ok(Some(data));
        }
        let Some(text) = self.content_of(&path)? else { return Ok(Some(default)) };

        let allows_aliases = script.file.text().contains("aliases: true");
        let given = [text, ruby.hash([(Value::symbol("aliases"), allows_aliases.into())])?];
        let mut parse = Call::new(constant(&ruby.with(self), module)?, Key::new(method), &given);
        parse.has_keywords = true;
        let parsed = ruby.with(self).call(&parse);
        match parsed {
            Ok(data) if matches!(ruby.type_of(data)?, Type::Hash | Type::Array) => {
                let data = self.data_of(data)?;
                if may_share && !data.contains_marks() {
                    shared.get(name, || data.clone());
                }
                Ok(Some(data))
            }
            Ok(data) if module == "YAML" && ruby.is_nil(data)? => Ok(Some(default)),
            Ok(_) | Err(Stop::Raise(_)) => {
                Err(ruby.unsupported(format!("this file for `{}`", script.name)))
            }
            Err(stop) => Err(stop),
        }
    }
}
