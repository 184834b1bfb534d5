#!/usr/bin/env python3
"""Generate realistic HCL benchmark inputs, the same bytes on every run.

    gen_hcl.py KIND SIZE [-o FILE]     one file (stdout without -o)
    gen_hcl.py --all DIR [--sizes 1K,100K,1M,10M]
                                       KIND-SIZE.hcl (.tfvars) for every kind,
                                       and exprs.vars.json
    gen_hcl.py --vars [-o FILE]        the variables that 'exprs' refers to, as JSON

KIND is one of
    mixed      Terraform-like: variables, locals, data, resources, modules,
               outputs, comments, nested and dynamic blocks; attributes are not
               aligned, so a formatter has work to do
    tfvars     attributes only: large maps and lists of literals
    nested     blocks nested up to 12 levels deep
    templates  quoted templates with interpolation and directives, heredocs
               (plain and flush)
    exprs      attributes whose expressions can all be evaluated with the
               variables of --vars and the functions in FUNCTIONS below
SIZE is a byte count, or one with K, M (x1024): the file is a whole number of
top-level items, at least SIZE and seldom more than an eighth above it.

'exprs' keeps to what the HCL specification fixes: integers or halves in binary,
no function beyond FUNCTIONS, no dependence between attributes. Any two correct
evaluators give the same JSON.
"""

import argparse
import json
import os
import sys
from collections.abc import Sequence
from typing import Any, TypeVar

T = TypeVar("T")

KINDS = ("mixed", "tfvars", "nested", "templates", "exprs")
FUNCTIONS = ("upper", "lower", "length", "join", "min", "max", "concat", "keys")
DEFAULT_SIZES = "1K,100K,1M,10M"


class Rng:
    """splitmix64: the same sequence under every Python version."""

    MASK = (1 << 64) - 1

    def __init__(self, seed: int) -> None:
        self.state = seed & self.MASK

    def next(self) -> int:
        self.state = (self.state + 0x9E3779B97F4A7C15) & self.MASK
        z = self.state
        z = ((z ^ (z >> 30)) * 0xBF58476D1CE4E5B9) & self.MASK
        z = ((z ^ (z >> 27)) * 0x94D049BB133111EB) & self.MASK
        return z ^ (z >> 31)

    def below(self, n: int) -> int:
        return self.next() % n

    def between(self, lo: int, hi: int) -> int:
        return lo + self.below(hi - lo + 1)

    def pick(self, seq: Sequence[T]) -> T:
        return seq[self.below(len(seq))]

    def chance(self, percent: int) -> bool:
        return self.below(100) < percent


WORDS = (
    "alpha api app archive audit auth backup bastion batch blue build cache canary cdn cluster "
    "compute config consul core cron data db deploy dns edge event export fleet frontend gateway "
    "git green health image index ingest inventory job kafka key lambda ledger lock log mail main "
    "meta metric mirror monitor nat network node orders packet payment peer pipeline policy pool "
    "primary private proxy public queue rate redis region registry relay replica report root route "
    "runner sandbox scale search secret secondary service session shard signal site snapshot stage "
    "state storage stream subnet sync table tenant token topic trace transit user vault vpc web "
    "worker zone"
).split()
ENVS = ("prod", "staging", "dev", "test")
REGIONS = ("eu-west-1", "eu-central-1", "us-east-1", "us-west-2", "ap-southeast-2")
TYPES = (
    "aws_instance",
    "aws_security_group",
    "aws_s3_bucket",
    "aws_iam_role",
    "google_compute_instance",
    "azurerm_linux_virtual_machine",
    "kubernetes_deployment",
    "aws_lb_listener",
)
NESTED = (
    "lifecycle",
    "timeouts",
    "ingress",
    "egress",
    "ebs_block_device",
    "network_interface",
    "rule",
    "metadata_options",
    "setting",
    "connection",
    "versioning",
    "replication",
)  # none of them in WORDS
SENTENCE = (
    "Managed by the platform team, do not edit by hand. "
    "Requests above the limit are queued and retried with backoff. "
    "Größe und Umlaute: äöü ÄÖÜ ß, naïve café, 東京 リージョン. "
    "The quick brown fox jumps over the lazy dog while the build is green"
).split(". ")


