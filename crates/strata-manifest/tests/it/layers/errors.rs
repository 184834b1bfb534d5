//! Diagnostics for invalid inputs.

use super::site::{Site, check_errors};

const VARIABLES: &str = r#"
variable "port" {
  type = number
  default = 1
}
variable "web" {
  type = object({ port = number, hosts = list(string), note = optional(string) })
  default = {"port": 1, "hosts": []}
}
"#;

const TWO: (&str, &str) =
    ("hierarchy.yaml", "merge: {web: deep}\nlayers: [{path: low.yaml}, {path: high.yaml}]\n");

#[track_caller]
fn manifest(text: &str, expected: &str) {
    let files = [
        ("hierarchy.yaml", text),
        ("low.yaml", "web: {port: 1, hosts: []}\n"),
        ("high.yaml", "{}"),
    ];
    check_errors(VARIABLES, &files, "{}", &format!("Configuration\n{expected}\n"));
}

#[test]
fn a_mismatch_points_into_the_layer_and_the_type() {
    let site =
        Site::new(VARIABLES, &[TWO, ("low.yaml", "web:\n  port: hunter2\n"), ("high.yaml", "{}")]);
    let failure = site.resolve("{}").expect_err("not a number");
    let expected = "\
error[manifest-type]: expected a number, found a string
  --> data/low.yaml:2:9
   |
  ::: main.hcl:7:26
   |
 7 |   type = object({ port = number, hosts = list(string), note = optional(string) })
   |                          ------ declared here
   |
   = note: at `[\"web\",\"port\"]`
   = help: write a number, without quotes
";
    let squeeze = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(squeeze(&site.shown(&failure)), squeeze(expected));
}

