#!/usr/bin/env python3
"""Law: a Jinja value is that of Ansible or unknown, and it is an error only if Ansible fails.

A case is one template over fixed variables. Most are well typed, some mix the types, and some have a typing error.
One process of Ansible evaluates them all. Needs `strata` and `ansible-playbook` on PATH.
"""

import argparse
import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

from cases import attempt, write

VARIABLES: dict[str, object] = {
    "word": "Web-01.example.org",
    "lines": "a b\n\n c: 'd'\n",
    "port": 8080,
    "ratio": 2.675,
    "nothing": None,
    "names": ["b", "A", "a", "yes", "1.10", "x: y"],
    "numbers": [3, 1, 2, 1],
    "users": [{"name": "bo", "age": 30, "tags": ["x"]}, {"name": "Al", "age": 4, "admin": True}],
    "site": {"z": 1, "a": {"k": [1, None], "url": "{{ word }}:{{ port }}"}, "items": "é", "l": ["{{ site.z }}"]},
    "partial": {"z": 2, "bad": "{{ gone }}"},
    "later": "{{ gone }}",
    "broken": "{{ 1 + 'a' }}",
}
UNSAFE = """\
raw: !unsafe "{{ port }}"
raws: !unsafe ["{{ gone }}", {k: "{% if %}"}]
via_raw: "<{{ raw }}>"
"""

