"""Reads a store in a directory without Strata, and interrupts the programs that write to it."""

import hashlib
import json
import os
import signal
from pathlib import Path
from typing import Any

from lab import Job, Lab, Word, soon


def index(lab: Lab) -> Any:
    return json.loads((lab.store / "index").read_text().splitlines()[0])


def intact(lab: Lab, digest: str) -> Path:
    """Returns the file of an object, which must have the content that its name says."""
    path = lab.store / "objects" / digest
    assert hashlib.sha256(path.read_bytes()).hexdigest() == digest, f"{path} is damaged"
    return path


def entries(lab: Lab) -> dict[str, Any]:
    parts = [json.loads(intact(lab, part).read_text()) for part in index(lab)["parts"]]
    return {host: entry for part in parts for host, entry in part.items()}


def bundle_of(lab: Lab, host: str) -> Path:
    return intact(lab, entries(lab)[host]["object"])


def killer(call: str, count: int) -> list[Word]:
    """Returns the start of a command that is killed when one of its threads makes a system call that often."""
    return ["taskset", "1", "strace", "-fqqo/dev/null", f"--inject={call}:signal=KILL:when={count}"]


class Stopped:
    """A program that stands still after it has made a system call `count` times, unless it ends before."""

    def __init__(self, lab: Lab, call: str, count: int, *words: Word) -> None:
        trace = ["strace", "-fqq", f"--trace={call}", f"--inject={call}:signal=STOP:when={count}"]
        self.job: Job = lab.start("stopped", "setsid", "taskset", "1", *trace, *words)
        soon("the stop", lambda: "stopped by SIGSTOP" in self.job.log() or self.job.process.poll() is not None)

    def finish(self) -> int:
        def has_ended() -> bool:
            if self.job.process.poll() is not None:
                return True
            # Each thread counts its own calls, and may stop the program again.
            os.killpg(self.job.process.pid, signal.SIGCONT)
            return False

        soon("the end", has_ended)
        return self.job.process.returncode
