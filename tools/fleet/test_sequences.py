"""Two administrators do random things to a fleet. Rules 1 to 5 of docs/fleet.md must hold after each step.

The hosts' files and the store's bytes are the judges; `age` decrypts the bundles. `STRATA_SEEDS="1 2 3"` chooses
the sequences, and `STRATA_ROUNDS` their length. Each round has every kind of step, in a random order.
"""

import contextlib
import os
import random
import re
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from lab import Host, Lab, Word, soon
from stores import Stopped, bundle_of, entries, index, killer

CONFIGURATION = """
    resource "file" "signers" {
      path    = "/etc/strata/signers"
      content = file("signers")
    }
    resource "file" "app" {
      path    = "/srv/app"
      content = "app=VERSION"
      health_check { command = "grep -q good /srv/app" }
    }
    resource "file" "secret" {
      path    = "/srv/secret"
      content = sensitive("planted-${facts.owner}-secret")
    }
    resource "file" "note" {
      path   = "/srv/note"
      ensure = "absent"
    }
"""


@dataclass
class Administrator:
    checkout: Path
    key: Path
    version: str = ""


def public(key: Path) -> str:
    return Path(f"{key}.pub").read_text()


def version_on(host: Host) -> str:
    return (host.read("/srv/app") or "").removeprefix("app=")


def is_broken(host: Host) -> bool:
    return version_on(host).startswith("bad")


class Fleet:
    def __init__(self, lab: Lab, seed: int) -> None:
        self.lab = lab
        self.random = random.Random(seed)
        self.edits = 0
        self.staff = [Administrator(lab.site / name, lab.new_key(lab.work / name)) for name in ["ann", "bob"]]
        self.every_key = [person.key for person in self.staff]
        # Those that nobody has destroyed yet.
        self.keys = list(self.every_key)
        # Whether the test has damaged the store since `publish` last exited with 0.
        self.is_damaged = False
        # The hosts that were changed since their agents last ran. Their reports cannot know that.
        self.unreported: set[Host] = set()
        self.versions_of_objects: dict[str, str] = {}

        for name in ["web1", "web2", "web3"]:
            host = lab.host(name).with_sshd()
            host.write("/etc/strata/signers", "".join(map(public, self.keys)))
            (lab.site / f"facts/{name}.json").write_text(f'{{"owner": "{name}"}}')
        for person in self.staff:
            person.checkout.mkdir()
            (person.checkout / "strata.toml").write_text('site.project = "shop"')
            self.edit(person, "good")
        lab.run(*self.deployer(self.staff[0], "--yes", "--save-facts")).exits(0)
        assert self.publish_as(self.staff[0]) == 0

    def edit(self, person: Administrator, quality: str = "", signers: list[Path] | None = None) -> None:
        self.edits += 1
        person.version = f"{quality or self.random.choice(['good', 'good', 'good', 'bad'])}{self.edits}"
        (person.checkout / "main.hcl").write_text(CONFIGURATION.replace("VERSION", person.version))
        (person.checkout / "signers").write_text("".join(map(public, signers or self.keys)))
        (self.lab.work / "known").write_text("".join(map(public, self.every_key)))

    def publisher(self, person: Administrator, *words: Word) -> list[Word]:
        store: list[Word] = ["--to", self.lab.store, "--signing-key", person.key, "--signers", self.lab.work / "known"]
        return [self.lab.program, "publish", person.checkout, "--facts", "facts", *store, *words]

    def deployer(self, person: Administrator, *words: Word) -> list[Word]:
        self.unreported.update(self.lab.hosts)
        return [self.lab.program, "deploy", person.checkout, "--facts", "facts", *words]

    def publish_as(self, person: Administrator, *words: Word) -> int:
        result = self.lab.run(*self.publisher(person, *words))
        print("publish", *words, result)
        if result.status == 0:
            self.is_damaged = False
        return result.status

    def some_options(self) -> list[str]:
        selection = self.random.choice([[], [], ["--node", self.random.choice(self.lab.hosts).name], ["--rollback"]])
        return selection + self.random.choice([[], ["--keep", "1"], ["--keep", "3"]])

    def described(self, host: Host) -> str:
        """Returns the version in the host's bundle of the current release."""
        digest = entries(self.lab)[host.name]["object"]
        if digest not in self.versions_of_objects:
            plain = subprocess.check_output(["age", "-d", "-i", host.key, bundle_of(self.lab, host.name)]).decode()
            assert re.findall(r"planted-(\w+)-secret", plain) == [host.name], "rule 3: the secret of another host"
            self.versions_of_objects[digest] = re.findall(r"app=(\w+)", plain)[0]
        return self.versions_of_objects[digest]

    def run_agent(self, host: Host) -> None:
        result = host.once(self.lab.store)
        print(host.name, result)
        self.unreported.discard(host)
        if result.status == 0:
            assert not is_broken(host), "rule 1: `agent --once` on a broken host"
            assert self.is_damaged or version_on(host) == self.described(host), "rule 1: `agent --once`"

    def settles(self) -> bool:
        for host in self.lab.hosts:
            self.run_agent(host)
        return self.lab.strata("status", "--from", self.lab.store).status == 0

    def check(self) -> None:
        is_fine = self.lab.strata("status", "--from", self.lab.store).status == 0
        for host in self.lab.hosts:
            if is_broken(host):
                assert host.strata("status").status != 0, f"rule 1: `status` on the broken {host.name}"
            if is_fine and host not in self.unreported:
                assert not is_broken(host) and version_on(host) == self.described(host), "rule 1: `status --from`"
            assert host.read("/srv/secret") == f"planted-{host.name}-secret", "rule 3: the secret of another host"
            signers = host.read("/etc/strata/signers") or ""
            assert any(public(key) in signers for key in self.keys), f"rule 4: {host.name} is locked out"
            if not self.is_damaged:
                assert bundle_of(self.lab, host.name) and self.described(host), "rule 5"

    def recover(self) -> None:
        """Whatever has happened, releases alone bring the fleet back."""
        person = self.staff[0]
        self.edit(person, "good")
        for person.key in self.keys:
            self.publish_as(person)
            if self.settles():
                break
        assert self.settles() and {version_on(host) for host in self.lab.hosts} == {person.version}, "rule 4"


