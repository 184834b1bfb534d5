"""Random rollouts to tiers that depend on each other. Answering "y" and passing `--yes` must end alike.

There are two equal fleets, and each is confirmed in one way. A web host is healthy if the database of its fleet is, and
its own release. Its steps count the hosts that serve. `STRATA_SEEDS` and `STRATA_ROUNDS` are as for test_sequences.py.
"""

import json
import os
import random
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from lab import Host, Lab

STEPS_PER_ROUND = 14
WEB_HOSTS = 3

# The store is a directory that all hosts see.
CONFIGURATION = """
resource "file" "database" {{
  path    = "{shared}/database"
  content = "{database}"
  control {{ if = facts.role == "db" }}
}}
resource "file" "release" {{
  path    = "{shared}/release-${{facts.networking.hostname}}"
  content = "{release}"
  control {{ if = facts.role == "web" }}
  health_check {{
    command = "sh -c '! grep -q bad {shared}/database {shared}/release-${{facts.networking.hostname}}'"
  }}
}}
"""

GROUPS = """
[site]
facts = "facts"

[[group]]
name = "db"
where = 'facts.role == "db"'

[[group]]
name = "web"
batch = {batch}
before = [{{ run = "cd {shared}; rm -f pool/$STRATA_HOST; ls pool | grep -q . || touch outage" }}]
after = [{{ run = "touch {shared}/pool/$STRATA_HOST" }}]
"""


@dataclass
class Wish:
    database: str = "good"
    release: str = "good"
    batch: int = 1
    max_failures: int = 0


class Tiers:
    def __init__(self, lab: Lab, prefix: str, options: list[str]) -> None:
        self.lab, self.prefix, self.options = lab, prefix, options
        self.site, self.shared = lab.site / prefix, lab.store / prefix
        (self.site / "facts").mkdir(parents=True)
        (self.shared / "pool").mkdir(parents=True)
        self.host("db", "db")
        self.web = [self.host(f"web{at}", "web") for at in range(WEB_HOSTS)]
        for host in self.web:
            (self.shared / "pool" / host.name).touch()

    def host(self, name: str, role: str) -> Host:
        (self.site / f"facts/{self.prefix}{name}.json").write_text(json.dumps({"role": role}))
        return self.lab.host(f"{self.prefix}{name}").with_sshd()

    def switch(self, at: int) -> None:
        """Takes a host down, or brings it back. It returns to the pool unless it was drained."""
        host = self.web[at]
        keys, away, member = host.path("/etc/ssh/keys"), host.path("/etc/ssh/away"), self.shared / "pool" / host.name
        if keys.exists():
            keys.rename(away)
            member.unlink(missing_ok=True)
        else:
            away.rename(keys)
            if not host.path("/var/lib/strata/drained").exists():
                member.touch()

    def deploy(self, wish: Wish) -> tuple[int, dict[str, str]]:
        """Returns the status, and the shared files."""
        (self.site / "main.hcl").write_text(CONFIGURATION.format(shared=self.shared, **vars(wish)))
        (self.site / "strata.toml").write_text(GROUPS.format(shared=self.shared, batch=wish.batch))
        served = any((self.shared / "pool").iterdir())
        words = ["deploy", "--max-failures", str(wish.max_failures), *self.options]
        result = self.lab.run("env", "-C", self.site, self.lab.program, *words, stdin="y\n")
        print(result)
        assert not served or not (self.shared / "outage").exists(), "the last host was drained"
        (self.shared / "outage").unlink(missing_ok=True)
        files = [it for it in self.shared.rglob("*") if it.is_file()]
        state = {str(it.relative_to(self.shared)).replace(self.prefix, ""): it.read_text() for it in files}
        if result.status == 0:
            wanted = {f"release-web{at}": wish.release for at in range(WEB_HOSTS)} | {"database": wish.database}
            assert state == wanted | {f"pool/web{at}": "" for at in range(WEB_HOSTS)}, "status 0, but not as described"
            assert "bad" not in wish.database + wish.release, "status 0, but not healthy"
        return result.status, state


def play(seed: int, lab: Lab) -> None:
    rng = random.Random(seed)
    fleets = [Tiers(lab, "one-", []), Tiers(lab, "two-", ["--yes"])]
    wish = Wish()
    down: set[int] = set()

    def switch(at: int) -> None:
        down.symmetric_difference_update({at})
        for fleet in fleets:
            fleet.switch(at)

    def deploy() -> int:
        print(f"== {wish}, down: {down}", flush=True)
        asked, unasked = (fleet.deploy(wish) for fleet in fleets)
        assert asked == unasked, f"after a question: {asked}; with `--yes`: {unasked}"
        return asked[0]

    assert deploy() == 0
    for step in range(STEPS_PER_ROUND * int(os.environ.get("STRATA_ROUNDS") or "1")):
        for part in rng.sample(["database", "release"], rng.randint(1, 2)):
            setattr(wish, part, rng.choice(["good", "good", "bad"]) + str(step))
        wish.batch, wish.max_failures = rng.randint(1, WEB_HOSTS), rng.choice([0, 0, 2])
        if rng.random() < 0.5:
            switch(rng.randrange(WEB_HOSTS))
        deploy()
    for at in sorted(down):
        switch(at)
    wish = Wish()
    assert deploy() == 0, "a repair does not get through"


TESTS: dict[str, Callable[[Lab], None]] = {
    f"{__name__}.seed_{seed}": partial(play, int(seed)) for seed in os.environ.get("STRATA_SEEDS", "1").split()
}
