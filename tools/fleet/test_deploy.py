"""`strata deploy` through real `ssh`, `sshd` and `sudo`."""

import gzip
import json
import re
import shutil
import subprocess
from collections.abc import Callable

from lab import REPOSITORY, SECRET, Host, Lab, Result, soon
from systemd import server

SLOW = """
    resource "exec" "slow" {
      provider = "shell"
      command  = "touch /srv/begun; until [ -e /srv/go ]; do sleep 0.1; done; touch /srv/ended"
      creates  = "/srv/ended"
    }
"""
CHECKED = """
    resource "file" "app" {
      path    = "/srv/app"
      content = facts.app
      health_check { command = "sh -c 'grep -q good /srv/app && test ! -e /srv/down'" }
    }
"""


def fleet(lab: Lab, size: int) -> list[Host]:
    return [lab.host(f"web{number}").with_sshd().with_facts() for number in range(1, size + 1)]


def agree_after(lab: Lab, *steps: Callable[[], object]) -> Result:
    """Deploys. At each question it takes one step and says yes, and then ends the input."""
    pipe = subprocess.PIPE
    deploy = subprocess.Popen(
        [lab.program, "deploy"], cwd=lab.site, env=lab.env, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, bufsize=0
    )
    assert deploy.stdin and deploy.stdout
    output = b""
    for asked, step in enumerate(steps):
        while output.count(b"[y/N]") == asked:
            more = deploy.stdout.read(4096)
            assert more, f"expected another question: {output.decode()}"
            output += more
        step()
        deploy.stdin.write(b"y\n")
    output += deploy.communicate()[0]
    lab.outputs.append(output.decode())
    return Result(deploy.returncode, output.decode(), "")


def test_the_manual_configures_three_fresh_hosts(lab: Lab) -> None:
    hosts = [lab.host(name, has_program=False).with_sshd() for name in ["web1", "web2", "web3"]]
    hosts[0].write("/etc/sudoers.d/log", "Defaults log_input, !compress_io\n")
    page = (REPOSITORY / "docs/fleet.md").read_text()
    example = re.search(r"```text\n\$ (strata deploy .*)\n((?s:.*?))```", page)
    assert example
    command, shown = example.groups()
    shutil.rmtree(lab.site)
    shutil.copytree(REPOSITORY / "examples/host", lab.site)

    # A terminal would echo the answer.
    output = lab.run("sh", "-c", f"{command} 2>&1", stdin="y\n").exits(0).out
    # The manual shows a terminal, which has no line for each turn.
    output, turns = re.subn(r"web\d: (started|changed)\n", "", output)
    assert turns == 6 and output.replace("[y/N] ", "[y/N] y\n") == shown, output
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

    def change_the_inputs() -> None:
        lab.configure(2)
        host.write("/etc/choria/ccm/facts.yaml", "role: later\n")

    agree_after(lab, change_the_inputs).exits(0)
    assert (host.version(), host.read("/srv/role")) == (1, "planned")

    lab.strata("deploy", "--plan").exits(4).says("no longer managed: file.role (/srv/role)")
    lab.strata("deploy", "--yes").exits(0).says("no longer managed")
    main = lab.site / "main.hcl"
    main.write_text(main.read_text().replace('"file" "secret"', '"file" "renamed"'))
    assert "secret" not in lab.strata("deploy").exits(0).says("file.role", "1 host: 1 as desired").out
    assert host.read("/srv/role") == "planned"
    lab.strata("deploy", "--prune", stdin="y\n").exits(0).says("- file.role")
    assert lab.strata("deploy").exits(0).out == "1 host: 1 as desired\n"
    assert host.read("/srv/role") is None


def test_a_host_that_changes_after_the_plan_gets_a_new_question(lab: Lab) -> None:
    host, idle = fleet(lab, 2)
    lab.configure(1)
    lab.publish(lab.store).exits(0)
    lab.strata("deploy", "--yes").exits(0)

    # Both plans read the same, because they hide the content.
    host.sh("printf one >/srv/secret")
    agree_after(lab, lambda: host.sh("printf two >/srv/secret")).exits(4).says("has changed since", "nothing was")
    assert host.read("/srv/secret") == "two"
    agree_after(lab, lambda: idle.sh("echo edited >/srv/last"), lambda: None).exits(0).says("-edited", "2 changed")

    lab.configure(2)
    agree_after(lab, lambda: host.once(lab.store).exits(0)).exits(0)
    assert (host.version(), idle.version()) == (2, 2)


