//! The files that Ruby loads or reads.

use std::sync::Arc;

use strata_files::path;
use strata_files::path::file_name;
use strata_ruby::{Encoding, Program, Result, Text, Value};
use strata_value::{Key, Origin};

use super::Session;
use super::server_paths::{self, SERVER, SERVER_PATH};
use crate::environment::Environment;
use crate::eval::Evaluator;
use crate::ruby::has_stray_bytes;
use crate::{Language, ParsedFile, opaque};

impl Environment {
    /// Returns `web/templates/a.erb` for a path in the module `web`.
    fn below_module_path(&self, path: &str) -> Option<String> {
        let layout = &self.layout;
        if let Some(rest) = layout.module_path.iter().find_map(|base| below(path, base)) {
            return Some(rest.to_owned());
        }
        Some(format!("{}/{}", layout.own_module.as_ref()?, below(path, &layout.directory)?))
    }

    /// Names a file alike in all revisions, because a reason is part of an opaque value. It takes the name of a source.
    pub(super) fn short_name<'n>(&self, name: &'n str) -> &'n str {
        let mut bases = self.layout.module_path.iter().chain([&self.layout.directory]);
        let shortened = bases.find_map(|base| {
            let shown = self.files.display(&path::clean(&format!("{base}/_")));
            name.strip_prefix(shown.strip_suffix('_')?)
        });
        shortened.unwrap_or(name)
    }
}

fn below<'p>(path: &'p str, directory: &str) -> Option<&'p str> {
    match path::clean(directory).as_str() {
        "." | "" => Some(path),
        directory => path.strip_prefix(directory)?.strip_prefix('/'),
    }
}

/// Whether a path stays below its directory, and has no hidden part.
fn is_plain(path: &str) -> bool {
    !path::is_absolute(path)
        && !path.contains('\\')
        && !path.split('/').any(|it| it.starts_with('.'))
}

impl Evaluator<'_> {
    /// Returns the path in the site, if it is in a module or in the environment's `lib`.
    pub(crate) fn path_in_site(&mut self, given: &str) -> Option<String> {
        let environment = self.environment;
        let given = path::clean(given);
        let has_path = self.bridge.backends.has_path();
        let is_data = |rest: &str| has_path && is_plain(rest) && !rest.starts_with("modules/");
        let in_module = match below(&given, &format!("/{SERVER}")) {
            Some(rest) if rest.starts_with("lib/") || is_data(rest) => {
                return Some(path::join(&environment.layout.directory, rest));
            }
            Some(rest) => rest.strip_prefix("modules/")?.to_owned(),
            // `find_file` and `find_template` give paths in the site.
            None => {
                ["files", "templates"]
                    .iter()
                    .find_map(|it| environment.name_in_module(it, &given))?;
                environment.below_module_path(&given)?
            }
        };
        let (module, rest) = in_module.split_once('/')?;
        // A checkout has hidden files that a server lacks, such as the credentials in `.git`.
        if rest.starts_with('.') || rest.contains('\\') {
            return None;
        }
        Some(path::join(&environment.module(module, &mut self.log.reads)?, rest))
    }
}

impl Session<'_, '_> {
    /// `__FILE__`
    pub(super) fn path_on_server(&mut self, program: &Program) -> Result {
        let environment = self.evaluator.environment;
        // Such as `(erb)` or `(eval)`.
        if program.path.starts_with('(') {
            return Ok(self.ruby.string(program.path.clone()));
        }
        let in_module = environment.below_module_path(&program.path);
        // A template that only prints its path keeps the rest of its text known.
        let is_printed = self.template.is_some()
            && !["File.", "require"].iter().any(|it| program.text.contains(it));
        match (in_module, below(&program.path, &environment.layout.directory)) {
            (Some(rest), _) if is_printed => {
                let path = self.ruby.string("");
                self.ruby.append(path, self.ruby.opaque(opaque::string(SERVER_PATH, &[])))?;
                self.ruby.append(path, self.ruby.string(format!("/{rest}")))?;
                Ok(path)
            }
            (Some(rest), _) => Ok(self.module_on_server(&rest)),
            (None, Some(rest)) => Ok(self.ruby.string(format!("/{SERVER}/{rest}"))),
            (None, None) => Err(self.ruby.outside("`__FILE__`")),
        }
    }

