#!/usr/bin/env python3
"""Laws: the hosts of each play and all stated values are those of Ansible, and a diff misses no host.

A case is a generated repository, before and after one edit. Its tasks are *probes*, which print some variables with
`debug`. Needs `strata` and `ansible-playbook` on PATH.
"""

import base64
import json
import random
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import inventories
from cases import attempt, check, commit, require, run, write

# A value reads only later keys, and a role uses only later roles, so there is no cycle.
KEYS = "abcdef"
ROLES = ["app", "proxy", "base", "users"]
UNDEFINED = "(undefined)"
# Ansible starts a process for each task on each host, so a run has only a sample of the hosts.
SAMPLE = 3

Map = dict[str, Any]


@dataclass
class Probe:
    """What one task has printed on one host."""

    host: str
    play: str
    role: str
    text: str
    values: Map


@dataclass
class Play:
    file: str
    body: Map
    is_conditional: bool = False


class Repository:
    """Generates the files. Edits change their data in place."""

    def __init__(self, rng: random.Random, top: Path) -> None:
        self.rng = rng
        self.top = top
        self.inventory = inventories.generate(rng, top)
        self.sample = rng.sample(self.inventory.hosts, min(SAMPLE, len(self.inventory.hosts)))
        self.sets_facts = rng.random() < 0.25
        self.files: dict[str, Any] = {}
        self.plays: list[Play] = []
        self.variable_maps: list[Map] = []
        self.conditionals: list[Map] = []

        settings = ["[defaults]", f"inventory = {','.join(self.inventory.sources)}", "roles_path = roles"]
        for setting in ["hash_behaviour = merge", f"private_role_vars = {rng.random() < 0.8}"]:
            if rng.random() < 0.25:
                settings.append(setting)
        self.files["ansible.cfg"] = "\n".join(settings) + "\n"
        for role in ROLES:
            self.add_role(role)
        for directory in ["", "plays/"]:
            self.add_variables_beside(directory)
        self.add_playbooks()

    def value(self, key: str) -> object:
        rng = self.rng
        plain = f"v{rng.randrange(10 ** rng.randint(3, 6))}"
        forms: list[object] = [plain, plain, plain, {rng.choice("klm"): plain}, {"k": {rng.choice("xy"): plain}}]
        if key != KEYS[-1]:
            other = rng.choice(KEYS[KEYS.index(key) + 1 :])
            host, group = rng.choice(self.inventory.hosts), rng.choice(self.inventory.groups)
            shared = [f"hostvars['{host}'].{other} | default(0)", f"groups.{group} | length", "inventory_hostname"]
            forms += [f"{{{{ {other} }}}}", f"{plain}-{{{{ {other} | default(0) }}}}"]
            forms += [{"l": f"{{{{ {other} | default(0) }}}}"}, f"{{{{ {rng.choice(shared)} }}}}"]
        return rng.choice(forms)

    def variables(self) -> Map:
        values = {key: self.value(key) for key in self.rng.sample(KEYS, self.rng.randint(1, 3))}
        self.variable_maps.append(values)
        return values

    def condition(self) -> str:
        by_group = f"'{self.rng.choice(self.inventory.groups)}' {self.rng.choice(['in', 'not in'])} group_names"
        return self.rng.choice([by_group, f"({self.rng.choice(KEYS)} | default(0) | string | length) is odd"])

    def with_condition(self, entry: Map) -> Map:
        self.conditionals.append(entry)
        if self.rng.random() < 0.2:
            entry["when"] = self.condition()
        return entry

    def with_variables(self, entry: Map, chance: float = 0.4) -> Map:
        if self.rng.random() < chance:
            entry["vars"] = self.variables()
        return entry

    def pattern(self) -> str:
        usual = ["all", self.rng.choice(self.inventory.groups), ",".join(self.sample[:2])]
        return self.rng.choice([*usual, inventories.pattern(self.rng, self.inventory)])

    def probe(self, role: str, text: str = "") -> Map:
        """`text` is an expression to print beside the variables."""
        if not text and self.rng.random() < 0.15:
            text = f"groups.{self.rng.choice(self.inventory.groups)} | sort"
        keys = sorted(self.rng.sample(KEYS, self.rng.randint(1, len(KEYS))))
        values = ", ".join(f"'{key}': {key} | default('{UNDEFINED}')" for key in keys)
        fields = f"inventory_hostname, ansible_play_name, '{role}', {text or self.rng.randrange(10**6)} | string"
        return {"debug": {"msg": f"probe:{{{{ [{fields}, {{{values}}} ] | to_json | b64encode }}}}"}}

    def template(self) -> str:
        reads = [f"{self.rng.choice(KEYS)} | default(0)", f"groups.{self.rng.choice(self.inventory.groups)} | sort"]
        return f"{self.rng.randrange(10**6)} {{{{ {self.rng.choice(reads)} }}}}\n"

    def role_entry(self, roles: list[str]) -> Map:
        entry = self.variables() if self.rng.random() < 0.3 else {}
        entry["role"] = self.rng.choice(roles)
        return self.with_condition(self.with_variables(entry, 0.3))

    def role_task(self, roles: list[str]) -> Map:
        action = self.rng.choice(["include_role", "import_role"])
        arguments: Map = {"name": self.rng.choice(roles)}
        if action == "include_role" and self.rng.random() < 0.2:
            arguments["public"] = True
        task = self.with_condition(self.with_variables({action: arguments}))
        return self.with_variables({"block": [task]}, 1) if self.rng.random() < 0.2 else task

    def tasks(self, role: str, roles: list[str], chance_of_role: float) -> list[Map]:
        tasks = [self.probe(role)]
        if roles and self.rng.random() < chance_of_role:
            tasks.append(self.role_task(roles))
        if self.sets_facts and self.rng.random() < 0.3:
            tasks.append(self.with_condition({"set_fact": {self.rng.choice(KEYS): self.value(KEYS[-1])}}))
        self.rng.shuffle(tasks)
        return tasks

    def add_role(self, role: str) -> None:
        rng = self.rng
        later = ROLES[ROLES.index(role) + 1 :]
        for folder, chance in [("defaults", 0.8), ("vars", 0.4)]:
            if rng.random() < chance:
                self.files[f"roles/{role}/{folder}/main.yml"] = self.variables()
        if later:
            dependencies = [self.role_entry(later) for _ in range(rng.choice([0, 0, 0, 1, 1, 2]))]
            self.files[f"roles/{role}/meta/main.yml"] = {"dependencies": dependencies}
        tasks = self.tasks(role, later, 0.25)
        if rng.random() < 0.3:
            self.files[f"roles/{role}/tasks/more.yml"] = [self.probe(role)]
            tasks.append(self.with_condition({rng.choice(["include_tasks", "import_tasks"]): "more.yml"}))
        if rng.random() < 0.3:
            self.files[f"roles/{role}/templates/{role}.j2"] = self.template()
            tasks.append(self.with_condition(self.probe(role, f"lookup('template', '{role}.j2')")))
        self.files[f"roles/{role}/tasks/main.yml"] = tasks

    def add_variables_beside(self, directory: str) -> None:
        for folder, owners in [("group_vars", ["all", *self.inventory.groups]), ("host_vars", self.sample)]:
            for owner in owners:
                if self.rng.random() < 0.25:
                    self.files[f"{directory}{folder}/{owner}.yml"] = self.variables()
        for name in ["common", "extra"]:
            self.files[f"{directory}vars/{name}.yml"] = self.variables()

    def play(self, file: str) -> Play:
        rng = self.rng
        body = {"hosts": self.pattern(), "name": f"play{len(self.plays)}", "connection": "local", "gather_facts": False}
        play = Play(file, self.with_variables(body))
        files = ["vars/common.yml", "extra.yml", ["vars/{{ inventory_hostname }}.yml", "vars/extra.yml"]]
        play.body["vars_files"] = rng.sample(files, rng.choice([0, 0, 1, 2]))
        play.body["roles"] = [self.role_entry(ROLES) for _ in range(rng.randint(0, 2))]
        for section, chance in [("pre_tasks", 0.15), ("tasks", 0.7), ("post_tasks", 0.15)]:
            if rng.random() < chance:
                play.body[section] = self.tasks("", ROLES, 0.5)
        self.plays.append(play)
        return play

    def add_playbooks(self) -> None:
        entries = []
        for file in self.rng.sample(["site.yml", "web.yml", "plays/db.yml"], self.rng.randint(1, 2)):
            plays = [self.play(file) for _ in range(self.rng.choice([1, 1, 2]))]
            if file == "site.yml":
                entries += [play.body for play in plays]
                continue
            self.files[file] = [play.body for play in plays]
            entries.append(self.with_condition(self.with_variables({"import_playbook": file}, 0.25)))
            for play in plays:
                play.is_conditional = "when" in entries[-1]
        self.files["site.yml"] = entries

    def edit(self) -> str:
        """Makes one random edit, and returns its kind."""
        rng = self.rng
        kind = rng.choice("value value copy group pattern roles vars_files tasks template dependency condition".split())
        play = rng.choice(self.plays).body
        templates = [name for name in self.files if name.endswith(".j2")]
        if kind == "copy":
            # The host may have the same value already, in another play or role.
            source, target = rng.sample(self.variable_maps, 2)
            target.update({key: source[key] for key in KEYS if key in source})
        elif kind == "group":
            self.join_group(rng.choice(self.sample), rng.choice(self.inventory.groups))
        elif kind == "pattern":
            play["hosts"] = self.pattern()
        elif kind == "roles":
            self.edit_list(play["roles"], self.role_entry(ROLES))
        elif kind == "vars_files":
            self.edit_list(play["vars_files"], "vars/common.yml")
        elif kind == "tasks":
            file = rng.choice([name for name in self.files if "/tasks/" in name])
            self.edit_list(self.files[file], self.probe(file.split("/")[1]))
        elif kind == "template" and templates:
            self.files[rng.choice(templates)] = self.template()
        elif kind == "dependency":
            at = rng.randrange(len(ROLES) - 1)
            meta = self.files[f"roles/{ROLES[at]}/meta/main.yml"]
            self.edit_list(meta["dependencies"], self.role_entry(ROLES[at + 1 :]))
        elif kind == "condition":
            rng.choice(self.conditionals)["when"] = self.condition()
        else:
            values, key = rng.choice(self.variable_maps), rng.choice(KEYS)
            if values.pop(key, None) is None or rng.random() < 0.7:
                values[key] = self.value(key)
            return "value"
        return kind

    def edit_list(self, members: list[Any], new: object) -> None:
        if members and self.rng.random() < 0.5:
            members.pop(self.rng.randrange(len(members)))
        elif len(members) > 1 and self.rng.random() < 0.4:
            members.reverse()
        else:
            members.insert(self.rng.randint(0, len(members)), new)

    def join_group(self, host: str, group: str) -> None:
        names = ["hosts", "hosts.yml", "inv/2.ini"]
        path = next(self.top / name for name in names if (self.top / name).exists())
        text = path.read_text()
        if path.suffix != ".yml":
            text += f"[{group}]\n{host}\n"
        else:
            text += f"joined:\n  children:\n    {group}:\n      hosts:\n        {json.dumps(host)}:\n"
        path.write_text(text)

    def save(self) -> None:
        for name, data in self.files.items():
            write(self.top / name, data if isinstance(data, str) else as_yaml(data))

    def location(self, play: Play) -> str:
        lines = (self.top / play.file).read_text().splitlines()
        # The name is on the second line of a play, so its index is the number of the first.
        return f"{play.file}:{lines.index('  name: ' + json.dumps(play.body['name']))}"