#[test]
fn every_layer_is_checked_before_anything_is_merged() {
    let files = [
        TWO,
        ("low.yaml", "port: one\nweb: {prot: 1, hosts: [a, null]}\n"),
        ("high.yaml", "port: 2\nwbe: {}\n"),
        ("vars.yaml", "port: 3\n"),
    ];
    let expected = "\
Configuration
data/low.yaml:1:7: error[manifest-type]: expected a number, found a string (at `[\"port\"]`
data/low.yaml:2:7: error[manifest-type]: there is no member `prot` (at `[\"web\"]`
data/low.yaml:2:27: error[manifest-type]: expected a string, found null (at `[\"web\",\"hosts\",1]`
data/high.yaml:2:1: error[manifest-variable]: there is no variable `wbe` (help: did you mean `web`?)
";
    check_errors(VARIABLES, &files, "{}", expected);
}

#[test]
fn a_vars_file_is_checked_whole_and_with_the_manifest() {
    let files = [("hierarchy.yaml", "layer: []\n"), ("vars.yaml", "web: {port: 1}\n")];
    let expected = "\
Configuration
data/hierarchy.yaml:1:1: error[manifest-schema]: the manifest has no `layers` (help: list the files: `layers: [{path: common.yaml}]`; the list may be empty)
data/hierarchy.yaml:1:1: error[manifest-schema]: the manifest has no field `layer` (help: did you mean `layers`?)
data/vars.yaml:1:6: error[manifest-type]: the member `hosts` is missing (at `[\"web\"]`
";
    let site = Site::new(VARIABLES, &files);
    let mut report: Vec<String> =
        site.concise(&site.resolve("{}").expect_err("wrong")).lines().map(str::to_owned).collect();
    let mut expected: Vec<String> = expected.lines().map(str::to_owned).collect();
    report.sort();
    expected.sort();
    assert_eq!(report, expected);
}

#[test]
fn an_incomplete_value_lists_its_layers() {
    let files = [TWO, ("low.yaml", "web: {port: 1}\n"), ("high.yaml", "web: {note: x}\n")];
    let site = Site::new(VARIABLES, &files);
    let failure = site.resolve("{}").expect_err("incomplete");
    let report = "Configuration\nmain.hcl:7:42: error[manifest-incomplete]: the member `hosts` is missing (at `[\"web\"]`\n";
    assert_eq!(site.concise(&failure), report);
    let notes = &failure.diagnostics[0].notes;
    assert_eq!(notes, &["the other members come from `low.yaml`, `high.yaml`"]);
}

#[test]
fn a_variable_must_have_a_value() {
    let expected = "\
Configuration
main.hcl:2:10: error[manifest-unset]: the variable `a` has no value (help: set it in a layer (`--data-hierarchy`) or with `--var-file`, or give it a `default`)
main.hcl:3:10: error[manifest-unset]: the variable `b` has no value (help: set it in a layer (`--data-hierarchy`) or with `--var-file`, or give it a `default`)
";
    check_errors(
        r#"
variable "a" { type = string }
variable "b" {
  type = number
  nullable = false
}
"#,
        &[] as &[(&str, &str)],
        "{}",
        expected,
    );
}

#[test]
fn null_is_for_nullable_variables() {
    let files = [("vars.yaml", "a: null\nb: null\n")];
    let expected = "Configuration\ndata/vars.yaml:2:4: error[manifest-type]: expected a number, found null (at `[\"b\"]`\n";
    check_errors(
        r#"
variable "a" { type = string }
variable "b" {
  type = number
  nullable = false
}
"#,
        &files,
        "{}",
        expected,
    );
}

#[test]
fn the_manifest_schema_is_enforced() {
    for (text, expected) in [
        (
            "- a\n",
            "data/hierarchy.yaml:1:1: error[manifest-mapping]: expected a map, found a list (help: write `name: value` pairs, or `{}` for an empty map)",
        ),
        (
            "# nothing\n",
            "data/hierarchy.yaml:1:1: error[manifest-mapping]: expected a map, found nothing (help: write `name: value` pairs, or `{}` for an empty map)",
        ),
        (
            "layers: {}\n",
            "data/hierarchy.yaml:1:9: error[manifest-schema]: `layers` must be a list of layers, lowest first (help: correct the manifest)",
        ),
        (
            "layers: [low.yaml]\n",
            "data/hierarchy.yaml:1:10: error[manifest-schema]: a layer must be a map with a `path` (help: write `- path: FILE`)",
        ),
        (
            "layers: [{path: 7}]\n",
            "data/hierarchy.yaml:1:17: error[manifest-schema]: the `path` of a layer must be a string (help: correct the manifest)",
        ),
        (
            "layers: [{path: low.yaml, optinal: true}]\n",
            "data/hierarchy.yaml:1:27: error[manifest-schema]: the layer `low.yaml` has no field `optinal` (help: did you mean `optional`?)",
        ),
        (
            "layers: [{path: low.yaml, optional: yes}]\n",
            "data/hierarchy.yaml:1:37: error[manifest-schema]: `optional` of the layer `low.yaml` must be `true` or `false` (help: correct the manifest)",
        ),
        (
            "layers: [{path: low.yaml, decrypt: gpg}]\n",
            "data/hierarchy.yaml:1:36: error[manifest-schema]: `decrypt` of the layer `low.yaml` must be `sops` (help: correct the manifest)",
        ),
        (
            "layers: []\nmerge: [web]\n",
            "data/hierarchy.yaml:2:8: error[manifest-schema]: `merge` must map variable names to `deep` or `replace` (help: correct the manifest)",
        ),
        (
            "layers: []\nmerge: {web: hash}\n",
            "data/hierarchy.yaml:2:14: error[manifest-schema]: a merge strategy must be `deep` or `replace` (help: correct the manifest)",
        ),
        (
            "layers: []\nmerge: {port: deep}\n",
            "data/hierarchy.yaml:2:15: error[manifest-schema]: `port` is a number and cannot be deep-merged (help: use `replace`; only maps and objects can be deep-merged)",
        ),
        (
            "layers: []\nmerge: {prot: deep}\n",
            "data/hierarchy.yaml:2:9: error[manifest-variable]: there is no variable `prot` (help: did you mean `port`?)",
        ),
        (
            "layers:\n- path: 'a/${var.x}.yaml'\n",
            "data/hierarchy.yaml:2:12: error[manifest-path]: the path of the layer `a/${var.x}.yaml` has something other than a fact name in `${…}` (help: write a dotted name, for example `${facts.networking.hostname}`)",
        ),
        (
            "layers:\n- path: ${facts.x.yaml\n",
            "data/hierarchy.yaml:2:9: error[manifest-path]: the path of the layer `${facts.x.yaml` has an unclosed `${` (help: add `}` after the fact name)",
        ),
        (
            "layers: [{path: low.yaml}]\nlayers: []\n",
            "data/hierarchy.yaml:2:1: error[yaml-duplicate-key]: duplicate key (help: remove one of them)",
        ),
    ] {
        manifest(text, expected);
    }
}

#[test]
fn removals_are_paths_to_members() {
    let removing = |remove: &str, expected: &str| {
        let text = format!(
            "merge: {{web: deep}}\nlayers:\n- path: low.yaml\n- path: high.yaml\n  remove: {remove}\n"
        );
        manifest(&text, expected);
    };
    removing(
        "{web: port}",
        "data/hierarchy.yaml:5:11: error[manifest-remove]: `remove` of the layer `high.yaml` must be a list of paths, for example `[[web, headers]]` (help: correct the manifest)",
    );
    removing(
        "[web.note]",
        "data/hierarchy.yaml:5:12: error[manifest-remove]: a path in `remove` of the layer `high.yaml` must be a list of names, for example `[web, headers]` (help: correct the manifest)",
    );
    removing(
        "[[]]",
        "data/hierarchy.yaml:5:12: error[manifest-remove]: a path in `remove` of the layer `high.yaml` must name a variable and one of its members (help: correct the manifest)",
    );
    removing(
        "[[web, 1]]",
        "data/hierarchy.yaml:5:18: error[manifest-remove]: a name in `remove` of the layer `high.yaml` must be a string (help: correct the manifest)",
    );
    removing(
        "[[web]]",
        "data/hierarchy.yaml:5:12: error[manifest-remove]: the layer `high.yaml` removes the whole variable `web` (help: add a member to the path; a whole variable can only be replaced)",
    );
    removing(
        "[[port, x]]",
        "data/hierarchy.yaml:5:12: error[manifest-remove]: the layer `high.yaml` removes a member of `port`, which is not deep-merged (help: set the variable to `deep` under `merge`, or remove the path)",
    );
    removing(
        "[[wed, x]]",
        "data/hierarchy.yaml:5:13: error[manifest-variable]: there is no variable `wed` (help: did you mean `web`?)",
    );
    removing(
        "[[web, port], [web, port]]",
        "data/hierarchy.yaml:5:25: error[manifest-remove]: the layer `high.yaml` removes a path twice (help: remove one of them)",
    );
    for path in
        ["[web, note]", "[web, hosts, '0']", "[web, port, x]", "[web, port], [web, port, x]"]
    {
        let at = path.find("], [").map_or(12, |at| 15 + at);
        let last = path.rsplit('[').next().unwrap_or_default().trim_end_matches(']');
        let shown: Vec<String> =
            last.split(", ").map(|name| format!("\"{}\"", name.trim_matches('\''))).collect();
        let expected = format!(
            "data/hierarchy.yaml:5:{at}: error[manifest-remove]: the layer `high.yaml` removes a member that does not exist (at `[{}]`",
            shown.join(",")
        );
        removing(&format!("[{path}]"), &expected);
    }
}

#[test]
fn a_misspelled_removal_gets_a_suggestion() {
    let files = [
        (
            "hierarchy.yaml",
            "merge: {web: deep}\nlayers: [{path: low.yaml}, {path: high.yaml, remove: [[web, hots]]}]\n",
        ),
        ("low.yaml", "web: {port: 1, hosts: []}\n"),
        ("high.yaml", "{}"),
    ];
    let site = Site::new(VARIABLES, &files);
    let failure = site.resolve("{}").expect_err("nothing there");
    assert_eq!(failure.diagnostics[0].hint.as_deref(), Some("did you mean `hosts`?"));
}

#[test]
fn missing_and_unsafe_facts_are_reported_at_the_layer() {
    let text = "layers:\n- path: low.yaml\n- path: \"e/${facts.env}.yaml\"\n  optional: true\n- path: r/${facts.site.region}\n";
    let files = [("hierarchy.yaml", text), ("low.yaml", "{}")];
    let expected = "\
Configuration
data/hierarchy.yaml:3:12: error[manifest-fact]: the layer `e/${facts.env}.yaml` cannot use the fact `facts.env`, which contains invalid characters (help: a fact in a path may contain only ASCII letters, digits, `_`, `.` and `-`)
data/hierarchy.yaml:5:11: error[manifest-fact]: the layer `r/${facts.site.region}` needs the fact `facts.site.region`, which is missing (help: did you mean `regiom`?)
";
    check_errors(VARIABLES, &files, r#"{"env": "../hunter2", "site": {"regiom": "x"}}"#, expected);
}

#[test]
fn unreadable_layers_keep_their_cause() {
    let one = |text: &str, expected: &str| {
        let files = [("hierarchy.yaml", "layers:\n- path: low.yaml\n"), ("low.yaml", text)];
        check_errors(VARIABLES, &files, "{}", expected);
    };
    one(
        "A LINK",
        "Configuration\ndata/hierarchy.yaml:2:9: error[manifest-read]: `data/low.yaml` cannot be read: it is a symbolic link (help: put a file there)\n",
    );
    one(
        "NO PERMISSION",
        "Operation\ndata/hierarchy.yaml:2:9: error[manifest-read]: `data/low.yaml` cannot be read: permission denied (help: put a file there)\n",
    );
    one(
        "port: [\n",
        "Configuration\ndata/low.yaml:1:7: error[yaml-syntax]: `[` is never closed (help: add `]` where the list ends)\n",
    );
}

#[test]
fn a_required_layer_must_exist() {
    let files = [("hierarchy.yaml", "layers:\n- path: n/${facts.h}.yaml\n")];
    let site = Site::new(VARIABLES, &files);
    let failure = site.resolve(r#"{"h": "web01"}"#).expect_err("missing");
    assert_eq!(
        site.concise(&failure),
        "Operation\ndata/hierarchy.yaml:2:9: error[manifest-read]: `data/n/web01.yaml` does not exist (help: create the file, or mark the layer `optional: true`)\n"
    );
    assert_eq!(failure.diagnostics[0].notes, ["selected by the layer `n/${facts.h}.yaml`"]);
}

#[test]
fn members_of_a_sensitive_variable_are_never_named() {
    let variables = r#"
variable "accounts" {
  type = map(object({ login = string, quota = number }))
  sensitive = true
}
"#;
    for value in [
        "{customer: {login: x, quota: much}}",
        "{customer: {login: x, quota: 1, customer-field: 2}}",
        "{customer: null}",
        "[customer]",
    ] {
        let files = [
            ("hierarchy.yaml", "merge: {accounts: deep}\nlayers: [{path: low.yaml}]\n"),
            ("low.yaml", &format!("accounts: {value}\n")),
        ];
        let site = Site::new(variables, &files);
        let failure = site.resolve("{}").expect_err("wrong");
        let shown = site.shown(&failure) + &site.concise(&failure);
        assert!(
            shown.contains("data/low.yaml:1:") && shown.contains("at `[\"accounts\"]`"),
            "{shown}"
        );
        assert!(
            !shown.contains("customer")
                && !shown.contains("[\"accounts\",")
                && !shown.contains("quota"),
            "{shown}"
        );
    }
    let removing =
        "merge: {accounts: deep}\nlayers: [{path: low.yaml, remove: [[accounts, customer]]}]\n";
    let site = Site::new(variables, &[("hierarchy.yaml", removing), ("low.yaml", "{}")]);
    let failure = site.resolve("{}").expect_err("nothing there");
    assert!(!site.shown(&failure).contains("customer"), "{}", site.shown(&failure));
}

#[test]
fn mismatches_per_value_are_capped() {
    let list = "x, ".repeat(5_000);
    let layer = format!("l: [{list}]\n");
    let files = [("hierarchy.yaml", "layers: [{path: l.yaml}]\n"), ("l.yaml", &layer)];
    let site = Site::new(r#"variable "l" { type = list(number) }"#, &files);
    let failure = site.resolve("{}").expect_err("not numbers");
    assert_eq!(failure.diagnostics.len(), strata_manifest::limits::MAX_MISMATCHES);
}