# In a form, `$S` is a string, `$N` a number, `$B` a boolean, `$L` a list, `$M` a map, `$P` a pattern and `$A` anything.
LEAVES = {
    "S": r"""word ; lines ; '' ; 'a' ; 'Ab c' ; '12' ; ' 1.5' ; 'yes' ; '/a/b.c/' ; 'é<' ; 'a\nb' ; 'it\'s' ; site.a.url
        raw ; via_raw ; raws[1].k""",
    "N": "0 ; 1 ; 2 ; -3 ; 7 ; port ; ratio ; 0.5 ; 2.0 ; 1e16 ; site.z ; partial.z",
    "B": "true ; false",
    "L": "names ; numbers ; users ; [] ; site.l ; site.a.k ; [1, 'a', none] ; [[1], [2, [3]]] ; (1, 2) ; range(3) ; raws",
    "M": "site ; site.a ; partial ; {} ; users[0] ; {'k': [2], 'z': {'y': 1} } ; {1: 'a', 0: 'b'}",
    "P": r"'a' ; '^' ; '$' ; '(.*)' ; '\d+' ; '(\w)(\W)?' ; '[a-c.]+' ; '^(a|W).*?b' ; 'x*' ; '\s' ; '(?i)w' ; '.$'",
    "A": "gone ; later ; broken ; nothing ; none ; omit ; partial.bad ; site.gone ; gone.x[0] ; site.items",
}
FORMS = {
    "S": r"""$A ~ $A ; $S + $S ; $S * 2 ; $S[1:] ; $S[::-1] ; $S[0] ; $A | string ; $S | lower ; $S | upper ; $S | trim
        $S | title ; $S | capitalize ; $S | replace($S, $S) ; $L | join($S) ; $A | to_json ; $A | to_nice_json
        $M | tojson ; $M | to_yaml ; $L | to_yaml ; [$L, $M, $S] | to_nice_yaml ; {'k': [$S, $S, $N] * 5} | to_yaml
        $M | to_nice_yaml(indent=2) ; $S | indent(2) ; $S | indent(1, $B, $B) ; $S | comment ; $S | comment('xml')
        $S | quote ; $S | b64encode ; $S | b64encode | b64decode ; $S | hash('md5') ; $S | basename ; $S | dirname
        [$S, $S] | path_join ; $S | urlencode ; $S | regex_escape ; $S | regex_replace($P, '<\g<0>>')
        $S | regex_replace($P, $S, multiline=$B) ; $S | regex_search($P) ; '%s-%03d' % ($A, $N) ; '%s' % $A
        '%6.2f' | format($N) ; '{}:{a}'.format($A, a=$A) ; $S.strip($S) ; $S.title() ; $S.join($L) ; $S.zfill(5)
        $S.replace($S, $S, 1) ; users | join(',', attribute='name') ; hostvars[inventory_hostname].word""",
    "N": """$N + $N ; $N - $N ; $N * $N ; $N / $N ; $N // $N ; $N % $N ; $N ** 2 ; -$N ; $A | int ; $S | int(7)
        $A | float ; $N | abs ; $N | round ; $N | round(2) ; $N | round(1, 'floor') ; $L | length ; $S | length
        $L | sum ; users | sum(attribute='age') ; $S.find($S) ; $L.index($A) ; $S.count($S) ; $N | human_to_bytes""",
    "B": """$A == $A ; $A != $A ; $N < $N ; $S >= $S ; $L <= $L ; $N < $N <= $N ; $A in $L ; $S in $S ; $S not in $M
        not $A ; $A | bool ; $A is defined ; $A is undefined ; $A is none ; $A is string ; $A is number ; $A is mapping
        $A is sequence ; $A is iterable ; $A is truthy ; $N is odd ; $S is match($P) ; $S is search($P) ; $L is any
        $S is version($S, '>') ; $L is subset($L) ; $L is contains($A) ; $A is eq($A) ; $S.startswith($S)""",
    "L": """[$A, $A] ; $L + $L ; $L[1:] ; $L[$N:$N] ; $A | list ; $L | sort ; $L | sort(reverse=true) ; $L | unique
        $L | reverse ; $L | flatten ; $L | flatten(1) ; $L | union($L) | sort ; $L | difference($L)
        $L | intersect($L) ; $L | zip($L) ; $L | product($L) ; $L | map('string') ; $L | map('default', 1)
        $L | map(attribute='name') ; users | map(attribute='tags.0', default=$A) ; $L | select ; $L | reject('string')
        $L | select('defined') ; $L | select('in', $L) ; $L | select('>', $N) ; $L | selectattr('admin', 'defined')
        users | rejectattr('admin') ; users | selectattr('age', 'eq', $A) ; $L | sort(attribute='name') ; $M | dictsort
        $M | dict2items ; $M.keys() ; $M.values() ; $M.items() ; $S.split() ; $S | split($S) ; $S.rsplit('.', 1)
        $S.splitlines() ; $S | splitext ; $S | regex_findall($P) ; $L | map('extract', $M) ; query('vars', $S)""",
    "M": """{$S: $A, 'k': $A} ; $M | combine($M) ; $M | combine($M, recursive=true, list_merge='append') ; dict(a=$A)
        [$M, $M] | combine(list_merge='prepend_rp') ; $M | dict2items | items2dict ; dict($L | zip($L))
        $M | to_json | from_json ; $M | to_nice_yaml | from_yaml""",
    "A": """$A | default($A) ; $A | default($A, true) ; $A | ternary($A, $A) ; $A if $A else $A ; $A if $B ; $A or $A
        $A and $A ; $L[$N] ; $M[$S] ; $M.z ; $M.get($S) ; $M.get('bad', $A) ; $L | first ; $L | last ; $L | min
        $L | max ; $A | mandatory ; $S | from_yaml ; vars['port'] ; lookup('vars', 'gone', default=$A) ; $A | nope""",
}
TEMPLATES = [
    *["{{ $A }}"] * 12,
    "{{ $A }}\n",
    "<{{ $A }}{{ $A }}>",
    "a {{- $S -}} \n{# b #}\n{% raw %}\n{{ c }}{% endraw %}\n\n",
    "{% if $A %}\n{{ $A }}{% elif $B %}b{% endif %}\n",
    "{% for x in $L %}{{ x }}{{ ',' if not loop.last }}{% else %}none{% endfor %}",
    "{% for k, v in $M.items() if v %}\n {{ loop.index }}{{ k }}={{ v }}\n{%- endfor %}",
    "{% set x = $A %}{% for y in $L %}{% set x = y %}{% endfor %}{{ x | default(1) }}",
    "{% set n = namespace(a=$A) %}{% for y in $L %}{% set n.a = n.a ~ y %}{% endfor %}{{ n.a }}",
    "{% set x %}{{ $A }}{% endset %}{{ [x] }}",
]
TYPOS = ["", "", "", *"()[]{}'\"|,.:+-=%#\\0 ", " if ", " is ", " not "]

REFERENCE = """
import json, sys
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

init_plugin_loader()
loader = DataLoader()
inventory = InventoryManager(loader, ["hosts"])
manager = VariableManager(loader, inventory)
HostVars(inventory, manager, loader)
variables = manager.get_vars(host=inventory.get_host("web1"))
keys = json.load(sys.stdin)
templates = {key: variables.pop(key) for key in keys}
variables["vars"] = dict(variables)  # as in a task
templar = Templar(loader, variables)
answers = {}
for key, template in templates.items():
    try:
        # The round trip merges keys such as 1 and "1", as reading the JSON of Strata does.
        answers[key] = ["value", json.dumps(json.loads(json.dumps(templar.template(template), default=repr)))]
    except Exception as error:
        answers[key] = ["failed", str(error)]
json.dump(answers, sys.stdout)
"""