    pub(super) fn module_on_server(&self, name: &str) -> Value {
        self.ruby.string(server_paths::in_modules(name))
    }

    /// The option `path` of a backend.
    pub(super) fn data_path_on_server(&self, path: &str) -> Result {
        let environment = self.evaluator.environment;
        let path = path::clean(path);
        if let Some(rest) = environment.below_module_path(&path) {
            return Ok(self.module_on_server(&rest));
        }
        match below(&path, &environment.layout.directory) {
            Some(rest) if is_plain(rest) => Ok(self.ruby.string(format!("/{SERVER}/{rest}"))),
            _ => Err(self.ruby.outside("a path outside the environment")),
        }
    }

    fn file_at(&mut self, path: &str) -> Result<Option<Arc<ParsedFile>>> {
        const STEPS_OF_A_READ: usize = 500;
        self.ruby.spend(STEPS_OF_A_READ)?;
        let environment = self.evaluator.environment;
        self.evaluator.log.reads.insert(Key::new(&path::clean(path)));
        match environment.file(path) {
            Ok(Some(file)) => Ok(Some(file)),
            Ok(None) if !environment.files.exists(path) => Ok(None),
            _ => Err(self.ruby.outside("a directory or an unreadable file")),
        }
    }

    /// Finds the file for a path as Ruby has it, and notes the read.
    pub(super) fn file_on_server(&mut self, path: &str) -> Result<Option<Arc<ParsedFile>>> {
        let path = self.evaluator.path_in_site(path);
        self.file_at(&path.ok_or_else(|| self.ruby.outside("reading a file"))?)
    }

    pub(super) fn content_of(&mut self, path: &str) -> Result<Option<Value>> {
        let ruby = self.ruby;
        let Some(file) = self.file_on_server(path)? else { return Ok(None) };
        self.evaluator.bridge.backends.note_read(&file);
        let content = ruby.string(Text::new(file.bytes().to_vec(), Encoding::Utf8));
        let content = ruby.at(content, Origin::at(file.source().base()));
        Ok(Some(if self.evaluator.host.is_secret(file.text()) {
            content.secret()
        } else {
            content
        }))
    }

    /// Finds the file for `require`. It is `None` for a part of Puppet.
    pub(super) fn helper(
        &mut self,
        name: &str,
        load_path: &[String],
    ) -> Result<Option<Arc<Program>>> {
        let file = format!("{name}.rb");
        let mut paths = Vec::new();
        if path::is_absolute(name) {
            paths.extend(self.evaluator.path_in_site(&file));
        } else if !name.contains("..") {
            paths.extend(
                load_path
                    .iter()
                    .filter_map(|it| self.evaluator.path_in_site(&format!("{it}/{file}"))),
            );
            paths.extend(
                self.evaluator
                    .environment
                    .plugin(&format!("lib/{file}"), &mut self.evaluator.log.reads),
            );
        }
        for path in paths {
            if let Some(file) = self.file_at(&path)? {
                return self.program_of(&file).map(Some);
            }
        }
        if name == "puppet_x" {
            // This file of Puppet only starts the namespace for the helpers of modules.
            let text = "module PuppetX; end";
            return Ok(crate::ruby::parse("puppet_x.rb", text, Language::Ruby, Origin::NONE).ok());
        }
        if matches!(name.split('/').next(), Some("puppet" | "facter" | "hiera" | "semantic_puppet"))
        {
            return Ok(None);
        }
        let shown = if path::is_absolute(name) { file_name(name) } else { name };
        Err(self.ruby.outside(format!("`require '{shown}'`")))
    }

    pub(super) fn program_of(&mut self, file: &ParsedFile) -> Result<Arc<Program>> {
        match file.program(Language::Ruby) {
            Ok(program) if file.is_utf8() || !has_stray_bytes(&program) => Ok(program),
            Ok(_) => Err(self.ruby.unsupported("code that is not UTF-8")),
            Err(error) => Err(self.unparsed(&error, Some(file.source().base()))),
        }
    }
}
