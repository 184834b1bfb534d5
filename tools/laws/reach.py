#!/usr/bin/env python3
"""Laws: a diff and its plans have each host whose files change, and each host that it calls certain does change.

A case is a generated project whose roles compute their paths and names in many forms, before and after one edit.
Each role writes one file. Needs `strata` and `ansible-playbook` on PATH.
"""

import json
import random
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, run, write

HOSTS = ["web1", "web2", "db1"]
NAMES = ["ann", "bob", "eve"]
PLAYBOOKS = ["one.yml", "two.yml"]
ROLES = 4
# Each edit costs a run of Ansible.
EDITS = 3

Task = dict[str, Any]

# Expressions that give one of the names, each with the tasks that it needs. Strata knows only the first ones.
NAME_FORMS: list[tuple[str, list[Task]]] = [
    ("who", []),
    ("team.members[0]", []),
    ("vars['w' ~ 'ho']", []),
    ("lookup('vars', 'who')", []),
    ("hostvars[groups.db[0]].who", []),
    ("loaded", [{"include_vars": "{{ inventory_dir }}/more/{{ who }}.yml"}]),
    ("chosen", [{"set_fact": {"chosen": "{{ who }}"}}]),
    ("answer.stdout", [{"command": "echo {{ who }}", "register": "answer"}]),
    ("(lookup('env', 'UNSET') or who)", []),
    ("(who if ansible_version.major > 1 else 'ann')", []),
    ("hostvars[inventory_hostname][lookup('env', 'UNSET') ~ 'who']", []),
]

# Expressions for the path of a key. NAME stands for one of the above.
PATH_FORMS = [
    "'keys/' ~ NAME ~ '.pub'",
    "'keys/' + NAME + '.pub'",
    "'keys/%s.pub' % NAME",
    "'keys/{}.pub'.format(NAME)",
    "['keys', NAME ~ '.pub'] | join('/')",
    "[playbook_dir, 'files', 'keys', NAME ~ '.pub'] | path_join",
    "(role_path | dirname | dirname) ~ '/files/keys/' ~ NAME ~ '.pub'",
    "key_directory ~ '/' ~ NAME ~ '.pub'",
    "'../shared/' ~ NAME ~ '.pub'",
    "lookup('first_found', ['files/none.pub', 'files/keys/' ~ NAME ~ '.pub'])",
]

# Templates. PATH stands for one of the above.
TEMPLATE_FORMS = [
    "{{ lookup('file', PATH) }}",
    "{% set path = PATH %}{{ query('file', path)[0] }}",
    "{% if ansible_version.major > 1 %}{{ lookup('file', PATH) }}{% endif %}",
    "{% macro key(path) %}{{ lookup('file', path) }}{% endmacro %}{{ key(PATH) }}",
    "{% macro part(name) %}{% include 'parts/' ~ name ~ '.j2' %}{% endmacro %}{{ part(NAME) }}",
    "{% if ansible_version.major > 1 %}{% macro ip() %}{{ vars[NAME ~ '_ip'] }}{% endmacro %}{% endif %}{{ ip() }}",
    "{% set all = [] %}{{ all.append(PATH) }}{% for path in all %}{{ lookup('file', path) }}{% endfor %}",
    "{% filter upper %}{{ lookup('file', PATH) }}{% endfilter %}",
    "{% include 'parts/' ~ NAME ~ '.j2' %}",
    "{{ lookup('template', 'parts/' ~ NAME ~ '.j2') }}",
    "{{ vars[NAME ~ '_ip'] }}",
    "{% for h in groups.web %}{{ hostvars[h][NAME ~ '_ip'] }} {% endfor %}",
    "{{ groups.web | map('extract', hostvars, NAME ~ '_ip') | list }} all",
    "{{ groups.web | map('extract', hostvars) | map(attribute=NAME ~ '_ip') | join(' ') }}",
    "{% for h in hostvars | sort %}{{ hostvars[h][NAME ~ '_ip'] | to_uuid }} {% endfor %}",
    "{{ groups['team_' ~ NAME] | sort | join(' ') }} team",
    "{{ NAME }} {{ key_of_who }}",
]

