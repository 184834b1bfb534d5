#!/usr/bin/env python3
"""Make a CCM hiera document and matching facts for resolver timing.

usage: gen_ccm_doc.py [--levels 20] [--keys 200] [--share 0.2] [--templates 0.1]
                      [--merge deep|first] [--seed 1] [--out DIR]

Writes DIR/doc.yaml and DIR/facts.json.  Every run with the same arguments
gives the same bytes.

Shape: `keys` keys in `data` (strings, integers, booleans, lists of strings and
two-level maps in turn; a `templates` share of the strings holds an expression).
`levels` hierarchy levels; each has an override section with a `share` of the
keys (chosen by the seed).  Every fifth level names a fact that is absent, so it
is skipped.  Level syntax alternates between the `${ }` and `{{ }}` forms.
"""

import argparse
import json
import os
import random


def value(rng: random.Random, i: int, level: int | None, templates: float) -> str:
    kind = i % 5
    tag = "base" if level is None else "l%02d" % level
    if kind == 0:
        if rng.random() < templates * 5:
            return "\"%s-${ lookup('facts.site') }-%d\"" % (tag, i)
        return "%s-value-%d" % (tag, i)
    if kind == 1:
        return str(1000 + i + (0 if level is None else level))
    if kind == 2:
        return "true" if (i + (level or 0)) % 2 else "false"
    if kind == 3:
        return "[%s]" % ", ".join("%s-item-%d-%d" % (tag, i, n) for n in range(3))
    inner = ", ".join("%s%d: %s-%d" % ("k" if level is None or n % 2 else "n", n, tag, n) for n in range(4))
    return "{%s, sub: {a: %s, list: [%s]}}" % (inner, tag, tag)


def main() -> None:
    ap = argparse.ArgumentParser()
    ap.add_argument("--levels", type=int, default=20)
    ap.add_argument("--keys", type=int, default=200)
    ap.add_argument("--share", type=float, default=0.2)
    ap.add_argument("--templates", type=float, default=0.1)
    ap.add_argument("--merge", default="deep")
    ap.add_argument("--seed", type=int, default=1)
    ap.add_argument("--out", default=".")
    a = ap.parse_args()
    rng = random.Random(a.seed)
    facts: dict[str, object] = {"site": "ams1", "host": {"info": {"os": "linux", "platformFamily": "debian"}}}
    out = ["hierarchy:", "  merge: %s" % a.merge, "  order:"]
    for n in range(a.levels):
        fact = "level%02d" % n
        if n % 5 != 4:
            facts[fact] = "v%02d" % n
        expr = "lookup('facts.%s')" % fact
        out.append('    - "%s:%s"' % (fact, ("${ %s }" if n % 2 else "{{ %s }}") % expr))
    out.append("data:")
    for i in range(a.keys):
        out.append("  key_%03d: %s" % (i, value(rng, i, None, a.templates)))
    out.append("overrides:")
    for n in range(a.levels):
        out.append('  "level%02d:v%02d":' % (n, n))
        picked = sorted(rng.sample(range(a.keys), max(1, int(a.keys * a.share))))
        for i in picked:
            out.append("    key_%03d: %s" % (i, value(rng, i, n, a.templates)))
    os.makedirs(a.out, exist_ok=True)
    with open(os.path.join(a.out, "doc.yaml"), "w") as f:
        f.write("\n".join(out) + "\n")
    with open(os.path.join(a.out, "facts.json"), "w") as f:
        json.dump(facts, f, indent=1, sort_keys=True)
        f.write("\n")


if __name__ == "__main__":
    main()
