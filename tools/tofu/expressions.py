"""Generates modules with inputs of every kind, and mostly well-typed expressions for them.

A pattern names the kinds of its parts in angle brackets, such as `<n>` for a number.
"""

import json
import random
import re

LEAVES = {
    "n": "0 | 1 | 2 | 3 | -1 | 7 | 0.5 | -2.25 | 100 | 1e3 | 0.1 | 9007199254740993 | \"4\"",
    "i": "0 | 1 | 2 | 3 | 4 | 8 | -1",
    "u": "0 | 1 | 2 | 4 | 8 | 15",
    "s": '"" | "a" | "web" | "Web-01.example.com" | " padded\\t" | "a,b,,c" | "größe" | "e\\u0301🦀" | "12" | "true" | '
    '"two\\nlines\\n" | "$${x}" | "a/b/../c.txt" | "<&> 100%" | path.module | path.root | terraform.workspace',
    "b": 'true | false | "true"',
    "l": '[] | ["a"] | ["b", "a", "b"] | [1, 2, 3] | ["x", "", null] | [1, "a", true] | [["a"], ["b", "c"]] | toset(["z", "y"]) | '
    'toset([{ n = 2, s = "a" }, { n = 10, s = "a" }, { n = 2, s = "a b" }, { n = 1e10, s = "" }]) | toset([[], [0.5], [1, 2], [1]])',
    "m": '{} | { a = 1 } | { a = "x", b = "y" } | { b = [1], c = { d = null } } | tomap({ a = 1, "k/v" = 2 })',
    "z": "null | terraform_data.one.output | terraform_data.many[0].output | module.child.out | data.terraform_remote_state.s.outputs",
    "cidr": '"10.0.0.0/8" | "192.168.1.7/24" | "172.16.0.0/12" | "fd00:fd12:3456::/48" | "10.1.2.3/32" | "010.0.0.0/16" | "10.0.0.0"',
    "time": '"2024-02-29T23:59:59Z" | "1999-12-31T12:00:00+05:30" | "2021-01-01T00:00:00.5-08:00" | "2021-01-01"',
    "re": '"[a-z]+" | "(\\\\w)(\\\\w)?" | "(?P<x>\\\\d+)" | "^$" | "(?i)W.B" | "\\\\." | "(" | "\\\\pL"',
    "file": '"notes.txt" | "${path.module}/data/a.json" | "data/b.yaml" | "data/deep/c.bin" | "missing" | "data" | "./data/../notes.txt"',
    "glob": '"*" | "**" | "*.txt" | "**/*.{json,yaml}" | "data/*" | "?otes.*" | "[a-m]*" | "data/**" | "deep/c.bin" | "*/*" | "none/*"',
    "fmt": '"%s" | "%d" | "%5.2f" | "%v" | "%#v" | "%q" | "%-6s|" | "%x" | "%t" | "%03d%%" | "%e" | "%[1]v-%[1]v" | "%.1s" | "%b"',
}
PATTERNS = {
    "n": """(<n> + <n>) | (<n> - <n>) | (<n> * <n>) | (<n> / 4) | (<n> % <i>) | -(<n>) | abs(<n>) | ceil(<n>) | floor(<n>)
        | max(<n>, <n>) | min(<l>...) | signum(<n>) | pow(<i>, 2) | log(8, 2) | parseint(<s>, 16) | sum(<l>) | length(<a>)
        | index(<l>, <s>) | tonumber(<a>) | timecmp(<time>, <time>)""",
    "s": """"${<s>}-${<a>}" | "%{ if <b> }y%{ else }${<s>}%{ endif }" | "%{ for k, v in <m> ~} ${k} %{ endfor }" | upper(<s>)
        | lower(<s>) | title(<s>) | chomp(<s>) | trimspace(<s>) | trim(<s>, <s>) | trimprefix(<s>, <s>) | trimsuffix(<s>, <s>)
        | strrev(<s>) | substr(<s>, <i>, <i>) | indent(2, <s>) | join(<s>, <l>) | replace(<s>, <s>, <s>) | format(<fmt>, <a>)
        | replace(<s>, "/${<re>}/", "[$1]") | tostring(<a>) | coalesce(<s>, <s>) | jsonencode(<a>) | yamlencode(<a>)
        | base64encode(<s>) | base64decode(base64encode(<s>)) | base64decode(<s>) | base64gunzip(base64gzip(<s>))
        | base64gunzip("H4sIAAAAAAAA/8pIzcnJBwAAAP//AQAA//+GphA2BQAAAA==") | urlencode(<s>) | urldecode(<s>)
        | textencodebase64(<s>, "UTF-16LE") | textdecodebase64(base64encode(<s>), "ISO-8859-1") | md5(<s>) | sha1(<s>)
        | sha256(<s>) | sha512(<s>) | base64sha256(<s>) | base64sha512(<s>) | uuidv5("dns", <s>) | basename(<s>) | dirname(<s>)
        | abspath(<s>) | pathexpand("~/${<s>}") | pathexpand(<s>) | cidrhost(<cidr>, <i>) | cidrnetmask(<cidr>)
        | cidrsubnet(<cidr>, <u>, <u>) | formatdate("EEE, DD MMM YYYY hh:mm:ss ZZZ", <time>) | timeadd(<time>, "-36h30m")
        | file(<file>) | filebase64(<file>) | filemd5(<file>) | filesha1(<file>) | filesha256(<file>) | filesha512(<file>)
        | filebase64sha256(<file>) | filebase64sha512(<file>) | templatefile("outer.tftpl", { name = <s>, items = <l> })
        | templatefile("inner.tftpl", <m>) | templatestring(local.template, { a = <a> }) | core::upper(<s>)""",
    "b": """(<a> == <a>) | (<s> != <s>) | (<n> < <n>) | (<n> >= <n>) | (<b> && <b>) | (<b> || <b>) | !(<b>) | can(<a>)
        | contains(<l>, <a>) | alltrue([<b>, <b>]) | anytrue([<b>, <b>]) | startswith(<s>, <s>) | endswith(<s>, <s>)
        | strcontains(<s>, <s>) | tobool(<a>) | issensitive(<a>) | fileexists(<file>) | cidrcontains(<cidr>, <cidr>)
        | (length(uuid()) == 36) | (timecmp(timestamp(), <time>) > 0) | startswith(bcrypt(<s>, 4), "$2a$04$")""",
    "l": """[<a>, <a>] | [for v in <l> : v if <b>] | [for k, v in <m> : "${k}=${v}"] | (<a>)[*] | concat(<l>, <l>) | compact(<l>)
        | distinct(<l>) | flatten([<l>, <a>]) | reverse(<l>) | sort(<l>) | slice(<l>, <i>, <i>) | chunklist(<l>, <i>)
        | coalescelist(<l>, <l>) | keys(<m>) | values(<m>) | tolist(<l>) | toset(<l>) | range(<i>, <i>) | split(<s>, <s>)
        | setunion(<l>, <l>) | setintersection(<l>, <l>) | setsubtract(<l>, <l>) | setproduct(<l>, <l>) | formatlist(<fmt>, <l>)
        | matchkeys(<l>, <l>, <l>) | regexall(<re>, <s>) | cidrsubnets(<cidr>, <i>, 4) | fileset(".", <glob>)
        | fileset("${path.module}/data", <glob>) | csvdecode("a,b\\n1,${<s>}")""",
    "m": """{ a = <a>, (<s>) = <a> } | { for v in <l> : v => <a> } | { for k, v in <m> : "g" => v... } | merge(<m>, <m>)
        | merge(<m>, <z>) | tomap(<m>) | zipmap(<l>, <l>) | transpose({ a = <l>, b = <l> })""",
}
# These fit every kind, which `<_>` stands for.
ANY = """(<b> ? <_> : <_>) | try(<_>, <_>) | coalesce(<z>, <_>) | element([<_>, <_>], <i>) | lookup(<m>, "a", <_>) | one([<_>])
    | (<l>)[<i>] | (<m>).a | jsondecode(jsonencode(<_>)) | yamldecode(yamlencode(<_>)) | sensitive(<_>) | nonsensitive(<_>)
    | ephemeralasnull(<_>) | regex(<re>, <s>) | yamldecode(file(<file>)) | lookup(<m>, <s>) | assumenotnull(<_>)
    | assumeequal(<_>, <_>) | assumestringprefix(<s>, <s>) | assumelistlength(<l>, <u>, <u>) | assumesetlengthmin(<l>, <u>)
    | assumemaplengthmax(<m>, <u>) | convert(<a>, list(string)) | convert(<m>, object({ a = optional(number, 80) }))"""
