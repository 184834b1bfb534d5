"""All commands take the same layers, facts and groups from a site, inside and outside of its directory."""

import json
from pathlib import Path

from lab import Host, Lab

SITE_FILE = """
[site]
data-hierarchy = "layers/hierarchy.yaml"
facts = "hosts"

[[group]]
name = "web"
before = [{ run = "echo drain" }]
"""

CONFIGURATION = """
variable "port" {
  type    = number
  default = 80
}

resource "file" "port" {
  path    = "/srv/port"
  content = "port ${var.port}\\n"
}

output "port" { value = var.port }
"""

# `render` and `plan` take a CCM manifest, so this has the same data as the layers.
DOCUMENT = """
hierarchy: {order: ["{{ lookup('facts.stage') }}"]}
data: {port: 80}
overrides: {live: {port: 443}, test: {port: 8443}}
ccm:
  resources:
    - file: {name: /srv/port, ensure: present, content: "port ${ Data.port }", owner: root, group: root, mode: "0644"}
"""


def shop(lab: Lab) -> Host:
    """Writes the site `shop` into the store, where its host can read it too."""
    host = lab.host("web1").with_sshd()
    files = {
        "strata.toml": SITE_FILE,
        "main.hcl": CONFIGURATION,
        "app.yaml": DOCUMENT,
        "layers/hierarchy.yaml": 'layers: [{path: "${facts.stage}.yaml"}]',
        "layers/live.yaml": "port: 443",
        "layers/test.yaml": "port: 8443",
        "hosts/web1.json": json.dumps({"stage": "live"}),
    }
    for name, text in files.items():
        path = lab.store / "shop" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return host


def all_give(lab: Lab, host: Host, start: Path, options: list[str], port: int) -> None:
    """Runs each command in the directory `start`."""
    site = (lab.store / "shop").relative_to(start)
    words = ["-C", str(start), "--node", "web1", *options]
    manifest = site / "layers/hierarchy.yaml"
    assert lab.strata("lookup", "port", "--data-hierarchy", manifest, *words).exits(0).json() == port
    lab.strata("render", site / "app.yaml", *words).exits(0).says(f"port: {port}\n")
    lab.strata("compile", site, "--out", lab.work / "bundle", "--replace", *words).exits(0)
    assert lab.strata("bundle", "output", lab.work / "bundle", "port").exits(0).json() == port
    host.strata("plan", site / "app.yaml", *words).exits(4).says(f"+port {port}\n")
    for layers in [[], ["--data-hierarchy", str(manifest)]]:
        lab.strata("deploy", site, "--plan", *layers, *words).exits(4).says(f"+port {port}\n", "before: echo drain")


def test_all_commands_agree_inside_and_outside(lab: Lab) -> None:
    host = shop(lab)
    for start in [lab.store / "shop", lab.store]:
        all_give(lab, host, start, [], 443)
        all_give(lab, host, start, ["--fact", "stage=test"], 8443)


def test_no_host_gets_defaults_in_place_of_its_layers(lab: Lab) -> None:
    host = shop(lab)
    site = lab.store / "shop"
    (site / "strata.toml").write_text('[site]\nfacts = "hosts"\n')
    lab.strata("deploy", site, "--yes").exits(2).says("error[site-layers]")
    lab.publish(lab.work / "releases", site).exits(2).says("error[site-layers]")
    assert host.read("/srv/port") is None

    (lab.work / "values.yaml").write_text("port: 81")
    lab.strata("deploy", site, "--yes", "--var-file", lab.work / "values.yaml").exits(0)
    assert host.read("/srv/port") == "port 81\n"


def test_a_host_that_contradicts_its_facts_file_fails(lab: Lab) -> None:
    host = shop(lab)
    host.write("/etc/choria/ccm/facts.yaml", "stage: test\n")
    plan = ["deploy", str(lab.store / "shop"), "--plan"]
    lab.strata(*plan).exits(2).says("error[facts-overridden]", "`stage`")
    lab.strata(*plan, "--fact", "stage=live").exits(4).says("+port 443")

    host.sh("cd /etc/choria/ccm; mv facts.yaml real; ln -s real facts.yaml")
    lab.strata(*plan).exits(1).says("cannot use `/etc/choria/ccm/facts.yaml`")
