#!/usr/bin/env python3
"""Makes random calls of each method in the inventory. As a program, it prints them for the tests of strata-ruby."""

import argparse
from itertools import islice
from typing import NamedTuple

from runners import HERE, ROOT
from values import Values

# The receivers that real Ruby may get. None of their public methods does I/O, apart from those in `LEFT_OUT`.
RECEIVERS = {
    "Array": "«array»",
    "Comparable": "«comparable»",
    "Enumerable": "«enumerable»",
    "Enumerator": "«enumerator»",
    "FalseClass": "false",
    "Float": "«float»",
    "Hash": "«hash»",
    "Integer": "«integer»",
    "Kernel": "«any»",
    "MatchData": "«match»",
    "Math": "Math",
    "NilClass": "nil",
    "Numeric": "«number»",
    "Random": "«random»",
    "Range": "«span»",
    "Regexp": "«regexp»",
    "Set": "«set»",
    "String": "«string»",
    "Struct": "«struct»",
    "Symbol": "«symbol»",
    "TrueClass": "true",
}
CORE = list(RECEIVERS)

# Only Strata gets these.
RECEIVERS |= {
    "BasicObject": "«any»",
    "Digest::MD5": "Digest::MD5.new.update(«string»)",
    "Digest::SHA256": "Digest::SHA256.new.update(«string»)",
    "ERB": "ERB.new(«string»)",
    "Enumerator::ArithmeticSequence": "«index».step(9, «count»)",
    "Exception": "ArgumentError.new(«string»)",
    "Gem::Requirement": 'Gem::Requirement.new("~> " + «version»)',
    "Gem::Version": "Gem::Version.new(«version»)",
    "IPAddr": "IPAddr.new(«address»)",
    "Object": "«any»",
    "OpenSSL::Digest": 'OpenSSL::Digest.new("SHA1", «string»)',
    "Pathname": "Pathname.new(«string»)",
    "Proc": "«symbol».to_proc",
    "StringIO": "StringIO.new(«string»)",
    "URI::Generic": "URI.parse(«url»)",
    "URI::HTTP": "URI.parse(«url»)",
}

# crates/strata-ruby/tests/it/laws/run.rs gives these variables their values.
PLANTED = "string part numeral format address url version document count index float"
PLANTS = {kind: f"@{kind}" for kind in PLANTED.split()} | {"word": "#{@string}"}

RECEIVERS_BY_METHOD = {"String#%": "«format»"} | {f"String#{it}": "«numeral»" for it in ("to_i", "to_f", "hex", "oct")}

# These print, call any other method, or leave something behind.
LEFT_OUT = {"display", "send", "public_send", "to_enum", "enum_for", "method", "public_method", "srand", "urandom"}
KERNEL_FUNCTIONS = {"Array", "Float", "Hash", "Integer", "String", "format", "sprintf"}
CONSTRUCTED = ("Array", "Hash", "Range", "Regexp", "Set", "String")

MISFITS = ["-", "any", "any", "any any", "any &", "any any any"]
SIGNATURES = [
    line.split(" : ")
    for line in (HERE / "signatures.txt").read_text().splitlines()
    if line and not line.startswith("#")
]


class Method(NamedTuple):
    owner: str
    name: str
    is_own: bool

    def __str__(self) -> str:
        return f"{self.owner}{'.' if self.is_own else '#'}{self.name}"

    def is_harmless(self) -> bool:
        if self.owner == "Kernel" and self.is_own:
            return self.name in KERNEL_FUNCTIONS
        return self.owner in CORE and self.name not in LEFT_OUT and str(self) != "Struct.new"

    def signatures(self) -> list[str]:
        owner = "Float" if self.owner == "Numeric" else self.owner
        for owners, names, signatures in SIGNATURES:
            if (owners == "*" or owner in owners.split()) and self.name in names.split():
                return signatures.split(", ")
        if self.owner in CORE:
            return ["-"]
        return ["string", "string", "any", "string string"] if self.is_own else ["-", "-", "string", "self", "count"]


def inventory() -> list[Method]:
    methods = [Method(owner, "new", True) for owner in CONSTRUCTED]
    for line in (ROOT / "crates/strata-ruby/src/classes/inventory.txt").read_text().splitlines():
        owner, kind, *names = line.split()
        if kind in ("public:", "own:"):
            methods += [Method(owner, name, kind == "own:") for name in names]
    return methods


def call(method: Method, signatures: list[str], values: Values, body: str) -> str:
    """Returns statements that leave the receiver in `r`, the result in `v`, and what the block has seen in `got`."""
    chance = values.random
    receiver = method.owner if method.is_own else RECEIVERS_BY_METHOD.get(str(method)) or RECEIVERS[method.owner]
    arguments = []
    block = ""
    for kind in chance.choice(MISFITS if chance.random() < 0.08 else signatures).split():
        if kind == "&":
            parameters, seen = chance.choice([("x", "x"), ("x, y", "[x, y]"), ("*x", "x")])
            block = f" {{ |{parameters}| got << {seen}.dup; break :many if got.size > 30; «{body}» }}"
            # Strata can skip only a block that changes nothing.
            if values.plants and chance.random() < 0.5:
                block = f" {{ |{parameters}| «{body}» }}"
        elif kind == "<=>":
            # The order of the comparisons depends on the C library.
            block = chance.choice([" { |x, y| y <=> x }", " { |x, y| x.inspect <=> y.inspect }"])
        elif kind == "self":
            arguments.append(chance.choice([receiver, receiver, receiver, "r", "r.dup"]))
        elif kind != "-":
            arguments.append("«any»" if chance.random() < 0.05 else f"«{kind}»")
    form = f"r = {receiver}; got = []; v = r.{method.name}({', '.join(arguments)}){block}"
    # The number of a loop's turns is a choice of branches, which a secret may make.
    start = "first" if values.plants else "take(9)"
    return f"{values.expand(form)}; v = [:enum, v.{start}] if Enumerator === v"


def compared(subject: str, count: int, seed: int) -> list[tuple[str, str]]:
    """Returns the methods of a class, or one method, with snippets that show all effects of a call."""
    cases = []
    for method in inventory():
        if subject not in (method.owner, str(method)) or not method.is_harmless():
            continue
        values = Values(f"{seed} {method}", {})
        signatures = method.signatures()
        after = {"Random": "r.rand", "Enumerator": "nil", "Enumerable": "r.to_a"}.get(method.owner, "r")
        effects = f"[v.equal?(r) && !r.frozen? ? :self : v, {after}, got, $~.to_a, $`]"
        cases += [(str(method), f"{call(method, signatures, values, 'choice')}; {effects}") for _ in range(count)]
    return cases


def planted(count: int, seed: int) -> list[str]:
    """Returns calls of all methods, with variables in their receivers and arguments. They are not for real Ruby."""
    codes: list[str] = []
    for method in inventory():
        if method.is_own or method.owner in RECEIVERS:
            values = Values(f"{seed} {method}", PLANTS)
            signatures = method.signatures()
            candidates = (call(method, signatures, values, "mapping") for _ in range(3 * count))
            codes += islice((code for code in candidates if "@" in code), count)
    return list(dict.fromkeys(codes))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=5, help="calls of each method")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--planted", action="store_true", help="plant variables, and include the libraries")
    options = parser.parse_args()
    if options.planted:
        print(*planted(options.count, options.seed), sep="\n")
        return
    for subject in CORE:
        for _, code in compared(subject, options.count, options.seed):
            print(code)


if __name__ == "__main__":
    main()
