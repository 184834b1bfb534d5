"""Keeps what a released program writes, in `fixtures/COMMIT`. It skips the archives that exist.

Usage: record.py COMMIT

It needs what `run.py` needs. `STRATA_PROGRAM` is the program of that commit.
"""

import hashlib
import json
import subprocess
import sys
from collections.abc import Callable
from xml.etree import ElementTree

import upgrade
from lab import NAMESPACES, Lab, Result, Word, soon
from servers import S3, Nats, web
from systemd import booted
from test_agent import manifest
from test_lockout import SETTINGS, resource, shell

KEYS = [
    "release",
    "release.pub",
    "web1/root/etc/strata/signers",
    "web1/root/etc/ssh/ssh_host_ed25519_key",
    "web1/root/etc/ssh/ssh_host_ed25519_key.pub",
]
STATE = "web1/root/var/lib/strata"
PRINTED = "printed.json"


def keep_output(lab: Lab, result: Result) -> None:
    (lab.work / PRINTED).write_text(json.dumps(result.json(), indent=1))


def fill_store(lab: Lab, store: Word) -> list[str]:
    """`web1` has applied the second release. `web2` was paused after the first."""
    hosts = [lab.host("web1"), lab.host("web2")]
    for version in [1, 2]:
        upgrade.configure_fleet(lab, version)
        lab.publish(store, "--release", f"v{version}").exits(0)
        for host in hosts:
            host.once(store).exits(0)
        hosts[1].strata("agent", "--pause", "a new disk").exits(0)
    keep_output(lab, lab.strata("status", "--from", store, "--format", "json"))
    return [*KEYS, "web2/root/etc/strata/signers", PRINTED]


def directory(lab: Lab) -> list[str]:
    return [*fill_store(lab, lab.store), "store"]


def s3(lab: Lab) -> list[str]:
    server = S3(lab)
    paths = fill_store(lab, server.store)
    headers = {}
    for element in ElementTree.fromstring(server.curl("fleet").exits(0).out).findall(".//{*}Key"):
        key = element.text or ""
        if key.startswith("prod/"):
            head = server.curl(f"fleet/{key}", "-D-", "--create-dirs", "-o", lab.work / "bucket" / key).exits(0).out
            stored = ("cache-control:", "content-encoding:", "content-type:", "etag:", "x-amz-meta-")
            headers[key] = [line for line in head.splitlines() if line.lower().startswith(stored)]
    (lab.work / "headers.json").write_text(json.dumps(headers, indent=1))
    return [*paths, "bucket", "headers.json"]


def nats(lab: Lab, settings: str = "") -> list[str]:
    server = Nats(lab, settings=settings).start()
    paths = fill_store(lab, server.store)
    server.jobs[4222].process.terminate()
    server.jobs[4222].process.wait()
    return [*paths, "nats-data-4222"]


def chunks(lab: Lab) -> list[str]:
    paths = nats(lab, upgrade.SMALL_MESSAGES)
    lab.sh("grep -r strata-chunks/ ../nats-data-4222")
    return paths


def agent(lab: Lab) -> list[str]:
    host = lab.host("web1")
    upgrade.configure_fleet(lab, 1)
    lab.publish(lab.store, "--sequence", "7").exits(0)
    served = lab.work / "served"
    served.mkdir()
    (served / "data.yaml").write_text("data: {greeting: hi}\n")
    (served / "manifest.yaml").write_text(manifest(1))
    lab.sh(f"cd {served}; tar czf m.tar.gz manifest.yaml")
    web(lab, served)
    upgrade.configure_agent(lab, host)
    host.write("/etc/choria/ccm/facts.yaml", "role: web\n")
    host.strata("agent", "--once").exits(0)
    host.strata("agent", "--pause", "a new disk").exits(0)
    keep_output(lab, host.strata("status", "--format", "json"))

    # The other facts describe the machine that runs the lab.
    cache = "web1/root/etc/choria/ccm/source"
    facts = (lab.work / cache / "strata" / hashlib.sha256(b"facts").hexdigest()).read_bytes()
    # Each manifest has a copy.
    for path in (lab.work / cache / "strata").iterdir():
        if path.is_file() and path.read_bytes() == facts:
            path.write_text(json.dumps({"role": json.loads(facts)["role"]}))
    return [*KEYS, STATE, cache, PRINTED]


def runs(lab: Lab) -> list[str]:
    host = lab.host("web1")
    upgrade.compile_application(lab, host, 1)
    host.strata("apply", "/srv/bundle").exits(1).says("exec.restart")
    host.strata("apply", "/srv/bundle", "--only", "archive.app").exits(0)
    keep_output(lab, host.strata("status", "--format", "json"))
    return [STATE, "web1/root/srv/app", "web1/root/srv/bundle", PRINTED]