def ident(r: Rng) -> str:
    a, b = r.pick(WORDS), r.pick(WORDS)
    return r.pick((a, a + "_" + b, a + "_" + b + "_" + str(r.below(100))))


def name(r: Rng) -> str:
    return "%s-%s-%d" % (r.pick(WORDS), r.pick(WORDS), r.below(1000))


def cidr(r: Rng) -> str:
    return "10.%d.%d.0/%d" % (r.below(256), r.below(256), r.pick((16, 20, 22, 24)))


def scalar(r: Rng) -> str:
    k = r.below(10)
    if k < 4:
        return '"%s"' % name(r)
    if k < 6:
        return str(r.below(65536))
    if k == 6:
        return r.pick(("true", "false"))
    if k == 7:
        return "%d.%d" % (r.below(100), r.pick((5, 25, 125)))
    if k == 8:
        return '"%s"' % cidr(r)
    return '"arn:aws:iam::%012d:role/%s"' % (r.below(10**12), name(r))


# ---------------------------------------------------------------- mixed


def reference(r: Rng) -> str:
    k = r.below(6)
    if k == 0:
        return "var." + ident(r)
    if k == 1:
        return "local." + ident(r)
    if k == 2:
        return "%s.%s.id" % (r.pick(TYPES), ident(r))
    if k == 3:
        return "module.%s.%s" % (ident(r), ident(r))
    if k == 4:
        return "data.%s.%s[%d].arn" % (r.pick(TYPES), ident(r), r.below(4))
    return "%s.%s[*].private_ip" % (r.pick(TYPES), ident(r))


def expression(r: Rng, depth: int = 0) -> str:
    k = r.below(12 if depth < 3 else 5)
    if k < 3:
        return scalar(r)
    if k < 5:
        return reference(r)
    if k == 5:
        return '"${var.%s}-%s-${local.%s}"' % (ident(r), r.pick(WORDS), ident(r))
    if k == 6:
        return "[" + ", ".join(expression(r, depth + 2) for _ in range(r.between(1, 4))) + "]"
    if k == 7:
        return "%s(%s)" % (
            r.pick(("merge", "concat", "lookup", "format", "cidrsubnet", "join", "coalesce", "tolist")),
            ", ".join(expression(r, depth + 1) for _ in range(r.between(1, 3))),
        )
    if k == 8:
        return "%s == %s ? %s : %s" % (reference(r), scalar(r), expression(r, depth + 2), expression(r, depth + 2))
    if k == 9:
        return "[for %s in %s : %s.%s if %s.enabled]" % ("x", reference(r), "x", ident(r), "x")
    if k == 10:
        return "{ for k, v in %s : k => v.%s }" % (reference(r), ident(r))
    return "%s * (%s + %d)" % (reference(r), reference(r), r.below(100))


def attribute(r: Rng, pad: str) -> str:
    gap = r.pick(("", "", "", " ", "   "))
    line = "%s%s%s = %s" % (pad, ident(r), gap, expression(r))
    if r.chance(6):
        line += " # " + r.pick(SENTENCE)
    return line


def attributes(r: Rng, pad: str, lo: int, hi: int) -> list[str]:
    """Between lo and hi attributes, their names distinct within the body."""
    out, seen = [], set()
    for _ in range(r.between(lo, hi)):
        line = attribute(r, pad)
        key = line.split("=", 1)[0].strip()
        if key not in seen:
            seen.add(key)
            out.append(line)
    return out


def tags(r: Rng, pad: str) -> list[str]:
    out = [pad + "tags = {"]
    for i in range(r.between(2, 5)):
        key = "%s_%d" % (r.pick(WORDS), i)
        if r.chance(30):
            key = '"app/%s"' % key
        out.append("%s  %s %s %s%s" % (pad, key, r.pick(("=", "=", "=", ":")), scalar(r), r.pick(("", "", ","))))
    out.append(pad + "}")
    return out


