"""Releases in each kind of store, and what a store, a publisher or a server can do wrong."""

import itertools
import shutil
import time
from pathlib import Path

from lab import SECRET, Host, Lab, Word, soon
from servers import S3, WEB, Nats, web
from stores import bundle_of, killer


def pair(lab: Lab) -> list[Host]:
    lab.configure(1)
    return [lab.host(name).with_facts() for name in ["web1", "web2"]]


def run_all(lab: Lab, store: Word) -> list[int | None]:
    for host in lab.hosts:
        host.once(store).exits(0)
    return [host.version() for host in lab.hosts]


def life_of_a_fleet(lab: Lab, store: Word) -> None:
    """A release, a canary, a rollback, a pause and a prune."""
    one, two = pair(lab)
    lab.publish(store, "--release", "v1").exits(0).says("published release 1 (v1) for 2 hosts")
    assert lab.standings(store) == {"web1": "never_seen", "web2": "never_seen"}
    assert run_all(lab, store) == [1, 1]
    assert lab.standings(store, "--signers", f"{lab.key}.pub") == {"web1": "changed", "web2": "changed"}
    lab.publish(store).exits(0).says("no changes")

    lab.configure(2)
    lab.publish(store, "--node", "web2").exits(0).says("1 with a new bundle: web2")
    assert lab.standings(store) == {"web1": "behind", "web2": "behind"}
    one.once(store).exits(0)
    assert lab.standings(store, "--where", "facts.networking.hostname == 'web1'") == {"web1": "current"}
    assert run_all(lab, store) == [1, 2]
    lab.publish(store, "--rollback").exits(0).says("published release 3", "it restores release 1 (v1)")
    one.strata("agent", "--pause", "at work").exits(0)
    assert run_all(lab, store) == [1, 1]
    lab.strata("status", "--from", store).exits(4).says("1 host  web1\n  paused: at work", "1 changed, 1 paused")
    one.strata("agent", "--resume").exits(0)

    lab.configure(3, 'resource "exec" "bad" { command = "/bin/false" }')
    lab.publish(store).exits(0)
    one.once(store).exits(1)
    two.once(store).exits(1)
    lab.strata("status", "--from", store).exits(4).says("2 hosts  web1, web2\n  failed: exec.bad")

    lab.publish(store, "--keep", "3").exits(0).says("no changes", "deleted 1 earlier release")
    lab.publish(store, "--rollback", "1").exits(2).says("no earlier release 1")
    lab.publish(store, "--rollback", "3", "--keep", "1").exits(0).says("deleted 3 earlier releases")
    assert "deleted" not in lab.publish(store, "--keep", "2").exits(0).out
    lab.publish(store, "--rollback").exits(0)
    assert run_all(lab, store) == [1, 1]


def killed_at_random(lab: Lab, store: str) -> None:
    """The delay grows until a publisher finishes."""
    for step in itertools.count(1):
        lab.configure(10 + step)
        before = lab.hosts[0].version()
        publisher = lab.start("publish", lab.program, "publish", "--to", store, "--signing-key", lab.key)
        time.sleep(0.02 * 1.3**step)
        publisher.kill()
        for host in lab.hosts:
            host.once(store)
        assert [host.version() for host in lab.hosts] in ([before] * 2, [10 + step] * 2)
        if publisher.process.returncode == 0:
            assert run_all(lab, store) == [10 + step] * 2
            return
        assert publisher.process.returncode == -9


def test_s3(lab: Lab) -> None:
    store = S3(lab).store
    life_of_a_fleet(lab, store)
    killed_at_random(lab, store)
    lab.env["AWS_SECRET_ACCESS_KEY"] = "planted-wrong-secret"
    lab.publish(store).exits(1).says("error[store]")


def test_nats(lab: Lab) -> None:
    store = Nats(lab).start().store
    life_of_a_fleet(lab, store)
    killed_at_random(lab, store)
    (lab.site / "large").write_bytes(bytes(range(256)) * 9000)
    lab.configure(99, 'resource "file" "large" {\npath = "/srv/large"\nsource = asset("large")\n}')
    lab.publish(store).exits(0)
    assert run_all(lab, store) == [99, 99]
    assert lab.hosts[0].path("/srv/large").read_bytes() == (lab.site / "large").read_bytes()