# Each type with its kind, and values as `-var` and the environment give them.
TYPES = [
    ("", "s", ["eu", "[1]", "007"]),
    ("string", "s", ["eu-west", "1.10", "", '"quoted"']),
    ("number", "n", ["8080", "0.25", "-3"]),
    ("bool", "b", ["true", "false"]),
    ("any", "l", ['["a", 1]', "[]"]),
    ("list(string)", "l", ['["a", 1, true]', "[]", "null"]),
    ("list", "l", ['["a", 1]']),
    ("set(number)", "l", ['[3, "1", 3]']),
    ("tuple([string, number])", "l", ['[1, "2"]']),
    ("map(string)", "m", ['{ a = 1, "b c" = true }', "{}"]),
    ('object({ a = optional(number, 80), b = optional(string), c = optional(object({ d = optional(bool, true) }), {}) })',
     "m", ["{}", '{ a = null, b = 1, extra = 2 }', '{ a = "1", c = { d = false } }']),
    ("list(object({ a = string, n = optional(list(any), []) }))", "l", ['[{ a = 1 }, { a = "y", n = [] }]']),
]
INNER = 'variable "in" {}\noutput "out" { value = [var.in, path.module] }\n'
FILES = {
    "notes.txt": "first\r\nzweite Größe\n", ".hidden": "", "data/a.json": '{"a": [1, 2.50]}', "data/b.yaml": "a: yes\nb: 0x10\n",
    "data/deep/c.bin": "\udcff\0", "child/notes.txt": "of the child\n", "child/inner/main.tf": INNER, "child/main.tf": 'output "out" {\n  value = terraform_data.x.output\n}\nresource "terraform_data" "x" {}\n',
    "outer.tftpl": '%{ for it in items ~}\n${name}: ${templatefile("inner.tftpl", { a = it })}\n%{ endfor ~}\n', "inner.tftpl": "${a}",
}
FIXED = """resource "terraform_data" "one" {}
resource "terraform_data" "many" { count = 2 }
data "terraform_remote_state" "s" { backend = terraform_data.one.id }
module "child" { source = "./child" }
locals { template = "<$${a}>" }
"""