def fetch(lab: Lab) -> list[str]:
    upgrade.enter_checkout(lab)
    for name in ["exact", "latest", "tagged", "tracking"]:
        upgrade.release_module(lab, name, "1.0.0")
    web(lab, lab.work / "forge")
    lab.strata("fetch", "modules").exits(0)
    upgrade.fetch_hosts(lab, {"web1": "Debian", "web2": "RedHat"}).exits(0)
    return ["home/.cache"]


def lock(lab: Lab) -> list[str]:
    upgrade.enter_project(lab)
    upgrade.release_shared_module(lab, 1)
    (lab.store / "asset").write_bytes(upgrade.ASSET)
    web(lab, lab.store)
    lab.strata("fetch", "modules").exits(0)
    lab.strata("compile", ".", "--facts", "facts.json", "--out", "bundle").exits(0)
    lab.sh(f"cp -r strata.lock ../shared {lab.work}")
    return ["home/.cache", "shared", "strata.lock"]


def terraform(lab: Lab) -> list[str]:
    upgrade.enter_stack(lab)
    for name in upgrade.PINNED_MODULES + upgrade.MOVING_MODULES:
        upgrade.release_terraform_module(lab, name, "1.0.0")
    upgrade.serve_registry(lab)
    lab.strata("fetch", "modules").exits(0)
    return ["home/.cache"]


def settings(lab: Lab) -> list[str]:
    """`init` writes the first table. The others have the forms that a user can add."""
    lab.sh("""
        rm -r strata.toml facts; git init -qb main; mkdir config
        echo '{db: {host: localhost, port: 5432}, workers: 2}' >config/default.yaml
        echo '{db: {host: db.internal}, workers: 16}' >config/live.yaml
        echo '{workers: 1}' >config/staging.yaml
    """)
    lab.strata("init").exits(0)
    lab.sh("""
        mkdir api edge secrets
        echo '{workers: 3}' >api/base.yaml
        echo '{workers: 4}' >api/of-live.yaml
        echo '{workers: 5}' >api/of-test.yaml
        echo '{workers: 6}' >secrets/live.yaml
        echo '{workers: 7}' >edge/first.yaml
        echo '{workers: 8}' >edge/last.yaml
    """)
    with (lab.site / "strata.toml").open("a") as file:
        file.write("""
            [[settings]]
            name = "api:{environment}"
            files = ["api/base.yaml", "api/of-{environment}.yaml", "secrets/{environment}.yaml"]

            [[settings]]
            name = "edge"
            files = ["config/default.yaml", "config/live.yaml", "edge/*.yaml"]
        """)
    keep_output(lab, lab.strata("hosts", "--format", "json").exits(0))
    lab.sh("rm -r .git")
    return ["site", PRINTED]


def deploy(lab: Lab) -> list[str]:
    """`web1` is drained, and `web2` has locked the user out."""
    first, _ = upgrade.deployed_pair(lab)
    upgrade.configure_version(lab, 1, resource("file", "retired", path="/srv/retired", content=""))
    first.write("/srv/unfit", "")
    lab.strata("deploy", "--yes", "--node", "web1").exits(1).says("stays drained")
    keep_output(lab, first.strata("status", "--format", "json"))

    (lab.site / "strata.toml").write_text('site.facts = "facts"')
    upgrade.configure_version(lab, 1, resource("file", "keys", path="/etc/ssh/keys", content=""))
    lab.strata("deploy", "--yes", "--node", "web2").exits(1).says("locked out")
    return [STATE, "home/.local/state", PRINTED]


def reboot(lab: Lab) -> list[str]:
    """A refresh waits for a reboot, and a health check has failed since the run."""
    host = lab.host("web1")
    host.write("/boot_id", "an-earlier-boot\n")
    lab.sh(f"mount --bind {host.root}/boot_id {host.root}/proc/sys/kernel/random/boot_id; echo {{}} >facts.json")
    more = resource("directory", "srv", 'health_check { command = "/bin/ls /well" }', path="/srv")
    more += resource("reboot", "own", "subscribe = [resource.file.version]")
    after_reboot = "refreshonly = true\nsubscribe = [resource.file.version]\ndepends_on = [resource.reboot.own]"
    upgrade.configure_version(lab, 1, more + shell("touch /srv/refreshed", after_reboot))
    lab.strata("compile", ".", "--facts", "facts.json", "--out", host.path("/srv/bundle")).exits(0)
    host.write("/well", "")
    host.strata("apply", "/srv/bundle").says("asks for a reboot")
    host.sh("rm /well; ! strata apply --monitor-only /srv/bundle")
    return [STATE, "web1/root/srv/version", "web1/root/srv/bundle"]


