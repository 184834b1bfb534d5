"""Runs the action under `act`, and the GitLab job in a shell. Each job gets a new home and a checkout of one commit."""

import hashlib
import io
import json
import os
import platform
import re
import shlex
import shutil
import subprocess
import tarfile
import tempfile
import threading
import unittest
from pathlib import Path
from typing import Any

from service import TOKEN, Service

PROJECT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ["STRATA_PROGRAM"]).resolve()
VERSION = re.findall(r'^version = "(.*)"', (PROJECT / "Cargo.toml").read_text(), re.MULTILINE)[0]
STEM = f"strata-{VERSION}-{platform.machine()}-unknown-linux-musl"
ARCHIVE = f"{STEM}.tar.gz"
# Packing the program itself would take longer than the tests.
LAUNCHER = f'#!/bin/sh\nexec {shlex.quote(str(PROGRAM))} "$@"\n'

SITE = {
    "hiera.yaml": "version: 5\n",
    "data/common.yaml": "base::port: 80\n",
    "facts/web.yaml": "role: web\n",
    "environment.conf": "modulepath = site:modules\n",
    "manifests/site.pp": "include base\n",
    "site/base/manifests/init.pp": "class base (Integer $port) { notify { 'port': message => $port } }\n",
}

# These replace cargo and GitHub's own actions, which need a network.
CARGO = '#!/bin/bash\necho "$*" >>"$LAB/builds"\ninstall -D "$LAB/launcher" "${!#}/bin/strata"\n'
CHECKOUT = 'cp -a "$LAB/checkout/." .'
SAVE = 'mkdir -p "$LAB/cache/$KEY/$CACHED"; cp -a "$CACHED/." "$LAB/cache/$KEY/$CACHED"'
RESTORE = """[ -d "$LAB/cache/$KEY/$CACHED" ] || exit 0
mkdir -p "$CACHED"; cp -a "$LAB/cache/$KEY/$CACHED/." "$CACHED"; echo hit=true >>"$GITHUB_OUTPUT"
"""


def stand_in_action(script: str) -> str:
    variables = {"KEY": "${{ inputs.key }}", "CACHED": "${{ inputs.path }}"}
    action = {
        "inputs": {"key": {}, "path": {}},
        "outputs": {"cache-hit": {"value": "${{ steps.only.outputs.hit }}"}},
        "runs": {"using": "composite", "steps": [{"id": "only", "shell": "bash", "run": script, "env": variables}]},
    }
    return json.dumps(action)


