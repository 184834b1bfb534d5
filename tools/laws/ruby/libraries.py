#!/usr/bin/env python3
"""Compares the libraries of strata-ruby with those of real Ruby 3.1, on random texts in each one's own syntax.

cargo build -p strata-ruby --example evaluate
tools/laws/ruby/libraries.py to_yaml uri --count 2000 --seed 2
"""

import argparse
import json
import random
import sys
from collections.abc import Callable
from pathlib import Path
from random import choice, randint

from runners import EVALUATE, is_opaque, objections, shown, strata

SIGNS = [*" \n\t\r\\\"'#:-?,[]{}&*!|>%@`~=+./_<;$^aé", "  ", "\n\n"]
PROSE = [*"ab  \n", "word ", "several more words " * 3, "last"]
ODD = [*"\0\x1b\x7f\x85\xa0²\u0301\u2028\ufeff€😀"]
WORDS = ["y", "N", "no", "True", "null", "~", "<<", "---", "...", ".inf", "2024-02-30", "2024-1-1", " 10:00:00"]
DIGITS = [*"00118..,_:-+e", "0x", "0b", "59"]
URI_PARTS = [*"aB1/", *"aB1/./:@?#_;", "..", "../", "%41"]


def mixed(parts: list[str], most: int) -> str:
    return "".join(random.choices(parts, k=randint(0, most)))


def quoted(text: str) -> str:
    return json.dumps(text, ensure_ascii=False).replace("#", "\\#")


def damaged(text: str) -> str:
    at = randint(0, len(text))
    return choice([text, text, text[:at] + mixed(SIGNS, 1) + text[at + randint(0, 1) :]])


def string() -> str:
    kinds = [(SIGNS, 4), (PROSE, 12), (PROSE * 4 + SIGNS, 12), (PROSE + ODD, 4), (WORDS + ["\n"], 2), (DIGITS, 5)]
    return quoted(mixed(*choice(kinds)))


def data(depth: int) -> str:
    if depth == 0:
        return string() if randint(0, 3) else choice(["nil", "true", "-1", "1.5", "1e20", ":" + string()])
    values = [data(randint(0, depth - 1)) if randint(0, 7) else "s" for _ in range(randint(0, 4))]
    if randint(0, 1):
        return "[" + ", ".join(values) + "]"
    return "[" + ", ".join(f"[{data(0)}, {it}]" for it in values) + "].to_h"


def with_data(code: str) -> str:
    return f"s = {choice(['[]', '[1]', '{ a: 1 }'])}; x = {data(randint(0, 3))}; {code}"


def to_yaml() -> str:
    options = choice(["", "", f"line_width: {randint(-1, 40)}", f"indentation: {randint(1, 10)}"])
    return with_data(f"x.to_yaml({options})")


def parse_json() -> str:
    value = choice(["-0", "-0.0", "1e400", "01", "1.5E3", "null", "NaN", '"\\ud83d\\ude00"', '"a\\n\\/"', "-", "2"])
    form = choice(["%s", "[%s, true]", '{"a": %s}', "/* c */ [%s] // d\n", "[%s/**/]", "%s//"])
    return f"JSON.parse({quoted(damaged(form % value))})"


def address() -> str:
    four = ".".join(random.choices(["0", "1", "10", "127", "168", "172", "16", "192", "255"], k=4))
    groups = random.choices(["0", "0", "0", "1", "ffff", "FE80", "00a"], k=8)
    short = ":".join(groups[: randint(0, 4)]) + "::" + ":".join(groups[randint(3, 8) :] + choice([[], [], [four]]))
    host = choice([four, four, ":".join(groups), short, f"[{short}]", short + "%eth0"])
    return quoted(damaged(host + choice(["", f"/{randint(0, 33)}", f"/{randint(0, 129)}", "/255.255.0.0"])))


def ipaddr() -> str:
    use = choice(["succ", "native", "ipv4_mapped", "~", "<<(9)", "mask(9)", "to_range", "reverse", "hton", ""])
    use = use or f"{choice(['&', '|', '<=>', 'include?', 'mask'])}({address()})"
    return f"a = IPAddr.new({address()}); [a, a.to_s, a.prefix, a.private?, a.loopback?, a.link_local?, a.{use}]"


