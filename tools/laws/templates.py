#!/usr/bin/env python3
"""Laws: each known line of a rendered file is Ansible's, and the gate stops a planted break just if Ansible fails.

Needs `strata`, `ansible-playbook` and `ansible-vault` on PATH.
"""

import json
import random
import re
import shutil
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, run, write

TEMPLATES = 12
PASSWORD = "orchid-lantern"
VARIABLES = """\
port: 443
name: shop
none: ~
ports: [80, "{{ port }}"]
empty: []
users: {ann: {shell: sh}, bob: {shell: zsh}}
text: "a\\nb\\n"
url: "https://{{ name }}:{{ port }}"
"""
EXPRESSIONS = [
    "port",
    "none",
    "url | upper",
    "ports",
    "ports | join(',')",
    "users.ann.shell",
    "text",
    "gone | default('-')",
    "'x' if port < 80",
    "ansible_managed | comment",
    "pair('k')",
    "pair(name, value=port)",
    "number()",
    "total.sum",
    "own",
    # Strata does not know these.
    "name | to_uuid",
    "answer",
]
CONDITIONS = ["port > 80", "empty", "gone is defined", "answer == 42", "answer == 0"]
LOOPS = ["x in ports", "x in empty", "x, y in users.items()", "x in ports if x > 80", "x in range(answer - 40)"]
START = """\
{% from 'macros.j2' import pair, number with context %}
{% set total = namespace(sum=0) %}
{% set own = 1 %}
"""
MACROS = """\
{% macro pair(key, value=name) %}
{{ key }}={{ value }}
{%- endmacro %}
{% macro number() %}{{ port }}{% endmacro %}
"""

SITE = {
    "hosts": "[web]\nweb1 ansible_connection=local ansible_python_interpreter='{{ ansible_playbook_python }}'\n",
    "ansible.cfg": "[defaults]\ninventory = hosts\ngathering = explicit\n",
    "group_vars/web.yml": VARIABLES,
    "site.yml": "- import_playbook: web.yml\n",
    "web.yml": "- hosts: web\n  vars_files: [vars/more.yml]\n  roles: [app]\n",
    "vars/more.yml": "more: 1\n",
    "roles/app/defaults/main.yml": "workers: 2\nlabel: app\n",
    "roles/app/handlers/main.yml": "- name: reload\n  debug: msg=reloaded\n",
    "roles/app/files/motd": "hello\n",
    "roles/app/templates/app.j2": "{% for k, v in users.items() %}\n{{ k }} {{ workers }}\n{% endfor %}\n",
    "roles/app/tasks/more.yml": "- command: echo {{ label }}\n  when: port > 0\n",
    "roles/app/tasks/main.yml": """\
- template: {src: app.j2, dest: OUT/app}
  notify: reload
- copy: {src: motd, dest: OUT/motd}
- include_tasks: more.yml
""",
}

# A file, a text in it, and what replaces that.
EDITS = [
    ("roles/app/tasks/main.yml", "app.j2", "ap.j2"),
    ("roles/app/tasks/main.yml", "src: motd", "src: mot"),
    ("roles/app/tasks/main.yml", "more.yml", "mor.yml"),
    ("roles/app/tasks/main.yml", "include_tasks: more.yml", "import_tasks: mor.yml"),
    ("roles/app/tasks/main.yml", "more.yml", "mor.yml\n  when: port == 0"),
    ("roles/app/handlers/main.yml", "name: reload", "name: restart"),
    ("roles/app/handlers/main.yml", "name: reload", "name: restart\n  listen: reload"),
    ("site.yml", "web.yml", "www.yml"),
    ("web.yml", "[app]", "[apps]"),
    ("web.yml", "vars/more.yml", "vars/mor.yml"),
    ("web.yml", "  roles", "  vars: text\n  roles"),
    ("roles/app/defaults/main.yml", "workers", "threads"),
    ("roles/app/defaults/main.yml", "label: app\n", ""),
    ("roles/app/defaults/main.yml", "workers: 2", "workers: '{{ workers + 1 }}'"),
    ("roles/app/defaults/main.yml", "workers: 2\nlabel: app", "just text"),
    ("roles/app/templates/app.j2", "workers", "wokers"),
    ("roles/app/templates/app.j2", "workers", "wokers | default(1)"),
    ("roles/app/templates/app.j2", "{% endfor %}", ""),
    ("roles/app/templates/app.j2", "{{ k }}", "{% include 'gone.j2' %}"),
    ("roles/app/tasks/more.yml", "label }}", "label }"),
    ("roles/app/tasks/more.yml", "port > 0", "port >"),
]


def block(rng: random.Random, depth: int) -> str:
    return "".join(statement(rng, depth) for _ in range(rng.randint(1, 4)))


def tag(rng: random.Random, text: str) -> str:
    start, end = rng.choices(["", "-"], [8, 1], k=2)
    return rng.choice(["", "", "  "]) + f"{{%{start} {text} {end}%}}" + rng.choice(["\n", "\n", "\n", ""])