def mixed_item(r: Rng, n: int) -> str:
    out = []
    if r.chance(30):
        out.append("# " + r.pick(SENTENCE))
    k = r.below(10)
    if k == 0:
        out.append('variable "%s_%d" {' % (ident(r), n))
        out.append('  description = "%s"' % r.pick(SENTENCE))
        out.append(
            "  type = "
            + r.pick(("string", "number", "list(string)", "map(object({ name = string, size = optional(number, 3) }))"))
        )
        out.append("  default = " + scalar(r))
        if r.chance(40):
            out += [
                "",
                "  validation {",
                '    condition = length(var.%s) > %d && can(regex("^[a-z]+", var.%s))'
                % (ident(r), r.below(9), ident(r)),
                '    error_message = "%s"' % r.pick(SENTENCE),
                "  }",
            ]
        out.append("}")
    elif k == 1:
        out.append("locals {")
        out += attributes(r, "  ", 3, 8)
        out.append("}")
    elif k == 2:
        out.append('output "%s_%d" {' % (ident(r), n))
        out.append("  value = " + expression(r))
        out.append("  sensitive = " + r.pick(("true", "false")))
        out.append("}")
    elif k == 3:
        out.append('module "%s_%d" {' % (ident(r), n))
        out.append('  source = "./modules/%s"' % r.pick(WORDS))
        out += attributes(r, "  ", 3, 9)
        out += tags(r, "  ")
        out.append("}")
    elif k == 4:
        out += ["/* %s" % r.pick(SENTENCE), "   %s */" % r.pick(SENTENCE)]
        out.append('data "%s" "%s_%d" {' % (r.pick(TYPES), ident(r), n))
        out.append("  most_recent = true")
        for _ in range(r.between(1, 3)):
            out += [
                "",
                "  filter {",
                '    name = "%s"' % r.pick(WORDS),
                '    values = ["%s", "%s"]' % (name(r), name(r)),
                "  }",
            ]
        out.append("}")
    else:
        out.append('resource "%s" "%s_%d" {' % (r.pick(TYPES), ident(r), n))
        if r.chance(40):
            out.append("  count = var.%s ? %d : 0" % (ident(r), r.between(1, 5)))
        out += attributes(r, "  ", 3, 8)
        for _ in range(r.below(3)):
            out += ["", "  %s {" % r.pick(NESTED)]
            out += attributes(r, "    ", 1, 4)
            if r.chance(30):
                out += ["    %s {" % r.pick(NESTED)] + attributes(r, "      ", 1, 3) + ["    }"]
            out.append("  }")
        if r.chance(25):
            out += ["", '  dynamic "%s" {' % r.pick(WORDS), "    for_each = " + reference(r), "    content {"]
            out += attributes(r, "      ", 2, 3)
            out += ["    }", "  }"]
        if r.chance(20):
            out += [
                "",
                "  init_script = <<-EOT",
                "    #!/bin/sh",
                "    set -eu",
                "    echo ${var.%s} > /etc/%s" % (ident(r), r.pick(WORDS)),
                "    exec /usr/bin/%s --port %d" % (r.pick(WORDS), r.below(65536)),
                "  EOT",
            ]
        if r.chance(60):
            out += [""] + tags(r, "  ")
        out.append("}")
    return "\n".join(out) + "\n\n"


# ---------------------------------------------------------------- tfvars


def literal(r: Rng, depth: int, pad: str) -> str:
    k = r.below(10)
    if depth == 0 or k < 6:
        return scalar(r)
    inner = pad + "  "
    if k < 8:
        items = [literal(r, depth - 1, inner) for _ in range(r.between(3, 8))]
        if depth > 1:
            return "[\n" + "".join("%s%s,\n" % (inner, i) for i in items) + pad + "]"
        return "[" + ", ".join(items) + "]"
    out = ["{"]
    for i in range(r.between(3, 8)):
        out.append("%s%s_%d = %s" % (inner, r.pick(WORDS), i, literal(r, depth - 1, inner)))
    out.append(pad + "}")
    return "\n".join(out)


def tfvars_item(r: Rng, n: int) -> str:
    key = "%s_%d" % (ident(r), n)
    k = r.below(4)
    if k == 0:
        return "%s = %s\n" % (key, scalar(r))
    if k == 1:
        out = [key + " = ["]
        for _ in range(r.between(8, 60)):
            out.append("  %s," % scalar(r))
        out.append("]")
    elif k == 2:
        out = [key + " = {"]
        for i in range(r.between(8, 60)):
            out.append('  "%s/%d" = %s' % (name(r), i, scalar(r)))
        out.append("}")
    else:
        out = [key + " = {"]
        for i in range(r.between(4, 12)):
            out.append("  %s_%d = %s" % (r.pick(WORDS), i, literal(r, 3, "  ")))
        out.append("}")
    return "\n".join(out) + "\n\n"


