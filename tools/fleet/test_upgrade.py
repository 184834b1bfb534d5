"""Today's program opens what each release wrote, and goes on from there. See `fixtures/README.md`."""

import json
from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

import upgrade
from lab import SECRET, Lab, Word, soon
from servers import S3, Nats, web
from systemd import booted


def restore(lab: Lab, archive: Path, hosts: list[str]) -> None:
    for name in hosts:
        lab.host(name)
    lab.run("tar", "-C", lab.work, "-xpzf", archive).exits(0)


def printed(lab: Lab) -> Any:
    return json.loads((lab.work / "printed.json").read_text())


def assert_keeps(old: Any, new: Any) -> None:
    """Today's JSON may have more members."""
    if isinstance(old, dict):
        for name, value in old.items():
            assert_keeps(value, new[name])
    elif isinstance(old, list):
        for pair in zip(old, new, strict=True):
            assert_keeps(*pair)
    else:
        assert old == new, f"the release printed {old!r}, and today's program {new!r}"


def all_reach(lab: Lab, store: Word, version: str) -> None:
    for host in lab.hosts:
        host.once(store).exits(0)
        assert host.read("/srv/version") == version


def continue_store(lab: Lab, store: Word) -> None:
    # The standings depend on today's date, but the reports do not.
    old = printed(lab)
    del old["summary"]
    for host in old["hosts"]:
        del host["standing"], host["causes"]
    assert_keeps(old, lab.strata("status", "--from", store, "--signers", f"{lab.key}.pub", "--format", "json").json())

    all_reach(lab, store, "2")
    assert lab.hosts[0].read("/srv/secret") == SECRET
    assert lab.hosts[1].read("/srv/large") == upgrade.LARGE
    upgrade.configure_fleet(lab, 2)
    lab.publish(store).exits(0).says("no changes")
    lab.publish(store, "--rollback").exits(0).says("published release 3", "it restores release 1 (v1)")
    all_reach(lab, store, "1")
    upgrade.configure_fleet(lab, 3)
    lab.publish(store).exits(0).says("published release 4")
    all_reach(lab, store, "3")
    assert lab.standings(store) == {"web1": "changed", "web2": "changed"}