def statement(rng: random.Random, depth: int) -> str:
    kind = rng.choice(["text", "print", "print", "print", "other"] + ["if", "for"] * (depth < 2))
    if kind == "text":
        return rng.choice(["plain\n", "\n", "  indented\n", "word ", "{# note #}\n"])
    if kind == "print":
        return f"key{rng.randint(0, 99)} = {{{{ {rng.choice(EXPRESSIONS)} }}}}\n"
    if kind == "other":
        return tag(rng, rng.choice(["include 'part.j2'", "set total.sum = total.sum + 1", "set own = own + 1"]))
    start = f"if {rng.choice(CONDITIONS)}" if kind == "if" else f"for {rng.choice(LOOPS)}"
    body = block(rng, depth + 1) + ("{{ loop.index }} {{ x }}\n" if kind == "for" else "")
    otherwise = tag(rng, "else") + block(rng, depth + 1) if rng.random() < 0.3 else ""
    return tag(rng, start) + body + otherwise + tag(rng, f"end{kind}")


def pattern_of(lines: list[dict[str, str]]) -> str:
    """Lets any text stand for each unknown piece, and for all between the marks of a block."""
    pattern = ""
    depth = 0
    for part in re.split("(«(?:if|for|else|end)[^»]*»\n?|«[^»]*»)", "".join(line["text"] for line in lines)):
        depth += part.startswith(("«if ", "«for "))
        if depth == 0:
            pattern += ".*" if part.startswith("«") else re.escape(part)
        elif part.startswith("«end»"):
            depth -= 1
            pattern += ".*" if depth == 0 else ""
    return pattern


def save(top: Path, files: dict[str, str]) -> None:
    shutil.rmtree(top / "out", ignore_errors=True)
    (top / "out").mkdir()
    for name, text in files.items():
        write(top / name, text.replace("OUT", str(top / "out")))


def rendered_files(top: Path, *options: str) -> Any:
    return json.loads(run(top, "strata", "catalog", "--node=web1", "--format=json", *options))["files"]


def check_rendering(rng: random.Random, top: Path) -> list[str]:
    files = {"roles/app/templates/macros.j2": MACROS, "roles/app/templates/part.j2": "part {{ own }}\n{{ port }}\n"}
    tasks = '- set_fact: {answer: 42}\n- copy: {content: "{{ name }} {{ vault_pin }}\\n", dest: OUT/secret}\n'
    for number in range(TEMPLATES):
        header = rng.choice(["", "", "#jinja2: lstrip_blocks: True\n", "#jinja2:trim_blocks:False\n"])
        files[f"roles/app/templates/{number}.j2"] = header + START + block(rng, 0) + rng.choice(["", "end", "\n\n"])
        tasks += f"- template: {{src: {number}.j2, dest: OUT/{number}, lstrip_blocks: {rng.random() < 0.2}}}\n"
    secrets = {"password": PASSWORD + "\n", "host_vars/web1.yml": f"vault_pin: {rng.randint(10**8, 10**9)}\n"}
    save(top, {**SITE, **files, **secrets, "roles/app/tasks/main.yml": tasks})
    run(top, "ansible-vault", "encrypt", "--vault-password-file=password", "host_vars/web1.yml")
    run(top, "ansible-playbook", "--vault-password-file=password", "site.yml")

    pin = run(top, "strata", "lookup", "vault_pin", "--node=web1", "--vault-password-file=password", "--reveal")
    require((top / "out/secret").read_text() == f"shop {pin.strip()}\n", f"the secret is not {pin}")
    events = []
    for file in rendered_files(top, "--vault-password-file=password"):
        text = Path(file["path"]).read_text()
        if file["path"].endswith("secret"):
            require(file["lines"] == [{"text": "shop (sensitive)\n"}], f"the secret is not hidden: {file}")
            continue
        require(re.fullmatch(pattern_of(file["lines"]), text, re.DOTALL), f"Ansible writes {text!r}, and not {file}")
        events.append("files known" if file["complete"] else "files partly known")
    return events


def check_gate(edit: tuple[str, str, str], top: Path) -> str:
    name, old, new = edit
    save(top, SITE)
    save(top, {name: SITE[name].replace(old, new)})
    fails = attempt(top, "ansible-playbook", "site.yml").returncode != 0
    gate = attempt(top, "strata", "diff", "--fail-on=errors")
    require((gate.returncode != 0) == fails, f"Ansible fails: {fails}, after {edit}\n{gate.stdout}{gate.stderr}")
    return "breaks stopped" if fails else "edits passed"


def law(rng: random.Random, top: Path) -> list[str]:
    save(top, {**SITE, ".gitignore": "out\n"})
    commit(top)
    events = [check_gate(edit, top) for edit in rng.sample(EDITS, 7)]
    return events + check_rendering(rng, top)


if __name__ == "__main__":
    check(law, ["files known", "files partly known", "breaks stopped"])
