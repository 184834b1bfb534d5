"""The groups of `strata deploy`, and their steps."""

import json
import os
import subprocess

from lab import Host, Lab, soon

GROUPS = """
[[group]]
name = "web"
where = 'facts.role == "web"'
batch = 1
before = [{ on = "balancer", run = "echo drain $STRATA_HOST >>/srv/log" }]
after = [
  { run = "while [ -e /srv/hold ]; do touch /srv/held; sleep 0.1; done; test ! -e /srv/unfit || { echo unfit; exit 3; }" },
  { on = "balancer", run = "echo enable $STRATA_HOST >>/srv/log" },
]

[[group]]
name = "balancer"
where = 'facts.role == "balancer"'
before = [{ run = "echo update $STRATA_HOST >>/srv/log" }]
"""


def cluster(lab: Lab) -> list[Host]:
    hosts = []
    for name, role in [("lb1", "balancer"), ("web1", "web"), ("web2", "web")]:
        hosts.append(lab.host(name).with_sshd().with_facts())
        file = lab.site / f"facts/{name}.json"
        file.write_text(json.dumps({**json.loads(file.read_text()), "role": role}))
    (lab.site / "strata.toml").write_text(f'[site]\nfacts = "facts"\n{GROUPS}')
    lab.configure(1)
    return hosts


def take_log(balancer: Host) -> str:
    log = balancer.read("/srv/log") or ""
    balancer.write("/srv/log", "")
    return ", ".join(log.splitlines())


def test_groups_go_in_order_and_a_failed_host_stays_drained(lab: Lab) -> None:
    balancer, first, second = cluster(lab)
    lab.strata("deploy", stdin="y\n").exits(0).says("before, on lb1: echo drain", "3 changed")
    assert take_log(balancer) == "drain web1, enable web1, drain web2, enable web2, update lb1"
    lab.strata("deploy", "--yes").exits(0)
    assert take_log(balancer) == ""

    lab.configure(2)
    first.write("/srv/unfit", "")
    lab.strata("deploy", "--yes").exits(1).says("a step `after` on `web1`", "unfit", "stays drained", "2 not started")
    assert (take_log(balancer), second.version()) == ("drain web1", 1)
    first.strata("status").exits(4).says("drained")
    for part in ["--node=web2", "--only=file.*"]:
        lab.strata("deploy", "--yes", part).exits(1).says("all other hosts of its group are drained: `web1`")
    assert (take_log(balancer), second.version()) == ("", 1)
    first.path("/srv/unfit").unlink()

    # The next try is killed after its run, and the last one has no change left there.
    first.write("/srv/hold", "")
    deploy = subprocess.Popen([lab.program, "deploy", "--yes"], cwd=lab.site, env=lab.env)
    soon("the step", lambda: first.path("/srv/held").exists())
    deploy.kill()
    deploy.wait()
    first.path("/srv/hold").unlink()
    assert take_log(balancer) == "drain web1"
    lab.strata("deploy", stdin="y\n").exits(0).says("1 to run again")
    assert take_log(balancer) == "drain web1, enable web1, drain web2, enable web2, update lb1"
    first.strata("status").exits(0)


def test_a_host_without_a_group_or_a_connection_can_stop_all(lab: Lab) -> None:
    balancer, first, second = cluster(lab)
    lab.strata("deploy", "--yes", "--node", "web*", "--node", "db1").exits(2).says("`db1` is in no group")
    second.path("/etc/sudoers.d/admin").unlink()
    lab.strata("deploy", "--yes", "--stop-if-unreachable", "--batch", "100%").exits(1).says("2 not started")
    assert (take_log(balancer), first.version()) == ("", None)
    lab.strata("deploy", "--yes").exits(1).says("all other hosts of its group are down: `web2`")
    lab.strata("deploy", "--yes", "--node", "web1").exits(1).says("are out of service, as last seen: `web2`")
    assert (take_log(balancer), first.version()) == ("", None)
    result = lab.strata("deploy", "--yes", "--batch", "100%").exits(1)
    result.says("2 changed, 1 unreachable", "--ask-sudo-password", "web1: started\nweb1: changed\n")

    site = lab.site / "strata.toml"
    site.write_text(site.read_text().replace('on = "balancer"', 'on = "balancers"'))
    lab.strata("deploy", "--yes").exits(2).says("there is no group `balancers`")


