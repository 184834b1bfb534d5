//! `strata fetch modules`.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, count};
use strata_fetch::FETCH;
use strata_fetch::modules::{self, Fetched, Servers};
use strata_files::path::{PathExt as _, clean};
use strata_puppet::dependencies::{
    Dependencies, FILES, Module, PUPPETFILE, Source, puppetfile_error,
};

use super::{Context, Ending};
use crate::output::brief::first_of;
use crate::remote::variable;
use crate::report::{Failure, Status, usage};

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Modules")]
#[group(skip)]
pub(super) struct Args {
    /// Also fetch the modules of this revision; `strata diff` needs them; repeatable [default: HEAD, HEAD~1,
    /// origin/HEAD and where the branch left it]
    #[arg(long, value_name = "REVISION")]
    pub(super) revision: Vec<String>,
    /// In a layered project, pin the present commit of each branch and tag
    #[arg(long)]
    pub(super) update: bool,
    /// Fail instead of changing `strata.lock`, as a job of CI should
    #[arg(long, conflicts_with = "update")]
    pub(super) locked: bool,
    /// Succeed if there is nothing to fetch, and only warn about a Terraform module, whose arguments a diff still compares
    #[arg(long, conflicts_with = "out")]
    pub(super) if_any: bool,
    /// Ask this Forge instead of the one that the Puppetfile names [default: `STRATA_FORGE_URL`]
    #[arg(long, value_name = "URL")]
    forge: Option<String>,
    /// Trust these PEM certificates for the Forge, instead of the system certificates
    #[arg(long, value_name = "FILE")]
    forge_cacert: Option<PathBuf>,
}

/// Who asks for a module.
enum Asker {
    /// This file and line of the working tree.
    WorkingTree(String),
    /// A revision, and whether the user has named it.
    Revision(String, bool),
}

/// The modules of one environment, each source once.
#[derive(Default)]
struct Wanted {
    modules: Vec<Module>,
    askers: Vec<Asker>,
}

#[derive(Default)]
struct Tally {
    fetched: usize,
    unchanged: usize,
    has_failed: bool,
}

pub(super) fn fetch(context: &Context<'_>) -> Result<Ending, Failure> {
    let mut homes = Vec::new();
    for home in context.module_homes()? {
        homes.extend(read(&home)?.map(|listed| (home, listed)));
    }
    if homes.is_empty() {
        let error =
            Diagnostic::error("usage", "there is no Puppetfile, so there are no modules to fetch");
        let hint = "run Strata in a control repository, or in that of a module";
        return Ok(Ending::NothingToAsk(error.hint(hint).into()));
    }
    if homes.len() > 1 && context.out().is_some() {
        let message = "`--out-dir` takes the modules of one environment";
        return Err(usage(message, "choose it with `--environment`").into());
    }
    let mut tally = Tally::default();
    for (home, listed) in homes {
        let file = clean(&home.join(listed.file).slashed());
        if let Some(error) = syntax_error(&home, &file) {
            context.show(error);
            tally.has_failed = true;
        }
        for unread in &listed.unread {
            let message = format!("{file}:{}: {}", unread.line, unread.reason);
            let hint = "install such modules by other means; Strata fetches the rest";
            context.show(Diagnostic::warning(FETCH, message).hint(hint));
        }
        if let Some(warning) = context.out().and_then(|out| left_over(out, &listed)) {
            context.show(warning);
        }
        let mut wanted = Wanted::default();
        for module in listed.modules {
            let asker = Asker::WorkingTree(format!("{file}:{}", module.line));
            wanted.add(module, asker);
        }
        wanted.add_revisions(context, &home)?;
        wanted.fetch(context, &home, &mut tally)?;
    }
    let Tally { fetched, unchanged, has_failed } = tally;
    context.say(&format!("fetched {}, {unchanged} up to date", count(fetched, "module")))?;
    Ok(Ending::Done(if has_failed { Status::Operational } else { Status::Success }))
}

/// Returns an error if Ruby refuses the Puppetfile in `home`, which messages call `file`.
fn syntax_error(home: &Path, file: &str) -> Option<Diagnostic> {
    let flaw = puppetfile_error(&fs::read(home.join(PUPPETFILE)).ok()?)?;
    let message = format!("{file}:{}: this is not valid Ruby: {}", flaw.line, flaw.reason);
    let error = Diagnostic::error(FETCH, message).note("r10k cannot deploy the environment");
    Some(error.hint("check the spelling, quotes and commas on this line and above it"))
}

/// Warns of the installed modules that hide the fetched ones. The commit of a tag is known only after the fetch.
pub(super) fn warn_of_other_versions(context: &Context<'_>) -> Result<(), Failure> {
    for report in context.workspace()?.take_warnings() {
        for warning in report.diagnostics().iter().filter(|it| it.code == "site-module-version") {
            context.show(warning.clone());
        }
    }
    Ok(())
}