# ---------------------------------------------------------------- nested


def nested_block(r: Rng, depth: int, limit: int, out: list[str]) -> None:
    pad = "  " * depth
    labels = "".join(' "%s"' % name(r) for _ in range(r.below(3)))
    out.append("%s%s%s {" % (pad, ident(r), labels))
    for i in range(r.between(1, 3)):
        out.append("%s  %s_%d = %s" % (pad, r.pick(WORDS), i, scalar(r)))
    if depth + 1 < limit:
        for _ in range(r.pick((1, 1, 1, 2))):
            nested_block(r, depth + 1, limit, out)
    out.append(pad + "}")


def nested_item(r: Rng, n: int) -> str:
    out: list[str] = []
    nested_block(r, 0, r.between(3, 12), out)
    return "\n".join(out) + "\n\n"


# ---------------------------------------------------------------- templates


def template_text(r: Rng) -> str:
    parts = []
    for _ in range(r.between(2, 7)):
        k = r.below(8)
        if k < 3:
            parts.append(r.pick(SENTENCE))
        elif k == 3:
            parts.append("${var.%s}" % ident(r))
        elif k == 4:
            parts.append('${upper(local.%s)}/${join(",", var.%s)}' % (ident(r), ident(r)))
        elif k == 5:
            parts.append(
                '%%{ if var.%s == "%s" }%s%%{ else }%s%%{ endif }'
                % (ident(r), r.pick(ENVS), r.pick(WORDS), r.pick(WORDS))
            )
        elif k == 6:
            parts.append("%%{ for k, v in var.%s ~} ${k}=${v} %%{~ endfor }" % ident(r))
        else:
            parts.append(
                '\\"quoted\\"\\t$${not_a_ref} %%{not_a_directive} \\u00e9\\n'
                if r.chance(50)
                else '${local.%s["%s"]}' % (ident(r), r.pick(WORDS))
            )
    return " ".join(parts)


def templates_item(r: Rng, n: int) -> str:
    key = "%s_%d" % (ident(r), n)
    k = r.below(4)
    if k < 2:
        return '%s = "%s"\n' % (key, template_text(r))
    out = [key + " = " + ("<<EOT" if k == 2 else "<<-EOT")]
    pad = "" if k == 2 else "    "
    for _ in range(r.between(3, 14)):
        j = r.below(6)
        if j < 3:
            out.append("%s%s" % (pad, r.pick(SENTENCE)))
        elif j == 3:
            out.append("%s  export %s=${var.%s}" % (pad, ident(r).upper(), ident(r)))
        elif j == 4:
            out.append("%s%%{ for host in var.%s ~}" % (pad, ident(r)))
            out.append("%sserver ${host.name}:${host.port} weight=${host.weight * %d}" % (pad, r.between(1, 9)))
            out.append("%s%%{ endfor ~}" % pad)
        else:
            out.append("")
    out.append(("" if k == 2 else "  ") + "EOT")
    return "\n".join(out) + "\n\n"


# ---------------------------------------------------------------- exprs


def variables() -> dict[str, Any]:
    """What the 'exprs' inputs may refer to (independent of their size)."""
    r = Rng(7)
    instances = {}
    for i in range(24):
        instances["%s-%02d" % (WORDS[i * 3], i)] = {
            "name": name(r),
            "cpus": r.between(1, 64),
            "memory": r.between(1, 64) * 512,
            "enabled": r.chance(70),
            "zone": r.pick(REGIONS),
            "tags": [r.pick(WORDS) for _ in range(3)],
        }
    return {
        "var": {
            "env": "prod",
            "region": "eu-west-1",
            "count": 7,
            "ratio": 2.5,
            "enabled": True,
            "prefix": "strata",
            "ports": [22, 80, 443, 8080, 8443, 9090, 9100, 9200],
            "names": ["%s-%d" % (w, i) for i, w in enumerate(WORDS[:16])],
            "tags": {w: "%s-%d" % (w, i) for i, w in enumerate(WORDS[16:28])},
            "limits": {w: (i + 1) * 128 for i, w in enumerate(WORDS[28:36])},
            "instances": instances,
            "subnets": [
                {"cidr": cidr(r), "zone": REGIONS[i % 5], "public": i % 3 == 0, "hosts": 16 << (i % 4)}
                for i in range(12)
            ],
        },
        "local": {"owner": "platform", "retries": 3, "zones": list(REGIONS), "base": {"cpu": 2, "memory": 2048}},
    }


