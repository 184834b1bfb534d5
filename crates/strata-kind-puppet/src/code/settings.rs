//! Reads what `environment.conf` and `metadata.json` say about code.

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_files::Files;
use strata_files::path::is_absolute;
use strata_hiera::EnvironmentConf;
use strata_hiera::index::Reader;
use strata_puppet::Layout;

use super::layout::join;

/// Returns the `manifest` of an `environment.conf`.
pub(super) fn manifest(text: &str) -> Option<&str> {
    EnvironmentConf::parse(text).get("manifest")
}

/// Records in the layout whether Puppet refuses `environment.conf`, and which of its settings Strata cannot check.
pub(crate) fn check_environment_conf(files: &dyn Files, layout: &mut Layout) {
    let path = join(&layout.directory, "environment.conf");
    match untried_settings(files, &path, layout) {
        Ok(settings) => layout.untried_settings = settings,
        Err(reason) => {
            let message = format!("Puppet refuses `{}`: {reason}", files.display(&path));
            layout.refusal = Some(Diagnostic::error("puppet-error", message));
        }
    }
}

/// Lists the settings whose effect shows only on a server, with their values. The error says why Puppet refuses the file.
fn untried_settings(
    files: &dyn Files,
    path: &str,
    layout: &Layout,
) -> Result<Vec<(&'static str, String)>, String> {
    let Some(bytes) = files.read(path, u64::MAX).map_err(|failure| failure.message)? else {
        return Ok(Vec::new());
    };
    let conf = EnvironmentConf::parse(str::from_utf8(&bytes).map_err(|_| "it is not UTF-8")?);
    if let Some((line, reason)) = conf.refusal() {
        return Err(format!("line {line}: {reason}"));
    }
    let mut settings = Vec::new();
    if let Some(command) = conf.get("config_version") {
        if lacks_program(files, command, layout) {
            return Err("the environment does not have the program of `config_version`".to_owned());
        }
        settings.push(("config_version", command.to_owned()));
    }
    // Without rich data, values such as `Deferred` reach the host as strings.
    if conf.get("rich_data").is_some_and(|value| value.eq_ignore_ascii_case("false")) {
        settings.push(("rich_data", "false".to_owned()));
    }
    Ok(settings)
}

/// Whether a command is certain to fail. Puppet looks for a relative program only in the environment.
fn lacks_program(files: &dyn Files, command: &str, layout: &Layout) -> bool {
    let Some(program) = command.split_whitespace().next() else { return true };
    let is_elsewhere = is_absolute(program)
        || program.contains(['$', '~', '*', '"', '\'', '\\'])
        || program.split('/').any(|part| part == ".." || layout.missing_modules.contains(part));
    let has_alternative = command.contains([';', '|', '&']);
    !is_elsewhere && !has_alternative && !files.exists(&join(&layout.directory, program))
}

/// Returns the name in a `metadata.json`, if there is a valid one.
pub(super) fn module_name(text: &str) -> Option<String> {
    let document = Reader::Json.parse(&SourceFile::new("metadata.json", text)).ok()?;
    document.value.as_map()?.get("name".into())?.as_str().map(without_author)
}

fn without_author(title: &str) -> String {
    title.rsplit(['/', '-']).next().unwrap_or(title).to_owned()
}
