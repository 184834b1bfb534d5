//! Follows the statements of a Puppetfile ("Puppetfile" in r10k's documentation).
//!
//! It knows `forge`, `moduledir`, `mod`, and variables with strings. Any other statement is [`Unread`], and
//! so is each statement in a block: Strata cannot tell whether Ruby would run it.
//!
//! Where r10k fails but the intent is clear, the module still counts, and the statement has a [`Flaw`].

use std::collections::BTreeMap;

use super::tokens::{Piece, Statement, Token, statements};
use super::{
    DEFAULT_DIRECTORY, Dependencies, Flaw, Module, PUPPETFILE, Reference, Release, Source, Unread,
    is_version, owner_and_name,
};

/// Variables that double each other would otherwise grow without bound.
const MAX_STRING_BYTES: usize = 4096;

/// The names that the public Forge has had.
const PUBLIC_FORGE: [&str; 4] =
    ["forge.puppet.com", "forge.puppetlabs.com", "forgeapi.puppet.com", "forgeapi.puppetlabs.com"];

/// The options that name a commit.
const REFERENCES: [&str; 5] = ["version", "branch", "tag", "commit", "ref"];

/// Ruby's reserved words, which are not variables.
const KEYWORDS: &str = "BEGIN END __ENCODING__ __FILE__ __LINE__ alias and begin break case class def \
    do else elsif end ensure false for if in module next nil not or redo rescue retry return self \
    super then true undef unless until when while yield";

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
    open_blocks: usize,
}

pub(super) fn read(text: &str) -> Dependencies {
    let mut reader = Reader::default();
    for statement in statements(text, &mut reader.found.flaws) {
        if let Some(reason) = syntax_error(&statement) {
            reader.found.flaws.push(Flaw::new(statement.line, reason, &statement.tokens));
        }
        if let Err(reason) = reader.statement(&statement) {
            reader.add_unread(&statement, reason);
        }
    }
    Dependencies { file: PUPPETFILE, ..reader.found }
}

impl Reader {
    fn statement(&mut self, statement: &Statement) -> Understood<()> {
        let was_in_block = self.open_blocks > 0;
        self.follow_blocks(&statement.tokens);
        if was_in_block {
            return Err("it is in a block, which only Ruby can run".to_owned());
        }
        match &statement.tokens[..] {
            [Token::Word(name), Token::Mark('='), value @ ..] if is_variable(name) => {
                self.variables.insert(name.clone(), self.text(value)?);
            }
            [Token::Word(call), rest @ ..] if call == "forge" => {
                self.forge = own_forge(&self.text(between('(', ')', rest))?);
            }
            [Token::Word(call), rest @ ..] if call == "moduledir" => {
                self.directory = Some(Ok(self.text(between('(', ')', rest))?));
            }
            [Token::Word(call), rest @ ..] if call == "mod" => {
                let module = self.module(between('(', ')', rest), statement.line)?;
                self.found.modules.push(module);
            }
            _ => return Err(NEEDS_RUBY.to_owned()),
        }
        Ok(())
    }

    fn follow_blocks(&mut self, tokens: &[Token]) {
        for (at, token) in tokens.iter().enumerate() {
            let Token::Word(word) = token else { continue };
            // After a statement, `if` is only a condition.
            let starts_value = at == 0 || tokens[at - 1] == Token::Mark('=');
            match word.as_str() {
                "do" | "def" | "begin" | "case" => self.open_blocks += 1,
                "if" | "unless" | "while" | "until" if starts_value => self.open_blocks += 1,
                "end" => self.open_blocks = self.open_blocks.saturating_sub(1),
                _ => {}
            }
        }
    }

    fn add_unread(&mut self, statement: &Statement, reason: String) {
        let mut module = None;
        let mut may_list_modules = false;
        match &statement.tokens[..] {
            [Token::Word(name), Token::Mark('=' | '+' | '|' | '<'), ..] => {
                self.variables.remove(name);
            }
            [Token::Word(call), ..] if call == "moduledir" => {
                self.directory = Some(Err("Strata cannot tell the `moduledir`".to_owned()));
            }
            [Token::Word(word), ..] if ["forge", "else", "end"].contains(&word.as_str()) => {}
            [Token::Word(call), rest @ ..] if call == "mod" => {
                let rest = rest.strip_prefix(&[Token::Mark('(')]).unwrap_or(rest);
                let title = rest.split(|it| matches!(it, Token::Mark(',' | ')') | Token::Word(_)));
                let title = title.take(1).find_map(|it| self.text(it).ok());
                module = title.and_then(|it| Some(it.rsplit(['/', '-']).next()?.to_owned()));
                may_list_modules = module.is_none();
            }
            _ => may_list_modules = true,
        }
        // It may use any of the variables. It may also end the file, so the modules before it count.
        let earlier = if may_list_modules { &self.found.modules[..] } else { &[] };
        let place = (earlier.len(), earlier.last().map(|it| &it.name));
        let identity = format!(
            "{:?}",
            (&statement.tokens, &self.variables, &self.forge, &self.directory, place)
        );
        let line = statement.line;
        self.found.unread.push(Unread { line, reason, module, may_list_modules, identity });
    }