def test_a_broken_host_stops_each_try_until_it_is_fixed(lab: Lab) -> None:
    first, last = fleet(lab, 2)

    def deploy(app: str, *words: str) -> Result:
        return lab.strata("deploy", "--batch", "1", "--fact", f"app={app}", *words, stdin="y\n")

    lab.configure(1, CHECKED)
    deploy("bad", "--node", "web2").exits(1)
    for words in [["bad"], ["bad", "--yes"], ["bad", "--plan"], ["worse"]]:
        deploy(*words).exits(1).says("health check failed")
        assert first.version() is None, words
    deploy("good").exits(0).says("2 changed")

    last.write("/srv/down", "")
    deploy("good", "--plan").exits(1)
    deploy("good too").exits(1)
    assert first.read("/srv/app") == "good"
    last.path("/srv/down").unlink()
    deploy("good too", "--node", "web2").exits(0).says("1 to run again")
    last.strata("status").exits(0)

    lab.configure(1, CHECKED + 'resource "file" "z" {\npath = "/srv/down"\ncontent = resource.file.app.path\n}')
    deploy("good", "--yes", "--node", "web2").exits(1).says("health check failed")

    lab.configure(2)
    runs = first.path("/var/lib/strata/runs")
    lab.sh(f"mount --bind -o ro {runs} {runs}")
    for _ in range(2):
        deploy("good", "--node", "web1").exits(1).says("could not record")


def test_a_lockout_stops_at_the_first_host(lab: Lab) -> None:
    first, last = fleet(lab, 2)
    deploy = ["deploy", "--yes", "--batch", "1"]
    master = ["--ssh", f"ssh -o ControlMaster=auto -o ControlPersist=600 -S {lab.work}/master-%h"]
    keys = 'resource "file" "keys" {\npath = "/etc/ssh/keys"\ncontent = %s\n}'
    good = json.dumps(first.read("/etc/ssh/keys"))
    lab.configure(1, keys % '""')
    lab.strata(*deploy, *master).exits(1).says("locked out", "1 not started")
    lab.strata(*deploy, *master).exits(1).says("locked out", "1 not started")
    lab.strata(*deploy).exits(1).says("unreachable since", "1 not started")
    assert last.version() is None

    lab.configure(1, keys % good)
    lab.strata(*deploy, *master).exits(0)
    last.write("/etc/ssh/keys", "")
    lab.configure(2)
    lab.strata(*deploy, *master).exits(0).says("a new login was not checked")

    lab.configure(3, 'resource "file" "sudo" {\npath = "/etc/sudoers.d/admin"\nensure = "absent"\n}')
    lab.strata(*deploy, *master).exits(1).says("locked out", "password is required")
    assert last.version() == 2


def test_a_bundle_reaches_only_its_machine(lab: Lab) -> None:
    one, two = fleet(lab, 2)
    lab.configure(1)
    astray = ["--ssh", f"ssh -o HostName={one.address}", "--save-facts"]
    saved = lab.sh("cat facts/*")
    for words in [["web2", "--plan"], ["www", "--yes"], ["web2", "--yes", "--accept-machine", "web2"]]:
        lab.strata("deploy", *astray, "--node", *words).exits(1).says("the machine of `web1`")
    lab.strata("deploy", "--yes", *astray).exits(1).says("`web1` and `web2` lead to the same machine", "2 failed")

    def reinstall() -> None:
        two.write("/etc/ssh/ssh_host_ed25519_key.pub", (lab.work / "release.pub").read_text())

    one.strata("agent", "--pause", "not now").exits(0)
    agree_after(lab, reinstall).exits(1).says("is not the one that reported the facts")
    deploy = ["deploy", "--node", "web2", "--yes", "--save-facts"]
    lab.strata(*deploy).exits(1).says("another SSH key", "--accept-machine web2")
    assert (one.version(), two.version(), lab.sh("cat facts/*")) == (None, None, saved)
    lab.strata(*deploy, "--accept-machine", "web2").exits(0)
    lab.strata("deploy", "--node", "web2").exits(0)