SHARED = variables()
INSTANCE_KEYS = tuple(SHARED["var"]["instances"])
TAG_KEYS = tuple(SHARED["var"]["tags"])
LIMIT_KEYS = tuple(SHARED["var"]["limits"])


def num(r: Rng, depth: int = 0) -> str:
    k = r.below(12 if depth < 3 else 6)
    if k < 2:
        return str(r.below(1000))
    if k == 2:
        return r.pick(("var.count", "local.retries", "local.base.memory"))
    if k == 3:
        return "var.ports[%d]" % r.below(8)
    if k == 4:
        return "var.limits.%s" % r.pick(LIMIT_KEYS)
    if k == 5:
        return 'var.instances["%s"].cpus' % r.pick(INSTANCE_KEYS)
    if k == 6:
        return "%s %s %s" % (num(r, depth + 1), r.pick("+-"), num(r, depth + 1))
    if k == 7:  # a small factor: every result stays exact in 53 bits
        return "(%s) * %d" % (num(r, depth + 1), r.between(2, 9))
    if k == 8:
        return "(%s %s %s) %s %d" % (
            num(r, depth + 1),
            r.pick("+-"),
            num(r, depth + 1),
            r.pick(("/", "%")),
            r.pick((1, 2, 4, 8)),
        )
    if k == 9:
        return "%s(%s, %s)" % (r.pick(("min", "max")), num(r, depth + 1), num(r, depth + 1))
    if k == 10:
        return "length(%s)" % r.pick(("var.names", "var.ports", "local.zones", "var.subnets"))
    return "(%s ? %s : %s)" % (cond(r, depth + 1), num(r, depth + 1), num(r, depth + 1))


def cond(r: Rng, depth: int = 0) -> str:
    k = r.below(8 if depth < 3 else 4)
    if k == 0:
        return "var.enabled"
    if k == 1:
        return 'var.env == "%s"' % r.pick(ENVS)
    if k < 4:
        return "%s %s %d" % (num(r, 3), r.pick((">", "<", ">=", "<=", "!=")), r.below(500))
    if k == 4:
        return "!(%s)" % cond(r, depth + 1)
    return "(%s %s %s)" % (cond(r, depth + 1), r.pick(("&&", "||")), cond(r, depth + 1))


def text(r: Rng, depth: int = 0) -> str:
    k = r.below(9 if depth < 3 else 5)
    if k == 0:
        return '"%s"' % name(r)
    if k == 1:
        return r.pick(("var.env", "var.region", "local.owner", "var.prefix"))
    if k == 2:
        return "var.tags.%s" % r.pick(TAG_KEYS)
    if k == 3:
        return "var.names[%d]" % r.below(16)
    if k == 4:
        return '"${var.prefix}-${var.env}-${local.owner}-%s"' % r.pick(WORDS)
    if k == 5:
        return '"${%s}/${%s}"' % (text(r, depth + 1), text(r, depth + 1))
    if k == 6:
        return "%s(%s)" % (r.pick(("upper", "lower")), text(r, depth + 1))
    if k == 7:
        return 'join("%s", %s)' % (r.pick((",", "-", ":")), texts(r, depth + 1))
    return "(%s ? %s : %s)" % (cond(r, depth + 1), text(r, depth + 1), text(r, depth + 1))


def texts(r: Rng, depth: int = 0) -> str:
    k = r.below(6)
    if k == 0:
        return "var.names"
    if k == 1:
        return "keys(var.tags)"
    if k == 2:
        return "[%s]" % ", ".join(text(r, max(depth, 2)) for _ in range(r.between(1, 4)))
    if k == 3:
        return 'concat(local.zones, ["%s"])' % name(r)
    if k == 4:
        return "var.subnets[*].cidr"
    return '[for n in var.names : "${var.prefix}/${n}"]'


