#!/usr/bin/env python3
"""Compares what `strata lint --format json` found with expected.jsonl.

    judge.py expected.jsonl findings.json [--all]       --all: list what was right too

Findings are a JSON list, an object with a list `findings`, or one object a line. The rule is in `rule` or `code` (`lint-` in front is dropped),
the place in `file` and `line`, or in `location`. README.md says what expected.jsonl holds. Status 0: nothing missing, nothing too much.
"""
import json
import sys
from collections import Counter


def read(text):
    """Findings as (rule, file, line, message)."""
    text = text.strip()
    try:
        data = json.loads(text or '[]')
        data = data.get('findings', [data]) if isinstance(data, dict) else data
    except ValueError:
        data = [json.loads(line) for line in text.splitlines() if line.strip()]
    found = []
    for item in data:
        place = item.get('location') or item
        rule = item.get('rule') or item.get('code')
        if rule and place.get('file'):
            found.append((rule.removeprefix('lint-'), place['file'].removeprefix('./'), place.get('line'), item.get('message', '')))
    return found


def fits(finding, file, line):
    if [file, line] in finding.get('also', []):
        return True
    first = finding['line']
    return file == finding['file'] and (first is None or line is not None and first <= line <= finding.get('end', first))


def judge(expected, found):
    """Returns (right, missing, wrong): expected findings that are there, those that are not, and findings that nobody expects."""
    left, right, missing = list(found), [], []
    for finding in expected:
        names = [finding['rule'], *finding.get('may', [])]
        hits = [f for f in left if f[0] in names and fits(finding, f[1], f[2])]
        if finding['rule'] == 'unused-allow' and not hits:
            hits = [f for f in left if fits(finding, f[1], f[2]) and not any(f[0] == e['rule'] and fits(e, f[1], f[2]) for e in expected)]
        main = [f for f in hits if f[0] == finding['rule']] or hits
        for hit in main[:1] + [f for f in hits if f[0] in finding.get('may', []) and f not in main[:1]]:
            left.remove(hit)
        if hits:
            right.append(finding)
        elif not finding.get('optional'):
            missing.append(finding)
    return right, missing, left


def main():
    with open(sys.argv[1]) as file:
        expected = [json.loads(line) for line in file]
    with open(sys.argv[2]) as file:
        right, missing, wrong = judge(expected, read(file.read()))
    for finding in right if '--all' in sys.argv else []:
        print(f'ok       {finding["rule"]} {finding["file"]}:{finding["line"]} {finding["key"]}')
    for finding in missing:
        print(f'missing  {finding["rule"]} {finding["file"]}:{finding["line"]} {finding["key"]}')
    for rule, file, line, message in wrong:
        print(f'too much {rule} {file}:{line} {message}')
    counts = [Counter(f['rule'] for f in right), Counter(f['rule'] for f in missing), Counter(f[0] for f in wrong)]
    print(f'\n{"rule":20}{"right":>8}{"missing":>9}{"too much":>10}')
    for rule in sorted(set().union(*counts)):
        print(f'{rule:20}{counts[0][rule]:8}{counts[1][rule]:9}{counts[2][rule]:10}')
    return bool(missing or wrong)


if __name__ == '__main__':
    sys.exit(main())