def as_yaml(data: Map | list[Map]) -> str:
    """Writes each key of a map, or of the maps in a list, on its own line."""
    if isinstance(data, dict):
        return "".join(f"{key}: {json.dumps(value)}\n" for key, value in data.items())
    return "".join("- " + "\n  ".join(as_yaml(entry).splitlines()) + "\n" for entry in data)


def real_run(repository: Repository) -> list[Probe]:
    output = run(repository.top, "ansible-playbook", "site.yml", "--forks=1", "--limit", ",".join(repository.sample))
    return [Probe(*json.loads(base64.b64decode(text))) for text in re.findall(r'"msg": "probe:(.*)"', output)]


def look_up(top: Path, key: str, *options: str) -> dict[str, Map]:
    """Returns the answer for each host that has one."""
    result = attempt(top, "strata", "lookup", key, "--hosts", "--format=json", *options)
    require(result.stdout, f"`lookup {key} {' '.join(options)}` failed:\n{result.stderr}")
    return {host: answer for answer in json.loads(result.stdout)["values"] for host in answer["hosts"]}


def check_hosts(repository: Repository) -> list[str]:
    listing = run(repository.top, "ansible-playbook", "site.yml", "--list-hosts")
    sections = dict(re.findall(r"\): (play\d+)\t.*\n.*\n +hosts \(\d+\):\n((?: {6}.*\n)*)", listing))
    events = []
    for play in repository.plays:
        wanted = sorted(sections[play.body["name"]].split())
        answers = look_up(repository.top, "ansible_play_hosts_all", "--play", repository.location(play))
        stated = {host: sorted(answer["value"]) for host, answer in answers.items() if "value" in answer}
        message = f"{repository.location(play)} has the hosts {wanted}, but Strata says {stated}"
        require(all(hosts == wanted for hosts in stated.values()), message)
        # A condition on the import spares some hosts of the play.
        require(set(stated) <= set(wanted) if play.is_conditional else sorted(stated) == wanted, message)
        events.append("plays with hosts" if wanted else "plays without hosts")
    return events


