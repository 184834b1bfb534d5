//! Follows the statements of a Puppetfile ("Puppetfile" in r10k's documentation).
//!
//! It knows `forge`, `moduledir`, `mod`, and variables with strings. Any other statement is [`Unread`](super::Unread), and
//! so is each statement in a block: Strata cannot tell whether Ruby would run it.
//!
//! Where r10k fails but the intent is clear, the module still counts, and the statement has a [`PuppetfileFlaw`].

mod script;
mod unread;
pub(super) mod validity;

use std::collections::BTreeMap;

use strata_ruby::syntax::{Kind, Node};

use self::script::Script;
use super::{
    DEFAULT_DIRECTORY, Dependencies, Module, PUPPETFILE, PuppetfileFlaw, Reference, Release,
    Source, is_version, owner_and_name,
};

/// The length of a string. A longer one is an error, because variables that double each other would
/// grow without bound.
const MAX_STRING_BYTES: usize = 4096;

/// The names that the public Forge has had.
const PUBLIC_FORGE: [&str; 4] =
    ["forge.puppet.com", "forge.puppetlabs.com", "forgeapi.puppet.com", "forgeapi.puppetlabs.com"];

/// The options that name a commit.
const REFERENCES: [&str; 5] = ["version", "branch", "tag", "commit", "ref"];

const NEEDS_RUBY: &str = "only Ruby can run this";

/// The error says why a statement is unread.
type Understood<T> = Result<T, String>;

#[derive(Clone, Debug, PartialEq)]
enum Argument {
    Text(String),
    Symbol(String),
    Bool(bool),
    Nil,
}

/// In the order of the file.
type Options = Vec<(String, Argument)>;

#[derive(Default)]
struct Reader {
    found: Dependencies,
    variables: BTreeMap<String, String>,
    /// `Err` after a statement that has set it to something unknown.
    directory: Option<Understood<String>>,
    forge: Option<String>,
}

pub(super) fn read(text: &str) -> Dependencies {
    let mut script = Script::parse(text);
    let mut reader = Reader::default();
    reader.found.flaws = std::mem::take(&mut script.flaws);
    let mut damaged = script.damaged.iter().peekable();
    for statement in script.statements() {
        let line = script.line(statement.span.start as usize);
        while let Some(earlier) = damaged.next_if(|it| it.line < line) {
            reader.skip_damaged(earlier);
        }
        if let Err(reason) = reader.statement(statement, line) {
            reader.skip(statement, &reason, &script);
        }
    }
    for later in damaged {
        reader.skip_damaged(later);
    }
    Dependencies { file: PUPPETFILE, ..reader.found }
}

impl Reader {
    fn statement(&mut self, statement: &Node, line: usize) -> Understood<()> {
        if let Kind::Assign { target, value } = &statement.kind {
            self.variables.insert(variable(target).ok_or(NEEDS_RUBY)?, self.text(value)?);
            return Ok(());
        }
        match directive(statement) {
            Some(("forge", [address])) => self.forge = own_forge(&self.text(address)?),
            Some(("moduledir", [path])) => self.directory = Some(Ok(self.text(path)?)),
            Some(("mod", [title, rest @ ..])) => {
                let module = self.module(title, rest, line)?;
                self.found.modules.push(module);
            }
            _ => return Err(NEEDS_RUBY.to_owned()),
        }
        Ok(())
    }

    fn module(&mut self, title: &Node, rest: &[Node], line: usize) -> Understood<Module> {
        let title = self.text(title)?;
        let (owner, name) =
            owner_and_name(&title).ok_or("the name must be `OWNER/NAME` or `NAME`")?;
        if self.found.module(name).is_some() {
            return Err(format!("`{name}` is listed twice"));
        }
        let options = self.options(rest)?;
        let directory = match text_option(&options, &["install_path"])? {
            Some(directory) => directory,
            None => self.directory.clone().unwrap_or_else(|| Ok(DEFAULT_DIRECTORY.to_owned()))?,
        };
        let source = self.source(owner, name, &options)?;
        self.check_module(name, &source, &options, line);
        Ok(Module { name: name.to_owned(), directory, source, line })
    }

