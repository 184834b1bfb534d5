#!/usr/bin/env python3
"""Compares strata-ruby with real Ruby 3.1, on files of snippets or on random calls of each method.

    cargo build -p strata-ruby --example evaluate
    tools/laws/ruby/compare.py crates/strata-ruby/tests/snippets/numbers.rb
    tools/laws/ruby/compare.py String 'Array#fill' Integer.sqrt --count 50 --seed 2

A file has one snippet a line, and none may be opaque. Without a subject, this takes all core classes.
Real Ruby runs only the code for which Strata has an answer.
"""

import argparse
import sys
from collections import Counter, defaultdict
from pathlib import Path

import calls
from runners import EVALUATE, is_opaque, objections, shown, strata


def snippets(path: str) -> list[tuple[str, str]]:
    lines = enumerate(Path(path).read_text(encoding="utf-8").split("\n"), 1)
    return [(f"{path}:{number}", line) for number, line in lines if line and not line.startswith("#")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("subjects", nargs="*", default=calls.CORE, help="files, classes or methods")
    parser.add_argument("--count", type=int, default=20, help="calls of each method")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--show", type=int, default=2, help="wrong calls to print for each method")
    parser.add_argument("--opaque", action="store_true", help="count the constructs that were opaque")
    parser.add_argument("--evaluate", type=Path, default=EVALUATE, help="the built example")
    options = parser.parse_args()

    cases = []
    for subject in options.subjects:
        if subject.endswith(".rb"):
            cases += snippets(subject)
        elif found := calls.compared(subject, options.count, options.seed):
            cases += found
        else:
            parser.error(f"`{subject}` is not a .rb file, a core class or a method of one")
    codes = list(dict.fromkeys(code for _, code in cases))
    ours = dict(zip(codes, strata(options.evaluate, codes), strict=True))
    theirs = objections({code: outcome for code, outcome in ours.items() if not is_opaque(outcome)})

    counts: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for label, code in dict.fromkeys(cases):
        is_written = ".rb:" in label
        if code in theirs or is_written and is_opaque(ours[code]):
            counts[label]["wrong"] += 1
            if counts[label]["wrong"] <= options.show:
                print(
                    f"{label}: {code}\n  strata: {shown(ours[code])}\n  ruby:   {shown(theirs.get(code, ['not run']))}"
                )
        elif is_opaque(ours[code]):
            counts[label]["opaque"] += 1
        else:
            counts[label]["equal"] += 1
            # An error about the arguments says little about a method.
            counts[label]["covered"] += is_written or ours[code][0] == "value"

    if options.opaque:
        for construct, count in Counter(shown(it) for it in ours.values() if is_opaque(it)).most_common():
            print(f"{count:6} {construct}")
    if never := [label for label, count in counts.items() if not count["covered"] and ".rb:" not in label]:
        print("never an equal value:", *never)
    total = sum(counts.values(), Counter[str]())
    print(f"{total['equal']} equal, {total['opaque']} opaque, {total['wrong']} wrong")
    return 1 if total["wrong"] else 0


if __name__ == "__main__":
    sys.exit(main())