# The tasks of a role. Each copies to DEST, and the files of `steps` and the roles `for_…` do that too.
TASK_FORMS: list[Task] = [
    {"copy": {"src": "{{ PATH }}", "dest": "DEST"}},
    {"copy": {"src": "{{ item }}", "dest": "DEST"}, "loop": ["{{ PATH }}"]},
    {"copy": {"src": "{{ item }}", "dest": "DEST"}, "with_first_found": ["none", "{{ PATH }}"]},
    {"copy": {"src": "{{ item }}", "dest": "DEST"}, "with_fileglob": "keys/{{ NAME }}.*"},
    {"copy": {"content": "{{ item }}", "dest": "DEST"}, "with_file": "{{ PATH }}"},
    {"copy": {"content": "{{ text }}", "dest": "DEST"}, "vars": {"text": "{{ lookup('file', PATH) }}"}},
    {"template": {"src": "parts/{{ NAME }}.j2", "dest": "DEST"}},
    {"include_tasks": "{{playbook_dir}}/steps/{{ NAME }}.yml", "vars": {"target": "DEST"}},
    {"include_role": {"name": "for_{{ NAME }}"}, "vars": {"target": "DEST"}},
]
CONDITIONS = [
    "inventory_hostname != 'web2'",
    "ansible_version.major > 1",
    "ansible_version.major > 1 and inventory_hostname != 'web1'",
    "not (ansible_version.major < 1 or inventory_hostname == 'db1')",
]
RENDER: Task = {"template": {"src": "own.j2", "dest": "DEST"}}


class Project:
    """Generates the files. Their paths start at the directory of Ansible, which is not the top of the repository."""

    def __init__(self, rng: random.Random, top: Path) -> None:
        self.rng = rng
        self.home = top / "ansible"
        self.out = top / "out"
        self.playbook_of_role: dict[str, str] = {}
        self.teams = {name: {rng.choice(HOSTS)} for name in NAMES}
        self.files: dict[str, Any] = {
            "../.gitignore": "out\n",
            "ansible.cfg": "[defaults]\ninventory = hosts\ngathering = explicit\n[connection]\npipelining = true\n",
            "group_vars/all.yml": {
                "ansible_connection": "local",
                "ansible_python_interpreter": "{{ ansible_playbook_python }}",
                "who": rng.choice(NAMES),
                "team": {"members": ["{{ who }}"]},
                "key_directory": "{{ playbook_dir }}/files/keys",
                "key_of_who": "{{ lookup('file', key_directory ~ '/' ~ who ~ '.pub') }}",
                "level": self.token(),
            },
        }
        for host in HOSTS:
            own = {f"{name}_ip": self.token() for name in NAMES}
            self.files[f"host_vars/{host}.yml"] = own | ({"who": rng.choice(NAMES)} if rng.random() < 0.6 else {})
        for name in NAMES:
            self.files[f"more/{name}.yml"] = {"loaded": name}
            for path in self.files_of(name):
                self.renew(path)
        self.add_playbooks()

    def token(self) -> str:
        return f"t{self.rng.randrange(10**9)}"

    def files_of(self, name: str) -> list[str]:
        paths = [
            "files/keys/_.pub",
            "../shared/_.pub",
            "templates/parts/_.j2",
            "steps/_.yml",
            "roles/for__/tasks/main.yml",
        ]
        return [name.join(path.rsplit("_", 1)) for path in paths]

    def renew(self, path: str) -> None:
        if path.endswith(".yml"):
            self.files[path] = [{"copy": {"content": self.token() + " {{ level }}", "dest": "{{ target }}"}}]
        else:
            self.files[path] = self.token() + (" {{ level }}\n" if path.endswith(".j2") else "\n")

    def add_playbooks(self) -> None:
        for number in range(ROLES):
            role = f"reader{number}"
            self.add_role(role)
            playbook = self.playbook_of_role[role] = self.rng.choice(PLAYBOOKS)
            play = {"hosts": self.rng.choice(["all", "web", "db", "web1"]), "roles": [role]}
            self.files.setdefault(playbook, []).append(play)

    def add_role(self, role: str) -> None:
        rng = self.rng
        name, needed = rng.choice(NAME_FORMS)
        path = rng.choice(PATH_FORMS)

        def filled(text: str) -> str:
            destination = f"{self.out}/{{{{ inventory_hostname }}}}.{role}"
            return text.replace("PATH", f"({path})").replace("NAME", name).replace("DEST", destination)

        task = rng.choice([RENDER, rng.choice(TASK_FORMS)])
        if rng.random() < 0.3:
            task = task | {"when": rng.choice(CONDITIONS)}
        # A task that only prepares a name would differ on a host that the condition spares.
        steps = [step | {key: task[key] for key in ["when"] if key in task} for step in needed]
        self.files[f"roles/{role}/tasks/main.yml"] = [*steps, json.loads(filled(json.dumps(task)))]
        self.files[f"roles/{role}/templates/own.j2"] = filled(rng.choice(TEMPLATE_FORMS)) + "\n"

    def edit(self) -> str:
        """Changes one file or variable, and returns its kind."""
        rng = self.rng
        name, host = rng.choice(NAMES), self.files[f"host_vars/{rng.choice(HOSTS)}.yml"]
        edits: dict[str, Callable[[], object]] = {
            "key": lambda: self.renew(f"files/keys/{name}.pub"),
            "file": lambda: self.renew(rng.choice(self.files_of(name))),
            "name": lambda: host.update(who=name),
            "address": lambda: host.update({f"{name}_ip": self.token()}),
            "level": lambda: host.update(level=self.token()),
            "loaded name": lambda: self.files[f"more/{name}.yml"].update(loaded=rng.choice(NAMES)),
            "group": lambda: self.teams[name].add(rng.choice(HOSTS)),
        }
        kind = rng.choice([*edits, "key", "key", "file", "address"])
        edits[kind]()
        return kind

    def apply(self) -> dict[str, str]:
        """Saves the files and runs Ansible. Returns the files of all hosts."""
        teams = "".join(f"[team_{name}]\n" + "\n".join(sorted(hosts)) + "\n" for name, hosts in self.teams.items())
        self.files["hosts"] = "[web]\nweb1\nweb2\n[db]\ndb1\n" + teams
        for path, data in self.files.items():
            text = data
            if path in PLAYBOOKS:
                text = "".join(f"- {json.dumps(play)}\n".replace('"hosts"', "hosts") for play in data)
            write(self.home / path, text if isinstance(text, str) else json.dumps(text) + "\n")
        shutil.rmtree(self.out, ignore_errors=True)
        self.out.mkdir()
        run(self.home, "ansible-playbook", *sorted(set(self.playbook_of_role.values())))
        return {path.name: path.read_text() for path in self.out.iterdir()}


