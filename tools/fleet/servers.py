"""The servers of a lab: NATS, SeaweedFS for S3, and a web server."""

import fcntl
import json
import os
import socket
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from lab import ADDRESS, AWS, Job, Lab, Result, Word, is_open, soon


class Nats:
    """One server, or a cluster. `settings` are lines of each server's configuration file."""

    def __init__(self, lab: Lab, size: int = 1, settings: str = "") -> None:
        self.lab = lab
        self.settings = settings
        self.ports = [4222 + number for number in range(size)]
        self.url = "nats://" + ",".join(f"{ADDRESS}:{port}" for port in self.ports)
        self.store = f"{self.url}/prod"
        self.jobs: dict[int, Job] = {}

    def start(self) -> "Nats":
        for port in self.ports:
            self.start_one(port)
        for job in self.jobs.values():
            job.logs("Server is ready")
        if len(self.ports) > 1:
            soon("a leader", lambda: any("new metadata leader" in job.log() for job in self.jobs.values()))
        return self

    def start_one(self, port: int) -> None:
        words: list[Word] = ["-js", "-sd", self.lab.work / f"nats-data-{port}", "-a", ADDRESS, "-p", str(port)]
        if self.settings:
            file = self.lab.work / f"nats-{port}.conf"
            file.write_text(self.settings)
            words += ["-c", file]
        if len(self.ports) > 1:
            routes = ",".join(f"nats://{ADDRESS}:{other + 2000}" for other in self.ports)
            words += ["--cluster_name", "lab", "--cluster", f"nats://{ADDRESS}:{port + 2000}", "--routes", routes]
        self.jobs[port] = self.lab.start("nats", "nats-server", "-n", str(port), *words)

    def request(self, subject: str, body: object = None, headers: Sequence[str] = ()) -> Any:
        """Asks the first server that is up, in the client protocol of NATS."""
        payload = b"" if body is None else body if isinstance(body, bytes) else json.dumps(body).encode()
        block = "\r\n".join(["NATS/1.0", *headers, "", ""]) if headers else ""
        verb = f"HPUB {subject} reply {len(block)}" if headers else f"PUB {subject} reply"
        port = next(port for port in self.ports if is_open(ADDRESS, port))
        with socket.create_connection((ADDRESS, port), timeout=30) as connection:
            connection.sendall(b'CONNECT {"verbose":false,"headers":true}\r\nSUB reply 1\r\n')
            connection.sendall(f"{verb} {len(block) + len(payload)}\r\n{block}".encode() + payload + b"\r\n")
            stream = connection.makefile("rb")
            head = next(line for line in stream if line.startswith(b"MSG "))
            answer = json.loads(stream.read(int(head.split()[-1])))
        assert "error" not in answer, answer
        return answer


class S3:
    """It has the bucket `fleet`, and accepts only signed requests."""

    store = "s3://fleet/prod"

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        # SeaweedFS has sockets with fixed names in /tmp, which all labs share. The lock ends with this process.
        fcntl.flock(os.open("/tmp/strata-lab-s3.lock", os.O_CREAT | os.O_NOFOLLOW, 0o600), fcntl.LOCK_EX)
        credentials = {"accessKey": AWS["AWS_ACCESS_KEY_ID"], "secretKey": AWS["AWS_SECRET_ACCESS_KEY"]}
        settings = lab.work / "s3.json"
        settings.write_text(
            json.dumps({"identities": [{"name": "lab", "credentials": [credentials], "actions": ["Admin"]}]})
        )
        (lab.work / "s3-data").mkdir()
        quiet = ["-admin.ui=false", "-webdav=false", "-master.telemetry=false"]
        lab.start("s3", "weed", "mini", f"-dir={lab.work}/s3-data", f"-ip={ADDRESS}", f"-s3.config={settings}", *quiet)
        soon("S3", lambda: is_open(ADDRESS, 8333))
        soon("a bucket", lambda: self.curl("fleet", "-X", "PUT").status == 0)
        soon("a volume", lambda: self.curl("fleet/ready", "-T", lab.work / "admin.pub").status == 0)

    def curl(self, path: str, *words: Word) -> Result:
        user = f"{AWS['AWS_ACCESS_KEY_ID']}:{AWS['AWS_SECRET_ACCESS_KEY']}"
        signed = ["--aws-sigv4", "aws:amz:us-east-1:s3", "-u", user, "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        return self.lab.run("curl", "-sSf", *signed, *words, f"{AWS['AWS_ENDPOINT_URL']}/{path}")


WEB = f"http://{ADDRESS}:8000"


def web(lab: Lab, directory: Path) -> Job:
    """Serves a directory at `WEB`."""
    job = lab.start("web", sys.executable, "-m", "http.server", "-b", ADDRESS, "-d", directory, "8000")
    soon("the web server", lambda: is_open(ADDRESS, 8000))
    return job
