"""`strata deploy` through real `ssh`, `sshd` and `sudo`."""

import json
import re
import shutil
import subprocess

from lab import REPOSITORY, Host, Lab, soon

SLOW = """
    resource "exec" "slow" {
      provider = "shell"
      command  = "touch /srv/begun; until [ -e /srv/go ]; do sleep 0.1; done; touch /srv/ended"
      creates  = "/srv/ended"
    }
"""


def fleet(lab: Lab, size: int) -> list[Host]:
    return [lab.host(f"web{number}").with_sshd().with_facts() for number in range(1, size + 1)]


def test_the_manual_configures_three_fresh_hosts(lab: Lab) -> None:
    hosts = [lab.host(name, has_program=False).with_sshd() for name in ["web1", "web2", "web3"]]
    page = (REPOSITORY / "docs/fleet.md").read_text()
    example = re.search(r"```text\n\$ (strata deploy .*)\n((?s:.*?))```", page)
    assert example
    command, shown = example.groups()
    shutil.rmtree(lab.site)
    shutil.copytree(REPOSITORY / "examples/host", lab.site)

    # A terminal would echo the answer.
    output = lab.run("sh", "-c", f"{command} 2>&1", stdin="y\n").exits(0).out
    assert output.replace("[y/N] ", "[y/N] y\n") == shown, output
    for host in hosts:
        assert host.read("/srv/hello/index.html") == "Hello, world!\n"
        status = host.sh("/usr/local/lib/strata/strata status")
        assert "by `strata deploy`" in status and "2 created" in status, status
    assert lab.sh(command) == "3 hosts: 3 as desired\n"


def test_a_plan_shows_each_change_once_and_changes_nothing(lab: Lab) -> None:
    hosts = fleet(lab, 2)
    lab.configure(1)
    plan = lab.strata("deploy", "--plan").exits(4).says("2 hosts  web1, web2\n", "2 hosts: 2 to change")
    assert plan.out.count("/srv/first") == 1 and "+1 on HOST" in plan.out, plan
    lab.strata("deploy", stdin="no\n").exits(4).says("nothing was applied")
    lab.strata("deploy").exits(4).says("pass `--yes`")
    assert [host.read("/srv/first") for host in hosts] == [None, None]
    lab.strata("deploy", "--yes", "--where", "name == 'web2'").exits(0)
    assert [host.version() for host in hosts] == [None, 1]


