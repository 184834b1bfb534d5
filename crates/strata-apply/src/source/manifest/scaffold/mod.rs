//! The `scaffold` type: a directory of templates. It follows the page "Scaffold" of CCM's manual.

mod parts;
mod post;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use strata_ccm::environment::World as _;
use strata_ccm::jet::Delimiters;
use strata_ccm::{Environment, manifest};
use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_value::Value;

use super::late::{Late, Unlisted};
use super::load::{Inherited, Item, Loader};
use super::scope::Scope;
use crate::problem::{Problem, Result};
use crate::properties::Properties;
use crate::schema::path::Absent;
use crate::source::{Body, Resource};
use crate::types::Desired;

use parts::{Prune, Purge, declare};
use post::Post;

struct Scaffold<'a> {
    scope: Scope<'a>,
    span: Span,
    source: PathBuf,
    templates: manifest::Scaffold,
    target: PathBuf,
    is_present: bool,
    skips_empty: bool,
    purges: bool,
    post: Post,
}

/// Paths are relative to the source, and so to the target.
#[derive(Default)]
struct Tree {
    directories: BTreeSet<PathBuf>,
    /// A template has no content until it is rendered.
    files: BTreeMap<PathBuf, Option<Value>>,
}

/// Loads the parts, unless the resource is left out, and returns their group.
pub(super) fn load<'a>(
    loader: &mut Loader<'a>,
    item: &Item<'a>,
    members: Option<&Inherited<'a>>,
) -> Result<Resource<'a>, Diagnostics> {
    let mut p = item.properties(item.declaration.properties());
    let scaffold = Rc::new(Scaffold::read(&mut p, item));
    let mut group = item.group(p)?;
    group.body = match (scaffold.tree(), members) {
        _ if item.scope.has_guessed() => Body::LeftOut(String::new(), Vec::new()),
        // The templates are meant for other hosts, so they need not exist.
        (Err(_), None) => {
            // A child that is left out keeps only the paths that are known without the host.
            loader.has_unknown_paths |= item.scope.is_left_out;
            Body::Single(Box::new(Unlisted::Below(scaffold.target.clone())))
        }
        (Err(problem), Some(_)) => {
            let help = "`source` names a directory of templates, relative to the manifest";
            return Err(item.error(Problem::certain(problem.message).help(help)));
        }
        (Ok(tree), None) => Body::LeftOut(
            String::new(),
            tree.files.keys().map(|name| scaffold.path(name)).collect(),
        ),
        (Ok(tree), Some(members)) => {
            let list = &mut loader.resources.list;
            let start = list.len();
            let parts = scaffold.parts(scaffold.render_tree(tree)?)?;
            let last_part = start + parts.len() - 1;
            for part in parts {
                let Inherited { mut requires, gates, mode, .. } = members.clone();
                if scaffold.is_present && scaffold.purges && list.len() == last_part {
                    // The old files stay until all the new ones are in place.
                    requires.extend(start..last_part);
                } else if scaffold.is_present && list.len() > start {
                    // Without the target directory, every other part would fail too.
                    requires.push(start);
                }
                // With the group's id, refreshes name the scaffold as their cause.
                let (id, secrets) = (group.id.clone(), group.secrets.clone());
                list.push(Resource { id, gates, requires, mode, is_part: true, secrets, ..part });
            }
            Body::Group(start..list.len())
        }
    };
    Ok(group)
}

impl<'a> Scaffold<'a> {
    fn read(p: &mut Properties<'_>, item: &Item<'a>) -> Self {
        p.choice("provider", &[("choria", ())]);
        p.require("source");
        p.value("data");
        let data = item.get("data").filter(|data| data.as_map().is_some_and(|map| !map.is_empty()));
        let source = p.string("source").unwrap_or_default();
        let is_present = p.is_present();
        // A scaffold that is absent needs only the names of its files.
        let scope = if is_present { Scope::clone(&item.scope) } else { item.scope.lenient() };
        Self {
            scope: Scope { data: data.unwrap_or(&item.scope.data).clone(), ..scope },
            span: p.span,
            source: source.clone().into(),
            templates: templates(p, source),
            target: p.managed_path(),
            is_present,
            skips_empty: p.flag("skip_empty"),
            purges: p.flag("purge"),
            post: Post::read(p),
        }
    }

