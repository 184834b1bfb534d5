//! Sketches lookups, the loops that they make, and the templates without a syntax tree.

use strata_value::{Key, Value};

use super::{Sketch, unknown};
use crate::jinja::arguments::Arguments;
use crate::jinja::parse::Syntax;
use crate::jinja::special::{self, HOSTVARS, VARS};
use crate::jinja::{Evaluator, filters};
use crate::plays::members;
use crate::shape::{self, HOLE, OR};

impl Evaluator<'_> {
    /// Sketches the items of `loop` or of a `with_…`. The value is a list if Strata can tell them apart.
    pub(crate) fn sketch_items(&self, keyword: &str, written: &Value) -> Sketch {
        self.start(|| {
            self.note(keyword);
            let terms = members(Some(&self.settle(&self.defer(written, None))));
            let is_list = written.as_seq().is_some()
                || !special::is_failure(terms.first().unwrap_or(written));
            let arguments = Arguments { positional: &terms, named: &[] };
            match keyword.trim_start_matches("with_") {
                "loop" | "list" if is_list || terms.len() > 1 => Value::list(terms),
                "items" if is_list || terms.len() > 1 => Value::list(
                    terms.iter().flat_map(|term| members(Some(term))).collect::<Vec<_>>(),
                ),
                // The item of `query('first_found', …)` keeps its names.
                "loop" | "list" | "items" => terms[0].clone(),
                "first_found" => {
                    Value::list(vec![self.sketch_lookup("first_found", &arguments, None)])
                }
                plugin => self.sketch_lookup(plugin, &arguments, None),
            }
        })
    }

    pub(super) fn sketch_lookup(
        &self,
        plugin: &str,
        arguments: &Arguments<'_, '_>,
        host: Option<&str>,
    ) -> Value {
        self.note(plugin);
        // Ansible evaluates the templates in a term that is a constant.
        let terms = arguments.positional.iter().map(|term| match term.as_str() {
            Some(_) => self.defer(term, host),
            None => term.clone(),
        });
        let terms: Vec<_> = terms.map(|term| self.consume(&term)).collect();
        let options = arguments.named.iter().map(|(name, it)| (Key::new(name), self.consume(it)));
        let options = Value::map(options.collect::<strata_value::Map>());
        let names: Vec<_> = terms.iter().map(special::shape).collect();
        let sketch_file = |text: &str| self.sketch_text(text, Syntax::OF_FILES, host);
        match filters::short_name(plugin) {
            "first_found" => return special::partial(&names_to_try(&terms, &options)),
            "fileglob" if names.iter().all(|name| shape::is_exact(name)) => {
                let files = names.iter().flat_map(|glob| self.variables.glob(glob));
                return Value::list(files.map(|file| special::partial(&file)).collect::<Vec<_>>());
            }
            "fileglob" if let [glob] = &names[..] => {
                let name = glob.replace(['*', '?'], HOLE);
                self.may_read("files", &name);
                return special::partial(&name);
            }
            "file" | "unvault" => names.iter().for_each(|name| self.may_read("files", name)),
            "template" => {
                for name in &names {
                    self.may_render(name, &sketch_file);
                }
            }
            "vars" if let [name] = &names[..] => {
                let value = self.variables_of(&special::new(VARS, ""), name);
                return if special::is(special::UNDEFINED, &value) { unknown() } else { value };
            }
            "vars" => {
                for name in &names {
                    self.consume(&self.variables_of(&special::new(VARS, ""), name));
                }
            }
            "community.general.merge_variables" => drop(self.consume(&special::new(VARS, ""))),
            "varnames" => self.note(&self.names_like(host, HOLE)),
            "inventory_hostnames" => drop(self.consume(&self.sketch_variable(None, "groups"))),
            // Any other plug-in may take a word for a file, as `pipe` and `ini` do.
            plugin => {
                let reads_files = ["lines", "pipe"].contains(&plugin) || plugin.contains("file");
                let options = options.leaves().map(|(_, option)| special::shape(option));
                let texts = terms.iter().filter(|it| it.depth() == 0).map(special::shape);
                for text in texts.chain(options).filter(|_| plugin != "env") {
                    for word in
                        shape::arguments(&text).filter(|it| reads_files || !shape::is_blank(it))
                    {
                        self.may_read("files", &word.replace('*', HOLE));
                    }
                }
            }
        }
        unknown()
    }

    /// A text without a syntax tree may read all that its names can reach.
    pub(super) fn sketch_unparsed<'n>(
        &self,
        text: &str,
        names: impl Iterator<Item = &'n str>,
        host: Option<&str>,
    ) -> Value {
        self.note(text);
        let sketch_file = |text: &str| self.sketch_text(text, Syntax::OF_FILES, host);
        for name in names {
            match name {
                "hostvars" => drop(self.consume(&special::new(HOSTVARS, ""))),
                "extends" | "import" | "include" => self.may_render(HOLE, &sketch_file),
                "lookup" | "q" | "query" | "vars" => {
                    self.may_read("files", HOLE);
                    self.may_render(HOLE, &sketch_file);
                    self.consume(&special::new(VARS, ""));
                }
                _ => drop(self.consume(&self.sketch_variable(host, name))),
            }
        }
        unknown()
    }
}

/// Returns the shape for the names that `first_found` tries. A term is a name, a list, or a map with `files` and `paths`.
fn names_to_try(terms: &[Value], options: &Value) -> String {
    let option = |map: &Value, name| {
        let texts = members(crate::plays::member(map, name)).into_iter();
        let texts: Vec<_> = texts.map(|it| special::shape(&it)).collect();
        let names = texts.iter().flat_map(|text| text.split([',', ';']));
        names.map(str::to_owned).collect::<Vec<_>>()
    };
    let mut names = String::new();
    for term in if terms.is_empty() { std::slice::from_ref(options) } else { terms } {
        if let Some(inner) = term.as_seq() {
            names += &names_to_try(inner, options);
            continue;
        }
        let is_map = term.as_map().is_some();
        let files = if is_map { option(term, "files") } else { vec![special::shape(term)] };
        let paths = option(if is_map { term } else { options }, "paths");
        let mut directories: Vec<_> = paths.into_iter().map(|path| path + "/").collect();
        directories.resize(directories.len().max(1), String::new());
        for directory in &directories {
            for file in &files {
                names.extend([if file.starts_with('/') { "" } else { directory }, file, OR]);
            }
        }
    }
    names
}