    /// Notes what r10k cares about, but a [`Module`] does not show.
    fn check_module(&mut self, name: &str, source: &Source, options: &Options, line: usize) {
        let found = &mut self.found;
        if found.names().any(|it| it == name) {
            found.flaws.push(PuppetfileFlaw::new(
                line,
                &format!("`{name}` may be listed twice"),
                "",
            ));
        }
        for (option, value) in options {
            if !is_known_option(source, option) {
                let reason = format!("unknown option `{option}` of `{name}`");
                found.flaws.push(PuppetfileFlaw::new(line, &reason, (value, name)));
            }
        }
        if let Some(Argument::Text(path)) = option(options, &["install_path"])
            && matches!(strata_files::path::clean(path).split('/').next(), Some("" | ".."))
        {
            found.flaws.push(PuppetfileFlaw::new(
                line,
                "`install_path` leaves the environment",
                path,
            ));
        }
        if matches!(source, Source::Forge { .. })
            && matches!(option(options, &["version"]), None | Some(Argument::Nil))
        {
            found.unversioned.push(name.to_owned());
        }
    }

    /// A lone version is short for `type: 'forge', version: …`.
    fn options(&self, arguments: &[Node]) -> Understood<Options> {
        const MIXED: &str = "it takes either a version or options";
        let mut options = Options::new();
        match arguments {
            [] => {}
            [Node { kind: Kind::Hash(pairs), .. }] => {
                if pairs.is_empty() {
                    return Err("its options name no source".to_owned());
                }
                for pair in pairs {
                    let Some(Node { kind: Kind::Symbol(name), .. }) = &pair.key else {
                        return Err(MIXED.to_owned());
                    };
                    options.push((name.to_string(), self.argument(&pair.value)?));
                }
            }
            [version] => {
                options.push(("type".to_owned(), Argument::Text("forge".to_owned())));
                options.push(("version".to_owned(), self.argument(version)?));
            }
            _ => return Err(MIXED.to_owned()),
        }
        Ok(options)
    }

    fn source(&self, owner: Option<&str>, name: &str, options: &Options) -> Understood<Source> {
        // r10k tries git and Subversion first.
        let is_remote = option(options, &["git", "svn"]).is_some()
            || matches!(text_option(options, &["type"])?.as_deref(), Some("git" | "svn"));
        if !is_remote && option(options, &["local"]) == Some(&Argument::Bool(true)) {
            return Ok(Source::Local);
        }
        // These belong to other sources, to librarian-puppet and to g10k.
        for other in ["svn", "path", "github_tarball", "link"] {
            if option(options, &[other]).is_some() {
                return Err(format!("Strata does not support the option `{other}`"));
            }
        }
        match text_option(options, &["type"])?.as_deref() {
            _ if option(options, &["git"]).is_some() => git(options),
            Some("git") => git(options),
            None if options.is_empty() => self.forge_release(owner, name, None),
            Some("forge") => self.forge_release(owner, name, option(options, &["version"])),
            _ => Err("Strata fetches only from a Forge and from git".to_owned()),
        }
    }

    fn forge_release(
        &self,
        owner: Option<&str>,
        name: &str,
        version: Option<&Argument>,
    ) -> Understood<Source> {
        let owner = owner.ok_or("a module from a Forge needs an owner, as in `OWNER/NAME`")?;
        let release = match version {
            None | Some(Argument::Nil) => Release::Latest,
            Some(Argument::Symbol(symbol)) if symbol == "latest" => Release::Latest,
            Some(Argument::Text(version)) if is_version(version) => Release::Exact(version.clone()),
            Some(_) => return Err("the version must be `:latest`, or one such as `1.2.0`".into()),
        };
        Ok(Source::Forge { forge: self.forge.clone(), slug: format!("{owner}-{name}"), release })
    }