def write(directory: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        path = directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        if text.startswith("#!"):
            path.chmod(0o755)


def read_yaml(name: str) -> Any:
    return json.loads(subprocess.check_output([PROGRAM, "convert", PROJECT / name, "--to", "json", "--quiet"]))


class Pipeline(unittest.TestCase):
    """Starts with a published release, and a site whose branch `change` is the same as `production`."""

    def setUp(self) -> None:
        self.lab = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.lab)
        self.variables = {"PATH": f"{self.lab}/bin:{os.environ['PATH']}", "LAB": str(self.lab), "LANG": "C.UTF-8"}
        self.checkout = self.lab / "checkout"
        self.service = Service(self.lab)
        threading.Thread(target=self.service.serve_forever, args=[0.01]).start()
        self.addCleanup(self.service.server_close)
        self.addCleanup(self.service.shutdown)
        self.write_stand_ins()
        self.publish()
        self.base = self.commit(SITE)
        self.git("switch", "--create", "change")

    def write_stand_ins(self) -> None:
        files = {
            "launcher": LAUNCHER,
            "builds": "",
            "bin/cargo": CARGO,
            "actions/checkout/action.yml": stand_in_action(CHECKOUT),
            "actions/cache/save/action.yml": stand_in_action(SAVE),
            "actions/cache/restore/action.yml": stand_in_action(RESTORE),
            # When a step fails, act drops the output that it has not read yet.
            "linger": "unset BASH_ENV; trap '[ $? = 0 ] || sleep 2' EXIT\n",
        }
        for name in ("curl", "git", "jq"):
            files[f"bin/{name}"] = f'#!/bin/sh\necho "$*" >>"{self.lab}/arguments"\nexec "{shutil.which(name)}" "$@"\n'
        write(self.lab, files)

    def publish(self) -> None:
        shutil.copytree(PROJECT / "action", self.lab / "strata/action")
        shutil.copy(PROJECT / "action.yml", self.lab / "strata")
        self.commit({"Cargo.toml": "", "Cargo.lock": "", "crates/main.rs": ""}, "strata")
        self.git("tag", f"v{VERSION}", repository="strata")
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            archive.add(self.lab / "launcher", f"{STEM}/strata")
        self.checksum = hashlib.sha256(packed.getvalue()).hexdigest()
        self.service.release = {ARCHIVE: packed.getvalue(), "SHA256SUMS": f"{self.checksum}  {ARCHIVE}\n".encode()}

    def git(self, *arguments: str, repository: str = "site") -> str:
        settings = ["-c", "user.name=T", "-c", "user.email=t@example.com", "-c", "protocol.file.allow=always"]
        command = ["git", "-C", str(self.lab / repository), *settings, *arguments]
        result = subprocess.run(command, env=self.variables, capture_output=True, text=True)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout.strip()

    def commit(self, files: dict[str, str], repository: str = "site") -> str:
        write(self.lab / repository, files)
        self.git("init", "--initial-branch=production", repository=repository)
        self.git("add", "--all", repository=repository)
        self.git("commit", "--allow-empty", "--message=Test", repository=repository)
        return self.git("rev-parse", "HEAD", repository=repository)

    def builds(self) -> int:
        return len((self.lab / "builds").read_text().splitlines())

    def clone(self) -> None:
        shutil.rmtree(self.checkout, ignore_errors=True)
        options = ["--depth=1", "--recurse-submodules", "--shallow-submodules"]
        self.git("clone", *options, f"file://{self.lab}/site", str(self.checkout))

    def job(self, status: int, command: list[str], variables: dict[str, str]) -> str:
        home = self.lab / "home"
        shutil.rmtree(home, ignore_errors=True)
        home.mkdir()
        variables = {**self.variables, "HOME": str(home), "TMPDIR": str(home), **variables}
        result = subprocess.run(command, cwd=self.checkout, env=variables, capture_output=True, text=True, timeout=300)
        log = result.stdout + result.stderr
        self.assertEqual(result.returncode, status, log)
        self.assertNotIn(TOKEN, log)
        self.assertNotIn(TOKEN, (self.lab / "arguments").read_text())
        return log

    def pull_request(self) -> dict[str, object]:
        head = {"sha": self.git("rev-parse", "change"), "ref": "change"}
        return {"pull_request": {"number": 7, "head": head, "base": {"sha": self.base, "ref": "production"}}}

    def github(
        self,
        status: int,
        event: str = "pull_request",
        payload: dict[str, object] | None = None,
        inputs: dict[str, str] | None = None,
        example: str = "github-diff.yaml",
    ) -> str:
        """Runs an example workflow, and returns the log as lines of JSON."""
        self.clone()
        self.git("remote", "set-url", "origin", f"{self.service.url}/git/site", repository="checkout")
        job = read_yaml(f"examples/hooks/{example}")["jobs"]["strata"]
        job["steps"][1].setdefault("with", {}).update(inputs or {})
        payload = {"repository": {"default_branch": "production"}, **(payload or self.pull_request())}
        workflow = {"on": event, "jobs": {"strata": job}}
        write(self.lab, {"workflow.yaml": json.dumps(workflow), "event.json": json.dumps(payload)})
        command = [
            "act",
            event,
            "--json",
            f"--workflows={self.lab}/workflow.yaml",
            f"--eventpath={self.lab}/event.json",
            "--platform=ubuntu-latest=-self-hosted",
            "--container-daemon-socket=-",
            "--no-cache-server",
            "--no-skip-checkout",
            "--secret=GITHUB_TOKEN",
            # A masked token would pass the check of the log.
            "--insecure-secrets",
            f"--local-repository=OWNER/strata@v{VERSION}={self.lab}/strata",
            f"--local-repository=actions/checkout@v6={self.lab}/actions/checkout",
            f"--local-repository=actions/cache@v5={self.lab}/actions/cache",
            "--env=GITHUB_REPOSITORY=a/b",
            f"--env=GITHUB_SERVER_URL={self.service.url}",
            f"--env=GITHUB_API_URL={self.service.url}/github",
            f"--env=BASH_ENV={self.lab}/linger",
        ]
        variables = {"GITHUB_TOKEN": TOKEN, "ACT_DISABLE_VERSION_CHECK": "1", "DOCKER_HOST": f"unix://{self.lab}/none"}
        return self.job(status, command, variables)

    def gitlab(self, status: int, **overrides: str) -> str:
        """Runs the template's script for a merge request, with the template's cache, and returns the log."""
        job = read_yaml("action/gitlab.yml")[".strata"]
        cache = self.lab / "cache"
        self.clone()
        if cache.exists():
            shutil.copytree(cache, self.checkout, dirs_exist_ok=True)
            shutil.rmtree(cache)
        variables = {
            "CI_PROJECT_DIR": str(self.checkout),
            "CI_DEFAULT_BRANCH": "production",
            "CI_API_V4_URL": f"{self.service.url}/gitlab",
            "CI_MERGE_REQUEST_PROJECT_ID": "3",
            "CI_MERGE_REQUEST_IID": "7",
            "CI_MERGE_REQUEST_DIFF_BASE_SHA": self.base,
            "STRATA_CI_REPOSITORY": f"file://{self.lab}/strata",
            "STRATA_CI_RELEASES": f"{self.service.url}/OWNER/strata/releases/download",
            "STRATA_CI_TOKEN": TOKEN,
        }
        log = self.job(status, ["sh", "-ec", "\n".join(job["script"])], variables | overrides)
        for path in job["cache"]["paths"]:
            if (self.checkout / path).exists():
                shutil.copytree(self.checkout / path, cache / path)
        return log