def test_one_of_three_nats_servers_is_killed(lab: Lab) -> None:
    nats, hosts = Nats(lab, 3).start(), pair(lab)
    lab.publish(nats.store).exits(0)
    for host in hosts:
        host.agent("--from", nats.store)
        host.reaches(1)
    stream = nats.request("$JS.API.STREAM.INFO.KV_prod")
    assert stream["config"]["num_replicas"] == 3
    nats.jobs[int(stream["cluster"]["leader"])].kill()
    lab.configure(2)
    lab.publish(nats.store).exits(0)
    assert set(lab.standings(nats.store, "--wait", "120").values()) <= {"changed", "current"}
    assert [host.version() for host in hosts] == [2, 2]


def test_a_directory(lab: Lab) -> None:
    life_of_a_fleet(lab, lab.store)


def test_a_directory_behind_a_web_server(lab: Lab) -> None:
    one, _ = pair(lab)
    lab.publish(lab.store).exits(0)
    server = web(lab, lab.store)
    assert run_all(lab, WEB) == [1, 1]
    server.kill()
    one.write("/srv/first", "drift")
    one.once(WEB).exits(1)
    assert one.version() == 1
    one.strata("status").exits(4).says("the last one that was applied")


def test_ssh_keygen_verifies_and_age_decrypts(lab: Lab) -> None:
    one, two = pair(lab)
    for kind in ["ed25519", "ecdsa", "rsa"]:
        lab.key = lab.new_key(lab.work / kind, kind)
        shutil.rmtree(lab.store / "objects", ignore_errors=True)
        (lab.store / "index").unlink(missing_ok=True)
        lab.publish(lab.store).exits(0)
        line, signature = (lab.store / "index").read_text().split("\n", 1)
        (lab.work / "signature").write_text(signature)
        one.write("/etc/strata/signers", f'ci namespaces="strata-release" {Path(f"{lab.key}.pub").read_text()}')
        check: list[Word] = ["ssh-keygen", "-Y", "verify", "-n", "strata-release", "-I", "ci"]
        check += ["-f", one.path("/etc/strata/signers"), "-s", lab.work / "signature"]
        lab.run(*check, stdin=line + "\n").exits(0)
        lab.run(*check, stdin=line + " \n").exits(255)
        one.once(lab.store).exits(0)

    plain = lab.work / "plain"
    lab.run("age", "-d", "-i", two.key, "-o", plain, bundle_of(lab, "web1")).exits(1)
    lab.run("age", "-d", "-i", one.key, "-o", plain, bundle_of(lab, "web1")).exits(0)
    lab.strata("bundle", "verify", plain).exits(0)
    assert SECRET.encode() in plain.read_bytes()


def test_an_ssh_agent_signs(lab: Lab) -> None:
    one, _ = pair(lab)
    lab.env["SSH_AUTH_SOCK"] = str(lab.work / "agent")
    lab.start("ssh-agent", "ssh-agent", "-D", "-a", lab.work / "agent")
    soon("the SSH agent", lambda: lab.run("ssh-add", lab.key).status == 0)
    lab.key.unlink()
    lab.strata("publish", "--to", lab.store, "--signing-key", f"{lab.key}.pub").exits(0)
    one.once(lab.store).exits(0)


def test_secrets_need_a_key_and_all_hosts_must_compile(lab: Lab) -> None:
    pair(lab)
    (lab.site / "facts/web3.json").write_text('{"networking": {"hostname": "web3"}}')
    lab.publish(lab.store).exits(2).says("error[release-plaintext]", "`web3`", "nothing was published")
    assert not (lab.store / "index").exists()
    lab.publish(lab.work / "open", "--plaintext").exits(0).says("1 not encrypted")
    (lab.site / "facts/web3.json").unlink()
    lab.publish(lab.work / "open").exits(0).says("1 removed from it: web3")


