"""Scratch hosts and real servers on a private network, for the tests and the benchmarks of a fleet.

A lab lives in namespaces of its own, which take all its processes and mounts with them. Each host is an overlay of
the Debian tree, with its own network namespace and name. A bridge joins the hosts to the lab, where the servers are.
"""

import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

REPOSITORY = Path(__file__).resolve().parents[2]
ADDRESS = "10.77.0.1"
HOST_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
NAMESPACES = ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"]
SSHD = [
    "/usr/sbin/sshd",
    "-De",
    "-oAuthorizedKeysFile=/etc/ssh/keys",
    "-oUsePAM=no",
    "-oHostKey=/etc/ssh/ssh_host_ed25519_key",
]
SECRET = "planted-Zq81mXv4-secret"
AWS = {
    "AWS_ACCESS_KEY_ID": "lab",
    "AWS_SECRET_ACCESS_KEY": "planted-aws-secret",
    "AWS_REGION": "us-east-1",
    "AWS_ENDPOINT_URL": f"http://{ADDRESS}:8333",
    "AWS_EC2_METADATA_DISABLED": "true",
}

T = TypeVar("T")
Word = str | Path


def soon(what: str, probe: Callable[[], T | None], seconds: float = 90) -> T:
    """Waits until `probe` returns something true."""
    end = time.monotonic() + seconds
    while not (result := probe()):
        assert time.monotonic() < end, f"gave up waiting: {what}"
        time.sleep(0.05)
    return result


