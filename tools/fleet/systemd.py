"""Boots the real systemd on a host of a lab, with nothing but its journal."""

import tempfile
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from lab import HOST_PATH, SSHD, Host, Job, is_open, soon

# The machine's devices, kernel settings, clock and modules stay out of reach.
BOOT = """
    mount --rbind "$0" "$0"; cd "$0"
    mount -t proc proc proc; mount --bind -o ro proc/sys proc/sys
    mount --bind -o ro ../boot_id proc/sys/kernel/random/boot_id
    mount -t cgroup2 cgroup2 sys/fs/cgroup
    mount -t tmpfs -o mode=755 dev dev; cp -a /dev/null /dev/full /dev/tty /dev/zero /dev/random /dev/urandom dev
    ln -s pts/ptmx dev/ptmx
    pivot_root . mnt; umount -l /mnt
    exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot,-sys_rawio,-mknod,-syslog,-audit_control,-audit_read \
        env -i container=lab /lib/systemd/systemd --unit=systemd-journald.service
"""


class Systemd:
    def __init__(self, host: Host, pid: str, job: Job, boot_id: str) -> None:
        self.host, self.lab, self.job, self.boot_id = host, host.lab, job, boot_id
        self.shell = ["nsenter", "--target", pid, "--all", "env", "-i", f"PATH={HOST_PATH}", "sh", "-ec"]

    def sh(self, line: str) -> str:
        return self.lab.run(*self.shell, line).exits(0).out.strip()

    def start_sshd(self) -> None:
        self.sh(f"mkdir -p /run/sshd; systemd-run {' '.join(SSHD)}")
        soon("sshd", lambda: is_open(self.host.address, 22))

    def is_down(self) -> bool:
        return self.job.process.poll() is not None


@contextmanager
def booted(host: Host) -> Iterator[Systemd]:
    """The host needs the layer `systemd`. It gets a control group of its own, below that of the test."""
    lab = host.lab
    host.sh("rm -rf /lib/systemd/system/*.wants /etc/systemd/system/*.wants /lib/systemd/system-generators")
    boot_id = str(uuid.uuid4())
    (host.root.parent / "boot_id").write_text(f"{boot_id}\n")
    own = lab.sh("findmnt -fno TARGET -t cgroup2; sed -n 's/^0:://p' /proc/self/cgroup").replace("\n", "")
    group = Path(tempfile.mkdtemp(prefix="strata-", dir=own))
    join = ["sh", "-ec", f'echo $$ >{group}/cgroup.procs; exec "$@"', "sh"]
    namespaces = ["unshare", "--cgroup", "--ipc", "--mount", "--pid", "--kill-child"]
    job = lab.start("systemd", *join, *host.enter, *namespaces, "sh", "-ec", BOOT, host.root)
    try:
        pid = soon("process 1", lambda: lab.run("pgrep", "-xP", str(job.process.pid), "systemd").out.strip())
        soon("the journal", Path(f"/proc/{pid}/root/run/systemd/journal/stdout").exists)
        systemd = Systemd(host, pid, job, boot_id)
        try:
            yield systemd
        finally:
            if not systemd.is_down():
                print(systemd.sh("journalctl --lines=60 --output=short-monotonic"))
    finally:
        job.kill()
        soon("the end of the host", lambda: "populated 0" in (group / "cgroup.events").read_text())
        lab.run("find", group, "-type", "d", "-delete").exits(0)


@contextmanager
def server(host: Host) -> Iterator[Systemd]:
    """Boots a host for the first time, with sshd. Its packages come from the pool of its top layer, if any."""
    host.write("/etc/apt/sources.list", "deb [trusted=yes] file:/ pool/\n")
    # The layer `systemd` hides the accounts of the layer `ssh`.
    host.sh("useradd --system sshd; rm -f /usr/sbin/policy-rc.d")
    host.admit_lab()
    with booted(host) as systemd:
        systemd.start_sshd()
        yield systemd