class Answer(NamedTuple):
    state: str  # `value`, `unknown` or `failed`
    text: str  # the value as `json.dumps` writes it, or a message


def choices(table: str) -> list[str]:
    return [form.strip() for form in re.split(r" ; |\n", table)]


def expression(rng: random.Random, kind: str, depth: int) -> str:
    if rng.random() < 0.06:
        kind = "A"
    if kind == "A":
        kind = rng.choice("SSNBLLMAA")
    if depth == 0 or kind not in FORMS:
        leaf = rng.choice(choices(LEAVES[kind]))
        return f"({leaf})" if leaf.startswith("-") else leaf
    return f"({filled(rng, rng.choice(choices(FORMS[kind])), rng.randrange(depth))})"


def filled(rng: random.Random, form: str, depth: int) -> str:
    return re.sub(r"\$([A-Z])", lambda hole: expression(rng, hole[1], depth), form)


def template(rng: random.Random) -> str:
    text = filled(rng, rng.choice(TEMPLATES), rng.randint(1, 3))
    if rng.random() < 0.15:
        place = rng.randrange(len(text))
        text = text[:place] + rng.choice(TYPOS) + text[place + rng.randrange(2) :]
    return text


def write_tree(directory: Path, templates: dict[str, str]) -> None:
    """Only `web1` has the templates, so each is in the table of the values that differ between hosts."""
    write(directory / "hosts", "web1\nweb2\n")
    write(directory / "ansible.cfg", "[defaults]\ninventory = hosts\n")
    lines = [f"{key}: {json.dumps(value)}\n" for key, value in VARIABLES.items()]
    write(directory / "group_vars/all.yml", "".join(lines) + UNSAFE)
    write(directory / "host_vars/web1.yml", json.dumps(templates, indent=1))


def look_up_all(directory: Path, *options: str) -> Any:
    result = attempt(directory, "strata", "lookup", "--all", "--format=json", *options)
    return json.loads(result.stdout or sys.exit(result.stderr))


def ask_strata(directory: Path) -> dict[str, Answer]:
    """The table says which keys are unknown or fail. It splits maps into rows, so the values need a second run."""
    values = look_up_all(directory, "--node=web1")
    answers = {key: Answer("value", json.dumps(value)) for key, value in values.items()}
    for row in look_up_all(directory, "--hosts")["tables"][0]["rows"]:
        key = re.split(r"\W", row["path"])[0]
        cell = next(cell for cell in row["values"] if "web1" in cell["hosts"])
        if "error" in cell:
            answers[key] = Answer("failed", cell["error"]["message"])
        elif "depends_on" in cell:
            answers[key] = Answer("unknown", ", ".join(cell["depends_on"]))
    return answers


def ask_ansible(directory: Path, keys: list[str]) -> dict[str, Answer]:
    program = shutil.which("ansible-playbook") or sys.exit("ansible-playbook is not on PATH")
    python = Path(program).read_text().splitlines()[0].removeprefix("#!").split()
    command = [*python, "-c", REFERENCE]
    result = subprocess.run(command, cwd=directory, input=json.dumps(keys), capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(result.stderr)
    # As a key in JSON, Strata writes null as an empty string.
    answers = json.loads(result.stdout).items()
    return {key: Answer(state, re.sub(r'(?<=[{ ])"null": ', '"": ', text)) for key, (state, text) in answers}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first case")
    parser.add_argument("--count", type=int, default=1000)
    options = parser.parse_args()
    seeds = range(options.seed, options.seed + options.count)
    templates = {f"case_{seed}": template(random.Random(seed)) for seed in seeds}
    with tempfile.TemporaryDirectory() as directory:
        write_tree(Path(directory), templates)
        ours = ask_strata(Path(directory))
        theirs = ask_ansible(Path(directory), list(templates))

    counts: Counter[str] = Counter()
    for key, text in templates.items():
        found, wanted = ours[key], theirs[key]
        if found.state == "unknown":
            counts[
                "unknown, with a value in Ansible" if wanted.state == "value" else "unknown, failing in Ansible"
            ] += 1
        elif found == wanted or found.state == wanted.state == "failed":
            counts[found.state] += 1
        else:
            counts["wrong"] += 1
            print(f"{key}: {text!r}\n  Strata:  {found.state} {found.text}\n  Ansible: {wanted.state} {wanted.text}")
    for name, count in sorted(counts.items()):
        print(f"{name}: {count} ({count / options.count:.1%})")
    if counts["wrong"]:
        sys.exit(1)
    if options.count >= 100 and counts["value"] < options.count / 3:
        sys.exit("too few cases have a value")


if __name__ == "__main__":
    main()
