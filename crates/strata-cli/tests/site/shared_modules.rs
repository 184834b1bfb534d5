//! Modules from elsewhere in the repository, and from git.

use crate::Scratch;

/// The project is in `envs/live`. `~/roles` has the module `motd`, and `release` gives that a new text and a tag.
const SETUP: &str = r#"rm -rf ./* ./.[a-z]*; mkdir -p envs/live/facts shared/motd
    cat >shared/motd/main.hcl <<'END'
variable "unused" {
  type    = number
  default = 1
}
resource "file" "motd" {
  path    = "/etc/motd"
  content = "${templatefile("${path.module}/motd.tmpl", {})}${join(",", try(fileset("parts", "*"), []))}"
}
END
    echo '${file("text")}' >shared/motd/motd.tmpl; echo one >shared/motd/text; echo unrelated >shared/notes.txt
    mkdir ~/roles; cp -R shared/motd ~/roles; (cd ~/roles; commit; git tag v1)
    cd envs/live; echo 'layers: []' >layers.yaml; echo '{}' >facts/web1.json
    printf '[site]\ndata-hierarchy = "layers.yaml"\n' >strata.toml
"#;

const HELPERS: &str = r#"cd envs/live
    use() { printf 'module "motd" {\n  source = "%s"\n}\n' "$1" >main.hcl; }
    save() { (cd ../..; commit); }
    release() { (cd ~/roles; echo "$1" >motd/text; commit; git tag -f "$2" >/dev/null); }
    roles=git::file://$HOME/roles//motd
"#;

struct Project(Scratch);

impl Project {
    fn new(source: &str) -> Option<Self> {
        let project = Self(Scratch::with(&["git"])?);
        project.0.run(SETUP);
        project.says(0, &format!("use {source}; save"), "");
        Some(project)
    }

    #[track_caller]
    fn says(&self, status: i32, script: &str, wanted: &str) {
        self.0.says(status, &format!("{HELPERS}{script}"), wanted);
    }
}

#[test]
fn a_module_elsewhere_in_the_repository_is_part_of_a_diff() {
    let Some(project) = Project::new("../../shared/motd") else { return };
    project.says(0, "strata catalog --node web1 'module.*'", "../../shared/motd/main.hcl:5");
    project.says(0, "strata compile . --node web1 --out ~/a; strata -C ../.. compile envs/live --facts envs/live/facts --node web1 --out ~/b; cmp ~/a ~/b", "");
    for (change, status, wanted) in [
        ("echo two >motd/text", 4, "+two"),
        ("sed -i s/etc/srv/ motd/main.hcl", 4, "/srv/motd"),
        ("mkdir motd/parts; touch motd/parts/new", 4, "+new"),
        ("echo more >notes.txt", 0, "no host changes"),
    ] {
        project.says(status, &format!("(cd ../../shared; {change}); strata diff"), wanted);
        project.says(0, "save", "");
    }
    project.says(2, "use ../../../roles/motd; strata validate .", "outside the repository");
    project.says(
        2,
        "ln -s ~/roles ../../link; use ../../link/motd; strata validate .",
        "symbolic link",
    );
    project.says(2, "use ../../shared/motd; echo '${file(\"../notes.txt\")}' >../../shared/motd/motd.tmpl; strata validate .", "`..`");
}

#[test]
fn a_module_from_git_is_pinned_and_then_needs_no_server() {
    let Some(project) = Project::new("$roles?ref=v1") else { return };
    project.says(1, "strata validate .", "run `strata fetch modules`");
    project.says(0, "strata fetch modules; save", "wrote strata.lock");
    project.says(0, "grep \"$(git -C ~/roles rev-parse v1)\" strata.lock", r#""ref": "v1""#);
    project.says(
        0,
        "mv ~/roles ~/away; strata lint --catalogs; strata compile . --node web1 --out ~/git",
        "no findings",
    );
    project.says(0, "strata fetch modules; mv ~/away ~/roles", "`v1` was not checked");
    project.says(
        0,
        "use ../../shared/motd; strata diff; strata compile . --node web1 --out ~/local; cmp ~/git ~/local",
        "no host changes",
    );
    project.says(
        0,
        "strata fetch modules; test ! -e strata.lock; git checkout -q .",
        "removed strata.lock",
    );

    project.says(2, "release two v2; use $roles?ref=v2; strata diff", "has no commit for");
    project.says(1, "strata fetch modules --locked", "`strata.lock` does not fit");
    project.says(4, "strata fetch modules; strata diff", "git::roles@v2/motd/main.hcl:7");
    project.says(2, "save; rm -r ~/.cache; strata diff HEAD~", "was not fetched");
    project.says(4, "strata fetch modules; strata diff HEAD~", "+two");
}

#[test]
fn a_moved_tag_is_an_error_and_a_branch_waits_for_an_upgrade() {
    let Some(project) = Project::new("$roles?ref=v1") else { return };
    project.says(0, "strata fetch modules; save; release evil v1", "");
    project.says(1, "strata fetch modules", "the tag `v1` of");
    project.says(1, "rm -r ~/.cache; strata fetch modules", "has moved from");
    project.says(0, "git diff --exit-code; strata catalog --node web1", "one");
    project.says(4, "strata fetch modules --update; strata diff", "+evil");

    project.says(0, "use $roles?ref=main; strata fetch modules; save; release three v3", "");
    project.says(0, "rm -r ~/.cache; strata fetch modules; strata diff", "but stays at");
    project.says(4, "strata fetch modules --update; strata diff", "+three");
}

#[test]
fn the_modules_of_a_fetched_module_are_pinned_too() {
    let Some(project) = Project::new("git::file://$HOME/outer") else { return };
    project.says(
        0,
        "mkdir ~/outer; (cd ~/outer; use $roles?ref=v1; commit); strata fetch modules",
        "fetched 2 commits",
    );
    project.says(0, "strata catalog --node web1", "module.motd.module.motd.file.motd");
    project.says(
        2,
        "(cd ~/outer; use ../roles/motd; commit); strata fetch modules --update",
        "leaves its repository",
    );
}

#[test]
fn bad_input_names_its_cause_and_leaves_the_lock_file() {
    let Some(project) = Project::new("$roles?ref=v1") else { return };
    project.says(0, "strata fetch modules; save", "");
    for (change, status, wanted) in [
        ("use $roles?ref=v9", 1, "has no `v9`"),
        ("use ${roles}s?ref=v1", 2, "does not exist"),
        ("use git::file://$HOME/nowhere", 1, "git fails"),
        ("echo 'module {' >>main.hcl", 2, "main.hcl"),
        ("use git::https://ann:planted@example.com/a.git", 2, "has a password"),
    ] {
        let script = format!("{change}; strata fetch modules >~/out 2>&1 || status=$?; cat ~/out
            if grep planted ~/out; then exit 9; fi; git diff --exit-code strata.lock; git checkout -q .; exit $status");
        project.says(status, &script, wanted);
    }
    project.says(2, "sed -i '3i <<<<<<< HEAD' strata.lock; strata validate .", "merge conflict");
    project.says(0, r"git checkout -q .; sed -i 's/$/\r/' strata.lock; strata validate .", "");
}
