//! Runs the laws in `tools/laws`, each with another program as its judge.

use crate::Scratch;

/// Puppet loads Facter, which may look for cloud metadata.
const OFFLINE: &str = "unshare --map-root-user --net";

fn law(probe: &str, prefix: &str, script: &str, count: usize) {
    let Some(scratch) = Scratch::with(&format!("python3 --version; {probe}")) else { return };
    scratch.run(&format!(r#"{prefix} python3 -B "$PROJECT/tools/laws/{script}" --count {count}"#));
}

#[test]
fn catalogs_are_the_same_after_a_fix() {
    law(&format!("command -v puppet; {OFFLINE} true"), OFFLINE, "fix.py", 3);
}

#[test]
fn a_diff_names_each_changed_host_or_says_what_it_left_out() {
    law("git --version", "", "diff.py", 12);
}

#[test]
fn a_diff_names_each_resource_that_changes_in_puppet() {
    let probe = format!("command -v puppet; ls /usr/share/puppet/modules/apache; {OFFLINE} true");
    law(&probe, OFFLINE, "catalog_diff.py", 4);
}

#[test]
fn the_gate_stops_each_mistake_that_rspec_puppet_stops() {
    let probe =
        format!("gem which rspec-puppet; ls /usr/share/puppet/modules/apache; {OFFLINE} true");
    law(&probe, OFFLINE, "gate.py", 4);
}

#[test]
fn a_sample_changes_as_in_puppet_and_hides_no_other_host() {
    law(&format!("git --version; command -v puppet; {OFFLINE} true"), OFFLINE, "samples.py", 4);
}

#[test]
fn every_kind_of_diff_earns_its_all_clear() {
    let probe = format!("git --version; command -v puppet; command -v tofu; {OFFLINE} true");
    law(&probe, OFFLINE, "verdict.py", 12);
}

#[test]
fn each_stack_whose_plan_has_a_change_is_named() {
    law(&format!("git --version; command -v tofu; {OFFLINE} true"), OFFLINE, "stacks.py", 3);
}

#[test]
fn an_edit_of_yaml_changes_one_thing() {
    law("ruby --version", "", "edit_yaml.py", 50);
}

#[test]
fn an_agent_refuses_all_that_strata_says_it_would() {
    let Some(scratch) =
        Scratch::with(&format!("ls /usr/share/puppet/modules/stdlib; {OFFLINE} true"))
    else {
        return;
    };
    scratch.run(&format!(r#"{OFFLINE} ruby "$PROJECT/tools/laws/agent.rb" --count 20"#));
}