def check_diff(project: Project, old: dict[str, str], new: dict[str, str]) -> list[str]:
    result = attempt(project.home, "strata", "diff", "--format=json")
    require(result.stdout, f"`diff` failed:\n{result.stderr}")
    diff = json.loads(result.stdout)
    # There are no plans for a file of YAML that no task names.
    plans = json.loads(run(project.home, "strata", "diff", "--to-plan", "--format=json")) if old != new else []
    named = {host for group in diff["groups"] + diff["resources"] for host in group["hosts"]}
    certain = {
        host
        for group in diff["resources"]
        for host in group["hosts"]
        if any("reason" not in change for change in group["changes"])
    }
    changed = set()
    for file in old.keys() | new.keys():
        host, role = file.split(".")
        if old.get(file) != new.get(file):
            changed.add(host)
            playbook = project.playbook_of_role[role]
            require(host in named, f"{role} changes {host}, but the diff lacks it")
            is_planned = any(plan["playbook"] == playbook and host in plan["limit"] for plan in plans)
            require(is_planned, f"{role} changes {host}, but the plans lack it")
    require(certain <= changed, f"the diff is certain of {certain}, but only {changed} change")
    require(diff["changed"] <= len(changed), f"the diff counts {diff['changed']} hosts, but only {changed} change")
    events = []
    for host in HOSTS:
        state = "certain" if host in certain else "in doubt" if host in named else "spared"
        events.append(f"{'changed' if host in changed else 'unchanged'} hosts {state}")
    return events


def law(rng: random.Random, top: Path) -> list[str]:
    project = Project(rng, top)
    old = project.apply()
    events = []
    for _ in range(EDITS):
        commit(top)
        events.append(f"edits of {project.edit()}")
        new = project.apply()
        events += check_diff(project, old, new)
        old = new
    return events


if __name__ == "__main__":
    counts = check(law, ["changed hosts certain", "changed hosts in doubt", "unchanged hosts spared"])
    if counts["unchanged hosts spared"] < counts["unchanged hosts in doubt"]:
        raise SystemExit("too few hosts are spared")
