#!/usr/bin/env python3
"""Law: the explorer's API and the command line give equal answers.

A case has sites of several kinds. Two commits and the working tree each add, remove and change hosts.
Needs `strata` and git on PATH.
"""

import itertools
import json
import random
import shutil
import urllib.parse
import urllib.request
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, write
from generated_sites import KINDS, NETWORKS, Model
from paths import explorer

PATHS = ["db", "db.timeout", "db.networks"]
VERDICTS = {0: "clear", 1: "incomplete", 4: "differs"}
REVISIONS = [["HEAD~2", "HEAD~1"], ["HEAD~2", "HEAD"], ["HEAD~1"], ["HEAD"]]
# The API adds these fields to those of the command.
OWN_FIELDS = {"total", "page", "pages", "verdict", "headline", "parameter"}

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass
class Repository:
    top: Path
    url: str

    def command(self, *words: str) -> tuple[int, str]:
        result = attempt(self.top, "strata", *words, "--quiet")
        require(result.returncode != 2, f"{words} failed:\n{result.stderr}")
        return result.returncode, result.stdout

    def command_json(self, *words: str) -> Any:
        return json.loads(self.command(*words, "--format", "json")[1], object_hook=with_sorted_hosts)

    def text(self, address: str, **query: str) -> str:
        separator = "&" if "?" in address else "?"
        with OPENER.open(f"{self.url}{address}{separator}{urllib.parse.urlencode(query)}") as answer:
            return str(answer.read().decode("utf-8-sig"))

    def api(self, address: str, **query: str) -> Any:
        """Returns an answer in the command's form, in which each set of hosts is a list of all its names."""
        answer = json.loads(self.text(address, **query), object_hook=self.with_all_hosts)
        return {name: value for name, value in answer.items() if name not in OWN_FIELDS}

    def with_all_hosts(self, fields: dict[str, Any]) -> Any:
        if fields.keys() != {"count", "first", "all"}:
            return fields
        names = [host["name"] for host in self.api(fields["all"])["hosts"]]
        require(len(names) == fields["count"], f"{fields} leads to {names}")
        return sorted(names)


def with_sorted_hosts(fields: dict[str, Any]) -> dict[str, Any]:
    """The explorer lists the hosts of a set in the order of today's inventory."""
    if isinstance(fields.get("hosts"), list):
        fields["hosts"].sort()
    return fields


def require_equal(question: object, of_api: object, of_command: object) -> None:
    require(of_api == of_command, f"{question}: the API has\n{of_api}\nbut the command\n{of_command}")


def of_site(records: list[dict[str, Any]], site: str) -> list[dict[str, Any]]:
    """The command names the site of a record only if there are several."""
    own = [record for record in records if record.get("site", site) == site]
    return [{name: value for name, value in record.items() if name != "site"} for record in own]


def compare_hosts(repository: Repository, old: str, new: str) -> list[str]:
    status, output = repository.command("diff", "--between", old, new, "--format", "json")
    expected = json.loads(output)
    changes = []
    for part in ["groups", "resources", "no_effect"]:
        for group in expected.get(part, []):
            changes += group["changes"]
    answer = json.loads(repository.text("/api/compare/hosts", a=old, b=new))
    require_equal((old, new), (answer["changes"], answer["verdict"]), (changes, VERDICTS[status]))
    return ["resources between hosts"] if expected.get("resources") else []


def compare_site(repository: Repository, site: str, prefix: str) -> list[str]:
    hosts = of_site(repository.command_json("hosts"), site)
    require_equal("hosts", repository.api(f"{prefix}api/hosts")["hosts"], hosts)
    names = [host["name"] for host in hosts]

    for path in PATHS:
        values = of_site(repository.command_json("lookup", path, "--hosts")["values"], site)
        require_equal(path, repository.api(f"{prefix}api/keys/{path}")["values"], values)
        for name in names:
            answer = repository.api(f"/api/hosts/{urllib.parse.quote(name, safe='')}/keys/{path}")
            require_equal((name, path), answer["value"], repository.command_json("lookup", path, "--node", name))

    events = []
    for old, new in itertools.pairwise(names):
        events += compare_hosts(repository, old, new)

    selection = [word for name in names for word in ["--node", name]]
    _, table = repository.command("lookup", "--all", "--hosts", "--format", "csv", *selection)
    require_equal("table", repository.text(f"{prefix}csv/compare/all").splitlines(), table.splitlines())
    return events


def compare_revisions(repository: Repository, revisions: list[str]) -> str:
    query = dict(zip(["from", "to"], revisions, strict=False))
    status, output = repository.command("diff", *revisions, "--format", "json")
    expected = json.loads(output, object_hook=with_sorted_hosts)
    answer = repository.api("/api/compare/revisions", **query)
    require_equal(revisions, answer, expected)
    verdict = json.loads(repository.text("/api/compare/revisions", **query))["verdict"]
    require_equal(revisions, verdict, VERDICTS[status])
    return str(verdict)


def compare_searches(repository: Repository) -> None:
    fields = ["path", "location", "value", "readers", "hosts"]
    for network in NETWORKS:
        answer = repository.api("/api/search", q=network, kind="value")
        matches = answer["matches"] + answer.get("in_other_sites", [])
        expected = repository.command_json("search", network)["values"]
        of_api, of_command = ([[match[name] for name in fields] for match in side] for side in [matches, expected])
        require_equal(network, of_api, of_command)


def compare_findings(repository: Repository) -> None:
    expected = [json.loads(line) for line in repository.command("lint", "--format", "json")[1].splitlines()]
    findings = repository.api("/api/findings")["findings"]
    for finding in findings:
        del finding["site"]
    of_api, of_command = (sorted(json.dumps(it, sort_keys=True) for it in side) for side in [findings, expected])
    require_equal("findings", of_api, of_command)


def law(rng: random.Random, top: Path) -> list[str]:
    kinds = rng.sample(sorted(KINDS), rng.choice([len(KINDS), 1, 3]))
    models = {kind: Model(number) for number, kind in enumerate(kinds, 1)}
    events = list(kinds)
    for state in range(4):
        for kind, model in models.items():
            if state == 0:
                for _ in range(3):
                    model.add_host(rng)
            elif rng.random() < 0.8:
                events.append(model.change(rng))
            shutil.rmtree(top / kind, ignore_errors=True)
            for name, text in KINDS[kind](model).items():
                write(top / kind / name, text)
        write(top / "README.md", f"State {state}\n")
        if state < 3:
            commit(top)

    with explorer(top) as url:
        repository = Repository(top, url)
        sites = repository.api("/api/site")["sites"]
        require(len(sites) == len(kinds), f"expected {kinds}, but found {sites}")
        for site in sites:
            events += compare_site(repository, site["site"], site["page"])
        events += [compare_revisions(repository, revisions) for revisions in REVISIONS]
        compare_searches(repository)
        compare_findings(repository)
    return events


if __name__ == "__main__":
    check(law, [*KINDS, "added", "removed", "differs", "resources between hosts"])