/// Warns of the modules in the directory of `--out-dir` that are not listed. They may be the user's own, so they stay.
fn left_over(out: &Path, listed: &Dependencies) -> Option<Diagnostic> {
    let entries = fs::read_dir(out).ok()?.flatten().filter(|it| it.path().is_dir());
    let mut names: BTreeSet<_> =
        entries.filter_map(|it| it.file_name().into_string().ok()).collect();
    names.retain(|name| !name.starts_with('.') && listed.names().all(|it| it != name));
    let message = format!(
        "`{}` also has {}, which {} does not list",
        out.slashed(),
        first_of(&names),
        listed.file
    );
    (!names.is_empty()).then(|| {
        Diagnostic::warning(FETCH, message).hint("remove the modules that you no longer need")
    })
}

fn read(home: &Path) -> Result<Option<Dependencies>, Diagnostics> {
    for name in FILES {
        let path = home.join(name);
        match fs::read(&path) {
            Ok(bytes) => {
                let text = strata_codec::decode(name, bytes.clone()).map_or_else(
                    // Ruby takes any bytes in a comment.
                    |_| String::from_utf8_lossy(&bytes).into_owned(),
                    |text| text.to_string(),
                );
                return Ok(Dependencies::find(|wanted| (wanted == name).then(|| text.clone())));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                let message = format!("cannot read `{}`: {error}", path.slashed());
                return Err(Diagnostic::error("io", message).hint("check its permissions").into());
            }
        }
    }
    Ok(None)
}

impl Wanted {
    fn add(&mut self, module: Module, asker: Asker) {
        // Two modules of the working tree may have one source, and `--out-dir` needs both.
        let is_known = matches!(asker, Asker::Revision(..))
            && self.modules.iter().any(|it| it.source == module.source);
        if module.source != Source::Local && !is_known {
            self.modules.push(module);
            self.askers.push(asker);
        }
    }

    fn add_revisions(&mut self, context: &Context<'_>, home: &Path) -> Result<(), Diagnostics> {
        let named = &context.args.modules.revision;
        let is_named = !named.is_empty();
        let revisions = if is_named || context.out().is_some() {
            named.clone()
        } else {
            modules::usual_revisions(home)
        };
        for revision in revisions {
            let listed = match modules::dependencies_at(home, &revision) {
                Err(error) if is_named => return Err((*error).into()),
                other => other.ok().flatten().unwrap_or_default(),
            };
            for module in listed.modules {
                self.add(module, Asker::Revision(revision.clone(), is_named));
            }
        }
        Ok(())
    }

    fn fetch(&self, context: &Context<'_>, home: &Path, tally: &mut Tally) -> Result<(), Failure> {
        let finished = AtomicUsize::new(0);
        let status = || {
            format!("fetching modules: {}/{}", finished.load(Ordering::Relaxed), self.modules.len())
        };
        let servers = servers(context);
        let results = context.report.during(status, || {
            let count_one = || _ = finished.fetch_add(1, Ordering::Relaxed);
            modules::fetch(&self.modules, home, &context.cache, &servers, &count_one)
        });
        for ((module, asker), result) in self.modules.iter().zip(&self.askers).zip(results) {
            let out = context.out().filter(|_| matches!(asker, Asker::WorkingTree(_)));
            let copied = |fetched: Fetched| match out {
                Some(out) => {
                    modules::copy_to(&fetched.module, &out.join(&module.name)).map(|()| fetched)
                }
                None => Ok(fetched),
            };
            match result.and_then(copied) {
                Ok(Fetched { module: cached, is_new, .. }) => {
                    *if is_new { &mut tally.fetched } else { &mut tally.unchanged } += 1;
                    if is_new || context.report.global.verbose {
                        context.say(&format!(
                            "{} {}{}",
                            module.name,
                            cached.version,
                            asker.suffix()
                        ))?;
                    }
                }
                Err(error) => {
                    let error = asker.explain(*error);
                    tally.has_failed |= error.severity == Severity::Error;
                    context.show(error);
                }
            }
        }
        Ok(())
    }
}

impl Asker {
    fn suffix(&self) -> String {
        match self {
            Self::WorkingTree(_) => String::new(),
            Self::Revision(name, _) => format!(" (for {name})"),
        }
    }

    /// A revision that the user has not named may well ask for something that is gone.
    fn explain(&self, error: Diagnostic) -> Diagnostic {
        match self {
            Self::WorkingTree(location) => error.note(format!("it is listed in {location}")),
            Self::Revision(name, is_named) => {
                let severity = if *is_named { Severity::Error } else { Severity::Warning };
                Diagnostic {
                    severity,
                    ..error.note(format!("it is listed in the revision `{name}`"))
                }
            }
        }
    }
}

fn servers(context: &Context<'_>) -> Servers {
    let args = &context.args.modules;
    let mut http = context.http();
    http.ca_file.clone_from(&args.forge_cacert);
    Servers {
        http,
        forge: args.forge.clone().or_else(|| variable("STRATA_FORGE_URL")),
        forge_authorization: variable("STRATA_FORGE_AUTHORIZATION"),
        ..Servers::default()
    }
}
