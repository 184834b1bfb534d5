"""A running agent: its faults, and its work in the place of `ccm agent`."""

import base64
import hashlib
import json
import socket
from typing import Any

from lab import SECRET, Host, Lab, soon
from servers import WEB, Nats, web
from test_deploy import SLOW

AFTER_SECRET = "depends_on = [resource.file.secret, resource.file.version]"
CONFIG = "/etc/choria/ccm/config.yaml"


def manifest(version: int, more: str = "") -> str:
    return f"""
data:
  greeting: hello
ccm:
  resources:
    - file:
        name: /srv/page
        ensure: present
        content: "{version} {{{{ Data.greeting }}}} {{{{ Facts.role }}}}"
        owner: root
        group: root
        mode: "0644"
        {more}
"""


def ccm_host(lab: Lab, settings: str) -> Host:
    host = lab.host("web1")
    host.write("/etc/choria/ccm/facts.yaml", "role: web\n")
    host.write(CONFIG, settings)
    return host


def shows(host: Host, text: str) -> None:
    soon(f"`{text}` in the page", lambda: host.read("/srv/page") == text)


def test_the_store_is_down_at_boot(lab: Lab) -> None:
    nats, old, new = Nats(lab).start(), lab.host("old").with_facts(), lab.host("new").with_facts()
    lab.configure(1)
    lab.publish(nats.store).exits(0)
    old.once(nats.store).exits(0)
    nats.jobs[4222].process.terminate()
    nats.jobs[4222].process.wait()

    old.write("/srv/first", "drift")
    old.agent("--from", nats.store)
    new.agent("--from", nats.store).logs("not applied")
    old.reaches(1)
    assert "the last one that was applied" in old.last_run()["notes"][0]
    new.strata("status").exits(4).says("not applied")
    nats.start()
    new.reaches(1)
    lab.configure(2)
    lab.publish(nats.store).exits(0)
    lab.strata("status", "--from", nats.store, "--wait", "120").exits(0)
    assert (old.version(), new.version()) == (2, 2)