def publish(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    fleet.edit(person)
    fleet.publish_as(person, *fleet.some_options())


def prune(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    if fleet.publish_as(person, "--keep", "2") == 0:
        assert {fleet.described(host) for host in fleet.lab.hosts} == {person.version}
        assert len(list(fleet.lab.store.glob("releases/[0-9]*"))) <= 1


def roll_back(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    fleet.publish_as(person, "--rollback", str(max(1, index(fleet.lab)["sequence"] - fleet.random.randint(1, 4))))


def publish_at_once(fleet: Fleet, person: Administrator, other: Administrator) -> None:
    fleet.edit(person)
    fleet.edit(other)
    call = fleet.random.choice(["renameat", "unlinkat", "getdents64"])
    slow = Stopped(fleet.lab, call, fleet.random.randint(1, 4), *fleet.publisher(person, *fleet.some_options()))
    quick = fleet.lab.start("publish", *fleet.publisher(other, *fleet.some_options())).process
    # The first may hold the lock of the index.
    with contextlib.suppress(subprocess.TimeoutExpired):
        quick.wait(3)
    if 0 in (slow.finish(), quick.wait()):
        fleet.is_damaged = False


def change_key(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    """The old key is destroyed as soon as Strata says that all is well, even if a step was left out."""
    old, new = person.key, fleet.lab.new_key(fleet.lab.work / f"key{fleet.edits}")
    fleet.keys.append(new)
    fleet.every_key.append(new)
    fleet.edit(person, "good", [new])
    assert fleet.publish_as(person) != 0, "rule 4: a release removes its own signer"
    fleet.edit(person, "good")
    fleet.publish_as(person)
    for host in fleet.lab.hosts[fleet.random.choice([0, 0, 1]) :]:
        fleet.run_agent(host)
    person.key = new
    fleet.edit(person, "good", [key for key in fleet.keys if key != old])
    if fleet.publish_as(person) == 0 and fleet.settles():
        fleet.keys.remove(old)
        assert all(public(new) in (host.read("/etc/strata/signers") or "") for host in fleet.lab.hosts), "rule 4"


def kill_publisher(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    fleet.edit(person)
    start = killer(fleet.random.choice(["renameat", "fsync", "unlinkat"]), fleet.random.randint(1, 6))
    fleet.lab.run(*start, *fleet.publisher(person, *fleet.some_options()))


def kill_agent(fleet: Fleet, person: Administrator, other: Administrator) -> None:
    publish(fleet, person, other)
    host = fleet.random.choice(fleet.lab.hosts)
    start = killer("fsync", fleet.random.randint(1, 12))
    fleet.lab.run(*start, *host.command("strata", "agent", "--once", "--from", fleet.lab.store))


def lose_object(fleet: Fleet, *_: Administrator) -> None:
    if fleet.is_damaged:
        return
    needed = index(fleet.lab)["parts"] + [entry["object"] for entry in entries(fleet.lab).values()]
    path = fleet.lab.store / "objects" / fleet.random.choice(needed)
    path.unlink()
    if fleet.random.random() < 0.5:
        path.write_text("damaged")
    fleet.is_damaged = True


def deploy(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    fleet.edit(person, fleet.random.choice(["good", "bad"]))
    for _try in range(2):
        options = fleet.random.choice([[], ["--yes"]])
        result = fleet.lab.run(*fleet.deployer(person, "--batch", "1", *options), stdin="y\n")
        reached = [host for host in fleet.lab.hosts if version_on(host) == person.version]
        if person.version.startswith("good"):
            assert result.status == 0 and reached == fleet.lab.hosts, result
            return
        assert result.status != 0 and len(reached) == 1, f"rule 1: {result}"


def deploy_after_the_plan_is_outdated(fleet: Fleet, person: Administrator, other: Administrator) -> None:
    lab, host = fleet.lab, fleet.random.choice(fleet.lab.hosts)
    fleet.edit(person, "good")
    log = lab.work / "question"
    with log.open("wb") as out:
        words = fleet.deployer(person, "--node", host.name)
        asking = subprocess.Popen(words, cwd=lab.site, env=lab.env, stdin=subprocess.PIPE, stdout=out, stderr=out)
    soon("the question", lambda: "y/N" in log.read_text())
    if fleet.random.random() < 0.5:
        host.write("/srv/note", "by hand")
    else:
        fleet.edit(other, "good")
        lab.run(*fleet.deployer(other, "--yes", "--node", host.name)).exits(0)
    before = (version_on(host), host.read("/srv/note"))
    asking.communicate(b"y\n")
    assert asking.returncode != 0 and before == (version_on(host), host.read("/srv/note")), "rule 2"
    assert log.read_text().count("y/N") == 2, f"rule 2: {log.read_text()}"
    host.path("/srv/note").unlink(missing_ok=True)


def deploy_to_another_machine(fleet: Fleet, person: Administrator, _: Administrator) -> None:
    named, reached = fleet.random.sample(fleet.lab.hosts, 2)
    ssh = f"ssh -o HostName={reached.address}"
    selection = fleet.random.choice([[], ["--node", named.name]])
    assert fleet.lab.run(*fleet.deployer(person, "--yes", "--ssh", ssh, *selection)).status != 0, "rule 3"


STEPS: list[Callable[[Fleet, Administrator, Administrator], None]] = [
    publish,
    prune,
    roll_back,
    publish_at_once,
    change_key,
    kill_publisher,
    kill_agent,
    lose_object,
    deploy,
    deploy_after_the_plan_is_outdated,
    deploy_to_another_machine,
]


def play(seed: int, lab: Lab) -> None:
    fleet = Fleet(lab, seed)
    for _ in range(int(os.environ.get("STRATA_ROUNDS") or "1")):
        for step in fleet.random.sample(STEPS, len(STEPS)):
            person, other = fleet.random.sample(fleet.staff, 2)
            print(f"== {person.checkout.name}: {step.__name__}", flush=True)
            step(fleet, person, other)
            fleet.check()
            # Some agents are slow.
            for host in lab.hosts:
                if fleet.random.random() < 0.7:
                    fleet.run_agent(host)
            fleet.check()
    fleet.recover()


TESTS: dict[str, Callable[[Lab], None]] = {
    f"{__name__}.seed_{seed}": partial(play, int(seed)) for seed in os.environ.get("STRATA_SEEDS", "1").split()
}
