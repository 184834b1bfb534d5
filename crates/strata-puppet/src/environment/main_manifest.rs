//! The main manifest: the code that every host runs first, and the node definitions.

use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostic;
use strata_files::{escape_glob, path};
use strata_ruby_text::Sieve;
use strata_value::Key;

use super::{Environment, Loaded, Reads};
use crate::NodeMatch;
use crate::ast::{Definition, DefinitionKind, Expr, Manifest};

#[derive(Default)]
pub(crate) struct MainManifest {
    /// In the order in which they run.
    pub files: Vec<Arc<Manifest>>,
    /// The text of each of them.
    pub texts: Vec<String>,
    /// Classes and defined types share their names.
    pub definitions: HashMap<Key, Arc<Definition>>,
    pub functions: HashMap<Key, Arc<Definition>>,
    /// Each name or pattern of each node definition, in source order.
    pub nodes: Vec<(NodeMatch, Arc<Definition>)>,
    /// The position in `nodes` by the name that Puppet files each under.
    pub node_names: HashMap<String, usize>,
    /// The patterns among `nodes`, and the position there of each.
    pub patterns: OnceLock<(Sieve, Vec<usize>)>,
    pub reads: Reads,
}

impl Environment {
    /// Whether the main manifest has any file, even one with an error.
    pub fn has_main_manifest(&self) -> bool {
        self.main().map_or(true, |main| !main.files.is_empty())
    }

    pub(crate) fn main(&self) -> Loaded<&MainManifest> {
        self.main.get_or_init(|| self.read_main()).as_ref().map_err(Clone::clone)
    }

    fn read_main(&self) -> Loaded<MainManifest> {
        let mut main = MainManifest::default();
        if self.layout.own_module.is_some() {
            return Ok(main);
        }
        let location = &self.layout.manifest;
        let pattern = path::join(&escape_glob(location), "**/*.pp");
        let mut paths =
            self.files.glob(&pattern).map_err(|it| Diagnostic::error("io", it.message))?;
        paths.sort();
        main.reads.insert(Key::new(&pattern));
        if paths.is_empty() && location.rsplit_once('.').is_some_and(|(_, it)| it == "pp") {
            paths.push(location.clone());
        }
        for path in paths {
            let Some(file) = self.manifest(&path, None, &mut main.reads)? else { continue };
            for definition in &file.definitions {
                main.add(definition)?;
            }
            main.files.push(file);
            main.texts.extend(self.file(&path).ok().flatten().map(|file| file.text().to_owned()));
        }
        for definition in main.files.iter().flat_map(|file| &file.definitions) {
            main.check_class_name(definition)?;
        }
        Ok(main)
    }
}

impl MainManifest {
    /// Lists the statements outside all definitions.
    pub(crate) fn statements(&self) -> impl DoubleEndedIterator<Item = &Expr> {
        self.files.iter().flat_map(|file| &file.statements)
    }

    /// Puppet keeps classes and nodes in one namespace.
    pub(super) fn check_class_name(&self, definition: &Definition) -> Loaded<()> {
        let name = definition.name.as_str().unwrap_or_default();
        if definition.kind == DefinitionKind::Class
            && let Some(at) = self.node_names.get(name)
        {
            let error = Diagnostic::error(
                "puppet-error",
                format!("the class `{name}` has the name of a node"),
            )
            .at(definition.span, "")
            .label(self.nodes[*at].1.span, "the node")
            .hint("write the node's full name, or a regular expression");
            return Err(error.into());
        }
        Ok(())
    }

    fn add(&mut self, definition: &Arc<Definition>) -> Loaded<()> {
        let earlier = match &definition.kind {
            DefinitionKind::Class | DefinitionKind::Define => {
                self.definitions.insert(definition.name, Arc::clone(definition))
            }
            DefinitionKind::Function => {
                self.functions.insert(definition.name, Arc::clone(definition))
            }
            DefinitionKind::Node(matches) => {
                let mut earlier = None;
                for pattern in matches {
                    let position = self.node_names.insert(node_name(pattern), self.nodes.len());
                    earlier = earlier.or(position.map(|at| Arc::clone(&self.nodes[at].1)));
                    self.nodes.push((pattern.clone(), Arc::clone(definition)));
                }
                earlier
            }
        };
        let Some(earlier) = earlier else { return Ok(()) };
        let error = Diagnostic::error("puppet-error", "this is already defined")
            .at(definition.span, "")
            .label(earlier.span, "the first definition");
        Err(error.into())
    }
}

/// Puppet files a pattern under its letters, so two that differ only in punctuation collide.
pub(crate) fn node_name(pattern: &NodeMatch) -> String {
    match pattern {
        NodeMatch::Name(name) => name.clone(),
        NodeMatch::Default => "default".to_owned(),
        NodeMatch::Regex(source) => {
            let mut letters = source.to_lowercase();
            letters.retain(|it| it.is_ascii_alphanumeric() || matches!(it, '-' | '_' | ':' | '.'));
            format!("__node_regexp__{}", letters.trim_start_matches('.'))
        }
    }
}
