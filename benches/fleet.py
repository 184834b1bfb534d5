#!/usr/bin/env python3
"""Measures `strata deploy` beside Ansible, a release to many agents, and the memory of one agent.

    benches/fleet.py deploy [HOSTS]     default: 50
    benches/fleet.py release [AGENTS]   default: 2000
    benches/fleet.py memory [RUNS]      default: 10000

Everything runs on this machine, in a lab of tools/fleet, whose disks are in memory. So the hosts and the servers share
its cores. A wrong result fails the run. Needs root, the tree of `.ci/tree`, `nats-server` and `ansible-playbook`.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import json
import os
import re
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

from facts import PROJECT, program

sys.path.append(str(PROJECT / "tools/fleet"))
from lab import NAMESPACES, SECRET, Job, Lab, Result, soon
from servers import Nats

FILES = 9
SETTINGS = "setting = a typical value\n" * 20


def configure(lab: Lab, version: int, more: str = "") -> None:
    """Ten resources: a directory, and files of which one has the version and one a secret."""
    (lab.site / "main.hcl").write_text(f"""
        resource "directory" "app" {{
          path = "/srv/app"
          mode = "0755"
          {more}
        }}
        resource "file" "settings" {{
          count   = {FILES}
          path    = "/srv/app/${{count.index}}"
          mode    = "0600"
          content = try(["{version}", sensitive("{SECRET}")][count.index], {json.dumps(SETTINGS)})
        }}
    """)


def timed(run: Callable[[], Result]) -> tuple[float, Result]:
    start = time.monotonic()
    result = run().exits(0)
    return time.monotonic() - start, result


def cpu_seconds(jobs: list[Job]) -> float:
    fields = [Path(f"/proc/{job.process.pid}/stat").read_text().rsplit(")", 1)[1].split() for job in jobs]
    return sum(int(it[11]) + int(it[12]) for it in fields) / os.sysconf("SC_CLK_TCK")


def deploy(lab: Lab, count: int) -> None:
    """Both work on 20 hosts at once. Ansible has pipelining and gathers no facts, which favors it."""
    for number in range(count):
        lab.host(f"web{number}", layers=["ansible"]).with_sshd().with_facts()
    configure(lab, 1)
    lab.strata("deploy", "--yes").exits(0).says(f"{count} changed")

    contents = ["1", SECRET] + [SETTINGS] * (FILES - 2)
    tasks = [{"file": {"path": "/srv/app", "state": "directory", "mode": "0755"}}]
    tasks += [{"copy": {"dest": f"/srv/app/{at}", "content": it, "mode": "0600"}} for at, it in enumerate(contents)]
    play = {"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks}
    (lab.work / "play.json").write_text(json.dumps([play]))
    lab.env |= {"ANSIBLE_PIPELINING": "1", "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3", "LC_ALL": "C.UTF-8"}
    inventory = ",".join(host.name for host in lab.hosts) + ","
    peer, result = timed(lambda: lab.run("ansible-playbook", "-f", "20", "-i", inventory, lab.work / "play.json"))
    assert len(re.findall(rf"ok={FILES + 1} +changed=0 ", result.out)) == count, result

    runs = [timed(lambda: lab.strata("deploy").says(f"{count} as desired"))[0] for _ in range(3)]
    own = statistics.median(runs)
    print(f"nothing to do on {count} hosts: Strata {own:.2f} s, Ansible {peer:.1f} s, ratio {peer / own:.0f}")


def release(lab: Lab, count: int) -> None:
    """Each agent is a real process, with an image as its host. They share one key, which saves them no work."""
    nats, key = Nats(lab, 3).start(), lab.new_key(lab.work / "host")
    facts = json.dumps({"ssh": {"ed25519": {"key": Path(f"{key}.pub").read_text().split()[1]}}})
    roots = [lab.work / f"images/web{number}" for number in range(count)]
    for root in roots:
        (lab.site / f"facts/{root.name}.json").write_text(facts)
        root.mkdir(parents=True)
    configure(lab, 1)
    lab.publish(nats.store).exits(0)
    options = ["--from", nats.store, "--signers", f"{lab.key}.pub", "--identity", str(key), "--quiet"]
    agents = [lab.start("agent", lab.program, "agent", "--root", it, "--node", it.name, *options) for it in roots]
    lab.strata("status", "--from", nats.store, "--wait").exits(0)
    servers = list(nats.jobs.values())

    for version in [2, 3, 4]:
        configure(lab, version)
        publishing, _ = timed(lambda: lab.publish(nats.store))
        published, before = time.time(), [cpu_seconds(agents), cpu_seconds(servers)]
        files = [root / "srv/app/0" for root in roots]
        for file in files:
            while file.read_text() != str(version):
                time.sleep(0.2)
        reached = max(file.stat().st_mtime for file in files) - published
        lab.strata("status", "--from", nats.store, "--wait").exits(0).says(f"{count} hosts: ")
        status, _ = timed(lambda: lab.strata("status", "--from", nats.store))
        each = [
            (cpu_seconds(jobs) - start) / count * 1e3 for jobs, start in zip([agents, servers], before, strict=True)
        ]
        print(
            f"{count} agents: publish {publishing:.1f} s, then all applied after {reached:.1f} s, status {status:.2f} s;"
            f" CPU per agent: its own {each[0]:.1f} ms, the cluster's {each[1]:.1f} ms"
        )

    start = cpu_seconds(servers)
    time.sleep(30)
    print(f"idle: the cluster uses {(cpu_seconds(servers) - start) / 30:.3f} cores")
    for bucket in ["prod", "prod-reports"]:
        print(
            f"{bucket}: {nats.request(f'$JS.API.STREAM.INFO.KV_{bucket}')['state']['bytes'] // count} bytes per agent"
        )


def memory(lab: Lab, count: int) -> None:
    """A health check that always fails makes the agent run and report without a pause."""
    nats, host = Nats(lab).start(), lab.host("web1").with_facts()
    settings = f"store: {nats.store}\nmonitor_port: 9100\n"

    def megabytes(agent: Job) -> str:
        status = Path(f"/proc/{agent.process.pid}/status").read_text()
        sizes = {name: int(size) * 1024 / 1e6 for name, size in re.findall(r"(\w+):\s+(\d+) kB", status)}
        return f"{sizes['VmRSS']:.1f} MB resident, of which {sizes['RssAnon']:.1f} MB are not the program's file"

    def runs() -> int:
        metrics = lab.run("curl", "-s", f"http://{host.address}:9100/metrics").out
        found = re.search(r"agent_apply_duration_seconds_count\S* (\d+)", metrics)
        return int(found[1]) if found else 0

    configure(lab, 1)
    lab.publish(nats.store).exits(0)
    host.write("/etc/strata/agent.yaml", settings)
    agent = host.agent()
    soon("the first run", runs)
    time.sleep(5)
    print(f"idle: {megabytes(agent)}")
    agent.kill()

    configure(lab, 2, 'health_check { command = "/bin/ls /missing" }')
    lab.publish(nats.store).exits(0)
    host.write("/etc/strata/agent.yaml", settings + "health_check_interval: 1ms\n")
    agent = host.agent()
    for mark in [count // 10, count // 2, count]:
        while runs() < mark:
            assert agent.process.poll() is None, agent.log()
            time.sleep(1)
        print(f"after {mark} runs: {megabytes(agent)}")


BENCHMARKS = {"deploy": (deploy, 50), "release": (release, 2000), "memory": (memory, 10000)}


def main(words: list[str]) -> None:
    if not words or words[0] not in BENCHMARKS:
        sys.exit(__doc__)
    if os.getpid() != 1:
        os.environ["STRATA_PROGRAM"] = str(program())
        os.environ.setdefault("STRATA_TREE", str(PROJECT / "target/trees/tree"))
        os.execvp(NAMESPACES[0], [*NAMESPACES, sys.executable, "-Bu", __file__, *words])
    benchmark, default = BENCHMARKS[words[0]]
    benchmark(Lab(), int(words[1]) if words[1:] else default)


if __name__ == "__main__":
    main(sys.argv[1:])