def check_values(repository: Repository, probes: list[Probe]) -> list[str]:
    locations = {play.body["name"]: repository.location(play) for play in repository.plays}
    selections: dict[tuple[str, ...], list[Probe]] = {(): probes}
    for probe in probes:
        role = ("--role", probe.role) if probe.role else ()
        selections.setdefault(("--play", locations[probe.play], *role), []).append(probe)
    events = []
    for options, chosen in selections.items():
        for key in sorted({key for probe in chosen for key in probe.values}):
            answers = look_up(repository.top, key, *options)
            for host in repository.sample:
                seen = [probe.values[key] for probe in chosen if probe.host == host and key in probe.values]
                # A value counts only in the scopes that define it, and only a play's own tasks are one scope.
                is_one_scope = "--play" in options and "--role" not in options
                if not is_one_scope:
                    seen = [value for value in seen if value != UNDEFINED]
                if not seen:
                    continue
                answer = answers[host]
                if "depends_on" in answer:
                    events.append("values by scope" if "play or role" in answer["depends_on"] else "values unknown")
                    continue
                is_right = "error" not in answer and all(value == answer.get("value", UNDEFINED) for value in seen)
                command = f"lookup {key} --node {host} {' '.join(options)}"
                require(is_right, f"`{command}` gives {answer}, but Ansible has {seen}")
                events.append("values stated")
    return events