def test_it_applies_what_it_has_planned(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    host.write("/etc/choria/ccm/facts.yaml", "role: planned\n")
    lab.configure(1, 'resource "file" "role" {\npath = "/srv/role"\ncontent = facts.role\n}')
    pipe = subprocess.PIPE
    deploy = subprocess.Popen([lab.program, "deploy"], cwd=lab.site, env=lab.env, stdin=pipe, stdout=pipe, stderr=pipe)
    assert deploy.stderr and deploy.stderr.read(10) == b"Apply this"
    lab.configure(2)
    host.write("/etc/choria/ccm/facts.yaml", "role: later\n")
    deploy.communicate(b"y\n")
    assert (deploy.returncode, host.version(), host.read("/srv/role")) == (0, 1, "planned")


def test_fresh_facts_replace_those_of_the_site(lab: Lab) -> None:
    old, new = lab.host("old.example.com").with_sshd(), lab.host("new").with_sshd()
    facts = lab.site / "facts/old.example.com.json"
    facts.write_text('{"role": "db", "kernel": "Minix", "network": {"zone": "dmz"}}')
    content = '"${try(facts.role, "none")} ${facts.kernel}"'
    (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/srv/a"\ncontent = {content}\n}}\n')
    lab.strata("deploy", "--plan", "--node", "old").exits(4).says("old.example.com")
    lab.strata("deploy", "--yes", "--node", "old.example.com.test").exits(2).says("old.example.com")
    lab.strata("deploy", "--yes", "--node", "old*", "--node", "new", "--save-facts").exits(0)
    assert (old.read("/srv/a"), new.read("/srv/a")) == ("db Linux", "none Linux")
    saved = json.loads(facts.read_text())
    assert saved["network"]["zone"] == "dmz" and saved["network"]["interfaces"]
    assert saved["role"] == "db" and saved["ssh"]["ed25519"]["key"] in old.sh("cat /etc/ssh/*.pub")
    lab.strata("deploy", "--save-facts").exits(0).says("2 as desired")

    (lab.site / "facts/new.json").rename(lab.site / "facts/new.yaml")
    (lab.site / "facts/new.yaml").write_text("# Ask Ann first.\nrole: web\n")
    lab.strata("deploy", "--plan", "--save-facts").exits(1).says("would be lost")
    assert (lab.site / "facts/new.yaml").read_text().startswith("# Ask Ann")


def test_an_unreachable_paused_or_broken_host_fails_alone(lab: Lab) -> None:
    paused, broken, no_sudo, well = fleet(lab, 4)
    lab.configure(1)
    paused.strata("agent", "--pause", "a new disk").exits(0)
    broken.write("/etc/choria/ccm/facts.yaml", "role: [\n")
    no_sudo.path("/etc/sudoers.d/admin").unlink()
    well.write("/home/admin/.ssh/rc", "printf 'Welcome, without a newline'\n")
    result = lab.strata("deploy", "--yes", "--node", "web*", "--node", "gone").exits(1)
    result.says("a new disk", "facts.yaml", "password is required", "1 changed, 1 failed, 2 unreachable, 1 paused")
    assert [host.version() for host in lab.hosts] == [None, None, None, 1]

    paused.strata("agent", "--resume").exits(0)
    broken.path("/etc/choria/ccm/facts.yaml").unlink()
    lab.strata("deploy", "--yes", "--node", "web[12]").exits(0)
    assert (paused.version(), broken.version()) == (1, 1)


def test_a_pause_needs_root_and_an_agent_gets_a_warning(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    lab.run("ssh", "web1", "strata agent --pause disk").exits(2).says("use `sudo`")
    lab.configure(1)
    lab.publish(lab.store).exits(0)
    host.once("/srv/typo").exits(1)
    host.once(lab.store).exits(0)
    host.strata("status").exits(0)
    lab.strata("deploy", "--plan").exits(0).says("an agent runs here")


def test_batches_stop_a_bad_change(lab: Lab) -> None:
    hosts = fleet(lab, 4)
    lab.configure(1, 'resource "exec" "bad" { command = "/bin/false" }')
    lab.strata("deploy", "--yes", "--batch", "25%").exits(1).says("1 failed, 3 not started")
    assert [host.version() for host in hosts] == [1, None, None, None]
    result = lab.strata("deploy", "--yes", "--batch", "1", "--max-failures", "2").exits(1)
    assert result.says("3 failed, 1 not started").out.count("exec.bad") == 1, result
    hosts[0].strata("status").exits(4).says("exec.bad  failed")


def test_a_dropped_connection_interrupts_no_resource(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    lab.configure(1, SLOW)
    deploy = lab.start("deploy", lab.program, "deploy", "--yes")
    soon("the slow command", lambda: host.path("/srv/begun").exists())
    host.strata("status").says("still running")
    lab.sh(f"kill -9 $(cat /proc/{deploy.process.pid}/task/*/children)")
    assert deploy.process.wait() == 1 and "the result is unknown" in deploy.log()
    host.write("/srv/go", "")
    soon("the end of the run", lambda: host.last_run()["finished"])
    assert host.path("/srv/ended").exists() and host.version() == 1
    lab.strata("deploy").exits(0).says("1 as desired")


def test_half_a_bundle_is_not_applied(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    lab.configure(1)
    cut = "sh -c 'dd bs=1 count=900 status=none | ssh \"$@\"' ssh"
    lab.strata("deploy", "--yes", "--ssh", cut).exits(1).says("bundle")
    assert not list(host.path("/srv").iterdir())
    lab.strata("deploy", "--yes").exits(0)
    assert host.version() == 1
