#!/usr/bin/env python3
"""Times `strata lint`, `diff` and `catalog` on sites that are extreme in one way.

    benches/cliffs.py [--scale 1.0] [--keep DIR] [NAME ...]

Each site is generated at size n and 2n. Its data doubles, so the time should at most double. A ratio near 4 is a
quadratic algorithm. Times are CPU seconds, which other load on the machine does not distort.
The last sites pass a limit, and show the time and the memory that their refusal takes.
Needs Linux and Git. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import os
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from facts import program

COMMON = "data/common.yaml"
MEGABYTE = "Integer[1, 20].reduce(x) |$half, $_| { [$half, $half].join }"

# The commands that need more than their name.
ARGUMENTS = {"catalog": ["catalog", "--node", "web0.example.com"], "markdown": ["diff", "--format", "markdown"]}

# The content of each file, by its path.
Site = dict[str, str]


def hiera_yaml(paths: list[str]) -> str:
    levels = "".join(f'  - {{name: level{at}, path: "{path}"}}\n' for at, path in enumerate(paths))
    return f"version: 5\nhierarchy:\n{levels}"


def stacked(levels: int, merge: str, data: Callable[[int], str]) -> Site:
    """One host reads all levels. `data` gives the content of each."""
    site = {f"data/level{at}.yaml": data(at) for at in range(levels)}
    site["hiera.yaml"] = hiera_yaml([f"level{at}.yaml" for at in range(levels)] + ["common.yaml"])
    site[COMMON] = f'lookup_options:\n  "^key": {{merge: {merge}}}\n'
    site["facts/web.yaml"] = "role: web\n"
    return site


def merged_map(n: int) -> Site:
    """Each level adds an entry to one map."""
    return stacked(n, "deep", lambda at: f"key: {{entry{at}: {at}}}\n")


def merged_nested_map(n: int) -> Site:
    """Each level adds an entry to a map inside a map."""
    return stacked(n, "deep", lambda at: f"key: {{inner: {{entry{at}: {at}}}}}\n")


def merged_list(n: int) -> Site:
    """Each level adds an element to one list."""
    return stacked(n, "unique", lambda at: f"key: [element{at}]\n")


def replaced_entry(n: int) -> Site:
    """Each level sets the same entry of one map, so only the highest counts."""
    return stacked(n, "deep", lambda at: f"key: {{entry: {at}}}\n")


def repeated_entry(n: int) -> Site:
    """All levels have the same map."""
    return stacked(n, "hash", lambda _: "key: {entry: 1}\n")


def levels_and_keys(n: int) -> Site:
    """Each level replaces the same 20 keys."""
    return stacked(n, "first", lambda at: "".join(f"key{key}: {at}\n" for key in range(20)))


def with_patterns(patterns: list[str], keys: list[str], hosts: int) -> Site:
    options = "".join(f"  '{pattern}': {{merge: unique}}\n" for pattern in patterns)
    site = {
        "hiera.yaml": hiera_yaml(["nodes/%{trusted.certname}.yaml", "common.yaml"]),
        COMMON: f"lookup_options:\n{options}" + "".join(f"{key}: [common]\n" for key in keys),
    }
    for host in range(hosts):
        site[f"facts/web{host}.yaml"] = "role: web\n"
        site[f"data/nodes/web{host}.yaml"] = f"{keys[host % len(keys)]}: [web{host}]\n"
    return site


def anchored_patterns(n: int) -> Site:
    """Each key has a pattern, which starts with the name of its module."""
    patterns = [f"^app{at}::(users|groups)_\\d+$" for at in range(n)]
    return with_patterns(patterns, [f"app{at}::users_1" for at in range(n)], 10)


def floating_patterns(n: int) -> Site:
    """Each key has a pattern, which starts with a wildcard."""
    patterns = [f"^.*::list{at}$" for at in range(n)]
    return with_patterns(patterns, [f"app::list{at}" for at in range(n)], 10)


def patterns_and_hosts(n: int) -> Site:
    """All patterns match one key, which each host sets."""
    return with_patterns([f"^app::(users|other{at})$" for at in range(n)], ["app::users"], n)


def pattern_with_fact(n: int) -> Site:
    """A pattern has a token, and each host has its own file and one of 500 keys."""
    return with_patterns(["^%{facts.role}::"], [f"web::list{at}" for at in range(500)], n)


def long_string(n: int) -> Site:
    """Every second line of one string changes."""
    lines = "".join(f"  line {at}: 0\n  kept {at % 7}\n" for at in range(n))
    return stacked(1, "first", lambda _: f"key: |\n{lines}")


def token_bomb(n: int) -> Site:
    """Each key looks up the next one twice, so n keys ask for 2 to the power of n lookups."""
    keys = "".join(f"key{at}: \"%{{lookup('key{at + 1}')}}%{{lookup('key{at + 1}')}}\"\n" for at in range(n))
    return stacked(1, "first", lambda _: f"{keys}key{n}: 0\n")


def with_code(code: str, data: str = "", hosts: int = 1) -> Site:
    """All hosts run the code, and get a number from the data."""
    site = {f"facts/web{host}.example.com.yaml": "role: web\n" for host in range(hosts)}
    site["hiera.yaml"] = hiera_yaml(["nodes/%{trusted.certname}.yaml", "common.yaml"])
    site[COMMON] = f"number: 0\n{data}"
    site["manifests/site.pp"] = f"notify {{ number: message => lookup('number') }}\n{code}\n"
    return site


def in_each_instance(n: int, body: str, data: str = "") -> Site:
    instances = f'Integer[1, {n}].each |$id| {{ item {{ "item${{id}}": }} }}'
    return with_code(f"define item {{\n{body}\n}}\n{instances}", data)


def large_hash(n: int) -> str:
    return "large:\n" + "".join(f"  item{at}: {{port: {at}}}\n" for at in range(1, n + 1))


def collectors_by_tag(n: int) -> Site:
    """Each instance collects one virtual file."""
    return in_each_instance(n, '@file { "/${title}": tag => "for_${title}" }\nFile <| tag == "for_${title}" |>')


def collectors_by_title(n: int) -> Site:
    """Each instance changes one file."""
    return in_each_instance(n, '@file { "/${title}": }\nFile <| title == "/${title}" |> { mode => "0600" }')


def early_realize(n: int) -> Site:
    """Each instance realizes a file that a later round declares."""
    site = in_each_instance(n, 'file { "/own/${title}": }\nrealize(File["/${title}"])\nlater { $title: }')
    site["manifests/later.pp"] = 'define later { @file { "/${title}": } }\n'
    return site


def node_patterns(n: int) -> Site:
    """Each host matches one of as many patterns."""
    nodes = [f"node /(web|app){at}\\.example/ {{ notify {{ node{at}: }} }}" for at in range(n)]
    return with_code("\n".join(nodes), hosts=n)


def reduced(n: int, start: str, step: str) -> Site:
    code = f"$result = Integer[1, {n}].reduce({start}) |$all, $id| {{ {step} }}"
    return with_code(f"{code}\nnotify {{ size: message => $result.size }}")


def reduce_to_list(n: int) -> Site:
    """Each round adds an element."""
    return reduced(n, "[]", '$all + ["item${id}"]')


def reduce_to_hash(n: int) -> Site:
    """Each round adds an entry."""
    return reduced(n, "{}", '$all + { "item${id}" => $id }')


def reduce_with_merge(n: int) -> Site:
    """Every second round adds an entry."""
    site = reduced(n, "{}", 'if $id % 2 == 0 { merge($all, { "item${id}" => $id }) } else { $all }')
    return site | {"Puppetfile": "mod 'puppetlabs-stdlib', '8.6.0'\n"}


def key_in_hash(n: int) -> Site:
    """Half of the keys are in the hash."""
    loop = f'Integer[1, {n}].filter |$id| {{ "ITEM${{$id * 2}}" in $large }}'
    return with_code(f"$large = lookup('large')\nnotify {{ size: message => {loop}.size }}", large_hash(n))


def arrows_from_one(n: int) -> Site:
    """One package comes before the file of each instance."""
    site = in_each_instance(n, 'file { "/${title}": }\nPackage[base] -> File["/${title}"]')
    site["manifests/base.pp"] = "package { base: }\n"
    return site


def arrow_to_many(n: int) -> Site:
    """One arrow points to a long list."""
    files = f'$paths = Integer[1, {n}].map |$id| {{ "/${{id}}" }}\nfile {{ $paths: }}'
    return with_code(f"{files}\npackage {{ base: }} -> File[$paths]")


def hash_in_each_instance(n: int) -> Site:
    """Each instance looks up the whole hash, and takes its own entry."""
    return in_each_instance(n, "notify { $title: message => lookup('large')[$title]['port'] }", large_hash(n))


def changed_node_files(n: int) -> Site:
    """Each host has a file of its own, and all of them change."""
    site = with_code("notify { own: message => lookup('own') }", hosts=n)
    return site | {f"data/nodes/web{at}.example.com.yaml": f"own: [{at}, 0]\nkey{at}: 0\n" for at in range(n)}


def merge_in_each_instance(n: int) -> Site:
    """Each instance merges the large hash again."""
    site = in_each_instance(n, "notify { $title: message => lookup('large', Hash, 'deep').size }", large_hash(n))
    return site | {"data/nodes/web0.example.com.yaml": "large: {own: {port: 1}}\n"}


def kept_in_each(n: int, start: str, value: str) -> Site:
    return with_code(f'$large = {start}\nInteger[1, {n}].each |$id| {{ notify {{ "n${{id}}": message => {value} }} }}')


def lists_in_resources(n: int) -> Site:
    """Each resource has its own copy of a long list."""
    return kept_in_each(n, f"Integer[1, {n}].map |$id| {{ $id }}", "$large + [$id]")


def strings_in_resources(n: int) -> Site:
    """Each resource has its own copy of a string of 1 MB."""
    return kept_in_each(n, MEGABYTE, '"${id}${large}"')


def mapped_lists(n: int) -> Site:
    """Each element of a list is a copy of that list."""
    return with_code(f"$large = Integer[1, {n}].map |$id| {{ $id }}\n$all = $large.map |$id| {{ $large + [$id] }}")


def mapped_strings(n: int) -> Site:
    """Each element of a list is a copy of a string of 1 MB."""
    return with_code(f'$large = {MEGABYTE}\n$all = Integer[1, {n}].map |$id| {{ "${{id}}${{large}}" }}')


def arrows_between_collectors(n: int) -> Site:
    """Each package comes before each file."""
    site = in_each_instance(n, 'file { "/${title}": }\npackage { $title: }')
    return site | {"manifests/order.pp": "Package <| |> -> File <| |>\n"}


def changed_keys(n: int) -> Site:
    """All keys change, which is more than a comment can show."""
    return stacked(1, "first", lambda _: "".join(f"key{at}: 0\n" for at in range(n)))


def units_of_one_file(n: int) -> Site:
    """All units of Terragrunt share a module, and take their own entry from one file."""
    site = {
        COMMON: "".join(f"unit{at}:\n  size: {at}\n  name: unit{at}\n" for at in range(n)),
        "root.hcl": f'locals {{ all = yamldecode(file("{COMMON}")) }}\n'
        "inputs = local.all[basename(get_terragrunt_dir())]\n",
        "module/main.tf": 'variable "size" {}\nvariable "name" {}\noutput "id" { value = "${var.name}-${var.size}" }\n',
    }
    unit = 'include { path = find_in_parent_folders("root.hcl") }\nterraform { source = "../../module" }\n'
    return site | {f"live/unit{at}/terragrunt.hcl": unit for at in range(n)}


CLIFFS: list[tuple[Callable[[int], Site], int]] = [
    (merged_map, 450),
    (merged_nested_map, 450),
    (merged_list, 450),
    (replaced_entry, 450),
    (repeated_entry, 450),
    (levels_and_keys, 450),
    (anchored_patterns, 1000),
    (floating_patterns, 1000),
    (patterns_and_hosts, 1000),
    (pattern_with_fact, 1000),
    (long_string, 20_000),
    (token_bomb, 40),
    (collectors_by_tag, 10_000),
    (collectors_by_title, 10_000),
    (early_realize, 10_000),
    (node_patterns, 5000),
    (reduce_to_list, 50_000),
    (reduce_to_hash, 50_000),
    (reduce_with_merge, 50_000),
    (key_in_hash, 20_000),
    (arrows_from_one, 10_000),
    (arrow_to_many, 20_000),
    (hash_in_each_instance, 10_000),
    (changed_node_files, 5000),
    (changed_keys, 10_000),
    (units_of_one_file, 500),
]

REFUSALS: list[tuple[Callable[[int], Site], int]] = [
    (merge_in_each_instance, 20_000),
    (lists_in_resources, 50_000),
    (strings_in_resources, 50_000),
    (mapped_lists, 50_000),
    (mapped_strings, 50_000),
    (arrows_between_collectors, 20_000),
]


def check_out(site: Site, directory: Path) -> None:
    """Commits the site, and then changes each list and each number in the working tree."""
    for name, text in site.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    git = ["git", "-c", "user.name=bench", "-c", "user.email=bench@example.com"]
    for arguments in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "Generate"]):
        subprocess.run(git + arguments, cwd=directory, check=True)
    changes_node_files = "manifests/site.pp" in site
    for name, text in site.items():
        if name in (COMMON, "data/level0.yaml") or changes_node_files and name.startswith("data/nodes/"):
            changed = text.replace("[common]", "[new]").replace("0]", "0, new]").replace(": 0", ": -1")
            (directory / name).write_text(changed)


def run(strata: Path, command: str, directory: Path, is_refused: bool = False) -> tuple[float, float]:
    """Returns the CPU seconds and the peak megabytes."""
    arguments = ARGUMENTS.get(command, [command])
    with tempfile.TemporaryFile("w+") as output:
        process = subprocess.Popen([strata, *arguments], cwd=directory, stdout=output, stderr=output)
        _, status, usage = os.wait4(process.pid, 0)
        output.seek(0)
        text = output.read()
    # 4 is for findings.
    has_failed = os.waitstatus_to_exitcode(status) not in (0, 4)
    if has_failed != is_refused or ("puppet-limit" in text) != is_refused:
        raise SystemExit(f"`{command}` has the wrong result in {directory}:\n{text[-2000:]}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6


def show_growth(strata: Path, generate: Callable[[int], Site], n: int, base: Path) -> None:
    name = generate.__name__
    commands = ["lint", "diff"]
    if "manifests/site.pp" in generate(1):
        commands.append("catalog")
    if generate is changed_keys:
        commands.append("markdown")
    for size in (n, 2 * n):
        check_out(generate(size), base / f"{name}-{size}")
    for command in commands:
        small, _ = run(strata, command, base / f"{name}-{n}")
        large, _ = run(strata, command, base / f"{name}-{2 * n}")
        print(f"{name:26} {command:8} {n:5} {small:7.2f}s {large:7.2f}s {large / small:6.1f}", flush=True)


def show_refusal(strata: Path, generate: Callable[[int], Site], n: int, base: Path) -> None:
    name = generate.__name__
    check_out(generate(n), base / name)
    seconds, megabytes = run(strata, "catalog", base / name, is_refused=True)
    print(f"{name:26} refused  {n:5} {seconds:7.2f}s {megabytes:5.0f} MB", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scale", type=float, default=1.0, help="multiply each n by this")
    parser.add_argument("--keep", type=Path, help="generate the sites in this new directory, and keep them")
    parser.add_argument("names", nargs="*", metavar="NAME", help="run only these")
    options = parser.parse_args()

    strata = program()
    print(f"{'site':26} {'command':8} {'n':>5} {'at n':>8} {'at 2n':>8} {'ratio':>6}")
    with tempfile.TemporaryDirectory() as temporary:
        base = options.keep or Path(temporary)
        for generate, full_size in CLIFFS:
            if not options.names or generate.__name__ in options.names:
                show_growth(strata, generate, max(1, round(full_size * options.scale)), base)
        for generate, size in REFUSALS:
            if not options.names or generate.__name__ in options.names:
                show_refusal(strata, generate, size, base)


if __name__ == "__main__":
    main()