def directory(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1", "web2"])
    continue_store(lab, lab.store)


def s3(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1", "web2"])
    server = S3(lab)
    for key, headers in json.loads((lab.work / "headers.json").read_text()).items():
        # The server computes the entity tag again.
        [tag] = [header for header in headers if header.lower().startswith("etag:")]
        options = [f"-H{header}" for header in headers if header != tag]
        server.curl(f"fleet/{key}", "-D-", "-T", lab.work / "bucket" / key, *options).exits(0).says(tag.split()[1])
    continue_store(lab, server.store)


def nats(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1", "web2"])
    continue_store(lab, Nats(lab).start().store)


def chunks(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1", "web2"])
    continue_store(lab, Nats(lab, settings=upgrade.SMALL_MESSAGES).start().store)


def agent(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    assert_keeps(printed(lab), host.strata("status", "--format", "json").json())

    # The store is empty, the web server is down and the facts are broken, so all must come from the state.
    upgrade.configure_agent(lab, host)
    host.write("/etc/choria/ccm/facts.yaml", "role: [\n")
    host.strata("agent", "--once")
    assert host.read("/srv/version") is None, "the pause holds"
    host.strata("agent", "--resume").exits(0)
    host.strata("agent", "--once").exits(1)
    assert [host.read(f"/srv/{name}") for name in ["version", "secret", "page"]] == ["1", SECRET, "1 hi web"]

    host.path("/etc/strata/agent.yaml").unlink()
    upgrade.configure_fleet(lab, 2)
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(1).says("this host has seen release 7")
    lab.publish(lab.store, "--sequence", "8").exits(0)
    all_reach(lab, lab.store, "2")


def runs(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    assert_keeps(printed(lab), host.strata("status", "--format", "json").json())

    # The refresh is still owed, and the archive needs no work.
    host.write("/srv/ready", "yes")
    host.strata("apply", "/srv/bundle").exits(0)
    assert [resource["id"] for resource in host.last_run()["resources"]] == ["exec.restart"]
    assert host.read("/srv/restarted") == "yes"

    # Only the record knows the version, and which files the archive has brought.
    host.write("/srv/app/own", "")
    upgrade.compile_application(lab, host, 2)
    host.strata("apply", "/srv/bundle").exits(0)
    assert host.sh("ls /srv/app").split() == ["empty", "only-in-2", "own", "version"]
    assert len(host.sh("ls /var/lib/strata/runs").split()) == 4
    host.strata("status").exits(0)


def fetch(archive: Path, lab: Lab) -> None:
    restore(lab, archive, [])
    upgrade.enter_checkout(lab)
    unchanged = ["exact 1.0.0", "tagged 1.0.0", "port 80"]
    for name, family in [("web1", "Debian"), ("web2", "RedHat")]:
        catalog = lab.strata("catalog", "--node", name).exits(0)
        catalog.says(*unchanged, "latest 1.0.0", "tracking 1.0.0", f"{family} gold shop")
    lab.strata("lookup", "port", "--where", "facts.rack == 'a'").exits(1).says("run `strata fetch hosts`")

    # No server has the pinned modules any more.
    for name in ["latest", "tracking"]:
        upgrade.release_module(lab, name, "2.0.0")
    web(lab, lab.work / "forge")
    lab.strata("fetch", "modules").exits(0)
    upgrade.fetch_hosts(lab, {"web1": "Suse"}).exits(0)
    catalog = lab.strata("catalog", "--node", "web1").exits(0)
    catalog.says(*unchanged, "latest 2.0.0", "tracking 2.0.0", "Suse gold shop")


def lock(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    upgrade.enter_project(lab)
    lab.sh(f"cp {lab.work}/strata.lock .")

    def applied() -> list[str | None]:
        host.path("/bundle").unlink(missing_ok=True)
        lab.strata("compile", ".", "--facts", "facts.json", "--out", host.path("/bundle")).exits(0)
        host.strata("apply", "/bundle").exits(0)
        return [host.read(f"/srv/{name}") for name in ["tagged", "tracking", "asset"]]

    # These commits cached the asset without its address, so it is fetched once more.
    if archive.parent.name in ["f9231bda", "224b265e"]:
        lab.strata("compile", ".", "--facts", "facts.json", "--out", host.path("/bundle")).exits(1)
        (lab.work / "assets").mkdir()
        (lab.work / "assets/asset").write_bytes(upgrade.ASSET)
        server = web(lab, lab.work / "assets")
        applied()
        server.kill()

    # The asset has no server, and the modules have no repository.
    assert applied() == ["1", "1", "an asset"]

    lab.sh(f"cp -r {lab.work}/shared ..")
    upgrade.release_shared_module(lab, 2)
    lab.strata("fetch", "modules", "--locked").exits(0)
    assert applied() == ["1", "1", "an asset"]
    lab.strata("fetch", "modules", "--update").exits(0)
    assert applied() == ["1", "2", "an asset"]


def terraform(archive: Path, lab: Lab) -> None:
    restore(lab, archive, [])
    upgrade.enter_stack(lab)
    lab.sh("sed -i s/small/large/ main.tf")

    # There is no repository and no registry, so all must come from the cache.
    pinned = [f"{name} 1.0.0 large" for name in upgrade.PINNED_MODULES]
    lab.strata("diff").exits(4).says(*pinned, *[f"{name} 1.0.0 large" for name in upgrade.MOVING_MODULES])

    # No server has the pinned modules any more.
    for name in upgrade.MOVING_MODULES:
        upgrade.release_terraform_module(lab, name, "2.0.0")
    upgrade.serve_registry(lab)
    lab.strata("fetch", "modules").exits(0)
    lab.strata("diff").exits(4).says(*pinned, *[f"{name} 2.0.0 large" for name in upgrade.MOVING_MODULES])


def settings(archive: Path, lab: Lab) -> None:
    restore(lab, archive, [])
    assert_keeps(printed(lab), lab.strata("hosts", "--format", "json").exits(0).json())
    for name, workers in {"live": 16, "staging": 1, "api:live": 6, "api:test": 5, "edge": 8}.items():
        assert lab.strata("lookup", "workers", "--node", name, "--format", "json").exits(0).json() == workers
    merged = lab.strata("lookup", "db", "--node", "edge", "--format", "json").exits(0).json()
    assert merged == {"host": "db.internal", "port": 5432}

    # `init` has written a test too.
    lab.strata("test").exits(0)


def deploy(archive: Path, lab: Lab) -> None:
    first, second = upgrade.deployed_pair(lab)
    restore(lab, archive, [])
    assert_keeps(printed(lab), first.strata("status", "--format", "json").json())
    first.strata("status").exits(4).says("drained")

    # Only the user's own marks know these two, because there is no connection to the host that they are about.
    upgrade.configure_version(lab, 2)
    second.sh("mv /etc/ssh/keys /keys")
    lab.strata("deploy", "--yes", "--node", "web2").exits(1).says("unreachable since")
    second.sh("mv /keys /etc/ssh/keys")
    lab.strata("deploy", "--yes", "--node", "web2").exits(1).says("are drained: `web1`")

    # Only the state says that this file was managed.
    first.write("/srv/retired", "")
    lab.strata("deploy", "--yes").exits(0).says("file.retired", "no longer managed")
    first.strata("status").exits(0)


def reboot(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    host.strata("status").exits(4).says("health check failed")
    host.write("/well", "")
    host.strata("apply", "/srv/bundle").exits(0)
    assert host.path("/srv/refreshed").exists()
    host.strata("status").exits(0)


def handover(archive: Path, lab: Lab) -> None:
    host = upgrade.managed_agent(lab)
    restore(lab, archive, [])
    # A handover expires within minutes.
    file = host.path("/var/lib/strata/handover.json")
    now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    file.write_text(json.dumps({**json.loads(file.read_text()), "time": now}))

    with booted(host) as systemd:
        systemd.sh("systemctl start strata-agent")
        soon("the handover", lambda: "which counts as the first" in systemd.sh("journalctl -u strata-agent"))
        assert host.read("/srv/version") is None, "the run is not repeated"


def killed(archive: Path, lab: Lab) -> None:
    """The host has a new name, and broken settings. Only the state has the old ones."""
    host = upgrade.managed_agent(lab)
    restore(lab, archive, [])
    host.write("/etc/hostname", "app1\n")
    upgrade.configure_version(lab, 3)
    lab.publish(lab.store).exits(0)
    with booted(host) as systemd:
        # A new environment stays if the agent can fetch with it.
        host.sh("mv /var/store /var/away")
        systemd.sh("hostname app1; systemctl start --no-block strata-agent")
        soon("the old environment", lambda: host.read("/etc/strata/agent.env") == "RECORDED=1\n")
        systemd.sh("mv /var/away /var/store; systemctl restart strata-agent")
        soon("the next release", lambda: host.read("/srv/version") == "3")


def managed(archive: Path, lab: Lab) -> None:
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    assert_keeps(printed(lab), host.strata("status", "--format", "json").json())
    host.strata("apply", "/srv/bundle").exits(0).says("no changes", "no longer managed: file.old")

    # Only the receipt knows the version of the download, and only the record that Strata has created the leftover.
    upgrade.configure_files(lab, "kept")
    upgrade.configure_download(lab, 2)
    web(lab, lab.store)
    lab.strata("compile", "--node", "web1", "--out", host.path("/srv/bundle"), "--replace").exits(0)
    host.strata("apply", "/srv/bundle", "--prune").exits(0)
    assert [host.read(f"/srv/{name}") for name in ["kept", "old", "tool"]] == ["kept", None, "tool 2"]


def pruning(archive: Path, lab: Lab) -> None:
    """The host also sleeps through the last release of the old publisher, which has the `--forget`."""
    restore(lab, archive, ["web1"])
    [host] = lab.hosts
    upgrade.configure_files(lab, "kept", "new")
    lab.publish(lab.store, "--prune").exits(0).says("published release 5")
    host.once(lab.store).exits(0)
    assert host.sh("ls /srv").split() == ["kept", "legacy", "new"]
    assert host.strata("status", "--format", "json").exits(0).json()["leftovers"] == []


def lists(archive: Path, lab: Lab) -> None:
    restore(lab, archive, [])
    assert_keeps(printed(lab), lab.strata("hosts", "--format", "json").exits(0).json())
    for name, workers in {"db1.example.com": 1, "web1.example.com": 2, "app1": 3, "app2": 4}.items():
        assert lab.strata("lookup", "workers", "--node", name, "--format", "json").exits(0).json() == workers


# An archive has the name of its test. An older release has fewer kinds of data.
KINDS = {
    f"{test.__name__}.tar.gz": test
    for test in [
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
TESTS: dict[str, Callable[[Lab], None]] = {
    f"{__name__}.{KINDS[archive.name].__name__}_of_{archive.parent.name}": partial(KINDS[archive.name], archive)
    for archive in sorted(upgrade.FIXTURES.glob("*/*"))
}