def uri() -> str:
    scheme = choice(["", "http:", "HTTPS:", "file:", "ftp:", "ldap:", "ws:", "wss:", "a+b:"])
    user = choice(["", "", "u@", "u:p@", "@", ":@"])
    host = choice(["h", "A.b", "", "localhost", "[::1]", "[1::2.3.4.5]"]) + choice(["", "", ":", ":80", ":081"])
    text = damaged(scheme + choice(["", f"//{user}{host}", f"//{user}{host}/"]) + mixed(URI_PARTS, 5))
    name = choice(["scheme", "user", "password", "userinfo", "host", "hostname", "port", "path", "query", "fragment"])
    part = quoted(damaged(mixed(URI_PARTS, 4)))
    build = f"u = URI::{choice(['HTTP', 'Generic'])}.build({name}: {part})"
    change = choice(["", "", f"u.{name} = {part}", f"u.{name} = nil", f"u += {part}", build])
    return f"u = URI({quoted(text)}); {change}; [u, u.user, u.password, u.hostname, u.port, u.path, u.query, u.opaque]"


def escapes() -> str:
    names = """Shellwords.escape Shellwords.split CGI.escape CGI.unescape CGI.escapeHTML CGI.unescapeHTML ERB::Util.u
        URI.encode_www_form_component URI.decode_www_form_component URI.decode_www_form URI::DEFAULT_PARSER.escape
        URI::DEFAULT_PARSER.unescape Base64.urlsafe_encode64 Base64.urlsafe_decode64"""
    parts = choice([SIGNS, [*"\\\"' a\n"], [*"&;=+%", "&amp;", "&#65;", "&lt", "&am", "%41", "%C3", "%A9", "YQ"]])
    return f"{choice(names.split())}({quoted(mixed(parts, 7))})"


def paths() -> str:
    one, other = (quoted(mixed([*"/.ab", "a/", "../", "./", ".c"], 5)) for _ in range(2))
    forms = """File.join(a,b) File.split(a) File.extname(a) File.basename(a,'.*') File.basename(a,b) File.dirname(a,2)
        File.expand_path(a,'/x'+b) n+b n.join(b,a) n.parent n.cleanpath n.relative_path_from(b) n.ascend.to_a n.root?
        n<=>Pathname(b)"""
    return f"a = {one}; b = {other}; n = Pathname(a); {choice(forms.split())}"


def versions() -> str:
    one, other = (choice("01") + mixed([".0", ".0", ".1", ".10", ".a", "B", "-", "2"], 4) for _ in range(2))
    bound = quoted(damaged(choice(["", "~> ", ">=", "!= ", "<"]) + other))
    use = choice([f"v <=> {quoted(other)}", f"Gem::Requirement.new({bound}) === v"])
    return f"v = Gem::Version.new({quoted(damaged(one))}); [v, v.bump, v.release, v.canonical_segments, {use}]"


TOPICS: dict[str, Callable[[], str]] = {
    **{it.__name__: it for it in [to_yaml, parse_json, ipaddr, uri, escapes, paths, versions]},
    "load_yaml": lambda: with_data("YAML.load(x.to_yaml, aliases: true).to_yaml"),
    "to_json": lambda: with_data("[x.to_json, JSON.pretty_generate(x)]"),
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("topics", nargs="*", default=list(TOPICS), help=", ".join(TOPICS))
    parser.add_argument("--count", type=int, default=500, help="snippets for each topic")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--evaluate", type=Path, default=EVALUATE, help="the built example")
    options = parser.parse_args()

    wrong = 0
    for topic in options.topics:
        random.seed(options.seed)
        codes = sorted({TOPICS[topic]() for _ in range(options.count)}, key=lambda it: (len(it), it))
        ours = {code: it for code, it in zip(codes, strata(options.evaluate, codes), strict=True) if not is_opaque(it)}
        theirs = objections(ours)
        for code in list(theirs)[:5]:
            print(f"{code}\n  strata: {shown(ours[code])}\n  ruby:   {shown(theirs[code])}")
        print(f"{topic}: {len(ours) - len(theirs)} equal, {len(codes) - len(ours)} opaque, {len(theirs)} wrong")
        wrong += len(theirs)
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
