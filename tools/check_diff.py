#!/usr/bin/env python3
"""Compares `strata diff` and `strata lookup --hosts` with brute force, on a generated site with one change.

    check_diff.py STRATA CHANGE [OPTION...]    the options are those of gen_site.py, such as --hosts 200

The brute force is oracle_diff.py, which runs one lookup process per host and side. This script prints both times
in seconds, and fails if the results differ.
"""
import json
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from pathlib import Path

TOOLS = Path(__file__).resolve().parent.parent / 'tools/generated-sites'
GIT = ['git', '-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false']


def run(*command, cwd=None, statuses=(0,)):
    """Returns the standard output and the seconds taken."""
    start = time.perf_counter()
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True)
    if done.returncode not in statuses:
        sys.exit(f'{command} exited with status {done.returncode}:\n{done.stderr}')
    return done.stdout, time.perf_counter() - start


def tool(name, *arguments):
    return run(sys.executable, '-B', TOOLS / name, *arguments)


def atoms(path, value):
    """Breaks a value into parts that can be counted: its scalars, its collections, and the members of its lists."""
    if isinstance(value, dict):
        yield path, 'map'
        for key, inner in value.items():
            yield from atoms(f"{path}.'{key}'" if '.' in key else f'{path}.{key}', inner)
    elif isinstance(value, list):
        yield path, 'list'
        yield from ((f'{path}[]', json.dumps(member, sort_keys=True)) for member in value)
    else:
        yield path, json.dumps(value)


def by_host(result):
    """Maps each host and key to the atoms that it gains, counted up, and loses, counted down."""
    deltas, secret = defaultdict(Counter), set()
    for group in result['groups']:
        for host, change in ((host, change) for host in group['hosts'] for change in group['changes']):
            delta = deltas[host, change['key']]
            if change.get('sensitive'):
                secret.add((host, change['key']))
            for side, sign in ('old', -1), ('new', 1):
                if side in change:
                    value = with_name(change[side], host) if change.get('per_host') else change[side]
                    path = change.get('path', change['key'])
                    if change['change'].startswith('member-'):
                        parts = [(f'{path}[]', json.dumps(value, sort_keys=True))]
                    else:
                        parts = atoms(path, value)
                    for atom in parts:
                        delta[atom] += sign
    return deltas, secret


def with_name(value, host):
    text = json.dumps(value).replace('%{trusted.certname}', host)
    return json.loads(text.replace('%{trusted.hostname}', host.split('.')[0]))


def check_diff(found, expected):
    same('the numbers of hosts', *([result['hosts'], result['changed']] for result in (found, expected)))
    (ours, secret), (theirs, _) = by_host(found), by_host(expected)
    same('the hosts and keys that change', set(ours), set(theirs))
    for place in sorted(set(ours) - secret):
        same(place, *({atom: n for atom, n in deltas[place].items() if n} for deltas in (ours, theirs)))


def check_rows(found, expected):
    def rows(result):
        return {(frozenset(row['hosts']), json.dumps(row.get('value'), sort_keys=True), 'missing' in row)
                for row in result['values']}
    same(f"the values of {found['key']}", rows(found), rows(expected))


def same(what, found, expected):
    if found != expected:
        if isinstance(found, set):
            found, expected = found - expected, expected - found
        sys.exit(f'{what} differ:\n  strata: {str(found)[:500]}\n  oracle: {str(expected)[:500]}')


def main(strata, change, *options):
    strata = str(Path(shutil.which(strata)).resolve())
    with tempfile.TemporaryDirectory() as scratch:
        old, new = Path(scratch, 'old/site'), Path(scratch, 'new/site')
        tool('gen_site.py', old.parent, *options)
        tool('gen_site.py', new.parent, *options, '--change', change)
        for arguments in ['init', '-q'], ['add', '-A'], ['commit', '-qm', 'Before']:
            run(*GIT, *arguments, cwd=old)
        (old / '.git').rename(new / '.git')

        expected, slow = tool('oracle_diff.py', old, new, new / 'facts', '--strata', strata)
        expected = json.loads(expected)
        found, fast = run(strata, 'diff', '--data-only', '--format', 'json', cwd=new, statuses=[4 if expected['changed'] else 0])
        check_diff(json.loads(found), expected)

        if change == 'merge-options':
            key = 'profile::base::packages'
            rows, _ = tool('oracle_diff.py', old, old / 'facts', '--key', key, '--strata', strata)
            found, _ = run(strata, 'lookup', key, '--hosts', '--format', 'json', cwd=old)
            check_rows(json.loads(found), json.loads(rows))
        print(f"{change}: {expected['changed']} of {expected['hosts']} hosts change; "
              f'strata {fast:.3f} s, oracle {slow:.2f} s, ratio {slow / fast:.0f}')


if __name__ == '__main__':
    main(*sys.argv[1:]) if len(sys.argv) > 2 else sys.exit(__doc__)