    fn module(&mut self, arguments: &[Token], line: usize) -> Understood<Module> {
        let comma = arguments.iter().position(|it| *it == Token::Mark(','));
        let (title, rest) =
            comma.map_or((arguments, &[][..]), |at| (&arguments[..at], &arguments[at + 1..]));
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
            found.flaws.push(Flaw::new(line, &format!("`{name}` may be listed twice"), ""));
        }
        for (option, value) in options {
            if !is_known_option(source, option) {
                let reason = format!("unknown option `{option}` of `{name}`");
                found.flaws.push(Flaw::new(line, &reason, (value, name)));
            }
        }
        if let Some(Argument::Text(path)) = option(options, &["install_path"])
            && matches!(strata_files::path::clean(path).split('/').next(), Some("" | ".."))
        {
            found.flaws.push(Flaw::new(line, "`install_path` leaves the environment", path));
        }
        if matches!(source, Source::Forge { .. })
            && matches!(option(options, &["version"]), None | Some(Argument::Nil))
        {
            found.unversioned.push(name.to_owned());
        }
    }

    /// A lone version is short for `type: 'forge', version: …`.
    fn options(&self, written: &[Token]) -> Understood<Options> {
        let tokens = between('{', '}', written);
        let has_braces = tokens.len() < written.len();
        if has_braces && tokens.is_empty() {
            return Err("its options name no source".to_owned());
        }
        let entries = tokens.split(|it| *it == Token::Mark(',')).filter(|it| !it.is_empty());
        let mut options = Options::new();
        for entry in entries {
            match entry {
                [Token::Label(name), value @ ..]
                | [Token::Symbol(name), Token::Arrow, value @ ..] => {
                    options.push((name.clone(), self.argument(value)?));
                }
                _ if !has_braces && entry.len() + 1 >= tokens.len() => {
                    options.push(("type".to_owned(), Argument::Text("forge".to_owned())));
                    options.push(("version".to_owned(), self.argument(entry)?));
                }
                _ => return Err("it takes either a version or options".to_owned()),
            }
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

    fn argument(&self, tokens: &[Token]) -> Understood<Argument> {
        Ok(match tokens {
            [Token::Symbol(name)] => Argument::Symbol(name.clone()),
            [Token::Word(word)] if word == "nil" => Argument::Nil,
            [Token::Word(word)] if word == "true" => Argument::Bool(true),
            [Token::Word(word)] if word == "false" => Argument::Bool(false),
            _ => Argument::Text(self.text(tokens)?),
        })
    }

    /// Evaluates strings and variables with `+` between them.
    fn text(&self, tokens: &[Token]) -> Understood<String> {
        let variable = |name: &String| self.variables.get(name).ok_or(NEEDS_RUBY);
        let mut text = String::new();
        for operand in tokens.split(|it| *it == Token::Mark('+')) {
            let pieces = match operand {
                [Token::Word(name)] => &vec![Piece::Code(name.clone())],
                [Token::String(pieces)] => pieces,
                _ => return Err(NEEDS_RUBY.to_owned()),
            };
            for piece in pieces {
                text.push_str(match piece {
                    Piece::Text(literal) => literal,
                    Piece::Code(name) => variable(name)?,
                });
                if text.len() > MAX_STRING_BYTES {
                    return Err(format!("a string is longer than {MAX_STRING_BYTES} bytes"));
                }
            }
        }
        Ok(text)
    }
}

/// Finds the errors of syntax that the rest of the reader overlooks.
fn syntax_error(statement: &Statement) -> Option<&'static str> {
    let tokens = &statement.tokens[..];
    let comma = Token::Mark(',');
    if tokens.last() == Some(&comma) {
        return Some("trailing comma");
    }
    if tokens.windows(2).any(|pair| matches!(pair, [Token::Mark(',' | '{'), Token::Mark(',')])) {
        return Some("stray comma");
    }
    if let [_, Token::Mark('('), inner @ .., Token::Mark(')')] = tokens
        && statement.is_spaced
        && inner.contains(&comma)
    {
        return Some("space before `(`");
    }
    None
}

fn is_variable(name: &str) -> bool {
    let bare = name.trim_start_matches(['@', '$']);
    bare.starts_with(|it: char| !it.is_ascii_digit()) && !KEYWORDS.split(' ').any(|it| it == name)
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

/// Removes a pair of brackets, if there is one.
fn between(open: char, close: char, tokens: &[Token]) -> &[Token] {
    match tokens {
        [Token::Mark(first), inner @ .., Token::Mark(last)] if [*first, *last] == [open, close] => {
            inner
        }
        _ => tokens,
    }
}

/// Returns `None` for the public Forge.
fn own_forge(address: &str) -> Option<String> {
    let address = address.trim_end_matches('/');
    let (scheme, rest) = address.split_once("://").unwrap_or(("https", address));
    (!PUBLIC_FORGE.contains(&rest)).then(|| format!("{scheme}://{rest}"))
}