def is_open(address: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((address, port)) == 0


@dataclass
class Result:
    status: int
    out: str
    err: str

    def exits(self, status: int) -> "Result":
        assert self.status == status, f"expected status {status}: {self}"
        return self

    def says(self, *texts: str) -> "Result":
        for text in texts:
            assert text in self.out + self.err, f"expected `{text}`: {self}"
        return self

    def json(self) -> Any:
        return json.loads(self.out)

    def __str__(self) -> str:
        return f"status {self.status}\n{self.out}{self.err}"


@dataclass
class Job:
    """A program in the background, whose output goes to a file."""

    process: subprocess.Popen[bytes]
    path: Path

    def log(self) -> str:
        return self.path.read_text(errors="replace")

    def logs(self, text: str) -> None:
        soon(f"`{text}` in {self.path.name}", lambda: text in self.log())

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Lab:
    def __init__(self) -> None:
        assert os.getpid() == 1 and socket.if_nameindex() == [(1, "lo")], "a lab needs namespaces of its own"
        self.program = Path(os.environ["STRATA_PROGRAM"]).resolve()
        self.tree = Path(os.environ["STRATA_TREE"]).resolve()
        self.work = Path(tempfile.gettempdir()) / "strata-lab"
        self.work.mkdir(exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "lab", self.work], check=True)
        self.site, self.store, self.key = self.work / "site", self.work / "store", self.work / "release"
        for name in ["bin", "home", "site/facts", "store"]:
            (self.work / name).mkdir(parents=True)
        self.env = {"PATH": f"{self.work}/bin:{os.environ['PATH']}", "HOME": f"{self.work}/home", **AWS}
        self.env["GIT_CONFIG_NOSYSTEM"] = "1"
        self.hosts: list[Host] = []
        self.jobs: list[Job] = []
        self.outputs: list[str] = []
        self.sh("ip link set lo up; ip link add br0 type bridge; ip link set br0 up")
        self.sh(f"ip address add {ADDRESS}/16 dev br0")
        (self.site / "strata.toml").write_text('[site]\nproject = "site"\nfacts = "facts"\n')
        (self.work / "bin/strata").symlink_to(self.program)
        (self.work / "bin/commit").symlink_to(REPOSITORY / "tools/testing/bin/commit")
        # `ssh` ignores HOME.
        self.sh(f"printf '#!/bin/sh\\nexec {shutil.which('ssh')} -F {self.work}/ssh.conf \"$@\"\\n' >../bin/ssh")
        (self.work / "bin/ssh").chmod(0o755)
        (self.work / "ssh.conf").write_text(
            f"User admin\nIdentityFile {self.work}/admin\nUserKnownHostsFile {self.work}/known_hosts\n"
        )
        for name in ["admin", "release"]:
            self.new_key(self.work / name)

    def run(self, *words: Word, stdin: str = "") -> Result:
        """Runs a program in the directory of the site."""
        done = subprocess.run(
            words, cwd=self.site, env=self.env, input=stdin, capture_output=True, errors="replace", timeout=600
        )
        self.outputs.append(done.stdout + done.stderr)
        return Result(done.returncode, done.stdout, done.stderr)

    def sh(self, line: str) -> str:
        return self.run("sh", "-ec", line).exits(0).out

    def start(self, name: str, *words: Word) -> Job:
        path = self.work / f"{name}-{len(self.jobs)}.log"
        with path.open("wb") as log:
            process = subprocess.Popen(
                words, cwd=self.site, env=self.env, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self.jobs.append(Job(process, path))
        return self.jobs[-1]

    def strata(self, *words: Word, stdin: str = "") -> Result:
        assert words[0] not in ("apply", "plan", "agent", "deploy-host"), "only a host may run this"
        return self.run(self.program, *words, stdin=stdin)

    def new_key(self, path: Path, kind: str = "ed25519") -> Path:
        self.run("ssh-keygen", "-q", "-t", kind, "-N", "", "-C", "lab", "-f", path).exits(0)
        return path

    def host(self, name: str, has_program: bool = True, layers: Sequence[str] = ()) -> "Host":
        self.hosts.append(Host(self, name, len(self.hosts) + 2, has_program, layers))
        return self.hosts[-1]

    def configure(self, version: int, more: str = "") -> None:
        """Gives each host two files that change together, and a secret."""
        (self.site / "main.hcl").write_text(f"""
            resource "file" "version" {{
              for_each = toset(["first", "last"])
              path     = "/srv/${{each.key}}"
              content  = "{version} on ${{facts.networking.hostname}}\\n"
            }}
            resource "file" "secret" {{
              path    = "/srv/secret"
              content = sensitive("{SECRET}")
            }}
            {more}
        """)

    def publish(self, store: Word, *words: Word) -> Result:
        return self.strata("publish", "--to", store, "--signing-key", self.key, *words)

    def standings(self, store: Word, *words: Word) -> dict[str, str]:
        result = self.strata("status", "--from", store, "--format", "json", *words)
        found = {host["name"]: host["standing"] for host in result.json()["hosts"]}
        result.exits(0 if set(found.values()) <= {"current", "changed"} else 4)
        return found

    def check_secrets(self) -> None:
        """Every test ends with this. Only the site and the managed files may have a secret."""
        places = [self.store, *self.work.glob("nats-data-*"), *self.work.glob("s3-data")]
        for host in self.hosts:
            places += [host.root / "var/lib/strata", host.root / "tmp"]
        files = [file for place in places for file in place.rglob("*") if file.is_file()]
        for file in files + [job.path for job in self.jobs]:
            # Agents still run, and some of their files last only for one run.
            with suppress(FileNotFoundError):
                assert SECRET.encode() not in file.read_bytes(), f"{file} has the secret"
        for text in self.outputs + [job.log() for job in self.jobs]:
            assert not re.search(r"planted-\w+-secret", text), f"an output has a secret:\n{text}"


class Host:
    """Its programs run as root in its own root directory. It sees the lab's store at the same path."""

    def __init__(self, lab: Lab, name: str, number: int, has_program: bool, layers: Sequence[str]) -> None:
        self.lab, self.name, self.address = lab, name, f"10.77.{number // 250}.{number % 250 + 1}"
        self.root = lab.work / name / "root"
        holder = lab.start(name, "unshare", "--net", "--uts", "sh", "-c", "echo ready; exec sleep infinity")
        holder.logs("ready")
        self.enter = ["nsenter", "--target", str(holder.process.pid), "--net", "--uts"]
        self.link = f"host{number}"
        inside = " ".join(self.enter)
        lower = ":".join([f"{lab.tree}-{layer}" for layer in [*layers, "ssh"]] + [str(lab.tree)])
        lab.sh(f"""
            mkdir -p {self.root}; cd {self.root}/..; mkdir changes work
            mount -t overlay -o lowerdir={lower},upperdir=changes,workdir=work overlay root
            ip link add {self.link} type veth peer name eth0 netns {holder.process.pid}
            ip link set {self.link} master br0 up
            {inside} sh -ec 'hostname {name}; ip link set lo up; ip link set eth0 up
                ip address add {self.address}/16 dev eth0; mount -t sysfs -o ro sysfs root/sys'
            mount -t proc -o ro proc root/proc
            mkdir -p root/run/sshd root/etc/strata root/etc/choria/ccm root{lab.store}
            mount --bind {lab.store} root{lab.store}
            cp {lab.key}.pub root/etc/strata/signers
            echo {name} >root/etc/hostname
            echo 127.0.0.1 localhost {name} >root/etc/hosts
            rm root/etc/ssh/ssh_host_*
        """)
        self.key = lab.new_key(self.root / "etc/ssh/ssh_host_ed25519_key")
        if has_program:
            lab.sh(f"cd {self.root}; touch usr/bin/strata; mount --bind -o ro {lab.program} usr/bin/strata")

    def command(self, *words: Word) -> list[Word]:
        return [*self.enter, "chroot", self.root, "env", f"PATH={HOST_PATH}", "HOME=/root", *words]

    def sh(self, line: str) -> str:
        return self.lab.run(*self.command("sh", "-ec", line)).exits(0).out

    def strata(self, *words: Word) -> Result:
        return self.lab.run(*self.command("strata", *words))

    def agent(self, *words: Word) -> Job:
        return self.lab.start(f"agent-{self.name}", *self.command("strata", "agent", *words))

    def once(self, store: Word, *words: Word) -> Result:
        return self.strata("agent", "--once", "--from", store, *words)

    def with_sshd(self) -> "Host":
        self.admit_lab()
        self.lab.start(f"sshd-{self.name}", *self.command(*SSHD)).logs("listening")
        return self

    def admit_lab(self) -> None:
        """Once `SSHD` runs, the lab can log in as `admin`, who may use `sudo`."""
        self.write("/etc/ssh/keys", (self.lab.work / "admin.pub").read_text())
        self.write("/etc/sudoers.d/admin", "admin ALL=(ALL) NOPASSWD: ALL\n")
        self.sh("useradd --create-home --password '*' admin")
        with (self.lab.work / "ssh.conf").open("a") as file:
            file.write(f"Host {self.name}\n  HostName {self.address}\n")
        with (self.lab.work / "known_hosts").open("a") as file:
            file.write(f"{self.address} {Path(f'{self.key}.pub').read_text()}")

    def with_facts(self) -> "Host":
        """The site knows its facts."""
        (self.lab.site / f"facts/{self.name}.json").write_text(self.strata("facts").exits(0).out)
        return self

    def path(self, path: str) -> Path:
        return self.root / path.lstrip("/")

    def write(self, path: str, text: str) -> None:
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        new = self.path(f"{path}.new")
        new.write_text(text)
        new.rename(self.path(path))

    def read(self, path: str) -> str | None:
        return self.path(path).read_text() if self.path(path).exists() else None

    def version(self) -> int | None:
        """Returns that of `Lab.configure`, if the host has all of it."""
        first, last = self.read("/srv/first"), self.read("/srv/last")
        if first is None or first != last or self.read("/srv/secret") != SECRET:
            return None
        assert first.endswith(f" on {self.name}\n"), f"{self.name} has the bundle of another host"
        return int(first.split()[0])

    def reaches(self, version: int) -> None:
        soon(f"version {version} on {self.name}", lambda: self.version() == version)

    def last_run(self) -> Any:
        return self.strata("status", "--format", "json").json()["runs"][0]
