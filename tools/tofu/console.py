#!/usr/bin/env python3
"""Evaluates generated expressions in generated modules with `strata console` and `tofu console`.

Both must fail, or print the same value with the same kinds of collection, secrets and unknown parts.
"""

import collections
import itertools
import re
import tempfile
from pathlib import Path

from common import arguments, finish, run
from expressions import Module

ERROR, UNKNOWN, SECRET = ("error",), ("unknown",), ("secret",)
TOKEN = re.compile(
    r"""(?:\s|,|/\*.*?\*/)*(?:(?P<string>"(?:[^"\\]|\\.)*")|<<-?(?P<marker>EOT_*)\n(?P<lines>.*?)\n(?P<indent>\ *)(?P=marker)\b
    |(?P<hidden>\((?:known\ after|not\ known|sensitive)[^\n]*?\)+(?=,|\ ?[]}]|\n|$))|(?P<word>[\w.+-]+\(?|[^\s]))""",
    re.S | re.X,
)
ESCAPES = dict(zip("abfnrtv\"\\", "\a\b\f\n\r\t\v\"\\"))


def parse(text, is_hcl):
    """Reads the notation of either console."""
    tokens = TOKEN.finditer(text)
    until = lambda end: itertools.takewhile(lambda it: it["word"] != end, tokens)

    def value(token):
        if token["string"]:
            string = re.sub(r"([$%])\1\{", r"\1{", token["string"][1:-1]) if is_hcl else token["string"][1:-1]
            return re.sub(r"\\(x..|u....|U.{8}|.)", lambda it: ESCAPES.get(it[1]) or chr(int(it[1][1:], 16)), string)
        if token["marker"]:
            return "\n".join(line.removeprefix(token["indent"]) for line in token["lines"].split("\n"))
        if token["hidden"]:
            return SECRET if "(sensitive" in token["hidden"] else UNKNOWN
        word = token["word"]
        if word.endswith("("):
            inner, _ = value(next(tokens)), next(tokens)
            return inner if inner == ("null",) else (word, inner)
        if word == "[":
            return [value(it) for it in until("]")]
        if word == "{":
            return {it["word"] or value(it): (next(tokens), value(next(tokens)))[1] for it in until("}")}
        return (word,)

    return value(next(tokens))


class Consoles:
    def __init__(self, args, module, directory):
        self.args, self.module, self.directory = args, module, Path(directory, "module").resolve()

    def write(self):
        for name, text in self.module.files.items():
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / name).write_bytes(text.encode(errors="surrogateescape"))
        run(self.args.tofu, "get", cwd=self.directory, check=True)

    def ask(self, program, text, check=False):
        # `fileset` would see the lock file.
        options = self.module.options + [f"-state={self.directory.parent}/state"] * (program == self.args.tofu)
        environment = self.module.environment
        return run(program, "console", *options, cwd=self.directory, stdin=text + "\n", env=environment, check=check).stdout

    def tofu(self, expressions):
        """It stops at the first error and prints only one result, so `can` sorts out the errors first."""
        together = lambda parts: parse(self.ask(self.args.tofu, f"[{', '.join(parts)}]", check=True), False)
        works = [it != ("false",) for it in together(f"can({it})" for it in expressions)]
        values = iter(together(it for it, does in zip(expressions, works) if does))
        return [next(values) if does else ERROR for does in works]

    def strata(self, expressions):
        printed = self.ask(self.args.strata, "".join(f'{it}\n"----"\n' for it in expressions))
        return [parse(it, True) if it else ERROR for it in printed.split('"----"\n')[:-1]]


def hides_more(ours, theirs, is_revealed):
    """Whether the results differ only where Strata hides more of a value that has a secret."""
    if ours == SECRET:
        return is_revealed or str(SECRET) in str(theirs)
    if isinstance(ours, dict) and isinstance(theirs, dict) and ours.keys() == theirs.keys():
        return all(hides_more(ours[key], theirs[key], is_revealed) for key in ours)
    if isinstance(ours, (list, tuple)) and type(ours) is type(theirs) and len(ours) == len(theirs):
        return all(hides_more(mine, other, is_revealed) for mine, other in zip(ours, theirs))
    return ours == theirs


def explanation(expression, ours, theirs):
    """Names a difference that docs/terraform.md lists."""
    if hides_more(ours, theirs, "nonsensitive(" in expression):
        return "with more of a secret hidden"
    if "issensitive(" in expression and str(UNKNOWN) in str(theirs) and ours != ERROR:
        return "with `issensitive` of an unknown secret"
    return None


def main():
    parser = arguments(__doc__)
    parser.add_argument("--count", type=int, default=20_000)
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    counts, differences, seed = collections.Counter(), [], args.seed
    while counts.total() + len(differences) < args.count:
        module, seed = Module(seed), seed + 1
        with tempfile.TemporaryDirectory() as directory:
            consoles = Consoles(args, module, directory)
            # Some results of the first round become the locals of the second.
            for size in 100, 400:
                consoles.write()
                generated = [module.expression() for _ in range(size)]
                expressions, agreed = [it for _, it in generated], []
                results = zip(generated, consoles.strata(expressions), consoles.tofu(expressions), strict=True)
                for (kind, expression), ours, theirs in results:
                    if ours == theirs:
                        counts["equal errors" if ours == ERROR else "equal values"] += 1
                        agreed += [(kind, expression)] * (ours != ERROR and not re.search(r"uuid\(|timestamp|bcrypt|fileset", expression))
                    elif reason := explanation(expression, ours, theirs):
                        counts[reason] += 1
                    else:
                        differences.append(f"seed {seed - 1}: {expression}\n    Strata {ours!r}\n    tofu   {theirs!r}")
                module.add_locals(agreed[:20])
    differences.sort(key=len)
    finish(differences, ", ".join(f"{count} {name}" for name, count in counts.most_common()))


main()