    fn tree(&self) -> Result<Tree> {
        let (mut tree, mut open) = (Tree::default(), vec![PathBuf::new()]);
        while let Some(directory) = open.pop() {
            for (name, is_directory) in self.scope.list(&self.source.join(&directory))? {
                let path = directory.join(&name);
                if !is_directory {
                    let content = self
                        .scope
                        .now()
                        .read_file(&self.source.join(&path).to_string_lossy())
                        .map_err(Problem::certain)?;
                    let is_binary = content.unmark().0.as_str().is_none();
                    tree.files.insert(path, is_binary.then_some(content));
                } else if name.as_os_str() != "_partials" {
                    open.push(path);
                }
            }
            tree.directories.insert(directory);
        }
        // With `purge`, an empty source would empty the target.
        if tree.files.is_empty() {
            return Err(Problem::certain(format!("`{}` has no templates", self.source.display())));
        }
        Ok(tree)
    }

    /// Renders the templates that read no file of the host.
    fn render_tree(&self, mut tree: Tree) -> Result<Tree, Diagnostics> {
        for (name, mut content) in std::mem::take(&mut tree.files) {
            if content.is_none()
                && let Some((output, written)) =
                    self.scope.early(|environment| self.render(&name, environment))?
            {
                for (name, content) in written {
                    tree.directories
                        .extend(Path::new(&name).ancestors().skip(1).map(Path::to_owned));
                    tree.files.insert(name.into(), Some(content));
                }
                content = Some(output);
            }
            if !content.as_ref().is_some_and(|content| self.skips(content)) {
                tree.files.insert(name, content);
            }
        }
        Ok(tree)
    }

    fn render(
        &self,
        name: &Path,
        environment: &Environment<'_>,
    ) -> Result<(Value, Vec<(String, Value)>), Diagnostics> {
        let rendered = self.templates.render(&name.to_string_lossy(), environment);
        rendered.map_err(|why| Diagnostic::error("manifest-resource", why).at(self.span, "").into())
    }

    /// The target directory is the first part to create, and `purge` is the last.
    fn parts(self: &Rc<Self>, tree: Tree) -> Result<Vec<Resource<'a>>, Diagnostics> {
        let directories = tree.directories.iter().map(|name| self.path(name));
        if !self.is_present {
            let files = tree
                .files
                .keys()
                .map(|name| part(Box::new(Absent { path: self.path(name), force: false })));
            return Ok(files
                .chain(directories.rev().map(|path| part(Box::new(Prune(path)))))
                .collect());
        }
        let directories = directories.map(|path| declare("directory", &path, []).map(part));
        let files = tree.files.into_iter().map(|(name, content)| match content {
            Some(content) => self.post.file(self.path(&name), content).map(part),
            None => self.clone().late_file(name),
        });
        let purge = self.purges.then(|| Ok(part(Box::new(Purge(self.target.clone())))));
        let parts: Result<_> = directories.chain(files).chain(purge).collect();
        parts.map_err(|problem| problem.diagnostic("manifest-resource").at(self.span, "").into())
    }

    fn late_file(self: Rc<Self>, name: PathBuf) -> Result<Resource<'a>> {
        Ok(Late::wrap(part(declare("file", &self.path(&name), [])?), move |host| {
            let (content, written) =
                self.scope.when_due(host, |environment| self.render(&name, environment))?;
            if !written.is_empty() {
                let message = format!(
                    "`{}` reads a file of the host, so it cannot call `write`",
                    name.display()
                );
                return Err(Problem::certain(message).help("give each file its own template"));
            }
            let path = self.path(&name);
            match (self.skips(&content), self.purges) {
                (false, _) => self.post.file(path, content).map(part),
                (true, true) => Ok(part(Box::new(Absent { path, force: false }))),
                (true, false) => Ok(Resource::new("", Body::LeftOut(String::new(), Vec::new()))),
            }
        }))
    }

    fn skips(&self, content: &Value) -> bool {
        self.skips_empty && content.unmark().0.as_str().is_some_and(|text| text.trim().is_empty())
    }

    fn path(&self, name: &Path) -> PathBuf {
        self.target.iter().chain(name).collect()
    }
}

fn templates(p: &mut Properties<'_>, source: String) -> manifest::Scaffold {
    let is_go = p.choice("engine", &[("jet", false), ("go", true)]).unwrap_or_default();
    let (left, right) = if is_go { ("{{", "}}") } else { ("[[", "]]") };
    let delimiters = Delimiters::new(
        p.string("left_delimiter").unwrap_or_else(|| left.into()),
        p.string("right_delimiter").unwrap_or_else(|| right.into()),
    );
    if is_go {
        manifest::Scaffold::of_go_templates(source, delimiters)
    } else {
        manifest::Scaffold::new(source, delimiters)
    }
}

fn part<'a>(desired: Box<dyn Desired>) -> Resource<'a> {
    Resource::new("", Body::Single(desired))
}
