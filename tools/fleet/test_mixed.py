"""A released program and today's share each kind of store. `.ci/run mixed` builds the released one."""

import os
from collections.abc import Callable

from lab import Host, Lab, Word
from servers import S3, Nats
from test_leftovers import EXTRA
from test_release import pair, run_all
from upgrade import SMALL_MESSAGES

RELEASED = os.environ.get("STRATA_RELEASED_PROGRAM", "")
MORE = """
    resource "file" "signers" {
      path   = "/etc/strata/signers"
      source = asset("signers")
    }
    resource "file" "large" {
      path   = "/srv/large"
      source = asset("large")
      health_check { command = "/bin/ls /srv/large" }
    }
"""
SERVER = """
    resource "service" "app" {}
    resource "user" "ann" {}
    resource "line" "port" {
      path  = "/srv/conf"
      line  = "port 2"
      match = "^port"
    }
"""


def mixed_pair(lab: Lab) -> list[Host]:
    """The first host has the released agent."""
    one, two = pair(lab)
    lab.sh(f"mount --bind -o ro {RELEASED} {one.root}/usr/bin/strata; cp {lab.key}.pub signers; seq 99999 >large")
    return [one, two]


def share(lab: Lab, store: Word, first: Word, second: Word) -> None:
    """The `first` program creates the store."""
    one, two = mixed_pair(lab)

    def publish(program: Word, version: int, *words: Word) -> None:
        lab.configure(version, MORE)
        lab.run(program, "publish", "--to", store, "--signing-key", lab.key, *words).exits(0)
        assert run_all(lab, store) == [version, version]
        for reader in [first, second]:
            lab.run(reader, "status", "--from", store, "--signers", "signers").exits(0)

    publish(first, 1)
    publish(second, 2)
    publish(first, 1, "--rollback")
    publish(lab.program, 3, "--keep", "2")
    publish(RELEASED, 1, "--rollback")
    publish(lab.program, 1, "--keep", "1")

    # Each program goes on from the state that the other has left on a host.
    lab.sh(f"umount {one.root}/usr/bin/strata; mount --bind -o ro {RELEASED} {two.root}/usr/bin/strata")
    publish(lab.program, 4, "--sequence", "20")


def leftovers(lab: Lab) -> None:
    """Both agents undo a release, forget and prune. Each also goes on from the record of the other."""
    one, two = mixed_pair(lab)

    def release(more: str, *words: Word) -> list[str | None]:
        lab.configure(1, more)
        lab.publish(lab.store, *words).exits(0)
        assert run_all(lab, lab.store) == [1, 1]
        return [host.read("/srv/extra") for host in [one, two]]

    release("")
    assert release(EXTRA) == ["x", "x"]
    assert release("", "--rollback") == [None, None]
    release(EXTRA)
    lab.sh(f"umount {one.root}/usr/bin/strata; mount --bind -o ro {RELEASED} {two.root}/usr/bin/strata")
    assert release("", "--prune") == [None, None]
    release(EXTRA)
    assert release("", "--prune", "--forget", "file.extra") == ["x", "x"]
    assert release("", "--prune") == ["x", "x"]


def upgrade(lab: Lab) -> None:
    """The record of the released agent has no originals, so today's takes only the file that it has created."""
    one, _ = mixed_pair(lab)
    one.sh("mkdir -p /var/lib/standin; echo inactive disabled >/var/lib/standin/app; echo 'port 1' >/srv/conf")
    state = "cut -d' ' -f1 /var/lib/standin/app; tail -n 1 /srv/conf; id -un ann; grep ^ann: /etc/shadow | cut -d: -f8"
    lab.configure(1, EXTRA + SERVER)
    lab.publish(lab.store).exits(0)
    one.once(lab.store).exits(0)
    assert one.sh(state).split() == ["active", "port", "2", "ann"]

    lab.sh(f"umount {one.root}/usr/bin/strata")
    one.once(lab.store).exits(0)
    lab.configure(1)
    lab.publish(lab.store, "--prune").exits(0)
    one.once(lab.store).exits(0).says("service.app", "line.port", "user.ann")
    assert one.sh(state).split() == ["active", "port", "2", "ann"]
    assert one.read("/srv/extra") is None


def small_messages(lab: Lab) -> None:
    share(lab, Nats(lab, settings=SMALL_MESSAGES).start().store, RELEASED, lab.program)


TESTS: dict[str, Callable[[Lab], None]] = {}
if RELEASED:
    TESTS = {
        "test_mixed.directory": lambda lab: share(lab, lab.store, lab.program, RELEASED),
        "test_mixed.s3": lambda lab: share(lab, S3(lab).store, lab.program, RELEASED),
        "test_mixed.leftovers": leftovers,
        "test_mixed.upgrade": upgrade,
        "test_mixed.small_messages": small_messages,
        "test_mixed.new_buckets": lambda lab: share(lab, Nats(lab).start().store, lab.program, RELEASED),
        "test_mixed.old_buckets": lambda lab: share(lab, Nats(lab).start().store, RELEASED, lab.program),
    }