def test_a_pause_holds_back_a_release(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    host.strata("status").exits(4).says("no run is on record")
    lab.configure(1)
    lab.publish(lab.store).exits(0)
    host.strata("agent", "--pause", "a new disk").exits(0)
    agent = host.agent("--from", lab.store)
    soon("a report", lambda: lab.standings(lab.store) == {"web1": "paused"})
    host.strata("status").exits(4).says("paused: a new disk")
    assert host.version() is None
    host.strata("agent", "--resume").exits(0)
    soon("the next report", lambda: lab.standings(lab.store) == {"web1": "changed"})
    assert host.version() == 1
    agent.process.terminate()
    assert agent.process.wait(10) == 0
    host.strata("status").exits(0).says("release 1", "3 created")


def test_a_killed_agent_leaves_a_record_and_converges(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    lab.configure(1, SLOW)
    lab.publish(lab.store).exits(0)
    agent = host.agent("--from", lab.store)
    soon("the slow command", lambda: host.path("/srv/begun").exists())
    agent.kill()
    host.strata("status").exits(4).says("it did not finish")
    host.write("/srv/go", "")
    host.once(lab.store).exits(0)
    assert host.version() == 1


def test_a_full_disk(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    lab.sh(f"cd {host.root}; mkdir var/lib/strata; mount -t tmpfs -o size=256k small srv; mkdir srv/state")
    lab.sh(f"cd {host.root}; mount --bind srv/state var/lib/strata")
    lab.configure(1)
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(0)
    host.sh("cat /dev/zero >/srv/junk || true")
    lab.configure(2)
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(1).says("No space left")
    assert host.version() == 1 and lab.standings(lab.store) == {"web1": "failed"}

    # A release can free the disk.
    lab.configure(3, 'resource "file" "a_junk" {\npath = "/srv/junk"\nensure = "absent"\n}')
    lab.publish(lab.store).exits(0)
    host.once(lab.store)
    host.once(lab.store).exits(0)
    assert host.version() == 3
    host.strata("status").exits(0)


def test_manifests_fall_back_on_their_last_source_data_and_facts(lab: Lab) -> None:
    host = ccm_host(lab, f"manifests: [{WEB}/m.tar.gz]\nexternal_data_url: {WEB}/data.yaml\n")
    served = lab.work / "served"
    served.mkdir()
    (served / "data.yaml").write_text(f"data: {{greeting: hi, password: {SECRET}}}\n")
    (served / "manifest.yaml").write_text(manifest(1))
    lab.sh(f"cd {served}; tar czf m.tar.gz manifest.yaml")
    host.strata("agent", "--once").exits(1).says("not applied")
    server = web(lab, served)
    host.strata("agent", "--once").exits(0)
    assert host.read("/srv/page") == "1 hi web"

    (served / "manifest.yaml").write_text("ccm: [broken")
    lab.sh(f"cd {served}; tar czf m.tar.gz manifest.yaml; touch -d '30 seconds' m.tar.gz")
    host.strata("agent", "--once").exits(1).says("yaml-syntax")
    server.kill()
    host.write("/etc/choria/ccm/facts.yaml", "role: [\n")
    host.write("/srv/page", "drift")
    host.strata("agent", "--once").exits(1)
    assert host.read("/srv/page") == "1 hi web"
    host.strata("status").exits(4).says("the facts are the last", "the external data is the last", "the source is the")

    (served / "manifest.yaml").write_text(manifest(2))
    lab.sh(f"cd {served}; tar czf m.tar.gz manifest.yaml; touch -d '1 minute' m.tar.gz")
    web(lab, served)
    host.strata("agent", "--once").exits(1).says("the facts are the last")
    host.write("/etc/choria/ccm/facts.yaml", "role: db\n")
    host.strata("agent", "--once").exits(0)
    assert host.read("/srv/page") == "2 hi db"
    host.strata("status").exits(0)


def test_a_new_object_in_nats_causes_a_run(lab: Lab) -> None:
    """The object store is that of ADR-20: chunks, and then a description under the object's name."""
    nats, host = Nats(lab).start(), ccm_host(lab, "manifests: [obj://CCM/m.tar.gz]\n")
    nats.request("$JS.API.STREAM.CREATE.OBJ_CCM", {"name": "OBJ_CCM", "subjects": ["$O.CCM.C.>", "$O.CCM.M.>"]})
    agent = host.agent("--nats-server", nats.url)
    agent.logs("not applied")
    for version in [1, 2]:
        (lab.site / "manifest.yaml").write_text(manifest(version))
        lab.sh("tar czf m.tar.gz manifest.yaml")
        content = (lab.site / "m.tar.gz").read_bytes()
        digest = "SHA-256=" + base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode()
        about = {"name": "m.tar.gz", "bucket": "CCM", "nuid": f"v{version}", "size": len(content), "digest": digest}
        nats.request(f"$O.CCM.C.v{version}", content)
        nats.request(f"$O.CCM.M.{base64.urlsafe_b64encode(b'm.tar.gz').decode()}", {**about, "chunks": 1})
        shows(host, f"{version} hello web")


def test_apply_writes_a_record_and_a_plan_does_not(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    failing = f'resource "exec" "bad" {{\ncommand = "/bin/sh -c \'cat /srv/secret; exit 3\'"\n{AFTER_SECRET}\n}}'
    lab.configure(1, failing)
    lab.strata("compile", ".", "--node", "web1", "--out", host.path("/root/b")).exits(0)
    host.strata("plan", "/root/b").exits(4)
    host.strata("status").exits(4).says("no run is on record")
    host.strata("apply", "/root/b").exits(1)
    run = host.last_run()
    assert (run["format"], run["host"], run["by"], run["finished"]) == ("strata-run/1", "web1", "apply", True)
    assert run["digest"] in host.strata("bundle", "verify", "/root/b").out
    assert [it["outcome"] for it in run["resources"]] == ["created"] * 3 + ["failed"]
    assert "status 3" in run["resources"][-1]["message"]
    host.strata("apply", "/root/b", "--only", "file.secret").exits(0)
    host.strata("status").exits(4).says("apply --only", "exec.bad  failed")


def test_a_critical_check_causes_a_run_and_promtool_accepts_the_metrics(lab: Lab) -> None:
    host = ccm_host(lab, "manifests: [/m.yaml]\nhealth_check_interval: 1s\nmonitor_port: 9100\n")
    host.write("/check", f"#!/bin/sh\n# {SECRET}\ngrep -q hello /srv/page || exit 2\n")
    host.sh("chmod +x /check")
    host.write("/m.yaml", manifest(1, "health_checks: [{name: 'a \"b\"', command: /check}]"))
    agent = host.agent()
    shows(host, "1 hello web")
    agent.logs("1 created")
    host.write("/srv/page", "drift")
    shows(host, "1 hello web")
    host.write("/m.yaml", manifest(2))
    shows(host, "2 hello web")

    metrics = lab.run("curl", "-sSf", f"http://{host.address}:9100/metrics").exits(0)
    metrics.says(
        'choria_ccm_agent_healthcheck_remediations_count{manifest="/m.yaml"} 1',
        'choria_ccm_resource_state_changed_count{type="file",name="/srv/page"}',
        'status="CRITICAL",check="a \\"b\\""}',
    )
    lab.run("promtool", "check", "metrics", stdin=metrics.out).exits(0)

    # A version that only adds a failing check has not worked, but the agent still watches that check.
    host.write("/m.yaml", manifest(2, "health_checks: [{command: /bin/ls /missing}]"))
    soon("the new check", lambda: agent.log().count("a health check is critical") > 1)


def test_registrations_reach_the_stream_and_other_templates(lab: Lab) -> None:
    nats = Nats(lab).start()
    stream = {"subjects": ["choria.ccm.registration.v1.>"], "allow_rollup_hdrs": True, "allow_msg_ttl": True}
    nats.request("$JS.API.STREAM.CREATE.REGISTRATION", {"name": "REGISTRATION", **stream})
    host = ccm_host(lab, "manifests: [/m.yaml]\nregistration: jetstream\nnats_context: lab\n")
    host.write("/root/.config/nats/context/lab.json", json.dumps({"url": nats.url}))
    entry = "{cluster: prod, service: web, protocol: http, address: 10.1.2.3, port: 80, priority: 1, ttl: 10m}"
    host.write("/m.yaml", manifest(1, f"register_when_stable: [{entry}]"))
    for _ in range(2):
        host.strata("agent", "--once").exits(0)

    assert nats.request("$JS.API.STREAM.INFO.REGISTRATION")["state"]["messages"] == 1
    wanted = {"last_by_subj": "choria.ccm.registration.v1.prod.http.web.10_1_2_3.*"}
    message: Any = nats.request("$JS.API.STREAM.MSG.GET.REGISTRATION", wanted)["message"]
    assert json.loads(base64.b64decode(message["data"]))["port"] == 80
    (lab.site / "t").write_text('{{ registrations("prod", "http", "web", "*")[0].Address }}')
    lab.strata("render", "t", "--engine", "expr", "--nats-server", nats.url).exits(0).says("10.1.2.3")


def test_systemd_hears_of_readiness_and_progress(lab: Lab) -> None:
    host = ccm_host(lab, "manifests: [/m.yaml]\n")
    host.write("/m.yaml", manifest(1))
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(str(host.path("/run/notify")))
        systemd.settimeout(60)
        line = "NOTIFY_SOCKET=/run/notify WATCHDOG_USEC=600000 WATCHDOG_PID=$$ exec strata agent"
        lab.start("agent", *host.command("sh", "-c", line))
        assert [systemd.recv(100).strip() for _ in range(3)] == [b"READY=1", b"WATCHDOG=1", b"WATCHDOG=1"]


def test_only_what_has_worked_becomes_the_last_good_version(lab: Lab) -> None:
    host = ccm_host(lab, "manifests: [/m.yaml]\nexternal_data_url: /data.yaml\n")
    good = manifest(1).replace('"0644"', '"{{ Data.mode }}{{ Facts.digit }}"')
    files = {"/m.yaml": good, "/data.yaml": "data: {mode: '064'}", "/etc/choria/ccm/facts.yaml": "{role: a, digit: 4}"}

    def once(changes: dict[str, str], status: int) -> str | None:
        for path, text in {**files, "/srv/page": "drift", **changes}.items():
            host.write(path, text)
        host.strata("agent", "--once").exits(status)
        return host.read("/srv/page")

    unreadable = dict.fromkeys(files, "a: [")
    assert once({}, 0) == "1 hello a"
    assert once({"/data.yaml": "data: {mode: x}"}, 1) == "1 hello a"
    assert once({"/etc/choria/ccm/facts.yaml": "{role: b, digit: x}"}, 1) == "1 hello a"
    assert once({"/m.yaml": manifest(2).replace("owner: root", "owner: unknown")}, 1) == "drift"
    assert once(unreadable, 1) == "1 hello a"
    # This one has changed the host, so there is no way back.
    assert once({"/m.yaml": manifest(3, "health_checks: [{command: /missing}]")}, 1) == "3 hello a"
    assert once(unreadable, 1) == "3 hello a"


def test_an_earlier_success_does_not_speak_for_a_host(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    check = 'resource "directory" "srv" {\npath = "/srv"\nhealth_check { command = "/bin/ls /well" }\n}'
    for version in [2, 1]:
        lab.configure(version, check)
        lab.strata("compile", ".", "--node", "web1", "--out", host.path(f"/root/{version}")).exits(0)
    host.write("/well", "")
    host.strata("apply", "/root/1", "--only", "file.secret").exits(0)
    host.strata("status").exits(4).says("no whole run")
    host.strata("apply", "/root/1").exits(0)
    host.sh("rm /well; ! strata apply --monitor-only /root/1; touch /well")
    host.strata("status").exits(4).says("health check failed")
    host.sh("strata apply --monitor-only /root/1; strata status")

    runs = host.path("/var/lib/strata/runs")
    lab.sh(f"mount --bind -o ro {runs} {runs}")
    host.strata("apply", "/root/2").exits(0).says("has no record")
    lab.sh(f"umount {runs}")
    host.strata("status").exits(4).says("could not write its record")

    def both_say(text: str) -> None:
        soon(text, lambda: text in lab.strata("status", "--from", lab.store).out)
        host.strata("status").exits(4).says(text)

    lab.publish(lab.store).exits(0)
    host.write(CONFIG, "interval: 8000h\nhealth_check_interval: 1s\n")
    host.agent("--from", lab.store)
    lab.strata("status", "--from", lab.store, "--wait", "60").exits(0)
    # A release with the same bundle needs a report, but no run.
    lab.host("web2").with_facts()
    lab.publish(lab.store).exits(0)
    lab.strata("status", "--from", lab.store, "--node", "web1", "--wait", "60").exits(0).says("release 2")
    host.strata("status").exits(0).says("release 1")
    host.strata("apply", "/root/2").exits(0)
    both_say("has applied something else")
    host.sh("strata apply /root/1; strata status")
    # A check that cannot run is not critical, and so causes no run.
    host.sh("rm /bin/ls")
    both_say("health check failed")