    fn argument(&self, node: &Node) -> Understood<Argument> {
        Ok(match node.kind {
            Kind::Symbol(name) => Argument::Symbol(name.to_string()),
            Kind::Nil => Argument::Nil,
            Kind::Bool(value) => Argument::Bool(value),
            _ => Argument::Text(self.text(node)?),
        })
    }

    /// Evaluates strings and variables with `+` between them.
    fn text(&self, node: &Node) -> Understood<String> {
        let mut text = String::new();
        for part in node.descendants() {
            text.push_str(match &part.kind {
                Kind::String { text, .. } => text,
                Kind::Interpolation(_) => continue,
                Kind::Call(call)
                    if call.name.as_str() == Some("+")
                        && call.arguments.values.len() == 1
                        && call.arguments.block.is_none() =>
                {
                    continue;
                }
                _ => variable(part).and_then(|it| self.variables.get(&it)).ok_or(NEEDS_RUBY)?,
            });
            if text.len() > MAX_STRING_BYTES {
                return Err(format!("a string is longer than {MAX_STRING_BYTES} bytes"));
            }
        }
        Ok(text)
    }
}

/// Returns the name and the arguments of a call such as `mod 'a'`.
fn directive(node: &Node) -> Option<(&str, &[Node])> {
    match &node.kind {
        Kind::Call(call) if call.receiver.is_none() && call.arguments.block.is_none() => {
            Some((call.name.as_str()?, &call.arguments.values))
        }
        _ => None,
    }
}

/// Returns the name of a variable or a constant, as it is written.
fn variable(node: &Node) -> Option<String> {
    match node.kind {
        Kind::Local(local) => Some(local.name.to_string()),
        Kind::InstanceVariable { name, .. } => Some(format!("@{name}")),
        Kind::Global(name) | Kind::Constant { parent: None, name } => Some(name.to_string()),
        _ => None,
    }
}

/// r10k 3 warns about an option that it does not know, and other installers may act on it.
fn is_known_option(source: &Source, name: &str) -> bool {
    let is_of_source = match source {
        Source::Git { .. } => {
            REFERENCES.contains(&name) || matches!(name, "git" | "default_branch")
        }
        Source::Forge { .. } => name == "version",
        Source::Local => name == "local",
    };
    is_of_source || matches!(name, "type" | "source" | "install_path" | "exclude_spec")
}

fn git(options: &Options) -> Understood<Source> {
    let url = text_option(options, &["git", "source"])?.ok_or("it lacks the address")?;
    let reference = match option(options, &REFERENCES) {
        Some(Argument::Symbol(symbol)) if symbol == "control_branch" => Reference::ControlBranch,
        _ => text_option(options, &REFERENCES)?.map_or(Reference::Default, Reference::Named),
    };
    Ok(Source::Git { url, reference, fallback: text_option(options, &["default_branch"])? })
}

/// As in r10k, the last of the options with the same meaning wins.
fn option<'o>(options: &'o Options, names: &[&str]) -> Option<&'o Argument> {
    options.iter().rfind(|(name, _)| names.contains(&name.as_str())).map(|(_, value)| value)
}

fn text_option(options: &Options, names: &[&str]) -> Understood<Option<String>> {
    match option(options, names) {
        None | Some(Argument::Nil) => Ok(None),
        Some(Argument::Text(text)) => Ok(Some(text.clone())),
        Some(_) => Err("an option must be a string".to_owned()),
    }
}

/// Returns `None` for the public Forge.
fn own_forge(address: &str) -> Option<String> {
    let address = address.trim_end_matches('/');
    let (scheme, rest) = address.split_once("://").unwrap_or(("https", address));
    (!PUBLIC_FORGE.contains(&rest)).then(|| format!("{scheme}://{rest}"))
}
