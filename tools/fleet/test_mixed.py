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


def rollback(lab: Lab) -> None:
    """The released agent applies a rollback too, but prunes nothing."""
    one, two = mixed_pair(lab)
    for version, more in [(1, ""), (2, EXTRA)]:
        lab.configure(version, more)
        lab.publish(lab.store).exits(0)
        run_all(lab, lab.store)
    lab.publish(lab.store, "--rollback").exits(0)
    assert run_all(lab, lab.store) == [1, 1]
    assert (one.read("/srv/extra"), two.read("/srv/extra")) == ("x", None)


def small_messages(lab: Lab) -> None:
    share(lab, Nats(lab, settings=SMALL_MESSAGES).start().store, RELEASED, lab.program)


TESTS: dict[str, Callable[[Lab], None]] = {}
if RELEASED:
    TESTS = {
        "test_mixed.directory": lambda lab: share(lab, lab.store, lab.program, RELEASED),
        "test_mixed.s3": lambda lab: share(lab, S3(lab).store, lab.program, RELEASED),
        "test_mixed.rollback": rollback,
        "test_mixed.small_messages": small_messages,
        "test_mixed.new_buckets": lambda lab: share(lab, Nats(lab).start().store, lab.program, RELEASED),
        "test_mixed.old_buckets": lambda lab: share(lab, Nats(lab).start().store, RELEASED, lab.program),
    }