def exprs_value(r: Rng) -> str:
    k = r.below(16)
    if k < 3:
        return num(r)
    if k < 5:
        return cond(r)
    if k < 8:
        return text(r)
    if k == 8:
        return texts(r)
    if k == 9:
        return "[for p in var.ports : p * %d + %s if p > %d]" % (r.between(1, 9), num(r, 3), r.below(9000))
    if k == 10:
        return '{ for k, v in var.instances : "${k}-%s" => v.cpus * %d if v.enabled && v.memory > %d }' % (
            r.pick(WORDS),
            r.between(1, 9),
            r.below(30000),
        )
    if k == 11:
        return "{ for s in var.subnets : s.zone => s.cidr... if s.hosts >= %d }" % r.pick((16, 32, 64))
    if k == 12:
        return (
            '[for k, v in var.instances : { name = upper(v.name), zone = v.zone, size = "${v.cpus}x${v.memory}" }'
            " if v.cpus > %d]" % r.below(64)
        )
    if k == 13:
        return "{ %s }" % ", ".join(
            "%s_%d = %s" % (r.pick(WORDS), i, r.pick((num, text, cond))(r, 1)) for i in range(r.between(2, 6))
        )
    if k == 14:
        return (
            '"%s %%{ for s in var.subnets ~}${s.cidr}%%{ if s.public }+%%{ else }-%%{ endif },%%{ endfor ~} end"'
            % r.pick(WORDS)
        )
    return '"%s %%{ if %s }${%s}%%{ else }${%s}%%{ endif }"' % (r.pick(WORDS), cond(r, 2), text(r, 2), text(r, 2))


def exprs_item(r: Rng, n: int) -> str:
    return "e%06d_%s = %s\n" % (n, r.pick(WORDS), exprs_value(r))


ITEMS = {
    "mixed": mixed_item,
    "tfvars": tfvars_item,
    "nested": nested_item,
    "templates": templates_item,
    "exprs": exprs_item,
}


def generate(kind: str, size: int) -> str:
    r = Rng(1 + KINDS.index(kind))
    out: list[str] = []
    total = 0
    while total < size:
        # Take the first item that fits, or else the shortest of 64.
        candidates = []
        for _ in range(64):
            candidates.append(ITEMS[kind](r, len(out)))
            if total + len(candidates[-1].encode()) <= size + size // 8:
                break
        out.append(min(candidates, key=lambda item: len(item.encode())))
        total += len(out[-1].encode())
    return "".join(out).rstrip("\n") + "\n"


def parse_size(s: str) -> int:
    unit = {"K": 1 << 10, "M": 1 << 20}.get(s[-1].upper())
    return int(s[:-1]) * unit if unit else int(s)


def write(path: str | None, data: str) -> None:
    if path is None:
        sys.stdout.write(data)
    else:
        with open(path, "w", encoding="utf-8", newline="\n") as f:
            f.write(data)


def main() -> None:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("kind", nargs="?", choices=KINDS)
    p.add_argument("size", nargs="?")
    p.add_argument("-o", "--output")
    p.add_argument("--all", metavar="DIR")
    p.add_argument("--sizes", default=DEFAULT_SIZES)
    p.add_argument("--vars", action="store_true")
    a = p.parse_args()
    if a.all:
        os.makedirs(a.all, exist_ok=True)
        for kind in KINDS:
            for size in a.sizes.split(","):
                ext = "tfvars" if kind == "tfvars" else "hcl"
                write(os.path.join(a.all, "%s-%s.%s" % (kind, size, ext)), generate(kind, parse_size(size)))
        write(os.path.join(a.all, "exprs.vars.json"), json.dumps(SHARED, indent=1) + "\n")
    elif a.vars:
        write(a.output, json.dumps(SHARED, indent=1) + "\n")
    elif a.kind and a.size:
        write(a.output, generate(a.kind, parse_size(a.size)))
    else:
        p.error("KIND and SIZE, --all or --vars")


if __name__ == "__main__":
    main()