def test_a_paused_or_failing_host_does_not_count_as_serving(lab: Lab) -> None:
    balancer, _, second = cluster(lab)
    checked = """
        resource "file" "a" {
          path    = "/srv/a"
          content = ""
          health_check { command = "test ! -e /srv/sick" }
        }
    """
    lab.configure(1, checked)
    lab.strata("deploy", "--yes").exits(0)
    take_log(balancer)
    second.write("/srv/sick", "")
    lab.strata("deploy", "--plan").exits(1)
    lab.configure(2, checked)
    lab.strata("deploy", "--yes", "--node", "web1").exits(1).says("as last seen: `web2`")
    second.strata("agent", "--pause", "broken").exits(0)
    lab.strata("deploy", "--yes").exits(1).says("all other hosts of its group are paused: `web2`")
    assert take_log(balancer) == ""


def test_a_step_runs_once_and_its_failure_stops_the_group(lab: Lab) -> None:
    balancer, first, second = cluster(lab)
    step = '{ on = "balancer", once = true, run = "echo migrate $STRATA_HOST >>/srv/log; test ! -e /srv/unfit" },'
    site = lab.site / "strata.toml"
    site.write_text(site.read_text().replace("after = [", f"after = [{step}").replace("batch = 1", 'batch = "100%"'))
    balancer.write("/srv/unfit", "")
    lab.strata("deploy", "--max-failures", "9", stdin="y\n").exits(1).says("after, once for the group, on lb1")
    assert (take_log(balancer), second.version()) == ("drain web1, migrate web1", None)
    balancer.path("/srv/unfit").unlink()
    lab.strata("deploy", "--yes").exits(0)
    assert take_log(balancer) == "drain web1, migrate web1, enable web1, drain web2, enable web2, update lb1"


def test_a_host_that_owes_refreshes_stays_drained(lab: Lab) -> None:
    balancer, first, second = cluster(lab)
    reloads = """
        resource "exec" "reload" {
          for_each    = toset(["a", "b"])
          command     = "true"
          refreshonly = true
          subscribe   = [resource.file.version]
        }
    """
    lab.configure(1, reloads)
    plan = lab.strata("deploy", "--plan", "--only", "file.*").exits(4).says("would stay drained")
    assert "echo enable" not in plan.out
    for only in [[], ["--only", "exec.*", "--only", "file.*"], ["--only", "file.secret"]]:
        assert "drained" not in lab.strata("deploy", "--plan", *only).exits(4).says("echo enable").out
    result = lab.strata("deploy", "--yes", "--only", "file.*").exits(1)
    result.says('exec.reload["a"], exec.reload["b"] are owed a refresh', "stays drained")
    assert (take_log(balancer), second.version()) == ("drain web1", None)
    lab.strata("deploy", "--yes").exits(0)


def test_an_old_package_index_drains_nothing(lab: Lab) -> None:
    balancer, first, _ = cluster(lab)
    for host in lab.hosts:
        host.write("/etc/apt/sources.list", "")
    guarded = 'resource "exec" "a" {\ncommand = "false"\nunless = "true"\ndepends_on = [resource.repository.index]\n}'
    lab.configure(1, f'resource "repository" "index" {{ max_age = "1d" }}\n{guarded}')
    lab.strata("deploy", "--yes").exits(0)
    take_log(balancer)
    stamp = first.path("/var/lib/strata/index-apt-get.updated")
    os.utime(stamp, (0, 0))
    lab.strata("deploy", "--plan").exits(0)
    lab.strata("deploy", "--yes").exits(0).says("3 as desired")
    assert take_log(balancer) == "" and stamp.stat().st_mtime > 0


def test_forty_hosts_deploy_through_one_jump_host_and_one_balancer(lab: Lab) -> None:
    """Each sshd has the default `MaxStartups`, and so drops logins while ten are under way."""
    lab.host("jump").with_sshd()
    balancer = lab.host("lb1").with_sshd()
    webs = [lab.host(f"web{number}").with_sshd() for number in range(1, 41)]
    for host in balancer, *webs:
        (lab.site / f"facts/{host.name}.yaml").write_text(f"role: {'balancer' if host is balancer else 'web'}\n")
    lab.sh("printf 'Host * !jump\\n  ProxyJump jump\\n' >>../ssh.conf")
    site = lab.site / "strata.toml"
    site.write_text(site.read_text() + GROUPS.replace("batch = 1", 'batch = "50%"'))
    lab.configure(1)

    lab.strata("deploy", "--yes").exits(0).says("41 hosts: 41 changed")
    assert [host.version() for host in webs] == [1] * 40
    steps = take_log(balancer).split(", ")
    for host in webs:
        assert [step for step in steps if step.endswith(f" {host.name}")] == [
            f"drain {host.name}",
            f"enable {host.name}",
        ]
    (jump_sshd,) = (job for job in lab.jobs if job.path.name.startswith("sshd-jump"))
    assert "drop connection" in jump_sshd.log(), "the jump host was never busy"