def test_ordinary_mistakes_release_nothing(lab: Lab) -> None:
    _, two = pair(lab)
    for address in ["s3:/fleet/prod", "web1:/srv/releases"]:
        lab.publish(address).exits(2)
    lab.publish("s3//fleet/prod").exits(1)
    lab.publish(lab.store, "--node", "web1").exits(0).says("the first release there")
    lab.publish(lab.store, "--facts", "facts/web2.json").exits(0).says("release 2 for 2 hosts")
    lab.publish(lab.store, "--rollback", "--node", "web2").exits(2).says("release 1 has no bundle for `web2`")
    lab.configure(2, 'resource "file" "a" {\npath = "/a"\ncontnet = "x"\n}')
    lab.publish(lab.store).exits(2).says("contnet", "nothing was published")
    assert run_all(lab, lab.store) == [1, 1]

    (lab.site / "facts/web2.json").unlink()
    lab.publish(lab.store, "--rollback", "--where", "name == 'web1'").exits(2).says("the facts of `web2`")
    lab.publish(lab.store, "--rollback").exits(0).says("1 removed from it: web2")
    two.once(lab.store).exits(1).says("has no bundle")
    lab.hosts[0].once(lab.store).exits(0)
    lab.strata("status", "--from", lab.store).exits(0).says("1 current, 1 unlisted")
    lab.strata("status", "--from", lab.store, "--node", "web2").exits(4)


def test_unchanged_bundles_are_not_uploaded_again(lab: Lab) -> None:
    pair(lab)
    lab.publish(lab.store).exits(0)
    before = bundle_of(lab, "web1").stat()
    lab.configure(1, 'resource "file" "a" {\ncontrol { if = facts.hostname == "web2" }\npath = "/a"\n}')
    lab.publish(lab.store).exits(0).says("1 with a new bundle: web2")
    assert bundle_of(lab, "web1").stat().st_ino == before.st_ino


def test_a_publisher_is_killed_at_each_step(lab: Lab) -> None:
    pair(lab)
    lab.publish(lab.store).exits(0)
    version, kills = 1, 0
    for call in ["write", "fsync", "renameat"]:
        for step in itertools.count(1):
            lab.configure(version + 1)
            result = lab.run(*killer(call, step), lab.program, "publish", "--to", lab.store, "--signing-key", lab.key)
            versions = run_all(lab, lab.store)
            assert versions == [version + 1] * 2 or versions == [version] * 2 and result.status != 0
            version = versions[0] or 0
            if result.status == 0:
                break
            kills += 1
    assert kills >= 9


def test_a_host_refuses_what_a_store_has_changed(lab: Lab) -> None:
    one, _ = pair(lab)
    index = lab.store / "index"
    lab.publish(lab.store).exits(0)
    oldest = index.read_bytes()
    lab.configure(2)
    lab.publish(lab.store).exits(0)
    one.once(lab.store).exits(0)
    lab.configure(3)
    stranger = lab.new_key(lab.work / "stranger")
    lab.strata("publish", "--to", lab.store, "--signing-key", stranger).exits(1).says("unknown key")
    lab.strata("publish", "--to", lab.work / "other", "--signing-key", stranger, "--sequence", "9").exits(0)
    lab.publish(lab.store).exits(0)
    good, own = index.read_bytes(), bundle_of(lab, "web1")

    for file, content, complaint in [
        (index, good.replace(b'"sequence":3', b'"sequence":4'), "does not match its signature"),
        (index, good.split(b"\n")[0] + b"\n", "has no signature"),
        (index, (lab.work / "other/index").read_bytes(), "unknown key"),
        (index, oldest, "this host has seen release 2"),
        (own, bundle_of(lab, "web2").read_bytes(), "not the one that was published"),
        (own, own.read_bytes() + b"x", "not the one that was published"),
        (own, own.read_bytes()[:-1], "not the one that was published"),
    ]:
        original = file.read_bytes()
        file.write_bytes(content)
        one.write("/srv/first", "drift")
        one.once(lab.store).exits(1).says(complaint)
        assert one.version() == 2, complaint
        file.write_bytes(original)
        assert lab.standings(lab.store)["web1"] == "failed"

    one.once(lab.store, "--node", "web2").exits(1).says("which this host does not have")
    one.once(lab.store).exits(0)
    assert one.version() == 3