def run_unit(lab: Lab, last_step: str) -> list[str]:
    """One release renames the host, and the next ends the agent with its last step."""
    host = upgrade.managed_agent(lab)
    host.write("/etc/strata/agent.env", "RECORDED=1\n")
    upgrade.configure_version(lab, 1, resource("file", "name", path="/etc/hostname", content="app1\n"))
    lab.publish(lab.store).exits(0)
    host.once("/var/store").exits(0)

    upgrade.configure_version(lab, 2, shell(last_step, "depends_on = [resource.file.version]"))
    lab.publish(lab.store).exits(0)
    with booted(host) as systemd:
        systemd.sh("systemctl start strata-agent")
        soon("the end of the agent", lambda: lab.run("pgrep", "-x", "strata").status == 1)
    host.sh("rm -r /var/lib/strata/spare")
    return [*KEYS, STATE, "store"]


def handover(lab: Lab) -> list[str]:
    return run_unit(lab, "systemctl stop strata-agent")


def killed(lab: Lab) -> list[str]:
    paths = run_unit(lab, f"echo 'store: [' >{SETTINGS}; echo 'export A' >/etc/strata/agent.env; kill -9 $PPID")
    return [*paths, f"web1/root{SETTINGS}", "web1/root/etc/strata/agent.env"]


def managed(lab: Lab) -> list[str]:
    """The host has a download and a leftover."""
    host = lab.host("web1")
    upgrade.configure_download(lab, 1)
    web(lab, lab.store)
    for names in [["kept", "old"], ["kept"]]:
        upgrade.configure_files(lab, *names)
        lab.strata("compile", "--node", "web1", "--out", host.path("/srv/bundle"), "--replace").exits(0)
        host.strata("apply", "/srv/bundle").exits(0)
    keep_output(lab, host.strata("status", "--format", "json"))
    return [STATE, "web1/root/srv", PRINTED]


def pruning(lab: Lab) -> list[str]:
    """The host has release 2. It has not seen the rollback, nor release 4, which prunes and forgets."""
    host = lab.host("web1")
    for names in [["kept", "old", "legacy"], ["kept", "old", "legacy", "undone"]]:
        upgrade.configure_files(lab, *names)
        lab.publish(lab.store).exits(0)
        host.once(lab.store).exits(0)
    lab.publish(lab.store, "--rollback").exits(0)
    upgrade.configure_files(lab, "kept")
    lab.publish(lab.store, "--prune", "--forget", "file.legacy").exits(0)
    return [*KEYS, STATE, "web1/root/srv", "store"]


def lists(lab: Lab) -> list[str]:
    """A Hiera tree with a list of hosts, and a site file with each setting of `[ansible]`."""
    lab.sh("""
        rm -r facts; mkdir -p data/roles ansible/live
        echo '{version: 5, hierarchy: [{name: all, paths: ["roles/%{facts.role}.yaml", common.yaml]}]}' >hiera.yaml
        echo 'workers: 1' >data/common.yaml
        echo 'workers: 2' >data/roles/web.yaml
        printf 'web1.example.com:\\n  role: web\\n  os.name: Rocky\\ndb1.example.com: {role: db}\\n' >strata-hosts.yaml
        echo '[{hosts: all, tasks: []}]' >ansible/site.yml
        echo 'app1 workers=3' >ansible/live/hosts
        echo 'app2 workers=4' >ansible/test.ini
    """)
    (lab.site / "strata.toml").write_text("""
        [site]
        config = "hiera.yaml"

        [ansible]
        directory = "ansible"
        playbooks = ["ansible/*.yml"]
        inventories = { live = ["ansible/live"], test = ["ansible/test.ini"] }
    """)
    keep_output(lab, lab.strata("hosts", "--format", "json").exits(0))
    return ["site", PRINTED]


# Each returns the paths in its lab to keep.
RECORDERS: dict[str, Callable[[Lab], list[str]]] = {
    recorder.__name__: recorder
    for recorder in [
        directory,
        s3,
        nats,
        chunks,
        agent,
        runs,
        fetch,
        lock,
        terraform,
        settings,
        deploy,
        reboot,
        handover,
        killed,
        managed,
        pruning,
        lists,
    ]
}


def main(words: list[str]) -> None:
    match words:
        case ["--inside", name, target]:
            lab = Lab()
            paths = RECORDERS[name](lab)
            lab.check_secrets()
            lab.run("tar", "-C", lab.work, "--sort=name", "--numeric-owner", "-czf", target, *paths).exits(0)
        case [commit] if commit.isalnum():
            (upgrade.FIXTURES / commit).mkdir(exist_ok=True)
            for name in RECORDERS:
                archive = upgrade.FIXTURES / commit / f"{name}.tar.gz"
                if not archive.exists():
                    subprocess.run([*NAMESPACES, sys.executable, "-B", __file__, "--inside", name, archive], check=True)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