def check_diff(repository: Repository, old: list[Probe], new: list[Probe]) -> list[str]:
    result = attempt(repository.top, "strata", "diff", "--format=json")
    require(result.stdout, f"`diff` failed:\n{result.stderr}")
    diff = json.loads(result.stdout)
    if diff.get("not_compared"):
        require(result.returncode != 0, "the diff has a gap, but the status 0")
        return ["diffs with a gap"]
    named = {host for group in diff["groups"] for host in group["hosts"]}
    runs = json.loads(attempt(repository.top, "strata", "diff", "--to-plan", "--format=json").stdout)

    events = []
    for host in repository.sample:
        changed = [play for play in repository.plays if probes_in(old, host, play) != probes_in(new, host, play)]
        if not changed:
            events.append("hosts named without a change" if host in named else "hosts spared")
            continue
        require(host in named, f"{host} changes in {repository.location(changed[0])}, but the diff lacks it")
        events.append("hosts changed")
        playbooks = {planned["playbook"] for planned in runs if host in planned["limit"]}
        # A fact can carry a change into a later playbook, where a run of only that one would not show it.
        for play in changed[:1] if repository.sets_facts else changed:
            if probes_in(new, host, play):
                require(playbooks & {play.file, "site.yml"}, f"the plan lacks {play.file} for {host}: {runs}")
                events.append("plays planned")
    return events


def probes_in(probes: list[Probe], host: str, play: Play) -> list[Probe]:
    return [probe for probe in probes if probe.host == host and probe.play == play.body["name"]]


def law(rng: random.Random, top: Path) -> list[str]:
    repository = Repository(rng, top)
    repository.save()
    commit(top)
    old = real_run(repository)
    events = check_hosts(repository) + check_values(repository, old)
    kind = repository.edit()
    repository.save()
    return [*events, f"edits of {kind}", *check_diff(repository, old, real_run(repository))]


if __name__ == "__main__":
    counts = check(law, ["plays with hosts", "values stated", "hosts changed", "hosts spared", "plays planned"])
    # A value is "by scope" if the chosen plays and roles disagree. That is common here, since all share six keys.
    if counts["values stated"] < max(3 * counts["values unknown"], counts["values by scope"]):
        sys.exit("too few values are stated")
    if counts["diffs with a gap"] > counts["hosts changed"]:
        sys.exit("too many diffs have a gap")