def split(choices):
    return re.split(r"\s+\|\s+", choices)


class Module:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.names = {kind: [] for kind in LEAVES}
        self.files, self.options, self.environment = FILES | {"main.tf": FIXED}, [], {}
        self.environment |= self.random.choice([{}, {"TF_WORKSPACE": "default"}])
        json_files = {"terraform.tfvars.json": {}, "a.auto.tfvars.json": {}}
        for number, (type, kind, values) in enumerate(TYPES * 2):
            self.variable(f"v{number}", type, kind, values, json_files)
        for number, (type, kind, values) in enumerate(TYPES):
            self.child(f"c{number}", type, kind, values)
        self.files |= {name: json.dumps(values) for name, values in json_files.items()}
        self.options += [f"-var-file={name}" for name in ["extra.tfvars"] if name in self.files]
        self.random.shuffle(self.options)

    def append(self, file, text):
        self.files[file] = self.files.get(file, "") + text

    def variable(self, name, type, kind, values, json_files):
        """Declares a variable, and sets it in any number of the places that Terraform knows."""
        sometimes = lambda chance: self.random.random() < chance
        text = lambda: self.random.choice(values)
        source = lambda: json.dumps(text()) if kind == "s" else text()
        lines = [f"type = {type}"] * bool(type) + ["sensitive = true"] * sometimes(0.1)
        if sometimes(0.8):
            lines += [f"default = {json.dumps(values[0]) if kind == 's' else values[0]}"] + ["nullable = false"] * sometimes(0.3)
        self.append(self.random.choice(["main.tf", "more.tofu"]), f'variable "{name}" {{\n' + "".join(f"{it}\n" for it in lines) + "}\n")
        for file in "terraform.tfvars", "b.auto.tfvars", "B.auto.tfvars", "extra.tfvars", "unread.tfvars":
            if sometimes(0.15):
                self.append(file, f"{name} = {source()}\n")
        for values_of_file in json_files.values():
            if kind in "snb" and sometimes(0.2):
                values_of_file[name] = json.loads(source())
        if kind == "s" and sometimes(0.2):
            self.append("z_override.tf", f'variable "{name}" {{\ndefault = {source()}\n}}\n')
        if sometimes(0.25):
            self.environment[f"TF_VAR_{name}"] = text()
        if sometimes(0.15):
            self.options.append(f"-var={name}={text()}")
        self.names[kind].append(f"var.{name}")

    def child(self, name, type, kind, values):
        """Calls a module that passes a value through a variable, a local and a module of its own."""
        literal = lambda: json.dumps(self.random.choice(values)) if kind == "s" else self.random.choice(values)
        lines = [f"type = {type}"] * bool(type) + [f"default = {json.dumps(values[0]) if kind == 's' else values[0]}"]
        lines += ["nullable = false"] * (self.random.random() < 0.3)
        hidden = "sensitive = true" * (self.random.random() < 0.1)
        self.files[f"child/{name}/main.tf"] = (
            'variable "in" {\n' + "".join(f"{it}\n" for it in lines) + '}\nvariable "key" { default = null }\n'
            'locals { same = module.inner.out[0] }\nmodule "inner" {\nsource = "../inner"\nin = var.in\n}\n'
            f'output "out" {{\nvalue = local.same\n{hidden}\n}}\noutput "key" {{ value = var.key }}\n'
            'output "path" { value = "${module.inner.out[1]} ${file("${path.module}/../notes.txt")}" }\n'
        )
        argument = self.random.choice(["", "in = null", f"in = {literal()}", f"in = {literal()}"])
        switch, one, whole = self.random.choice([
            ("", "", "m"), ("count = 2\nkey = count.index", "[1]", "l"),
            ('for_each = toset(["b", "a"])\nkey = each.value', '["a"]', "m"), ("for_each = { x = [1] }\nkey = [each.key, each.value]", '["x"]', "m"),
        ])
        self.append("calls.tf", f'module "{name}" {{\nsource = "./child/{name}"\n{switch}\n{argument}\n}}\n')
        self.names[kind].append(f"module.{name}{one}.out")
        self.names["s"].append(f"module.{name}{one}.path")
        self.names[whole].append(f"module.{name}")

    def add_locals(self, expressions):
        """Makes locals of expressions, each with its kind, in either syntax."""
        count = sum(map(len, self.names.values()))
        for number, (kind, expression) in enumerate(expressions, count):
            if number % 4:
                self.append("locals.tf", f"locals {{\n  l{number} = {expression}\n}}\n")
            else:
                self.files[f"l{number}.tf.json"] = json.dumps({"locals": {f"l{number}": "${ " + expression + " }"}})
            self.names[kind].append(f"local.l{number}")

    def expression(self):
        kind = self.random.choice("nsssbllm")
        return kind, self.of_kind(kind, self.random.choice([1, 1, 2, 3]), is_root=True)

    def of_kind(self, kind, depth, is_root=False):
        if kind == "a" or not is_root and self.random.random() < 0.03:
            kind = self.random.choice("nnssbllmmz")
        if kind not in PATTERNS or depth == 0 or not is_root and self.random.random() < 0.4:
            return self.random.choice(self.random.choice([split(LEAVES[kind]), self.names[kind] or split(LEAVES[kind])]))
        pattern = self.random.choice(split(ANY if self.random.random() < 0.15 else PATTERNS[kind]))
        return re.sub(r"<(\w+)>", lambda part: self.of_kind(kind if part[1] == "_" else part[1], depth - 1), pattern)
