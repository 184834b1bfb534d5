//! Runs the laws in `tools/laws`, each with another program as its judge.

use strata_testing::{needs, sample_or};

use crate::Scratch;

/// Puppet loads Facter, which may look for cloud metadata.
const OFFLINE: &str = "unshare --map-root-user --net";

fn law(judges: &[&str], script: &str, count: usize) {
    needs!("git", "python3");
    let Some(scratch) = Scratch::with(judges) else { return };
    let language = if script == "agent.rb" { "ruby" } else { "python3" };
    let mut line = format!(r#"{language} "$PROJECT/tools/laws/{script}" --count {count}"#);
    if judges.contains(&"puppet") || judges.contains(&"tofu") {
        needs!("user namespaces");
        line = format!("{OFFLINE} {line}");
    }
    scratch.run(&line);
}

#[test]
fn catalogs_are_the_same_after_a_fix() {
    law(&["puppet"], "fix.py", sample_or(2, 3));
}

#[test]
fn a_puppetfile_is_an_error_if_ruby_refuses_it() {
    law(&["ruby"], "puppetfile.py", 12);
}

#[test]
fn a_diff_names_each_changed_host_or_says_what_it_left_out() {
    law(&[], "diff.py", sample_or(1, 12));
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_a_diff_names_each_resource_that_changes_in_puppet() {
    law(&["puppet", "puppet-modules"], "catalog_diff.py", 4);
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_the_gate_stops_each_mistake_that_rspec_puppet_stops() {
    law(&["puppet", "puppet-modules", "rspec-puppet"], "gate.py", 4);
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_a_sample_changes_as_in_puppet_and_hides_no_other_host() {
    law(&["puppet"], "samples.py", 4);
}

#[test]
fn every_kind_of_diff_earns_its_all_clear() {
    law(&["puppet", "tofu"], "verdict.py", sample_or(1, 12));
}

#[test]
fn each_stack_whose_plan_has_a_change_is_named() {
    // The fifth case is the first with an irregular layout.
    law(&["tofu", "terragrunt"], "stacks.py", sample_or(1, 5));
}

#[test]
fn an_edit_of_yaml_changes_one_thing() {
    law(&["ruby"], "edit_yaml.py", sample_or(20, 50));
}

#[test]
fn each_format_reads_back_what_edit_was_given() {
    law(&["tofu", "ruby", "yq"], "edit_values.py", sample_or(2, 40));
}

#[test]
fn each_changed_file_of_a_mixed_repository_is_mentioned() {
    law(&["git"], "sites.py", sample_or(30, 300));
}

#[test]
fn a_path_from_a_diff_works_in_all_commands() {
    law(&["git"], "paths.py", sample_or(8, 200));
}

#[test]
fn the_api_of_the_explorer_answers_as_the_commands_do() {
    law(&["git"], "explorer.py", sample_or(1, 30));
}

#[test]
fn each_cell_of_the_table_is_the_own_lookup_of_its_host() {
    law(&[], "table.py", sample_or(12, 300));
}

#[test]
fn settings_merge_as_in_yq() {
    law(&["yq"], "settings.py", sample_or(15, 300));
}

#[test]
fn patterns_find_the_environments_of_a_layout() {
    law(&["git"], "patterns.py", sample_or(12, 300));
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_an_agent_refuses_all_that_strata_says_it_would() {
    law(&["puppet", "puppet-modules"], "agent.rb", 20);
}
