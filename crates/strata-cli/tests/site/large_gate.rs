//! The gate in a site with more samples than a plain diff compiles.

use strata_testing::needs;

use crate::Scratch;
use crate::typical::site;

const GATE: &str = "strata diff --fail-on errors";

/// A site of 240 samples that each spend 4,000 resources of the budget, if they have the class `gpu`.
///
/// Only `worker28` has both switches, so only it declares `gpu::exporter` twice after [`SECOND_DECLARATION`].
fn workers(main: &str) -> Scratch {
    let levels = r#"{version: 5, hierarchy: [{name: A, paths: ["hosts/%{facts.networking.hostname}.yaml", common.yaml]}]}"#;
    let gpu = "class gpu ($is_shared = false, $has_driver = false) {
  if $is_shared {
    package { 'plugin': }
  }
  if $has_driver { class { 'gpu::exporter': } }
  4000.each |$it| { notify { \"${it}\": } }
}";
    let site = site(&[
        ("hiera.yaml", levels),
        ("data/common.yaml", "kind: gpu\nslots: {gpu: 1}\n"),
        ("manifests/site.pp", main),
        ("modules/gpu/manifests/init.pp", gpu),
        ("modules/gpu/manifests/exporter.pp", "class gpu::exporter { package { 'exporter': } }"),
        ("modules/kinds/manifests/gpu.pp", "class kinds::gpu { include gpu }"),
        ("modules/kinds/manifests/init.pp", "class kinds { include \"kinds::${lookup('kind')}\" }"),
        (
            "modules/role/manifests/worker.pp",
            "class role::worker { include gpu  assert_type(Integer, lookup('slots')['gpu']) }",
        ),
        (
            "modules/role/lib/puppet/functions/role.rb",
            "Puppet::Functions.create_function(:role) do
  def role(name)
    closure_scope['role'] = name
    call_function('include', 'role::' + name)
  end
end",
        ),
    ]);
    site.run(
        "mkdir data/hosts
        for n in $(seq 100 319); do echo 'rack: 1' >data/hosts/plain$n.yaml; done
        for n in $(seq 10 29); do echo 'rack: 2' >data/hosts/worker$n.yaml; done
        echo 'gpu::is_shared: true' | tee -a data/hosts/worker12.yaml >>data/hosts/worker28.yaml
        echo 'gpu::has_driver: true' | tee -a data/hosts/worker11.yaml >>data/hosts/worker28.yaml
        commit",
    );
    site
}

const SECOND_DECLARATION: &str =
    r#"sed -i "/plugin/a class { 'gpu::exporter': }" modules/gpu/manifests/init.pp"#;

#[test]
fn every_sample_that_leads_to_the_change_is_compiled() {
    needs!("git");
    for body in ["include gpu", "include kinds", "role('worker')"] {
        let site = workers(&format!("node /^worker/ {{ {body} }} node default {{ }}"));
        let text = site.expect(4, &format!("{SECOND_DECLARATION}; {GATE}"));
        assert!(text.contains("worker28") && text.contains("already declared"), "{body}\n{text}");
    }
}

#[test]
fn a_changed_key_reaches_all_its_readers() {
    needs!("git");
    let site = workers("node /^worker/ { role('worker') } node default { }");
    let text = site.expect(4, &format!("sed -i 's/gpu: 1/gpu: one/' data/common.yaml; {GATE}"));
    assert!(text.contains("20 hosts") && text.contains("Integer"), "{text}");
}

#[test]
fn a_limit_of_strata_is_no_all_clear() {
    needs!("git");
    let endless = "function deep($n) { deep($n + 1) }  deep(1)  package { 'old': }";
    let site = site(&[("hiera.yaml", "version: 5"), ("manifests/site.pp", endless)]);
    let text = site.expect(1, &format!("sed -i s/old/new/ manifests/site.pp; {GATE} --verbose"));
    assert!(text.contains("pass a limit of Strata"), "{text}");
}