def test_the_logs_of_sudo_have_no_secret(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    host.write("/etc/sudoers.d/log", "Defaults log_input, log_output\n")
    host.write("/etc/choria/ccm/facts.yaml", "token: private-fact\n")
    lab.configure(1, 'resource "file" "key" {\npath = "/srv/key"\nmode = "0600"\ncontent = "private-diff"\n}')
    lab.strata("deploy", "--show-diff", "all", stdin="y\n").exits(0).says("+private-diff")
    logs = host.path("/var/log/sudo-io")
    # `sudo` makes this file read-only when the log is complete.
    soon("the end of sudo", lambda: not any(file.stat().st_mode & 0o200 for file in logs.rglob("timing")))
    for stream in ["stdin", "stdout"]:
        logged = b"".join(gzip.decompress(file.read_bytes()) for file in logs.rglob(stream))
        assert b"age-encryption" in logged and SECRET.encode() not in logged and b"private-" not in logged


def test_sudo_gets_its_password_only_when_it_asks(lab: Lab) -> None:
    asking, trusting = (lab.host(name, has_program=False).with_sshd() for name in ["web1", "web2"])
    password = "tulip's $bed"
    asking.write("/etc/sudoers.d/admin", "admin ALL=(ALL) ALL\n")
    asking.write("/root/new", f"admin:{password}\n")
    asking.sh("chpasswd </root/new")
    for host in asking, trusting:
        host.write("/etc/sudoers.d/log", "Defaults log_input, log_output, !compress_io, timestamp_timeout=0\n")
    (lab.work / "password").write_text(f"{password}\r\nlogin: admin\n")
    lab.configure(1)
    deploy = ["deploy", "--yes", "--node", "web1", "--node", "web2"]

    lab.strata(*deploy).exits(1).says("a password is required")
    lab.strata(*deploy, "--sudo-password-command", "echo wrong").exits(1).says("refuses the password")
    lab.strata(*deploy, "--sudo-password-command", "true").exits(2).says("it is empty")
    assert asking.version() is None
    trusting.sh("rm /usr/local/lib/strata/strata")
    lab.configure(2)
    result = lab.strata(*deploy, "--sudo-password-file", lab.work / "password").exits(0)
    assert (asking.version(), trusting.version()) == (2, 2)
    assert "tulip" not in result.out + result.err
    for host in asking, trusting:
        logs = [file for file in host.path("/var/log/sudo-io").rglob("*") if file.is_file()]
        assert logs and not any(password.encode() in file.read_bytes() for file in logs)


def test_only_applies_a_part_where_there_is_one(lab: Lab) -> None:
    first, second = fleet(lab, 2)
    second.write("/etc/choria/ccm/facts.yaml", "extras: [a]\n")
    extra = 'resource "file" "extra" {\nfor_each = toset(try(facts.extras, []))\npath = "/srv/extra"\ncontent = "x"\n}'
    lab.configure(1, extra)
    lab.strata("deploy", "--yes", "--only", "file.exrta").exits(2).says("no resource of any host")
    lab.strata("deploy", "--only", "file.extra", stdin="y\n").exits(0).says("Apply this to 1 host", "names none")
    assert (first.read("/srv/extra"), second.read("/srv/extra")) == (None, "x")
    assert (first.version(), second.version()) == (None, None)
    second.strata("status").exits(4).says("no whole run")

    lab.strata("deploy", "--yes").exits(0)
    lab.configure(2)
    part = lab.strata("deploy", "--yes", "--only", 'file.version["first"]').exits(0)
    part.says("no longer managed: file.extra")
    assert (second.read("/srv/first"), second.read("/srv/last")) == ("2 on web2\n", "1 on web2\n")
    lab.strata("deploy", "--plan").exits(4).says("no longer managed")


def test_the_users_timeout_wins_and_an_earlier_build_is_passed_over(lab: Lab) -> None:
    host = lab.host("web1").with_sshd().with_facts()
    lab.configure(1)
    spy = 'sh -c \'ssh -G "$@" | grep connecttimeout >../timeout; exec ssh "$@"\' ssh'

    def timeout(options: str = "") -> str:
        lab.strata("deploy", "--plan", "--ssh", f"{spy} {options}").exits(4)
        return (lab.work / "timeout").read_text().split()[1]

    assert (timeout(), timeout("-o ConnectTimeout=70")) == ("20", "70")
    lab.sh("echo ConnectTimeout 80 >>../ssh.conf")
    assert timeout() == "80"

    hello = 'strata-deploy: {"host":"web1","paused":null,"has_agent":false}'
    script = f"[ $1 = --version ] && exec /usr/bin/strata $1; echo '{hello}'; cat >>/srv/received"
    host.write("/usr/local/bin/strata", f"#!/bin/sh\n{script}\n")
    host.sh("cd /usr/local; chmod 755 bin/strata; mkdir -p lib/strata; ln -s /usr/bin/strata lib/strata")
    lab.strata("deploy", "--yes").exits(0)
    assert (host.version(), host.read("/srv/received")) == (1, "")


def test_fresh_facts_replace_those_of_the_site(lab: Lab) -> None:
    old, new = lab.host("old.example.com").with_sshd(), lab.host("new").with_sshd()
    facts = lab.site / "facts/old.example.com.json"
    written = '"role": "db", "v": 1.10, "kernel": "Minix", "network": {"zone": "dmz"}'
    facts.write_text(f"{{{written}}}")
    content = '"${try(facts.role, "none")} ${facts.kernel}"'
    (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/srv/a"\ncontent = {content}\n}}\n')
    lab.strata("deploy", "--plan", "--node", "old").exits(2).says("reports another `kernel`")
    facts.write_text(f'{{"facterversion": "4.3.0", {written}}}')
    lab.strata("deploy", "--plan", "--node", "old").exits(4).says("old.example.com")
    lab.strata("deploy", "--yes", "--node", "old.example.com.test").exits(2).says("old.example.com")
    lab.strata("deploy", "--yes", "--node", "old*", "--node", "new", "--save-facts").exits(0)
    assert (old.read("/srv/a"), new.read("/srv/a")) == ("db Linux", "none Linux")
    saved = json.loads(facts.read_text())
    assert saved["network"]["zone"] == "dmz" and saved["network"]["interfaces"]
    assert saved["role"] == "db" and saved["ssh"]["ed25519"]["key"] in old.sh("cat /etc/ssh/*.pub")

    (lab.site / "facts/new.json").unlink()
    yaml, by_hand = lab.site / "facts/new.yaml", "# Ask Ann first.\nrole: web # for now\nssh: {port: 22}\n"
    yaml.write_text(by_hand)
    new.write("/etc/choria/ccm/facts.yaml", "role: none\nrack: 1\n")
    lab.strata("deploy", "--save-facts").exits(2).says("reports another `role`")
    assert yaml.read_text() == by_hand
    new.write("/etc/choria/ccm/facts.yaml", "role: web\nrack: 1\n")
    lab.strata("deploy", "--yes", "--save-facts").exits(0)
    assert new.read("/srv/a") == "web Linux"
    assert yaml.read_text().startswith(by_hand.removesuffix("}\n")) and "ed25519" in yaml.read_text()
    before = yaml.read_text(), facts.stat().st_mtime_ns
    new.write("/etc/choria/ccm/facts.yaml", "role: web\nrack: 2\n")
    lab.strata("deploy", "--save-facts").exits(0)
    assert (yaml.read_text(), facts.stat().st_mtime_ns) == (before[0].replace("rack: 1", "rack: 2"), before[1])

    by_hand = "network:\n  interfaces:\n    # The uplink.\n    - {name: eth0, vlan: 30}\n"
    yaml.write_text(by_hand)
    lab.strata("deploy", "--save-facts", "--node", "new").exits(0)
    assert yaml.read_text().startswith(by_hand)
    yaml.write_text("network:\n  interfaces:\n    # The uplink.\n    - {name: eth0}\n    - {name: lo}\n")
    lab.strata("deploy", "--save-facts", "--node", "new").exits(1).says("a comment would be lost")

    yaml.write_text("name: new\nvalues: {role: web}\n")
    lab.strata("deploy", "--plan", "--save-facts").exits(1).says("would be lost")


def test_a_reported_fact_that_the_host_has_lost_is_forgotten(lab: Lab) -> None:
    host = lab.host("web1").with_sshd()
    facts = lab.site / "facts/web1.yaml"
    facts.write_text("app: {tier: web}\nnetwork: {zone: lan}\n")
    content = '"${try(facts.canary, "-")} ${try(facts.app.rack, "-")} ${facts.app.tier}"'
    (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/srv/a"\ncontent = {content}\n}}\n')
    for reported, expected in [
        ("canary: a\napp: {rack: 1}", "a 1 web"),
        ("app: {rack: 2}", "- 2 web"),
        ("{}", "- - web"),
    ]:
        host.write("/etc/choria/ccm/facts.yaml", reported)
        lab.strata("deploy", "--yes").exits(0)
        assert host.read("/srv/a") == expected
        lab.strata("deploy", "--plan", "--save-facts").exits(0)
    assert not any(name in facts.read_text() for name in ["canary", "rack", "reported_facts"])

    host.write("/etc/choria/ccm/facts.yaml", "network: {zone: dmz}")
    lab.strata("deploy", "--yes").exits(2).says("reports another `network.zone`")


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


def test_each_login_is_tried_again_if_it_is_dropped(lab: Lab) -> None:
    host = lab.host("web1", has_program=False).with_sshd()
    # A proxy that ends at once is like a server that drops the connection.
    every_other = f"""
        if rm {lab.work}/dropped 2>/dev/null; then exec ssh "$@"; fi
        touch {lab.work}/dropped; exec ssh -o ProxyCommand=true "$@"
    """
    (lab.work / "flaky").write_text(f'case " $* " in *" -G "*) exit ;; esac{every_other}')
    for version, options in enumerate(["", "-q", "-o LogLevel=QUIET"], 1):
        lab.configure(version)
        lab.strata("deploy", "--yes", "--node", "web1", "--ssh", f"sh {lab.work}/flaky {options}").exits(0)
        assert host.version() == version
    always = lab.strata("deploy", "--plan", "--node", "web1", "--ssh", "ssh -o ProxyCommand=true")
    always.exits(1).says("each new try was dropped too", "1 unreachable")


def test_a_refused_login_is_not_tried_again(lab: Lab) -> None:
    lab.host("jump").with_sshd()
    keyless, unknown, _ = fleet(lab, 3)
    keyless.write("/etc/ssh/keys", "")
    lab.sh(f"sed -i '/^{unknown.address} /d' ../known_hosts; printf 'Host web3\\n  Port 23\\n' >>../ssh.conf")
    lab.configure(1)
    counted = f"sh -c 'case $* in *-G*) ;; *) echo >>{lab.work}/logins ;; esac; exec ssh \"$@\"' ssh"
    master = f"-o ControlMaster=auto -o ControlPersist=60 -S {lab.work}/master-%h"
    # With a master connection, the first try does not hear what the jump host says about the closed port.
    for options, logins in [("", 3), ("-J jump", 3), (f"-J jump {master}", 4)]:
        (lab.work / "logins").write_text("")
        result = lab.strata("deploy", "--plan", "--ssh", f"{counted} {options}").exits(1)
        result.says("Permission denied", "Host key verification failed", "Connection refused", "3 unreachable")
        assert (lab.work / "logins").read_text() == "\n" * logins, options


def test_systemd_learns_of_the_new_service_of_a_timer(lab: Lab) -> None:
    timer = """
        resource "file" "timer" {
          path    = "/etc/systemd/system/job.timer"
          content = "[Unit]\\nDefaultDependencies=no\\n[Timer]\\nOnActiveSec=1d\\n"
        }
        resource "file" "job" {
          path    = "/etc/systemd/system/job.service"
          content = "[Service]\\nType=oneshot\\nExecStart=touch /srv/%s\\n"
        }
        resource "service" "timer" { name = "job.timer" }
    """
    with server(lab.host("web1", layers=["systemd"])) as system:
        for name in ["old", "new"]:
            lab.configure(1, timer % name)
            lab.strata("deploy", "--yes", "--node", "web1").exits(0)
            assert f"/srv/{name}" in system.sh("systemctl show --property=ExecStart job")


def test_a_terminal_shows_what_each_host_is_at(lab: Lab) -> None:
    fleet(lab, 2)
    lab.configure(1, 'resource "exec" "slow" { command = "sleep 4" }')
    on_terminal = "import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)"
    shown = lab.run("env", "TERM=xterm", "python3", "-c", on_terminal, lab.program, "deploy", "--yes").exits(0)
    shown.says("applying: 0/2 hosts", "  web1  exec.slow", "  web2  exec.slow")
