//! An open file gets the answers of a fresh analysis when any other file or directory goes, and when it returns.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use strata_ide::Analysis;
use strata_repository::real;
use strata_testing::needs;
use strata_workspace::Options;

use crate::{answers, check_out};

fn check(example: &str, open: &str, is_removed: fn(&Path) -> bool) {
    let directory = tempfile::tempdir().unwrap();
    let root = real(directory.path()).join("site");
    let aside = root.with_file_name("aside");
    let files = check_out(example, &root);
    let open = root.join(open);
    let text = fs::read_to_string(&open).unwrap();
    let start = || {
        let mut analysis = Analysis::new(Options::default());
        analysis.set_text(&open, text.as_str().into());
        analysis
    };

    let mut analysis = start();
    let of_whole_site = answers(&mut analysis, &open, &text, 0);
    let paths: BTreeSet<&Path> = files.iter().flat_map(|(file, _)| file.ancestors()).collect();
    for path in paths.into_iter().filter(|path| is_removed(path) && !open.starts_with(path)) {
        // A moved directory is one event, without any for its files.
        let changed = BTreeSet::from([path.to_owned()]);
        fs::rename(path, &aside).unwrap();
        analysis.disk_has_changed(&changed);
        let fresh = answers(&mut start(), &open, &text, 0);
        assert_eq!(answers(&mut analysis, &open, &text, 0), fresh, "without {}", path.display());

        fs::rename(&aside, path).unwrap();
        analysis.disk_has_changed(&changed);
        assert_eq!(
            answers(&mut analysis, &open, &text, 0),
            of_whole_site,
            "with {} again",
            path.display()
        );
    }
}

#[test]
fn the_manifest_of_a_project_and_its_directory() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    check("cluster", "main.hcl", |path| {
        path.ends_with("layers") || path.ends_with("hierarchy.yaml")
    });
}

#[test]
#[ignore = "it takes ten seconds"]
fn slow_each_file_and_directory_of_each_kind() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    for (example, open) in [
        ("cluster", "main.hcl"),
        ("cluster", "layers/common.yaml"),
        ("puppet", "site/profile/manifests/web.pp"),
        ("puppet", "data/common.yaml"),
        ("stacks", "shop/variables.tf"),
        ("settings", "config/live.yaml"),
    ] {
        check(example, open, |_| true);
    }
}
