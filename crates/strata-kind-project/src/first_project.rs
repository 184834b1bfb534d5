//! The small project that `strata init --project` writes.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_repository::Settings;

const MAIN: &str = r#"# The layers set this variable, and Strata checks its type.
variable "app" {
  type = object({ port = number, workers = number })
}

resource "directory" "app" {
  path = "/etc/app"
}

resource "file" "config" {
  path    = "${resource.directory.app.path}/app.conf"
  content = templatefile("templates/app.conf.tmpl", { app = var.app })
}
"#;

const HIERARCHY: &str = "\
# The layers, lowest first. The facts of a host fill in the paths.
merge:
  app: deep
layers:
  - path: common.yaml
  - path: environments/${facts.environment}.yaml
";

const TEST: &str = "\
- name: each host compiles
  compiles: true
- name: live hosts have enough workers
  where: environment == \"live\"
  assert:
    - lookup(\"app.workers\") >= 4
";

const FILES: [(&str, &str); 9] = [
    ("main.hcl", MAIN),
    ("templates/app.conf.tmpl", "listen ${app.port}\nworkers ${app.workers}\n"),
    ("layers/hierarchy.yaml", HIERARCHY),
    ("layers/common.yaml", "app:\n  port: 8080\n  workers: 2\n"),
    ("layers/environments/live.yaml", "app:\n  workers: 8\n"),
    ("layers/environments/test.yaml", "app:\n  port: 8081\n"),
    ("facts/web1.yaml", "# One file for each host, with the host's name.\nenvironment: live\n"),
    ("facts/test1.yaml", "environment: test\n"),
    ("tests/site.yaml", TEST),
];

/// Returns the paths and texts of a first project. Fails if one of them exists, or a site file does.
pub fn first_project(directory: &Path) -> Result<Vec<(PathBuf, &'static str)>, Diagnostics> {
    let files: Vec<_> = FILES.iter().map(|(path, text)| (directory.join(path), *text)).collect();
    let site_file = directory.join(Settings::FILE_NAME);
    if let Some(path) =
        files.iter().map(|(path, _)| path).chain([&site_file]).find(|path| path.exists())
    {
        let error = Diagnostic::error("site-write", format!("`{}` already exists", path.slashed()));
        return Err(error.hint("start the project in an empty directory").into());
    }
    Ok(files)
}
